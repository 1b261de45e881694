package exchange

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"tidemark/internal/exchange/timetext"
)

// readTolerantly returns a line for each draft and error.
func readTolerantly(source io.Reader) string {
	var out strings.Builder
	r := NewReader(source)
	r.Times = &timetext.Parser{}
	for {
		d, line, err := r.Next()
		switch _, broken := errors.AsType[*LineError](err); {
		case errors.Is(err, io.EOF):
			return out.String()
		case broken:
			fmt.Fprintln(&out, err)
		case err != nil:
			return out.String() + err.Error()
		default:
			fmt.Fprintln(&out, line, d.Timeline, d.ID, string(d.Payload), d.Attributes, d.ClientTime.Go().Unix())
		}
	}
}

func TestOtherSpellingsOfJSON(t *testing.T) {
	const one = `{"timeline":7,"message_id":12345678901234567890,"body":"x","sender":null,` +
		`"attributes":{"n":1.50,"b":true,"z":null},"client_time":"2024-03-05 10:15:30+00"}`
	const read = " 7 12345678901234567890 x [{b true} {n 1.50}] 1709633730\n"
	indented := strings.NewReplacer("{", "{\r\n", "}", "\r\n}").Replace(one)
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	if _, err := w.Write([]byte(one)); err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]string{
		one + "\n" + one:                     "1" + read + "2" + read,
		"\n [" + one + ",\n" + one + "]\n[]": "2" + read + "3" + read,
		indented + "\n" + indented:           "1" + read + "6" + read,
		packed.String():                      "1" + read,
		"[\n5,\n" + one + "]":                "line 2: must be an object in JSON; it is a number\n3" + read,
		"[" + one + ",\n\n{x}]":              "1" + read + "line 3: is not JSON: invalid character 'x'",
		"[" + one + ",\n":                    "1" + read + "line 2: the file ends too early",
		"[" + one:                            "1" + read + "line 1: the file ends too early",

		strings.Replace(one, `"2024-03-05 10:15:30+00"`, "1709633730000", 1): "1" + read,
		strings.Replace(one, "+00", "", 1): `line 1: client_time is "2024-03-05 10:15:30": ` +
			"the zone is missing; give --time-zone",
		strings.Replace(one, `"sender"`, `"body"`, 1):          "line 1: body is given twice",
		strings.Replace(one, `"sender":null`, `"user":"a"`, 1): `line 1: unknown field "user"`,
		"PK\x03\x04": "line 1: is not JSON",
	} {
		if got := readTolerantly(strings.NewReader(text)); !strings.HasPrefix(got, want) ||
			strings.HasSuffix(want, "\n") && got != want {
			t.Errorf("%q:\n%s\nwant\n%s", text, got, want)
		}
	}
}

// endless is a line without an end.
type endless struct{ read int }

func (e *endless) Read(p []byte) (int, error) {
	if e.read += len(p); e.read > 2*MaxLineBytes {
		return 0, errors.New("read on")
	}
	return copy(p, bytes.Repeat([]byte("x"), len(p))), nil
}

func TestEndlessValueIsRefusedAtTheLimit(t *testing.T) {
	for _, start := range []string{`{"body":"`, `[{"body":"`} {
		_, _, err := NewReader(io.MultiReader(strings.NewReader(start), &endless{})).Next()
		if err == nil || !strings.Contains(err.Error(), "longer than 4194304 bytes") {
			t.Errorf("%s: %v", start, err)
		}
	}
}
