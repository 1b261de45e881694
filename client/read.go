package client

import (
	"context"
	"math"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	"tidemark/internal/api/wire"
	pb "tidemark/rpc/tidemarkv1"
)

// ReadOption sets where a read starts, its direction, its size and its consistency. A read without
// options starts at the first message and goes forward. Every [Consistency] is a ReadOption.
type ReadOption interface{ applyRead(*readOptions) }

type readOptions struct {
	// request holds the start, the direction, the reader and the acknowledgement.
	request                   *pb.ReadRequest
	limit, pageSize, maxBytes int
	consistency               Consistency
	// lacksSender is set by SentBy(""). The node would return everybody's messages, which a moderator then redacts.
	lacksSender bool
}

type readOption func(*readOptions)

func (f readOption) applyRead(o *readOptions) { f(o) }

func (c Consistency) applyRead(o *readOptions) { o.consistency = c }

// From starts at the message with the SeqID seq, inclusive.
func From(seq tidemark.SeqID) ReadOption {
	return readOption(func(o *readOptions) { o.request.Start = startAt(seq) })
}

// Before starts just before the message with the SeqID seq and goes backward.
func Before(seq tidemark.SeqID) ReadOption {
	return readOption(func(o *readOptions) {
		o.request.Start = startBefore(seq)
		o.request.Direction = pb.Direction_DIRECTION_BACKWARD
	})
}

// Newest starts at the last message and goes backward. Unless n is 0, it also sets [Limit] to n.
func Newest(n int) ReadOption {
	return readOption(func(o *readOptions) {
		o.request.Start = &pb.ReadRequest_Newest{Newest: true}
		o.request.Direction = pb.Direction_DIRECTION_BACKWARD
		if n != 0 {
			o.limit = n
		}
	})
}

// FromTime starts at a server time. A forward read starts at the first message at or after t, a
// backward read at the last message at or before t.
func FromTime(t time.Time) ReadOption {
	return readOption(func(o *readOptions) {
		o.request.Start = &pb.ReadRequest_FromTime{FromTime: timestamppb.New(t)}
	})
}

// To ends the read at the entry with the SeqID seq, inclusive, in either direction.
func To(seq tidemark.SeqID) ReadOption {
	return readOption(func(o *readOptions) { o.request.End = &pb.ReadRequest_ToSeqId{ToSeqId: uint64(seq)} })
}

// ToTime ends the read at a server time. A forward read ends with the last message at or before t, a
// backward read with the first message at or after t.
func ToTime(t time.Time) ReadOption {
	return readOption(func(o *readOptions) { o.request.End = &pb.ReadRequest_ToTime{ToTime: timestamppb.New(t)} })
}

// MessagesOnly reads the messages that a screen draws, without the entries of edits, reactions, recalls and expiries.
// An edited message has its newest content, and a recalled one stays without content. A page may end early: see
// [Page.Next]. A backward read implies it, unless it has [Tagged].
func MessagesOnly() ReadOption {
	return readOption(func(o *readOptions) { o.request.MessagesOnly = true })
}

// WithoutRedacted leaves out redacted messages, so that they do not count against the [Limit]. A page may end early:
// see [Page.Next].
func WithoutRedacted() ReadOption {
	return readOption(func(o *readOptions) { o.request.WithoutRedacted = true })
}

// SentBy reads only the entries of a user, or of one device if sender has the form user#device. A page may end early:
// see [Page.Next].
func SentBy(sender string) ReadOption {
	return readOption(func(o *readOptions) {
		o.request.Sender = sender
		o.lacksSender = sender == ""
	})
}

// Backward reads towards older messages. It starts at [From], [FromID] or [FromTime], or else at the newest message.
func Backward() ReadOption {
	return readOption(func(o *readOptions) { o.request.Direction = pb.Direction_DIRECTION_BACKWARD })
}

// Limit bounds the number of messages. For [Client.Read] it is the size of the page: at most 1,000,
// and 100 by default. For [Client.Messages] it is the total over all pages, unlimited by default.
func Limit(n int) ReadOption {
	return readOption(func(o *readOptions) { o.limit = n })
}

// PageSize sets how many messages [Client.Messages] fetches in one call: at most 1,000, which is
// also the default.
func PageSize(n int) ReadOption {
	return readOption(func(o *readOptions) { o.pageSize = n })
}

// MaxBytes bounds the encoded size of a page in bytes, at most 4 MiB. A page always has room for
// one message, even if that message is larger.
func MaxBytes(n int) ReadOption {
	return readOption(func(o *readOptions) { o.maxBytes = n })
}

// AckPrevious acknowledges the previous page in the same call: it moves the cursor of reader
// forward to delivered and read. It is for [Client.Read] only.
func AckPrevious(reader tidemark.ReaderID, delivered, read tidemark.SeqID) ReadOption {
	return readOption(func(o *readOptions) {
		o.request.Reader = string(reader)
		o.request.Ack = &pb.ReadAck{DeliveredSeqId: uint64(delivered), ReadSeqId: uint64(read)}
	})
}

// As reads for a user, or for a device as user#device. In a conversation, the read gets what that user's own token
// would get. In any timeline, it leaves out the messages before the reader's floor.
func As(reader tidemark.ReaderID) ReadOption {
	return readOption(func(o *readOptions) { o.request.Reader = string(reader) })
}

// Page is a run of messages of one timeline. It is contiguous unless the read selects messages or goes backward.
type Page struct {
	// Messages are in ascending order of SeqID, in either direction of the read. Several messages
	// share one allocation of up to 32 KiB. Copy a message to keep it without its neighbours.
	Messages []Message
	// More reports whether the timeline has more messages in the direction of the read.
	More bool
	// PreviousDigest is the digest before the first of Messages. [Client.Verify] takes it.
	PreviousDigest tidemark.Digest
	// Floor is the floor of the reader's cursor, with [As] or [AckPrevious]. The read left out the
	// messages before it.
	Floor tidemark.SeqID
	// Timeline is the head of the timeline in the same view of the state.
	Timeline Timeline
	// Position is the position of that view. A read with [SessionAt] of it shows at least as much.
	Position tidemark.Position
	// AppliedIndex is the applied index of the node that answered.
	AppliedIndex uint64
	// Staleness is how old the page may be: it has every write that was acknowledged longer ago.
	// It is 0 for linearizable reads.
	Staleness time.Duration
	// Endpoint is the address of the node that answered.
	Endpoint string
	// Next is where the next page starts in the same direction, for [From]. It is set with More in a read that
	// selects messages. Such a page does bounded work, so it may be short or even empty although there is more.
	// If it is 0 with More, go on [From] the SeqID after the last of Messages, or backward from the one before the
	// first. [Client.Messages] does all this.
	Next tidemark.SeqID
	// Older is set by a read with [Around]. The page before starts [From] this SeqID and goes [Backward]. It is 0 if
	// there is nothing older.
	Older tidemark.SeqID
}

// Read returns one page of a timeline. Its error wraps [tidemark.ErrTimelineNotFound] if the
// timeline does not exist. Use [Client.Messages] to read all pages.
func (c *Client) Read(ctx context.Context, timeline tidemark.TimelineID, opts ...ReadOption) (*Page, error) {
	o := c.options.forRead(opts)
	if err := o.validate(); err != nil {
		return nil, err
	}
	return c.read(ctx, o.requestFor(c, timeline))
}

func (defaults *options) forRead(opts []ReadOption) readOptions {
	o := readOptions{
		request:     &pb.ReadRequest{Direction: pb.Direction_DIRECTION_FORWARD},
		consistency: defaults.consistency,
	}
	for _, option := range opts {
		option.applyRead(&o)
	}
	if o.request.Start == nil {
		o.request.Start = startAt(1)
		if o.backward() {
			Newest(0).applyRead(&o)
		}
	}
	return o
}

// validate checks only what a request cannot express. The node checks the rest.
func (o *readOptions) validate() error {
	if err := checkUint32("limit", o.limit); err != nil {
		return err
	}
	if err := checkUint32("page_size", o.pageSize); err != nil {
		return err
	}
	if err := checkUint32("max_bytes", o.maxBytes); err != nil {
		return err
	}
	if o.lacksSender {
		return tidemark.Invalid("sender", "must not be empty")
	}
	if end := o.request.GetToTime(); end != nil {
		if _, err := tidemark.TimeOf("to_time", end.AsTime()); err != nil {
			return err
		}
	}
	if start, ok := o.request.GetStart().(*pb.ReadRequest_FromTime); ok {
		_, err := tidemark.TimeOf("from_time", start.FromTime.AsTime())
		return err
	}
	return nil
}

func checkUint32(field string, n int) error {
	if n < 0 || n > math.MaxInt32 {
		return tidemark.Invalid(field, "must be from 0 to %d; it is %d", math.MaxInt32, n)
	}
	return nil
}

func (o *readOptions) backward() bool {
	return o.request.GetDirection() == pb.Direction_DIRECTION_BACKWARD
}

// requestFor returns a new request, which the caller may change.
func (o *readOptions) requestFor(c *Client, timeline tidemark.TimelineID) *pb.ReadRequest {
	request := proto.CloneOf(o.request)
	request.Timeline = string(timeline)
	request.Limit = uint32(o.limit)
	request.MaxBytes = uint32(o.maxBytes)
	request.Consistency = c.requestConsistency(o.consistency)
	return request
}

func startAt(seq tidemark.SeqID) *pb.ReadRequest_FromSeqId {
	return &pb.ReadRequest_FromSeqId{FromSeqId: uint64(seq)}
}

func startBefore(seq tidemark.SeqID) *pb.ReadRequest_BeforeSeqId {
	return &pb.ReadRequest_BeforeSeqId{BeforeSeqId: uint64(seq)}
}

// read fetches one page. A request with an acknowledgement is a write. It is repeatable because
// acknowledgements only move cursors forward.
func (c *Client) read(ctx context.Context, request *pb.ReadRequest) (*Page, error) {
	kind := call{name: "Read", write: request.GetAck() != nil, repeatable: true, request: request}
	return do(ctx, c, kind, func(ctx context.Context, node *endpoint) (*Page, error) {
		var reply readReply
		err := node.conn.Invoke(ctx, pb.TimelineService_Read_FullMethodName, request, &reply, withMessages...)
		if err != nil {
			return nil, err
		}
		position, err := c.observeToken(reply.GetPosition())
		if err != nil {
			return nil, err
		}
		attachSummaries(reply.messages, reply.GetSummaries())
		return &Page{
			Messages:       reply.messages,
			More:           reply.GetHasMore(),
			PreviousDigest: digestOf(reply.GetPreviousDigest()),
			Floor:          tidemark.SeqID(reply.GetFloorSeqId()),
			Timeline:       timelineOf(reply.GetTimeline()),
			Position:       position,
			AppliedIndex:   reply.GetAppliedIndex(),
			Staleness:      stalenessOf(reply.GetStalenessMillis()),
			Endpoint:       node.address,
			Next:           tidemark.SeqID(reply.GetNextSeqId()),
			Older:          tidemark.SeqID(reply.GetOlderSeqId()),
		}, nil
	})
}

// Get returns the message with the SeqID seq. Its error wraps [tidemark.ErrTimelineNotFound] or
// [tidemark.ErrMessageNotFound] if there is none. Pass at most one consistency; the default is that
// of the client.
func (c *Client) Get(
	ctx context.Context, timeline tidemark.TimelineID, seq tidemark.SeqID, consistency ...Consistency,
) (Message, error) {
	return c.GetAs(ctx, "", timeline, seq, consistency...)
}

// GetAs is [Client.Get] for a user, or for a device as user#device. In a conversation, it gets what that user's own
// token would get.
func (c *Client) GetAs(
	ctx context.Context, reader tidemark.ReaderID, timeline tidemark.TimelineID, seq tidemark.SeqID,
	consistency ...Consistency,
) (Message, error) {
	by := &pb.GetRequest_SeqId{SeqId: uint64(seq)}
	return c.get(ctx, &pb.GetRequest{Timeline: string(timeline), By: by, Reader: string(reader)}, consistency)
}

// GetByID returns the message with the message id. Apart from that it is [Client.Get]. It shows
// whether an append with an unknown outcome is applied by now.
func (c *Client) GetByID(
	ctx context.Context, timeline tidemark.TimelineID, id tidemark.MessageID, consistency ...Consistency,
) (Message, error) {
	return c.GetByIDAs(ctx, "", timeline, id, consistency...)
}

// GetByIDAs is [Client.GetByID] for a reader, as in [Client.GetAs].
func (c *Client) GetByIDAs(
	ctx context.Context, reader tidemark.ReaderID, timeline tidemark.TimelineID, id tidemark.MessageID,
	consistency ...Consistency,
) (Message, error) {
	by := &pb.GetRequest_MessageId{MessageId: string(id)}
	return c.get(ctx, &pb.GetRequest{Timeline: string(timeline), By: by, Reader: string(reader)}, consistency)
}

func (c *Client) get(ctx context.Context, request *pb.GetRequest, given []Consistency) (Message, error) {
	request.Consistency = c.requestConsistency(given...)
	kind := call{name: "Get", request: request}
	return do(ctx, c, kind, func(ctx context.Context, node *endpoint) (Message, error) {
		var reply pb.GetResponse
		with := singleReply{field: wire.GetMessage, rest: &reply}
		err := node.conn.Invoke(ctx, pb.TimelineService_Get_FullMethodName, request, &with, withMessages...)
		if err != nil {
			return Message{}, err
		}
		if _, err := c.observeToken(reply.GetPosition()); err != nil {
			return Message{}, err
		}
		return with.message, nil
	})
}
