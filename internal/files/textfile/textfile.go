// Package textfile reads text files as editors and shells save them, and returns UTF-8.
//
// Notepad puts a byte order mark before UTF-8, and the > of Windows PowerShell writes UTF-16. Every file that a person
// gives to the product is read through this package, except for payloads, which are bytes.
//
// A byte order mark is removed. UTF-16 and UTF-32 are converted. All other bytes stay as they are, including line
// ends and bytes that are not UTF-8: the parser of the format judges them.
package textfile

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"os"
)

// Read returns the text of a file as UTF-8. Every error names the path.
func Read(path string) ([]byte, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	text, err := Decode(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return text, nil
}

// Decode returns data as UTF-8. The error wraps ErrDamaged.
func Decode(data []byte) ([]byte, error) {
	text, err := io.ReadAll(NewReader(bytes.NewReader(data)))
	if err != nil {
		return nil, err
	}
	return text, nil
}

// NewReader returns a reader of the text of r as UTF-8. It reads nothing before its first Read. Errors of r are
// returned as they are, and damaged text gives an error that wraps ErrDamaged, after the text before the damage.
func NewReader(r io.Reader) io.Reader {
	return &reader{source: r}
}

type reader struct {
	source io.Reader
	text   io.Reader // nil until the encoding is known
}

func (r *reader) Read(p []byte) (int, error) {
	if r.text == nil {
		buffered := bufio.NewReader(r.source)
		start, err := buffered.Peek(4)
		if err != nil && err != io.EOF {
			return 0, err
		}
		r.text = buffered
		if err == io.EOF {
			// A terminal reports its end only once, so it must not be read again.
			r.text = bytes.NewReader(start)
		}
		r.text = decoded(r.text, start)
	}
	return r.text.Read(p)
}
