package raftnode

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"tidemark/internal/diskbudget"
	"tidemark/raftnode/logstore"
	"tidemark/testbed/bubble"
)

// The sleeps in this file pass virtual time.

// entryTime is what a healthy node of a loadedCluster takes for an entry.
const entryTime = 100 * time.Millisecond

// loadedCluster has one caller that writes as fast as it can, and a follower whose speed a test sets.
type loadedCluster struct {
	*testCluster
	first, slow, other *testNode
	slowTime           atomic.Int64
}

func newLoadedCluster(t *testing.T, slowTime time.Duration, tune func(*Config)) *loadedCluster {
	c := &loadedCluster{}
	c.testCluster = newCluster(t, logstore.WAL, 3, func(cfg *Config) {
		cfg.HeartbeatTimeout, cfg.ElectionTimeout, cfg.LeaderLeaseTimeout = 2*time.Second, 2*time.Second, 2*time.Second
		cfg.ProbeInterval, cfg.CommitTimeout = 500*time.Millisecond, entryTime
		cfg.StandstillLimit, cfg.Standby = time.Hour, cfg.NodeID == "standby"
		var steps atomic.Uint64
		cfg.Steps = func() uint64 { return steps.Add(1) }
		if tune != nil {
			tune(cfg)
		}
	})
	c.propose("first")
	c.agree()
	c.first = c.leader()
	c.slow, c.other = c.followers(c.first)[0], c.followers(c.first)[1]
	c.slowTime.Store(int64(slowTime))
	t.Cleanup(func() { c.slowTime.Store(0) })
	for _, node := range c.nodes {
		node.machine.mu.Lock()
		node.machine.entryTime = func() time.Duration {
			if node == c.slow {
				return time.Duration(c.slowTime.Load())
			}
			return entryTime
		}
		node.machine.mu.Unlock()
	}
	return c
}

// write returns the rate of the writes for a time, as a part of the full one.
func (c *loadedCluster) write(d time.Duration) (rate float64) {
	c.t.Helper()
	written, elapsed := 0, stopwatch(c.t)
	for ; elapsed() < d; written++ {
		if _, err := c.first.Propose(testContext(c.t), fmt.Append(nil, written)); err != nil {
			c.t.Fatal(err)
		}
	}
	return float64(written) * float64(entryTime) / float64(elapsed())
}

// addBehind adds a member that is as fast as the others, and has half a minute of log to apply.
func (c *loadedCluster) addBehind(id string) {
	c.t.Helper()
	c.write(30 * time.Second)
	node := c.join(id)
	node.machine.mu.Lock()
	node.machine.entryTime = func() time.Duration { return entryTime }
	node.machine.mu.Unlock()
	if err := c.first.AddMember(testContext(c.t), node.id, node.address); err != nil {
		c.t.Fatal(err)
	}
}

func (c *loadedCluster) lag() uint64 {
	return c.first.machine.Applied().Index - c.slow.machine.Applied().Index
}

func TestTheBrakeKeepsASlowVoterNear(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newLoadedCluster(t, 2*entryTime, nil)
		if rate := c.write(5 * time.Second); rate < 0.95 {
			t.Errorf("writers have %.2f of their rate while the voter still keeps up", rate)
		}
		eventually(t, "the status names the voter", func() bool {
			c.write(time.Second)
			return strings.Contains(fmt.Sprint(c.first.Status(testContext(t)).Warnings), c.slow.id+" can catch up")
		})
		// Without a brake, the lag would grow by 300 entries.
		if rate := c.write(time.Minute); rate < 0.2 || c.lag() > 150 {
			t.Errorf("writers have %.2f of their rate, and the voter lacks %d entries", rate, c.lag())
		}
		c.slowTime.Store(int64(entryTime / 10))
		if c.write(15 * time.Second); c.write(3*time.Second) < 0.95 {
			t.Error("the brake stays on")
		}
	})
}

func TestANewMemberGetsItsVoteUnderFullLoad(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newLoadedCluster(t, entryTime, nil)
		c.addBehind("new")
		if rate := c.write(2 * time.Minute); rate < 0.2 {
			t.Errorf("writers have %.2f of their rate", rate)
		}
		if err := c.first.PromoteMember(testContext(t), "new"); err != nil {
			t.Error(err)
		}
	})
}

func TestNoBrakeForAStandby(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newLoadedCluster(t, entryTime, nil)
		c.addBehind("standby")
		if rate := c.write(20 * time.Second); rate < 0.95 {
			t.Errorf("writers have %.2f of their rate", rate)
		}
		if c.nodes["standby"].pace.reason() == "" {
			t.Error("the standby keeps up, so it needs no brake")
		}
	})
}

func TestNoBrakeForAVoterThatItCannotHelp(t *testing.T) {
	t.Parallel()
	for name, begin := range map[string]func(c *loadedCluster){
		"it is down":      func(c *loadedCluster) { c.stop(c.slow.id) },
		"it stands still": func(c *loadedCluster) { stopApplying(c.t.(*testing.T), c.slow) },
		"it gains": func(c *loadedCluster) {
			c.stop(c.slow.id)
			c.write(15 * time.Second)
			c.restart(c.slow.id)
		},
	} {
		bubble.Subtest(t, name, func(t *testing.T) {
			c := newLoadedCluster(t, entryTime/2, nil)
			begin(c)
			if rate := c.write(20 * time.Second); rate < 0.95 {
				t.Errorf("writers have %.2f of their rate", rate)
			}
		})
	}
}

// Its backlog gets too old for the deadline of erasure.
func TestAVoterThatCannotFollowIsLeftBehindAndGetsASnapshot(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newLoadedCluster(t, 6*entryTime, func(cfg *Config) { cfg.EraseAfter = 3 * time.Minute })
		for range 10 {
			if rate := c.write(5 * time.Second); rate < 0.2 {
				t.Errorf("writers have %.2f of their rate", rate)
			}
		}
		if rate := c.write(20 * time.Second); rate < 0.95 {
			t.Errorf("writers still have only %.2f of their rate", rate)
		}
		if last := c.slow.logs.LastIndex(); last+50 > c.first.logs.LastIndex() {
			t.Errorf("its log reaches %d, and the leader's %d", last, c.first.logs.LastIndex())
		}
		if reason := c.slow.pace.reason(); !strings.Contains(reason, "only if the majority needs it") {
			t.Errorf("it says %q", reason)
		}
		_ = c.first.EraseLog(testContext(t), 3) // a log that was never cut is sent from its beginning
		eventually(t, "it installs a snapshot", func() bool { return c.slow.machine.Applied().InstalledIndex > 0 })
	})
}

func TestAFullBacklogGetsOnlyTheLogThatTheMajorityNeeds(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newLoadedCluster(t, 0, func(cfg *Config) {
			cfg.Budget = diskbudget.New(diskbudget.Config{Free: func() (uint64, error) { return 0, nil }})
		})
		stopApplying(t, c.slow)
		large := make([]byte, 400<<10)
		for range leastBacklog/len(large) + 10 {
			if _, err := c.first.Propose(testContext(t), large); err != nil {
				t.Fatal(err)
			}
		}
		if c.write(time.Second); c.slow.fsm.backlog() > leastBacklog+2*uint64(len(large)) {
			t.Errorf("the backlog has %d bytes", c.slow.fsm.backlog())
		}
		c.stop(c.other.id)
		elapsed := stopwatch(t)
		if c.propose("needed"); elapsed() > 2*time.Second {
			t.Errorf("a commit has waited for %v", elapsed())
		}
	})
}

func TestAVoterStaysLeftBehindWhenItMissesASurvey(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newLoadedCluster(t, 6*entryTime, nil)
		c.write(50 * time.Second)
		c.network.isolate(c.slow.id)
		c.write(3 * time.Second)
		c.network.heal(c.slow.id)
		if rate := c.write(30 * time.Second); rate < 0.95 {
			t.Errorf("writers have %.2f of their rate", rate)
		}
	})
}

// Its backlog gets too old for the deadline of erasure, so a voter would get a snapshot.
func TestANewMemberThatIsLeftBehindGetsNoSnapshot(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newLoadedCluster(t, entryTime, func(cfg *Config) { cfg.EraseAfter = 3 * time.Minute })
		node := c.join("new")
		var slowTime atomic.Int64
		node.machine.mu.Lock()
		node.machine.entryTime = func() time.Duration { return time.Duration(slowTime.Load()) }
		node.machine.mu.Unlock()
		if err := c.first.AddMember(testContext(t), node.id, node.address); err != nil {
			t.Fatal(err)
		}
		eventually(t, "it keeps up", func() bool { return node.pace.reason() == "" })

		slowTime.Store(int64(6 * entryTime))
		if rate := c.write(20 * time.Second); rate > 0.95 {
			t.Fatalf("writers have %.2f of their rate, so the brake was never on", rate)
		}
		if rate := c.write(50 * time.Second); rate < 0.95 {
			t.Fatalf("writers have %.2f of their rate, so it is not left behind", rate)
		}
		if last := node.logs.LastIndex(); last+50 > c.first.logs.LastIndex() {
			t.Fatalf("its log reaches %d, and the leader's %d", last, c.first.logs.LastIndex())
		}
		// A log that was never cut is sent from its beginning.
		if err := c.first.EraseLog(testContext(t), 3); c.first.logs.FirstIndex() <= 1 {
			t.Fatalf("the log was not cut: %v", err)
		}
		time.Sleep(testTimeout)

		slowTime.Store(0)
		c.agree()
		if index := node.machine.Applied().InstalledIndex; index > 0 {
			t.Errorf("it has installed a snapshot at %d", index)
		}
	})
}
