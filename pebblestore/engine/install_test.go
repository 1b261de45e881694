package engine

import (
	"errors"
	"io/fs"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
	"weak"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
)

// A node applies nothing during Install, and a slow disk takes minutes to close and remove the old
// state. Commits go on meanwhile, and only Close waits for the removal.
func TestInstallDoesNotWaitForTheRemovalOfTheOldState(t *testing.T) {
	t.Parallel()
	stream := streamOf(t, newStore(t, vfs.NewMem(), 7))
	synctest.Test(t, func(t *testing.T) {
		var slow atomic.Bool
		release := make(chan struct{})
		db := open(t, testOptions(t, errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
			if slow.Load() && op.Kind == errorfs.OpRemoveAll && strings.Contains(op.Path, generationName(1)) {
				<-release
			}
			return nil
		}))))
		old := db.generation.dir
		slow.Store(true)
		if err := receive(t, db, stream, len(stream)); err != nil {
			t.Fatal(err)
		}
		db.commitPairs(t, 8, ordered("b"), "after the snapshot")

		closed := make(chan error, 1)
		go func() { closed <- db.Close() }()
		synctest.Wait()
		if len(closed) > 0 {
			t.Error("Close has returned while the old state is being removed")
		}
		close(release)
		if err := <-closed; err != nil {
			t.Error(err)
		}
		if _, err := db.fs.Stat(old); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("the old state after Close: %v", err)
		}
	})
}

// A replaced state has caches, filters and memtables of hundreds of megabytes.
// The test is not parallel: others would keep the objects in Pebble's pools alive.
func TestAReplacedStateIsGarbage(t *testing.T) {
	stream := streamOf(t, newStore(t, vfs.NewMem(), 7))
	synctest.Test(t, func(t *testing.T) {
		db := open(t, testOptions(t, vfs.NewMem()))
		defer mustClose(t, db)
		// Among the many timers of a node, the runtime does not bother to remove a few stopped ones.
		for range 1000 {
			defer time.AfterFunc(time.Hour, func() {}).Stop()
		}
		old := weak.Make(db.generation)
		if err := receive(t, db, stream, len(stream)); err != nil {
			t.Fatal(err)
		}
		db.commitPairs(t, 8, ordered("b"), "after the snapshot")
		db.retiring.Wait()
		synctest.Wait()
		for range 5 { // pools and finalizers take some collections
			runtime.GC()
		}
		if old.Value() != nil {
			t.Error("something still refers to the replaced state")
		}
	})
}
