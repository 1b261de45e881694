package raftnode

import (
	"context"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"tidemark/raftnode/logstore"
	"tidemark/raftnode/peer"
	"tidemark/testbed/bubble"
)

// A node that waits for an answer of a leader that has just vanished sees the next leader at once.
func TestNextLeaderIsSeenWhileTheLastOneDoesNotAnswer(t *testing.T) {
	bubble.Run(t, testNextLeaderIsSeenWhileTheLastOneDoesNotAnswer)
}

func testNextLeaderIsSeenWhileTheLastOneDoesNotAnswer(t *testing.T) {
	links := &raftLinks{kind: peer.KindGRPC, stalled: map[string]chan struct{}{}}
	c := newCluster(t, logstore.WAL, 3, func(cfg *Config) {
		cfg.PeerTimeout = time.Minute
		cfg.DialContext = links.dialer(cfg.NodeID, cfg.DialContext)
	})
	c.propose("a")
	first := c.leader()
	followers := c.followers(first)
	second, asking := followers[0], followers[1]
	defer links.stall(asking.id)()
	for _, next := range []*testNode{second, first} {
		c.lead(next.id)
		transferred := time.Now()
		eventually(t, "the new leader is seen", func() bool {
			leader, _ := asking.Leader()
			return leader.ID == next.id
		})
		if late := time.Since(transferred); late > 5*time.Second {
			t.Errorf("%s was seen as the leader only after %s", next.id, late)
		}
	}
}

// A member that returns gets the log at once, although the library waits longer after each attempt
// to reach it. With this member, and without another one, there is a majority.
func TestMemberThatWasAwayIsSentTheLogAtOnce(t *testing.T) {
	bubble.Run(t, testMemberThatWasAwayIsSentTheLogAtOnce)
}

func testMemberThatWasAwayIsSentTheLogAtOnce(t *testing.T) {
	var dials sync.Map // by address
	c, _ := patientCluster(t, 3, 4*time.Second, func(cfg *Config) {
		dial := cfg.DialContext
		cfg.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
			count, _ := dials.LoadOrStore(address, new(atomic.Int64))
			count.(*atomic.Int64).Add(1)
			return dial(ctx, network, address)
		}
	})
	c.propose("a")
	leader := c.leader()
	away, other := c.followers(leader)[0], c.followers(leader)[1]
	c.stop(away.id)
	count, _ := dials.Load(away.address)
	before := count.(*atomic.Int64).Load()
	// With the library alone, that many attempts take ten seconds, and the next pause is as long.
	eventually(t, "many attempts have failed", func() bool { return count.(*atomic.Int64).Load() > before+100 })
	c.stop(other.id)
	c.restart(away.id)
	elapsed := stopwatch(t)
	c.propose("b")
	if late := elapsed(); late > time.Second {
		t.Errorf("nothing could be committed for %s after the member was back", late)
	}
}
