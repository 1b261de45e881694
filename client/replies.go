package client

import (
	"errors"

	"google.golang.org/grpc"
	"google.golang.org/grpc/encoding"
	"google.golang.org/grpc/mem"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/internal/api/wire"
	pb "tidemark/rpc/tidemarkv1"
)

// Replies that hold messages. Each type here embeds a reply of the generated API. messageDecoder
// decodes the messages in it, and the generated code all other fields.

// messageReply is a reply that decodes itself.
type messageReply interface {
	// decode must not keep data.
	decode(data []byte) error
}

// withMessages are the options of calls whose replies are a messageReply, and of the append stream.
var withMessages = []grpc.CallOption{
	grpc.StaticMethod(),
	grpc.ForceCodecV2(messageReplyCodec{encoding.GetCodecV2("proto")}),
}

type messageReplyCodec struct{ encoding.CodecV2 }

// Marshal implements encoding.CodecV2.
func (c messageReplyCodec) Marshal(v any) (mem.BufferSlice, error) {
	request, ok := v.(*wire.AppendStreamRequest)
	if !ok {
		return c.CodecV2.Marshal(v)
	}
	buffer := wire.Buffers.Get(request.Size())
	encoded, err := request.Encode((*buffer)[:0])
	if err != nil {
		wire.Buffers.Put(buffer)
		return nil, err
	}
	*buffer = encoded
	return mem.BufferSlice{mem.NewBuffer(buffer, wire.Buffers)}, nil
}

// Unmarshal implements encoding.CodecV2.
func (c messageReplyCodec) Unmarshal(data mem.BufferSlice, v any) error {
	reply, ok := v.(messageReply)
	if !ok {
		return c.CodecV2.Unmarshal(data, v)
	}
	buffer := data.MaterializeToBuffer(wire.Buffers)
	defer buffer.Free()
	return reply.decode(buffer.ReadOnlyData())
}

// appendReply is an AppendStreamResponse. The outcome of a single append is in Outcomes too.
type appendReply struct {
	wire.AppendStreamResponse
	// settled is memory that stream.settle uses again.
	settled []*Pending
}

func (r *appendReply) decode(data []byte) error {
	if err := r.Decode(data); err != nil {
		return err
	}
	switch {
	case r.Error != nil:
		r.Outcomes = append(r.Outcomes, wire.AppendOutcome{Error: r.Error})
	case r.Response != nil:
		r.Position = r.Response.GetPosition()
		r.Outcomes = append(r.Outcomes, wire.AppendOutcome{
			SeqID:             tidemark.SeqID(r.Response.GetSeqId()),
			ServerTime:        tidemark.Time(r.Response.GetServerTime().AsTime().UnixNano()),
			Digest:            digestOf(r.Response.GetDigest()),
			Duplicate:         r.Response.GetDuplicate(),
			Inboxes:           int(r.Response.GetInboxes()),
			RecipientsVersion: r.Response.GetRecipientsVersion(),
		})
	case len(r.Outcomes) == 0:
		return errors.New("node answered without an outcome")
	}
	return nil
}

// messageDecoder decodes messages straight from the received bytes.
type messageDecoder struct{ wire.MessageDecoder }

// messages decodes every value of the field of data, appends it to to, and decodes all other fields
// into rest.
func (d *messageDecoder) messages(
	to []Message, data []byte, field protowire.Number, rest proto.Message,
) ([]Message, error) {
	if to == nil {
		to = make([]Message, 0, count(data, field))
	}
	d.Expected = len(data)
	err := cut(data, field, rest, func(encoded []byte) error {
		message, err := d.Decode(encoded)
		if err == nil {
			to = append(to, messageOf(message))
		}
		return err
	})
	return to, err
}

// readReply is a ReadResponse. The embedded field Messages stays empty.
type readReply struct {
	pb.ReadResponse
	messages []Message
}

func (r *readReply) decode(data []byte) (err error) {
	var d messageDecoder
	r.messages, err = d.messages(nil, data, wire.ReadMessages, &r.ReadResponse)
	return err
}

// singleReply is a reply with one message in a field. Its other fields are decoded into rest.
type singleReply struct {
	field   protowire.Number
	rest    proto.Message
	message Message
}

func (r *singleReply) decode(data []byte) error {
	var d messageDecoder
	messages, err := d.messages(nil, data, r.field, r.rest)
	if len(messages) > 0 {
		r.message = messages[0]
	}
	return err
}

// syncReply is a SyncResponse. The embedded field Timelines stays empty.
type syncReply struct {
	pb.SyncResponse
	timelines []syncReplyTimeline
}

type syncReplyTimeline struct {
	pb.SyncTimeline
	messages []Message
}

func (r *syncReply) decode(data []byte) error {
	var d messageDecoder
	r.timelines = make([]syncReplyTimeline, 0, count(data, wire.SyncTimelines))
	return cut(data, wire.SyncTimelines, &r.SyncResponse, func(timeline []byte) (err error) {
		r.timelines = append(r.timelines, syncReplyTimeline{})
		t := &r.timelines[len(r.timelines)-1]
		t.messages, err = d.messages(nil, timeline, wire.SyncMessages, &t.SyncTimeline)
		return err
	})
}

// tailReply is a TailResponse. The embedded field Events stays empty.
type tailReply struct {
	pb.TailResponse
	events []tailReplyEvent
	shared sharedMessages
}

// encodedTailReply is a tailReply whose events may use their pages after decode.
type encodedTailReply struct{ tailReply }

func (r *encodedTailReply) decode(data []byte) error {
	rest, err := r.shared.decode(data)
	if err != nil {
		return err
	}
	return r.tailReply.decode(rest)
}

// tailReplyEvent is an event with messages if delivers is set, and the embedded event otherwise.
type tailReplyEvent struct {
	pb.TailEvent
	delivers bool
	messages []Message
	// page is their TailMessages, as a part of the data that was decoded.
	page []byte
	// entries is set for an event whose messages are shared.
	entries *wire.TailEntries
}

func (r *tailReply) decode(data []byte) error {
	var d messageDecoder
	r.events = make([]tailReplyEvent, 0, count(data, wire.TailEvents))
	return cut(data, wire.TailEvents, &r.TailResponse, func(event []byte) (err error) {
		r.events = append(r.events, tailReplyEvent{})
		e := &r.events[len(r.events)-1]
		e.Tag, e.entries, err = wire.DecodeTailEntries(event, len(r.shared.messages))
		if err != nil || e.entries != nil {
			return err
		}
		return cut(event, wire.TailPage, &e.TailEvent, func(page []byte) (err error) {
			e.delivers = true
			e.page = page
			// The client does not use the other fields of TailMessages.
			e.messages, err = d.messages(e.messages, page, wire.TailPageMessages, new(pb.TailMessages))
			return err
		})
	})
}

// changesReply is a ChangesResponse. The embedded field Changes stays empty.
type changesReply struct {
	pb.ChangesResponse
	changes []changesReplyChange
}

// changesReplyChange is an append of a message unless appended is nil, and the embedded change
// otherwise.
type changesReplyChange struct {
	pb.Change
	appended *Message
}

func (r *changesReply) decode(data []byte) error {
	var d messageDecoder
	r.changes = make([]changesReplyChange, 0, count(data, wire.Changes))
	return cut(data, wire.Changes, &r.ChangesResponse, func(change []byte) error {
		r.changes = append(r.changes, changesReplyChange{})
		c := &r.changes[len(r.changes)-1]
		appended, err := d.messages(nil, change, wire.ChangeAppended, &c.Change)
		if len(appended) > 0 {
			c.appended = &appended[0]
		}
		return err
	})
}

// cut calls visit with each value of the field, whose type is a message, and decodes all other
// fields into rest.
func cut(data []byte, field protowire.Number, rest proto.Message, visit func([]byte) error) error {
	var others []byte
	for len(data) > 0 {
		number, kind, n := protowire.ConsumeTag(data)
		if n < 0 {
			return protowire.ParseError(n)
		}
		if number == field && kind == protowire.BytesType {
			value, size := protowire.ConsumeBytes(data[n:])
			if size < 0 {
				return protowire.ParseError(size)
			}
			if err := visit(value); err != nil {
				return err
			}
			data = data[n+size:]
			continue
		}
		size := protowire.ConsumeFieldValue(number, kind, data[n:])
		if size < 0 {
			return protowire.ParseError(size)
		}
		others = append(others, data[:n+size]...)
		data = data[n+size:]
	}
	return proto.UnmarshalOptions{Merge: true}.Unmarshal(others, rest)
}

// count returns how many values the field has. It stops at malformed data, for which cut returns an
// error.
func count(data []byte, field protowire.Number) (values int) {
	for len(data) > 0 {
		number, kind, n := protowire.ConsumeTag(data)
		if n < 0 {
			return values
		}
		size := protowire.ConsumeFieldValue(number, kind, data[n:])
		if size < 0 {
			return values
		}
		if number == field {
			values++
		}
		data = data[n+size:]
	}
	return values
}
