package rows

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"unicode/utf8"

	"tidemark/internal/exchange"
	"tidemark/internal/exchange/staging"
	"tidemark/internal/exchange/timetext"
)

// ReadUsers adds the lines OLD,NEW of a CSV file to the names. A header such as old,new is a line like any other.
func ReadUsers(users *staging.Users, file io.Reader) error {
	lines := csv.NewReader(exchange.Text(file))
	lines.FieldsPerRecord = -1
	lines.TrimLeadingSpace = true
	for {
		fields, err := lines.Read()
		switch {
		case errors.Is(err, io.EOF) && len(users.Names) == 0:
			return errEmpty
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		}
		if err := addUser(users, fields); err != nil {
			line, _ := lines.FieldPos(0)
			return fmt.Errorf("line %d: %w", line, err)
		}
	}
}

var (
	// noUser matches what another kind of table leaves in a field.
	noUser = regexp.MustCompile(`^(|\\N|NULL|['‘“].*['’”])$|[\p{Cc}\x{feff}]`)
	// reversed matches the folded header of a table that has the new names first.
	reversed = regexp.MustCompile(fmt.Sprintf(`^(%[1]s%[3]s*,(%[2]s|%[3]s)|%[3]s+,%[2]s)%[3]s*$`,
		"(new|to|target|tidemark)", "(old|from|source|slack|telegram|mattermost)", "(user|member|login|email|name|id)"))
)

// addUser refuses each line that would otherwise rename nobody, or the wrong user, in silence.
func addUser(users *staging.Users, fields []string) error {
	fields = append(fields, "")
	old, name := strings.TrimSpace(fields[0]), strings.TrimSpace(fields[1])
	rest := strings.TrimSpace(strings.Join(fields[2:], ""))
	switch {
	case old+name+rest == "":
		return nil
	case !utf8.ValidString(old + name):
		return errEncoding
	case rest != "" || noUser.MatchString(old) || noUser.MatchString(name) || strings.Contains(name, ";"):
		return fmt.Errorf("must be OLD,NEW: a user of the source, a comma, and its name here; it is %.60q; "+
			"write these two columns alone, with commas, LF or CRLF, and in UTF-8",
			strings.Join(fields[:len(fields)-1], ","))
	case reversed.MatchString(fold(old) + "," + fold(name)):
		return errors.New("this header has the new names first; swap the columns, so that each line is OLD,NEW")
	case timetext.IsRounded(old) || timetext.IsRounded(name):
		return fmt.Errorf("a spreadsheet has rounded a user in %s,%s; export the column as text", old, name)
	}
	return users.AddName(old, name)
}
