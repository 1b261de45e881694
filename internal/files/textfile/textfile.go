// Package textfile reads text files as editors and shells save them, and returns UTF-8.
//
// Notepad puts a byte order mark before UTF-8, and the > of Windows PowerShell writes UTF-16. Every file that a person
// gives to the product is read through this package, except for payloads and backups, which are bytes.
//
// A byte order mark at the start is removed, and UTF-16 that has one is converted. All other bytes stay as they are,
// including line ends and bytes that are not UTF-8: the parser of the format judges them.
package textfile

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

func decoder() transform.Transformer { return unicode.BOMOverride(transform.Nop) }

// Read returns the text of a file, as Decode does.
func Read(path string) ([]byte, error) {
	data, err := os.ReadFile(path)
	return Decode(data), err
}

// Decode returns data as UTF-8. A damaged character of UTF-16 becomes U+FFFD.
func Decode(data []byte) []byte {
	text, _, _ := transform.Bytes(decoder(), data) // The decoder has no errors.
	return text
}

// NewReader returns the text of r for an import, which must not store a changed text. The reader therefore fails at a
// U+FFFD that comes from UTF-16, after the text before it. It reads nothing before its first Read.
func NewReader(r io.Reader) io.Reader {
	return transform.NewReader(r, &undamaged{Transformer: decoder()})
}

type undamaged struct {
	transform.Transformer
	begun, utf16 bool
	feeds        int
}

func (u *undamaged) Transform(dst, src []byte, atEOF bool) (written, read int, err error) {
	if !u.begun && len(src) > 0 {
		u.begun, u.utf16 = true, src[0] >= 0xfe // Both marks of UTF-16 begin so, and UTF-8 has no such byte.
	}
	if written, read, err = u.Transformer.Transform(dst, src, atEOF); !u.utf16 {
		return written, read, err
	}
	intact, _, damaged := bytes.Cut(dst[:written], []byte(string(utf8.RuneError)))
	if u.feeds += bytes.Count(intact, []byte("\n")); damaged {
		err = fmt.Errorf("the UTF-16 is damaged or cut off in line %d, or has U+FFFD there; "+
			"check that line, and save the file as UTF-8", u.feeds+1)
	}
	return len(intact), read, err
}
