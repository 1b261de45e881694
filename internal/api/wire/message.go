package wire

import (
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tidemark"
	"tidemark/rpc/tidemarkv1"
)

// messageFields has the fields of a Message.
func messageFields(c *coder, m *tidemark.Message) {
	text(c, 1, &m.Timeline)
	number(c, 2, &m.SeqID)
	text(c, 3, &m.ID)
	text(c, 4, &m.Sender)
	text(c, 5, &m.Type)
	payload(c, 6, &m.Payload)
	for attribute := range messages(c, 7, (*[]tidemark.Attribute)(&m.Attributes)) {
		text(c, 1, &attribute.Key)
		text(c, 2, &attribute.Value)
	}
	timestamp(c, 8, &m.ClientTime)
	timestamp(c, 9, &m.ServerTime)
	hash(c, 10, m.Digest[:])
	for source := range message(c, 11, &m.Source) {
		text(c, 1, &source.Timeline)
		number(c, 2, &source.SeqID)
		hash(c, 3, source.Digest[:])
		flag(c, 4, &source.Gone)
	}
	for revision := range message(c, 12, &m.Revision) {
		number(c, 1, &revision.Number)
		timestamp(c, 2, &revision.Time)
		number(c, 3, &revision.SeqID)
		flag(c, 4, &revision.Redacted)
		hash(c, 5, revision.Original[:])
	}
	for revises := range message(c, 13, &m.Revises) {
		number(c, 1, &revises.SeqID)
		number(c, 2, &revises.Number)
		flag(c, 3, &revises.Redacted)
		hash(c, 4, revises.Content[:])
		flag(c, 5, &revises.Superseded)
		flag(c, 6, &revises.Gone)
		flag(c, 7, &revises.Compacted)
	}
	flag(c, 14, &m.Silent)
}

// fieldOf returns the number of a field by its name.
func fieldOf(m proto.Message, name protoreflect.Name) protowire.Number {
	return m.ProtoReflect().Descriptor().Fields().ByName(name).Number()
}

// The fields of replies that hold messages, or what holds messages.
var (
	ReadMessages     = fieldOf((*tidemarkv1.ReadResponse)(nil), "messages")
	GetMessage       = fieldOf((*tidemarkv1.GetResponse)(nil), "message")
	ExplainMessage   = fieldOf((*tidemarkv1.ExplainResponse)(nil), "message")
	SyncTimelines    = fieldOf((*tidemarkv1.SyncResponse)(nil), "timelines")
	SyncMessages     = fieldOf((*tidemarkv1.SyncTimeline)(nil), "messages")
	TailEvents       = fieldOf((*tidemarkv1.TailResponse)(nil), "events")
	TailPage         = fieldOf((*tidemarkv1.TailEvent)(nil), "messages")
	TailPageMessages = fieldOf((*tidemarkv1.TailMessages)(nil), "messages")
	Changes          = fieldOf((*tidemarkv1.ChangesResponse)(nil), "changes")
	PreviewNewest    = fieldOf((*tidemarkv1.Preview)(nil), "newest")
	ChangeAppended   = fieldOf((*tidemarkv1.Change)(nil), "appended")
)

var (
	tailTag    = fieldOf((*tidemarkv1.TailEvent)(nil), "tag")
	tailDigest = fieldOf((*tidemarkv1.TailMessages)(nil), "previous_digest")
)

// fieldBytes is an upper bound for the key and the length of a field.
const fieldBytes = 10

// MessagesSize returns an upper bound for what AppendMessages appends.
func MessagesSize(list []tidemark.Message) (size int) {
	for i := range list {
		size += fieldBytes + list[i].ReplyBytes()
	}
	return size
}

// AppendMessages appends the messages to b as a repeated field.
func AppendMessages(b []byte, field protowire.Number, list []tidemark.Message) []byte {
	c := coder{out: b}
	c.putMessages(field, list)
	return c.out
}

func (c *coder) putMessages(field protowire.Number, list []tidemark.Message) {
	for m := range messages(c, field, &list) {
		messageFields(c, m)
	}
}

// TailPageSize returns an upper bound for what AppendTailPage appends.
func TailPageSize(list []tidemark.Message) int {
	return MessagesSize(list) + 4*fieldBytes + len(tidemark.Digest{})
}

// AppendTailPage appends an event of a TailResponse with the messages of one subscription.
func AppendTailPage(b []byte, tag uint64, list []tidemark.Message, previous tidemark.Digest) []byte {
	c := coder{out: b}
	size := MessagesSize(list)
	event := c.enterLong(TailEvents, size)
	number(&c, tailTag, &tag)
	page := c.enterLong(TailPage, size)
	c.putMessages(TailPageMessages, list)
	hash(&c, tailDigest, previous[:])
	c.close(page)
	c.close(event)
	return c.out
}

// MessageDecoder decodes messages. Many of them share one allocation of up to 32 KiB.
type MessageDecoder struct {
	chunk []byte
	// Expected is about how many bytes are still to come. It bounds the size of the next allocation.
	Expected int
	message  tidemark.Message
}

// chunkBytes is the size of the allocations that messages share. A program that keeps one message
// keeps its chunk alive, but not a whole reply of several megabytes.
const chunkBytes = 32 << 10

// Decode decodes a message, and shares no memory with data. The next call uses the message and its
// Attributes again, but not what they point to.
func (d *MessageDecoder) Decode(data []byte) (*tidemark.Message, error) {
	if len(data) > cap(d.chunk)-len(d.chunk) {
		d.chunk = make([]byte, 0, max(len(data), min(d.Expected, chunkBytes)))
	}
	d.Expected -= len(data)
	start := len(d.chunk)
	d.chunk = append(d.chunk, data...)
	d.message = tidemark.Message{
		Draft:      tidemark.Draft{Attributes: d.message.Attributes[:0], ClientTime: tidemark.NoTime},
		ServerTime: tidemark.NoTime,
	}
	var c coder
	for c.read(d.chunk[start:]); c.more(); {
		messageFields(&c, &d.message)
	}
	return &d.message, c.err
}
