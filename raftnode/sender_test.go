package raftnode

import (
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"tidemark/raftnode/logstore"
	"tidemark/testbed/bubble"
)

// countingLog makes each request take as long as one to a distant member.
type countingLog struct {
	raft.LogStore
	appends *atomic.Int64
}

func (l countingLog) StoreLogs(entries []*raft.Log) error {
	l.appends.Add(1)
	time.Sleep(50 * time.Millisecond) // in virtual time
	return l.LogStore.StoreLogs(entries)
}

// Each request costs a round trip, so their number decides whether a distant member gains on the leader.
func TestSmallEntriesReachAMemberInFewRequests(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		const entries = 12 * maxAppendEntries
		c := newCluster(t, logstore.WAL, 3, nil)
		away := c.followers(c.leader())[0].id
		c.stop(away)
		for i := range entries {
			c.propose(fmt.Sprint(i))
		}
		var appends atomic.Int64
		c.tune = func(cfg *Config) {
			cfg.wrapLog = func(log raft.LogStore) raft.LogStore { return countingLog{log, &appends} }
		}
		c.restart(away)
		if got := c.agree(); len(got) != entries || appends.Load() > 6 {
			t.Errorf("%d commands arrived in %d requests", len(got), appends.Load())
		}
	})
}

func TestAMemberThatIsFarForAMomentRefusesNoWrite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := replication{self: "n1"}
		voters := []raft.Server{{ID: "n1"}, {ID: "n2"}, {ID: "n3"}}
		r.record("n2", 1, fmt.Errorf("is down"))
		r.recordFar("n3", 1, true, farPatience)
		if err := r.majorityNear(voters, 1); err != nil {
			t.Errorf("at once: %v", err)
		}
		time.Sleep(farPatience) // in virtual time
		r.recordFar("n3", 1, true, farPatience)
		if r.majorityNear(voters, 1) == nil {
			t.Error("writes still wait for a member that stays far behind")
		}
	})
}
