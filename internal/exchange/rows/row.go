package rows

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
)

// answer is what is known of a file so far.
type answer int

const (
	unknown answer = iota
	no
	yes
)

// dialect is how a file writes its fields. Package encoding/csv knows no backslashes, changes CRLF within a field, and
// does not tell NULL from "NULL".
type dialect struct {
	separator, quote byte
	// quotes says whether a field may stand in quotes, and escapes whether a backslash begins an escape.
	quotes, escapes answer
	// end is the last byte of a line.
	end byte
	// bareEnd says that the first line has no carriage return before its line feed.
	bareEnd bool
	// padded says that the spaces around a field are no part of it, because the header has some.
	padded bool
}

type field struct {
	text string
	// null says that the field is \N or NULL, as it is written.
	null bool
}

// row is one record, which may span lines.
type row struct {
	fields []field
	// size is its length with the end of the line.
	size int
	// err says why the fields cannot be trusted.
	err error
	// asks points to the answer of the dialect that scan needs to continue.
	asks *answer
	// doubled, nulls and letters report a quote written as two, a \N, and an escape such as \n.
	doubled, nulls, letters bool
	// backslashes counts those that are written as two.
	backslashes int
	text        []byte
}

var (
	errUnclosed   = errors.New("a quote is not closed; if quotes are text in this file, give --quoting")
	errAfterQuote = errors.New("text follows a closing quote; a quote within a field must be doubled, " +
		"or give --quoting")
)

// scan reads the first row of b. It returns false if it needs more bytes, or an answer.
func (d *dialect) scan(b []byte, atEOF bool, r *row) bool {
	*r = row{fields: r.fields[:0], text: r.text}
	for {
		if !d.scanField(b, atEOF, r) {
			return false
		}
		if r.size == len(b) {
			return atEOF
		}
		r.size++
		if b[r.size-1] == d.end {
			return true
		}
	}
}

// scanField reads from r.size on, and stops at a separator, the end of a line, or the end of b.
func (d *dialect) scanField(b []byte, atEOF bool, r *row) bool {
	for d.padded && r.size < len(b) && b[r.size] == ' ' {
		r.size++
	}
	r.text = r.text[:0]
	quoted := r.size < len(b) && b[r.size] == d.quote && d.quotes != no
	if quoted && d.quotes == unknown {
		r.asks = &d.quotes
		return false
	}
	if quoted && !d.scanQuoted(b, atEOF, r) {
		return false
	}
	start, inQuotes := r.size, len(r.text)
	if bytes.HasPrefix(b[start:], []byte(`\N`)) && d.endsField(b, start+2) {
		r.text = append(r.text, `\N`...)
		r.size += 2
		r.nulls = true
	}
	for !d.endsField(b, r.size) {
		if !d.scanByte(b, atEOF, r) {
			return false
		}
	}
	bare := b[start:r.size]
	for r.size < len(b) && b[r.size] == '\r' && d.end != '\r' {
		r.size++
	}
	if quoted && len(bytes.TrimSpace(bare)) > 0 {
		r.err = errAfterQuote
	} else if quoted {
		r.text = r.text[:inQuotes]
	} else if d.padded {
		r.text = bytes.TrimRight(r.text, " ")
	}
	r.fields = append(r.fields, field{string(r.text), !quoted && (string(bare) == `\N` || string(bare) == "NULL")})
	return true
}

func (d *dialect) endsField(b []byte, i int) bool {
	if i == len(b) || b[i] == d.separator || b[i] == d.end {
		return true
	}
	// MySQL does not escape a carriage return. Programs that convert line ends twice write two of them.
	return b[i] == '\r' && (!d.bareEnd || d.escapes != yes) &&
		(i+1 == len(b) || b[i+1] == '\n' || bytes.HasPrefix(b[i+1:], []byte("\r\n")))
}

func (d *dialect) scanQuoted(b []byte, atEOF bool, r *row) bool {
	for r.size++; r.size < len(b); {
		switch {
		case b[r.size] != d.quote:
			if !d.scanByte(b, atEOF, r) {
				return false
			}
		case r.size+1 < len(b) && b[r.size+1] == d.quote:
			r.text = append(r.text, d.quote)
			r.size += 2
			r.doubled = true
		default:
			r.size++
			return true
		}
	}
	r.err = errUnclosed
	return atEOF
}

// letters are the escapes of PostgreSQL's text format and of MySQL, and meanings are their bytes.
const letters, meanings = "bfnrtvZ", "\b\f\n\r\t\v\x1a"

// scanByte copies one byte or escape.
func (d *dialect) scanByte(b []byte, atEOF bool, r *row) bool {
	c := b[r.size]
	r.size++
	switch {
	case c != '\\' || d.escapes == no:
	case d.escapes == unknown:
		r.asks = &d.escapes
		return false
	case r.size == len(b):
		r.err = errors.New("the file ends in a backslash")
		return atEOF
	default:
		c = d.unescape(b[r.size], r)
		r.size++
	}
	r.text = append(r.text, c)
	return true
}

func (d *dialect) unescape(c byte, r *row) byte {
	switch i := strings.IndexByte(letters, c); {
	case i >= 0:
		r.letters = true
		return meanings[i]
	case c == '0':
		return 0
	case c == '\\':
		r.backslashes++
	case c != d.separator && c != '\n' && c != '\r' && (c != d.quote || d.quotes == no):
		r.err = fmt.Errorf("%q is no escape; if backslashes are text in this file, give --quoting csv",
			[]byte{'\\', c})
	}
	return c
}

// empty reports whether the row has nothing but separators and spaces.
func (r *row) empty() bool { return r.err == nil && width(r.fields, 0) == 0 }

// width returns the number of fields, without blank ones after the first n.
func width(fields []field, n int) int {
	end := len(fields)
	for end > n && strings.TrimSpace(fields[end-1].text) == "" {
		end--
	}
	return end
}
