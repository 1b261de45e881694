package cli

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"tidemark/cmd/tidemark/internal/yamlfile"
)

// readSettings reads a YAML file. It returns each value as it would be written after its flag, or the
// items of a list. Keys may have any case. It rejects unknown keys, so that no
// misspelt key is ignored. If file is empty it returns nil.
func readSettings(file string, known map[string]bool) (map[string][]string, error) {
	if file == "" {
		return nil, nil
	}
	top, err := yamlfile.Read(file)
	if top == nil {
		return nil, err
	}
	if top.Kind != yaml.MappingNode {
		return nil, errors.New("must have lines such as node-id: n1")
	}
	entries, err := yamlfile.Entries(top)
	if err != nil {
		return nil, err
	}
	values := make(map[string][]string)
	seen := make(map[string]bool)
	for _, entry := range entries {
		key := strings.ToLower(entry.Key)
		if !known[key] {
			return nil, fmt.Errorf("line %d: %w", entry.Line, unknownKey(entry.Key, known, "the server"))
		}
		if seen[key] {
			return nil, fmt.Errorf("line %d: %s is given twice", entry.Line, key)
		}
		seen[key] = true
		if yamlfile.IsNull(entry.Value) {
			continue
		}
		if values[key], err = entry.Texts(); err != nil {
			return nil, err
		}
	}
	return values, nil
}

// unknownKey returns the error for a key that is no flag of the owner.
func unknownKey(key string, known map[string]bool, owner string) error {
	flag := strings.TrimLeft(strings.ToLower(strings.ReplaceAll(key, "_", "-")), "-")
	if known[flag] {
		return fmt.Errorf("unknown key %q; it is spelt %q", key, flag)
	}
	if near := similar(flag, slices.Sorted(maps.Keys(known))); len(near) > 0 {
		return fmt.Errorf("unknown key %q; did you mean %s?", key, strings.Join(near, " or "))
	}
	return fmt.Errorf("unknown key %q; the keys are the flags of %s", key, owner)
}
