package raftnode

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"

	"tidemark/internal/failstop/progress"
	"tidemark/raftnode/logstore"
	"tidemark/testbed/bubble"
)

// impatient makes one node of a cluster report a standstill quickly, and no other one.
func impatient(id string, limit time.Duration, tune func(*Config)) func(*Config) {
	return func(cfg *Config) {
		if cfg.NodeID == id {
			cfg.StandstillWarning, cfg.StandstillLimit = time.Second, limit
		}
		if tune != nil {
			tune(cfg)
		}
	}
}

// lead makes a node the leader.
func (c *testCluster) lead(id string) *testNode {
	c.t.Helper()
	eventually(c.t, id+" leads", func() bool {
		leader := c.leader()
		if leader.id == id {
			return true
		}
		_, err := leader.TransferLeadership(testContext(c.t), id)
		return err == nil
	})
	return c.nodes[id]
}

func gaugeOf(t *testing.T, vec *prometheus.GaugeVec, label string) float64 {
	t.Helper()
	var m dto.Metric
	if err := vec.WithLabelValues(label).Write(&m); err != nil {
		t.Fatal(err)
	}
	return m.GetGauge().GetValue()
}

// mustStandStill waits until a node reports everywhere that it stands still with what.
func mustStandStill(t *testing.T, node *testNode, what string) {
	t.Helper()
	eventually(t, node.id+" says that it stands still", func() bool {
		standing, ok := errors.AsType[*Standstill](node.Ready())
		return ok && slices.Contains(standing.What, what)
	})
	if err := node.Status(testContext(t)).NotServing; err == nil || !strings.Contains(err.Error(), what) {
		t.Errorf("its status says %v", err)
	}
	if seconds := gaugeOf(t, node.metrics.standstill, what); seconds < node.cfg.StandstillWarning.Seconds() {
		t.Errorf("its metric says %v seconds", seconds)
	}
}

// mustEnd waits until a node ends its process, with a stack that contains place.
func mustEnd(t *testing.T, node *testNode, what, place string) {
	t.Helper()
	select {
	case err := <-node.fatals:
		standing, ok := errors.AsType[*Standstill](err)
		if !ok || !slices.Contains(standing.What, what) || standing.For < node.cfg.StandstillLimit {
			t.Fatalf("it ended with %v", err)
		}
		if !strings.Contains(string(standing.Stacks), place) {
			t.Errorf("the stacks do not name %s", place)
		}
	case <-time.After(testTimeout):
		t.Fatal("it did not end")
	}
}

// mustMove waits until a node serves again, and checks that it did not end.
func mustMove(t *testing.T, node *testNode) {
	t.Helper()
	eventually(t, node.id+" serves", func() bool { return node.Ready() == nil })
	select {
	case err := <-node.fatals:
		t.Fatalf("it ended with %v", err)
	default:
	}
}

// holdApplying makes a machine stop in the next batch. release lets it continue.
func holdApplying(t *testing.T, m *fakeMachine) (release func()) {
	g := &gate{}
	g.close()
	t.Cleanup(g.open)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.beforeApply = g.pass
	return g.open
}

// The leader's state machine does not apply committed entries. The leader reports it, another node
// takes over, and the process ends.
func TestStateMachineThatStandsEndsTheLeader(t *testing.T) {
	bubble.Run(t, testStateMachineThatStandsEndsTheLeader)
}

func testStateMachineThatStandsEndsTheLeader(t *testing.T) {
	c := newCluster(t, logstore.WAL, 3, impatient("n1", 4*time.Second, nil))
	victim := c.lead("n1")
	c.agree()
	release := holdApplying(t, victim.machine)
	stuck := victim.ProposeAsync([]byte("stuck"))
	mustStandStill(t, victim, "apply")
	eventually(t, "another node leads", func() bool {
		return slices.ContainsFunc(c.followers(victim), func(n *testNode) bool { return n.IsLeader() })
	})
	mustEnd(t, victim, "apply", "(*fakeMachine).ApplyBatch")
	release()
	if _, err := stuck.Wait(testContext(t)); err != nil {
		t.Log(err) // it was committed, and it does not matter whether this node can still report it
	}
	if commands := c.agree(); !slices.Contains(commands, "stuck") {
		t.Errorf("what was committed is gone: %v", commands)
	}
}

// A state machine that continues in time does not end the process. A node whose leadership nobody
// could take over leads again.
func TestNodeThatMovesAgainServesAgain(t *testing.T) {
	bubble.Run(t, testNodeThatMovesAgainServesAgain)
}

func testNodeThatMovesAgainServesAgain(t *testing.T) {
	c := newCluster(t, logstore.WAL, 1, impatient("n1", time.Hour, nil))
	node := c.leader()
	release := holdApplying(t, node.machine)
	stuck := node.ProposeAsync([]byte("a"))
	mustStandStill(t, node, "apply")
	release()
	mustMove(t, node)
	if _, err := stuck.Wait(testContext(t)); err != nil {
		t.Error(err)
	}
	c.propose("b")
	eventually(t, "its metric is 0", func() bool { return gaugeOf(t, node.metrics.standstill, "apply") == 0 })
}

// The main loop of a leader hangs while its heartbeats continue: nobody would elect another leader.
func TestMainLoopThatStandsEndsTheLeader(t *testing.T) {
	bubble.Run(t, testMainLoopThatStandsEndsTheLeader)
}

func testMainLoopThatStandsEndsTheLeader(t *testing.T) {
	g := &gate{}
	c := newCluster(t, logstore.WAL, 3, impatient("n1", 4*time.Second, func(cfg *Config) {
		if cfg.NodeID == "n1" {
			cfg.wrapLog = func(l raft.LogStore) raft.LogStore { return pausedLog{l, g} }
		}
	}))
	t.Cleanup(g.open)
	victim := c.lead("n1")
	c.agree()
	g.close()
	stuck := victim.ProposeAsync([]byte("stuck"))
	mustStandStill(t, victim, "raft_loop")
	// A closed gate would keep the victim's Raft from stopping, so this does not use leader().
	eventually(t, "another node leads, and commits", func() bool {
		for _, node := range c.followers(victim) {
			if !node.IsLeader() {
				continue
			}
			_, err := node.Propose(testContext(t), []byte("next"))
			return err == nil
		}
		return false
	})
	mustEnd(t, victim, "raft_loop", "pausedLog.StoreLogs")
	g.open()
	<-stuck.Done()
	c.agree()
}

// A lock that is held for too long ends the node, no matter which code holds it.
func TestLockThatIsHeldEndsTheNode(t *testing.T) { bubble.Run(t, testLockThatIsHeldEndsTheNode) }

func testLockThatIsHeldEndsTheNode(t *testing.T) {
	var lock progress.Mutex
	c := newCluster(t, logstore.WAL, 1, impatient("n1", 2*time.Second, func(cfg *Config) {
		cfg.Watched = []progress.Meter{{Name: "a_lock", Read: lock.Read}}
	}))
	node := c.leader()
	release, released := make(chan struct{}), make(chan struct{})
	go holdLock(&lock, release, released)
	mustStandStill(t, node, "a_lock")
	mustEnd(t, node, "a_lock", "raftnode.holdLock")
	close(release)
	<-released
}

func holdLock(lock *progress.Mutex, release <-chan struct{}, released chan<- struct{}) {
	lock.Lock()
	<-release
	lock.Unlock()
	close(released)
}

// needsSnapshot returns a running cluster in which n1 is stopped and needs a snapshot of 3 MB from
// the leader. Raft's transport sends a snapshot in parts of 256 KiB.
func needsSnapshot(t *testing.T, limit time.Duration) (c *testCluster, away, leader *testNode) {
	t.Helper()
	c = newCluster(t, logstore.WAL, 3, impatient("n1", limit, func(cfg *Config) {
		cfg.TrailingTime, cfg.TrailingBytes = time.Nanosecond, 1
	}))
	c.lead("n2")
	c.fill("a", 10)
	c.stop("n1")
	for i := range 100 { // one entry each, so that more than raft's own trailing logs are deleted
		c.propose(fmt.Sprint("while away ", i, strings.Repeat(" ", 30_000)))
	}
	// A leader that has tried to reach n1 for a long time only tries every ten seconds.
	leader = c.lead("n3")
	if _, _, err := leader.TakeSnapshot(testContext(t)); err != nil {
		t.Fatal(err)
	}
	return c, c.nodes["n1"], leader
}

// A received snapshot does not become the state: the node ends.
func TestInstallThatStandsEndsTheNode(t *testing.T) {
	bubble.Run(t, testInstallThatStandsEndsTheNode)
}

func testInstallThatStandsEndsTheNode(t *testing.T) {
	c, away, _ := needsSnapshot(t, 4*time.Second)
	g := &gate{}
	g.close()
	t.Cleanup(g.open)
	away.machine.beforeInstall = func() error { g.pass(); return nil }
	c.restart("n1")
	mustStandStill(t, away, "install")
	mustEnd(t, away, "install", "(*fakeMachine).InstallSnapshot")
	g.open()
	c.agree()
}

// A leader that stalls in the middle of a snapshot does not end its follower. The connection is
// given up first, and the next snapshot is installed.
func TestSnapshotThatDoesNotComeIsGivenUp(t *testing.T) {
	bubble.Run(t, testSnapshotThatDoesNotComeIsGivenUp)
}

func testSnapshotThatDoesNotComeIsGivenUp(t *testing.T) {
	c, away, leader := needsSnapshot(t, 6*time.Second)
	stuck, release := make(chan struct{}), make(chan struct{})
	t.Cleanup(func() { close(release) })
	first := true
	leader.machine.mu.Lock()
	leader.machine.snapshotReader = func(r io.Reader) io.Reader { // called under the machine's lock
		if first {
			first = false
			some := make([]byte, 1<<20)
			n, err := io.ReadFull(r, some)
			if err != nil {
				t.Error(err)
			}
			return io.MultiReader(bytes.NewReader(some[:n]), &stuckReader{r: r, stuck: stuck, release: release})
		}
		return r
	}
	leader.machine.mu.Unlock()
	c.restart("n1")
	<-stuck
	mustStandStill(t, away, "install")
	eventually(t, "the snapshot was given up", func() bool { return gaugeOf(t, away.metrics.standstill, "install") == 0 })
	select {
	case err := <-away.fatals:
		t.Fatalf("it ended with %v", err)
	default:
	}
}

// slowReader returns its bytes in small parts, and takes a quarter of a second for what Raft's
// transport sends at once.
type slowReader struct {
	r     io.Reader
	pause time.Duration
}

func (s slowReader) Read(p []byte) (int, error) {
	time.Sleep(s.pause)
	return s.r.Read(p[:min(len(p), 16<<10)])
}

// A snapshot that arrives slowly, for longer than the limit, is no standstill.
func TestSlowSnapshotIsNoStandstill(t *testing.T) { bubble.Run(t, testSlowSnapshotIsNoStandstill) }

func testSlowSnapshotIsNoStandstill(t *testing.T) {
	c, away, leader := needsSnapshot(t, 2*time.Second)
	leader.machine.mu.Lock()
	leader.machine.snapshotReader = func(r io.Reader) io.Reader { return slowReader{r, 15 * time.Millisecond} }
	leader.machine.mu.Unlock()
	began := time.Now()
	c.restart("n1")
	eventually(t, "the snapshot is installed", func() bool {
		if standing, ok := errors.AsType[*Standstill](away.Ready()); ok {
			t.Fatalf("after %v: %v", time.Since(began), standing)
		}
		return away.machine.Applied().InstalledIndex > 0
	})
	if took := time.Since(began); took < away.cfg.StandstillLimit {
		t.Fatalf("it took %v only, so this shows nothing", took)
	}
	mustMove(t, away)
}

// An idle node has nothing to do and does not stand still, even without a leader.
func TestIdleNodeDoesNotStandStill(t *testing.T) { bubble.Run(t, testIdleNodeDoesNotStandStill) }

func testIdleNodeDoesNotStandStill(t *testing.T) {
	c := newCluster(t, logstore.WAL, 3, impatient("n1", 2*time.Second, nil))
	c.propose("a")
	c.agree()
	node := c.nodes["n1"]
	for _, idle := range []string{"a member of a cluster", "alone"} {
		answers := node.watchdog.loop.Steps()
		// Each answer and the next request are two steps, at least one check apart.
		eventually(t, "many looks", func() bool {
			if standing, ok := errors.AsType[*Standstill](node.Ready()); ok {
				t.Fatalf("%s: %v", idle, standing)
			}
			return node.watchdog.loop.Steps() > answers+2*4*checksPerWarning
		})
		c.network.isolate("n1")
	}
	c.network.heal("n1")
	mustMove(t, node)
}
