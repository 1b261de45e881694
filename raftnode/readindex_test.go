package raftnode

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/raftnode/logstore"
	"tidemark/testbed/bubble"
)

// gatedCluster is a cluster whose nodes' disks can be blocked.
func gatedCluster(t *testing.T, n int) (*testCluster, map[string]*gate) {
	gates := map[string]*gate{}
	c := newCluster(t, logstore.WAL, n, func(cfg *Config) {
		g := &gate{}
		gates[cfg.NodeID] = g
		cfg.wrapLog = func(l raft.LogStore) raft.LogStore { return pausedLog{l, g} }
	})
	t.Cleanup(func() {
		for _, g := range gates {
			g.open()
		}
	})
	return c, gates
}

// pauseLeader stops the leader's main loop while it believes that it leads. The others elect
// another leader, which acknowledges a write. Then pauseLeader reconnects the old one.
func pauseLeader(t *testing.T, c *testCluster, gates map[string]*gate) (old *testNode, resume func()) {
	t.Helper()
	c.propose("before")
	old = c.leader()
	gates[old.id].close()
	old.ProposeAsync([]byte("stuck"))
	eventually(t, "the leader hangs", func() bool { return gates[old.id].waiting() > 0 })
	c.network.isolate(old.id)
	eventually(t, "another leads", func() bool {
		for _, node := range c.followers(old) {
			if node.IsLeader() {
				_, err := node.Propose(testContext(t), []byte("acknowledged by the next leader"))
				return err == nil
			}
		}
		return false
	})
	c.network.heal(old.id)
	if old.raft.State() != raft.Leader {
		t.Fatal("the paused leader has noticed")
	}
	return old, gates[old.id].open
}

// Trap 2: a former leader that was paused does not know that it was replaced, and must not answer a
// linearizable read.
func TestPausedLeaderServesNoReads(t *testing.T) { bubble.Run(t, testPausedLeaderServesNoReads) }

func testPausedLeaderServesNoReads(t *testing.T) {
	c, gates := gatedCluster(t, 3)
	old, resume := pauseLeader(t, c, gates)
	for range 20 {
		if index, err := old.ReadIndex(testContext(t)); !errors.Is(err, tidemark.ErrNoLeader) {
			t.Fatalf("the paused ex-leader gave the read index %d, %v", index, err)
		}
	}
	resume()
	c.agree()
}

// A follower's term is its part of the majority, and it knows of a later leader when the paused one does not.
func TestPausedLeaderServesNoReadsOfFollowers(t *testing.T) {
	bubble.Run(t, testPausedLeaderServesNoReadsOfFollowers)
}

func testPausedLeaderServesNoReadsOfFollowers(t *testing.T) {
	c, gates := gatedCluster(t, 3)
	old, resume := pauseLeader(t, c, gates)
	for _, node := range c.followers(old) {
		index, _, err := peerService{old.Node}.ReadIndex(testContext(t), node.id, node.raft.CurrentTerm())
		if !errors.Is(err, tidemark.ErrNotLeader) {
			t.Fatalf("the paused ex-leader gave %s the read index %d, %v", node.id, index, err)
		}
	}
	resume()
	c.agree()
}

// In a cluster of three, the leader and the follower that asks are a majority.
func TestFollowersReadWithoutARoundOfTheLeader(t *testing.T) {
	bubble.Run(t, testFollowersReadWithoutARoundOfTheLeader)
}

func testFollowersReadWithoutARoundOfTheLeader(t *testing.T) {
	for _, size := range []int{3, 5} {
		c := newCluster(t, logstore.WAL, size, func(cfg *Config) { cfg.ProbeInterval = time.Hour })
		c.propose("a")
		leader := c.leader()
		before := counterValue(t, leader.metrics.reads.Rounds.WithLabelValues("leader"))
		for _, node := range c.followers(leader) {
			eventually(t, "it knows the leader", func() bool {
				_, ok := node.Leader()
				return ok
			})
			if index, err := node.ReadIndex(testContext(t)); err != nil || index < leader.raft.CommitIndex() {
				t.Fatal(node.id, index, err)
			}
		}
		rounds := counterValue(t, leader.metrics.reads.Rounds.WithLabelValues("leader")) - before
		if (rounds == 0) != (size == 3) {
			t.Errorf("with %d nodes, the leader ran %v rounds for its followers", size, rounds)
		}
	}
}

func TestIsolatedLeaderServesNoReads(t *testing.T) { bubble.Run(t, testIsolatedLeaderServesNoReads) }

func testIsolatedLeaderServesNoReads(t *testing.T) {
	c, gates := gatedCluster(t, 3)
	c.propose("a")
	leader := c.leader()
	gates[leader.id].close() // so that it cannot even step down
	leader.ProposeAsync([]byte("stuck"))
	c.network.isolate(leader.id)
	if _, err := leader.ReadIndex(testContext(t)); !errors.Is(err, tidemark.ErrNoLeader) {
		t.Fatal(err)
	}
	gates[leader.id].open()
	c.network.heal(leader.id)
	c.agree()
}

func TestReadIndexNeedsOnlyAMajority(t *testing.T) { bubble.Run(t, testReadIndexNeedsOnlyAMajority) }

func testReadIndexNeedsOnlyAMajority(t *testing.T) {
	// Each round must succeed, so neither the lease nor a request may end on a busy machine.
	c, _ := patientCluster(t, 3, 4*time.Second, func(cfg *Config) { cfg.PeerTimeout = testTimeout })
	c.propose("a")
	leader := c.leader()
	c.stop(c.followers(leader)[0].id)
	elapsed := stopwatch(t)
	for range 20 {
		if _, err := leader.ReadIndex(testContext(t)); err != nil {
			t.Fatal(err)
		}
	}
	if took := elapsed(); took > time.Second {
		t.Errorf("20 rounds waited %s for a dead member", took)
	}
}

func TestReadersShareRounds(t *testing.T) { bubble.Run(t, testReadersShareRounds) }

func testReadersShareRounds(t *testing.T) {
	var links answerLinks
	c := newCluster(t, logstore.WAL, 3, func(cfg *Config) {
		cfg.ProbeInterval = time.Hour
		links.tune(cfg)
	})
	c.propose("a")
	for _, node := range c.nodes {
		questionsFor(t, node) // opens the connections
		synctest.Wait()
		// A round takes no virtual time, so the first one is held until all readers have come.
		for _, other := range c.nodes {
			links.of(other).close()
		}
		before := counterValue(t, node.metrics.reads.Rounds.WithLabelValues("leader")) +
			counterValue(t, node.metrics.reads.Rounds.WithLabelValues("follower"))
		const readers = 2000
		var wg sync.WaitGroup
		for range readers {
			wg.Go(func() {
				if _, err := node.ReadIndex(testContext(t)); err != nil {
					t.Error(err)
				}
			})
		}
		synctest.Wait()
		for _, other := range c.nodes {
			links.of(other).open()
		}
		wg.Wait()
		rounds := counterValue(t, node.metrics.reads.Rounds.WithLabelValues("leader")) +
			counterValue(t, node.metrics.reads.Rounds.WithLabelValues("follower")) - before
		if rounds > 2 {
			t.Errorf("%s: %v rounds for %d readers", node.id, rounds, readers)
		}
	}
}

func TestOneNodeReadsWithoutAsking(t *testing.T) { bubble.Run(t, testOneNodeReadsWithoutAsking) }

func testOneNodeReadsWithoutAsking(t *testing.T) {
	c := newCluster(t, logstore.WAL, 1, nil)
	c.propose("a")
	node := c.leader()
	index, err := node.ReadIndex(testContext(t))
	if err != nil || index < 2 {
		t.Fatal(index, err)
	}
	if err := node.WaitApplied(testContext(t), index); err != nil {
		t.Fatal(err)
	}
}

func TestReadIndexWithoutALeader(t *testing.T) { bubble.Run(t, testReadIndexWithoutALeader) }

func testReadIndexWithoutALeader(t *testing.T) {
	c := newCluster(t, logstore.WAL, 3, nil)
	c.propose("a")
	follower := c.followers(c.leader())[0]
	c.network.isolate(follower.id)
	eventually(t, "it knows that there is no leader", func() bool {
		_, ok := follower.Leader()
		return !ok
	})
	if _, err := follower.ReadIndex(testContext(t)); !errors.Is(err, tidemark.ErrNoLeader) {
		t.Fatal(err)
	}
	if err := follower.Ready(); !errors.Is(err, tidemark.ErrNoLeader) {
		t.Fatal(err)
	}
	eventually(t, "it grows stale", func() bool { return follower.Staleness() > 200*time.Millisecond })
	c.network.heal(follower.id)
}

// A new leader's commit index can be lower than what its predecessor acknowledged, or that of a
// no-op. It returns no read index before it has applied an entry of its term.
func TestNewLeaderServesNoReadsBeforeItsFirstEntry(t *testing.T) {
	bubble.Run(t, testNewLeaderServesNoReadsBeforeItsFirstEntry)
}

func testNewLeaderServesNoReadsBeforeItsFirstEntry(t *testing.T) {
	c := newCluster(t, logstore.WAL, 3, nil)
	c.propose("a")
	c.agree()
	old := c.leader()
	var apply gate
	t.Cleanup(apply.open)
	for _, node := range c.followers(old) {
		node.machine.mu.Lock()
		node.machine.beforeApply = apply.pass
		node.machine.mu.Unlock()
	}
	apply.close()
	result, err := old.Propose(testContext(t), []byte("acknowledged"))
	if err != nil {
		t.Fatal(err)
	}
	c.network.isolate(old.id)
	var next *testNode
	eventually(t, "another leads", func() bool {
		for _, node := range c.followers(old) {
			if node.raft.State() == raft.Leader {
				next = node
				return true
			}
		}
		return false
	})
	ctx, cancel := context.WithTimeout(context.Background(), 300*time.Millisecond)
	defer cancel()
	if index, err := next.ReadIndex(ctx); err == nil {
		t.Fatalf("read index %d before the leadership was established", index)
	}
	apply.open()
	c.network.heal(old.id)
	leader := c.leader()
	index, err := leader.ReadIndex(testContext(t))
	if err != nil || index <= result.Position.Index {
		t.Fatal(index, result.Position, err)
	}
	c.agree()
}
