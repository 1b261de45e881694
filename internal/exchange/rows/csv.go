// Package rows reads messages or participants from rows: CSV and TSV as databases and spreadsheets write them, and
// JSON objects with the names of another system.
package rows

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"tidemark"
	"tidemark/internal/exchange"
	"tidemark/internal/exchange/staging"
	"tidemark/internal/exchange/timetext"
)

// Options say what the reader cannot find out from a file.
type Options struct {
	// Map has the column of a field, as ParseMap returns it.
	Map map[string]string
	// Roles has the role that a value stands for, as ParseRoles returns it.
	Roles map[string]tidemark.ParticipantRole
	// Columns names the columns of a file without a header.
	Columns []string
	// Quoting is one of Quotings, or empty to find out.
	Quoting string
	Times   timetext.Parser
	// NeedsTime refuses messages without a column of times.
	NeedsTime bool
	// OneTimeline accepts a file without a column of timelines: the prefix of the stage is the id.
	OneTimeline bool

	// hasRoles reports that some table had a column of roles.
	hasRoles bool
}

// CheckUsed returns an error if an option had no effect on the files that were read.
func (o *Options) CheckUsed() error {
	if len(o.Roles) > 0 && !o.hasRoles {
		return errors.New("--role-map needs a table of members with a column of roles; give --map role=COLUMN")
	}
	return nil
}

// Quotings has the ways in which a file protects separators and line ends within its fields.
var Quotings = map[string]struct{ quotes, escapes answer }{
	"csv": {yes, no}, "text": {no, yes}, "mysql": {yes, yes}, "none": {no, no},
}

const (
	separators = "\t,;|"
	// maxTitleLines bounds the lines above the header.
	maxTitleLines = 50
)

// ReadCSV adds the rows of a file to the stage.
func ReadCSV(stage *staging.Stage, in *staging.Input, o *Options) error {
	s, err := newScanner(in)
	if err != nil {
		return err
	}
	header, err := s.begin(o)
	if err != nil {
		return err
	}
	m, err := newMapping(header, o)
	if err != nil {
		return fmt.Errorf("%w; if the file has no header, name its columns with --columns", err)
	}
	if err := m.overlooks("sender"); err != nil {
		return err
	}
	rows := 0
	for {
		r, line, err := s.next()
		at := staging.Place{File: in.Name, Line: line}
		switch {
		case errors.Is(err, io.EOF):
			m.countUnused(stage, rows)
			if s.inferred {
				stage.Remarks.Add("files read as --quoting text, because they double their backslashes", 1)
			}
			return nil
		case err != nil:
		case r.err != nil:
			err = stage.Reject(at, r.err)
		case r.empty():
		case slices.EqualFunc(r.fields, header, isHeading):
			stage.LeftOut.Add("repeats of the header", 1)
		case width(r.fields, s.columns) != s.columns:
			err = stage.Reject(at, fmt.Errorf("has %d fields, and the file has %d columns", len(r.fields), s.columns))
		default:
			rows++
			err = m.add(stage, at, r.fields, s.escapes != no)
		}
		if err != nil {
			return err
		}
	}
}

func isHeading(f field, name string) bool {
	return strings.EqualFold(strings.Trim(f.text, "\ufeff\" "), name)
}

// newScanner finds how the lines of a file end.
func newScanner(file io.Reader) (*scanner, error) {
	s := &scanner{text: exchange.Text(file), line: 1}
	if err := s.fill(); err != nil {
		return nil, err
	}
	if len(bytes.TrimSpace(s.window)) == 0 {
		return nil, errEmpty
	}
	s.quote = '"'
	s.end = '\n'
	i := bytes.IndexAny(s.window, "\r\n")
	s.bareEnd = i >= 0 && s.window[i] == '\n'
	// Names of columns are matched by their letters alone, so such a header would pass. One zero may be a BIT(1).
	if first, _, _ := bytes.Cut(bytes.TrimLeft(s.window, "\r\n"), []byte("\n")); bytes.Count(first, []byte{0}) > 1 {
		return nil, fmt.Errorf("the file has zero bytes, so it %w", errEncoding)
	}
	if i >= 0 && bytes.IndexByte(s.window[i:min(i+3, len(s.window))], '\n') < 0 {
		s.end = '\r'
	} else if i < 0 && !s.atEOF {
		return nil, fmt.Errorf("line 1: is longer than %d bytes, and cannot hold a message", len(s.buffer))
	}
	return s, nil
}

var errEmpty = errors.New("the file is empty")

// begin finds the dialect and the names of the columns, and reads up to the first row.
func (s *scanner) begin(o *Options) (header []string, err error) {
	if header = o.Columns; header != nil {
		s.separator = s.separatorOf(len(header))
	} else if header = s.findHeader(o); header == nil {
		return nil, errors.New("the file has no header with known names; " +
			"name its columns with --columns, or assign those of its header with --map")
	}
	s.columns = len(header)
	if s.separator != '\t' {
		s.quotes = yes
	}
	if given, ok := Quotings[o.Quoting]; ok {
		s.quotes = given.quotes
		s.escapes = given.escapes
	}
	return header, nil
}

// separatorOf returns the separator that most often makes n fields of the first lines.
func (s *scanner) separatorOf(n int) byte {
	best, most := separators[0], 0
	lines := bytes.SplitN(s.window, []byte{s.end}, maxTitleLines+1)
	for _, separator := range []byte(separators) {
		fitting := 0
		for _, line := range lines[:min(len(lines), maxTitleLines)] {
			if bytes.Count(line, []byte{separator}) >= n-1 {
				fitting++
			}
		}
		// A text has commas more often than a row is spread over two lines.
		if fitting > 2*most {
			best = separator
			most = fitting
		}
	}
	return best
}

// findHeader takes the first line with two known names for the header, or else the first with one.
func (s *scanner) findHeader(o *Options) (header []string) {
	var best dialect
	most, size, offset := 0, 0, 0
	for lines := 0; lines < maxTitleLines && most < 2 && offset < len(s.window); lines++ {
		line, _, _ := bytes.Cut(s.window[offset:], []byte{s.end})
		offset = min(offset+len(line)+1, len(s.window))
		for _, separator := range []byte(separators) {
			d, names := asHeader(bytes.TrimRight(line, "\r"), separator)
			if known := knownNames(names, o); known > most {
				best, header = d, names
				most, size = known, offset
			}
		}
	}
	best.end = s.end
	best.bareEnd = s.bareEnd
	s.dialect = best
	s.skip(size)
	return header
}

// asHeader returns the names in a line, and what their spelling says of the file.
func asHeader(line []byte, separator byte) (d dialect, names []string) {
	d = dialect{separator: separator, quote: '"', quotes: yes, escapes: no, end: '\n'}
	if bytes.HasPrefix(line, []byte("'")) && bytes.HasSuffix(line, []byte("'")) {
		d.quote = '\''
	}
	d.padded = bytes.Contains(line, []byte{separator, ' '})
	var r row
	d.scan(line, true, &r)
	for _, f := range r.fields[:width(r.fields, 0)] {
		names = append(names, strings.TrimSpace(f.text))
	}
	d.escapes = unknown
	if bytes.IndexByte(line, d.quote) < 0 {
		d.quotes = unknown
	}
	return d, names
}
