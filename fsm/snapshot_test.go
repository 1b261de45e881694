package fsm

import (
	"io"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"tidemark/internal/failstop/progress"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
)

// The watchdog sees a read of a snapshot that hangs. Nothing else waits for it, but it blocks other
// backups and keeps disk space.
func TestReadOfASnapshotThatHangsIsSeen(t *testing.T) {
	t.Parallel()
	var hang atomic.Bool
	reached, release := make(chan struct{}, 1), make(chan struct{})
	options := pebblestore.DefaultOptions()
	options.FS = errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
		if hang.Load() && (op.Kind == errorfs.OpFileRead || op.Kind == errorfs.OpFileReadAt) {
			reached <- struct{}{}
			<-release
		}
		return nil
	}))
	store, err := pebblestore.Open("store", options)
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	m := New(store, Options{})
	m.ApplyBatch([]raftlog.Entry{commandsOf(1, 1, Noop{}.Encode())})
	snapshot, err := m.OpenSnapshot()
	if err != nil {
		t.Fatal(err)
	}
	stands := func(watch *progress.Watch) (what []string) {
		watch.Look(func(name string, looks int) {
			if looks > 0 {
				what = append(what, name)
			}
		})
		return what
	}
	watch := progress.NewWatch(m.Meters()...)
	hang.Store(true)
	read := make(chan error, 1)
	go func() {
		_, err := io.Copy(io.Discard, snapshot)
		read <- err
	}()
	<-reached
	if what := stands(watch); what != nil {
		t.Errorf("%v stand at the first look", what)
	}
	if what := stands(watch); len(what) != 1 || what[0] != "snapshot_read" {
		t.Errorf("%v stand, want snapshot_read", what)
	}
	hang.Store(false)
	close(release)
	if err := <-read; err != nil {
		t.Error(err)
	}
	if what := stands(watch); what != nil {
		t.Errorf("%v stand when it has moved on", what)
	}
	if err := snapshot.Close(); err != nil {
		t.Error(err)
	}
}
