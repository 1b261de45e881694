package raftnode

import (
	"context"
	"errors"
	"testing"
	"time"

	"tidemark"
	"tidemark/testbed/bubble"
)

// No membership change is decided on while Raft may still accept an earlier one whose caller has
// gone. The two together could leave no quorum, although each by itself does not.
func TestChangeWaitsForOneThatIsNotAnswered(t *testing.T) {
	bubble.Run(t, testChangeWaitsForOneThatIsNotAnswered)
}

func testChangeWaitsForOneThatIsNotAnswered(t *testing.T) {
	c, gates := gatedCluster(t, 3)
	leader := c.leader()
	gates[leader.id].close()
	ctx, cancel := context.WithCancel(testContext(t))
	gone := make(chan error, 1)
	go func() { gone <- leader.AddMember(ctx, "n4", "127.0.0.1:1") }()
	eventually(t, "the change is being written", func() bool { return gates[leader.id].waiting() > 0 })
	cancel()
	if err := <-gone; !errors.Is(err, tidemark.ErrOutcomeUnknown) {
		t.Errorf("a change whose caller has gone ended with %v", err)
	}
	short, cancel := context.WithTimeout(testContext(t), 20*time.Millisecond)
	defer cancel()
	err := leader.changes.change(short, func() error {
		t.Error("the next change was decided on before the one before was answered")
		return nil
	})
	if !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("the next change ended with %v", err)
	}
	gates[leader.id].open()
	eventually(t, "a change is decided on", func() bool {
		return c.leader().changes.change(testContext(t), func() error { return nil }) == nil
	})
}
