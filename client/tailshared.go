package client

import (
	"bytes"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"tidemark"
	"tidemark/internal/api/wire"
)

// sharedMessages has the messages that a TailResponse carries once for all of its events.
type sharedMessages struct {
	messages []tidemark.Message
	// page is memory that expand uses again.
	page []tidemark.Message
}

// decode takes them out of a response, and returns a copy of its other fields.
func (s *sharedMessages) decode(data []byte) (rest []byte, err error) {
	n := count(data, wire.TailShared)
	if n == 0 {
		return bytes.Clone(data), nil
	}
	s.messages = make([]tidemark.Message, 0, n)
	rest = make([]byte, 0, len(data))
	var d wire.MessageDecoder
	for len(data) > 0 {
		number, kind, size := protowire.ConsumeField(data)
		if size < 0 {
			return nil, protowire.ParseError(size)
		}
		field := data[:size]
		data = data[size:]
		if number != wire.TailShared || kind != protowire.BytesType {
			rest = append(rest, field...)
			continue
		}
		_, _, key := protowire.ConsumeTag(field)
		encoded, _ := protowire.ConsumeBytes(field[key:])
		decoded, err := d.Decode(encoded)
		if err != nil {
			return nil, err
		}
		m := *decoded
		m.Attributes = slices.Clone(m.Attributes)
		s.messages = append(s.messages, m)
	}
	return rest, nil
}

// expand turns an event with entries into one with messages.
func (s *sharedMessages) expand(e *tailReplyEvent, timeline tidemark.TimelineID) {
	s.page = e.entries.AppendMessages(s.page[:0], timeline, s.messages)
	e.delivers = true
	e.page = e.entries.Encode(s.page)
	e.messages = make([]Message, len(s.page))
	for i := range s.page {
		e.messages[i] = messageOf(&s.page[i])
	}
}
