package exchange

import (
	"encoding/base64"
	"reflect"
	"slices"
	"strconv"
	"time"

	"github.com/go-json-experiment/json/jsontext"
)

// plainLine writes the fields that nearly all lines of an export consist of, as encoding/json would, but several times
// as fast. failed says that a value needs that package, for its replacement or its error.
type plainLine struct {
	out    []byte
	failed bool
}

// appendPlain appends the record and a line feed. It returns false if the record has any other field.
func (r *Record) appendPlain(b []byte) ([]byte, bool) {
	others := *r
	others.Timeline, others.MessageID, others.Sender, others.Type, others.Digest = "", "", "", "", ""
	others.Body, others.Payload, others.Attributes = nil, nil, nil
	others.ClientTime, others.SeqID, others.ServerTime = nil, 0, nil
	if !reflect.ValueOf(&others).Elem().IsZero() {
		return nil, false
	}
	l := plainLine{out: b}
	l.text(`{"timeline":`, r.Timeline)
	l.text(`,"message_id":`, r.MessageID)
	l.text(`,"sender":`, r.Sender)
	l.text(`,"type":`, r.Type)
	if r.Body != nil {
		l.text(`,"body":`, *r.Body)
	}
	if len(r.Payload) > 0 {
		l.out = append(base64.StdEncoding.AppendEncode(append(l.out, `,"payload":"`...), r.Payload), '"')
	}
	l.attributes(r.Attributes)
	l.time(`,"client_time":"`, r.ClientTime)
	if r.SeqID != 0 {
		l.out = append(strconv.AppendUint(append(l.out, `,"seq_id":"`...), uint64(r.SeqID), 10), '"')
	}
	l.time(`,"server_time":"`, r.ServerTime)
	if r.Digest != "" {
		l.text(`,"digest":`, r.Digest)
	}
	return append(l.out, "}\n"...), !l.failed
}

func (l *plainLine) text(before, value string) {
	var err error
	l.out, err = jsontext.AppendQuote(append(l.out, before...), value)
	l.failed = l.failed || err != nil
}

func (l *plainLine) time(before string, t *time.Time) {
	if t != nil {
		out, err := t.AppendText(append(l.out, before...))
		l.out, l.failed = append(out, '"'), l.failed || err != nil
	}
}

func (l *plainLine) attributes(all map[string]string) {
	keys := make([]string, 0, 8)
	for key := range all {
		keys = append(keys, key)
	}
	slices.Sort(keys)
	before := `,"attributes":{`
	for _, key := range keys {
		l.text(before, key)
		l.text(":", all[key])
		before = ","
	}
	if len(keys) > 0 {
		l.out = append(l.out, '}')
	}
}
