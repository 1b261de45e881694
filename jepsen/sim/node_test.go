package sim

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"syscall"
	"testing"
	"time"

	"tidemark/testbed/bubble"
)

// withNode hands the test one of three nodes, which have served a write.
func withNode(t *testing.T, test func(*testing.T, *Node)) {
	t.Parallel()
	bubble.RunBare(t, func(t *testing.T) {
		o := Options{Seed: *first, Nodes: 3, SnapshotInterval: time.Second, TrailingTime: time.Minute}
		s := startForTrap(t, o, t.TempDir())
		defer s.stop(t)
		s.write(t, nil)
		test(t, s.Nodes[0])
	})
}

// A start that a disk holds up is not overtaken by another one of the same node.
func TestStartsTakeTurns(t *testing.T) {
	withNode(t, func(t *testing.T, node *Node) {
		node.running().die(false)
		goOn := node.faults.hang()
		var starting sync.WaitGroup
		for range 2 {
			starting.Go(func() {
				if err := node.start(); err != nil {
					t.Error(err)
				}
			})
		}
		time.Sleep(3 * time.Second)
		goOn()
		starting.Wait()
		if node.starts != 2 || node.running() == nil {
			t.Errorf("%d processes were started, and one runs: %v", node.starts, node.running() != nil)
		}
	})
}

// The goroutines of a dead process run on for a while. They must not overwrite the small files of the next one.
func TestADeadProcessLosesItsDirectory(t *testing.T) {
	withNode(t, func(t *testing.T, node *Node) {
		dead := node.running()
		dead.die(false)
		if err := node.start(); err != nil {
			t.Fatal(err)
		}
		if _, err := os.Stat(filepath.Join(dead.dir.Path(), "AGE")); err == nil {
			t.Error("the dead process still reaches its files")
		}
		if _, err := os.Stat(filepath.Join(node.running().dir.Path(), "AGE")); err != nil {
			t.Error(err)
		}
	})
}

// A process ends once, however many of its goroutines fail. Whoever sees it gone can start the next one.
func TestAProcessEndsAtOneInstant(t *testing.T) {
	withNode(t, func(t *testing.T, node *Node) {
		const deaths = 50
		for range deaths {
			dying := node.alive()
			var failing sync.WaitGroup
			for range 4 {
				failing.Go(func() { dying.exit(errNoSpace) })
			}
			for node.alive() != nil { // any other wait would return too late to see a death halfway
				runtime.Gosched()
			}
			if _, err := os.Lstat(dying.link); err == nil {
				t.Error("the process is gone, and still has its directory")
			}
			failing.Wait()
			if err := node.start(); err != nil {
				t.Fatal(err)
			}
		}
		if node.cluster.restarts != deaths {
			t.Errorf("%d deaths were counted as %d", deaths, node.cluster.restarts)
		}
	})
}

// A process that ends while Raft starts leaves no goroutine, which would fail the bubble of a whole run.
func TestASyncFailsWhileANodeStarts(t *testing.T) {
	t.Parallel()
	bubble.RunBare(t, func(t *testing.T) {
		o := Options{Seed: *first, Nodes: 3, SnapshotInterval: time.Second, TrailingTime: time.Minute, LogStore: true}
		s := startForTrap(t, o, t.TempDir())
		defer s.stop(t)
		s.write(t, nil)
		node := s.Nodes[0]
		kill := func() {
			if p := node.alive(); p != nil {
				p.die(false)
			}
		}
		ended := 0
		for operations := 1; operations <= 12; operations++ {
			kill()
			files := node.logFiles()
			files.crashAfter(operations, files.failSync)
			err := node.start()
			if err != nil && !errors.Is(err, syscall.EIO) {
				t.Fatalf("a failure after %d operations: %v", operations, err)
			}
			if err == nil && node.alive() == nil {
				ended++
			}
		}
		if ended == 0 {
			t.Error("no process has ended itself while it started; the test shows nothing")
		}
		kill()
		if err := node.start(); err != nil {
			t.Fatal(err)
		}
	})
}
