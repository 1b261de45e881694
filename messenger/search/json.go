package search

import (
	"encoding/json"
	"io"
	"regexp"
	"strings"
)

// maxJSONDepth is how often JSON may be wrapped in a string of other JSON.
const maxJSONDepth = 4

var (
	jsonString  = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)
	jsonObject  = regexp.MustCompile(`\{\s*` + jsonString.String() + `\s*:`)
	jsonEscapes = regexp.MustCompile(`(?:\\u[0-9a-fA-F]{4}|\\["\\/bfnrt])+`)
)

// readable returns a payload with the escapes in its JSON strings decoded, and any other text as it is. Keys and
// numbers stay, so they are found too.
func readable(payload string) string { return decodeStrings(payload, maxJSONDepth) }

func decodeStrings(text string, depth int) string {
	if depth == 0 || !strings.Contains(text, `\`) {
		return text
	}
	start, end := jsonPart(text)
	return text[:start] + jsonString.ReplaceAllStringFunc(text[start:end], func(quoted string) string {
		return `"` + decodeStrings(unescaped(quoted[1:len(quoted)-1]), depth-1) + `"`
	}) + text[end:]
}

// jsonPart returns the bounds of the JSON in a text. They are equal if it has none. An object counts even if it is not
// valid: Python writes NaN, templates leave line feeds in strings, and a line of a log has a time before it.
func jsonPart(text string) (start, end int) {
	if isJSON(text) {
		return 0, len(text)
	}
	end = strings.LastIndexByte(text, '}') + 1
	if object := jsonObject.FindStringIndex(text[:end]); object != nil {
		return object[0], end
	}
	return 0, 0
}

// isJSON accepts a sequence of values, as in JSON Lines, after an optional byte order mark.
func isJSON(text string) bool {
	values := json.NewDecoder(strings.NewReader(strings.TrimPrefix(text, "\ufeff")))
	for {
		if err := values.Decode(new(json.RawMessage)); err != nil {
			return err == io.EOF
		}
	}
}

// unquote returns the value of a valid JSON string.
func unquote(quoted string) (value string) {
	if err := json.Unmarshal([]byte(quoted), &value); err != nil {
		return quoted
	}
	return value
}

// unescaped decodes what looks like the escapes of JSON in any text.
func unescaped(text string) string {
	return jsonEscapes.ReplaceAllStringFunc(text, func(escapes string) string { return unquote(`"` + escapes + `"`) })
}
