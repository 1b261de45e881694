package pebblestore_test

import (
	"errors"
	"fmt"
	"io"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"tidemark"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
	"tidemark/pebblestore/storetest"
	"tidemark/testbed/depth"
)

// besideLimit is how long calls that must not wait for each other may take, on a machine that is busy.
const besideLimit = time.Minute

// received returns a snapshot of another store, at an index, that s has finished receiving.
func received(t *testing.T, s *pebblestore.Store, index uint64) *pebblestore.Incoming {
	t.Helper()
	source := storetest.Open(t, nil)
	b := source.NewBatch()
	b.PutAccess(tidemark.AccessRecord{Revocation: &tidemark.Revocation{Principal: "eve", NotBefore: 5}})
	b.SetApplied(raftlog.Applied{Index: index - 1, Term: 1})
	if err := b.Commit(); err != nil {
		t.Fatal(err)
	}
	commit(t, source, index, draft("a", "m1", "x"))
	snapshot, err := source.OpenSnapshot()
	if err != nil {
		t.Fatal(err)
	}
	in, err := s.Receive()
	if err != nil {
		t.Fatal(err)
	}
	_, err = io.Copy(in, snapshot)
	_, finishErr := in.Finish()
	if err := errors.Join(err, finishErr, snapshot.Close(), source.Close()); err != nil {
		t.Fatal(err)
	}
	return in
}

// heldFlush opens a store with one commit, whose next flush waits in the file system, and begins to
// open a snapshot, which waits for that flush. opened gets the result.
func heldFlush(t *testing.T) (s *pebblestore.Store, in *pebblestore.Incoming, release func(), opened chan error) {
	t.Helper()
	var hold atomic.Bool
	held, released, once := make(chan struct{}), make(chan struct{}), sync.Once{}
	o := storetest.Options(t, errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpCreate && strings.HasSuffix(op.Path, "flush") && hold.Load() {
			once.Do(func() { close(held) })
			<-released
		}
		return nil
	})))
	s, err := pebblestore.Open(storetest.Dir, o) // not by storetest: if the test fails, Close would hang
	if err != nil {
		t.Fatal(err)
	}
	commit(t, s, 1, draft("a", "m1", "x"))
	in = received(t, s, 7)
	hold.Store(true)
	opened = make(chan error, 1)
	go func() { opened <- readSnapshot(s) }()
	<-held
	return s, in, func() { close(released) }, opened
}

// readSnapshot opens a snapshot, reads it and closes it.
func readSnapshot(s *pebblestore.Store) error {
	snapshot, err := s.OpenSnapshot()
	if err != nil {
		return err
	}
	if index := snapshot.Applied().Index; index != 1 && index != 7 {
		err = fmt.Errorf("the snapshot is of index %d", index)
	}
	_, readErr := io.Copy(io.Discard, snapshot)
	return errors.Join(err, readErr, snapshot.Close())
}

// ends returns the result of a call, or ends the test if there is none for a long time.
func ends(t *testing.T, name string, result chan error) error {
	t.Helper()
	select {
	case err := <-result:
		return err
	case <-time.After(besideLimit):
		stacks := make([]byte, 1<<20)
		t.Fatalf("%s has not ended\n%s", name, stacks[:runtime.Stack(stacks, true)])
		return nil
	}
}

// TestSnapshotBesideInstall: a snapshot that is opened while another state is installed holds one of the
// two states, and neither call waits for the other forever.
func TestSnapshotBesideInstall(t *testing.T) {
	t.Parallel()
	s, in, release, opened := heldFlush(t)
	installed := make(chan error, 1)
	go func() { installed <- s.Install(in) }()
	for s.Applied().Index != 7 { // the new state is in force, and Install waits for readers of the old one
		runtime.Gosched()
	}
	if !s.Access().Revoked("eve", 4) {
		t.Error("the new state can be read under the access rules of the old one")
	}
	release()
	if err := errors.Join(ends(t, "OpenSnapshot", opened), ends(t, "Install", installed)); err != nil {
		t.Error(err)
	}
	mustClose(t, s)
}

// TestSnapshotBesideClose: a snapshot that is opened while the store closes is refused.
func TestSnapshotBesideClose(t *testing.T) {
	t.Parallel()
	s, in, release, opened := heldFlush(t)
	if err := in.Abort(); err != nil {
		t.Fatal(err)
	}
	closed := make(chan error, 1)
	go func() { closed <- s.Close() }()
	for { // until Close has begun, and waits for readers
		if _, err := s.Head("a"); errors.Is(err, tidemark.ErrStopping) {
			break
		}
		runtime.Gosched()
	}
	release()
	if err := ends(t, "OpenSnapshot", opened); !errors.Is(err, tidemark.ErrStopping) {
		t.Errorf("OpenSnapshot: got %v, want ErrStopping", err)
	}
	if err := ends(t, "Close", closed); err != nil {
		t.Error(err)
	}
}

// TestSnapshotsBesideInstalls opens snapshots all the time while states are installed.
func TestSnapshotsBesideInstalls(t *testing.T) {
	t.Parallel()
	s, err := pebblestore.Open(storetest.Dir, storetest.Options(t, vfs.NewMem()))
	if err != nil {
		t.Fatal(err)
	}
	var stop atomic.Bool
	snapshots, installs := make(chan error, 1), make(chan error, 1)
	go func() {
		for !stop.Load() {
			snapshot, err := s.OpenSnapshot()
			if err == nil {
				err = snapshot.Close()
			}
			if err != nil {
				snapshots <- err
				return
			}
		}
		snapshots <- nil
	}()
	go func() {
		defer stop.Store(true)
		for index := uint64(1); index < depth.Pick[uint64](20, 80); index += 2 {
			commit(t, s, index, draft("a", fmt.Sprintf("m%d", index), "x"))
			if err := s.Install(received(t, s, index+1)); err != nil {
				installs <- err
				return
			}
		}
		installs <- nil
	}()
	if err := errors.Join(ends(t, "Install", installs), ends(t, "OpenSnapshot", snapshots)); err != nil {
		t.Error(err)
	}
	mustClose(t, s)
}
