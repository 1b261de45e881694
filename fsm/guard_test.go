//go:build !race

package fsm

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
	"tidemark/pebblestore/storetest"
)

// The cost of an append, in counts that do not depend on the machine. Update them after every
// intended change, also after an improvement, so that it lasts.
const (
	recordedAllocationsPerAppend = 2.53
	// recordedAllocationsWithMerges is the same with a memtable of 1 MiB, which is flushed and merged often.
	recordedAllocationsWithMerges = 4.91
	// recordedLogBytesPerAppend is the size of an append of 256 bytes in the data of an entry.
	recordedLogBytesPerAppend = 345.2
)

func TestAppendCosts(t *testing.T) {
	allocations, logBytes := appendCosts(t, false)
	storetest.Guard(t, "allocations of an append that is applied", allocations, recordedAllocationsPerAppend)
	storetest.Guard(t, "bytes of the log for an append of 256 bytes", logBytes, recordedLogBytesPerAppend)

	// How much of the work in the background falls into a measurement depends on the scheduler, so the
	// median counts.
	rounds := make([]float64, 7)
	for i := range rounds {
		rounds[i], _ = appendCosts(t, true)
	}
	slices.Sort(rounds)
	storetest.Guard(t, "allocations of an append with merges", rounds[len(rounds)/2], recordedAllocationsWithMerges)
}

// appendCosts returns the allocations of the whole process and the bytes of the log, both for one append.
// Without merges the memtable never fills and is flushed once at the end, which makes the count exact.
func appendCosts(t *testing.T, merges bool) (allocations, logBytes float64) {
	options := storetest.Options(t, vfs.NewMem())
	if !merges {
		options.MemtableBytes = 64 << 20
	}
	store, err := pebblestore.Open(storetest.Dir, options)
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	machine := New(store, Options{Fatal: func(err error) { panic(err) }})
	random := rand.New(rand.NewPCG(1, 2))
	index, size := uint64(0), 0
	// Create most timelines before the measurement, as in a running cluster.
	for range 200 {
		index++
		machine.ApplyBatch([]raftlog.Entry{benchEntry(random, index)})
	}
	flush := func() {
		if merges {
			return // the store flushes by itself
		}
		if err := store.Sync(); err != nil {
			t.Fatal(err)
		}
	}
	flush()
	const runs = 200
	prepared := make([][]raftlog.Entry, runs+1)
	for i := range prepared {
		index++
		prepared[i] = []raftlog.Entry{benchEntry(random, index)}
		size += len(prepared[i][0].Data)
	}
	next := 0
	allocations = testing.AllocsPerRun(runs, func() {
		machine.ApplyBatch(prepared[next])
		if next++; next == len(prepared) {
			flush()
		}
	})
	return allocations / benchCommands, float64(size) / float64(len(prepared)*benchCommands)
}
