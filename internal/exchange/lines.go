package exchange

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"

	"tidemark/internal/exchange/jsonstream"
	"tidemark/internal/files/textfile"
)

// Text returns the content of source as UTF-8. It recognizes gzip and the encodings of package textfile, and reads
// nothing before the first Read.
func Text(source io.Reader) io.Reader { return textfile.NewReader(&unpacker{source: source}) }

type unpacker struct {
	source  io.Reader
	content io.Reader // nil before the first Read
}

func (u *unpacker) Read(p []byte) (int, error) {
	if u.content == nil {
		content, err := unpack(u.source)
		if err != nil {
			return 0, err
		}
		u.content = content
	}
	return u.content.Read(p)
}

func unpack(source io.Reader) (io.Reader, error) {
	buffered := bufio.NewReader(source)
	start, err := buffered.Peek(2)
	switch {
	case err == io.EOF:
		return bytes.NewReader(start), nil // A terminal reports its end only once.
	case err != nil:
		return nil, err
	case bytes.HasPrefix(start, []byte("\x1f\x8b")):
		return gzip.NewReader(buffered)
	}
	return buffered, nil
}

// Values splits text into JSON values: its lines, the elements of an array, or indented objects. The first line
// decides. Only among lines can it continue after broken JSON.
type Values struct {
	text *bufio.Reader
	line int
	// inLongLine reports that the rest of a line that is too long was not read yet.
	begun, inLongLine bool
	// stream is nil for lines.
	stream  *jsonstream.Stream
	inArray bool
}

// NewValues returns the Values of UTF-8 text.
func NewValues(text io.Reader) *Values { return &Values{text: bufio.NewReaderSize(text, 64<<10)} }

// Next returns the next value, which may not be valid JSON, and its first line. The bytes are valid until the next
// call. At the end it returns io.EOF. After a *LineError it may be called again; any other error is final.
func (v *Values) Next() ([]byte, int, error) {
	if !v.begun {
		v.begun = true
		if err := v.begin(); err != nil {
			return nil, 1, err
		}
	}
	if v.stream != nil {
		return v.nextOfStream()
	}
	for {
		line, err := v.readLine()
		switch {
		case err != nil:
			return nil, v.line, err
		case len(bytes.TrimSpace(line)) > 0:
			return line, v.line, nil
		}
	}
}

// begin looks at the first line that is not empty. It reads no further than it must, because a pipe may be slow.
func (v *Values) begin() error {
	for n := 1; n <= v.text.Size(); n++ {
		start, err := v.text.Peek(n)
		if err == io.EOF {
			v.text = bufio.NewReader(bytes.NewReader(start))
			return nil
		}
		if err != nil {
			return fmt.Errorf("read line 1: %w", err)
		}
		first := bytes.TrimSpace(start)
		switch last := start[n-1]; {
		case string(first) == "[", string(first) == "{" && (last == '\n' || last == '\r'):
			v.stream = jsonstream.New(v.text, MaxLineBytes)
			return nil
		case len(first) > 0 && string(first) != "{":
			return nil
		}
	}
	return nil
}

func (v *Values) nextOfStream() ([]byte, int, error) {
	for next := v.stream.Peek(); next == '[' && !v.inArray || next == ']' && v.inArray; next = v.stream.Peek() {
		if _, err := v.stream.Token(); err != nil {
			return nil, v.stream.Line(), err
		}
		v.inArray = !v.inArray
	}
	return v.stream.Value()
}

// readLine returns a copy of the next line without its line feed. It refuses a line that is too long before it has
// read all of it.
func (v *Values) readLine() ([]byte, error) {
	for v.inLongLine {
		_, err := v.text.ReadSlice('\n')
		if v.inLongLine = errors.Is(err, bufio.ErrBufferFull); err != nil && !v.inLongLine {
			return nil, err
		}
	}
	var line []byte
	v.line++
	for {
		piece, err := v.text.ReadSlice('\n')
		line = append(line, piece...)
		continues := errors.Is(err, bufio.ErrBufferFull)
		switch {
		case err != nil && !continues && !errors.Is(err, io.EOF):
			return nil, fmt.Errorf("read line %d: %w", v.line, err)
		case len(line) > MaxLineBytes:
			v.inLongLine = continues
			return nil, &LineError{v.line,
				fmt.Errorf("is longer than %d bytes, and cannot hold a message", MaxLineBytes)}
		case len(line) == 0:
			return nil, io.EOF
		case !continues:
			return bytes.TrimSuffix(line, []byte("\n")), nil
		}
	}
}
