package exchange

import (
	"errors"
	"fmt"
	"io"
	"reflect"
	"regexp"
	"strings"
	"time"

	// The mirror of the standard library's encoding/json/v2, which Go has from 1.27 on.
	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
)

// Decode decodes one line, as Unmarshal does.
func Decode(line []byte) (Record, error) {
	var r Record
	err := Unmarshal(line, &r)
	return r, err
}

// Unmarshal decodes JSON into the value that target points to. It rejects everything ambiguous and
// everything that a decoder might silently change: an unknown name or spelling, a duplicate name,
// null, text that is not valid Unicode, and a time finer than a nanosecond. Its errors name the
// field and do not mention Go types.
func Unmarshal(text []byte, target any) error {
	if err := json.Unmarshal(text, target, strict); err != nil {
		return explain(err, reflect.TypeOf(target).Elem())
	}
	return nil
}

// strict adds to the rules that the decoder has by default.
var strict = json.JoinOptions(
	json.RejectUnknownMembers(true),
	json.WithUnmarshalers(json.JoinUnmarshalers(json.UnmarshalFromFunc(refuseNull), json.UnmarshalFromFunc(readTime))),
)

var errNull = errors.New("must not be null: leave it out")

func refuseNull(decoder *jsontext.Decoder, _ any) error {
	if decoder.PeekKind() == 'n' {
		return errNull
	}
	return errors.ErrUnsupported // the next one reads it
}

var errTime = errors.New("must be a time like 2006-01-02T15:04:05.123456789Z, of nanoseconds at the finest")

func readTime(decoder *jsontext.Decoder, at *time.Time) error {
	token, err := decoder.ReadToken()
	if err != nil {
		return err
	}
	if token.Kind() != '"' {
		return errTime
	}
	*at, err = ParseTime(token.String())
	return err
}

// ParseTime parses a time in RFC 3339. It rejects more than nine fractional digits, which time.Time
// would drop, and offsets such as +24:00 and +02:60, which time.Time would carry over.
func ParseTime(text string) (at time.Time, err error) {
	if at.UnmarshalText([]byte(text)) != nil {
		if withoutZone.MatchString(text) {
			return time.Time{}, fmt.Errorf("%w; the zone is missing: Z for UTC, or an offset such as +02:00", errTime)
		}
		return time.Time{}, errTime
	}
	if start := strings.IndexAny(text, ".,"); start >= 0 {
		if fraction := text[start+1:]; len(fraction)-len(strings.TrimLeft(fraction, "0123456789")) > 9 {
			return time.Time{}, errTime
		}
	}
	// The text ends in Z, or in an offset of two digits, a colon and two digits.
	if offset := text[len(text)-5:]; offset[4] != 'Z' && (offset[:2] > "23" || offset[3:] > "59") {
		return time.Time{}, fmt.Errorf("%w; the offset of its zone must be -23:59 to +23:59", errTime)
	}
	return at, nil
}

var withoutZone = regexp.MustCompile(`^\d{4}-\d\d-\d\d([T ]\d\d:\d\d(:\d\d([.,]\d+)?)?)?$`)

// explain turns an error of the decoder into one for people. The type whole is that of the JSON
// value.
func explain(err error, whole reflect.Type) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return errors.New("ends too early: it is no whole JSON value")
	}
	if broken, ok := errors.AsType[*jsontext.SyntacticError](err); ok {
		if errors.Is(err, jsontext.ErrDuplicateName) {
			return fmt.Errorf("%s is given twice", fieldAt(broken.JSONPointer))
		}
		return fmt.Errorf("is not JSON from byte %d on: %w", broken.ByteOffset+1, broken.Err)
	}
	wrong, ok := errors.AsType[*json.SemanticError](err)
	if !ok {
		return err
	}
	field := fieldAt(wrong.JSONPointer)
	switch {
	case errors.Is(err, json.ErrUnknownName):
		return unknownField(field, wrong.JSONPointer.LastToken(), wrong.GoType)
	case field == "" && errors.Is(err, errNull):
		return fmt.Errorf("must be %s in JSON; it is null", expected(whole))
	case field == "":
		return fmt.Errorf("must be %s in JSON; it is %s", expected(whole), kindText(wrong.JSONKind))
	case errors.Is(err, errNull), errors.Is(err, errTime), errors.Is(err, errNumber):
		return fmt.Errorf("%s %w", field, wrong.Err)
	case wrong.GoType == reflect.TypeFor[[]byte]() && wrong.JSONKind == '"':
		return fmt.Errorf("%s must be base64, with its padding and without line feeds", field)
	}
	return fmt.Errorf("%s must be %s; it is %s", field, expected(wrong.GoType), kindText(wrong.JSONKind))
}

// fieldAt is the name of what a pointer points to, such as attributes.lang.
func fieldAt(pointer jsontext.Pointer) string {
	var names []string
	for name := range pointer.Tokens() {
		names = append(names, name)
	}
	return strings.Join(names, ".")
}

// unknownField names the field that was meant if only the spelling differs, as in protobuf's JSON
// mapping.
func unknownField(path, name string, object reflect.Type) error {
	folded := func(name string) string { return strings.ToLower(strings.ReplaceAll(name, "_", "")) }
	for _, field := range reflect.VisibleFields(object) {
		known, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if folded(known) == folded(name) {
			return fmt.Errorf("unknown field %q; it is spelt %q", path, known)
		}
	}
	return fmt.Errorf("unknown field %q", path)
}

// expected names the JSON type that a field accepts.
func expected(field reflect.Type) string {
	switch {
	case field == nil:
		return "something else"
	case field.Kind() == reflect.Pointer:
		return expected(field.Elem())
	case field.Kind() == reflect.Bool:
		return "true or false"
	case field.Kind() == reflect.Int, field.Kind() == reflect.Int64:
		return "a whole number without a point"
	case field.Kind() == reflect.Map, field.Kind() == reflect.Struct:
		return "an object"
	case field.Kind() == reflect.Slice && field != reflect.TypeFor[[]byte]():
		return "an array"
	}
	return "a string"
}

func kindText(kind jsontext.Kind) string {
	switch kind {
	case 'n':
		return "null"
	case 't', 'f':
		return "true or false"
	case '0':
		return "a number"
	case '"':
		return "a string"
	case '[':
		return "an array"
	}
	return "an object"
}
