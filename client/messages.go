package client

import (
	"context"
	"fmt"
	"iter"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// Messages yields the messages of a timeline, page by page. A forward read yields them in ascending
// order of SeqID; a backward read ([Newest], [Before] or [Backward]) in descending order. It ends
// at the end of the timeline, or at [To], [ToID] or [ToTime]. [Client.Follow] continues with new messages.
//
//	for message, err := range c.Messages(ctx, "conv/42", client.Newest(50)) {
//		if err != nil {
//			return err
//		}
//		fmt.Println(message.SeqID, string(message.Payload))
//	}
//
// An error, such as [tidemark.ErrTimelineNotFound], ends the sequence. The consistency applies to
// the first page; each later page shows at least as much as the one before it. [AckPrevious] and
// [Around] are not allowed.
func (c *Client) Messages(
	ctx context.Context, timeline tidemark.TimelineID, opts ...ReadOption,
) iter.Seq2[Message, error] {
	o := c.options.forRead(opts)
	return func(yield func(Message, error) bool) {
		if err := o.validate(); err != nil {
			yield(Message{}, err)
			return
		}
		if o.request.Ack != nil {
			yield(Message{}, tidemark.Invalid("ack", "is allowed with Read, not with Messages"))
			return
		}
		if _, around := o.request.Start.(*pb.ReadRequest_AroundMessageId); around {
			yield(Message{}, tidemark.Invalid("around_message_id", "is allowed with Read, not with Messages"))
			return
		}
		walk := walk{c: c, options: o, request: o.requestFor(c, timeline), left: o.limit}
		walk.run(ctx, yield)
	}
}

// walk is one iteration over the pages of a timeline.
type walk struct {
	c       *Client
	options readOptions
	request *pb.ReadRequest
	// left is how many messages the caller still wants, unless options.limit is 0.
	left int
	// last is the SeqID of the message that was yielded last, or 0.
	last tidemark.SeqID
}

func (w *walk) run(ctx context.Context, yield func(Message, error) bool) {
	for {
		w.request.Limit = w.pageSize()
		page, err := w.c.read(ctx, w.request)
		if err == nil && !w.options.filters() && !w.options.backward() { // a backward read has only messages
			err = w.check(page)
		}
		if err != nil {
			yield(Message{}, err)
			return
		}
		n := len(page.Messages)
		for i := range n {
			at := i
			if w.options.backward() {
				at = n - 1 - i
			}
			w.last = page.Messages[at].SeqID
			if !yield(page.Messages[at], nil) {
				return
			}
		}
		w.left -= n
		if !page.More || n == 0 && page.Next == 0 || w.options.limit > 0 && w.left <= 0 {
			return
		}
		w.advance(page)
	}
}

func (w *walk) pageSize() uint32 {
	size := w.options.pageSize
	if size == 0 {
		size = tidemark.MaxPageMessages
	}
	if w.options.limit > 0 {
		size = min(size, w.left)
	}
	return uint32(min(size, tidemark.MaxPageMessages))
}

// advance requests the page after the last message.
func (w *walk) advance(page *Page) {
	switch {
	case page.Next != 0:
		w.request.Start = startAt(page.Next)
	case w.options.backward():
		w.request.Start = startBefore(w.last)
	default:
		w.request.Start = startAt(w.last + 1)
	}
	w.request.Consistency = atLeast(page.Position.Token())
}

// check returns an error if messages are missing. SeqIDs have no gaps, within a page and between
// pages, except for messages that were trimmed or that the reader may not see.
func (w *walk) check(page *Page) error {
	for i, message := range page.Messages {
		var want tidemark.SeqID
		switch {
		case i > 0:
			want = page.Messages[i-1].SeqID + 1
		case w.last == 0:
			continue
		default:
			want = max(w.last+1, page.Timeline.First, page.Floor)
		}
		if message.SeqID != want {
			return fmt.Errorf("%w: %s returned message %d of %q where %d was expected",
				tidemark.ErrCorrupt, page.Endpoint, message.SeqID, page.Timeline.ID, want)
		}
	}
	return nil
}
