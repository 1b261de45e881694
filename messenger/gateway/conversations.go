package gateway

import (
	"cmp"
	"context"
	"math"

	"google.golang.org/protobuf/proto"

	"tidemark/internal/overload"
	pb "tidemark/rpc/tidemarkv1"
)

// conversations gives the writes to one conversation a quarter of the calls in flight, and one user half of that.
// Writes to a large group wait at the leader for their turns, and its members together could otherwise hold every call.
type conversations struct {
	// writing counts a conversation as a principal, and senders a user in a conversation. Only their caps matter.
	writing, senders *overload.Pool
	calls            calls
}

func newConversations(c calls) conversations {
	return conversations{
		writing: overload.NewPool(math.MaxInt32, overload.Caps{Principal: maxCallsUnderWay / 4}),
		senders: overload.NewPool(math.MaxInt32, overload.Caps{Principal: maxCallsUnderWay / 8}),
		calls:   c,
	}
}

// do runs a call when its conversation has room, or refuses it.
func (c conversations) do(ctx context.Context, request proto.Message, call func() error) error {
	timeline := conversationOf(request)
	if timeline == "" {
		return call()
	}
	c.followLimit()
	return holding(ctx, c.senders, senderIn(timeline, holderOf(ctx)), func() error {
		return holding(ctx, c.writing, timeline, call)
	})
}

func (c conversations) followLimit() {
	// A measurement lowers the limit for a moment, although the cluster may have room.
	if c.calls.congestion.Measuring() == nil {
		limit := c.calls.underWay.Size()
		c.writing.CapPrincipals(limit / 4)
		c.senders.CapPrincipals(limit / 8)
	}
}

// senderIn returns the holder of a place among the senders. Without security all callers look alike, and have no cap.
func senderIn(timeline, holder string) string {
	if holder == "" {
		return ""
	}
	return timeline + " " + holder
}

// share is what one write holds of a conversation.
type share struct{ writing, sender overload.Client }

// enterNow takes a place without waiting, or reports false. leave must follow a success.
func (c conversations) enterNow(timeline, holder string) (p share, ok bool) {
	if timeline == "" {
		return p, true
	}
	c.followLimit()
	p.writing.Principal = timeline
	p.sender.Principal = senderIn(timeline, holder)
	if c.senders.TryTake(p.sender, 1) != nil {
		return p, false
	}
	if ok = c.writing.TryTake(p.writing, 1) == nil; !ok {
		c.senders.Release(p.sender, 1)
	}
	return p, ok
}

func (c conversations) leave(p share) {
	if p.writing.Principal != "" {
		c.writing.Release(p.writing, 1)
		c.senders.Release(p.sender, 1)
	}
}

// conversationOf returns the timeline to which a request may deliver, or "".
func conversationOf(request proto.Message) string {
	switch request := request.(type) {
	case *pb.AppendRequest:
		return request.GetTimeline()
	case *pb.ReviseRequest:
		return request.GetTimeline()
	case *pb.SetParticipantsRequest:
		return request.GetTimeline()
	case *pb.AppendBatchRequest:
		if items := request.GetItems(); len(items) > 0 {
			return items[0].GetTimeline()
		}
	}
	return ""
}

// holding runs a call with one place of a pool, for which it waits up to maxQueueTime.
func holding(ctx context.Context, pool *overload.Pool, holder string, call func() error) error {
	turn := overload.Client{Principal: holder}
	if !pool.TakeNow(turn, 1) {
		waiting, cancel := context.WithTimeout(ctx, maxQueueTime)
		defer cancel()
		if pool.Await(waiting, turn, 1) != nil {
			return cmp.Or(ctx.Err(), errTooManyCalls)
		}
	}
	defer pool.Release(turn, 1)
	return call()
}
