package rpc_test

import (
	"testing"
	"testing/synctest"

	"tidemark/rpc"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

func TestStalledTailsHoldOneMessageEach(t *testing.T) { bubble.Run(t, testStalledTails) }
func testStalledTails(t *testing.T) {
	const tails, messages, size = 40, 80, 256 << 10
	c := rpctest.Start(t, 1, rpctest.Options{Server: func(_ string, o *rpc.Options) { o.Limits.MaxBytes = 8 << 20 }})
	ctx, node := within(t), c.Leader()
	for i := range messages {
		request := message("conv/1", i)
		request.Payload = make([]byte, 250_000)
		must(timelines(node).Append(ctx, request))(t)
	}
	var last *tail
	for range tails {
		last = openTail(t, ctx, node, subscribe(after(1, "conv/1", 0)))
	}
	synctest.Wait()
	// Those that began before memory was tight hold a second one.
	if held := node.Server.Service().Memory().Charged(); held < tails*size || held > tails*size*3/2 {
		t.Errorf("%d stalled tails hold %d bytes", tails, held)
	}
	must(timelines(node).Read(ctx, &pb.ReadRequest{Timeline: "conv/1"}))(t)
	last.messages(1, 1, messages)
}
