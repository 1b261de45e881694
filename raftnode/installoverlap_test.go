package raftnode

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"testing"
	"time"

	"tidemark"
	"tidemark/raftnode/logstore"
	"tidemark/testbed/bubble"
)

// slowLink reads byte by byte while slow returns true, as from a slow link.
type slowLink struct {
	io.Reader
	slow func() bool
}

func (r *slowLink) Read(p []byte) (int, error) {
	if r.slow() {
		time.Sleep(5 * time.Millisecond)
		p = p[:1]
	}
	return r.Reader.Read(p)
}

// sendSlowly slows down each snapshot that the node sends while slow returns true. slow receives
// the snapshot's index.
func (n *testNode) sendSlowly(slow func(index uint64) func() bool) {
	n.machine.mu.Lock()
	defer n.machine.mu.Unlock()
	n.machine.snapshotReader = func(r io.Reader) io.Reader { return &slowLink{r, slow(n.machine.state.Applied.Index)} }
}

// behind returns a cluster with a running follower that is cut off and needs a snapshot. A transfer
// takes half a second.
func behind(t *testing.T, interval time.Duration) (c *testCluster, away *testNode) {
	c = newCluster(t, logstore.WAL, 3, func(cfg *Config) {
		cfg.TrailingTime, cfg.TrailingBytes, cfg.SnapshotInterval = time.Nanosecond, 1, interval
	})
	c.fill("a", 10)
	c.agree()
	for _, node := range c.nodes {
		node.sendSlowly(func(uint64) func() bool {
			var start time.Time // of the first read: the receiver may be reached long after the snapshot is opened
			return func() bool {
				if start.IsZero() {
					start = time.Now()
				}
				return time.Since(start) < 500*time.Millisecond
			}
		})
	}
	away = c.followers(c.leader())[0]
	c.network.isolate(away.id)
	for i := range 100 { // one entry each, more than Raft's own trailing logs
		c.propose(fmt.Sprint("while away ", i))
	}
	leader := c.leader()
	eventually(t, "a snapshot is needed", func() bool {
		_, _, err := leader.TakeSnapshot(testContext(t))
		return err == nil && leader.logs.FirstIndex() > away.raft.LastIndex()+1
	})
	return c, away
}

// A node that installs a snapshot applies nothing, for minutes on a slow disk. It is not ready meanwhile.
func TestNotReadyDuringAnInstall(t *testing.T) { bubble.Run(t, testNotReadyDuringAnInstall) }

func testNotReadyDuringAnInstall(t *testing.T) {
	c, away := behind(t, time.Hour)
	during := make(chan error, 1)
	away.machine.mu.Lock()
	away.machine.afterInstall = sync.OnceFunc(func() { during <- away.Ready() })
	away.machine.mu.Unlock()
	c.network.heal(away.id)
	c.agree()
	if err := <-during; !errors.Is(err, tidemark.ErrNotCaughtUp) || !strings.Contains(err.Error(), "snapshot") {
		t.Errorf("during the install Ready returns %v", err)
	}
	eventually(t, "it is ready after the install", func() bool { return away.Ready() == nil })
}

func TestOperatorsSnapshotBesideAnInstall(t *testing.T) {
	bubble.Run(t, testOperatorsSnapshotBesideAnInstall)
}

func testOperatorsSnapshotBesideAnInstall(t *testing.T) {
	c, away := behind(t, time.Hour)
	c.network.heal(away.id)
	eventually(t, "a snapshot is installed", func() bool {
		index, _, err := away.TakeSnapshot(testContext(t))
		if durable := away.machine.DurableIndex(); err != nil || durable < index {
			t.Fatalf("an operator's snapshot says that %d is durable, and %d is: %v", index, durable, err)
		}
		return counterValue(t, away.metrics.snapshotsInstalled) > 0
	})
	c.agree()
	if n := counterValue(t, away.metrics.snapshotsInstalled); n != 1 {
		t.Errorf("it took %v snapshots to catch up", n)
	}
}

// A leader keeps the entries that the receiver of a snapshot asks for next, although it takes newer
// snapshots of its own meanwhile.
func TestWritesBesideATransfer(t *testing.T) { bubble.Run(t, testWritesBesideATransfer) }

func testWritesBesideATransfer(t *testing.T) {
	c, away := behind(t, 20*time.Millisecond)
	leader := c.leader()
	leader.snapshots.retention.mu.Lock()
	clear(leader.snapshots.retention.holds) // of attempts while it was cut off
	leader.snapshots.retention.mu.Unlock()
	// It keeps sending until it has deleted as much as it may of the log that the receiver asks for
	// next.
	leader.sendSlowly(func(index uint64) func() bool {
		enough := -1.0
		return func() bool {
			taken := counterValue(t, leader.metrics.snapshotsTaken)
			if enough < 0 && leader.raft.LastIndex() > index+100 {
				enough = taken + 2
			}
			return enough < 0 || taken < enough
		}
	})
	c.network.heal(away.id)
	installed := func() float64 { return counterValue(t, away.metrics.snapshotsInstalled) }
	eventually(t, "it catches up under writes", func() bool {
		_, _ = leader.ProposeAsync([]byte("busy")).Wait(testContext(t))
		_, _, _ = leader.TakeSnapshot(testContext(t)) // by itself it takes none that could not cut its log
		a := away.machine.Applied()
		return a.Index > a.InstalledIndex && a.InstalledIndex > 0
	})
	c.agree()
	if n := installed(); n != 1 {
		t.Errorf("it took %v snapshots to catch up", n)
	}
}
