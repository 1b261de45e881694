package raftnode

import (
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-metrics"
	"github.com/hashicorp/raft"

	"tidemark/raftnode/logstore"
	"tidemark/testbed/bubble"
)

// dispatchHooks run on the leader's main loop, after the next entry that it stores and passes to replication. The
// library's metrics are the only calls that it makes there.
type dispatchHooks struct {
	metrics.BlackholeSink
	armed atomic.Bool
	after func()
}

func (h *dispatchHooks) AddSampleWithLabels(key []string, _ float32, _ []metrics.Label) {
	if slices.Contains(key, "dispatchLog") && h.armed.CompareAndSwap(true, false) {
		h.after()
	}
}

// Trap 22. The library's metrics belong to the process, so the tests run alone.
func TestAPromotionCommitsIfTheMemberAnswersBeforeItCounts(t *testing.T) {
	promoteInTheGap(t, false)
}

// The proposer sends no single command while an entry is in flight, and that entry waits for the new voter too.
func TestAPromotionCommitsBehindAnEntryInFlight(t *testing.T) {
	promoteInTheGap(t, true)
}

// promoteInTheGap promotes a member that the majority needs, and whose answer comes before the leader counts it.
func promoteInTheGap(t *testing.T, inFlight bool) {
	hooks := &dispatchHooks{}
	if _, err := metrics.NewGlobal(&metrics.Config{FilterDefault: true, TimerGranularity: time.Second}, hooks); err != nil {
		t.Fatal(err)
	}
	defer metrics.Shutdown()
	bubble.RunAlone(t, func(t *testing.T) {
		c := newCluster(t, logstore.WAL, 2, nil)
		joined, leader := c.join("n3"), c.leader()
		other := c.followers(leader)[0]
		if other == joined {
			other = c.followers(leader)[1]
		}
		if err := leader.AddMember(testContext(t), joined.id, joined.address); err != nil {
			t.Fatal(err)
		}
		c.agree()
		hooks.after = func() { time.Sleep(50 * time.Millisecond) }
		promote := func(timeout time.Duration) raft.IndexFuture {
			c.network.isolate(other.id) // after the checks, so the majority needs the new voter
			if inFlight {
				leader.ProposeAsync(leader.cfg.Noop)
				synctest.Wait()
			}
			hooks.armed.Store(true)
			return leader.raft.AddVoter(raft.ServerID(joined.id), raft.ServerAddress(joined.address), 0, timeout)
		}
		if err := leader.changes.reconfigure(testContext(t), "promote", promote); err != nil {
			t.Fatal(err)
		}
		if hooks.armed.Load() {
			t.Error("the library has not called the hooks")
		}
		c.propose("a")
	})
}
