package rows

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"tidemark/internal/exchange/staging"
)

// attributePrefix begins the name of a field that is an attribute.
const attributePrefix = "attributes."

// usualNames has the fields, each with the folded names of columns that stand for it without --map. Of the groups,
// the first with a column counts.
var usualNames = map[string][]string{
	"timeline":    {"timeline timelineid", "roomid channelid conversationid chatid", "room channel conversation chat"},
	"message_id":  {"messageid", "id msgid"},
	"sender":      {"sender", "senderid userid authorid fromid user author from username"},
	"type":        {"type"},
	"body":        {"body", "text message content"},
	"time":        {"servertime", "time createdat sentat timestamp ts datetime", "date"},
	"client_time": {"clienttime"},
	"participant": {"participant"},
	"role":        {"role"},
	// These need --map: a title may be that of a message, and setting one needs another grant.
	"title":   {},
	"deleted": {},
	// So does this one: many tables call a whole conversation a thread.
	"thread": {},

	attributePrefix + staging.ReplyTo: {"attributesreplyto replyto replytoid"},
}

// fold makes "Room ID", room_id and roomId equal.
func fold(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, name)
}

// ParseMap reads pairs FIELD=COLUMN. Without a column, the field stays empty.
func ParseMap(pairs []string) (map[string]string, error) {
	columns := make(map[string]string)
	for _, pair := range pairs {
		name, column, ok := strings.Cut(pair, "=")
		if name = strings.TrimSpace(name); name == "server_time" {
			name = "time"
		}
		key, isAttribute := strings.CutPrefix(name, attributePrefix)
		if !ok || usualNames[name] == nil && (!isAttribute || key == "") {
			return nil, fmt.Errorf("%q must be FIELD=COLUMN; the fields are timeline, message_id, sender, type, "+
				"body, time, client_time, attributes.KEY, thread, deleted, title, participant and role", pair)
		}
		if _, twice := columns[name]; twice {
			return nil, fmt.Errorf("names %s twice", name)
		}
		columns[name] = strings.TrimSpace(column)
	}
	return columns, nil
}

// knownNames counts the names that a header is likely to have.
func knownNames(names []string, o *Options) (n int) {
	known := make(map[string]bool)
	for _, groups := range usualNames {
		for name := range strings.FieldsSeq(strings.Join(groups, " ")) {
			known[name] = true
		}
	}
	for _, column := range o.Map {
		known[fold(column)] = true
	}
	for _, name := range names {
		if name = fold(name); name != "" && known[name] {
			n++
		}
	}
	return n
}

// columnsOf returns the columns of each field that has any. Those of one field are joined with a space.
func columnsOf(header []string, given map[string]string) (map[string][]int, error) {
	columns := make(map[string][]int)
	taken := make(map[int]bool)
	for _, name := range slices.Sorted(maps.Keys(given)) {
		found, err := givenColumns(header, given[name])
		if err != nil {
			return nil, fmt.Errorf("--map %s=%s: %w", name, given[name], err)
		}
		for _, i := range found {
			columns[name] = append(columns[name], i)
			taken[i] = true
		}
	}
	for i, heading := range header {
		_, isGiven := given[heading]
		if len(heading) > len(attributePrefix) && strings.HasPrefix(heading, attributePrefix) && !isGiven {
			columns[heading] = []int{i}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(usualNames)) {
		if _, isGiven := given[name]; isGiven {
			continue
		}
		for _, group := range usualNames[name] {
			usual := strings.Fields(group)
			found := find(header, func(heading string) bool { return slices.Contains(usual, fold(heading)) })
			found = slices.DeleteFunc(found, func(i int) bool { return taken[i] })
			if len(found) > 1 {
				return nil, fmt.Errorf("both %q and %q may be the %s; choose with --map %[3]s=%[1]s",
					header[found[0]], header[found[1]], name)
			}
			if len(found) == 1 {
				columns[name] = found
				break
			}
		}
	}
	return columns, nil
}

func find(header []string, matches func(heading string) bool) (found []int) {
	for i, heading := range header {
		if matches(heading) {
			found = append(found, i)
		}
	}
	return found
}

// givenColumns finds a column, or several such as date+time.
func givenColumns(header []string, text string) (columns []int, err error) {
	if text == "" {
		return nil, nil
	}
	names := []string{text}
	if !slices.Contains(header, text) {
		names = strings.Split(text, "+")
	}
	for _, name := range names {
		found := find(header, func(heading string) bool { return heading == name })
		if len(found) == 0 {
			found = find(header, func(heading string) bool { return fold(heading) == fold(name) })
		}
		switch {
		case len(found) == 0:
			return nil, fmt.Errorf("there is no column %q among %s", name, listed(header))
		case len(found) > 1:
			return nil, fmt.Errorf("two columns are named %q", name)
		}
		columns = append(columns, found[0])
	}
	return columns, nil
}

func listed(header []string) string { return fmt.Sprintf("%.40q", header[:min(len(header), 40)]) }
