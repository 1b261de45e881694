package rpc

import (
	"google.golang.org/grpc/mem"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tidemark"
	"tidemark/internal/api/wire"
	"tidemark/internal/query"
	"tidemark/rpc/service/tail"
	"tidemark/rpc/tidemarkv1"
)

// Pages of messages are most of what nodes send. Package wire encodes them, in one pass and without a
// protobuf message for each. The bytes become unknown fields of the reply, which are sent as they
// are: whoever receives the reply finds them in the field like any others.

// setMessages encodes the messages as the field of the reply. The reply itself shows none. room
// returns the memory for the bytes.
func setMessages(
	reply proto.Message, field protowire.Number, room func(size int) []byte, messages ...tidemark.Message,
) {
	if len(messages) > 0 {
		raw := wire.AppendMessages(room(wire.MessagesSize(messages)), field, messages)
		reply.ProtoReflect().SetUnknown(protoreflect.RawFields(raw))
	}
}

// ownRoom is for replies that are a part of another one.
func ownRoom(size int) []byte { return make([]byte, 0, size) }

// sentRoom is for what is sent as it is, by pooledCodec, which gives the room back.
func sentRoom(size int) []byte { return (*wire.Buffers.Get(size))[:0] }

// tailBatch is a TailResponse in the making. Its pages are encoded as they come, into buffers
// that gRPC sends as they are.
type tailBatch struct {
	// TailResponse has everything but what is in encoded. Its events come after those.
	tidemarkv1.TailResponse
	encoded mem.BufferSlice
	// open is the buffer after those, which may have room left.
	open []byte
}

// AddEvent implements tail.TailResponse.
func (b *tailBatch) AddEvent(event tail.TailEvent) {
	b.Events = append(b.Events, toTailEvent(event))
}

// AddPage implements tail.TailResponse.
func (b *tailBatch) AddPage(tag uint64, page *query.Page) error {
	if err := b.encodeEvents(); err != nil {
		return err
	}
	b.open = wire.AppendTailPage(b.room(wire.TailPageSize(page.Messages)), tag, page.Messages, page.PreviousDigest)
	return nil
}

// encodeEvents encodes the events so far. Encoded responses can be joined: the next one continues the events.
func (b *tailBatch) encodeEvents() (err error) {
	if len(b.Events) > 0 {
		before := &tidemarkv1.TailResponse{Events: b.Events}
		b.Events = nil
		b.open, err = proto.MarshalOptions{}.MarshalAppend(b.room(proto.Size(before)), before)
	}
	return err
}

// room returns the open buffer, with room for size more bytes.
func (b *tailBatch) room(size int) []byte {
	if cap(b.open)-len(b.open) < size {
		b.closeBuffer()
		b.open = sentRoom(size)
	}
	return b.open
}

func (b *tailBatch) closeBuffer() {
	if b.open != nil {
		b.encoded = append(b.encoded, mem.NewBuffer(new(b.open), wire.Buffers))
		b.open = nil
	}
}

// marshal returns the whole response, which then belongs to the sender.
func (b *tailBatch) marshal(codec pooledCodec) (mem.BufferSlice, error) {
	rest, err := codec.Marshal(&b.TailResponse)
	if err != nil {
		return nil, err
	}
	b.closeBuffer()
	return append(b.encoded, rest...), nil
}
