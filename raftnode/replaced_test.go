package raftnode

import (
	"errors"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/raftnode/logstore"
	"tidemark/testbed/bubble"
)

// slowCopyLog refuses the entries up to a term. It stands for a transfer that takes long.
type slowCopyLog struct {
	raft.LogStore
	term uint64
}

func (l slowCopyLog) StoreLogs(logs []*raft.Log) error {
	if logs[len(logs)-1].Term <= l.term {
		return errors.New("the entries have not arrived yet")
	}
	return l.LogStore.StoreLogs(logs)
}

// In the configuration of a node that was away, a replaced member is still a voter. If that member has not caught
// up, the two are a majority that lacks acknowledged entries.
func TestReturningPeerIsNotElectedByAnEmptyReplacement(t *testing.T) {
	bubble.Run(t, testReturningPeerIsNotElectedByAnEmptyReplacement)
}

func testReturningPeerIsNotElectedByAnEmptyReplacement(t *testing.T) {
	c := newCluster(t, logstore.WAL, 3, nil)
	c.propose("a")
	c.agree()
	witness := c.leader()
	away, replaced := c.followers(witness)[0], c.followers(witness)[1]
	eventually(t, "the two have met", func() bool {
		_, met := away.registry.Known(replaced.id)
		return met
	})
	c.stop(away.id)
	n4 := c.join("n4")
	if err := witness.AddMember(testContext(t), n4.id, n4.address); err != nil {
		t.Fatal(err)
	}
	eventually(t, "n4 is promoted", func() bool { return witness.PromoteMember(testContext(t), n4.id) == nil })
	c.propose("acknowledged")
	eventually(t, "it is removed", func() bool { return witness.RemoveMember(testContext(t), replaced.id) == nil })
	empty := c.rejoinSlowly(witness, replaced)

	c.stop(n4.id)
	c.network.block(witness.id, away.id) // it answers questions, and sends no log
	c.network.block(witness.id, empty.id)
	c.restart(away.id)
	for range 3000 {
		if time.Sleep(10 * time.Millisecond); away.raft.State() == raft.Leader {
			t.Fatalf("%s leads with %v", away.id, away.machine.commands())
		}
	}
	c.stop(empty.id)
	c.network.unblock(witness.id, away.id)
	if commands := c.agree(); !slices.Contains(commands, "acknowledged") {
		t.Errorf("an acknowledged command is lost: %v", commands)
	}
}

// rejoinSlowly adds a removed member again, at its address and with an empty disk. It receives no entry.
func (c *testCluster) rejoinSlowly(leader, removed *testNode) *testNode {
	c.t.Helper()
	c.stop(removed.id)
	if err := os.RemoveAll(removed.dir); err != nil {
		c.t.Fatal(err)
	}
	term := leader.raft.CurrentTerm()
	c.tune = func(cfg *Config) {
		cfg.wrapLog = func(log raft.LogStore) raft.LogStore { return slowCopyLog{log, term} }
	}
	again := c.add(removed.id, removed.address)
	again.ends = true // a peer that knows the old directory refuses it
	c.start(again.id, nil, nil)
	c.tune = nil
	if err := leader.AddMember(testContext(c.t), again.id, again.address); err != nil {
		c.t.Fatal(err)
	}
	eventually(c.t, "it follows the leader", func() bool {
		_, id := again.raft.LeaderWithID()
		return string(id) == leader.id
	})
	return again
}

// A small lag is not enough: the entries that the member lacks can include the removal of its predecessor.
func TestMemberIsNotPromotedBeforeItHasAppliedItsAddition(t *testing.T) {
	bubble.Run(t, testMemberIsNotPromotedBeforeItHasAppliedItsAddition)
}

func testMemberIsNotPromotedBeforeItHasAppliedItsAddition(t *testing.T) {
	c := newCluster(t, logstore.WAL, 1, nil)
	c.propose("a")
	leader, joined := c.leader(), c.join("n2")
	var apply gate
	joined.machine.mu.Lock()
	joined.machine.beforeApply = apply.pass
	joined.machine.mu.Unlock()
	apply.close()
	defer apply.open()
	if err := leader.AddMember(testContext(t), joined.id, joined.address); err != nil {
		t.Fatal(err)
	}
	eventually(t, "it has entries to apply", func() bool { return apply.waiting() > 0 })
	if err := leader.PromoteMember(testContext(t), joined.id); !errors.Is(err, tidemark.ErrMemberNotReady) {
		t.Fatalf("got %v, want %v", err, tidemark.ErrMemberNotReady)
	}
	time.AfterFunc(time.Second, apply.open)
	if err := leader.PromoteMember(testContext(t), joined.id); err != nil {
		t.Errorf("the promotion did not wait for the member: %v", err)
	}
}
