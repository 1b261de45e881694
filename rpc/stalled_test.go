package rpc_test

import (
	"fmt"
	"testing"

	"google.golang.org/grpc"

	"tidemark/internal/auth/signin"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

func TestATailThatIsNotReadDelaysNoShutdown(t *testing.T) {
	bubble.Run(t, testATailThatIsNotReadDelaysNoShutdown)
}

func testATailThatIsNotReadDelaysNoShutdown(t *testing.T) {
	c := rpctest.Start(t, 1, rpctest.Options{})
	ctx := within(t)
	api := pb.NewTimelineServiceClient(c.Leader().Dial(signin.Credentials{}, grpc.WithStaticStreamWindowSize(64<<10)))
	for i := range 8 {
		request := &pb.AppendRequest{Timeline: "a", MessageId: fmt.Sprint(i), Payload: make([]byte, 256<<10)}
		if _, err := api.Append(ctx, request); err != nil {
			t.Fatal(err)
		}
	}
	stream, err := api.Tail(t.Context())
	if err == nil {
		err = stream.Send(&pb.TailRequest{Subscribe: []*pb.TailSubscription{{Timeline: "a"}}})
	}
	if err == nil {
		_, err = stream.Header() // comes with the first response, which is larger than the window
	}
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Leader().Server.Shutdown(ctx); err != nil {
		t.Errorf("the shutdown has waited for the client: %v", err)
	}
}
