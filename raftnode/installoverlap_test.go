package raftnode

import (
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/internal/testbed/bubble"
	"tidemark/raftnode/logstore"
)

// beginSnapshot does what Raft does before Persist: it asks the state machine for a snapshot and
// creates a sink.
func beginSnapshot(t *testing.T, f *fsmAdapter) (raft.FSMSnapshot, raft.SnapshotSink) {
	t.Helper()
	snapshot, err := f.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	a := f.machine.Applied()
	sink, err := f.store.Create(raft.SnapshotVersionMax, a.Index, a.Term, threeMembers, a.MembershipIndex, nil)
	if err != nil {
		t.Fatal(err)
	}
	return snapshot, sink
}

// Raft records a local snapshot as its latest one after Persist. One that began before an install
// must not get there after it.
func TestOwnSnapshotThatAnInstallOvertookIsRefused(t *testing.T) {
	t.Parallel()
	from, to := sourceAdapter(), testAdapter(newFakeMachine())
	to.ApplyBatch([]*raft.Log{configLog(1, 1, threeMembers), commandLog(2, 1, 1, "a")})
	snapshot, sink := beginSnapshot(t, to)
	if err := transferSnapshot(t, from, to, 4); err != nil {
		t.Fatal(err)
	}
	if err := snapshot.Persist(sink); err == nil {
		t.Error("a snapshot at 2 was taken after one at 5 was installed")
	}
	snapshot.Release()
	snapshot, sink = beginSnapshot(t, to)
	if err := errors.Join(snapshot.Persist(sink), sink.Close()); err != nil {
		t.Errorf("a snapshot of the installed state is refused: %v", err)
	}
	snapshot.Release()
}

// From Persist to Release, Raft records the local snapshot as its latest one. An install waits for
// that.
func TestInstallWaitsForAnOwnSnapshotThatEnds(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		from, to := sourceAdapter(), testAdapter(newFakeMachine())
		to.ApplyBatch([]*raft.Log{configLog(1, 1, threeMembers), commandLog(2, 1, 1, "a")})
		snapshot, sink := beginSnapshot(t, to)
		if err := snapshot.Persist(sink); err != nil {
			t.Fatal(err)
		}
		installed := make(chan error, 1)
		go func() { installed <- transferSnapshot(t, from, to, 4) }()
		synctest.Wait()
		if got := to.machine.Applied().Index; got != 2 {
			t.Errorf("the state is at %d while a snapshot at 2 ends", got)
		}
		snapshot.Release()
		if err := <-installed; err != nil || to.machine.Applied().Index != 5 {
			t.Errorf("the state is at %d after the install: %v", to.machine.Applied().Index, err)
		}
	})
}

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

// lastSnapshot returns the index of the snapshot that Raft considers its latest one.
func (n *testNode) lastSnapshot() uint64 {
	index, err := strconv.ParseUint(n.raft.Stats()["last_snapshot_index"], 10, 64)
	if err != nil {
		panic(err)
	}
	return index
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

// If Raft began a snapshot of the state before an install, it does not take Raft back to before the
// install (hashicorp/raft #248). Otherwise the node needs the next snapshot as soon as it has this
// one.
func TestOwnSnapshotBesideAnInstall(t *testing.T) { bubble.Run(t, testOwnSnapshotBesideAnInstall) }

func testOwnSnapshotBesideAnInstall(t *testing.T) {
	c, away := behind(t, 20*time.Millisecond)
	installs := func() float64 { return counterValue(t, away.metrics.snapshotsInstalled) }
	c.network.heal(away.id)
	var snapshots sync.WaitGroup
	snapshots.Go(func() { // one after the other, so that one is under way when the install begins
		for installs() == 0 && t.Context().Err() == nil {
			_ = away.raft.Snapshot().Error()
			time.Sleep(time.Microsecond) // a refused one takes no time, which would stop the clock
		}
	})
	eventually(t, "its own snapshot ends after an install", func() bool {
		c.propose("busy")
		return away.snapshots.overtaken.Load() > 0 || installs() > 1
	})
	snapshots.Wait()
	installed := away.machine.Applied().InstalledIndex
	if last := away.lastSnapshot(); last < installed {
		t.Errorf("installed a snapshot at %d; Raft's last one is at %d", installed, last)
	}
	c.agree()
	if n := installs(); n != 1 {
		t.Errorf("it took %v snapshots to catch up", n)
	}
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

// If an install overtakes an operator's snapshot, the snapshot is taken of the installed state.
func TestOperatorsSnapshotBesideAnInstall(t *testing.T) {
	bubble.Run(t, testOperatorsSnapshotBesideAnInstall)
}

func testOperatorsSnapshotBesideAnInstall(t *testing.T) {
	c, away := behind(t, time.Hour)
	c.network.heal(away.id)
	eventually(t, "an install overtakes an operator's snapshot", func() bool {
		index, _, err := away.TakeSnapshot(testContext(t))
		if durable := away.machine.DurableIndex(); err != nil || durable < index {
			t.Fatalf("an operator's snapshot says that %d is durable, and %d is: %v", index, durable, err)
		}
		return away.snapshots.overtaken.Load() > 0
	})
	c.agree()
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
