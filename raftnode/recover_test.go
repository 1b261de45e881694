package raftnode

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"tidemark"
	"tidemark/internal/raftlog"
	"tidemark/raftnode/logstore"
	"tidemark/raftnode/peer"
	"tidemark/testbed/bubble"
)

func TestRecoverOneOfADeadMajority(t *testing.T) {
	bothLogStores(t, func(t *testing.T, kind logstore.Kind) {
		c := newCluster(t, kind, 3, nil)
		c.fill("a", 50)
		want := c.agree()
		survivor := c.followers(c.leader())[0]
		for id := range c.nodes {
			c.stop(id)
		}
		survivor.machine.crash() // nothing was ever synced: everything comes from the log
		peers := []Peer{{ID: survivor.id, Address: survivor.address}}
		if err := Recover(c.config(survivor), peers); err != nil {
			t.Fatal(err)
		}
		if err := Recover(c.config(survivor), peers); err != nil {
			t.Fatalf("recovering twice: %v", err)
		}
		for id := range c.nodes {
			if id != survivor.id {
				delete(c.nodes, id)
			}
		}
		c.restart(survivor.id)
		c.propose("b")
		if got := c.agree(); !slices.Equal(got[:len(want)], want) || got[len(want)] != "b" {
			t.Fatalf("it holds %d commands, had %d", len(got), len(want))
		}
		// Others join, even with an old id and a new disk.
		joined := c.join("n9")
		reborn := c.join(map[bool]string{true: "n1", false: "n2"}[survivor.id != "n1"])
		for _, node := range []*testNode{joined, reborn} {
			if err := c.leader().AddMember(testContext(t), node.id, node.address); err != nil {
				t.Fatal(err)
			}
			eventually(t, node.id+" is promoted", func() bool { return c.leader().PromoteMember(testContext(t), node.id) == nil })
		}
		c.propose("c")
		c.agree()
		history := survivor.machine.Applied().History
		if history.Cluster != survivor.cluster.ID() || history.Epoch != 3 || joined.machine.Applied().History != history {
			t.Errorf("after two recoveries it is %v, and on a member that has joined %v", history, joined.machine.Applied().History)
		}
		c.stop(survivor.id)
		survivor.machine.crash()
		c.restart(survivor.id)
		c.propose("d")
		c.agree()
	})
}

// A member with data from before the recovery is refused: its log could win over what was written
// since.
func TestOldMemberAfterARecovery(t *testing.T) { bubble.Run(t, testOldMemberAfterARecovery) }

func testOldMemberAfterARecovery(t *testing.T) {
	c := newCluster(t, logstore.WAL, 3, nil)
	c.propose("a")
	c.agree()
	for _, id := range []string{"n1", "n2", "n3"} {
		c.stop(id)
	}
	n1, n2 := c.nodes["n1"], c.nodes["n2"]
	if err := Recover(c.config(n1), []Peer{{ID: "n1", Address: n1.address}, {ID: "n2", Address: n2.address, NonVoter: true}}); err != nil {
		t.Fatal(err)
	}
	c.restart("n2")
	c.restart("n1")
	ctx := testContext(t)
	eventually(t, "n1 leads alone", func() bool { _, err := n1.Propose(ctx, []byte("b")); return err == nil })
	_, err := n1.mux.Dial(ctx, peer.KindGRPC, "n2", n2.address)
	if refused, _ := errors.AsType[*peer.RefusedError](err); refused == nil || refused.Reason != peer.ReasonOtherCluster || !strings.Contains(refused.Detail, "epoch 2") {
		t.Errorf("n2 with its old data: %v", err)
	}
	if got := n2.machine.commands(); slices.Contains(got, "b") {
		t.Errorf("n2 was sent %v", got)
	}
}

func TestRecoverIsRefused(t *testing.T) { bubble.Run(t, testRecoverIsRefused) }

func testRecoverIsRefused(t *testing.T) {
	c := newCluster(t, logstore.WAL, 1, nil)
	c.propose("a")
	node := c.nodes["n1"]
	self := []Peer{{ID: "n1", Address: node.address}}
	if err := Recover(c.config(node), self); err == nil {
		t.Fatal("a running node was recovered")
	}
	c.stop("n1")
	for name, peers := range map[string][]Peer{
		"nobody":    nil,
		"others":    {{ID: "n2", Address: "a:1"}},
		"no voter":  {{ID: "n1", Address: "a:1", NonVoter: true}},
		"twice":     {{ID: "n1", Address: "a:1"}, {ID: "n1", Address: "a:2"}},
		"no vote":   {{ID: "n1", Address: "a:1", NonVoter: true}, {ID: "n2", Address: "a:2"}},
		"same port": {{ID: "n1", Address: "a:1"}, {ID: "n2", Address: "a:1"}},
	} {
		if err := Recover(c.config(node), peers); !errors.Is(err, tidemark.ErrMembershipUnsafe) && !errors.Is(err, tidemark.ErrInvalid) {
			t.Errorf("%s: %v", name, err)
		}
	}
	empty := c.add("n5", "127.0.0.1:1")
	if err := Recover(c.config(empty), []Peer{{ID: "n5", Address: "a:1"}}); err == nil {
		t.Error("a directory that does not exist was recovered")
	}
	dir, err := Claim(empty.dir, "n5", logstore.WAL)
	if err != nil {
		t.Fatal(err)
	}
	if err := dir.Close(); err != nil {
		t.Fatal(err)
	}
	if err := Recover(c.config(empty), []Peer{{ID: "n5", Address: "a:1"}}); err == nil {
		t.Error("an empty directory was recovered")
	}
	delete(c.nodes, "n5")
	c.restart("n1")
	c.propose("b")
}

var errInterrupted = errors.New("interrupted")

// interruptedMachine ends a recovery just before it stores the new members, or just after.
type interruptedMachine struct {
	*fakeMachine
	stores bool
}

func (m interruptedMachine) SetMembership(a raftlog.Applied) error {
	if m.stores {
		return errors.Join(m.fakeMachine.SetMembership(a), errInterrupted)
	}
	return errInterrupted
}

// interruptRecovery leaves a stopped node half recovered, and checks that it does not start.
func (c *testCluster) interruptRecovery(node *testNode, storesMembers bool) {
	c.t.Helper()
	cfg := c.config(node)
	cfg.Machine = interruptedMachine{node.machine, storesMembers}
	if err := Recover(cfg, []Peer{{ID: node.id, Address: node.address}}); !errors.Is(err, errInterrupted) {
		c.t.Fatalf("the recovery: %v", err)
	}
	node.machine.crash()
	cfg = c.config(node)
	cfg.Listener = c.listen(node.address)
	defer cfg.Listener.Close()
	started, err := Open(cfg)
	if err == nil {
		defer started.Shutdown(testContext(c.t))
	}
	if !errors.Is(err, ErrRecovering) {
		c.t.Fatalf("a start with the commands %v: %v", node.machine.commands(), err)
	}
}

// The node has applied an entry that its cluster has replaced by another. As a member it would differ for good.
func TestAHalfRecoveredNodeDoesNotReturnToItsCluster(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newCluster(t, logstore.WAL, 3, nil)
		c.propose("a")
		old := c.leader()
		c.network.isolate(old.id)
		if _, err := old.Propose(testContext(t), []byte("uncommitted")); !errors.Is(err, tidemark.ErrOutcomeUnknown) {
			t.Fatalf("a write without a majority: %v", err)
		}
		c.stop(old.id)
		c.propose("committed")
		c.interruptRecovery(old, false)
		c.interruptRecovery(old, true)

		for id := range c.nodes {
			if id != old.id {
				c.stop(id)
			}
		}
		c.recoverAlone(old)
		c.restart(old.id)
		c.propose("b")
		if got := c.agree(); !slices.Equal(got, []string{"a", "uncommitted", "b"}) {
			t.Errorf("the recovered node has %v", got)
		}
		if epoch := old.machine.Applied().History.Epoch; epoch != 2 {
			t.Errorf("three attempts have led to epoch %d, and a promoted standby gets 3", epoch)
		}
	})
}

func TestAHalfPromotedStandbyStartsOnlyAfterAnotherPromotion(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, far := withStandby(t)
		for id := range c.nodes {
			c.stop(id)
		}
		for _, storesMembers := range []bool{false, true} {
			c.interruptRecovery(far, storesMembers)
			if plan := c.planPromotion(far); !plan.Unfinished || len(plan.Silent) != len(siteVoters) {
				t.Errorf("the next attempt must try the old site again: %+v", plan)
			}
		}
		c.recoverAlone(far)
		c.restart("far")
		c.propose("b")
		if got := c.agree(); far.IsStandby() || !slices.Equal(got, []string{"a", "b"}) {
			t.Errorf("the promoted standby has %v", got)
		}
	})
}
