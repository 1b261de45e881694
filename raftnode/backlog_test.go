package raftnode

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"tidemark/raftnode/logstore"
	"tidemark/testbed/bubble"
)

// beyondRaftsQueue is more than the 128 batches that the library queues for the state machine.
const beyondRaftsQueue = 150

// stopApplying holds the state machine of a node until the gate opens or the test ends.
func stopApplying(t *testing.T, node *testNode) *gate {
	apply := new(gate)
	apply.close()
	t.Cleanup(apply.open)
	node.beforeApply(apply.pass)
	return apply
}

func (n *testNode) beforeApply(do func()) {
	n.machine.mu.Lock()
	defer n.machine.mu.Unlock()
	n.machine.beforeApply = do
}

// proposeEach makes n entries, which the followers are told of one by one.
func (c *testCluster) proposeEach(n int) {
	c.t.Helper()
	leader := c.leader()
	for i := range n {
		if _, err := leader.Propose(testContext(c.t), fmt.Append(nil, i)); err != nil {
			c.t.Fatal(err)
		}
	}
}

// restartBehind starts a node whose Open may wait for its replay. The channel gets the node when Open has returned.
func (c *testCluster) restartBehind(node *testNode) <-chan *Node {
	cfg, opened := c.config(node), make(chan *Node, 1)
	cfg.Listener = c.listen(node.address)
	go func() {
		n, err := Open(cfg)
		if err != nil {
			c.t.Errorf("start %s: %v", node.id, err)
		}
		opened <- n
	}()
	return opened
}

func recalls(cfg *Config) {
	cfg.Removes = func(entry []byte) bool { return bytes.Contains(entry, []byte("recall")) }
}

func TestAFollowerThatAppliesNothingStillCounts(t *testing.T) {
	bothLogStores(t, func(t *testing.T, kind logstore.Kind) {
		c := newCluster(t, kind, 3, nil)
		c.propose("a")
		c.agree()
		followers := c.followers(c.leader())
		apply := stopApplying(t, followers[0])
		c.stop(followers[1].id)
		c.proposeEach(beyondRaftsQueue)
		if followers[0].fsm.backlog() == 0 {
			t.Error("it reports no backlog")
		}
		apply.open()
		c.agree()
		eventually(t, "no backlog is reported", func() bool { return followers[0].fsm.backlog() == 0 })
	})
}

func TestAWinnerWithABacklogHandsOver(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newCluster(t, logstore.WAL, 3, nil)
		c.propose("a")
		c.agree()
		leader := c.leader()
		slow, fit := c.followers(leader)[0], c.followers(leader)[1]
		apply := stopApplying(t, slow)
		c.proposeEach(beyondRaftsQueue)
		c.network.isolate(fit.id)
		c.proposeEach(2) // only the slow node can win
		c.stop(leader.id)
		c.network.heal(fit.id)
		elapsed := stopwatch(t)
		eventually(t, "the fit node serves", func() bool {
			_, err := fit.Propose(testContext(t), []byte("b"))
			return err == nil
		})
		if elapsed() > 2*time.Second {
			t.Errorf("that took %v", elapsed())
		}
		apply.open()
		c.agree()
	})
}

func TestLeadershipDoesNotGoRoundWhileAllApplySlowly(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newCluster(t, logstore.WAL, 5, nil)
		c.propose("a")
		leader := c.leader()
		followers, term := c.followers(leader), leader.raft.CurrentTerm()
		for i, node := range followers {
			node.beforeApply(func() { time.Sleep(time.Duration(4-i) * 300 * time.Millisecond) })
		}
		c.proposeEach(15)
		c.stop(leader.id)
		c.propose("b")
		c.agree()
		if elections := c.leader().raft.CurrentTerm() - term; elections > 2 {
			t.Errorf("%d elections, want one and at most one transfer", elections)
		}
	})
}

func TestANodeThatReplaysVotesButServesNoClient(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newCluster(t, logstore.WAL, 3, recalls)
		c.proposeEach(beyondRaftsQueue)
		c.propose("recall")
		c.agree()
		leader := c.leader()
		crashed := c.followers(leader)[0]
		c.stop(crashed.id)
		crashed.machine.crash()
		apply := stopApplying(t, crashed)
		opened := c.restartBehind(crashed)
		c.stop(leader.id)
		c.propose("b")
		if synctest.Wait(); len(opened) > 0 {
			t.Error("the node has opened before its replay")
		}
		apply.open()
		crashed.Node = <-opened
		c.agree()
	})
}

func TestAReplayNeverLowersTheLastRemoval(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newCluster(t, logstore.WAL, 1, recalls)
		c.propose("recall early")
		c.proposeEach(2 * maxAppendEntries)
		c.propose("recall late")
		node, shown := c.nodes["n1"], c.agree()
		c.stop(node.id)
		node.machine.crash()

		// A crash in the second batch would leave the log as it is then.
		var logs Logs
		c.tune = func(cfg *Config) {
			recalls(cfg)
			open := cfg.OpenLogs
			cfg.OpenLogs = func(o logstore.Options) (_ Logs, err error) {
				logs, err = open(o)
				return logs, err
			}
		}
		var ends []uint64
		node.beforeApply(func() {
			plan, err := planReplay(logs, newFakeMachine().Applied())
			if ends = append(ends, plan.replayed.Index); err != nil {
				t.Error(err)
			}
		})
		c.restart(node.id)
		c.stop(node.id)
		if len(ends) < 3 || slices.Min(ends) != slices.Max(ends) || !slices.Equal(node.machine.commands(), shown) {
			t.Errorf("a crash in each batch would replay up to %v; %d of %d commands are back",
				ends, len(node.machine.commands()), len(shown))
		}
	})
}

// Raft reads each committed entry after its snapshot, and ends the process if one is missing.
func TestANodeMayCutWhatItHasReplayedAlone(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newCluster(t, logstore.WAL, 3, recalls)
		c.proposeEach(10)
		c.propose("recall")
		c.agree()
		alone := c.followers(c.leader())[0]
		c.stop(alone.id)
		alone.machine.crash()
		c.network.isolate(alone.id)
		c.restart(alone.id)
		_ = alone.EraseLog(testContext(t), alone.machine.Applied().Index) // the last segment may stay
		if first := alone.logs.FirstIndex(); first != alone.machine.Applied().Index {
			t.Fatalf("the log begins at %d", first)
		}
		c.network.heal(alone.id)
		c.propose("b")
		c.agree()
	})
}

func TestAMemberIsForgottenAtTheCommitAndNeverByAReplay(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newCluster(t, logstore.WAL, 3, nil)
		c.propose("a")
		c.agree()
		leader := c.leader()
		behind, gone := c.followers(leader)[0], c.followers(leader)[1]
		known := func() string {
			incarnation, _ := behind.registry.Known(gone.id)
			return incarnation
		}
		eventually(t, "the two have met", func() bool { return known() != "" })
		apply := stopApplying(t, behind)
		eventually(t, "it is removed", func() bool { return leader.RemoveMember(testContext(t), gone.id) == nil })
		eventually(t, "it is forgotten", func() bool { return known() == "" })
		c.stop(gone.id)
		if err := os.RemoveAll(gone.dir); err != nil {
			t.Fatal(err)
		}
		again := c.join(gone.id)
		if err := leader.AddMember(testContext(t), again.id, again.address); err != nil {
			t.Fatal(err)
		}
		eventually(t, "it meets the new directory", func() bool { return known() != "" })
		want := known()
		apply.open()
		c.agree()
		c.stop(again.id)
		c.stop(behind.id)
		behind.machine.crash()
		c.restart(behind.id)
		c.agree()
		if known() != want {
			t.Errorf("after the replay it knows the directory %q, want %q", known(), want)
		}
	})
}

func TestShutdownInABacklogLeavesAPrefix(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newCluster(t, logstore.WAL, 1, nil)
		c.proposeEach(beyondRaftsQueue)
		node, want := c.nodes["n1"], c.agree()
		c.stop(node.id)
		node.machine.crash()
		node.beforeApply(func() { time.Sleep(time.Second) })
		for starts := 1; len(node.machine.commands()) < len(want); starts++ {
			before := node.machine.Applied().Index
			c.restart(node.id)
			eventually(t, "it applies", func() bool { return node.machine.Applied().Index > before })
			c.stop(node.id)
			got := node.machine.commands()
			if !slices.Equal(got, want[:len(got)]) || (starts == 1 && len(got) == len(want)) {
				t.Fatalf("after %d starts, %d of %d commands are applied: %v", starts, len(got), len(want), got)
			}
		}
	})
}
