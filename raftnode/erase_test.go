package raftnode

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"tidemark/raftnode/logstore"
	"tidemark/testbed/bubble"
)

// calm lets minutes of an idle cluster pass quickly.
func calm(cfg *Config) {
	cfg.HeartbeatTimeout, cfg.ElectionTimeout, cfg.LeaderLeaseTimeout = 2*time.Second, 2*time.Second, 2*time.Second
	cfg.CommitTimeout, cfg.ProbeInterval = 200*time.Millisecond, time.Second
	cfg.SnapshotInterval = time.Second
}

func filesWith(t *testing.T, dir, text string) (paths []string) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		if content, _ := os.ReadFile(path); bytes.Contains(content, []byte(text)) { // it may be gone by now
			paths = append(paths, path)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return paths
}

// An entry leaves the files of an idle cluster although it is the last one, and although nodes restart.
func TestOldEntriesAreErased(t *testing.T) {
	bothLogStores(t, func(t *testing.T, kind logstore.Kind) {
		const after, secret = 20 * time.Second, "what nobody is to read again"
		c := newCluster(t, kind, 3, func(cfg *Config) {
			calm(cfg)
			cfg.EraseAfter = after
		})
		c.propose(secret)
		time.Sleep(after / 2)
		for id, node := range c.nodes {
			if len(filesWith(t, node.dir, secret)) == 0 {
				t.Errorf("%s has erased a young entry", id)
			}
		}
		follower := c.followers(c.leader())[0].id
		c.stop(follower)
		c.restart(follower)
		time.Sleep(after + after/2)
		for id, node := range c.nodes {
			if paths := filesWith(t, node.dir, secret); len(paths) > 0 || !node.ErasureDue().IsZero() {
				t.Errorf("%s still has the entry in %v", id, paths)
			}
		}
		c.stopAll()
		for id := range c.nodes {
			c.restart(id)
		}
		c.propose("later")
		c.agree()
	})
}

// A quiet node does not make its state durable, since each time costs its store a table. A log that is worth it is cut
// although no entry comes any more.
func TestSnapshotsOnlyCutTheLog(t *testing.T) { bubble.Run(t, testSnapshotsOnlyCutTheLog) }
func testSnapshotsOnlyCutTheLog(t *testing.T) {
	c := newCluster(t, logstore.WAL, 1, func(cfg *Config) {
		calm(cfg)
		cfg.TrailingTime = shortTrailing
		cfg.SnapshotBytes = worthBytes + 1<<20
	})
	node := c.leader()
	durable := node.machine.DurableIndex()
	quiet := func(entries int) {
		for range entries {
			c.propose("small")
			time.Sleep(time.Second)
		}
	}
	if quiet(150); node.machine.DurableIndex() != durable {
		t.Error("the quiet node has taken a snapshot")
	}
	large := strings.Repeat("x", 400<<10)
	for range worthBytes/len(large) + 1 {
		c.propose(large)
	}
	if quiet(5); node.machine.DurableIndex() != durable {
		t.Error("the node has taken a snapshot before SnapshotBytes")
	}
	for range 3 {
		c.propose(large)
	}
	quiet(1)
	c.fill("behind", trailingEntries)
	time.Sleep(shortTrailing + 10*time.Second)
	if first, last := node.logs.FirstIndex(), node.logs.LastIndex(); last-first > trailingEntries {
		t.Errorf("long after the last entry, the log has %d to %d", first, last)
	}
}

// The operator's erasure ends what the node reports as overdue. The node's own next check may be hours away.
func TestErasingByHandEndsWhatIsDue(t *testing.T) { bubble.Run(t, testErasingByHandEndsWhatIsDue) }
func testErasingByHandEndsWhatIsDue(t *testing.T) {
	const after = 20 * time.Second
	c := newCluster(t, logstore.WAL, 1, func(cfg *Config) {
		calm(cfg)
		cfg.EraseAfter = after
	})
	node := c.leader()
	backup := node.retention.hold(node.machine.Applied().Index)
	c.propose("held")
	for range 2 * after / time.Second {
		node.retention.extend(backup)
		time.Sleep(time.Second)
	}
	if node.ErasureDue().IsZero() {
		t.Fatal("nothing is due although the log is held")
	}
	node.retention.release(backup)
	c.propose("later")
	if err := node.EraseLog(t.Context(), node.machine.Applied().Index); err != nil {
		t.Fatal(err)
	}
	if due := node.ErasureDue(); !due.IsZero() {
		t.Errorf("entries of %v are still due", due)
	}
}

// Erasing it would make all nodes of a new cluster flush at the same moment.
func TestFirstConfigurationIsNotOld(t *testing.T) {
	bothLogStores(t, func(t *testing.T, kind logstore.Kind) {
		c := newCluster(t, kind, 3, func(cfg *Config) {
			calm(cfg)
			cfg.EraseAfter = time.Hour
		})
		c.propose("young")
		for id, node := range c.nodes {
			if old := node.compactor.lastBefore(time.Now().Add(-time.Hour), node.raft.LastIndex()); old > 0 {
				t.Errorf("%s takes entry %d for an hour old", id, old)
			}
		}
	})
}
