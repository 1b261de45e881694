package exchange

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"strings"
	"testing"
	"time"
)

func TestPlainLinesAreThoseOfEncodingJSON(t *testing.T) {
	r, plain := rand.New(rand.NewPCG(1, 2)), 0
	text := func() (s string) {
		letters := []string{"a", "b", `"`, `\`, "<", "\x00", "\b", "\f", "\n", "\x7f", "é", "\u2028", "\u202e", "😀"}
		for r.IntN(4) > 0 {
			s += letters[r.IntN(len(letters))]
		}
		return s
	}
	at := func() *time.Time {
		return []*time.Time{nil, new(time.Unix(r.Int64N(1<<33), r.Int64N(1e4)*1e5).In(time.FixedZone("", r.IntN(2)*3600)))}[r.IntN(2)]
	}
	for i := range 2000 {
		record := Record{
			Timeline: text(), MessageID: text(), Sender: text(), Type: text(), Payload: []byte(text()), Digest: text(),
			Attributes: map[string]string{}, ClientTime: at(), ServerTime: at(), SeqID: Uint64(r.Uint64() >> r.IntN(80)),
		}
		for r.IntN(2) == 0 {
			record.Body, record.Attributes[text()] = new(text()), text()
		}
		switch i % 20 {
		case 0:
			record.Sender += "\xff"
		case 1:
			record.Silent = true
		case 2:
			record.ServerTime = new(time.Unix(1<<40, 0))
		}
		var want bytes.Buffer
		encoder := json.NewEncoder(&want)
		encoder.SetEscapeHTML(false)
		wantErr := encoder.Encode(&record)
		got, err := record.AppendLine([]byte("x"))
		if (err == nil) != (wantErr == nil) || string(got) != "x"+string(EscapeControls(want.Bytes())) {
			t.Fatalf("got %s, %v; want %s, %v", got, err, &want, wantErr)
		}
		if _, is := record.appendPlain(nil); is {
			plain++
		}
	}
	if plain != 1700 {
		t.Errorf("%d lines were plain, want 1700", plain)
	}
}

func TestControlsAreEscapedAtEachOffset(t *testing.T) {
	for n := range 20 {
		before, after := strings.Repeat("~", n), strings.Repeat("a", 20-n)
		for control, want := range map[string]string{"\x7f": `\u007f`, "\u0085": `\u0085`, "\xff": "\xff"} {
			if got := string(EscapeControls([]byte(before + control + after))); got != before+want+after {
				t.Errorf("got %q", got)
			}
		}
	}
}
