// Package jsonstream walks through JSON of any size in bounded memory, and knows the line of each value.
package jsonstream

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"github.com/go-json-experiment/json/jsontext"
)

// Stream reads one or more JSON documents. Its errors name the line, and are final.
type Stream struct {
	source  *source
	decoder *jsontext.Decoder
}

// New returns a Stream of UTF-8 text. It refuses a value of more than limit bytes, unless the caller walks into it.
func New(text io.Reader, limit int) *Stream {
	s := &source{text: text, limit: limit}
	// Whoever decodes a value judges its text and names, so that one bad value does not end the stream.
	return &Stream{s, jsontext.NewDecoder(s, jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))}
}

// readBytes bounds what the decoder has read ahead, and therefore the cost of Line.
const readBytes = 8 << 10

// source counts line feeds, and the bytes since the last value.
type source struct {
	text            io.Reader
	feeds           int
	pending, limit  int
	ended, overflow bool
}

func (s *source) Read(p []byte) (int, error) {
	if s.overflow = s.pending > s.limit; s.overflow {
		return 0, io.ErrShortBuffer
	}
	if s.ended {
		return 0, io.EOF
	}
	n, err := s.text.Read(p[:min(len(p), readBytes)])
	s.ended = err == io.EOF
	s.feeds += bytes.Count(p[:n], []byte("\n"))
	s.pending += n
	return n, err
}

// Line returns the line, counted from 1, on which the last value or token ended.
func (s *Stream) Line() int {
	return 1 + s.source.feeds - bytes.Count(s.decoder.UnreadBuffer(), []byte("\n"))
}

// Peek returns the first byte of the next value, such as '{' or '['. It returns 0 at the end and after an error.
func (s *Stream) Peek() byte { return byte(s.decoder.PeekKind()) }

// Value returns the next value and its first line. The bytes are valid until the next call. After the last document
// it returns io.EOF.
func (s *Stream) Value() (value []byte, line int, err error) {
	value, err = s.decoder.ReadValue()
	if err != nil {
		return nil, s.Line(), s.explain(err)
	}
	s.source.pending = 0
	return value, s.Line() - bytes.Count(value, []byte("\n")), nil
}

// Token reads the next bracket, name or simple value.
func (s *Stream) Token() (jsontext.Token, error) {
	token, err := s.decoder.ReadToken()
	if err != nil {
		return token, s.explain(err)
	}
	s.source.pending = 0
	return token, nil
}

// Skip reads over the next value, however large it is.
func (s *Stream) Skip() error {
	for depth := s.decoder.StackDepth(); ; {
		if _, err := s.Token(); err != nil || s.decoder.StackDepth() == depth {
			return err
		}
	}
}

// Array calls element for each element of the next value. It must read that element.
func (s *Stream) Array(element func() error) error { return s.walk('[', ']', "an array", element) }

// Object calls member for each member of the next value. It must read the value of that member.
func (s *Stream) Object(member func(name string) error) error {
	return s.walk('{', '}', "an object", func() error {
		name, err := s.Token()
		if err != nil {
			return err
		}
		return member(name.String())
	})
}

func (s *Stream) walk(open, end byte, what string, item func() error) error {
	token, err := s.Token()
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	if byte(token.Kind()) != open {
		return fmt.Errorf("line %d: %s of JSON must begin here", s.Line(), what)
	}
	for s.Peek() != end {
		if err := item(); err != nil {
			return err
		}
	}
	_, err = s.Token()
	return err
}

// End returns an error unless the text ends here.
func (s *Stream) End() error {
	_, err := s.Token()
	switch {
	case errors.Is(err, io.EOF):
		return nil
	case err == nil:
		return fmt.Errorf("line %d: a second document begins here; give each in a file of its own", s.Line())
	}
	return err
}

func (s *Stream) explain(err error) error {
	broken, isSyntax := errors.AsType[*jsontext.SyntacticError](err)
	switch {
	case s.source.overflow:
		return fmt.Errorf("line %d: the next value is longer than %d bytes", s.Line(), s.source.limit)
	case err == io.EOF:
		return err
	case errors.Is(err, io.ErrUnexpectedEOF):
		return fmt.Errorf("line %d: the file ends too early: it is cut off", s.source.feeds+1)
	case isSyntax:
		unread := s.decoder.UnreadBuffer()
		before := unread[:max(0, min(broken.ByteOffset-s.decoder.InputOffset(), int64(len(unread))))]
		return fmt.Errorf("line %d: is not JSON: %w", s.Line()+bytes.Count(before, []byte("\n")), broken.Err)
	}
	return fmt.Errorf("read line %d: %w", s.source.feeds+1, err)
}
