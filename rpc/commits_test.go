package rpc_test

import (
	"testing"
	"time"

	"tidemark/raftnode"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// timedCluster returns a cluster in which a call takes virtual time only if it waits for a timer.
func timedCluster(t *testing.T) *rpctest.Cluster {
	c := rpctest.Start(t, 3, rpctest.Options{
		Raft: func(_ string, cfg *raftnode.Config) { cfg.CommitTimeout = 100 * time.Millisecond },
	})
	write(t, within(t), c, "conv/1", 1, 1)
	time.Sleep(2 * time.Second) // the probes of the followers open their connections
	return c
}

func TestReadOnAFollowerWaitsForNoTimer(t *testing.T) {
	bubble.Run(t, testReadOnAFollowerWaitsForNoTimer)
}
func testReadOnAFollowerWaitsForNoTimer(t *testing.T) {
	c, ctx := timedCluster(t), within(t)
	leader, follower := timelines(c.Leader()), timelines(c.Followers()[0])
	for n := 2; n < 8; n++ {
		appended := must(leader.Append(ctx, message("conv/1", n)))(t)
		request := &pb.ReadRequest{Timeline: "conv/1", Start: &pb.ReadRequest_Newest{Newest: true}, Limit: 1}
		if n%2 == 0 {
			session := &pb.Consistency_Session{Position: appended.GetPosition()}
			request.Consistency = &pb.Consistency{Level: &pb.Consistency_Session_{Session: session}}
		}
		began := time.Now()
		page := must(follower.Read(ctx, request))(t)
		if took := time.Since(began); took != 0 || page.GetLastSeqId() != uint64(n) {
			t.Errorf("a read of %v shows %d of %d after %v", request.GetConsistency(), page.GetLastSeqId(), n, took)
		}
	}
}

func TestTailOnAFollowerWaitsForNoTimer(t *testing.T) {
	bubble.Run(t, testTailOnAFollowerWaitsForNoTimer)
}
func testTailOnAFollowerWaitsForNoTimer(t *testing.T) {
	c, ctx := timedCluster(t), within(t)
	tl := openTail(t, ctx, c.Followers()[0], subscribe(after(7, "conv/1", 1)))
	tl.caughtUp(7, 1)
	time.Sleep(10 * time.Millisecond) // the follower connects
	began := time.Now()
	for n := 2; n < 6; n++ {
		write(t, ctx, c, "conv/1", n, n)
		tl.messages(7, uint64(n), uint64(n))
	}
	if took := time.Since(began); took != 0 {
		t.Errorf("four messages took %v", took)
	}
}

func TestFeedOnAFollowerWaitsForNoTimer(t *testing.T) {
	bubble.Run(t, testFeedOnAFollowerWaitsForNoTimer)
}
func testFeedOnAFollowerWaitsForNoTimer(t *testing.T) {
	c, ctx := timedCluster(t), within(t)
	feed := must(timelines(c.Followers()[0]).Changes(ctx, &pb.ChangesRequest{}))(t)
	nextChange := func() {
		for len(must(feed.Recv())(t).GetChanges()) == 0 {
		}
	}
	nextChange()
	time.Sleep(10 * time.Millisecond) // the follower connects
	began := time.Now()
	for n := 2; n < 6; n++ {
		write(t, ctx, c, "conv/1", n, n)
		nextChange()
	}
	if took := time.Since(began); took != 0 {
		t.Errorf("four changes took %v", took)
	}
}
