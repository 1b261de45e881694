//go:build gates

package compat

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
)

// documents decodes a sequence of JSON values. Numbers stay as they were written.
func documents(text string) (values []any, err error) {
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber()
	for {
		var value any
		switch err := decoder.Decode(&value); {
		case errors.Is(err, io.EOF):
			return values, nil
		case err != nil:
			return nil, err
		}
		values = append(values, value)
	}
}

// walk visits a JSON value and all values in it, each with its path. item returns the path's step into an array.
func walk(path string, value any, item func(index int) string, visit func(path string, value any)) {
	visit(path, value)
	switch value := value.(type) {
	case map[string]any:
		for name, field := range value {
			walk(path+"."+name, field, item, visit)
		}
	case []any:
		for i, element := range value {
			walk(path+item(i), element, item, visit)
		}
	}
}

func anyItem(int) string    { return "[]" }
func eachItem(i int) string { return fmt.Sprintf("[%d]", i) }

func jsonType(value any) string {
	switch value.(type) {
	case map[string]any:
		return "object"
	case []any:
		return "array"
	case string:
		return "string"
	case json.Number:
		return "number"
	case bool:
		return "boolean"
	}
	return "null"
}
