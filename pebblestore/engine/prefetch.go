package engine

import "hash/maphash"

// A write reads several random addresses: a cell of a hash table, a block of the filter, the end of a series. Each of
// these reads is a cache miss, and a write waits for one after the other. Prefetch reads the addresses of many writes
// in short loops, where the processor handles the misses in parallel. It changes nothing.

// prefetchKey is a key that PlanPrefetch has collected.
type prefetchKey struct {
	// series is the series of the key if the hint knew it. Otherwise index finds the key by its hash.
	series *series
	index  *hashIndex
	hash   uint64
	// section is set for a series that the hint did not know.
	section *seriesSection
	// filter is that of the key's table, or nil. inFilter is the key's hash there.
	filter   *keyFilter
	inFilter uint64
}

// PlanPrefetch adds a key to those of the next Prefetch. The key is one of a Hashed table, or the prefix of a series.
// hint is the hint of the write that follows, or nil.
func (b *Batch) PlanPrefetch(hint *Hint, key []byte) {
	table := int(key[0])
	if table >= len(b.memtable.sections) || b.memtable.sections[table] == nil {
		return
	}
	s := b.memtable.sections[table]
	if hint == nil || hint.at == 0 || hint.memtable != uint32(b.memtable.number) {
		g := b.view.generation
		next := prefetchKey{index: s.index(), hash: maphash.Bytes(g.filters.seed, key), filter: g.filters.of(key[0])}
		next.section, _ = s.(*seriesSection)
		if next.filter != nil {
			next.inFilter = filterHash(key)
		}
		b.db.prefetching = append(b.db.prefetching, next)
	} else if s, ok := s.(*seriesSection); ok {
		b.db.prefetching = append(b.db.prefetching, prefetchKey{series: s.all.at(hint.at - 1)})
	}
}

// Prefetch loads what the collected keys need into the processor's cache.
func (b *Batch) Prefetch() {
	keys := b.db.prefetching
	for i := range keys {
		k := &keys[i]
		if k.series != nil {
			k.series.entries.Load()
			continue
		}
		cells := *k.index.cells.Load()
		cells[uint32(k.hash>>32)&uint32(len(cells)-1)].Load()
	}
	for i := range keys {
		if k := &keys[i]; k.section != nil {
			k.guessSeries()
		}
	}
	for i := range keys {
		if k := &keys[i]; k.filter != nil && k.series == nil {
			for _, part := range *k.filter.parts.Load() {
				block, _ := part.place(k.inFilter)
				block[0].Load()
			}
		}
	}
	for i := range keys {
		if k := &keys[i]; k.series != nil {
			vector, n := k.series.vector()
			// A vector can be longer than a chunk, so its end has no place of its own.
			b.db.prefetched.sum += uint32(b.memtable.arena.at(vector)[4*max(n, 1)-4])
			if k.section != nil {
				b.db.prefetched.sum += uint32(b.memtable.arena.at(k.series.prefix)[0])
			}
		}
	}
	b.db.prefetching = keys[:0]
}

// guessSeries loads the first series with about the key's hash. To compare its prefix would wait for that load.
func (k *prefetchKey) guessSeries() {
	if number, _ := k.index.find(k.hash, func(uint32) bool { return true }); number != 0 {
		k.series = k.section.all.at(number - 1)
		k.series.entries.Load()
	}
}
