package gateway

import (
	"cmp"
	"context"
	"math"

	"google.golang.org/protobuf/proto"

	"tidemark/internal/overload"
	pb "tidemark/rpc/tidemarkv1"
)

// conversations gives the messages of one conversation a quarter of the calls in flight. Those of a large group wait
// at the leader for their turns, and all its members together could otherwise hold every call of the gateway.
type conversations struct {
	// writing counts a conversation as a principal. Only its cap matters.
	writing *overload.Pool
	calls   calls
}

func newConversations(c calls) conversations {
	return conversations{overload.NewPool(math.MaxInt32, overload.Caps{Principal: maxCallsUnderWay / 4}), c}
}

// do runs a call when its conversation has room, or refuses it after maxQueueTime.
func (c conversations) do(ctx context.Context, request proto.Message, call func() error) error {
	var turn overload.Client
	switch request := request.(type) {
	case *pb.AppendRequest:
		turn.Principal = request.GetTimeline()
	case *pb.ReviseRequest:
		turn.Principal = request.GetTimeline()
	default:
		return call()
	}
	// A measurement lowers the limit for a moment, although the cluster may have room.
	if c.calls.congestion.Measuring() == nil {
		c.writing.CapPrincipals(c.calls.underWay.Size() / 4)
	}
	if !c.writing.TakeNow(turn, 1) {
		waiting, cancel := context.WithTimeout(ctx, maxQueueTime)
		defer cancel()
		if c.writing.Await(waiting, turn, 1) != nil {
			return cmp.Or(ctx.Err(), errTooManyCalls)
		}
	}
	defer c.writing.Release(turn, 1)
	return call()
}
