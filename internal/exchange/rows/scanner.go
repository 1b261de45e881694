package rows

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"

	"tidemark/internal/exchange"
)

// scanner reads the rows of a file through a window, which also lets it look ahead.
type scanner struct {
	dialect
	text io.Reader
	// window is the unread part of buffer.
	buffer, window []byte
	atEOF          bool
	// line is that of the window's first byte.
	line    int
	columns int
	// nulls reports a \N in an earlier row.
	nulls bool
	// inferred reports that manyBackslashes has decided.
	inferred bool
	row      row
}

// fill reads as much as the window can hold.
func (s *scanner) fill() error {
	if s.atEOF {
		return nil
	}
	if s.buffer == nil {
		s.buffer = make([]byte, exchange.MaxLineBytes)
	}
	size := copy(s.buffer, s.window)
	// io.ReadFull would hide that a gzip file is cut off.
	for size < len(s.buffer) && !s.atEOF {
		n, err := s.text.Read(s.buffer[size:])
		size += n
		if s.atEOF = err == io.EOF; err != nil && !s.atEOF {
			return fmt.Errorf("read from line %d on: %w", s.line, err)
		}
	}
	s.window = s.buffer[:size]
	return nil
}

func (s *scanner) skip(n int) {
	s.line += bytes.Count(s.window[:n], []byte{s.end})
	s.window = s.window[n:]
}

// next returns the next row, which is valid until the next call, and its first line. At the end it returns io.EOF.
func (s *scanner) next() (*row, int, error) {
	r, line := &s.row, s.line
	for !s.scan(s.window, s.atEOF, r) {
		full := len(s.window) == len(s.buffer)
		if err := s.fill(); err != nil {
			return nil, line, err
		}
		if r.asks != nil {
			if err := s.decide(r.asks == &s.quotes); err != nil {
				return nil, line, fmt.Errorf("line %d: %w", line, err)
			}
		} else if full {
			if bytes.IndexByte(s.window, s.end) < 0 || r.err == nil {
				return nil, line, fmt.Errorf("line %d: is longer than %d bytes, and cannot hold a message",
					line, len(s.buffer))
			}
			break
		}
	}
	if len(s.window) == 0 {
		return nil, line, io.EOF
	}
	// A stray quote must not take the rows after it along.
	if end := bytes.IndexByte(s.window, s.end); end >= 0 && (r.err == errUnclosed || r.err == errAfterQuote) {
		r.size = end + 1
	}
	s.nulls = s.nulls || r.nulls
	s.skip(r.size)
	return r, line, nil
}

var (
	errQuotes = errors.New(`a field begins with a quote, which may enclose it or be text; give --quoting csv ` +
		`(spreadsheets), text (PostgreSQL's COPY, mysql --batch) or none`)
	errEscapes = errors.New(`a backslash may begin an escape or be text; give --quoting csv (spreadsheets, ` +
		`PostgreSQL's CSV), text (PostgreSQL's COPY, mysql --batch) or mysql (INTO OUTFILE with ENCLOSED BY)`)
)

// manyBackslashes written as two, and no backslash that begins no escape, are not what people type.
const manyBackslashes = 8

// trial is how the window reads in one dialect.
type trial struct {
	dialect
	broken, backslashes int
	doubled, nulls      bool
}

// decide answers whether the file has quotes, or else whether it has escapes. It tries each dialect on the window,
// and fails unless the best ones agree.
func (s *scanner) decide(ofQuotes bool) error {
	var trials []trial
	for _, quotes := range possible(s.quotes) {
		for _, escapes := range possible(s.escapes) {
			d := s.dialect
			d.quotes = quotes
			d.escapes = escapes
			trials = append(trials, s.try(d))
		}
	}
	fewest := slices.MinFunc(trials, func(a, b trial) int { return a.broken - b.broken }).broken
	trials = prefer(trials, func(t trial) bool { return t.broken == fewest })
	// Only the databases' own formats have \N, and only CSV doubles quotes.
	if s.nulls || trials[0].nulls {
		trials = prefer(trials, func(t trial) bool { return t.escapes == yes && t.quotes == no })
	}
	trials = prefer(trials, func(t trial) bool { return t.doubled && t.escapes == no })
	trials = prefer(trials, func(t trial) bool { return t.escapes == yes && (s.nulls || t.nulls) })
	if s.separator == '\t' {
		n := len(trials)
		trials = prefer(trials, func(t trial) bool { return t.backslashes >= manyBackslashes && t.quotes == no })
		s.inferred = s.inferred || len(trials) < n && s.escapes == unknown
	}
	if s.escapes == yes {
		trials = prefer(trials, func(t trial) bool { return t.quotes == no })
	}
	best := trials[0]
	switch {
	case ofQuotes && slices.ContainsFunc(trials, func(t trial) bool { return t.quotes != best.quotes }):
		return errQuotes
	case ofQuotes:
		s.quotes = best.quotes
	case slices.ContainsFunc(trials, func(t trial) bool { return t.escapes != best.escapes }):
		return errEscapes
	default:
		s.escapes = best.escapes
	}
	return nil
}

func possible(known answer) []answer {
	if known == unknown {
		return []answer{no, yes}
	}
	return []answer{known}
}

// prefer returns the trials that are good, or all if none is.
func prefer(trials []trial, good func(trial) bool) []trial {
	if !slices.ContainsFunc(trials, good) {
		return trials
	}
	return slices.DeleteFunc(trials, func(t trial) bool { return !good(t) })
}

func (s *scanner) try(d dialect) trial {
	t := trial{dialect: d}
	var r row
	rest := s.window
	for ; len(rest) > 0 && d.scan(rest, s.atEOF, &r); rest = rest[r.size:] {
		// The programs that write quotes write no escapes such as \n.
		if r.err != nil || !r.empty() && width(r.fields, s.columns) != s.columns || r.letters && d.quotes == yes {
			t.broken++
		}
		t.backslashes += r.backslashes
		t.doubled = t.doubled || r.doubled
		t.nulls = t.nulls || r.nulls
	}
	if len(rest) > len(s.buffer)/2 {
		t.broken++
	}
	return t
}
