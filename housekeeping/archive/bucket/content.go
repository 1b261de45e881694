package bucket

import (
	"context"
	"errors"
	"fmt"
	"io"
)

// source is the content of a Put. It ends with io.EOF only if it had the stated size.
type source struct {
	ctx        context.Context
	from       io.Reader
	size, read int64
}

func (s *source) Read(p []byte) (int, error) {
	if err := s.ctx.Err(); err != nil {
		return 0, err
	}
	n, err := s.from.Read(p)
	s.read += int64(n)
	if s.size >= 0 && (s.read > s.size || err == io.EOF && s.read < s.size) {
		return n, fmt.Errorf("the content does not have the stated size of %d bytes", s.size)
	}
	return n, err
}

// download is the content of a Get.
type download struct {
	io.ReadCloser
	ctx  context.Context
	from Bucket
	name string
}

func (d download) Read(p []byte) (n int, err error) {
	if err = d.ctx.Err(); err == nil {
		n, err = d.ReadCloser.Read(p)
	}
	if err == io.EOF {
		return n, err
	}
	if errors.Is(err, io.ErrUnexpectedEOF) {
		// Decoders take that error for a truncated, damaged object.
		err = errors.New("the connection broke")
	}
	return n, failure("read", d.from, d.name, err)
}
