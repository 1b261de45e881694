package cli

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"tidemark/internal/files/textfile"
)

// readSettings reads a YAML file. It returns each value as it would be written after its flag, or the
// items of a list. Keys may have any case. It rejects unknown keys, so that no
// misspelt key is ignored. If file is empty it returns nil.
func readSettings(file string, known map[string]bool) (map[string][]string, error) {
	if file == "" {
		return nil, nil
	}
	text, err := textfile.Read(file)
	if err != nil {
		return nil, err
	}
	top, err := onlyDocument(text)
	if top == nil {
		return nil, err
	}
	nodes, err := mappingOf(top)
	if err != nil {
		return nil, err
	}
	values := make(map[string][]string)
	for _, written := range slices.Sorted(maps.Keys(nodes)) {
		key := strings.ToLower(written)
		value := nodes[written]
		if !known[key] {
			return nil, unknownKey(written, known)
		}
		if _, twice := values[key]; twice {
			return nil, fmt.Errorf("line %d: %s is given twice", value.Line, key)
		}
		if isNull(&value) { // nothing after the colon
			continue
		}
		if values[key], err = settingTexts(&value); err != nil {
			return nil, fmt.Errorf("line %d: %s %w", value.Line, key, err)
		}
	}
	return values, nil
}

// onlyDocument returns the content of the one document that has any, or nil.
func onlyDocument(text []byte) (*yaml.Node, error) {
	var top *yaml.Node
	for decoder := yaml.NewDecoder(bytes.NewReader(text)); ; {
		var document yaml.Node
		switch err := decoder.Decode(&document); {
		case errors.Is(err, io.EOF):
			return top, nil
		case err != nil:
			return nil, err
		case len(document.Content) == 0 || isNull(document.Content[0]):
		case top != nil:
			return nil, fmt.Errorf("line %d: a second YAML document begins here; remove the line --- before it",
				document.Content[0].Line)
		default:
			top = document.Content[0]
		}
	}
}

// mappingOf returns the values by their keys, including those that a << merges.
func mappingOf(top *yaml.Node) (map[string]yaml.Node, error) {
	if top.Kind != yaml.MappingNode {
		return nil, errors.New("must have lines such as node-id: n1")
	}
	seen := make(map[string]bool)
	for pair := range slices.Chunk(top.Content, 2) {
		key := strings.ToLower(resolved(pair[0]).Value)
		if seen[key] {
			return nil, fmt.Errorf("line %d: %s is given twice", pair[0].Line, key)
		}
		seen[key] = true
	}
	var nodes map[string]yaml.Node
	err := top.Decode(&nodes)
	return nodes, err
}

// resolved returns the node that an alias stands for, and any other node itself.
func resolved(node *yaml.Node) *yaml.Node {
	if node.Kind == yaml.AliasNode {
		return node.Alias
	}
	return node
}

func isNull(node *yaml.Node) bool { return resolved(node).Tag == "!!null" }

func unknownKey(key string, known map[string]bool) error {
	flag := strings.TrimLeft(strings.ToLower(strings.ReplaceAll(key, "_", "-")), "-")
	if known[flag] {
		return fmt.Errorf("unknown key %q; it is spelt %q", key, flag)
	}
	if near := similar(flag, slices.Sorted(maps.Keys(known))); len(near) > 0 {
		return fmt.Errorf("unknown key %q; did you mean %s?", key, strings.Join(near, " or "))
	}
	return fmt.Errorf("unknown key %q; the keys are the flags of serve and gateway, and the global flags", key)
}

func settingTexts(value *yaml.Node) ([]string, error) {
	items := []*yaml.Node{value}
	if list := resolved(value); list.Kind == yaml.SequenceNode {
		items = list.Content
	}
	texts := make([]string, len(items))
	for i, item := range items {
		if item = resolved(item); item.Kind != yaml.ScalarNode {
			return nil, errors.New("must be text or a list, such as [n1=HOST:PORT, n2=HOST:PORT]")
		}
		texts[i] = item.Value
	}
	return texts, nil
}
