package raftnode

import (
	"errors"
	"io"
	"os"
	"testing"
	"time"

	"tidemark"
	"tidemark/raftnode/logstore"
	"tidemark/testbed/bubble"
)

// These tests are about a follower that returns after it was away.

func TestIncrementThatAnInstallOvertakesSaysThatTheLogIsGone(t *testing.T) {
	bubble.Run(t, testIncrementThatAnInstallOvertakesSaysThatTheLogIsGone)
}

func testIncrementThatAnInstallOvertakesSaysThatTheLogIsGone(t *testing.T) {
	c := newCluster(t, logstore.WAL, 3, func(cfg *Config) {
		named(cfg)
		keepNoLog(cfg)
	})
	c.propose("a")
	c.agree()
	away := c.followers(c.leader())[0]
	start := away.machine.Applied()
	c.propose("b")
	c.agree()
	stream, err := away.OpenIncrement(testContext(t), start.Position())
	if err != nil {
		t.Fatal(err)
	}
	defer stream.Close()
	c.network.isolate(away.id)
	c.outrun(c.followers(away)...)
	c.network.heal(away.id)
	eventually(t, "the snapshot is installed", func() bool {
		return away.machine.Applied().InstalledIndex > 0 && away.logs.FirstIndex() != 1
	})
	if _, err := io.ReadAll(stream); !errors.Is(err, tidemark.ErrLogTrimmed) {
		t.Errorf("got %v, want %v", err, tidemark.ErrLogTrimmed)
	}
}

// Only the log says that the member was replaced, and only that member sends the log.
func TestReturningPeerFollowsAMemberThatWasReplacedMeanwhile(t *testing.T) {
	bubble.Run(t, testReturningPeerFollowsAMemberThatWasReplacedMeanwhile)
}

func testReturningPeerFollowsAMemberThatWasReplacedMeanwhile(t *testing.T) {
	c := newCluster(t, logstore.WAL, 5, nil)
	c.propose("a")
	c.agree()
	followers := c.followers(c.leader())
	away, gone := followers[0], followers[1]
	eventually(t, "the two have met", func() bool {
		_, met := away.registry.Known(gone.id)
		return met
	})
	c.stop(away.id)
	eventually(t, "it is removed", func() bool { return c.leader().RemoveMember(testContext(t), gone.id) == nil })
	c.stop(gone.id)
	if err := os.RemoveAll(gone.dir); err != nil {
		t.Fatal(err)
	}
	again := c.join(gone.id)
	if err := c.leader().AddMember(testContext(t), again.id, again.address); err != nil {
		t.Fatal(err)
	}
	eventually(t, "it is promoted", func() bool { return c.leader().PromoteMember(testContext(t), again.id) == nil })
	c.agree()
	c.lead(again.id)
	c.propose("b")
	time.Sleep(2 * time.Second) // a request of the former leader may still be on its way
	c.restart(away.id)
	if err := away.WaitApplied(testContext(t), again.machine.Applied().Index); err != nil || !again.IsLeader() {
		t.Errorf("%s does not follow %s (leads: %v): %v", away.id, again.id, again.IsLeader(), err)
	}
}

// Of the three voters that are up, one does not know the new voter, and the other has a shorter log than it.
func TestReturningPeerVotesForAMemberThatWasPromotedMeanwhile(t *testing.T) {
	bubble.Run(t, testReturningPeerVotesForAMemberThatWasPromotedMeanwhile)
}

func testReturningPeerVotesForAMemberThatWasPromotedMeanwhile(t *testing.T) {
	c := newCluster(t, logstore.WAL, 3, keepNoLog)
	c.propose("a")
	c.agree()
	leader := c.leader()
	away, behind := c.followers(leader)[0], c.followers(leader)[1]
	c.stop(away.id)
	n4 := c.join("n4")
	if err := leader.AddMember(testContext(t), n4.id, n4.address); err != nil {
		t.Fatal(err)
	}
	eventually(t, "it is promoted", func() bool { return leader.PromoteMember(testContext(t), n4.id) == nil })
	c.agree()
	c.network.isolate(behind.id)
	leader.ProposeAsync([]byte("b"))
	eventually(t, "n4 has the longer log", func() bool { return n4.raft.LastIndex() > behind.raft.LastIndex() })
	c.stop(leader.id)
	c.network.heal(behind.id)
	c.restart(away.id)
	c.propose("c")
	c.agree()
}

// The library waits twice as long after each failed request, up to ten seconds.
func TestMemberThatRefusedForAWhileGetsTheLogAtOnce(t *testing.T) {
	bubble.Run(t, testMemberThatRefusedForAWhileGetsTheLogAtOnce)
}

func testMemberThatRefusedForAWhileGetsTheLogAtOnce(t *testing.T) {
	c := newCluster(t, logstore.WAL, 3, func(cfg *Config) { cfg.AwaitJoinOnly = cfg.NodeID == "n4" })
	c.propose("a")
	n4 := c.join("n4")
	if err := c.leader().AddMember(testContext(t), n4.id, n4.address); err != nil {
		t.Fatal(err)
	}
	time.Sleep(22 * time.Second)
	n4.JoinOnly(tidemark.ClusterID{})
	accepts := time.Now()
	eventually(t, "n4 gets the log", func() bool { return n4.machine.Applied().Index > 0 })
	if took := time.Since(accepts); took > 2*time.Second {
		t.Errorf("the leader waited for %s", took)
	}
}
