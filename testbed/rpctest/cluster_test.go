package rpctest

import (
	"testing"

	"tidemark/testbed/bubble"
)

// A node that still names the former leader would forward a test's next write there, and be refused.
func TestWaitReadyWaitsUntilAllKnowTheNewLeader(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := Start(t, 3, Options{})
		former, followers := c.Leader(), c.Followers()
		next, late := followers[0], followers[1]
		late.Isolate()
		if _, err := former.Raft.TransferLeadership(t.Context(), next.ID); err != nil {
			t.Fatal(err)
		}
		late.Heal()
		c.WaitReady()
		if leader, _ := late.Raft.Leader(); leader.ID != next.ID {
			t.Errorf("%s names %q, and %s leads", late.ID, leader.ID, next.ID)
		}
	})
}
