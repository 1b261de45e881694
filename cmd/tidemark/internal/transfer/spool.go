package transfer

import (
	"bytes"
	"errors"
	"io"
	"os"

	"tidemark/internal/exchange"
)

// spoolMemory is how much of a timeline is kept in memory. The rest goes to a file.
const spoolMemory = 16 << 20

// spool keeps the lines of one timeline until it is complete. The zero value is empty.
type spool struct {
	lines []byte   // the last ones
	file  *os.File // those before them; nil until there are any
}

func (s *spool) add(record *exchange.Record) (err error) {
	if s.lines, err = record.AppendLine(s.lines); err != nil || len(s.lines) < spoolMemory {
		return err
	}
	if s.file == nil {
		if s.file, err = os.CreateTemp("", "tidemark-export-*"); err != nil {
			return err
		}
	}
	_, err = s.file.Write(s.lines)
	s.lines = s.lines[:0]
	return err
}

// clear removes all lines.
func (s *spool) clear() error {
	s.lines = s.lines[:0]
	if s.file == nil {
		return nil
	}
	_, err := s.file.Seek(0, io.SeekStart)
	return errors.Join(s.file.Truncate(0), err)
}

// moveTo writes all lines to w and removes them. It calls progress with each chunk.
func (s *spool) moveTo(w *exchange.Writer, progress func()) error {
	if s.file != nil {
		if _, err := s.file.Seek(0, io.SeekStart); err != nil {
			return err
		}
		if _, err := w.ReadFrom(watchedReader{s.file, progress}); err != nil {
			return err
		}
	}
	if _, err := w.ReadFrom(watchedReader{bytes.NewReader(s.lines), progress}); err != nil {
		return err
	}
	return s.clear()
}

// watchedReader calls progress before each read. A copy reads again after it has written the chunk
// before.
type watchedReader struct {
	io.Reader
	progress func()
}

func (r watchedReader) Read(p []byte) (int, error) {
	r.progress()
	return r.Reader.Read(p)
}

func (s *spool) close() error {
	if s.file == nil {
		return nil
	}
	return errors.Join(s.file.Close(), os.Remove(s.file.Name()))
}
