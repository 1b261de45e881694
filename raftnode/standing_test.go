package raftnode

import (
	"errors"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"tidemark/raftnode/logstore"
	"tidemark/raftnode/peer"
	"tidemark/testbed/bubble"
)

// enlist makes a node that waits to be added a voter, and waits until it has caught up.
func (c *testCluster) enlist(node *testNode) *testNode {
	c.t.Helper()
	if err := c.leader().AddMember(testContext(c.t), node.id, node.address); err != nil {
		c.t.Fatal(err)
	}
	eventually(c.t, "it is promoted", func() bool { return c.leader().PromoteMember(testContext(c.t), node.id) == nil })
	eventually(c.t, "it has caught up", node.standing.caughtUp.Load)
	return node
}

// retire removes a member and stops it.
func (c *testCluster) retire(node *testNode) {
	c.t.Helper()
	eventually(c.t, "it is removed", func() bool { return c.leader().RemoveMember(testContext(c.t), node.id) == nil })
	c.stop(node.id)
}

// threeThatHaveMet returns a cluster, its leader and two followers.
func threeThatHaveMet(t *testing.T, tune func(*Config)) (c *testCluster, witness, away, old *testNode) {
	c = newCluster(t, logstore.WAL, 3, func(cfg *Config) {
		named(cfg)
		tune(cfg)
	})
	c.propose("a")
	c.agree()
	witness = c.leader()
	away, old = c.followers(witness)[0], c.followers(witness)[1]
	eventually(t, "the two have met", func() bool {
		_, met := away.registry.Known(old.id)
		return met && old.standing.caughtUp.Load()
	})
	return c, witness, away, old
}

// The only member that the returning voter still knows has failed.
func TestVoterThatMissedAReplacementHelpsToElect(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"another id", "the same id", "after a restart", "by a snapshot"} {
		bubble.Subtest(t, name, func(t *testing.T) { testVoterThatMissedAReplacementHelpsToElect(t, name) })
	}
}

func testVoterThatMissedAReplacementHelpsToElect(t *testing.T, name string) {
	c, witness, away, old := threeThatHaveMet(t, func(cfg *Config) {
		if name == "by a snapshot" {
			keepNoLog(cfg)
		}
	})
	c.stop(away.id)
	successor := c.enlist(c.join("n4"))
	c.retire(old)
	if name == "the same id" {
		if err := os.RemoveAll(old.dir); err != nil {
			t.Fatal(err)
		}
		helper := successor
		successor = c.enlist(c.join(old.id))
		c.retire(helper)
	}
	c.propose("acknowledged")
	if name == "by a snapshot" {
		c.outrun(witness, successor)
	}
	c.network.isolate(witness.id)
	c.stop(witness.id)
	eventually(t, "nobody leads", func() bool { return successor.raft.State() != raft.Leader })
	if name == "after a restart" {
		c.stop(successor.id)
		c.restart(successor.id)
	}
	c.restart(away.id)
	c.propose("b")
	if commands := c.agree(); !slices.Contains(commands, "acknowledged") {
		t.Errorf("an acknowledged command is lost: %v", commands)
	}
}

// The removed voter never learns of its removal, and the other one has no leader.
func TestRemovedVoterIsNotHeard(t *testing.T) { bubble.Run(t, testRemovedVoterIsNotHeard) }
func testRemovedVoterIsNotHeard(t *testing.T) {
	c, leader, follower, removed := threeThatHaveMet(t, func(*Config) {})
	c.stop(removed.id)
	eventually(t, "it is removed", func() bool { return leader.RemoveMember(testContext(t), removed.id) == nil })
	eventually(t, "the follower has applied the removal", func() bool {
		_, known := follower.registry.Known(removed.id)
		return !known
	})
	c.network.isolate(leader.id)
	eventually(t, "the follower has no leader", func() bool { _, known := follower.Leader(); return !known })
	term := follower.raft.CurrentTerm()
	c.restart(removed.id)
	time.Sleep(10 * time.Second)
	_, err := removed.mux.Dial(testContext(t), peer.KindRaft, follower.id, follower.address)
	refused, _ := errors.AsType[*peer.RefusedError](err)
	if removed.standing.Own() == (peer.LogEnd{}) || refused == nil || refused.Reason != peer.ReasonNotMember {
		t.Errorf("it claims %v, and gets %v", removed.standing.Own(), err)
	}
	if _, known := follower.registry.Known(removed.id); known || follower.raft.CurrentTerm() != term {
		t.Errorf("the follower remembers it (%v), or has left term %d", known, term)
	}
}

// firstEntries stores a log only up to an index.
type firstEntries struct {
	raft.LogStore
	last uint64
}

func (l firstEntries) StoreLogs(logs []*raft.Log) error {
	if logs[len(logs)-1].Index > l.last {
		return errors.New("the entries have not arrived yet")
	}
	return l.LogStore.StoreLogs(logs)
}

// A new directory has received the beginning of the log, in which its id is that of a voter. Its log is longer than
// that of the returning voter, and both lack an acknowledged entry.
func TestReplacementThatHasNotCaughtUpIsNotHeard(t *testing.T) {
	bubble.Run(t, testReplacementThatHasNotCaughtUpIsNotHeard)
}

func testReplacementThatHasNotCaughtUpIsNotHeard(t *testing.T) {
	c, witness, away, old := threeThatHaveMet(t, func(*Config) {})
	missedAfter := away.raft.LastIndex()
	c.stop(away.id)
	for range 100 { // more than one request holds
		c.propose("early")
	}
	beginning := witness.raft.LastIndex()
	n4 := c.enlist(c.join("n4"))
	c.propose("acknowledged")
	c.retire(old)
	if err := os.RemoveAll(old.dir); err != nil {
		t.Fatal(err)
	}
	c.tune = func(cfg *Config) {
		named(cfg)
		cfg.wrapLog = func(log raft.LogStore) raft.LogStore { return firstEntries{log, beginning} }
	}
	partial := c.join(old.id)
	c.tune = named
	if err := witness.AddMember(testContext(t), partial.id, partial.address); err != nil {
		t.Fatal(err)
	}
	eventually(t, "it has the beginning", func() bool { return partial.raft.LastIndex() > missedAfter })
	c.network.isolate(witness.id)
	c.stop(witness.id)
	c.stop(n4.id)
	c.restart(away.id)
	for range 300 {
		time.Sleep(50 * time.Millisecond)
		if partial.raft.State() == raft.Leader || away.raft.State() == raft.Leader {
			t.Fatal("two nodes that lack an acknowledged entry have elected a leader")
		}
	}
}
