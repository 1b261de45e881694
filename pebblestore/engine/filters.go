package engine

import (
	"bytes"
	"hash/maphash"
	"slices"
	"sync/atomic"

	"github.com/cespare/xxhash/v2"
	"github.com/cockroachdb/pebble/v2"
)

// filters has a filter for each table that asks for one, so that a table that outgrows the memory costs the others
// nothing. A filter denies nothing until it has read the keys on the disk. In a large store it does so only when
// lookups have missed it: a start must not read what nobody asks for.
type filters struct {
	// seed is that of the memtables.
	seed    maphash.Seed
	byTable []*keyFilter
	// wanted is false if there is no memory for filters on purpose.
	wanted bool
	free   atomic.Int64
	// completed counts the filters that have all keys, and loading those that are being filled.
	completed atomic.Uint32
	loading   atomic.Int64
}

const (
	// smallStoreBytes is the size up to which a start fills all filters.
	smallStoreBytes = 32 << 20
	// missesBeforeLoad is the number of vain lookups on the disk after which a filter is filled.
	missesBeforeLoad = 1024
	// keysAtATime is how many keys a filter reads with one iterator, so that it keeps no files for long.
	keysAtATime = 50_000
	// hashesAtATime is how many of them it takes together. Their blocks fit into the processor's nearest caches.
	hashesAtATime = 256
	// stepsBeforeSeek is the number of entries after which the rest of a series is skipped.
	stepsBeforeSeek = 32
)

func newFilters(tables []Table, limit int64) *filters {
	f := &filters{seed: maphash.MakeSeed(), byTable: make([]*keyFilter, len(tables)), wanted: limit > 0}
	f.free.Store(limit)
	var filtered []int
	for i := range tables {
		if tables[i].Filter && tables[i].Shape != Ordered {
			filtered = append(filtered, i)
		}
	}
	for _, i := range filtered {
		f.byTable[i] = newKeyFilter(limit-limit/4, &f.free, int64(len(filtered)))
	}
	return f
}

// empty forgets all keys. No filter is complete or being filled, and there is no batch.
func (f *filters) empty() {
	used := slices.DeleteFunc(slices.Clone(f.byTable), func(filter *keyFilter) bool { return filter == nil })
	for _, filter := range used {
		f.free.Add(filter.bytes)
	}
	for _, filter := range used {
		filter.begin()
	}
}

// complete lets later views trust the filter of a table.
func (f *filters) complete(table byte) { f.of(table).completed.Store(f.completed.Add(1)) }

// of returns the filter of a table, or nil.
func (f *filters) of(table byte) *keyFilter {
	if int(table) < len(f.byTable) {
		return f.byTable[table]
	}
	return nil
}

// filterHash returns the hash of a key, or of a prefix. Unlike that of the memtables it is the same in each process,
// because filters are saved. Names that are chosen to collide cost only a lookup each.
func filterHash(key []byte) uint64 { return xxhash.Sum64(key) }

// isSmall reports whether it is little work to fill the filters.
func (g *generation) isSmall() bool { return g.db.Metrics().Total().TablesSize <= smallStoreBytes }

// loadSmallFilters fills the filters of a generation that was just opened, if that is little work.
func (g *generation) loadSmallFilters() {
	if !g.isSmall() {
		return
	}
	for table, filter := range g.filters.byTable {
		if filter != nil && filter.completed.Load() == 0 {
			filter.misses.Store(missesBeforeLoad)
			g.loadFilter(byte(table))
		}
	}
}

// loadFilter starts to add the keys that the disk has of a table. The writer adds those that come later.
func (g *generation) loadFilter(table byte) {
	filter := g.filters.of(table)
	g.filters.loading.Add(1)
	g.loading.Go(func() {
		defer g.filters.loading.Add(-1)
		worker := g.events.pace.worker()
		for from := []byte{table}; from != nil; {
			if g.isStopped() || filter.off.Load() {
				return
			}
			var err error
			if from, err = g.loadSome(from, keysAtATime, &worker); err != nil {
				g.events.log.Error("cannot read the keys of the store for a filter; its lookups go to the disk",
					"error", err)
				return
			}
		}
		g.filters.complete(table)
		signal(g.unsaved)
	})
}

// loadSome adds so many keys of a table from a key on, and of a series the prefix. It returns where to continue, or nil
// at the end of the table.
func (g *generation) loadSome(from []byte, keys int, worker *worker) ([]byte, error) {
	table := from[0]
	suffix := 0
	if g.layout.table(table).Shape == Series {
		suffix = numberBytes
	}
	iter, err := g.db.NewIter(&pebble.IterOptions{LowerBound: from, UpperBound: []byte{table + 1}})
	if err != nil {
		return nil, wrapError(err)
	}
	filter := g.filters.of(table)
	hashes := make([]uint64, 0, hashesAtATime)
	var last []byte
	repeats := 0
	for n, ok := 0, iter.First(); ok && n < keys; n++ {
		name := iter.Key()[:max(0, len(iter.Key())-suffix)]
		if repeats++; !bytes.Equal(name, last) || len(last) == 0 {
			repeats = 0
			last = append(last[:0], name...)
			hashes = append(hashes, filterHash(name))
		}
		if len(hashes) == hashesAtATime {
			filter.addAll(hashes)
			hashes = hashes[:0]
		}
		if repeats == stepsBeforeSeek {
			ok = iter.SeekGE(after(append(last, bytes.Repeat([]byte{0xff}, suffix)...)))
		} else {
			ok = iter.Next()
		}
		if n%1024 == 0 {
			worker.rest(1)
		}
	}
	filter.addAll(hashes)
	var next []byte
	if iter.Valid() {
		next = bytes.Clone(iter.Key())
		filter.filledBelow.Store(&next)
	}
	return next, wrapError(iter.Close())
}

// filterOf returns the filter for a key or a prefix in a table with a shape, if the view may trust it.
func (v *View) filterOf(name []byte, shape Shape) *keyFilter {
	filter := v.generation.filters.of(name[0])
	if filter == nil || v.generation.layout.Tables[name[0]].Shape != shape {
		return nil
	}
	if at := filter.completed.Load(); at != 0 && at <= v.filtered {
		return filter
	}
	// The writer sees no key that was deleted before the filling came by, so it need not wait for the end.
	below := filter.filledBelow.Load()
	if v.live && shape == Hashed && below != nil && bytes.Compare(name, *below) < 0 {
		return filter
	}
	return nil
}

// mayHave returns false only if the view does not have the key.
func (v *View) mayHave(key []byte) bool {
	filter := v.filterOf(key, Hashed)
	return filter == nil || filter.mayHave(filterHash(key))
}

// mayHaveSeries does the same for all keys that begin with the prefix of a series.
func (v *View) mayHaveSeries(prefix []byte) bool {
	filter := v.filterOf(prefix, Series)
	return filter == nil || filter.mayHave(filterHash(prefix))
}

// missed is called when the lookup of a key or of a series has found nothing.
func (v *View) missed(table byte, shape Shape) {
	g := v.generation
	filter := g.filters.of(table)
	switch {
	case filter == nil || !g.filters.wanted || g.layout.Tables[table].Shape != shape || !isClosed(g.filtersRead):
	case filter.off.Load():
		g.events.unfiltered.Add(1)
	case filter.completed.Load() == 0 && filter.misses.Add(1) == missesBeforeLoad:
		g.loadFilter(table)
	}
}
