package history

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
)

// ErrTruncated is returned by Read, beside what could be read, when the file ends
// within a line or within its compression, as it does when the writer was killed.
var ErrTruncated = errors.New("history ends early")

// line is one line of a file: one of its fields is set.
type line struct {
	Meta      *Meta      `json:"meta,omitempty"`
	Operation *Operation `json:"operation,omitempty"`
	Fault     *Fault     `json:"fault,omitempty"`
	Sample    *Sample    `json:"sample,omitempty"`
	Event     *Event     `json:"event,omitempty"`
	Log       *LogEntry  `json:"log,omitempty"`
}

// Write writes a history to a file, in gzip if path ends in ".gz". It replaces an existing file.
func Write(path string, h *History) error {
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	if !strings.HasSuffix(path, ".gz") {
		return errors.Join(encode(file, h), file.Close())
	}
	// The fastest level: a run must not wait for its own records.
	zip, _ := gzip.NewWriterLevel(file, gzip.BestSpeed)
	return errors.Join(encode(zip, h), zip.Close(), file.Close())
}

// encode writes the lines of a history. It skips all lines after the first error.
func encode(out io.Writer, h *History) (err error) {
	buffer := bufio.NewWriterSize(out, 1<<18)
	encoder := json.NewEncoder(buffer)
	encoder.SetEscapeHTML(false)
	write := func(l line) {
		if err == nil {
			err = encoder.Encode(l)
		}
	}
	write(line{Meta: &h.Meta})
	for i := range h.Operations {
		write(line{Operation: &h.Operations[i]})
	}
	for _, f := range h.Faults {
		write(line{Fault: &f})
	}
	for _, s := range h.Samples {
		write(line{Sample: &s})
	}
	for _, e := range h.Events {
		write(line{Event: &e})
	}
	for _, e := range h.Logs {
		write(line{Log: &e})
	}
	return cmp.Or(err, buffer.Flush())
}

// Read reads a file of Write, and orders its operations by
// Invoked. An error other than ErrTruncated comes without a history, and names the line.
func Read(path string) (*History, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	h, err := read(bufio.NewReaderSize(file, 1<<18), strings.HasSuffix(path, ".gz"))
	if err != nil {
		err = fmt.Errorf("%s: %w", path, err)
	}
	return h, err
}

// read reads a file's bytes.
func read(in io.Reader, zipped bool) (*History, error) {
	if !zipped {
		return decode(in)
	}
	zip, err := gzip.NewReader(in)
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return &History{}, fmt.Errorf("%w: within the gzip header", ErrTruncated)
	}
	if err != nil {
		return nil, err
	}
	defer zip.Close()
	return decode(zip)
}

// decode reads lines until the end.
func decode(in io.Reader) (*History, error) {
	h := &History{}
	var words interner
	reader := bufio.NewReaderSize(in, 1<<20)
	var early error
	for number := 1; early == nil; number++ {
		text, err := reader.ReadBytes('\n')
		if err == io.EOF && len(text) == 0 {
			break
		}
		switch {
		case err == io.EOF, errors.Is(err, io.ErrUnexpectedEOF):
			early = fmt.Errorf("%w: within line %d", ErrTruncated, number)
		case err != nil:
			return nil, fmt.Errorf("line %d: %w", number, err)
		default:
			if err := h.take(text, &words); err != nil {
				return nil, fmt.Errorf("line %d: %w", number, err)
			}
		}
	}
	if !slices.IsSortedFunc(h.Operations, func(a, b Operation) int { return byInvoked(&a, &b) }) {
		slices.SortFunc(h.Operations, func(a, b Operation) int { return byInvoked(&a, &b) })
	}
	return h, early
}

// take adds what a line holds.
func (h *History) take(text []byte, words *interner) error {
	var l line
	if err := json.Unmarshal(text, &l); err != nil {
		return err
	}
	switch {
	case l.Meta != nil:
		h.Meta = *l.Meta
	case l.Operation != nil:
		words.operation(l.Operation)
		h.Operations = append(h.Operations, *l.Operation)
	case l.Fault != nil:
		h.Faults = append(h.Faults, *l.Fault)
	case l.Sample != nil:
		h.Samples = append(h.Samples, *l.Sample)
	case l.Event != nil:
		h.Events = append(h.Events, *l.Event)
	case l.Log != nil:
		h.Logs = append(h.Logs, *l.Log)
	default:
		return errors.New("holds nothing known: want meta, operation, fault, sample, event or log")
	}
	return nil
}
