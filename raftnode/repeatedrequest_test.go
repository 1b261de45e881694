package raftnode

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"tidemark/raftnode/logstore"
	"tidemark/testbed/bubble"
)

// afterSnapshotLog calls stored when a follower has stored the first entries after an installed snapshot,
// before Raft answers.
type afterSnapshotLog struct {
	raft.LogStore
	machine StateMachine
	stored  func()
}

func (l afterSnapshotLog) StoreLogs(logs []*raft.Log) error {
	err := l.LogStore.StoreLogs(logs)
	if at := l.machine.Applied().InstalledIndex; at > 0 && logs[0].Index == at+1 {
		l.stored()
	}
	return err
}

// afterInstall is a cluster in which the follower has just installed a snapshot, and has an empty log.
type afterInstall struct {
	*testCluster
	t               *testing.T
	first, follower *testNode
	others          []*testNode
	// beforeAnswer runs once, before the follower answers the first request after the snapshot.
	beforeAnswer atomic.Pointer[func()]
}

func newAfterInstall(t *testing.T, kind logstore.Kind, nodes int) *afterInstall {
	c := &afterInstall{t: t}
	c.testCluster = newCluster(t, kind, nodes, func(cfg *Config) {
		keepNoLog(cfg)
		machine := cfg.Machine
		cfg.wrapLog = func(log raft.LogStore) raft.LogStore {
			return afterSnapshotLog{log, machine, func() {
				if do := c.beforeAnswer.Swap(nil); do != nil {
					(*do)()
				}
			}}
		}
	})
	c.propose("a")
	c.agree()
	c.first = c.leader()
	c.follower = c.followers(c.first)[0]
	c.others = c.followers(c.first)[1:]
	c.stop(c.follower.id)
	c.outrun(c.first)
	c.restart(c.follower.id)
	eventually(t, "the leader knows of the install", func() bool {
		return c.follower.machine.Applied().InstalledIndex > 0 && !c.first.snapshots.sending()
	})
	return c
}

// keepNoLog makes a follower that was away need a snapshot. The timeouts are the defaults, so that a leader
// stays in office while a follower restarts.
func keepNoLog(cfg *Config) {
	cfg.TrailingTime = time.Nanosecond
	cfg.TrailingBytes = 1
	cfg.HeartbeatTimeout = DefaultConfig().HeartbeatTimeout
	cfg.ElectionTimeout = DefaultConfig().ElectionTimeout
	cfg.LeaderLeaseTimeout = DefaultConfig().LeaderLeaseTimeout
}

// outrun commits more entries than Raft keeps by itself, and has the nodes shorten their logs.
func (c *testCluster) outrun(nodes ...*testNode) {
	c.t.Helper()
	for i := range 70 {
		c.propose(fmt.Sprint("while away ", i))
	}
	for _, node := range nodes {
		if _, _, err := node.TakeSnapshot(testContext(c.t)); err != nil {
			c.t.Fatal(err)
		}
	}
}

// loseAnswer proposes a command, and cuts the follower off when it has stored it.
func (c *afterInstall) loseAnswer(command string) {
	var lost atomic.Bool
	lose := func() {
		c.network.isolate(c.follower.id)
		lost.Store(true)
	}
	c.beforeAnswer.Store(&lose)
	c.first.ProposeAsync([]byte(command))
	eventually(c.t, "the follower stores "+command, lost.Load)
}

// catchesUpFromTheLog fails unless the cluster commits, and the follower needs no other snapshot.
func (c *afterInstall) catchesUpFromTheLog() []string {
	c.t.Helper()
	before := counterValue(c.t, c.follower.metrics.snapshotsInstalled)
	c.network.heal(c.follower.id)
	c.propose("last")
	commands := c.agree()
	if more := counterValue(c.t, c.follower.metrics.snapshotsInstalled) - before; more > 0 {
		c.t.Errorf("the follower needed %v more snapshots", more)
	}
	return commands
}

// The leader repeats a request whose previous entry is the last one of the snapshot. The follower's log
// does not have that entry.
func TestFollowerAcceptsARepeatedRequestAfterASnapshot(t *testing.T) {
	t.Parallel()
	for name, trigger := range map[string]func(c *afterInstall){
		"lost answer": func(c *afterInstall) {
			c.stop(c.others[0].id)
			c.loseAnswer("repeated")
		},
		"restart before the answer": func(c *afterInstall) {
			c.stop(c.others[0].id)
			c.loseAnswer("repeated")
			c.stop(c.follower.id)
			c.follower.machine.crash()
			c.restart(c.follower.id)
		},
		"answer after the timeout": func(c *afterInstall) {
			c.stop(c.others[0].id)
			slowDisk := func() { time.Sleep(6 * time.Second) }
			c.beforeAnswer.Store(&slowDisk)
			c.first.ProposeAsync([]byte("repeated"))
		},
	} {
		for _, kind := range []logstore.Kind{logstore.WAL, logstore.BoltDB} {
			bubble.Subtest(t, name+"/"+string(kind), func(t *testing.T) {
				c := newAfterInstall(t, kind, 3)
				trigger(c)
				if commands := c.catchesUpFromTheLog(); !slices.Contains(commands, "repeated") {
					t.Errorf("the command of the repeated request is missing: %v", commands)
				}
			})
		}
	}
}

func TestFollowerReplacesTheFirstEntryAfterASnapshot(t *testing.T) {
	t.Parallel()
	for _, kind := range []logstore.Kind{logstore.WAL, logstore.BoltDB} {
		bubble.Subtest(t, string(kind), func(t *testing.T) {
			c := newAfterInstall(t, kind, 5)
			c.agree()
			for _, node := range c.others {
				c.network.isolate(node.id)
			}
			c.loseAnswer("never committed")
			c.stop(c.first.id)
			for _, node := range c.others {
				c.network.heal(node.id)
			}
			c.propose("of the next leader")
			if commands := c.catchesUpFromTheLog(); slices.Contains(commands, "never committed") {
				t.Errorf("the conflicting entry was applied: %v", commands)
			}
		})
	}
}
