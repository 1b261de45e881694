package textfile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"unicode/utf16"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
	"golang.org/x/text/transform"
)

// ErrDamaged means that a text begins as UTF-16 or UTF-32 and does not continue so.
var ErrDamaged = errors.New("the text is damaged or cut off")

// decoded returns r as UTF-8. start holds the first four bytes that r will return, or all of a shorter text.
func decoded(r io.Reader, start []byte) io.Reader {
	begins := func(mark string) bool { return bytes.HasPrefix(start, []byte(mark)) }
	switch {
	case begins("\xef\xbb\xbf"):
		_, _ = io.CopyN(io.Discard, r, 3) // The bytes are in a buffer.
		return r
	case begins("\xff\xfe\x00\x00"):
		return fromUTF32(r, binary.LittleEndian)
	case begins("\x00\x00\xfe\xff"):
		return fromUTF32(r, binary.BigEndian)
	case begins("\xff\xfe"), beginsWithASCII(start, binary.LittleEndian):
		return fromUTF16(r, binary.LittleEndian, unicode.LittleEndian)
	case begins("\xfe\xff"), beginsWithASCII(start, binary.BigEndian):
		return fromUTF16(r, binary.BigEndian, unicode.BigEndian)
	}
	return r
}

// beginsWithASCII recognises UTF-16 without a byte order mark. Two ASCII characters in it have two zero bytes, and
// no text in UTF-8 begins so.
func beginsWithASCII(start []byte, order binary.ByteOrder) bool {
	ascii := func(unit uint16) bool { return unit >= '\t' && unit <= '~' }
	return len(start) == 4 && ascii(order.Uint16(start)) && ascii(order.Uint16(start[2:]))
}

func fromUTF16(r io.Reader, order binary.ByteOrder, endianness unicode.Endianness) io.Reader {
	checked := transform.NewReader(r, &validator{bits: 16, order: order})
	return transform.NewReader(checked, unicode.UTF16(endianness, unicode.UseBOM).NewDecoder())
}

func fromUTF32(r io.Reader, order binary.ByteOrder) io.Reader {
	checked := transform.NewReader(r, &validator{bits: 32, order: order})
	return transform.NewReader(checked, utf32.UTF32(utf32.BigEndian, utf32.ExpectBOM).NewDecoder())
}

// validator copies whole characters and fails at the first invalid one. The decoders would replace it with U+FFFD
// and report nothing.
type validator struct {
	transform.NopResetter
	bits   int
	order  binary.ByteOrder
	offset int64
}

func (v *validator) Transform(dst, src []byte, atEOF bool) (written, read int, err error) {
	for read < len(src) {
		size, valid := v.character(src[read:])
		switch {
		case size == 0 && !atEOF:
			return read, read, transform.ErrShortSrc
		case !valid:
			return read, read, fmt.Errorf("%w: it begins as UTF-%d, but has no such character at byte %d; "+
				"save it as UTF-8", ErrDamaged, v.bits, v.offset)
		case read+size > len(dst):
			return read, read, transform.ErrShortDst
		}
		read += copy(dst[read:], src[read:read+size])
		v.offset += int64(size)
	}
	return read, read, nil
}

// character returns the size of the first character of src, or 0 if src ends inside it.
func (v *validator) character(src []byte) (size int, valid bool) {
	if v.bits == 16 && len(src) >= 2 && !utf16.IsSurrogate(rune(v.order.Uint16(src))) {
		return 2, true
	}
	switch {
	case len(src) < 4:
		return 0, false
	case v.bits == 32:
		return 4, utf8.ValidRune(rune(v.order.Uint32(src)))
	}
	return 4, utf16.DecodeRune(rune(v.order.Uint16(src)), rune(v.order.Uint16(src[2:]))) != utf8.RuneError
}
