package raftnode

import (
	"context"
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"tidemark/raftnode/logstore"
	"tidemark/testbed/bubble"
)

// The sleeps in this file pass virtual time.

const slowSync = 1500 * time.Millisecond

// slowLogs adds the time of a sync to each append. It waits outside the store, whose mutex would stop virtual time.
type slowLogs struct {
	Logs
	syncTime func() time.Duration
	// turn is full during a sync. unsynced is the first entry of one that the leader does not wait for, or 0.
	turn     chan struct{}
	unsynced atomic.Uint64
	report   func(entries, bytes int, took time.Duration)
}

func (l *slowLogs) sync() {
	took := l.syncTime()
	time.Sleep(took)
	l.report(1, 0, took)
	l.unsynced.Store(0)
	<-l.turn
}

func (l *slowLogs) StoreUnsynced(entries []*raft.Log) error {
	l.turn <- struct{}{}
	l.unsynced.Store(entries[0].Index)
	defer func() { go l.sync() }()
	return l.Logs.StoreUnsynced(entries)
}

func (l *slowLogs) AwaitSynced(index uint64) error {
	if l.Synced(index) < index {
		l.turn <- struct{}{}
		<-l.turn
	}
	return l.Logs.AwaitSynced(index)
}

func (l *slowLogs) Synced(index uint64) uint64 {
	if from := l.unsynced.Load(); from != 0 {
		index = min(index, from-1)
	}
	return l.Logs.Synced(index)
}

func (l *slowLogs) Log() raft.LogStore { return slowAppends{l.Logs.Log(), l} }

type slowAppends struct {
	raft.LogStore
	logs *slowLogs
}

func (l slowAppends) StoreLogs(entries []*raft.Log) error {
	l.logs.turn <- struct{}{}
	defer l.logs.sync()
	return l.LogStore.StoreLogs(entries)
}

// diskCluster has the default timeouts, and disks whose speed a test sets.
type diskCluster struct {
	*testCluster
	first *testNode
	// others are the followers of first.
	others []*testNode
	// syncTimes has a time.Duration by node. distant has the addresses of nodes that are far from all others.
	syncTimes, distant sync.Map
}

// distantConn delays answers. A delay of gRPC's writes would stop virtual time.
type distantConn struct {
	net.Conn
	isDistant func() bool
}

func (c distantConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if err == nil && c.isDistant() {
		time.Sleep(250 * time.Millisecond)
	}
	return n, err
}

func newDiskCluster(t *testing.T, voters int) *diskCluster {
	c := &diskCluster{}
	c.testCluster = newCluster(t, logstore.WAL, voters, func(cfg *Config) {
		usual := DefaultConfig()
		cfg.HeartbeatTimeout, cfg.ElectionTimeout = usual.HeartbeatTimeout, usual.ElectionTimeout
		cfg.LeaderLeaseTimeout, cfg.PeerTimeout = usual.LeaderLeaseTimeout, usual.PeerTimeout
		cfg.ProbeInterval, cfg.CommitTimeout = time.Second, 250*time.Millisecond
		id, open, dial := cfg.NodeID, cfg.OpenLogs, cfg.DialContext
		cfg.Standby = id == "far"
		var steps atomic.Uint64
		cfg.Steps = func() uint64 { return steps.Add(1) }
		cfg.OpenLogs = func(o logstore.Options) (_ Logs, err error) {
			l := &slowLogs{turn: make(chan struct{}, 1), report: o.OnAppend, syncTime: func() time.Duration {
				took, _ := c.syncTimes.LoadOrStore(id, time.Millisecond)
				return took.(time.Duration)
			}}
			o.OnAppend = nil
			l.Logs, err = open(o)
			return l, err
		}
		cfg.DialContext = func(ctx context.Context, network, to string) (net.Conn, error) {
			conn, err := dial(ctx, network, to)
			if err != nil {
				return nil, err
			}
			return distantConn{conn, func() bool {
				_, there := c.distant.Load(to)
				_, here := c.distant.Load(cfg.RaftAdvertise)
				return here || there
			}}, nil
		}
	})
	c.propose("first")
	c.first = c.leader()
	c.others = c.followers(c.first)
	return c
}

func (c *diskCluster) setSyncTime(took time.Duration, nodes ...*testNode) {
	for _, node := range nodes {
		c.syncTimes.Store(node.id, took)
	}
}

// write offers each node two commands a second for a time, and does not wait for them.
func (c *diskCluster) write(d time.Duration) {
	for range 2 * d / time.Second {
		for _, node := range c.followers(nil) {
			node.ProposeAsync([]byte("written"))
		}
		time.Sleep(time.Second / 2)
	}
}

// wantElections writes for a time, and checks by how much the term rises.
func (c *diskCluster) wantElections(want uint64, d time.Duration) {
	c.t.Helper()
	before := c.first.raft.CurrentTerm()
	c.write(d)
	if got := c.first.raft.CurrentTerm() - before; got != want {
		c.t.Fatalf("%d elections in %v, want %d; the first leader says %q", got, d, want, c.first.leadership.slow.status())
	}
}

func (c *diskCluster) wantNote(text string) {
	c.t.Helper()
	if got := c.first.leadership.slow.status(); !strings.Contains(got, text) || (got == "") != (text == "") {
		c.t.Errorf("the first leader says %q, want %q", got, text)
	}
}

func TestLeaderWithASlowDiskHandsOver(t *testing.T) {
	t.Parallel()
	for name, voters := range map[string]int{"three voters": 3, "five voters, with one slow follower": 5} {
		bubble.Subtest(t, name, func(t *testing.T) {
			c := newDiskCluster(t, voters)
			c.setSyncTime(slowSync, c.first)
			c.setSyncTime(slowSync, c.others[:(voters-3)/2]...)
			c.wantElections(0, 15*time.Second)
			c.wantElections(1, 25*time.Second)
			c.wantNote("it takes 1.5s for an answer, and a majority of the voters ")
			if warnings := fmt.Sprint(c.others[0].Status(testContext(t)).Warnings); !strings.Contains(warnings, c.first.id+" is slow") {
				t.Errorf("a follower's status has the warnings %s", warnings)
			}
			c.wantNote("gave up leadership")
			if got := counterValue(t, c.first.metrics.slowTransfers); got != 1 {
				t.Errorf("the metric counts %v transfers", got)
			}
			elapsed := stopwatch(t)
			if c.propose("quick"); elapsed() > slowSync/5 {
				t.Errorf("a write takes %v", elapsed())
			}
			c.wantElections(0, 30*time.Second)
		})
	}
}

func TestLeaderThatIsSlowForAnotherReasonHandsOver(t *testing.T) {
	t.Parallel()
	for name, begin := range map[string]func(c *diskCluster){
		"it applies slowly":  func(c *diskCluster) { c.first.beforeApply(func() { time.Sleep(slowSync / 5) }) },
		"it is far from all": func(c *diskCluster) { c.distant.Store(c.first.address, true) },
	} {
		bubble.Subtest(t, name, func(t *testing.T) {
			c := newDiskCluster(t, 3)
			begin(c)
			c.wantElections(0, 15*time.Second)
			c.wantElections(1, 25*time.Second)
			c.wantElections(0, 30*time.Second)
		})
	}
}

// The stores of these nodes make steps all the time, as in a long compaction, so the watchdog reports nothing.
func TestLeaderThatAppliesNothingResignsIfAnotherVoterDoes(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		voters, down, stopped int
		elections             uint64
	}{
		"three voters":          {voters: 3, elections: 1},
		"two voters":            {voters: 2, elections: 1},
		"five voters":           {voters: 5, down: 2, elections: 1},
		"a follower is down":    {voters: 3, down: 1, elections: 1},
		"a follower stops too":  {voters: 3, stopped: 1, elections: 1},
		"nobody applies at all": {voters: 3, stopped: 2},
	} {
		bubble.Subtest(t, name, func(t *testing.T) {
			c := newDiskCluster(t, test.voters)
			for _, node := range c.others[:test.down] {
				c.stop(node.id)
			}
			for _, node := range c.others[:test.stopped] {
				stopApplying(t, node)
			}
			stopApplying(t, c.first)
			c.wantElections(0, 4*time.Second)
			c.wantElections(test.elections, 3*time.Second)
			if test.elections > 0 {
				c.propose("after the election")
			}
			c.wantElections(0, 30*time.Second)
		})
	}
}

func TestLeaderStaysIfNoOtherWouldBeFaster(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		voters int
		begin  func(c *diskCluster)
	}{
		"all disks are slow": {3, func(c *diskCluster) { c.setSyncTime(slowSync/2, c.others...) }},
		"two of three":       {3, func(c *diskCluster) { c.setSyncTime(slowSync/2, c.others[0]) }},
		"three of five":      {5, func(c *diskCluster) { c.setSyncTime(slowSync/2, c.others[:2]...) }},
		"a follower is down": {3, func(c *diskCluster) { c.stop(c.others[0].id) }},
		"a distant follower": {3, func(c *diskCluster) { c.distant.Store(c.others[0].address, true) }},
		"a little slower":    {3, func(c *diskCluster) { c.setSyncTime(90*time.Millisecond, c.first) }},
		"one short stall": {3, func(c *diskCluster) {
			c.setSyncTime(2*time.Second, c.first)
			c.write(time.Second)
			c.setSyncTime(time.Millisecond, c.first)
		}},
		"nothing is written": {3, func(c *diskCluster) {
			c.write(8 * time.Second)
			time.Sleep(80 * time.Second)
			c.write(8 * time.Second)
			c.setSyncTime(time.Millisecond, c.first)
		}},
		"a fast standby is no voter": {3, func(c *diskCluster) {
			c.setSyncTime(slowSync/2, c.others[0])
			far := c.join("far")
			if err := c.first.AddMember(testContext(c.t), far.id, far.address); err != nil {
				c.t.Fatal(err)
			}
		}},
	} {
		bubble.Subtest(t, name, func(t *testing.T) {
			c := newDiskCluster(t, test.voters)
			c.setSyncTime(slowSync/2, c.first)
			test.begin(c)
			c.wantElections(0, 40*time.Second)
			if c.wantNote(""); !c.first.IsLeader() {
				t.Error("another node leads")
			}
		})
	}
}

func TestSlowLeaderWaitsForAFitSuccessor(t *testing.T) {
	bubble.Run(t, testSlowLeaderWaitsForAFitSuccessor)
}

func testSlowLeaderWaitsForAFitSuccessor(t *testing.T) {
	c := newDiskCluster(t, 3)
	c.others[0].SetDrained(true)
	c.others[1].SetDrained(true)
	c.setSyncTime(slowSync, c.first)
	c.wantElections(0, 35*time.Second)
	c.wantNote("each faster voter is drained")
	c.others[1].SetDrained(false)
	c.wantElections(1, 15*time.Second)
	if leader := c.leader(); leader != c.others[1] {
		t.Errorf("%s leads", leader.id)
	}
}

func TestSlowNodeRestsAfterATransfer(t *testing.T) { bubble.Run(t, testSlowNodeRestsAfterATransfer) }

func testSlowNodeRestsAfterATransfer(t *testing.T) {
	c := newDiskCluster(t, 3)
	c.setSyncTime(slowSync, c.first)
	c.wantElections(1, 40*time.Second)
	c.setSyncTime(time.Millisecond, c.first)
	c.agree()
	eventually(t, "the first leader leads again", func() bool {
		leader, _ := c.leader().TransferLeadership(testContext(t), c.first.id)
		return leader == c.first.id
	})
	c.setSyncTime(slowSync, c.first)
	c.wantElections(0, 40*time.Second)
	c.wantNote("it tries no transfer before")
	time.Sleep(restAfterHandOver)
	c.wantElections(1, 40*time.Second)
}
