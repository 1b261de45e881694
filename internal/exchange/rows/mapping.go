package rows

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"tidemark"
	"tidemark/internal/exchange"
	"tidemark/internal/exchange/staging"
	"tidemark/internal/exchange/timetext"
)

// mapping turns rows into entries.
type mapping struct {
	options *Options
	header  []string
	columns map[string][]int
	// attributes are the names of the fields that are attributes, in order.
	attributes []string
	// doubtful has the columns that no field takes, although their names say that they mark deleted rows.
	doubtful []int
	// titled has the timelines whose title is staged.
	titled map[tidemark.TimelineID]bool
}

func newMapping(header []string, o *Options) (*mapping, error) {
	columns, err := columnsOf(header, o.Map)
	if err != nil {
		return nil, err
	}
	m := &mapping{options: o, header: header, columns: columns, titled: map[tidemark.TimelineID]bool{}}
	if m.has("participant") && m.has("body") && o.Map["participant"] == "" {
		delete(columns, "participant")
	}
	for _, name := range slices.Sorted(maps.Keys(columns)) {
		switch {
		case m.takes(name) && strings.HasPrefix(name, attributePrefix):
			m.attributes = append(m.attributes, name)
		case m.takes(name):
		case o.Map[name] == "":
			delete(columns, name)
		case m.has("participant"):
			return nil, fmt.Errorf("a table of members has no field %s; take it out of --map", name)
		default:
			return nil, fmt.Errorf("a table of messages has no field %s; take it out of --map, "+
				"or for a table of members give --map participant=COLUMN", name)
		}
	}
	o.hasRoles = o.hasRoles || m.has("role")
	m.doubtful = m.possibleMarks()
	missing := func(name, otherwise string) error {
		return fmt.Errorf("no column of %s is the %s; give --map %[2]s=COLUMN%s", listed(header), name, otherwise)
	}
	_, withoutBody := o.Map["body"]
	switch {
	case !m.has("timeline") && !o.OneTimeline:
		return nil, missing("timeline", ", or the id of one timeline as --prefix")
	case m.has("participant"):
	case !m.has("body") && !withoutBody:
		return nil, missing("body", ", or for a table of members --map participant=COLUMN")
	case o.NeedsTime && !m.has("time") && !m.has("client_time"):
		return nil, missing("time", "")
	}
	return m, m.overlooks("timeline")
}

// takes reports whether a field belongs to this kind of table.
func (m *mapping) takes(name string) bool {
	ofBoth := name == "timeline" || name == "title" || name == "deleted"
	return ofBoth || (name == "participant" || name == "role") == m.has("participant")
}

// overlooks returns an error if the sender or the timeline has no column, and one that is left out may be it.
func (m *mapping) overlooks(name string) error {
	_, given := m.options.Map[name]
	if given || m.has(name) || name == "sender" && m.has("participant") || len(m.unused()) == 0 {
		return nil
	}
	otherwise := "the messages have none"
	if name == "timeline" {
		otherwise = "all rows belong to the one timeline of --prefix"
	}
	return fmt.Errorf("no column is known as the %s, and %s would be left out; give --map %[1]s=COLUMN, "+
		"or --map %[1]s= if %[3]s", name, listed(m.unused()), otherwise)
}

// unused returns the columns that no field takes.
func (m *mapping) unused() (headings []string) {
	used := slices.Concat(slices.Collect(maps.Values(m.columns))...)
	for i, heading := range m.header {
		if !slices.Contains(used, i) {
			headings = append(headings, heading)
		}
	}
	return headings
}

func (m *mapping) has(name string) bool { return m.columns[name] != nil }

// countUnused reports the columns that no field takes.
func (m *mapping) countUnused(stage *staging.Stage, rows int) {
	for _, heading := range m.unused() {
		stage.LeftOut.Add(fmt.Sprintf("values of the column %.40q", heading), rows)
	}
}

// value returns a field as it is written. NULL is empty.
func (m *mapping) value(name string, fields []field) (text string) {
	for _, i := range m.columns[name] {
		if fields[i].null {
			continue
		}
		if text != "" {
			text += " "
		}
		text += fields[i].text
	}
	return text
}

// body is value for a field in which somebody may have written NULL, or \N where that is no escape.
func (m *mapping) body(stage *staging.Stage, fields []field, escapes bool) []byte {
	var parts []string
	for _, i := range m.columns["body"] {
		f := fields[i]
		if f.null && f.text == `\N` && escapes {
			continue
		}
		if f.null {
			stage.Remarks.Add("bodies that read "+f.text+", which is taken as text", 1)
		}
		parts = append(parts, f.text)
	}
	return []byte(strings.Join(parts, " "))
}

var errEncoding = errors.New(`is not UTF-8; save the file as "CSV UTF-8", or convert it with iconv`)

// add stages a row. escapes says whether \N may be an escape.
func (m *mapping) add(stage *staging.Stage, at staging.Place, fields []field, escapes bool) error {
	e := staging.Entry{Place: at, InPrefix: !m.has("timeline"), IsRow: true}
	e.Timeline = tidemark.TimelineID(m.value("timeline", fields))
	if err := m.check(stage, fields); err != nil {
		return stage.Reject(at, err)
	}
	deleted, err := m.deleted(fields)
	if err != nil {
		return stage.Reject(at, err)
	}
	if m.has("participant") && deleted {
		stage.LeftOut.Add("members who have left", 1)
		return nil
	}
	if m.has("participant") {
		err = m.member(&e, fields)
	} else {
		e.Payload = m.body(stage, fields, escapes)
		err = m.message(&e, fields)
	}
	if err != nil {
		return stage.Reject(at, err)
	}
	if err := m.addTitle(stage, &e, m.value("title", fields)); err != nil {
		return err
	}
	if deleted {
		e.Kind = staging.Deletion
		stage.LeftOut.Add("deleted messages", 1)
		return stage.Add(e)
	}
	everybody := stage.ScanMentions(string(e.Payload), nil, staging.WordsForEverybody...)
	renameMentions(stage.Users(), &e)
	tag(stage, &e, tidemark.MessageID(m.value("thread", fields)), everybody)
	if e.MadeID {
		stage.Remarks.Add("messages without an id, which get one from their time, sender and body", 1)
	}
	return stage.Add(e)
}

// tag adds the mentions and the thread to the tags that a column may have. Tables give a message outside of threads
// no root, the root 0, or itself.
func tag(stage *staging.Stage, e *staging.Entry, root tidemark.MessageID, everybody bool) {
	own, _ := e.Tags() // The stage rejects invalid ones.
	e.Tagging = exchange.TaggingOf(own)
	mentions := stage.MentionTags(strings.Fields(e.Attributes.Value(staging.Mentions)), everybody)
	e.Tagging.Plain = append(e.Tagging.Plain, mentions...)
	if root != "" && root != "0" && root != e.ID && !own.IsReaction() {
		e.Tagging.Reply = true
		e.Tagging.To = root
	}
}

// addTitle stages the first title of a row's timeline.
func (m *mapping) addTitle(stage *staging.Stage, row *staging.Entry, title string) error {
	if title == "" || m.titled[row.Timeline] {
		return nil
	}
	m.titled[row.Timeline] = true
	attributes := tidemark.Attributes{{Key: staging.Title, Value: title}}
	return stage.Add(staging.Entry{
		Place: row.Place, Kind: staging.Settings, InPrefix: row.InPrefix, Name: title,
		Draft: tidemark.Draft{Timeline: row.Timeline, Attributes: attributes},
	})
}

func renameMentions(users staging.Users, e *staging.Entry) {
	if users.Names == nil {
		return
	}
	text, mentioned := users.Rename(string(e.Payload), nil)
	if len(mentioned) > 0 {
		attributes := map[string]string{staging.Mentions: strings.Join(mentioned, " ")}
		maps.Copy(attributes, e.Attributes.Map())
		e.Payload = []byte(text)
		e.Attributes = tidemark.AttributesFromMap(attributes)
	}
}

var idFields = []string{"timeline", "message_id", "sender", "participant", "thread", attributePrefix + staging.ReplyTo}

// check finds what a spreadsheet or an editor may have damaged.
func (m *mapping) check(stage *staging.Stage, fields []field) error {
	for _, columns := range m.columns {
		if slices.ContainsFunc(columns, func(i int) bool { return !utf8.ValidString(fields[i].text) }) {
			return errEncoding
		}
	}
	for _, name := range idFields {
		text := m.value(name, fields)
		if timetext.IsRounded(text) {
			return fmt.Errorf("%s is %s: a spreadsheet has rounded it; export the column as text", name, text)
		}
		if text != strings.TrimSpace(text) {
			stage.Remarks.Add("values of "+name+" that begin or end with a space, which stays in the id", 1)
		}
		// It may be a number that went through a float, or the name of a version.
		if whole, ok := strings.CutSuffix(text, ".0"); ok && strings.Trim(whole, "0123456789") == "" {
			stage.Remarks.Add("values of "+name+` that end in ".0", which stays in the id`, 1)
		}
	}
	return nil
}

func (m *mapping) member(e *staging.Entry, fields []field) (err error) {
	e.Kind = staging.Member
	e.Join = tidemark.Join{User: tidemark.Principal(m.value("participant", fields)), First: 1}
	if role := strings.TrimSpace(m.value("role", fields)); role != "" {
		e.Join.Role, err = m.options.roleOf(role)
	}
	return err
}

func (m *mapping) message(e *staging.Entry, fields []field) (err error) {
	e.Kind = staging.Message
	e.ID = tidemark.MessageID(m.value("message_id", fields))
	e.Sender = m.value("sender", fields)
	if e.Type = m.value("type", fields); !m.has("type") {
		e.Type = "text"
	}
	for _, name := range m.attributes {
		if value := m.value(name, fields); value != "" {
			e.Attributes = append(e.Attributes, tidemark.Attribute{Key: name[len(attributePrefix):], Value: value})
		}
	}
	if e.Time, err = m.time("time", fields); err != nil {
		return err
	}
	if e.ClientTime, err = m.time("client_time", fields); err != nil {
		return err
	}
	if !m.has("client_time") {
		e.ClientTime = e.Time
	} else if e.Time == tidemark.NoTime {
		e.Time = e.ClientTime
	}
	if e.MadeID = !m.has("message_id"); e.MadeID {
		hash := sha256.Sum256(fmt.Appendf(nil, "%d %q %s", e.Time, e.Sender, e.Payload))
		e.ID = tidemark.MessageID(hex.EncodeToString(hash[:12]))
	}
	return nil
}

func (m *mapping) time(name string, fields []field) (tidemark.Time, error) {
	text := strings.TrimSpace(m.value(name, fields))
	// MySQL has a date of zeros for an unknown one.
	if text == "" || text == "null" || strings.HasPrefix(text, "0000-00-00") {
		return tidemark.NoTime, nil
	}
	column := m.header[m.columns[name][0]]
	at, err := m.options.Times.Parse(text)
	if err != nil {
		for _, other := range m.unused() {
			if fold(other) == "date" || fold(other) == "day" {
				err = fmt.Errorf("%w; if %s has the day, give --map %s=%[2]s+%[4]s", err, other, name, column)
			}
		}
		return tidemark.NoTime, fmt.Errorf("%s %w", column, err)
	}
	return tidemark.TimeOf(column, at)
}
