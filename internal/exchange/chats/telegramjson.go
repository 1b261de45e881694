package chats

import (
	"bytes"
	"encoding/json"
	"regexp"

	"golang.org/x/text/transform"
)

// telegramRepair makes JSON of what Telegram Desktop writes: control characters as \xNN, and in version 4.1 a
// document_id without quotes. Lines keep their numbers.
type telegramRepair struct{ inString bool }

// repairWindow is how far a repair looks ahead.
const repairWindow = 512

const documentKey = `"document_id":`

var bareDocument = regexp.MustCompile(`^` + documentKey + ` *([^"{}\[\]\r\n]*?),?[\r\n}]`)

// Reset implements transform.Transformer.
func (t *telegramRepair) Reset() { t.inString = false }

// Transform implements transform.Transformer.
func (t *telegramRepair) Transform(dst, src []byte, atEOF bool) (written, read int, err error) {
	for read < len(src) {
		if !atEOF && len(src)-read < repairWindow {
			return written, read, transform.ErrShortSrc
		}
		out, n := t.next(src[read:min(len(src), read+repairWindow)])
		if len(out) > len(dst)-written {
			return written, read, transform.ErrShortDst
		}
		if n == 1 && src[read] == '"' {
			t.inString = !t.inString
		}
		written += copy(dst[written:], out)
		read += n
	}
	return written, read, nil
}

// next returns what stands for the first n bytes of a text.
func (t *telegramRepair) next(text []byte) (out []byte, n int) {
	switch {
	case t.inString && bytes.HasPrefix(text, []byte(`\x`)):
		return []byte(`\u00`), 2
	case t.inString && text[0] == '\\' && len(text) > 1:
		return text[:2], 2
	case !t.inString && bytes.HasPrefix(text, []byte(documentKey)):
		if at := bareDocument.FindSubmatchIndex(text); at != nil && at[3] > at[2] {
			quoted, _ := json.Marshal(string(text[at[2]:at[3]])) // A text always encodes.
			return append([]byte(documentKey), quoted...), at[3]
		}
	}
	if n = bytes.IndexAny(text, `"\`); n < 0 {
		n = len(text)
	}
	n = max(n, 1)
	return text[:n], n
}
