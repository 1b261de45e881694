// Package sorter sorts more records than fit into memory. It writes sorted runs to a temporary file, and merges them.
package sorter

import (
	"bufio"
	"bytes"
	"container/heap"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
)

const (
	// DefaultMemory is the size of a run.
	DefaultMemory = 8 << 20
	// fanIn bounds the runs of one merge, and runBuffer is the memory that each of them takes.
	fanIn     = 128
	runBuffer = 16 << 10
	// indexBytes is the size of a slice header.
	indexBytes = 24
)

// Sorter sorts records by the bytes of their keys. The order of equal keys is not defined. Call Add, then Each, and
// Close in any case. The zero value is ready, and none of its methods is safe for concurrent use.
type Sorter struct {
	// Memory is the size of a run in bytes; 0 for DefaultMemory.
	Memory int

	// A record is the lengths of its key and value, u32 each, then both. records point into arena.
	arena   []byte
	records [][]byte
	// unsorted says that Sort has not seen the last record.
	unsorted bool

	file *os.File
	// linked reports that the file still has its name.
	linked bool
	size   int64
	runs   []run
}

// run is a sorted part of the file.
type run struct{ offset, size int64 }

const headerBytes = 8

func split(record []byte) (key, value []byte) {
	end := headerBytes + binary.LittleEndian.Uint32(record)
	return record[headerBytes:end], record[end:]
}

func compare(a, b []byte) int {
	first, _ := split(a)
	second, _ := split(b)
	return bytes.Compare(first, second)
}

// Add copies a record.
func (s *Sorter) Add(key, value []byte) error {
	if s.Memory == 0 {
		s.Memory = DefaultMemory
	}
	size := headerBytes + len(key) + len(value)
	if len(s.records) > 0 && len(s.arena)+size+indexBytes*len(s.records) > s.Memory {
		if err := s.spill(); err != nil {
			return err
		}
	}
	if s.arena == nil {
		s.arena = make([]byte, 0, s.Memory)
	}
	start := len(s.arena)
	s.arena = binary.LittleEndian.AppendUint32(s.arena, uint32(len(key)))
	s.arena = binary.LittleEndian.AppendUint32(s.arena, uint32(len(value)))
	s.arena = append(append(s.arena, key...), value...)
	s.records = append(s.records, s.arena[start:])
	s.unsorted = true
	return nil
}

func (s *Sorter) spill() error {
	slices.SortFunc(s.records, compare)
	err := s.writeRun(s.eachInMemory)
	s.arena = s.arena[:0]
	s.records = s.records[:0]
	return err
}

func (s *Sorter) eachInMemory(visit func(record []byte) error) error {
	for _, record := range s.records {
		if err := visit(record); err != nil {
			return err
		}
	}
	return nil
}

// writeRun appends the records to the file, as one run.
func (s *Sorter) writeRun(each func(visit func(record []byte) error) error) (err error) {
	if s.file == nil {
		if s.file, err = os.CreateTemp("", "tidemark-import-*"); err != nil {
			return temporary(err)
		}
		// Without a name the file cannot outlive the process. Windows refuses that.
		s.linked = os.Remove(s.file.Name()) != nil
	}
	w := bufio.NewWriterSize(s.file, 64<<10)
	written := run{offset: s.size}
	err = each(func(record []byte) error {
		written.size += int64(len(record))
		_, err := w.Write(record)
		return temporary(err)
	})
	if err != nil {
		return err
	}
	s.size += written.size
	s.runs = append(s.runs, written)
	return temporary(w.Flush())
}

func temporary(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("sort in a temporary file, whose directory TMPDIR sets: %w", err)
}

// Sort does the work that Each would otherwise need before its first record.
func (s *Sorter) Sort(ctx context.Context) error {
	if !s.unsorted {
		return nil
	}
	s.unsorted = false
	if s.file == nil {
		slices.SortFunc(s.records, compare)
		return nil
	}
	if err := s.spill(); err != nil {
		return err
	}
	s.arena = nil
	s.records = nil
	for len(s.runs) > fanIn {
		n := min(fanIn, len(s.runs)-fanIn+1)
		first := s.runs[:n]
		s.runs = s.runs[n:]
		if err := s.writeRun(func(visit func([]byte) error) error { return s.merge(ctx, first, visit) }); err != nil {
			return err
		}
	}
	return nil
}

// Each visits the records in the order of their keys. Key and value are valid only during the call.
func (s *Sorter) Each(ctx context.Context, visit func(key, value []byte) error) error {
	if err := s.Sort(ctx); err != nil {
		return err
	}
	record := func(record []byte) error { return visit(split(record)) }
	if s.file == nil {
		return s.eachInMemory(record)
	}
	return s.merge(ctx, s.runs, record)
}

func (s *Sorter) merge(ctx context.Context, runs []run, visit func(record []byte) error) error {
	var open cursors
	for _, r := range runs {
		c := &cursor{run: bufio.NewReaderSize(io.NewSectionReader(s.file, r.offset, r.size), runBuffer)}
		if err := c.advance(); err != nil {
			return temporary(err)
		}
		heap.Push(&open, c)
	}
	for len(open) > 0 && ctx.Err() == nil {
		if err := visit(open[0].record); err != nil {
			return err
		}
		switch err := open[0].advance(); {
		case errors.Is(err, io.EOF):
			heap.Pop(&open)
		case err != nil:
			return temporary(err)
		default:
			heap.Fix(&open, 0)
		}
	}
	return ctx.Err()
}

// Close frees the memory and the file. It may be called again.
func (s *Sorter) Close() (err error) {
	if s.file != nil {
		err = s.file.Close()
	}
	if s.linked {
		err = errors.Join(err, os.Remove(s.file.Name()))
	}
	*s = Sorter{}
	return err
}

// cursor is at one record of a run.
type cursor struct {
	run    *bufio.Reader
	record []byte
}

func (c *cursor) advance() error {
	header, err := c.run.Peek(headerBytes)
	if err != nil {
		return err
	}
	size := headerBytes + int(binary.LittleEndian.Uint32(header)+binary.LittleEndian.Uint32(header[4:]))
	c.record = slices.Grow(c.record[:0], size)[:size]
	_, err = io.ReadFull(c.run, c.record)
	return err
}

// cursors is a heap, with the least record first.
type cursors []*cursor

func (h cursors) Len() int           { return len(h) }
func (h cursors) Less(i, j int) bool { return compare(h[i].record, h[j].record) < 0 }
func (h cursors) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *cursors) Push(c any)        { *h = append(*h, c.(*cursor)) }

func (h *cursors) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}
