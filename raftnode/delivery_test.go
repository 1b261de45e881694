package raftnode

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"tidemark"
	"tidemark/internal/diskbudget"
	"tidemark/testbed/bubble"
)

const (
	testReserve = 800_000
	// With freeForVoters the holds of standbys and backups end, and with freeForNobody all.
	freeForAll, freeForVoters, freeForNobody = 1 << 30, 4*testReserve - 1, 3 * testReserve
)

// budgetCluster has a disk for each node, whose free space the test sets.
type budgetCluster struct {
	*slowCluster
	free map[string]*atomic.Uint64
}

func newBudgetCluster(t *testing.T, nodes int, tune func(*Config)) *budgetCluster {
	c := &budgetCluster{free: map[string]*atomic.Uint64{}}
	for _, id := range []string{"n1", "n2", "n3", "new"} {
		c.free[id] = new(atomic.Uint64)
		c.free[id].Store(freeForAll)
	}
	c.slowCluster = newSlowCluster(t, nodes, func(cfg *Config) {
		free := c.free[cfg.NodeID]
		cfg.Budget = diskbudget.New(diskbudget.Config{
			Free:       func() (uint64, error) { return free.Load(), nil },
			NearlyFull: 3 * testReserve, Reserve: testReserve, Least: testReserve / 4,
		})
		if tune != nil {
			tune(cfg)
		}
	})
	return c
}

// enforce returns what a node has given up after it has found so many bytes free.
func (c *budgetCluster) enforce(node *testNode, free uint64) string {
	c.free[node.id].Store(free)
	node.cfg.Budget.Enforce(func() {})
	return strings.Join(node.cfg.Budget.GivenUp(), "\n")
}

// awaitReason waits until a member's own readiness and the leader's status both have a text.
func (c *budgetCluster) awaitReason(member *testNode, text string) {
	c.t.Helper()
	c.within(time.Minute, "readiness and status say: "+text, func() bool {
		for _, m := range c.leader().Status(testContext(c.t)).Members {
			if m.ID == member.id && strings.Contains(m.Behind, text) {
				return strings.Contains(fmt.Sprint(member.Ready()), text)
			}
		}
		return false
	})
}

func TestAMemberWithoutRoomSaysSoAndGetsNoSnapshotsMeanwhile(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newBudgetCluster(t, 1, nil)
		leader := c.leader()
		c.store(10, storeBytes/10)
		c.awaitCut(12)
		c.free["new"].Store(storeBytes + testReserve/2) // the snapshot itself would fit
		joined := c.join("new")
		if err := leader.AddMember(testContext(t), joined.id, joined.address); err != nil {
			t.Fatal(err)
		}
		c.awaitReason(joined, "a snapshot of 2 MiB does not fit on its disk: free 1 MiB more, or run `tidemark rebuild`")
		time.Sleep(time.Minute) // in virtual time
		if got := counterValue(t, leader.metrics.snapshotsSent); got != 1 || leader.snapshots.sending() {
			t.Errorf("the leader has opened %v checkpoints; one is open: %v", got, leader.snapshots.sending())
		}
		c.free["new"].Store(freeForAll)
		c.within(10*time.Second, "it catches up", func() bool { return joined.Ready() == nil })
		if left := joined.admission.obstacle(); left != "" {
			t.Errorf("it still says: %s", left)
		}
	})
}

// zeroed turns a stream into one of the same length that does not verify.
type zeroed struct{ io.Reader }

func (z zeroed) Read(p []byte) (int, error) {
	n, err := z.Reader.Read(p)
	clear(p[:n])
	return n, err
}

func TestAMemberSaysThatItsSnapshotsFail(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newBudgetCluster(t, 1, nil)
		leader := c.leader()
		c.store(1, 100)
		c.awaitCut(2)
		leader.machine.mu.Lock()
		leader.machine.snapshotReader = func(r io.Reader) io.Reader { return zeroed{r} }
		leader.machine.mu.Unlock()
		joined := c.join("new")
		if err := leader.AddMember(testContext(t), joined.id, joined.address); err != nil {
			t.Fatal(err)
		}
		c.awaitReason(joined, "it could not store its last snapshot: data is corrupt")
		time.Sleep(3 * time.Minute) // in virtual time
		if got := counterValue(t, leader.metrics.snapshotsSent); got > 5 {
			t.Errorf("the leader has sent %v snapshots in three minutes", got)
		}
		leader.machine.mu.Lock()
		leader.machine.snapshotReader = nil
		leader.machine.mu.Unlock()
		c.within(refusalPatience, "it catches up", func() bool { return joined.Ready() == nil })
	})
}

func TestATransferThatOutgrowsTheBudgetWaitsForFewerWrites(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newBudgetCluster(t, 1, nil)
		leader, joined := c.leader(), c.joinSlowly()
		if got := c.enforce(leader, freeForNobody); got != "" {
			t.Fatalf("although the transfer costs nothing, the leader %s", got)
		}
		stop := load(t, []*testNode{leader}, 10_000, 500*time.Millisecond)
		c.within(15*time.Second, "the leader gives up", func() bool {
			return strings.Contains(c.enforce(leader, freeForVoters), "gave up the snapshot for new")
		})
		c.awaitReason(joined, leader.id+" has postponed its snapshot")
		opened := counterValue(t, leader.metrics.snapshotsSent)
		time.Sleep(firstWindow + 20*time.Second) // in virtual time
		if got := counterValue(t, leader.metrics.snapshotsSent); got != opened || leader.snapshots.sending() {
			t.Errorf("under the same load the leader went from %v to %v checkpoints", opened, got)
		}
		stop()
		c.within(3*firstWindow, "the member catches up", func() bool { return joined.Ready() == nil })
	})
}

// keepLong has the log kept for its age, as with the defaults.
func keepLong(cfg *Config) { cfg.TrailingTime = time.Hour }

// storeMuch commits ten times the slack, and then as much as always stays.
func (c *budgetCluster) storeMuch() {
	c.store(20, testReserve/16)
	c.store(1, testReserve/8)
}

func TestTheLogThatAVoterLacksGoesLast(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newBudgetCluster(t, 3, keepLong)
		leader := c.leader()
		away := c.followers(leader)[0]
		c.storeMuch()
		has := leader.machine.Applied().Index
		c.within(time.Minute, "the leader knows what the voters have", func() bool {
			return leader.needs.neededByVoters() == has
		})
		c.stop(away.id)
		c.storeMuch()
		got := c.enforce(leader, freeForVoters)
		if first := leader.logs.FirstIndex(); first < 20 || first > has || strings.Contains(got, "voter") {
			t.Errorf("the log begins at %d, and a voter needs %d; the leader %s", first, has, got)
		}
		got = c.enforce(leader, freeForNobody)
		if first := leader.logs.FirstIndex(); first < has+15 || !strings.Contains(got, "voter") {
			t.Errorf("on a nearly full disk the log begins at %d, and a voter needs %d; the leader %s", first, has, got)
		}
		// The voter needs a snapshot now. The log is of no use to it, and must not outrank a backup or a new member.
		later := leader.machine.Applied().Index
		c.storeMuch()
		c.within(time.Minute, "the log goes as that of a standby does", func() bool {
			c.enforce(leader, freeForVoters)
			return leader.logs.FirstIndex() > later
		})
	})
}

func TestAnIncrementYields(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newBudgetCluster(t, 1, keepLong)
		leader := c.leader()
		history := tidemark.History{Cluster: leader.cluster.ID(), Epoch: 1}
		leader.machine.mu.Lock()
		leader.machine.state.Applied.History = history
		leader.machine.mu.Unlock()
		start := leader.machine.Applied()
		c.storeMuch()
		stream, err := leader.OpenIncrement(testContext(t), start.Position())
		if err != nil {
			t.Fatal(err)
		}
		defer stream.Close()
		got := c.enforce(leader, freeForVoters)
		if _, err := io.Copy(io.Discard, stream); !errors.Is(err, tidemark.ErrDiskFull) ||
			!strings.Contains(got, "gave up an incremental backup") {
			t.Errorf("the backup ended with %v; the leader %s", err, got)
		}
		_, err = leader.OpenIncrement(testContext(t), start.Position())
		if !errors.Is(err, tidemark.ErrLogTrimmed) || !strings.Contains(err.Error(), "enlarge the node's disk") {
			t.Errorf("the next backup: %v", err)
		}
	})
}

// A transfer broke, and another leader's log reaches the member. The files may be nearly as large as the store.
func TestTheBeginningOfASnapshotGoesWhenTheLogOvertakesIt(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := newBudgetCluster(t, 1, nil)
		node := c.leader()
		var removed atomic.Bool
		writer := abortedWriter{abort: func() { removed.Store(true) }}
		node.snapshots.keep(writer, received{bytes: leastResumed}, node.machine.Applied().Index+10)
		time.Sleep(10 * time.Second) // in virtual time
		if removed.Load() {
			t.Fatal("it was removed while it could be continued")
		}
		c.store(1, 100)
		c.within(10*time.Second, "its files are removed", removed.Load)
	})
}
