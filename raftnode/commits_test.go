package raftnode

import (
	"context"
	"math"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"tidemark/raftnode/internal/commits"
	"tidemark/raftnode/logstore"
	"tidemark/testbed/bubble"
)

// slowTimer is the CommitTimeout of a timedCluster.
const slowTimer = 100 * time.Millisecond

// timedCluster returns a cluster in which only a timer lets virtual time pass, and no probe asks for read indexes.
// Its leader is n1.
func timedCluster(t *testing.T, size int, tune func(*Config)) (c *testCluster, leader *testNode) {
	c = newCluster(t, logstore.WAL, size, func(cfg *Config) {
		cfg.CommitTimeout = slowTimer
		cfg.ProbeInterval = time.Hour
		if tune != nil {
			tune(cfg)
		}
	})
	c.propose("first")
	c.agree()
	leader = c.lead("n1")
	c.connectQuestions(leader)
	c.agree()
	return c, leader
}

// connectQuestions waits until the leader and its followers can ask each other.
func (c *testCluster) connectQuestions(leader *testNode) {
	c.t.Helper()
	connected := func(from, to *testNode) bool {
		return from.questions.Get(to.id, to.address) != nil
	}
	for _, node := range c.followers(leader) {
		eventually(c.t, node.id+" is connected", func() bool { return connected(node, leader) && connected(leader, node) })
	}
}

func mustPropose(t *testing.T, leader *testNode) (index uint64) {
	t.Helper()
	result, err := leader.Propose(testContext(t), []byte("command"))
	if err != nil {
		t.Fatal(err)
	}
	return result.Position.Index
}

// timeToApply returns how long a node takes to apply an index.
func timeToApply(t *testing.T, node *testNode, index uint64) time.Duration {
	t.Helper()
	elapsed := stopwatch(t)
	if err := node.WaitApplied(testContext(t), index); err != nil {
		t.Fatal(err)
	}
	return elapsed()
}

// timeToRead returns how long a linearizable read takes, which must show an index.
func timeToRead(t *testing.T, node *testNode, written uint64) time.Duration {
	t.Helper()
	elapsed := stopwatch(t)
	index, err := node.ReadIndex(testContext(t))
	if err != nil || index < written {
		t.Fatalf("%s has the read index %d after a write at %d: %v", node.id, index, written, err)
	}
	timeToApply(t, node, index)
	return elapsed()
}

func TestFollowerReadsWithoutWaitingForATimer(t *testing.T) {
	bubble.Run(t, testFollowerReadsWithoutWaitingForATimer)
}

func testFollowerReadsWithoutWaitingForATimer(t *testing.T) {
	for _, size := range []int{3, 5} {
		c, leader := timedCluster(t, size, nil)
		for _, node := range c.followers(leader) {
			if took := timeToRead(t, node, mustPropose(t, leader)); took != 0 {
				t.Errorf("a linearizable read on %s of %d took %v", node.id, size, took)
			}
			index := mustPropose(t, leader)
			node.SeekCommit(index)
			if took := timeToApply(t, node, index); took != 0 {
				t.Errorf("a session read on %s of %d took %v", node.id, size, took)
			}
		}
	}
}

func TestCommitThatIsKnownIsNotSought(t *testing.T) { bubble.Run(t, testCommitThatIsKnownIsNotSought) }

func testCommitThatIsKnownIsNotSought(t *testing.T) {
	c, leader := timedCluster(t, 3, nil)
	node := c.followers(leader)[0]
	index := mustPropose(t, leader)
	timeToApply(t, node, index)
	before := counterValue(t, node.metrics.reads.SmallQuestions)
	node.SeekCommit(index)
	synctest.Wait()
	if asked := counterValue(t, node.metrics.reads.SmallQuestions) - before; asked != 0 {
		t.Errorf("the follower asked %v times", asked)
	}
}

func TestReadIndexThatOvertakesItsEntry(t *testing.T) {
	bubble.Run(t, testReadIndexThatOvertakesItsEntry)
}

func testReadIndexThatOvertakesItsEntry(t *testing.T) {
	var disk gate
	c, leader := timedCluster(t, 3, func(cfg *Config) {
		if cfg.NodeID == "n2" {
			cfg.wrapLog = func(l raft.LogStore) raft.LogStore { return pausedLog{l, &disk} }
		}
	})
	node := c.nodes["n2"]
	disk.close()
	defer disk.open()
	written := mustPropose(t, leader)
	if index, err := node.ReadIndex(testContext(t)); err != nil || index != written {
		t.Fatal(index, err)
	}
	disk.open()
	if took := timeToApply(t, node, written); took != 0 {
		t.Errorf("the follower applied the entry %v after it had stored it", took)
	}
}

// lateSyncs are Logs whose entries after an index are not synced until a gate opens.
type lateSyncs struct {
	Logs
	upTo *atomic.Uint64
	gate *gate
}

func (l lateSyncs) Synced(index uint64) uint64 { return min(l.Logs.Synced(index), l.upTo.Load()) }

func (l lateSyncs) AwaitSynced(index uint64) error {
	if index > l.upTo.Load() {
		l.gate.pass()
	}
	return l.Logs.AwaitSynced(index)
}

// Raft calls an entry committed that only one follower has on its disk. If the leader lost power now, the next one
// could replace the entry.
func TestFollowerAppliesNothingThatItsLeaderHasNotSynced(t *testing.T) {
	bubble.Run(t, testFollowerAppliesNothingThatItsLeaderHasNotSynced)
}

func testFollowerAppliesNothingThatItsLeaderHasNotSynced(t *testing.T) {
	var synced atomic.Uint64
	var disk gate
	synced.Store(math.MaxUint64)
	c, leader := timedCluster(t, 3, func(cfg *Config) {
		if open := cfg.OpenLogs; cfg.NodeID == "n1" {
			cfg.OpenLogs = func(o logstore.Options) (Logs, error) {
				logs, err := open(o)
				return lateSyncs{logs, &synced, &disk}, err
			}
		}
	})
	node := c.nodes["n2"]
	defer node.FollowCommits()()
	before := mustPropose(t, leader)
	disk.close()
	defer disk.open()
	synced.Store(before)
	pending := leader.ProposeAsync([]byte("unsynced"))
	eventually(t, "Raft calls it committed", func() bool { return leader.raft.CommitIndex() > before })
	if took := timeToRead(t, node, before); took != 0 {
		t.Errorf("a read waited %v for the leader's disk", took)
	}
	node.SeekCommit(before + 1)
	ctx, cancel := context.WithTimeout(t.Context(), commits.Hold+slowTimer)
	defer cancel()
	if node.WaitApplied(ctx, before+1) == nil {
		t.Fatal("the follower has applied the entry")
	}
	synced.Store(math.MaxUint64)
	disk.open()
	if _, err := pending.Wait(testContext(t)); err != nil {
		t.Fatal(err)
	}
	c.agree()
}

func TestCommitsAreAnnouncedToFollowersWithStreams(t *testing.T) {
	bubble.Run(t, testCommitsAreAnnouncedToFollowersWithStreams)
}

func testCommitsAreAnnouncedToFollowersWithStreams(t *testing.T) {
	c, leader := timedCluster(t, 3, nil)
	node := c.nodes["n2"]
	expect := func(when string, announced bool) {
		t.Helper()
		synctest.Wait()
		before := counterValue(t, node.metrics.learnedFromLeader)
		for range 10 { // an entry can bring its own commit, if the other follower was faster
			if took := timeToApply(t, node, mustPropose(t, leader)); announced && took != 0 {
				t.Errorf("%s, the follower applied an entry after %v", when, took)
			}
		}
		if learned := counterValue(t, node.metrics.learnedFromLeader) - before; !announced && learned != 0 {
			t.Errorf("%s, the follower got %v announcements", when, learned)
		}
	}
	expect("without a stream", false)
	end := node.FollowCommits()
	time.Sleep(10 * time.Millisecond) // for the dial
	expect("with a stream", true)
	time.Sleep(5 * commits.Hold / 2)
	expect("after an idle time", true)
	node.FollowCommits()()
	expect("after a second stream has ended", true)
	c.network.block(node.id, leader.id)
	c.network.unblock(node.id, leader.id)
	time.Sleep(time.Second)
	expect("after the connection broke", true)
	leader = c.lead("n3")
	time.Sleep(time.Second)
	expect("under the next leader", true)
	end()
	timeToApply(t, node, mustPropose(t, leader)) // answers the question that still waits
	expect("after the stream has ended", false)
	if learned := counterValue(t, c.nodes["n1"].metrics.learnedFromLeader); learned != 0 {
		t.Errorf("a node without streams got %v announcements", learned)
	}
}
