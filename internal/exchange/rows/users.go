package rows

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"tidemark/internal/exchange/staging"
	"tidemark/internal/exchange/timetext"
)

// ReadUsers adds the rows OLD,NEW of a table to the names. The table may have a header, and titles above that.
func ReadUsers(users *staging.Users, file io.Reader) error {
	s, err := newScanner(file)
	if err != nil {
		return err
	}
	s.dialect = s.dialectOfPairs()
	columns := s.skipUserHeader()
	for {
		r, line, err := s.next()
		switch {
		case errors.Is(err, io.EOF) && len(users.Names) == 0:
			return errEmpty
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		case r.empty(), slices.EqualFunc(r.fields[:width(r.fields, 0)], columns.header, isHeading):
		default:
			if err := columns.add(users, r); err != nil {
				return fmt.Errorf("line %d: %w", line, err)
			}
		}
	}
}

// dialectOfPairs returns the one in which most of the first rows have several fields. Names such as auth0|7
// contain separators, so the more usual one wins a tie. A backslash is text, as in DOMAIN\ann.
func (s *scanner) dialectOfPairs() (best dialect) {
	d, most := s.dialect, -1
	d.quotes, d.escapes, d.padded = yes, no, true
	if text := bytes.TrimSpace(s.window); text[0] == '\'' && text[len(text)-1] == '\'' {
		d.quote = '\''
	}
	for _, d.separator = range []byte(",\t;|") {
		var r row
		pairs, rest := 0, s.window
		for n := 0; n < 2*maxTitleLines && len(rest) > 0 && d.scan(rest, s.atEOF, &r); n++ {
			if r.isDivided() {
				pairs++
			}
			rest = rest[r.size:]
		}
		if pairs > most {
			best, most = d, pairs
		}
	}
	return best
}

func (r *row) isDivided() bool { return r.err == nil && width(r.fields, 0) >= 2 }

// These match the folded names of columns: of the users in the source, of their names here, and of either.
var (
	oldHeading  = regexp.MustCompile(`^(old|from|source|slack|telegram|mattermost)(user|member|login|email|name|id)*$`)
	newHeading  = regexp.MustCompile(`^(new|to|target|tidemark)(user|member|login|email|name|id)*$`)
	userHeading = regexp.MustCompile(`^(user|member|login|email|name|id)+$`)
)

// userColumns says where a table has the two names. header is nil if it has none.
type userColumns struct {
	header    []string
	old, name int
}

// userColumnsOf returns false unless a row is a header that leaves no doubt.
func userColumnsOf(r *row) (c userColumns, ok bool) {
	var olds, news, either []int
	for i, f := range r.fields[:width(r.fields, 0)] {
		c.header = append(c.header, f.text)
		switch name := fold(f.text); {
		case oldHeading.MatchString(name):
			olds = append(olds, i)
		case newHeading.MatchString(name):
			news = append(news, i)
		case userHeading.MatchString(name):
			either = append(either, i)
		}
	}
	if len(c.header) > 2 {
		either = nil
	}
	found := slices.Concat(olds, either, news)
	if len(found) != 2 || len(olds) > 1 || len(news) > 1 {
		return c, false
	}
	c.old, c.name = found[0], found[1]
	return c, true
}

// skipUserHeader skips titles only above a header. Elsewhere one could be a user who lacks its new name.
func (s *scanner) skipUserHeader() userColumns {
	if hint := "sep=" + string(s.separator); bytes.HasPrefix(s.window, []byte(hint)) {
		s.skip(len(hint))
	}
	var r row
	// pairs says that some of the lines so far could be users as well, and wide that one has further fields.
	pairs, wide := false, false
	for n, size := 0, 0; n < maxTitleLines && s.scan(s.window[size:], s.atEOF, &r); n++ {
		if size += r.size; !r.isDivided() {
			continue
		}
		columns, ok := userColumnsOf(&r)
		// Two lists were joined, or the title is a harmless pair. Either way the columns are the usual ones.
		if ok && pairs && !wide && len(columns.header) == 2 && columns.old == 0 {
			break
		}
		if ok {
			s.skip(size)
			return columns
		}
		switch {
		case width(r.fields, 0) > 2:
			wide = true
		case slices.ContainsFunc(r.fields, hasSeveralWords):
			pairs = true
		default:
			return userColumns{old: 0, name: 1}
		}
	}
	return userColumns{old: 0, name: 1}
}

func hasSeveralWords(f field) bool { return len(strings.Fields(f.text)) > 1 }

var errNoPair = errors.New("must be OLD,NEW: a user of the source, a separator, and its name here; " +
	"a table with further columns needs a header with old and new")

func (c *userColumns) add(users *staging.Users, r *row) error {
	if r.err != nil {
		return errors.New("a quote is not closed, or text follows it")
	}
	if n := width(r.fields, 0); n <= max(c.old, c.name) || n > max(len(c.header), 2) {
		return errNoPair
	}
	var pair [2]string
	for i, f := range [...]field{r.fields[c.old], r.fields[c.name]} {
		// Files that were joined have a byte order mark in the middle.
		pair[i] = strings.TrimSpace(strings.TrimPrefix(f.text, "\ufeff"))
		switch {
		case pair[i] == "" || f.null:
			return errNoPair
		case !utf8.ValidString(pair[i]):
			return errEncoding
		case timetext.IsRounded(pair[i]):
			return fmt.Errorf("a spreadsheet has rounded the user %s; export the column as text", pair[i])
		}
	}
	return users.AddName(pair[0], pair[1])
}
