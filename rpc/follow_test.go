package rpc

import (
	"context"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/health/grpc_health_v1"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/raftlog/cluster"
	"tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

// A write at a node that knows no leader is served the moment that there is one: another
// node, or this one.
func TestWritesAwaitALeader(t *testing.T) {
	t.Parallel()
	for name, elect := range map[string]func(*fakeNode){
		"another": func(n *fakeNode) { n.follow("n1") },
		"itself":  func(n *fakeNode) { n.lead("n2") },
	} {
		bubble.Subtest(t, name, func(t *testing.T) {
			w := newNetwork()
			open(t, w, leadingNode(), nil)
			node := followingNode("")
			d := open(t, w, node, func(o *Options) { o.NodeID, o.Limits.LeaderWait = "n2", time.Hour })
			answered := make(chan error, 2)
			go func() { answered <- call(testContext(t), d, anAppend(nil)) }()
			stream := openStream(t, testContext(t), d)
			send(t, stream, tagged(1, nil))
			go func() {
				_, err := stream.Recv()
				answered <- err
			}()
			eventually(t, "both wait", func() bool { return d.inFlight("calls") == 1 && d.inFlight("streams") == 1 })
			if len(answered) > 0 {
				t.Fatalf("answered without a leader: %v", <-answered)
			}
			elect(node)
			for range 2 {
				if err := <-answered; err != nil {
					t.Error(err)
				}
			}
		})
	}
}

// Writes wait for LeaderWait from when there was a leader last, not each for as long: a node that is cut off
// must not fill up with them.
func TestWritesDoNotAwaitALeaderForEver(t *testing.T) {
	bubble.Run(t, testWritesDoNotAwaitALeaderForEver)
}

func testWritesDoNotAwaitALeaderForEver(t *testing.T) {
	const wait = 200 * time.Millisecond
	d := open(t, newNetwork(), followingNode(""), func(o *Options) { o.NodeID, o.Limits.LeaderWait = "n2", wait })
	wantReason(t, call(testContext(t), d, anAppend(nil)), codes.Unavailable, "NO_LEADER")
	began := time.Now()
	for range 100 {
		wantReason(t, call(testContext(t), d, anAppend(nil)), codes.Unavailable, "NO_LEADER")
	}
	if took := time.Since(began); took >= wait {
		t.Errorf("a hundred writes were refused after %s", took)
	}
}

// A caller is told that there is no leader, and so that nothing was done, before its time is over.
func TestNoLeaderIsToldInTime(t *testing.T) { bubble.Run(t, testNoLeaderIsToldInTime) }
func testNoLeaderIsToldInTime(t *testing.T) {
	d := open(t, newNetwork(), followingNode(""), func(o *Options) { o.NodeID, o.Limits.LeaderWait = "n2", time.Hour })
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
	defer cancel()
	wantReason(t, call(ctx, d, anAppend(nil)), codes.Unavailable, "NO_LEADER")
	if ctx.Err() != nil {
		t.Error("the answer came after the deadline")
	}
}

// What waits for a leader that leads no more ends, although that one never answers.
func TestForwardedCallsDoNotAwaitAFormerLeader(t *testing.T) {
	bubble.Run(t, testForwardedCallsDoNotAwaitAFormerLeader)
}

func testForwardedCallsDoNotAwaitAFormerLeader(t *testing.T) {
	w := newNetwork()
	former := leadingNode()
	former.hold = make(chan struct{})
	open(t, w, former, nil)
	t.Cleanup(func() { close(former.hold) })
	node := followingNode("n1")
	d := open(t, w, node, func(o *Options) { o.NodeID = "n2" })
	failed := make(chan error, 2)
	go func() { failed <- call(testContext(t), d, anAppend(nil)) }()
	stream := openStream(t, testContext(t), d)
	send(t, stream, tagged(1, nil))
	go func() {
		_, err := stream.Recv()
		failed <- err
	}()
	eventually(t, "the leader was asked twice", func() bool { return former.count() == 2 })
	node.lead("n2")
	for range 2 {
		wantReason(t, <-failed, codes.Unavailable, "OUTCOME_UNKNOWN")
	}
}

// The same if calls to the next leader have come before the node lets go of the former one.
func TestConnectionsToFormerLeadersEnd(t *testing.T) {
	bubble.Run(t, testConnectionsToFormerLeadersEnd)
}

func testConnectionsToFormerLeadersEnd(t *testing.T) {
	l := newLeaderConnections(nil)
	defer l.close()
	var former []*leaderConnection
	for _, id := range []string{"n1", "n2", "n3"} {
		c, err := l.acquire(cluster.Leader{ID: id})
		if err != nil {
			t.Fatal(err)
		}
		defer l.release(c)
		former = append(former, c)
	}
	l.follow(leaderAddress{id: "n3"})
	for _, c := range former[:2] {
		eventually(t, c.address.id+" is left", func() bool { return c.conn.GetState() == connectivity.Shutdown })
	}
	if state := former[2].conn.GetState(); state == connectivity.Shutdown || len(l.former) > 0 {
		t.Errorf("the connection to the leader is in state %s; %d are remembered", state, len(l.former))
	}
}

// A node that is behind does not know yet at which feature level the cluster is, and does not say that it is too low.
func TestLevelOfANodeThatIsBehind(t *testing.T) { bubble.Run(t, testLevelOfANodeThatIsBehind) }
func testLevelOfANodeThatIsBehind(t *testing.T) {
	node := followingNode("n1")
	d := open(t, newNetwork(), node,
		func(o *Options) { o.NodeID, o.Store = "n2", &fakeStore{missingLevels: fsm.Level} })
	recipients := func() error {
		_, err := d.timelines.SetRecipients(testContext(t), &tidemarkv1.SetRecipientsRequest{Timeline: "conv/1"})
		return err
	}
	node.setReady(tidemark.ErrNotCaughtUp)
	wantReason(t, recipients(), codes.Unavailable, "NOT_CAUGHT_UP")
	node.setReady(nil)
	wantReason(t, recipients(), codes.FailedPrecondition, "UPGRADE_INCOMPLETE")
}

// Clients learn from the health protocol that a node leads.
func TestHealthTellsWhoLeads(t *testing.T) { bubble.Run(t, testHealthTellsWhoLeads) }
func testHealthTellsWhoLeads(t *testing.T) {
	node := followingNode("n1")
	d := open(t, newNetwork(), node, func(o *Options) { o.NodeID = "n2" })
	ctx, cancel := context.WithCancel(testContext(t))
	defer cancel()
	watch, err := grpc_health_v1.NewHealthClient(d.conn).Watch(ctx,
		&grpc_health_v1.HealthCheckRequest{Service: leaderService})
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []grpc_health_v1.HealthCheckResponse_ServingStatus{
		grpc_health_v1.HealthCheckResponse_NOT_SERVING, grpc_health_v1.HealthCheckResponse_SERVING,
		grpc_health_v1.HealthCheckResponse_NOT_SERVING,
	} {
		got, err := watch.Recv()
		if err != nil || got.GetStatus() != want {
			t.Fatalf("told %v, %v; want %v", got, err, want)
		}
		if want == grpc_health_v1.HealthCheckResponse_NOT_SERVING {
			node.lead("n2")
		} else {
			node.follow("n1")
		}
	}
}
