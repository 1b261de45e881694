package exchange

import (
	"encoding/binary"
	"fmt"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// EscapeControls replaces characters in encoded JSON with \u escapes if a terminal obeys them, or if they hide or
// reorder text: DEL, the C1 controls and Unicode's format characters. JSON allows them raw, and encoding/json
// escapes only those below U+0020. They occur only in strings, so the value stays the same. If there are none, it
// returns text itself.
func EscapeControls(text []byte) []byte {
	var escaped []byte
	copied := 0
	for i := 0; i < len(text); {
		if len(text)-i >= 8 {
			// A byte is below 0x7f if its high bit is clear both before and after an increment.
			const ones = 0x0101010101010101
			if eight := binary.LittleEndian.Uint64(text[i:]); (eight|(eight+ones))&(ones<<7) == 0 {
				i += 8
				continue
			}
		}
		if text[i] < 0x7f {
			i++
			continue
		}
		r, size := utf8.DecodeRune(text[i:])
		if isControl(r) {
			escaped = append(escaped, text[copied:i]...)
			for _, unit := range utf16.AppendRune(nil, r) {
				escaped = fmt.Appendf(escaped, `\u%04x`, unit)
			}
			copied = i + size
		}
		i += size
	}
	if escaped == nil {
		return text
	}
	return append(escaped, text[copied:]...)
}

// isControl leaves out the two joiners, which are part of Persian and Indic words and of emoji.
func isControl(r rune) bool {
	return unicode.In(r, unicode.Cc, unicode.Cf, unicode.Zl, unicode.Zp) && !unicode.Is(unicode.Join_Control, r)
}
