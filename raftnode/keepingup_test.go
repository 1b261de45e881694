package raftnode

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/testbed/bubble"
)

func TestVoterThatIsFarBehindCountsForNothing(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newSlowCluster(t, 3, func(cfg *Config) { cfg.TrailingTime = time.Hour })
		leader := c.leader()
		lagging, sound := c.followers(leader)[0], c.followers(leader)[1]
		c.slowDown(lagging, linkRate)
		c.store(250, 4000)
		c.store(250, 4000)
		time.Sleep(7 * time.Second)
		if err := lagging.Ready(); !errors.Is(err, tidemark.ErrNotCaughtUp) {
			t.Errorf("it is %s behind, and says: %v", lagging.Staleness(), err)
		}
		for _, m := range sound.Status(testContext(t)).Members {
			if (m.Behind != "") != (m.ID == lagging.id) {
				t.Errorf("%s lags, and the status has %+v", lagging.id, m)
			}
		}
		if err := leader.RemoveMember(testContext(t), sound.id); !errors.Is(err, tidemark.ErrMembershipUnsafe) {
			t.Fatalf("removing the other follower: %v", err)
		}
		_, err := leader.TransferLeadership(testContext(t), lagging.id)
		if !errors.Is(err, tidemark.ErrMemberNotReady) || !strings.Contains(err.Error(), "does not keep up") {
			t.Errorf("transferring leadership to it: %v", err)
		}
		c.stop(sound.id)
		refusesAtOnce(t, leader, lagging.id+" is still catching up")
		c.allKeepUp()
	})
}

func TestMemberThatIsFarBehindIsNotPromoted(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newSlowCluster(t, 1, func(cfg *Config) { cfg.TrailingTime = time.Hour })
		leader, joined := c.leader(), c.join("new")
		if err := leader.AddMember(testContext(t), joined.id, joined.address); err != nil {
			t.Fatal(err)
		}
		c.allKeepUp()
		c.slowDown(joined, linkRate)
		c.store(400, 4000)
		time.Sleep(7 * time.Second)
		if err := leader.PromoteMember(testContext(t), joined.id); !errors.Is(err, tidemark.ErrMemberNotReady) {
			t.Fatalf("it is %s behind: %v", joined.Staleness(), err)
		}
		c.allKeepUp()
		if err := leader.PromoteMember(testContext(t), joined.id); err != nil {
			t.Error(err)
		}
	})
}

// staysReady fails if a node is not ready at any moment of a time.
func (c *slowCluster) staysReady(duration time.Duration) {
	c.t.Helper()
	for until := time.Now().Add(duration); time.Now().Before(until); time.Sleep(50 * time.Millisecond) {
		for _, node := range c.followers(nil) {
			if err := node.Ready(); err != nil {
				c.t.Fatalf("%s is not ready: %v", node.id, err)
			}
		}
	}
}

func slowApply(node *testNode, delay time.Duration) {
	node.machine.mu.Lock()
	defer node.machine.mu.Unlock()
	node.machine.beforeApply = func() { time.Sleep(delay) }
}

func TestFollowerThatIsBusyForSecondsStaysReady(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newSlowCluster(t, 3, nil)
		busy := c.followers(c.leader())[0]
		slowApply(busy, 3*time.Second)
		for range 4 {
			c.propose("heavy")
			c.staysReady(3 * time.Second)
		}
	})
}

func TestNodesStayReadyWhileAllAreBusy(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		// The steps keep the watchdog from taking a long entry for a standstill.
		c := newSlowCluster(t, 3, func(cfg *Config) { cfg.Steps = func() uint64 { return uint64(time.Now().Unix()) } })
		leader := c.leader()
		for _, node := range c.nodes {
			slowApply(node, 8*time.Second)
		}
		leader.ProposeAsync([]byte("heavy"))
		c.staysReady(10 * time.Second)
	})
}

func TestDistantNodesKeepUp(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		links := newLossyLinks(1)
		c := newSlowCluster(t, 5, func(cfg *Config) { links.attach(cfg) })
		leader := c.leader()
		links.delayUpTo(600 * time.Millisecond)
		stop := load(t, c.followers(nil), 100, 50*time.Millisecond)
		c.staysReady(15 * time.Second)
		stop()
		if _, err := leader.TransferLeadership(testContext(t), ""); err != nil {
			t.Error(err)
		}
	})
}

// refusesAtOnce gives the leader a second to notice that a member has failed, and then proposes "refused".
func refusesAtOnce(t *testing.T, leader *testNode, reason string) {
	t.Helper()
	time.Sleep(time.Second)
	ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
	defer cancel()
	_, err := leader.Propose(ctx, []byte("refused"))
	if !errors.Is(err, tidemark.ErrNoLeader) || !strings.Contains(err.Error(), reason) {
		t.Errorf("got %v, want a refusal because %s", err, reason)
	}
}

func TestWritesAreRefusedWhileTheMajorityNeedsASnapshot(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newSlowCluster(t, 3, func(cfg *Config) { cfg.TrailingBytes = 64 << 10 })
		leader := c.leader()
		installing, other := c.followers(leader)[0], c.followers(leader)[1]
		c.stop(installing.id)
		c.store(5, storeBytes/10)
		c.awaitCut(6)
		c.slowDown(installing, linkRate)
		c.awaitTransfer(c.restart(installing.id), 1)
		c.stop(other.id)
		refusesAtOnce(t, leader, installing.id+" needs a snapshot")
		c.allKeepUp()
		c.propose("later")
		if slices.Contains(c.agree(), "refused") {
			t.Error("the refused command was applied")
		}
	})
}

func TestQueuedWritesAreRefusedWhenCommitsStall(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, leader, followers := newRefusingCluster(t, 3)
		c.refuse(followers...)
		for range leader.cfg.MaxInFlightEntries {
			leader.ProposeAsync(make([]byte, 400<<10))
		}
		pipeline := leader.NewPipeline()
		_, err := pipeline.ProposeAsync(make([]byte, 400<<10)).Wait(testContext(t))
		if !errors.Is(err, tidemark.ErrNoLeader) || errors.Is(err, tidemark.ErrOutcomeUnknown) {
			t.Fatalf("the queued command: %v", err)
		}
		if _, err := leader.Propose(testContext(t), []byte("new")); !errors.Is(err, tidemark.ErrNoLeader) {
			t.Errorf("a new command: %v", err)
		}
		c.refusing.Clear()
		c.allReady()
		if _, err := pipeline.ProposeAsync([]byte("overtakes")).Wait(testContext(t)); err == nil {
			t.Error("the pipeline continues after a refused command")
		}
		if _, err := leader.Propose(testContext(t), []byte("later")); err != nil {
			t.Errorf("after the stall: %v", err)
		}
	})
}
