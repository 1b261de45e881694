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
	var top *yaml.Node
	for decoder := yaml.NewDecoder(bytes.NewReader(text)); ; {
		var document yaml.Node
		switch err := decoder.Decode(&document); {
		case errors.Is(err, io.EOF):
			return top, nil
		case err != nil:
			return nil, explain(err, text)
		case len(document.Content) == 0 || IsNull(document.Content[0]):
		case top != nil:
			return nil, fmt.Errorf("line %d: a second YAML document begins here; remove the line --- before it",
				document.Content[0].Line)
		default:
			top = document.Content[0]
		}
	}
}

// explain adds the cause of a syntax error that comes from copying the text.
func explain(err error, text []byte) error {
	for i, line := range bytes.Split(text, []byte("\n")) {
		switch line = bytes.TrimLeft(line, " "); {
		case bytes.HasPrefix(line, []byte("\t")):
			return fmt.Errorf("%w; line %d is indented with a tab, and YAML needs spaces", err, i+1)
		case bytes.Contains(line, []byte("\u00a0")):
			return fmt.Errorf("%w; line %d has a no-break space, and YAML needs ordinary ones", err, i+1)
		case bytes.HasPrefix(line, []byte("```")):
			return fmt.Errorf("%w; remove the Markdown fence in line %d", err, i+1)
		}
	}
	// The parser leaves out the number of the first line.
	first, _, _ := bytes.Cut(text, []byte("\n"))
	if alone := yaml.Unmarshal(first, new(yaml.Node)); alone != nil && alone.Error() == err.Error() {
		return fmt.Errorf("line 1: %w", err)
	}
	return err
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
