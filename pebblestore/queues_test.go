package pebblestore

import (
	"bytes"
	"encoding/binary"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/internal/erasure"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/testbed/must"
)

func commitNext(s *Store, write func(*Batch)) {
	b := s.NewBatch()
	write(b)
	b.changesUpkeep = true
	b.SetApplied(raftlog.Applied{Index: s.Applied().Index + 1, Term: 1})
	must.Get(0, b.Commit())
}

// Each change of what the leader has to do makes it look at all queues again.
func TestPollsPassNoTombstonesTwice(t *testing.T) {
	t.Parallel()
	scattered := func(n int) []byte { return binary.BigEndian.AppendUint64(nil, uint64(n)*0x9e3779b97f4a7c15) }
	job := func(n int) []byte { return append([]byte{tableErasure}, bytes.Repeat(scattered(n), 4)...) }
	owner := tidemark.History{Cluster: tidemark.ClusterID{1}, Epoch: 1}
	expiries := func(s *Store) { must.Get(s.Expiries(query.Expiry{}, math.MaxInt64, 10)) }
	muteEnds := func(s *Store) {
		must.Get(viewed(s, func(v *view) ([]muteEnd, error) { return v.muteEnds(math.MaxInt64, 1) }))
	}
	erasures := func(s *Store) { must.Get(s.UserChores()) }
	remains := func(s *Store) { must.Get(s.Remains()) }
	for name, queue := range map[string]struct {
		key  func(n int) []byte
		poll func(*Store)
	}{
		"expiries": {func(n int) []byte { return expiryKey(tableExpiry, query.Expiry{Due: tidemark.Time(n)}) }, expiries},
		"mutes":    {func(n int) []byte { return appendMuteEndKey(nil, tidemark.Time(n), 1, "conv/1") }, muteEnds},
		"running erasures": {func(n int) []byte {
			return erasureQueueKey(job(n), &erasure.Job{Started: tidemark.Time(n)})
		}, erasures},
		"ended erasures": {func(n int) []byte {
			ended := erasure.Job{Ended: tidemark.Time(n), Progress: erasure.Progress{Phase: erasure.Done}}
			return erasureQueueKey(job(n), &ended)
		}, erasures},
		"remains":      {func(n int) []byte { return appendNumberPrefix(nil, tableRemains, uint64(n)) }, remains},
		"dropped runs": {func(n int) []byte { return appendDroppedRunKey(nil, uint64(n), 1) }, remains},
		"kept ids": {func(n int) []byte { return (&keptList{due: tidemark.Time(n)}).queueKey() }, func(s *Store) {
			_, _, err := s.DueIDs(math.MaxInt64, 10)
			must.Get(0, err)
		}},
		"garbage": {func(n int) []byte {
			return appendGarbageQueueKey(nil, query.Garbage{Object: query.Object{Owner: owner}, Since: tidemark.Time(n)})
		}, func(s *Store) { must.Get(s.Archive().GarbageAfter(owner, nil, 10)) }},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { pollTwice(t, queue.key, queue.poll) })
		})
	}
}

// pollTwice fills a queue with tombstones, and checks that only the first of two polls reads them.
func pollTwice(t *testing.T, key func(n int) []byte, poll func(*Store)) {
	o := testOptions(vfs.NewMem())
	o.DeferCompactions, o.MemtableBytes = true, 16<<20
	s := must.Get(Open("store", o))
	defer mustClose(t, s)
	commitNext(s, func(b *Batch) {
		for n := 1; n <= 30_000; n++ {
			b.engine.Delete(key(n))
		}
	})
	blocksOfPoll := func() int64 {
		commitNext(s, func(*Batch) {})
		// A flush closes the idle iterators. A reused iterator repeats its last seek without reading a block, which
		// would hide a missing front.
		must.Get(0, s.Sync())
		synctest.Wait() // Pebble reads a new table with many tombstones in the background, for its statistics
		before := s.Metrics()
		poll(s)
		after := s.Metrics()
		return after.BlockCacheHits + after.BlockCacheMisses - before.BlockCacheHits - before.BlockCacheMisses
	}
	first, second := blocksOfPoll(), blocksOfPoll()
	t.Logf("the polls read %d and %d blocks", first, second)
	if first < 5 || second > 2 {
		t.Errorf("the first poll reads %d blocks of tombstones, and the second %d", first, second)
	}
}

// Views of any age move the front, and batches that were discarded must not.
func TestAQueueFromItsFrontIsTheWholeQueue(t *testing.T) {
	t.Parallel()
	s := must.Get(Open("store", testOptions(vfs.NewMem())))
	defer mustClose(t, s)
	prefix, random := []byte{tableExpiry}, rand.New(rand.NewPCG(1, 2))
	compare := func(v *view) {
		t.Helper()
		var whole, fromFront [][]byte
		into := func(keys *[][]byte) func(key, _ []byte) (bool, error) {
			return func(key, _ []byte) (bool, error) {
				*keys = append(*keys, bytes.Clone(key))
				return true, nil
			}
		}
		must.Get(0, v.scan(prefix, prefix, into(&whole)))
		must.Get(0, v.scanQueue(prefix, into(&fromFront)))
		if !slices.EqualFunc(whole, fromFront, bytes.Equal) {
			t.Fatalf("the queue has %x, and from its front %x", whole, fromFront)
		}
	}
	change := func(b *Batch) {
		key := expiryKey(tableExpiry, query.Expiry{Due: tidemark.Time(1 + random.IntN(5))})
		if random.IntN(3) == 0 {
			b.enqueue(len(prefix), key, nil)
		} else {
			b.engine.Delete(key)
		}
		compare(&b.view)
	}
	var old [3]*view
	for range 2000 {
		switch at := random.IntN(len(old)); random.IntN(5) {
		case 0:
			b := s.NewBatch()
			change(b)
			b.Discard()
		case 1, 2:
			commitNext(s, change)
		case 3:
			v := must.Get(s.view())
			compare(v)
			v.close()
		default:
			if old[at] != nil {
				must.Get(0, old[at].scanQueue(prefix, func(_, _ []byte) (bool, error) { return false, nil }))
				old[at].close()
			}
			old[at] = must.Get(s.view())
		}
	}
	for _, v := range old {
		v.close()
	}
}
