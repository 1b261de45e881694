package wire

import (
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tidemark"
	"tidemark/internal/api/coder"
	"tidemark/rpc/tidemarkv1"
)

// messageFields has the fields of a Message.
func messageFields(c *coder.Coder, m *tidemark.Message) {
	coder.Text(c, 1, &m.Timeline)
	coder.Number(c, 2, &m.SeqID)
	coder.Text(c, 3, &m.ID)
	coder.Text(c, 4, &m.Sender)
	coder.Text(c, 5, &m.Type)
	coder.Payload(c, 6, &m.Payload)
	for attribute := range coder.Messages(c, 7, "attribute", (*[]tidemark.Attribute)(&m.Attributes)) {
		coder.Text(c, 1, &attribute.Key)
		coder.Text(c, 2, &attribute.Value)
	}
	timestamp(c, 8, &m.ClientTime)
	timestamp(c, 9, &m.ServerTime)
	fullHash(c, 10, m.Digest[:])
	for source := range coder.Message(c, 11, "source", &m.Source) {
		coder.Text(c, 1, &source.Timeline)
		coder.Number(c, 2, &source.SeqID)
		fullHash(c, 3, source.Digest[:])
		coder.Flag(c, 4, &source.Gone)
	}
	for revision := range coder.Message(c, 12, "revision", &m.Revision) {
		coder.Number(c, 1, &revision.Number)
		timestamp(c, 2, &revision.Time)
		coder.Number(c, 3, &revision.SeqID)
		coder.Flag(c, 4, &revision.Redacted)
		fullHash(c, 5, revision.Original[:])
		coder.Flag(c, 6, &revision.Expired)
	}
	for revises := range coder.Message(c, 13, "revises", &m.Revises) {
		coder.Number(c, 1, &revises.SeqID)
		coder.Number(c, 2, &revises.Number)
		coder.Flag(c, 3, &revises.Redacted)
		fullHash(c, 4, revises.Content[:])
		coder.Flag(c, 5, &revises.Superseded)
		coder.Flag(c, 6, &revises.Gone)
		coder.Flag(c, 7, &revises.Compacted)
		coder.Flag(c, 8, &revises.Lost)
		coder.Flag(c, 9, &revises.Expired)
	}
	coder.Flag(c, 14, &m.Silent)
	for withheld := range coder.Message(c, 15, "withheld", &m.Withheld) {
		fullHash(c, 1, withheld.Content[:])
	}
	expiry(c, 16, &m.ExpiresAt)
	coder.Number(c, 17, &m.Thread)
	for gap := range coder.Message(c, 18, "gap", &m.Gap) {
		coder.Number(c, 1, &gap.After)
		fullHash(c, 2, gap.Digest[:])
	}
}

// A call with the value AcceptWithheld in its header AcceptKey may get withheld messages. It is a header because nodes
// refuse a field that they do not know.
const AcceptKey, AcceptWithheld = "tidemark-accept", "withheld"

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
	ThreadRoot       = fieldOf((*tidemarkv1.Thread)(nil), "root")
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
	c := coder.Coder{Out: b}
	putMessages(&c, field, list)
	return c.Out
}

func putMessages(c *coder.Coder, field protowire.Number, list []tidemark.Message) {
	for m := range coder.Messages(c, field, "message", &list) {
		messageFields(c, m)
	}
}

// TailPageSize returns an upper bound for what AppendTailPage appends.
func TailPageSize(list []tidemark.Message) int {
	return MessagesSize(list) + 4*fieldBytes + len(tidemark.Digest{})
}

// AppendTailPage appends an event of a TailResponse with the messages of one subscription.
func AppendTailPage(b []byte, tag uint64, list []tidemark.Message, previous tidemark.Digest) []byte {
	c := coder.Coder{Out: b}
	size := MessagesSize(list)
	event := c.Enter(TailEvents, size)
	coder.Number(&c, tailTag, &tag)
	page := c.Enter(TailPage, size)
	putMessages(&c, TailPageMessages, list)
	fullHash(&c, tailDigest, previous[:])
	c.Close(page)
	c.Close(event)
	return c.Out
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
	var c coder.Coder
	for c.Read(d.chunk[start:]); c.More(); {
		messageFields(&c, &d.message)
	}
	return &d.message, c.Err()
}
