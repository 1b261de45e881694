package rows

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"tidemark/internal/exchange/timetext"
)

// The spellings of a flag. MySQL writes BIT(1) as a byte, as \0, or in hexadecimal. A number such as -1 is in neither
// list, because some programs mean true by it, and others never.
var (
	flagSet   = regexp.MustCompile(`(?i)^(t|true|y|yes|deleted|\x01|0x0?1|0*[1-9]\d*(\.\d*)?)$`)
	flagClear = regexp.MustCompile(`(?i)^(|f|false|n|no|null|none|\x00|\\0|0x0?0|0+(\.0*)?|0000-00-00.*|-?infinity)$`)
	// never has the first day of 1970 and the last of 9999 as numbers. largest has the limits of integers.
	never   = regexp.MustCompile(`^((19700101|99991231)(\d{6})?|253402[23]\d{5}(\d{3})*)$`)
	largest = []string{"2147483647", "4294967295", "9223372036854775807", "18446744073709551615"}
)

// markName matches the folded names of columns that probably mark deleted messages, or members who have left.
var markName = regexp.MustCompile(
	`^(is|has|was|soft|date)?(deleted?|deletion|removed|left)(at|on|by|ts|date|time|timestamp|flag)?$`)

// possibleMarks returns the unused columns with such a name, unless --map decides. They are not taken by their names,
// because a mark makes --update redact a message.
func (m *mapping) possibleMarks() []int {
	if _, given := m.options.Map["deleted"]; given {
		return nil
	}
	return find(m.header, func(heading string) bool {
		outer, _, _ := strings.Cut(heading, ".") // The mark may be an object, whose members are the columns.
		named := markName.MatchString(fold(heading)) || markName.MatchString(fold(outer))
		return named && slices.Contains(m.unused(), heading)
	})
}

// deleted reports whether a row is marked as deleted. It returns an error if the row does not tell.
func (m *mapping) deleted(fields []field) (bool, error) {
	for _, i := range m.doubtful {
		if set, known := markOf(fields[i].text); !fields[i].null && (set || !known) {
			return false, fmt.Errorf("%s is %.60q; give --map %q to leave such rows out, "+
				"or --map deleted= to import them", m.header[i], fields[i].text, "deleted="+m.header[i])
		}
	}
	value := m.value("deleted", fields)
	set, known := markOf(value)
	if !known {
		return false, fmt.Errorf("%s is %.60q; write true, 1 or a past date for a deleted row, "+
			"and false, 0 or nothing for another", m.options.Map["deleted"], value)
	}
	return set, nil
}

// markOf reads a flag or a date. Databases write "never" as a date up to 1970, or in the year 9999.
func markOf(value string) (set, known bool) {
	value = strings.TrimSpace(value)
	switch {
	case flagClear.MatchString(value), never.MatchString(value):
		return false, true
	case slices.Contains(largest, value): // probably never, and a mark could redact a message
		return false, false
	case flagSet.MatchString(value):
		return true, true
	}
	// Neither the zone nor the order of day and month matters.
	day, _, _ := strings.Cut(value, " ")
	for _, text := range []string{value, day} {
		for _, order := range []timetext.Order{timetext.DayFirst, timetext.MonthFirst} {
			switch at, err := (timetext.Parser{Zone: time.UTC, Order: order}).Parse(text); {
			case err != nil:
			case at.Year() <= 1970 || at.Year() >= 9999:
				return false, true
			case time.Until(at) < 24*time.Hour:
				return true, true
			}
		}
	}
	return false, false
}
