package raftnode

import (
	"context"
	"errors"
	"testing"
	"time"

	"tidemark"
	"tidemark/internal/raftlog"
	"tidemark/raftnode/logstore"
	"tidemark/testbed/bubble"
)

func TestTransferLeadership(t *testing.T) { bubble.Run(t, testTransferLeadership) }

func testTransferLeadership(t *testing.T) {
	// A transfer may take as long as an election. Each must succeed at once, also on a busy machine.
	c := newCluster(t, logstore.WAL, 3, func(cfg *Config) { cfg.ElectionTimeout = 5 * time.Second })
	c.propose("a")
	for range 3 {
		leader := c.leader()
		want := c.followers(leader)[0].id
		got, err := leader.TransferLeadership(testContext(t), want)
		if err != nil || got != want {
			t.Fatalf("leadership went to %q instead of %s: %v", got, want, err)
		}
		c.propose("b")
	}
	leader := c.leader()
	if got, err := leader.TransferLeadership(testContext(t), leader.id); err != nil || got != leader.id {
		t.Fatal(got, err)
	}
	if _, err := leader.TransferLeadership(testContext(t), "n9"); !errors.Is(err, tidemark.ErrMemberNotFound) {
		t.Fatal(err)
	}
}

// A transfer to a node that is down fails, and the leader continues.
func TestFailedTransferLeavesTheLeader(t *testing.T) {
	bubble.Run(t, testFailedTransferLeavesTheLeader)
}

func testFailedTransferLeavesTheLeader(t *testing.T) {
	c := newCluster(t, logstore.WAL, 3, nil)
	c.propose("a")
	leader := c.leader()
	gone := c.followers(leader)[0]
	c.stop(gone.id)
	if _, err := leader.TransferLeadership(testContext(t), gone.id); !errors.Is(err, tidemark.ErrMemberNotReady) {
		t.Fatal(err)
	}
	if _, err := leader.Propose(testContext(t), []byte("b")); err != nil {
		t.Fatal(err)
	}
	// A transfer that hangs in the middle fails too, and leaves a leader behind.
	stuck := c.followers(leader)[0]
	ctx, cancel := context.WithTimeout(context.Background(), time.Millisecond)
	defer cancel()
	if _, err := leader.TransferLeadership(ctx, stuck.id); err == nil {
		t.Log("the transfer was faster than a millisecond")
	}
	c.propose("c")
	c.restart(gone.id)
	c.agree()
}

// Proposals that continue during transfers are applied or refused, in order.
func TestTransferKeepsTheOrderOfProposals(t *testing.T) {
	bubble.Run(t, testTransferKeepsTheOrderOfProposals)
}

func testTransferKeepsTheOrderOfProposals(t *testing.T) {
	c := newCluster(t, logstore.WAL, 3, nil)
	stop := make(chan struct{})
	done := make(chan struct{})
	go func() {
		defer close(done)
		for {
			select {
			case <-stop:
				return
			default:
			}
			leader := c.leader()
			pipe := leader.NewPipeline()
			var all []raftlog.Pending
			for range 50 {
				all = append(all, pipe.ProposeAsync([]byte("x")))
			}
			failed := false
			for _, p := range all {
				_, err := p.Wait(testContext(t))
				if failed && err == nil {
					t.Error("a proposal was applied behind one that was not")
				}
				failed = failed || err != nil && !errors.Is(err, tidemark.ErrOutcomeUnknown)
			}
		}
	}()
	for range 5 {
		if _, err := c.leader().TransferLeadership(testContext(t), ""); err != nil {
			t.Logf("transfer: %v", err)
		}
	}
	close(stop)
	<-done
	c.agree()
}

// A node that stops serves nobody meanwhile, so it must not go on waiting as the leader.
func TestTransferEndsWhenThisNodeIsElectedAgain(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newCluster(t, logstore.WAL, 3, nil)
		first := c.leader()
		handedOver := first.raft.CurrentTerm()
		c.lead(c.followers(first)[0].id)
		c.lead(first.id)
		began := time.Now()
		_, err := first.leadership.awaitSuccessor(testContext(t), handedOver)
		if took := time.Since(began); !errors.Is(err, tidemark.ErrMemberNotReady) || took > first.cfg.ElectionTimeout {
			t.Errorf("after %v: %v", took, err)
		}
	})
}
