//go:build !race

package pebblestore_test

// Each of hundreds of crashes is opened and checked. With the race detector that takes minutes.

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark/pebblestore/storetest"
	"tidemark/testbed/depth"
)

// TestCrashLeavesPrefix loses power at random moments, within flushes and
// compactions too. What is left is the state after some batch, with that batch's
// applied record, and no earlier than what was known to be durable.
func TestCrashLeavesPrefix(t *testing.T) {
	t.Parallel()
	for seed := range depth.Variants(3, 1) {
		fs := newCrashes(seed)
		o := storetest.Options(t, fs)
		o.MemtableBytes = 16 << 10
		s := storetest.OpenAt(t, storetest.Dir, o)
		c := chance{rand.New(rand.NewPCG(seed, 3))}
		history := map[uint64]*model{0: newModel()}
		m := history[0]
		fs.note = func() any { return s.DurableIndex() }
		fs.setEvery(19 + int(seed))
		for range 150 {
			m = c.batch(t, s, m)
			history[m.applied.Index] = m
			if c.IntN(8) == 0 {
				if err := s.Sync(); err != nil {
					t.Fatal(err)
				}
			}
		}
		fs.setEvery(0)
		if len(fs.clones) < 20 {
			t.Errorf("seed %d: there were only %d crashes", seed, len(fs.clones))
		}
		reached := map[uint64]bool{}
		for _, crash := range depth.Sample(fs.clones) {
			index := afterCrash(t, crash.fs, history, crash.note.(uint64))
			reached[index] = true
		}
		t.Logf("seed %d: the crashes led to %d states", seed, len(reached))
		if len(reached) < 5 {
			t.Errorf("seed %d: all crashes led to %d states; the test shows little", seed, len(reached))
		}
	}
}

// TestCreateCrash loses power at every writing operation of the first Open. The
// next Open gives an empty store each time, and never takes it for a damaged one.
func TestCreateCrash(t *testing.T) {
	t.Parallel()
	for seed := range depth.Variants(5, 0, 1) {
		fs := newCrashes(seed)
		fs.setEvery(1)
		s := storetest.Open(t, fs)
		fs.setEvery(0)
		mustClose(t, s)
		if len(fs.clones) < 10 {
			t.Errorf("there were only %d crashes", len(fs.clones))
		}
		for _, crash := range depth.Sample(fs.clones) {
			afterCrash(t, crash.fs, map[uint64]*model{0: newModel()}, 0)
		}
	}
}

// TestInstallCrash loses power at every writing operation from the first byte of a
// snapshot to the removal of the old state. What is left is the old state or the
// new one, whole; and nothing but it, once the store was opened.
func TestInstallCrash(t *testing.T) {
	t.Parallel()
	c := chance{rand.New(rand.NewPCG(4, 4))}
	source := storetest.Open(t, nil)
	sent := newModel()
	for range 30 {
		sent = c.batch(t, source, sent)
	}
	fs := newCrashes(6)
	s := storetest.Open(t, fs)
	before := newModel()
	for range 10 {
		before = c.batch(t, s, before)
	}
	if err := s.Sync(); err != nil {
		t.Fatal(err)
	}
	if before.applied.Index == sent.applied.Index {
		t.Fatal("both stores have one index; choose other seeds")
	}
	fs.setEvery(1)
	installed := sent.clone()
	installed.applied = transfer(t, source, s)
	afterInstall := fs.mem.CrashClone(vfs.CrashCloneCfg{})
	if installed.applied.InstalledIndex != sent.applied.Index {
		t.Errorf("installed index is %d, want %d", installed.applied.InstalledIndex, sent.applied.Index)
	}
	installed.same(t, s)
	mustClose(t, s) // waits until the old state is removed
	fs.setEvery(0)

	history := map[uint64]*model{before.applied.Index: before, installed.applied.Index: installed}
	var left []uint64
	for _, crash := range fs.clones {
		left = append(left, afterCrash(t, crash.fs, history, 0))
		onlyOneGeneration(t, crash.fs)
	}
	old := slices.Index(left, installed.applied.Index)
	if old < 10 || slices.Contains(left[:old], installed.applied.Index) || !slices.Contains(left, before.applied.Index) {
		t.Errorf("the crashes led to %v", left)
	}
	afterCrash(t, afterInstall, map[uint64]*model{installed.applied.Index: installed}, 0)
}
