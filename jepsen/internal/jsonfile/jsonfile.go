// Package jsonfile writes and reads the records and results in the folder of a run. A file whose name ends in ".gz"
// is compressed, and any other is indented.
package jsonfile

import (
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
)

// Write writes a value to a file, and replaces an existing one.
func Write(path string, value any) error {
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	if strings.HasSuffix(path, ".gz") {
		packed := gzip.NewWriter(file)
		return errors.Join(json.NewEncoder(packed).Encode(value), packed.Close(), file.Close())
	}
	encoder := json.NewEncoder(file)
	encoder.SetIndent("", "  ")
	return errors.Join(encoder.Encode(value), file.Close())
}

// Read returns the value in a file. The error wraps fs.ErrNotExist if there is no file.
func Read[T any](path string) (*T, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	var text io.Reader = file
	if strings.HasSuffix(path, ".gz") {
		if text, err = gzip.NewReader(file); err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
	}
	value := new(T)
	if err := json.NewDecoder(text).Decode(value); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return value, nil
}
