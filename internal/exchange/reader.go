package exchange

import (
	"fmt"
	"io"
	"os"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/internal/exchange/timetext"
)

// LineError adds the line number of the input to an error.
type LineError struct {
	// Line counts from 1.
	Line int
	Err  error
}

func (e *LineError) Error() string { return fmt.Sprintf("line %d: %v", e.Line, e.Err) }
func (e *LineError) Unwrap() error { return e.Err }

// Reader reads drafts from lines. Only BytesRead may be called concurrently with other methods.
type Reader struct {
	// Skipped, if not nil, is called for each record that Next leaves out.
	Skipped func()
	// Participants, if not nil, is called for each record of participants, which Next leaves out. Next returns its
	// error.
	Participants func(r *Record, line int) error
	// Times, if not nil, makes the reader accept what other programs write: null, numbers as ids, and the times
	// that Times reads.
	Times *timetext.Parser

	file    io.Closer
	counter *countingReader
	values  *Values
	size    int64
	omitted Omitted
	// serverTime and seq are those of ServerTime and SeqID.
	serverTime time.Time
	seq        tidemark.SeqID
}

// Omitted counts the records of an export that Next leaves out or reduces.
type Omitted struct {
	// InboxEntries, RevisionEntries and Redacted messages are left out.
	InboxEntries, RevisionEntries, Redacted int
	// Edited messages are returned with their content at the time of the export.
	Edited int
}

// Omits counts the record and reports whether Next leaves it out.
func (o *Omitted) Omits(r *Record) bool {
	switch {
	case r.OfInbox():
		o.InboxEntries++
	case r.Revises != nil:
		o.RevisionEntries++
	case r.Revision != nil && r.Revision.Redacted:
		o.Redacted++
	case r.Revision != nil:
		o.Edited++
		return false
	default:
		return r.Trimmed || r.OfParticipants()
	}
	return true
}

// Stdin is the file name that stands for standard input and standard output.
const Stdin = "-"

// Open opens the file, or standard input if the name is "-".
func Open(name string) (*Reader, error) {
	if name == Stdin {
		return NewReader(os.Stdin), nil
	}
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	reader := NewReader(file)
	reader.file = file
	if info, err := file.Stat(); err == nil && info.Mode().IsRegular() {
		reader.size = info.Size()
	}
	return reader, nil
}

// NewReader returns a Reader of source, in any form that Text and Values read.
func NewReader(source io.Reader) *Reader {
	counter := &countingReader{source: source}
	return &Reader{counter: counter, values: NewValues(Text(counter))}
}

// Next returns the next draft and its line number. It skips empty lines and the records that
// Omitted counts. At the end it returns io.EOF. For an invalid line it returns a *LineError, after
// which Next may be called again. Any other error comes from the file and is final.
func (r *Reader) Next() (tidemark.Draft, int, error) {
	record, line, err := r.NextRecord()
	for err == nil && r.omitted.Omits(&record) {
		if r.Skipped != nil {
			r.Skipped()
		}
		if r.Participants != nil && record.OfParticipants() {
			if err := r.Participants(&record, line); err != nil {
				return tidemark.Draft{}, line, err
			}
		}
		record, line, err = r.NextRecord()
	}
	if err != nil {
		return tidemark.Draft{}, line, err
	}
	draft, err := record.Draft()
	if err != nil {
		return tidemark.Draft{}, line, &LineError{line, err}
	}
	r.seq = tidemark.SeqID(record.SeqID)
	r.serverTime = time.Time{}
	if record.ServerTime != nil {
		r.serverTime = *record.ServerTime
	}
	return draft, line, nil
}

// ServerTime returns the server time on the line of the draft that Next has returned last, or zero.
func (r *Reader) ServerTime() time.Time { return r.serverTime }

// SeqID returns the SeqID on that line, or 0.
func (r *Reader) SeqID() tidemark.SeqID { return r.seq }

// NextRecord is like Next, but returns the whole record without validating it, and skips only empty
// lines.
func (r *Reader) NextRecord() (record Record, line int, err error) {
	value, line, err := r.values.Next()
	if err != nil {
		return record, line, err
	}
	if record, err = r.decode(value); err != nil {
		return Record{}, line, &LineError{line, err}
	}
	return record, line, nil
}

func (r *Reader) decode(value []byte) (Record, error) {
	if r.Times == nil {
		return Decode(value)
	}
	return decodeTolerantly(value, *r.Times)
}

// Omitted returns the counts of what Next has left out so far.
func (r *Reader) Omitted() Omitted { return r.omitted }

// Size returns the size of the file in bytes, or 0 if it is unknown.
func (r *Reader) Size() int64 { return r.size }

// BytesRead returns how many bytes of the file were read, before decompression.
func (r *Reader) BytesRead() int64 { return r.counter.count.Load() }

// Close closes the file that Open opened.
func (r *Reader) Close() error {
	if r.file == nil {
		return nil
	}
	return r.file.Close()
}

type countingReader struct {
	source io.Reader
	count  atomic.Int64
}

func (r *countingReader) Read(p []byte) (int, error) {
	n, err := r.source.Read(p)
	r.count.Add(int64(n))
	return n, err
}
