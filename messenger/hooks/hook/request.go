package hook

import (
	"bytes"
	"encoding/json"
	"fmt"
)

const (
	// maxRequestBytes ends a request before --batch does. Proxies often take 1 MiB. One event may be larger.
	maxRequestBytes = 512 << 10
	// usualEventBytes is a guess, which saves growing the buffer.
	usualEventBytes = 640
)

// Request is the body of a request to the endpoint.
type Request struct {
	Hook   string  `json:"hook"`
	Events []Event `json:"events"`
}

// Encode returns a Request with the first n events, at least one.
func Encode(hook string, events []Event) (body []byte, n int, err error) {
	b := bytes.NewBuffer(make([]byte, 0, min((len(events)+1)*usualEventBytes, maxRequestBytes)))
	fmt.Fprintf(b, `{"hook":%q,"events":[`, hook)
	encoder := json.NewEncoder(b)
	encoder.SetEscapeHTML(false)
	for ; n < len(events); n++ {
		before := b.Len()
		if n > 0 {
			b.WriteByte(',')
		}
		if err := encoder.Encode(&events[n]); err != nil {
			return nil, 0, err
		}
		b.Truncate(b.Len() - 1) // the encoder's line break
		if n > 0 && b.Len() > maxRequestBytes {
			b.Truncate(before)
			break
		}
	}
	b.WriteString("]}")
	return b.Bytes(), n, nil
}

// RequestID is the same for the same events, so a receiver that deduplicates requests loses nothing.
func RequestID(events []Event) string {
	var ids []byte
	for i := range events {
		ids = append(append(ids, events[i].ID...), ' ')
		if again := events[i].RefusedAs; again > 0 {
			ids = fmt.Appendln(ids, again)
		}
	}
	return "msg_" + IDOf(string(ids))
}
