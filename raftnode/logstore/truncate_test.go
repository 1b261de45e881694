package logstore

import (
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"testing"
)

func segmentFiles(t *testing.T, o Options) int {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(o.logPath(), "*.wal"))
	if err != nil {
		t.Fatal(err)
	}
	return len(paths)
}

// A slow disk takes half a minute to remove some hundred segments. Raft's main loop appends and resolves
// conflicts meanwhile, and a crash in between leaves a log that opens.
func TestWritesDoNotWaitForTheRemovalOfSegments(t *testing.T) {
	t.Parallel()
	o := testOptions(t, WAL)
	o.Durable = func() uint64 { return 950 }
	s := mustOpen(t, o)
	mustAppend(t, s, 1, 1000, 1)
	before := segmentFiles(t, o)
	reached, release := make(chan struct{}), make(chan struct{})
	slowDisk := sync.OnceFunc(func() {
		close(reached)
		<-release
	})
	s.log.removeFile = func(path string) error {
		slowDisk()
		return os.Remove(path)
	}
	deleted := make(chan error, 1)
	go func() { deleted <- s.Log().DeleteRange(1, 950) }()
	select {
	case <-reached:
	case err := <-deleted:
		t.Fatalf("the library has removed the segments, under its lock for writes: %v", err)
	}

	crashed := o
	func() {
		defer close(release)
		mustAppend(t, s, 1001, 1020, 1)
		if err := s.Log().DeleteRange(1011, 1020); err != nil {
			t.Fatal(err)
		}
		crashed.Dir = copyDir(t, o.Dir)
	}()
	if err := <-deleted; err != nil {
		t.Fatal(err)
	}
	mustHold(t, s, 951, 1010, term(1))
	mustHold(t, mustOpen(t, crashed), 951, 1010, term(1))
	for _, o := range []Options{o, crashed} {
		if left := segmentFiles(t, o); left > 3 || before < 6 {
			t.Errorf("%s has %d segments of %d", o.Dir, left, before)
		}
	}
}

// GetLog asks the cache first. Nobody may learn of a deletion while the cache still has its entries.
func TestBoundsAndCacheChangeTogether(t *testing.T) {
	t.Parallel()
	for name, remove := range map[string]func(*Store) error{
		"prefix": func(s *Store) error { return s.Log().DeleteRange(1, 3) },
		"suffix": func(s *Store) error { return s.Log().DeleteRange(5, 6) },
		"all":    func(s *Store) error { _, err := s.SnapshotInstalled(9, 1); return err },
	} {
		o := testOptions(t, WAL)
		o.Durable = func() uint64 { return map[string]uint64{"prefix": 3, "all": 9}[name] }
		s := mustOpen(t, o)
		mustAppend(t, s, 1, 6, 1)
		cache, removed := &s.log.cache.mu, make(chan error)
		cache.RLock()
		go func() { removed <- remove(s) }()
		for cache.TryRLock() { // until the deletion waits for the cache
			cache.RUnlock()
			runtime.Gosched()
		}
		if s.log.mu.TryLock() {
			t.Errorf("%s: the log has %d to %d, and the cache still has all", name, s.log.first, s.log.last)
			s.log.mu.Unlock()
		}
		cache.RUnlock()
		if err := <-removed; err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}
