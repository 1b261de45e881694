package raftnode

import (
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-metrics"

	"tidemark/internal/testbed/bubble"
	"tidemark/raftnode/logstore"
)

// dispatchHooks run on the leader's main loop, around the next entry that it stores and passes to replication. The
// library's metrics are the only calls that it makes there.
type dispatchHooks struct {
	metrics.BlackholeSink
	armed         atomic.Bool
	before, after func()
}

func (h *dispatchHooks) SetGaugeWithLabels(key []string, _ float32, _ []metrics.Label) {
	if slices.Contains(key, "dispatchNumLogs") && h.armed.Load() {
		h.before()
	}
}

func (h *dispatchHooks) AddSampleWithLabels(key []string, _ float32, _ []metrics.Label) {
	if slices.Contains(key, "dispatchLog") && h.armed.CompareAndSwap(true, false) {
		h.after()
	}
}

// Trap 22. The library's metrics belong to the process, so the test runs alone.
func TestAPromotionCommitsIfTheMemberAnswersBeforeItCounts(t *testing.T) {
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
		hooks.before = func() { c.network.isolate(other.id) } // so the majority needs the new voter
		hooks.after = func() { time.Sleep(50 * time.Millisecond) }
		hooks.armed.Store(true)
		if err := leader.PromoteMember(testContext(t), joined.id); err != nil {
			t.Fatal(err)
		}
		if hooks.armed.Load() {
			t.Error("the library has not called the hooks")
		}
		c.propose("a")
	})
}
