// Package yamlfile reads the YAML files that operators write. It keeps each value as the text that was typed, with its
// line.
package yamlfile

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"

	"go.yaml.in/yaml/v3"

	"tidemark/internal/files/textfile"
)

// Read returns the content of the one document that has any, or nil.
func Read(path string) (*yaml.Node, error) {
	text, err := textfile.Read(path)
	if err != nil {
		return nil, err
	}
	documents, err := parse(text)
	switch {
	case len(documents) > 1:
		return nil, fmt.Errorf("line %d: a second YAML document begins here; remove the line --- before it",
			documents[1].Line)
	case err != nil:
		return nil, fmt.Errorf("%w; usual causes are tabs, no-break spaces, wrong indentation and missing quotes", err)
	case len(documents) == 0:
		return nil, nil
	}
	return documents[0], nil
}

// parse returns the contents of the documents that have any, up to the first error.
func parse(text []byte) (documents []*yaml.Node, err error) {
	for decoder := yaml.NewDecoder(bytes.NewReader(text)); ; {
		var document yaml.Node
		switch err := decoder.Decode(&document); {
		case errors.Is(err, io.EOF):
			return documents, nil
		case err != nil:
			return documents, err
		case len(document.Content) > 0 && !IsNull(document.Content[0]):
			documents = append(documents, document.Content[0])
		}
	}
}

// Entry is a key of a mapping, with its line and its value. The value is no alias.
type Entry struct {
	Key   string
	Line  int
	Value *yaml.Node
}

// Entries returns those of a mapping in the order of the file, including those that a << merges.
func Entries(mapping *yaml.Node) ([]Entry, error) {
	lines := make(map[string]int)
	for pair := range slices.Chunk(mapping.Content, 2) {
		key := Resolved(pair[0]).Value
		if IsNull(pair[0]) { // Decode would drop it
			return nil, fmt.Errorf("line %d: the key %q must be in quotes", pair[0].Line, key)
		}
		if lines[key] > 0 {
			return nil, fmt.Errorf("line %d: %s is given twice", pair[0].Line, key)
		}
		lines[key] = pair[0].Line
	}
	var values map[string]yaml.Node
	if err := mapping.Decode(&values); err != nil {
		return nil, err
	}
	var entries []Entry
	for key, value := range values {
		entries = append(entries, Entry{key, cmp.Or(lines[key], value.Line), Resolved(&value)})
	}
	slices.SortFunc(entries, func(a, b Entry) int { return cmp.Or(a.Line-b.Line, cmp.Compare(a.Key, b.Key)) })
	return entries, nil
}

// Resolved returns the node that an alias stands for, and any other node itself.
func Resolved(node *yaml.Node) *yaml.Node {
	if node.Kind == yaml.AliasNode {
		return node.Alias
	}
	return node
}

// IsNull reports whether nothing stands after a colon.
func IsNull(node *yaml.Node) bool { return Resolved(node).Tag == "!!null" }

// Items returns the items of a list, or else the one value. It reports whether all are text.
func (e Entry) Items() (items []*yaml.Node, ok bool) {
	if IsNull(e.Value) {
		return nil, true
	}
	if e.Value.Kind != yaml.SequenceNode {
		return []*yaml.Node{e.Value}, e.Value.Kind == yaml.ScalarNode
	}
	for _, item := range e.Value.Content {
		if item = Resolved(item); item.Kind != yaml.ScalarNode {
			return nil, false
		}
		items = append(items, item)
	}
	return items, true
}

// Texts returns the value as it would be written after its flag, or the items of a list.
func (e Entry) Texts() ([]string, error) {
	items, ok := e.Items()
	if !ok {
		return nil, fmt.Errorf("line %d: %s must be text or a list, such as [a, b]", e.Line, e.Key)
	}
	texts := make([]string, len(items))
	for i, item := range items {
		texts[i] = item.Value
	}
	return texts, nil
}
