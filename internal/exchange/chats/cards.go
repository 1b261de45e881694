package chats

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"tidemark"
	"tidemark/internal/exchange/staging"
)

// fields are the members of an object that its struct does not name.
type fields = map[string]any

// maxNamedFields keeps room in the counts for other things than fields.
const maxNamedFields = 70

// countFields counts each field that has a value as left out. path says where in the file they are.
func countFields(stage *staging.Stage, path string, others fields) {
	for _, name := range slices.Sorted(maps.Keys(others)) {
		if !isEmpty(others[name]) {
			countField(stage, path+name)
		}
	}
}

func countField(stage *staging.Stage, name string) {
	what := fmt.Sprintf("values of the field %.60q", name)
	if stage.LeftOut[what] == 0 && len(stage.LeftOut) >= maxNamedFields {
		what = "values of further fields"
	}
	stage.LeftOut.Add(what, 1)
}

func isEmpty(value any) bool {
	switch v := value.(type) {
	case []any:
		return len(v) == 0
	case fields:
		return len(v) == 0
	}
	return value == nil || value == "" || value == false || value == 0.0
}

// stringOf returns a string or a number as text, and "" for any other value.
func stringOf(value any) string {
	if number, ok := value.(float64); ok {
		return strconv.FormatFloat(number, 'f', -1, 64)
	}
	text, _ := value.(string)
	return text
}

// shownFields are those that the messengers show of a card, a block, a poll or the like, from top to bottom.
var shownFields = strings.Fields(`pretext author_name author_subname performer title title_link game_title
	game_description game_link question phone_number place_name address label text description url href fields
	alt_text image_url footer author`)

// body is the text of a message, to which its cards add lines. All that a card has is either shown or counted.
type body struct {
	stage *staging.Stage
	// plain resolves the markup of the source.
	plain func(string) string
	lines []string
	size  int
	// markup has the lines as the source has them.
	markup []string
	// words has those of the first indexed lines.
	words   map[string]bool
	indexed int
}

func newBody(stage *staging.Stage, text string, plain func(string) string) *body {
	b := &body{stage: stage, plain: plain}
	if text != "" {
		b.lines = []string{plain(text)}
		b.markup = []string{text}
		b.size = len(b.lines[0])
	}
	return b
}

func (b *body) String() string { return strings.Join(b.lines, "\n") }

func (b *body) source() string { return strings.Join(b.markup, "\n") }

func (b *body) addLine(markup string) {
	switch line := b.plain(markup); {
	case line == "", len(b.lines) == 1 && line == b.lines[0]:
	case b.size+1+len(line) > tidemark.MaxPayloadBytes:
		b.stage.LeftOut.Add("lines of cards that do not fit into the message", 1)
	default:
		b.lines = append(b.lines, line)
		b.markup = append(b.markup, markup)
		b.size += 1 + len(line)
	}
}

// add takes the value of a field. path is empty, or the field of the message that contains it and a dot.
func (b *body) add(path, name string, value any) {
	switch v := value.(type) {
	case []any:
		for _, element := range v {
			b.add(path, name, element)
		}
	case fields:
		b.addObject(cmp.Or(path, name+"."), v)
	default:
		if text := stringOf(v); text != "" && slices.Contains(shownFields, name) {
			b.addLine(text)
		} else if name != "type" && !isEmpty(v) {
			countField(b.stage, path+name)
		}
	}
}

// addObject empties the object.
func (b *body) addObject(path string, object fields) {
	if object["type"] == "rich_text" {
		// Slack repeats the text of most messages in such a block.
		if len(b.lines) == 0 || !b.hasWordsOf(object) {
			b.addLine(b.richText(path, object))
		}
		return
	}
	before := len(b.lines)
	if rows, ok := object["rows"].([]any); ok && object["type"] == "table" {
		delete(object, "rows")
		b.addTable(path, rows)
	}
	b.addLine(takePair(object))
	for _, name := range slices.Concat(shownFields, slices.Sorted(maps.Keys(object))) {
		if value, ok := object[name]; ok && name != "fallback" {
			delete(object, name)
			b.add(path, name, value)
		}
	}
	if len(b.lines) == before {
		b.addLine(take(object, "fallback"))
	}
	countFields(b.stage, path, object)
}

// take removes a string or a number from an object.
func take(object fields, name string) string {
	text := stringOf(object[name])
	if text != "" {
		delete(object, name)
	}
	return text
}

// takePair removes two fields that make one line.
func takePair(object fields) string {
	has := func(name string) bool { return stringOf(object[name]) != "" }
	switch {
	case has("latitude") && has("longitude"):
		return "geo:" + take(object, "latitude") + "," + take(object, "longitude")
	case has("text") && has("voters"):
		return take(object, "text") + ": " + take(object, "voters")
	case has("value") && object["text"] == nil && object["type"] == nil: // The value of a button is not shown.
		return strings.TrimPrefix(take(object, "title")+": "+take(object, "value"), ": ")
	}
	return strings.TrimSpace(take(object, "first_name") + " " + take(object, "last_name"))
}
