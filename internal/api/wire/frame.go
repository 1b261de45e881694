package wire

import (
	"bytes"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/internal/api/coder"
	"tidemark/rpc/tidemarkv1"
)

// FramesKey is the metadata by which the two sides of an AppendStream say that they understand
// frames: the client in its call, and the node in its response header. The value is FramesVersion.
const (
	FramesKey     = "tidemark-frames"
	FramesVersion = "1"
)

// Append is a FramedAppend.
type Append struct {
	Draft tidemark.Draft
	// Expected, if not nil, must be the timeline's last SeqID.
	Expected      *tidemark.SeqID
	FanOut        tidemark.FanOut
	AdvanceSender bool
	// OwnLine is advance_own_line.
	OwnLine bool
	// SkipSet says that fan_out_recipients is present and false.
	SkipSet bool
}

func appendFields(c *coder.Coder, a *Append) {
	d := &a.Draft
	coder.Text(c, 1, &d.Timeline)
	coder.Text(c, 2, &d.ID)
	coder.Text(c, 3, &d.Sender)
	coder.Text(c, 4, &d.Type)
	for attribute := range coder.Messages(c, 5, "attribute", (*[]tidemark.Attribute)(&d.Attributes)) {
		coder.Text(c, 1, &attribute.Key)
		coder.Text(c, 2, &attribute.Value)
	}
	coder.Instant(c, 6, &d.ClientTime, tidemark.NoTime)
	coder.Optional(c, 7, &a.Expected)
	coder.Payload(c, 8, &d.Payload)
	coder.Choice(c, 9, &a.FanOut.Recipients, &a.SkipSet)
	coder.Texts(c, 10, &a.FanOut.Inboxes)
	coder.Flag(c, 11, &a.AdvanceSender)
	timerSeconds(c, 14, &d.Timer)
	coder.Number(c, 15, &d.Timer.At)
	coder.Flag(c, 16, &a.OwnLine)
}

// commandField is the field of an AppendFrame that holds an append. A command of the Raft log has
// the same field for an append, so this field with its key is a whole command.
const commandField protowire.Number = 1

// Command returns the append as a field of an AppendFrame, which is also a command of the Raft log.
func (a *Append) Command() []byte {
	const fixed, name, attribute = 80, 4, 12 // upper bounds for keys, lengths and numbers
	size := fixed + len(a.Draft.Timeline) + a.Draft.Size() + attribute*len(a.Draft.Attributes)
	for _, inbox := range a.FanOut.Inboxes {
		size += name + len(inbox)
	}
	c := coder.Coder{Out: make([]byte, 0, size)}
	start := c.Enter(commandField, 0)
	appendFields(&c, a)
	c.Close(start)
	return c.Out
}

// DecodeCommand decodes a command that Command returned, or one of another protobuf library. The
// append shares memory with the command. unknown is the number of the first field that this version
// does not know, or 0.
func (a *Append) DecodeCommand(command []byte) (unknown int, err error) {
	*a = Append{Draft: tidemark.Draft{ClientTime: tidemark.NoTime}}
	var c coder.Coder
	for c.Read(command); c.More(); {
		if c.Is(commandField, protowire.BytesType) {
			outer := c.Descend("")
			for c.More() {
				appendFields(&c, a)
			}
			c.Leave(outer, 1)
		}
	}
	return c.Unknown(), c.Err()
}

// AppendStreamRequest has one append, or a frame of them.
type AppendStreamRequest struct {
	Tag    uint64
	Append *tidemarkv1.AppendRequest
	// Frame has the appends of a frame as commands; see Append.Command. Commands that were decoded
	// have memory of their own.
	Frame [][]byte
}

func appendStreamRequestFields(c *coder.Coder, r *AppendStreamRequest) {
	coder.Number(c, 1, &r.Tag)
	generated(c, 2, &r.Append)
	commands(c, 3, &r.Frame)
}

// commands is an AppendFrame. Each command is a field of it, with its key.
func commands(c *coder.Coder, n protowire.Number, values *[][]byte) {
	switch {
	case !c.Reading():
		if len(*values) == 0 {
			return
		}
		size := 0
		for _, command := range *values {
			size += len(command)
		}
		c.Enter(n, size) // with the exact size, nothing is left to close
		for _, command := range *values {
			c.Out = append(c.Out, command...)
		}
	case c.Is(n, protowire.BytesType):
		frame := bytes.Clone(c.Bytes())
		outer := c.Descend("")
		for ; c.Is(commandField, protowire.BytesType); c.Advance(1) {
			end := len(frame) - c.Left()
			if *values == nil { // the others are mostly as long as the first
				*values = make([][]byte, 0, min(len(frame)/end+1, tidemark.MaxBatchMessages))
			}
			*values = append(*values, frame[:end:end])
			frame = frame[end:]
		}
		c.Unread()
		c.Leave(outer, 1)
	}
}

// Size returns an upper bound for the encoded size.
func (r *AppendStreamRequest) Size() int {
	size := 32 // the tag, and the key and the length of the rest
	for _, command := range r.Frame {
		size += len(command)
	}
	if r.Append != nil {
		size += proto.Size(r.Append)
	}
	return size
}

// Encode appends the request to b.
func (r *AppendStreamRequest) Encode(b []byte) ([]byte, error) {
	c := coder.Coder{Out: b}
	appendStreamRequestFields(&c, r)
	return c.Out, c.Err()
}

// Decode decodes a request. unknown is the number of the first field that this version does not
// know, or 0.
func (r *AppendStreamRequest) Decode(data []byte) (unknown int, err error) {
	*r = AppendStreamRequest{}
	var c coder.Coder
	for c.Read(data); c.More(); {
		appendStreamRequestFields(&c, r)
	}
	return c.Unknown(), c.Err()
}

// AppendStreamResponse has the outcome of one append, in Response or Error, or those of several, in
// Outcomes.
type AppendStreamResponse struct {
	Tag      uint64
	Response *tidemarkv1.AppendResponse
	Error    *tidemarkv1.Error
	// Outcomes belong to appends with consecutive tags.
	Outcomes []AppendOutcome
	// Position covers all Outcomes. It is the token of a tidemark.Position.
	Position []byte
}

// AppendOutcome is the outcome of one append.
type AppendOutcome struct {
	SeqID             tidemark.SeqID
	ServerTime        tidemark.Time
	Digest            tidemark.Digest
	Duplicate         bool
	Inboxes           int
	RecipientsVersion uint64
	// Error is nil if the append succeeded. Otherwise no other field is set.
	Error *tidemarkv1.Error
}

func appendStreamResponseFields(c *coder.Coder, r *AppendStreamResponse) {
	coder.Number(c, 1, &r.Tag)
	generated(c, 2, &r.Response)
	generated(c, 3, &r.Error)
	for o := range coder.Messages(c, 4, "outcome", &r.Outcomes) {
		coder.Number(c, 1, &o.SeqID)
		coder.Instant(c, 2, &o.ServerTime, 0)
		coder.Hash(c, 3, o.Digest[:])
		coder.Flag(c, 4, &o.Duplicate)
		coder.Number(c, 5, &o.Inboxes)
		coder.Number(c, 6, &o.RecipientsVersion)
		generated(c, 7, &o.Error)
	}
	coder.Payload(c, 5, &r.Position)
}

// Size returns an upper bound for the encoded size.
func (r *AppendStreamResponse) Size() int {
	const fixed, outcome, failure = 32, 80, 10 // upper bounds for keys, lengths and numbers
	size := fixed + outcome*len(r.Outcomes) + len(r.Position)
	for i := range r.Outcomes {
		if failed := r.Outcomes[i].Error; failed != nil {
			size += failure + proto.Size(failed)
		}
	}
	if r.Response != nil {
		size += proto.Size(r.Response)
	}
	if r.Error != nil {
		size += proto.Size(r.Error)
	}
	return size
}

// Encode appends the response to b.
func (r *AppendStreamResponse) Encode(b []byte) ([]byte, error) {
	c := coder.Coder{Out: b}
	appendStreamResponseFields(&c, r)
	return c.Out, c.Err()
}

// Decode decodes a response. It uses the memory of Outcomes again, and shares none with data.
func (r *AppendStreamResponse) Decode(data []byte) error {
	*r = AppendStreamResponse{Outcomes: r.Outcomes[:0]}
	var c coder.Coder
	for c.Read(data); c.More(); {
		appendStreamResponseFields(&c, r)
	}
	r.Position = bytes.Clone(r.Position)
	return c.Err()
}
