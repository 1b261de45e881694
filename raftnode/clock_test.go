package raftnode

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/raftnode/internal/clock"
	"tidemark/raftnode/logstore"
	"tidemark/testbed/bubble"
)

// A node finds the server time of the last command in its log, even if other entries follow it.
func TestLastStamp(t *testing.T) { bubble.Run(t, testLastStamp) }

func testLastStamp(t *testing.T) {
	c := newCluster(t, logstore.WAL, 1, nil)
	before := tidemark.Time(time.Now().UnixNano())
	c.propose("x")
	after := tidemark.Time(time.Now().UnixNano())
	joined := c.join("n2")
	if err := c.leader().AddMember(testContext(t), "n2", joined.address); err != nil {
		t.Fatal(err)
	}
	stampOf := func(n *testNode) (tidemark.Time, error) { return lastStamp(&n.cfg, n.logs) }
	if stamp, err := stampOf(c.leader()); err != nil || stamp < before || stamp > after {
		t.Errorf("the last stamp is %v, want one from %v to %v: %v", stamp.Go(), before.Go(), after.Go(), err)
	}
	fresh := c.join("n3")
	if stamp, err := stampOf(fresh); err != nil || stamp != tidemark.NoTime {
		t.Errorf("the last stamp of a new node is %v: %v", stamp.Go(), err)
	}
	// The year 1970 would pass for a long downtime, and nothing would expire for an hour.
	if err := fresh.logs.Log().StoreLog(&raft.Log{Index: 1, Term: 1, Type: raft.LogNoop}); err != nil {
		t.Fatal(err)
	}
	if stamp, err := stampOf(fresh); err != nil || stamp != tidemark.NoTime {
		t.Errorf("the last stamp of a node that stopped before the first command is %v: %v", stamp.Go(), err)
	}
}

// A single voter starts with a clock that is ten days ahead. It trusts the clock only after it has
// run for an hour, no matter how often it restarts meanwhile and what it has stamped.
func TestRestartDoesNotSettleClock(t *testing.T) { bubble.Run(t, testRestartDoesNotSettleClock) }

func testRestartDoesNotSettleClock(t *testing.T) {
	var wrong, passed atomic.Int64
	begun := time.Now()
	c := newCluster(t, logstore.WAL, 1, func(cfg *Config) {
		cfg.Clock = func() time.Time { return time.Now().Add(time.Duration(wrong.Load() + passed.Load())) }
		cfg.Elapsed = func() time.Duration { return time.Since(begun) + time.Duration(passed.Load()) }
	})
	doubt := func() error {
		_, err := c.leader().AgreedTime()
		return err
	}
	c.propose("x")
	if err := doubt(); err != nil {
		t.Errorf("a new node doubts its clock: %v", err)
	}
	wrong.Store(int64(10 * 24 * time.Hour))
	for range 2 {
		c.stop("n1")
		c.restart("n1")
		c.propose("y")
		if doubt() == nil {
			t.Error("a clock that was wrong at the start is trusted at once")
		}
	}
	passed.Store(int64(clock.LongDowntime))
	if err := doubt(); err != nil {
		t.Errorf("after an hour: %v", err)
	}
	eventually(t, "the clock has settled for the next start, too", func() bool {
		_, err := os.Stat(filepath.Join(c.leader().Node.dir.Path(), clock.UnsettledFile))
		return errors.Is(err, fs.ErrNotExist)
	})
}
