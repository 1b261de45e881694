package exchange

import (
	"bufio"
	"compress/gzip"
	"errors"
	"io"
	"strings"

	"tidemark/internal/files/wholefile"
)

// Writer writes messages as lines. A file appears under its name only after Close has succeeded, so
// an incomplete export is never mistaken for a complete one.
type Writer struct {
	lines  *bufio.Writer
	packer *gzip.Writer
	file   *wholefile.File
	buffer []byte
}

// Create creates the file, and compresses it if its name ends in .gz. See wholefile.Create for existing files.
func Create(name string) (*Writer, error) {
	file, err := wholefile.Create(name, 0o644)
	if err != nil {
		return nil, err
	}
	w := &Writer{file: file}
	var target io.Writer = file
	if strings.HasSuffix(name, ".gz") {
		w.packer = gzip.NewWriter(file)
		target = w.packer
	}
	w.lines = bufio.NewWriterSize(target, 256<<10)
	return w, nil
}

// NewWriter returns a Writer of uncompressed lines to target.
func NewWriter(target io.Writer) *Writer {
	return &Writer{lines: bufio.NewWriterSize(target, 64<<10)}
}

// WriteRecord writes the record as a line.
func (w *Writer) WriteRecord(record *Record) error {
	line, err := record.AppendLine(w.buffer[:0])
	if err != nil {
		return err
	}
	w.buffer = line
	_, err = w.lines.Write(line)
	return err
}

// ReadFrom copies complete lines as they are.
func (w *Writer) ReadFrom(lines io.Reader) (int64, error) { return w.lines.ReadFrom(lines) }

// Close completes the file, makes it durable and gives it its name.
func (w *Writer) Close() error {
	err := w.lines.Flush()
	if w.packer != nil {
		err = errors.Join(err, w.packer.Close())
	}
	if w.file == nil {
		return err
	}
	if err != nil {
		return errors.Join(err, w.file.Abort())
	}
	return w.file.Commit()
}

// Abort removes an incomplete file.
func (w *Writer) Abort() error {
	if w.file == nil {
		return nil
	}
	return w.file.Abort()
}
