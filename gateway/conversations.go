package gateway

import (
	"cmp"
	"context"
	"math"

	"google.golang.org/protobuf/proto"

	"tidemark/internal/overload"
	pb "tidemark/rpc/tidemarkv1"
)

// conversations gives the writes to one conversation a quarter of the calls in flight, and one token half of that.
// Writes to a large group wait at the leader for their turns, and its members together could otherwise hold every call.
type conversations struct {
	// writing counts a conversation as a principal, and senders a token in a conversation. Only their caps matter.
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
	// A measurement lowers the limit for a moment, although the cluster may have room.
	if c.calls.congestion.Measuring() == nil {
		limit := c.calls.underWay.Size()
		c.writing.CapPrincipals(limit / 4)
		c.senders.CapPrincipals(limit / 8)
	}
	token := tokenOf(ctx)
	if token == "" { // without security, all callers look alike
		return holding(ctx, c.writing, timeline, call)
	}
	return holding(ctx, c.senders, timeline+" "+token, func() error {
		return holding(ctx, c.writing, timeline, call)
	})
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
