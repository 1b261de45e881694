//go:build !race

package pebblestore_test

// With the race detector, Pebble checks itself at each step: what is here would take minutes.

import (
	"errors"
	"io"
	"math/rand/v2"
	"testing"

	"tidemark/pebblestore"
	"tidemark/pebblestore/storetest"
	"tidemark/testbed/depth"
)

// backUp reads snapshots of the store, one after the other, until stop is closed, and
// returns how many it read. Each is whole.
func backUp(t *testing.T, s *pebblestore.Store, stop <-chan struct{}) <-chan int {
	done := make(chan int)
	go func() {
		count := 0
		defer func() { done <- count }()
		for {
			select {
			case <-stop:
				return
			default:
			}
			snapshot, err := s.OpenSnapshot()
			if err != nil {
				t.Errorf("open snapshot: %v", err)
				return
			}
			n, err := io.Copy(io.Discard, snapshot)
			if err := errors.Join(err, snapshot.Close()); err != nil || n != snapshot.Size() {
				t.Errorf("read %d of %d bytes of a snapshot: %v", n, snapshot.Size(), err)
				return
			}
			count++
		}
	}()
	return done
}

// Backups are made of a store while it is written to and loses power, also within the
// backups. What is left is the state after some batch, as without them, and no
// checkpoint of theirs.
func TestBackupsBesideCrashes(t *testing.T) {
	t.Parallel()
	for seed := range depth.Variants(4, 1) {
		fs := newCrashes(seed)
		o := storetest.Options(t, fs)
		o.MemtableBytes = 16 << 10
		s := storetest.OpenAt(t, storetest.Dir, o)
		c := chance{rand.New(rand.NewPCG(seed, 8))}
		history := map[uint64]*model{0: newModel()}
		m := history[0]
		fs.note = func() any { return s.DurableIndex() }
		stop := make(chan struct{})
		count := backUp(t, s, stop)
		fs.setEvery(23 + int(seed))
		for len(fs.taken()) < 20 {
			m = c.batch(t, s, m)
			history[m.applied.Index] = m
		}
		fs.setEvery(0)
		close(stop)
		if n := <-count; n == 0 {
			t.Errorf("seed %d: no backup was made", seed)
		}
		for _, crash := range fs.taken() {
			afterCrash(t, crash.fs, history, crash.note.(uint64))
			onlyOneGeneration(t, crash.fs)
		}
	}
}

// Snapshots are opened beside installs on a store that loses power. Neither waits for the
// other for ever, and what is left is one of the states that were installed, whole.
func TestSnapshotsBesideInstallsAndCrashes(t *testing.T) {
	t.Parallel()
	for seed := range depth.Variants(4, 1) {
		c := chance{rand.New(rand.NewPCG(seed, 10))}
		source := storetest.Open(t, nil)
		sent := newModel()
		fs := newCrashes(seed)
		s := storetest.Open(t, fs)
		history := map[uint64]*model{0: newModel()}
		stop := make(chan struct{})
		count := backUp(t, s, stop)
		fs.setEvery(61 + int(seed))
		for range 12 {
			for range 3 {
				sent = c.batch(t, source, sent)
			}
			installed := sent.clone()
			// Before it is in force: a crash may come as soon as it is.
			installed.applied.InstalledIndex = sent.applied.Index
			history[sent.applied.Index] = installed
			if got := transfer(t, source, s); got.Index != sent.applied.Index {
				t.Fatalf("installed %+v, sent %+v", got, sent.applied)
			}
		}
		fs.setEvery(0)
		close(stop)
		if n := <-count; n == 0 || len(fs.taken()) < 10 {
			t.Errorf("seed %d: %d snapshots were opened, and there were %d crashes", seed, n, len(fs.taken()))
		}
		for _, crash := range depth.Sample(fs.taken()) {
			afterCrash(t, crash.fs, history, 0)
			onlyOneGeneration(t, crash.fs)
		}
	}
}
