package rpc_test

import (
	"cmp"
	"context"
	"io"
	"time"

	"google.golang.org/grpc"

	"tidemark/internal/api/multiplex"
	"tidemark/internal/auth/signin"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/wait"
)

// appendRoute sends an append, and returns the reason of its error, or "".
type appendRoute func(*pb.AppendRequest) string

func reasonOrNone(err error) string {
	if err == nil {
		return ""
	}
	return reason(err)
}

// appendRoutes returns each way for the holder of a key to append. All but the shared stream go through a follower.
func (c *secureCluster) appendRoutes(key signin.Credentials) map[string]appendRoute {
	ctx, api := within(c.t), pb.NewTimelineServiceClient(c.Followers()[0].Dial(key))
	batch := func(atomic bool) appendRoute {
		return func(r *pb.AppendRequest) string {
			reply, err := api.AppendBatch(ctx, &pb.AppendBatchRequest{Items: []*pb.AppendRequest{r}, Atomic: atomic})
			if err != nil {
				return reason(err)
			}
			return reply.GetResults()[0].GetError().GetReason()
		}
	}
	streamed := func(r *pb.AppendStreamRequest) string {
		stream := must(api.AppendStream(ctx))(c.t)
		if err := cmp.Or(stream.Send(r), stream.CloseSend()); err != io.EOF { // Recv says why a stream has ended
			must(0, err)(c.t)
		}
		reply, err := stream.Recv()
		if err != nil { // a refusal that may be retried ends the stream
			return reason(err)
		}
		return reply.GetError().GetReason()
	}
	return map[string]appendRoute{
		"single":    func(r *pb.AppendRequest) string { return reasonOrNone(errorOf(api.Append(ctx, r))) },
		"batch":     batch(false),
		"atomic":    batch(true),
		"stream":    func(r *pb.AppendRequest) string { return streamed(&pb.AppendStreamRequest{Append: r}) },
		"frame":     func(r *pb.AppendRequest) string { return streamed(&pb.AppendStreamRequest{Frame: frameOf(r)}) },
		"multiplex": c.multiplexed(key.Token),
		"participants": func(r *pb.AppendRequest) string {
			return reasonOrNone(errorOf(api.SetParticipants(ctx, &pb.SetParticipantsRequest{Timeline: r.Timeline, Message: r})))
		},
	}
}

func frameOf(r *pb.AppendRequest) *pb.AppendFrame {
	a := &pb.FramedAppend{
		Timeline: []byte(r.Timeline), MessageId: []byte(r.MessageId), Sender: []byte(r.Sender),
		ExpiresAt: uint64(r.ExpiresAt.AsTime().UnixNano()), AdvanceOwnLine: r.AdvanceOwnLine,
	}
	if r.FanOut != nil {
		a.FanOutRecipients = &r.FanOut.Recipients
	}
	if r.AdvanceSenderCursor {
		a.AdvanceSender = new(true)
	}
	if r.TimerSeconds != nil {
		a.TimerSeconds = new(uint64(*r.TimerSeconds))
	}
	return &pb.AppendFrame{Appends: []*pb.FramedAppend{a}}
}

// multiplexed appends as a gateway does.
func (c *secureCluster) multiplexed(token string) appendRoute {
	type tokenKey struct{}
	shared, conn := multiplex.NewClient(tokenKey{}), c.Leader().Dial(c.Certificates.AsAdmin)
	c.t.Cleanup(shared.Close)
	ctx := context.WithValue(within(c.t), tokenKey{}, token)
	notYet := func(context.Context, string, any, any, *grpc.ClientConn, ...grpc.CallOption) error {
		return multiplex.ErrNotBegun
	}
	return func(r *pb.AppendRequest) string {
		var err error
		wait.Until(c.t, time.Minute, "the shared stream is open", func() bool {
			err = shared.Intercept(ctx, pb.TimelineService_Append_FullMethodName, r, &pb.AppendResponse{}, conn, notYet)
			return err != multiplex.ErrNotBegun
		})
		return reasonOrNone(err)
	}
}
