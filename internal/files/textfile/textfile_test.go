package textfile

import (
	"encoding/binary"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf16"
)

func inUTF16(text string, order binary.AppendByteOrder) (data []byte) {
	for _, unit := range utf16.Encode([]rune(text)) {
		data = order.AppendUint16(data, unit)
	}
	return data
}

func TestEveryEncodingGivesTheSameText(t *testing.T) {
	t.Parallel()
	text := strings.Repeat("key: Grüße 北京 😀 \ufeff\r\n", 700)
	for name, data := range map[string][]byte{
		"UTF-8":          []byte(text),
		"UTF-8, mark":    []byte("\ufeff" + text),
		"UTF-16LE, mark": inUTF16("\ufeff"+text, binary.LittleEndian),
		"UTF-16BE, mark": inUTF16("\ufeff"+text, binary.BigEndian),
	} {
		if got := Decode(data); string(got) != text {
			t.Errorf("%s: Decode gives %.40q", name, got)
		}
		got, err := io.ReadAll(NewReader(iotest.OneByteReader(strings.NewReader(string(data)))))
		if err != nil || string(got) != text {
			t.Errorf("%s: byte by byte, the reader gives %.40q, %v", name, got, err)
		}
	}
}

func TestOtherBytesStay(t *testing.T) {
	t.Parallel()
	for data, want := range map[string]string{
		"": "", "a": "a", "\ufeff": "", "\xff\xfe": "", "caf\xe9": "caf\xe9", "\ufeffcaf\xe9": "caf\xe9",
		"\x30\x82\x01\x00": "\x30\x82\x01\x00", "\x00\x00\x00\x00": "\x00\x00\x00\x00",
		"a\ufffd": "a\ufffd", "\ufeff\ufffd": "\ufffd",
	} {
		got, err := io.ReadAll(NewReader(strings.NewReader(data)))
		if err != nil || string(got) != want || string(Decode([]byte(data))) != want {
			t.Errorf("%q gives %q, %v; want %q", data, got, err, want)
		}
	}
}

func TestDamagedUTF16IsAnError(t *testing.T) {
	t.Parallel()
	intact := strings.Repeat("line\n", 2000)
	for name, damage := range map[string]string{
		"half a unit": "b", "half a pair": "\x3d\xd8", "lone high surrogate": "\x3d\xd8b\x00",
		"lone low surrogate": "\x00\xdeb\x00", "U+FFFD itself": "\xfd\xff",
	} {
		data := string(inUTF16("\ufeff"+intact, binary.LittleEndian)) + damage
		for _, r := range []io.Reader{strings.NewReader(data), iotest.OneByteReader(strings.NewReader(data))} {
			got, err := io.ReadAll(NewReader(r))
			if err == nil || !strings.Contains(err.Error(), "in line 2001,") || string(got) != intact {
				t.Errorf("%s gives %d bytes, %v", name, len(got), err)
			}
		}
	}
}
