package raftnode

import (
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/logstore"
	"tidemark/raftnode/peer"
	"tidemark/testbed/bubble"
)

// replaceMember removes n4, and adds another node with the same id and an empty disk.
func replaceMember(t *testing.T, c *testCluster, joined *testNode) {
	t.Helper()
	if c.leader() == joined {
		c.lead("n1")
	}
	if err := c.leader().RemoveMember(testContext(t), "n4"); err != nil {
		t.Fatal(err)
	}
	if err := c.leader().RemoveMember(testContext(t), "n4"); !errors.Is(err, tidemark.ErrMemberNotFound) {
		t.Fatal(err)
	}
	c.stop("n4")
	delete(c.nodes, "n4")
	c.agree()
	again := c.join("n4")
	if err := c.leader().AddMember(testContext(t), "n4", again.address); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the new n4 is promoted", func() bool { return c.leader().PromoteMember(testContext(t), "n4") == nil })
	for _, node := range c.followers(again) {
		eventually(t, node.id+" talks to the new n4", func() bool {
			_, err := node.peers.askInfo(testContext(t), "n4", again.address)
			return err == nil
		})
	}
}

func TestMembersJoinAndLeave(t *testing.T) {
	bothLogStores(t, func(t *testing.T, kind logstore.Kind) {
		c := newCluster(t, kind, 3, func(cfg *Config) { cfg.TrailingTime, cfg.TrailingBytes = time.Nanosecond, 1 })
		for range 100 {
			c.propose("x")
		}
		leader := c.leader()
		if _, _, err := leader.TakeSnapshot(testContext(t)); err != nil {
			t.Fatal(err)
		}
		joined := c.join("n4")
		if err := joined.Ready(); !errors.Is(err, tidemark.ErrNoLeader) {
			t.Fatalf("a node that waits to be added is ready: %v", err)
		}
		if err := leader.AddMember(testContext(t), "n4", joined.address); err != nil {
			t.Fatal(err)
		}
		if err := leader.AddMember(testContext(t), "n4", joined.address); err != nil {
			t.Fatalf("adding it twice: %v", err)
		}
		if err := leader.AddMember(testContext(t), "n4", "127.0.0.1:1"); !errors.Is(err, tidemark.ErrMemberExists) {
			t.Fatalf("adding its id with another address: %v", err)
		}
		if err := leader.AddMember(testContext(t), "n5", joined.address); !errors.Is(err, tidemark.ErrMemberExists) {
			t.Fatalf("adding its address with another id: %v", err)
		}
		if server, _ := membership.Find(leader.members.configuration(), "n4"); server.Suffrage == 0 {
			t.Fatal("a new member votes at once")
		}
		c.agree()
		eventually(t, "n4 is ready", func() bool { return joined.Ready() == nil })
		eventually(t, "n4 is promoted", func() bool { return c.leader().PromoteMember(testContext(t), "n4") == nil })
		for _, node := range c.followers(joined) {
			eventually(t, node.id+" has met n4", func() bool {
				_, ok := node.registry.Known("n4")
				return ok
			})
		}
		if n := len(membership.Voters(c.leader().members.configuration())); n != 4 {
			t.Fatalf("%d voters, want 4", n)
		}
		c.propose("y")
		replaceMember(t, c, joined)
		c.propose("z")
		c.agree()
	})
}

// A node that returns under its id without its data is refused, and its error says what to do.
func TestEmptyNodeUnderAKnownIDIsRefused(t *testing.T) {
	bubble.Run(t, testEmptyNodeUnderAKnownIDIsRefused)
}

func testEmptyNodeUnderAKnownIDIsRefused(t *testing.T) {
	c := newCluster(t, logstore.WAL, 3, nil)
	c.fill("a", 10)
	c.agree()
	lost := c.followers(c.leader())[0]
	c.stop(lost.id)
	if err := os.RemoveAll(lost.dir); err != nil {
		t.Fatal(err)
	}
	lost.machine = newFakeMachine()
	c.restart(lost.id)
	var err error
	select {
	case err = <-lost.fatals:
	case <-time.After(testTimeout):
		t.Fatal("it was not told")
	}
	if !strings.Contains(err.Error(), "tidemark member remove "+lost.id) || !strings.Contains(err.Error(), "--join") {
		t.Errorf("it was told %q", err)
	}
	c.propose("b") // the other two continue
	for len(lost.fatals) > 0 {
		<-lost.fatals
	}
	c.stop(lost.id)
	for len(lost.fatals) > 0 {
		<-lost.fatals
	}
	// The advice works.
	if err := c.leader().RemoveMember(testContext(t), lost.id); err != nil {
		t.Fatal(err)
	}
	if err := os.RemoveAll(lost.dir); err != nil {
		t.Fatal(err)
	}
	fresh := c.join(lost.id)
	if err := c.leader().AddMember(testContext(t), lost.id, fresh.address); err != nil {
		t.Fatal(err)
	}
	eventually(t, "it is promoted", func() bool { return c.leader().PromoteMember(testContext(t), lost.id) == nil })
	c.agree()
}

func TestChangesThatEndangerTheQuorumAreRefused(t *testing.T) {
	bubble.Run(t, testChangesThatEndangerTheQuorumAreRefused)
}

func testChangesThatEndangerTheQuorumAreRefused(t *testing.T) {
	c := newCluster(t, logstore.WAL, 3, nil)
	c.propose("a")
	leader := c.leader()
	followers := c.followers(leader)
	c.stop(followers[0].id)
	// Two of three are alive. Removing the live follower would leave one of two.
	if err := leader.RemoveMember(testContext(t), followers[1].id); !errors.Is(err, tidemark.ErrMembershipUnsafe) {
		t.Fatalf("removing a living voter beside a dead one: %v", err)
	}
	// A new voter that is alive makes three of four, which is allowed. One that is down again is
	// not ready.
	joined := c.join("n4")
	if err := leader.AddMember(testContext(t), "n4", joined.address); err != nil {
		t.Fatal(err)
	}
	c.agree()
	c.stop("n4")
	if err := leader.PromoteMember(testContext(t), "n4"); !errors.Is(err, tidemark.ErrMemberNotReady) {
		t.Fatalf("promoting a member that is gone: %v", err)
	}
	if err := leader.PromoteMember(testContext(t), "n9"); !errors.Is(err, tidemark.ErrMemberNotFound) {
		t.Fatal(err)
	}
	if err := leader.RemoveMember(testContext(t), "n4"); err != nil {
		t.Fatalf("removing a dead member that does not vote: %v", err)
	}
	// Removing the dead voter leaves two of two.
	if err := leader.RemoveMember(testContext(t), followers[0].id); err != nil {
		t.Fatalf("removing the dead voter: %v", err)
	}
	c.propose("b")
	delete(c.nodes, "n4")
}

func TestTheLastVoterStays(t *testing.T) { bubble.Run(t, testTheLastVoterStays) }

func testTheLastVoterStays(t *testing.T) {
	c := newCluster(t, logstore.WAL, 1, nil)
	c.propose("a")
	if err := c.leader().RemoveMember(testContext(t), "n1"); !errors.Is(err, tidemark.ErrMembershipUnsafe) {
		t.Fatal(err)
	}
}

func TestMemberThatLagsIsNotPromoted(t *testing.T) { bubble.Run(t, testMemberThatLagsIsNotPromoted) }

func testMemberThatLagsIsNotPromoted(t *testing.T) {
	c := newCluster(t, logstore.WAL, 1, func(cfg *Config) { cfg.PromoteMaxLag = 10 })
	for range 20 {
		c.propose("a")
	}
	joined := c.join("n2")
	var apply gate
	joined.machine.mu.Lock()
	joined.machine.beforeApply = apply.pass
	joined.machine.mu.Unlock()
	apply.close()
	defer apply.open()
	leader := c.leader()
	if err := leader.AddMember(testContext(t), "n2", joined.address); err != nil {
		t.Fatal(err)
	}
	eventually(t, "n2 answers", func() bool {
		_, ok := leader.peers.survey(testContext(t), leader.members.configuration())["n2"]
		return ok
	})
	if err := leader.PromoteMember(testContext(t), "n2"); !errors.Is(err, tidemark.ErrMemberNotReady) {
		t.Fatalf("promoting a member that has applied nothing: %v", err)
	}
	apply.open()
	c.agree()
	if err := leader.PromoteMember(testContext(t), "n2"); err != nil {
		t.Fatal(err)
	}
}

func TestOnlyTheLeaderChangesMembers(t *testing.T) { bubble.Run(t, testOnlyTheLeaderChangesMembers) }

func testOnlyTheLeaderChangesMembers(t *testing.T) {
	c := newCluster(t, logstore.WAL, 3, nil)
	follower := c.followers(c.leader())[0]
	for name, err := range map[string]error{
		"add":     follower.AddMember(testContext(t), "n4", "x:1"),
		"remove":  follower.RemoveMember(testContext(t), "n1"),
		"promote": follower.PromoteMember(testContext(t), "n1"),
	} {
		if !errors.Is(err, tidemark.ErrNotLeader) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if _, err := follower.TransferLeadership(testContext(t), ""); !errors.Is(err, tidemark.ErrNotLeader) {
		t.Error(err)
	}
	if err := c.leader().AddMember(testContext(t), "", "x:1"); !errors.Is(err, tidemark.ErrInvalid) {
		t.Error(err)
	}
	if err := c.leader().AddMember(testContext(t), "n4", ""); !errors.Is(err, tidemark.ErrInvalid) {
		t.Error(err)
	}
}

func TestLeaderThatLeavesHandsOverFirst(t *testing.T) {
	bubble.Run(t, testLeaderThatLeavesHandsOverFirst)
}

func testLeaderThatLeavesHandsOverFirst(t *testing.T) {
	c := newCluster(t, logstore.WAL, 3, nil)
	c.propose("a")
	old := c.leader()
	if err := old.RemoveMember(testContext(t), old.id); !errors.Is(err, tidemark.ErrNotLeader) {
		t.Fatal(err)
	}
	next := c.leader()
	if next == old {
		t.Fatal("it still leads")
	}
	if err := next.RemoveMember(testContext(t), old.id); err != nil {
		t.Fatal(err)
	}
	eventually(t, "it notices that it was removed", func() bool { return old.Ready() != nil })
	c.stop(old.id)
	c.propose("b")
	c.agree()
}

// A node that was away while a member was added lets that member connect. Otherwise it could never
// receive the change if that member leads.
func TestNodeThatWasAwayLearnsOfNewMembers(t *testing.T) {
	bubble.Run(t, testNodeThatWasAwayLearnsOfNewMembers)
}

func testNodeThatWasAwayLearnsOfNewMembers(t *testing.T) {
	c := newCluster(t, logstore.WAL, 3, nil)
	c.propose("a")
	away := c.followers(c.leader())[0]
	c.stop(away.id)
	joined := c.join("n4")
	if err := c.leader().AddMember(testContext(t), "n4", joined.address); err != nil {
		t.Fatal(err)
	}
	eventually(t, "n4 is promoted", func() bool { return c.leader().PromoteMember(testContext(t), "n4") == nil })
	before := c.leader()
	if _, err := before.TransferLeadership(testContext(t), "n4"); err != nil {
		t.Fatal(err)
	}
	// The former leader keeps trying for a while to bring it up to date.
	c.network.separate(before.id, away.id)
	c.restart(away.id)
	c.propose("b")
	c.agree()
}

// A member that left and returned properly does not end because a peer has not heard of it yet.
func TestRejoinedNodeOutlivesAPeerThatMissedIt(t *testing.T) {
	for name, applies := range map[string]bool{"as a voter": true, "before it has applied anything": false} {
		t.Run(name, func(t *testing.T) {
			bubble.Run(t, func(t *testing.T) { testRejoinedNodeOutlivesAPeerThatMissedIt(t, applies) })
		})
	}
}

func testRejoinedNodeOutlivesAPeerThatMissedIt(t *testing.T, applies bool) {
	c := newCluster(t, logstore.WAL, 4, nil)
	c.fill("a", 10)
	c.agree()
	followers := c.followers(c.leader())
	away, gone := followers[0], followers[1]
	eventually(t, "the two have met", func() bool {
		_, ok := away.registry.Known(gone.id)
		return ok
	})
	c.stop(away.id)
	eventually(t, gone.id+" is removed", func() bool { return c.leader().RemoveMember(testContext(t), gone.id) == nil })
	c.stop(gone.id)
	if err := os.RemoveAll(gone.dir); err != nil {
		t.Fatal(err)
	}
	gone.machine = newFakeMachine()
	again := c.join(gone.id)
	var store gate
	defer store.open()
	if !applies {
		store.close()
		again.machine.mu.Lock()
		again.machine.beforeApply = store.pass
		again.machine.mu.Unlock()
	}
	if err := c.leader().AddMember(testContext(t), again.id, again.address); err != nil {
		t.Fatal(err)
	}
	eventually(t, "it has the log", func() bool { return again.raft.LastIndex() >= c.leader().raft.LastIndex() })
	if applies {
		eventually(t, "it is promoted", func() bool { return c.leader().PromoteMember(testContext(t), again.id) == nil })
		c.agree()
	}
	// The peer that was away refuses it until it has the removal.
	var disk gate
	c.tune = func(cfg *Config) { cfg.wrapLog = func(l raft.LogStore) raft.LogStore { return pausedLog{l, &disk} } }
	disk.close()
	defer disk.open()
	// It would also believe any member that it asks, and the new one itself while it knows no leader.
	for id := range c.nodes {
		c.network.block(away.id, id)
	}
	c.network.block(again.id, away.id)
	c.restart(away.id)
	eventually(t, "the peer follows the leader", func() bool {
		_, leader := away.raft.LeaderWithID()
		return leader != ""
	})
	c.network.unblock(again.id, away.id)
	eventually(t, "it is refused", func() bool {
		_, err := again.peers.askInfo(testContext(t), away.id, away.address)
		return err != nil && counterValue(t, away.metrics.refusals.WithLabelValues("dialer_changed")) > 0
	})
	for id := range c.nodes {
		c.network.unblock(away.id, id)
	}
	disk.open()
	store.open()
	c.agree()
	eventually(t, "they talk", func() bool {
		_, err := again.peers.askInfo(testContext(t), away.id, away.address)
		return err == nil
	})
	c.propose("b")
	c.agree()
}

// A peer that was away while a member left and returned learns of both by a snapshot. It then
// accepts the member: these two may be the only ones left one day.
func TestRejoinedNodeIsKnownToAPeerThatGetsASnapshot(t *testing.T) {
	bubble.Run(t, testRejoinedNodeIsKnownToAPeerThatGetsASnapshot)
}

func testRejoinedNodeIsKnownToAPeerThatGetsASnapshot(t *testing.T) {
	c := newCluster(t, logstore.WAL, 4, func(cfg *Config) { cfg.TrailingTime, cfg.TrailingBytes = time.Nanosecond, 1 })
	c.fill("a", 10)
	c.agree()
	followers := c.followers(c.leader())
	away, gone := followers[0], followers[1]
	eventually(t, "the two have met", func() bool {
		_, ok := away.registry.Known(gone.id)
		return ok
	})
	c.stop(away.id)
	eventually(t, gone.id+" is removed", func() bool { return c.leader().RemoveMember(testContext(t), gone.id) == nil })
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
	for range 100 {
		c.propose("x")
	}
	leader := c.leader()
	if _, _, err := leader.TakeSnapshot(testContext(t)); err != nil {
		t.Fatal(err)
	}
	c.restart(away.id)
	c.agree()
	eventually(t, "it installs a snapshot", func() bool { return counterValue(t, away.metrics.snapshotsInstalled) > 0 })
	eventually(t, "they talk", func() bool {
		_, err := again.peers.askInfo(testContext(t), away.id, away.address)
		return err == nil
	})
}

// A member that lags behind does not make the others accept a member again that they have seen
// leave.
func TestMembersAreLearnedFromThoseThatAreAhead(t *testing.T) {
	t.Parallel()
	machine := newFakeMachine()
	machine.state.Applied.Index = 10
	v := &memberView{logged: raft.Configuration{Servers: []raft.Server{{ID: "n1"}, {ID: "n2"}}}}
	v.update(map[string]peer.Info{
		"n1": {AppliedIndex: 9, Members: []peer.Member{{ID: "gone"}}},
		"n2": {AppliedIndex: 10, Members: []peer.Member{{ID: "new"}}},
	}, machine)
	if v.contains("gone") || !v.contains("new") || !v.contains("n1") {
		t.Fatalf("gone, new, n1: %v, %v, %v; want false, true, true", v.contains("gone"), v.contains("new"), v.contains("n1"))
	}
}

// A removal is completed after a crash between its two halves: the state machine has it, and the
// registry still knows the member.
func TestCrashedRemovalIsCompletedAtStart(t *testing.T) {
	bubble.Run(t, testCrashedRemovalIsCompletedAtStart)
}

func testCrashedRemovalIsCompletedAtStart(t *testing.T) {
	c := newCluster(t, logstore.WAL, 3, nil)
	c.fill("a", 10)
	c.agree()
	followers := c.followers(c.leader())
	node, other := followers[0], followers[1]
	eventually(t, "the two have met", func() bool {
		_, ok := node.registry.Known(other.id)
		return ok
	})
	if err := node.registry.Remember("gone", peer.DirectoryState{Incarnation: "its old directory"}); err != nil {
		t.Fatal(err)
	}
	c.stop(node.id)
	c.restart(node.id)
	if _, known := node.registry.Known("gone"); known {
		t.Error("it knows a node that is no member")
	}
	if _, known := node.registry.Known(other.id); !known {
		t.Error("it forgot a member")
	}
}
