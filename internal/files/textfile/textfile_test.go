package textfile

import (
	"encoding/binary"
	"errors"
	"io"
	"os"
	"path/filepath"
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

func inUTF32(text string, order binary.AppendByteOrder) (data []byte) {
	for _, r := range text {
		data = order.AppendUint32(data, uint32(r))
	}
	return data
}

func TestEveryEncodingGivesTheSameText(t *testing.T) {
	t.Parallel()
	text := strings.Repeat("key: Grüße 北京 😀 \ufffd \ufeff\r\n", 700)
	for name, data := range map[string][]byte{
		"UTF-8":             []byte(text),
		"UTF-8, mark":       []byte("\ufeff" + text),
		"UTF-16LE, mark":    inUTF16("\ufeff"+text, binary.LittleEndian),
		"UTF-16BE, mark":    inUTF16("\ufeff"+text, binary.BigEndian),
		"UTF-16LE, no mark": inUTF16(text, binary.LittleEndian),
		"UTF-16BE, no mark": inUTF16(text, binary.BigEndian),
		"UTF-32LE, mark":    inUTF32("\ufeff"+text, binary.LittleEndian),
		"UTF-32BE, mark":    inUTF32("\ufeff"+text, binary.BigEndian),
	} {
		if got, err := Decode(data); err != nil || string(got) != text {
			t.Errorf("%s: Decode gives %.40q, %v", name, got, err)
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
	} {
		if got, err := Decode([]byte(data)); err != nil || string(got) != want {
			t.Errorf("%q gives %q, %v; want %q", data, got, err, want)
		}
	}
}

func TestDamageIsAnError(t *testing.T) {
	t.Parallel()
	for name, data := range map[string]string{
		"half a unit":         "\xff\xfea\x00b",
		"half a pair":         "\xff\xfea\x00\x3d\xd8",
		"lone high surrogate": "\xff\xfea\x00\x3d\xd8b\x00",
		"lone low surrogate":  "\xff\xfea\x00\x00\xdeb\x00",
		"beyond Unicode":      "\xff\xfe\x00\x00a\x00\x00\x00\x00\x00\x11\x00",
	} {
		got, err := io.ReadAll(NewReader(strings.NewReader(data)))
		if !errors.Is(err, ErrDamaged) || string(got) != "a" {
			t.Errorf("%s gives %q, %v", name, got, err)
		}
	}
}

func TestReadNamesTheFile(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "token")
	if _, err := Read(path); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("a missing file gives %v", err)
	}
	if err := os.WriteFile(path, []byte("\xff\xfea"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Read(path); !errors.Is(err, ErrDamaged) || !strings.Contains(err.Error(), path) {
		t.Errorf("a damaged file gives %v", err)
	}
}
