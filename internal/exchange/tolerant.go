package exchange

import (
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

	"tidemark/internal/exchange/timetext"
)

// decodeTolerantly is Decode for what other programs write. A member that is null is left out, a number may stand for
// a text, and times may have any form that times reads.
func decodeTolerantly(line []byte, times timetext.Parser) (Record, error) {
	record, strictErr := Decode(line)
	if strictErr == nil || jsontext.Value(line).Kind() != '{' {
		return record, strictErr
	}
	var members map[string]jsontext.Value
	if err := json.Unmarshal(line, &members); err != nil {
		return Record{}, explain(err, reflect.TypeOf(members))
	}
	for _, name := range []string{"client_time", "server_time", "expires_at"} {
		text, ok := TextOf(members[name])
		if ok && text == "" {
			delete(members, name)
		} else if ok {
			at, err := times.Parse(text)
			if err != nil {
				return Record{}, fmt.Errorf("%s %w", name, err)
			}
			members[name] = jsontext.Value(`"` + at.Format(time.RFC3339Nano) + `"`)
		}
	}
	loosen(members, func(name string) bool {
		return slices.Contains([]string{"timeline", "message_id", "sender", "type", "body"}, name)
	})
	for name, isText := range map[string]func(string) bool{
		"attributes":  func(string) bool { return true },
		"participant": func(name string) bool { return name == "user" },
	} {
		var inner map[string]jsontext.Value
		if json.Unmarshal(members[name], &inner) == nil {
			loosen(inner, isText)
			members[name] = objectOf(inner)
		}
	}
	return Decode(objectOf(members))
}

// loosen removes the members that are null, and quotes numbers and booleans where a text belongs.
func loosen(members map[string]jsontext.Value, isText func(name string) bool) {
	for name, value := range members {
		switch kind := value.Kind(); {
		case kind == 'n':
			delete(members, name)
		case isText(name) && (kind == '0' || kind == 't' || kind == 'f'):
			members[name] = jsontext.Value(`"` + string(value) + `"`)
		}
	}
}

func objectOf(members map[string]jsontext.Value) []byte {
	object, _ := json.Marshal(members, json.Deterministic(true)) // They were decoded from valid JSON.
	return object
}

// TextOf returns the content of a valid JSON string, or the digits of a number as they are written.
func TextOf(value jsontext.Value) (text string, ok bool) {
	switch value.Kind() {
	case '0':
		return string(value), true
	case '"':
		unquoted, err := jsontext.AppendUnquote(nil, value)
		return string(unquoted), err == nil
	}
	return "", false
}

// UnmarshalForeign decodes JSON of another program, which may have members that target lacks. Its errors are like
// those of Unmarshal.
func UnmarshalForeign[T any](text []byte, target *T) error {
	if err := json.Unmarshal(text, target); err != nil {
		return explain(err, reflect.TypeFor[T]())
	}
	return nil
}
