package requests

import "google.golang.org/protobuf/reflect/protoreflect"

// CheckJSON is CheckParts for a request in JSON.
func CheckJSON(text []byte) error {
	if countObjects(text) > MaxRequestParts {
		return ErrTooManyParts
	}
	return checkValues(text)
}

// maxNameBytes is longer than the name of any field.
const maxNameBytes = 64

// container is an array or an object that is open.
type container struct {
	// name is the last string before the container, which is the name of its field.
	name   []byte
	values int
}

// checkValues is the part of CheckParts that bounds lists and maps, for JSON. It counts the commas between
// values. Commas after objects separate messages, which MaxRequestParts bounds.
func checkValues(text []byte) error {
	if len(text) <= MaxItemValues {
		return nil
	}
	var (
		open       [MaxDepth]container
		lastString []byte
		previous   byte
		depth, all int
	)
	for i := 0; i < len(text); i++ {
		switch c := text[i]; c {
		case ' ', '\t', '\r', '\n':
			continue
		case '"':
			end := endOfString(text, i+1)
			lastString = text[i+1 : end]
			i = end
		case '[', '{':
			if depth == MaxDepth {
				return ErrTooDeep
			}
			open[depth] = container{name: lastString}
			depth++
		case ']', '}':
			depth = max(0, depth-1)
		case ',':
			if depth == 0 || previous == '}' {
				break
			}
			inner := &open[depth-1]
			inner.values++
			if all++; inner.values >= MaxItemValues || all >= MaxRequestValues {
				return TooManyValues(inner.field())
			}
		}
		if i < len(text) {
			previous = text[i]
		}
	}
	return nil
}

// endOfString returns the index of the quote that ends the string with the first byte at from, or len(text).
func endOfString(text []byte, from int) int {
	for i := from; i < len(text); i++ {
		switch text[i] {
		case '\\':
			i++
		case '"':
			return i
		}
	}
	return len(text)
}

func (c *container) field() string {
	if len(c.name) <= maxNameBytes && protoreflect.Name(c.name).IsValid() {
		return string(c.name)
	}
	return "body"
}

// countObjects counts the braces that open outside of strings.
func countObjects(text []byte) (objects int) {
	quoted := false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case c == '{' && !quoted:
			objects++
		}
	}
	return objects
}
