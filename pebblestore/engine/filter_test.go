package engine

import (
	"fmt"
	"hash/maphash"
	"math/rand/v2"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

var testSeed = maphash.MakeSeed()

// filterOf returns a filter that shares its memory with no other.
func filterOf(limit int64) *keyFilter {
	free := new(atomic.Int64)
	free.Store(limit)
	return newKeyFilter(limit, free, 1)
}

// The filter denies no key that was added, and nearly all others, also after it has grown.
func TestFilter(t *testing.T) {
	t.Parallel()
	const ids = 200_000
	f := filterOf(32 << 20)
	hash := func(table byte, i int) uint64 {
		return maphash.Bytes(testSeed, fmt.Appendf(nil, "%c-message-%08d", table, i))
	}
	for i := range ids {
		f.add(hash(byte(i%7), i))
	}
	for range 5 { // as each memtable does
		for i := range ids {
			f.add(hash(byte(i%7), i))
		}
	}
	vain := 0
	for i := range ids {
		if !f.mayHave(hash(byte(i%7), i)) {
			t.Fatalf("key %d is denied", i)
		}
		if f.mayHave(hash(byte(i%7+1), i)) {
			vain++
		}
		if f.mayHave(hash(byte(i%7), ids+i)) {
			vain++
		}
	}
	if vain > 2*ids/200 || len(*f.parts.Load()) != 2 {
		t.Errorf("%d of %d missing keys were not denied, by %d parts", vain, 2*ids, len(*f.parts.Load()))
	}
}

// A filter that has no room denies less and less, but never a key that was added. It is given up when it would
// deny hardly any. One without any room is off from the start.
func TestFilterFull(t *testing.T) {
	t.Parallel()
	const limit = firstPartBytes + filterBlockBytes // no room for a second part
	free := new(atomic.Int64)
	free.Store(limit)
	f := newKeyFilter(1<<30, free, 1)
	hash := func(table byte, i int) uint64 {
		return maphash.Bytes(testSeed, fmt.Appendf(nil, "%c-message-%08d", table, i))
	}
	const sized = firstPartBytes / filterBlockBytes * keysPerBlock
	for i := range sized + sized/3 {
		f.add(hash(1, i))
	}
	vain := 0
	for i := range sized {
		if !f.mayHave(hash(1, i)) {
			t.Fatalf("key %d is denied", i)
		}
		if f.mayHave(hash(1, -1-i)) {
			vain++
		}
	}
	if vain > sized/10 || f.bytes > limit {
		t.Errorf("%d of %d missing keys were not denied, by %d bytes", vain, sized, f.bytes)
	}
	for i := range 2 * sized {
		f.add(hash(2, i))
	}
	if !f.off.Load() || !f.mayHave(hash(1, -1)) || free.Load() != limit {
		t.Error("the filter is not given up, or keeps its memory")
	}
	for _, none := range []int64{-1, 0, filterBlockBytes - 1} {
		if f := filterOf(none); !f.mayHave(7) || !f.off.Load() {
			t.Errorf("a filter of %d bytes is not off", none)
		}
	}
}

// TestFilterAfterOpen: keys that were written before a start are found after it, while the filter is filled and
// when it is full, in hashed tables and in series.
func TestFilterAfterOpen(t *testing.T) {
	t.Parallel()
	const keys = 3000
	o := testOptions(t, vfs.NewMem())
	o.FilterBytes = 32 << 10
	key := func(i int) string { return fmt.Sprintf("%ckey%d", tableFilteredHashed, i) }
	entry := func(i int) string { return fmt.Sprintf("%cseries%04d%08d", tableFilteredSeries, i%100, i) }
	for round := range 3 {
		db := open(t, o)
		exist := func(n int) {
			t.Helper()
			for i := range n + 100 {
				for _, k := range []string{key(i), entry(i)} {
					if got := db.value(t, k); (got == "x") != (i < n) {
						t.Fatalf("%q of %d: %s", k, n, got)
					}
				}
			}
		}
		exist(round * keys)
		db.generation.loading.Wait()
		if db.generation.filters.completed.Load() != 2 {
			t.Fatal("the filter is not complete")
		}
		exist(round * keys)
		var pairs []string
		for i := round * keys; i < (round+1)*keys; i++ {
			pairs = append(pairs, key(i), "x", entry(i), "x")
		}
		db.commitPairs(t, uint64(round+1), pairs...)
		exist((round + 1) * keys)
		mustClose(t, db)
	}
}

// A filter that becomes complete does not have the keys that were deleted while it was filled. Views from
// before still see them.
func TestFilterCompletedLater(t *testing.T) {
	t.Parallel()
	db := open(t, testOptions(t, vfs.NewMem()))
	defer mustClose(t, db)
	key := []byte{tableFilteredHashed, 'k'}
	commitOne(t, db, 1, func(b *Batch) { b.Set(key, []byte("value")) })
	if err := db.Sync(); err != nil {
		t.Fatal(err)
	}
	g := db.generation
	g.loading.Wait()
	g.filters = newFilters(g.layout.Tables, 1<<20) // they are being filled
	view, err := db.View()
	if err != nil {
		t.Fatal(err)
	}
	defer view.Close()
	g.filters.of(tableFilteredHashed).completed.Store(g.filters.completed.Add(1))
	it := view.Iterator()
	defer it.Close()
	if value, err := it.Find(key); string(value) != "value" || err != nil {
		t.Errorf("the view finds %q, %v", value, err)
	}
}

// A start does not read the keys of a large store for a filter. Lookups that miss it do. A table that outgrows the
// memory leaves the others their filters.
func TestFilterIsFilledOnDemand(t *testing.T) {
	t.Parallel()
	o := testOptions(t, vfs.NewMem())
	o.Compression, o.FilterBytes = CompressionNone, 16<<10
	db := open(t, o)
	entry := func(series, i int) string { return fmt.Sprintf("%cseries%04d%08d", tableFilteredSeries, series, i) }
	pairs := []string{ordered("large"), string(make([]byte, smallStoreBytes))}
	for i := range 10 * 2 * stepsBeforeSeek {
		pairs = append(pairs, entry(i%10, i), "x")
	}
	for i := range 50_000 {
		pairs = append(pairs, fmt.Sprintf("%ckey%d", tableFilteredHashed, i), "x")
	}
	db.commitPairs(t, 1, pairs...)
	mustClose(t, db)
	if err := o.FS.Remove(o.FS.PathJoin(db.generation.dir, savedFiltersName)); err != nil { // as after a join
		t.Fatal(err)
	}
	db = open(t, o)
	defer mustClose(t, db)
	g := db.generation
	found := func(series int) bool {
		v, _ := db.View()
		defer v.Close()
		it := v.Iterator()
		defer it.Close()
		return it.SeekGE([]byte(entry(series, 0)), SameSeries)
	}
	for i := range missesBeforeLoad {
		if g.loading.Wait(); g.filters.completed.Load() > 0 {
			t.Fatalf("a filter was filled after %d misses", i)
		}
		found(10 + i)
		db.value(t, fmt.Sprintf("%cnew%d", tableFilteredHashed, i))
	}
	g.loading.Wait()
	if g.filters.of(tableFilteredSeries).completed.Load() == 0 || !g.filters.of(tableFilteredHashed).off.Load() {
		t.Fatal("the small table has no filter, or the large one has")
	}
	for series := range 12 {
		if found(series) != (series < 10) {
			t.Errorf("series %d is found: %v", series, found(series))
		}
	}
	before := db.Metrics().UnfilteredLookups
	if db.value(t, fmt.Sprintf("%cnew", tableFilteredHashed)); db.Metrics().UnfilteredLookups != before+1 {
		t.Error("a lookup without a filter is not counted")
	}
}

// BenchmarkFilterLoad fills a filter that is larger than the processor's caches, as a start does.
func BenchmarkFilterLoad(b *testing.B) {
	const keys = 16 << 20
	for name, add := range map[string]func(*keyFilter, []uint64){
		"together": (*keyFilter).addAll,
		"one by one": func(f *keyFilter, hashes []uint64) {
			for _, hash := range hashes {
				f.add(hash)
			}
		},
	} {
		b.Run(name, func(b *testing.B) {
			hashes := make([]uint64, hashesAtATime)
			for b.Loop() {
				f := filterOf(128 << 20)
				for range keys / hashesAtATime {
					for i := range hashes {
						hashes[i] = rand.Uint64()
					}
					add(f, hashes)
				}
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*keys), "ns/key")
		})
	}
}
