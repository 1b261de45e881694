package engine

import (
	"bytes"
	"hash/maphash"
	"slices"
	"sync"
	"sync/atomic"
	"unsafe"
)

// rowCache remembers what lookups have found on the disk, and what they have not. Such a lookup asks each of up to
// sixteen fresh tables, even if all their blocks are in memory.
//
// A row is the state of its key after the memtable whose flush has begun last: that flush replaces the rows of its
// keys. Only a view that sees all of that memtable may use the cache. Such a view finds the keys that the flush has
// yet to replace in the memtable, and does not ask for them.
type rowCache struct {
	tables []byte
	seed   maphash.Seed
	// flushed is the number of that memtable.
	flushed atomic.Uint64
	shards  [rowShards]rowShard
	// setsPerShard is the size up to which a shard grows.
	setsPerShard uint64
}

const (
	// The rows take one of rowCacheShare parts of Options.BlockCacheBytes.
	rowCacheShare = 8
	rowShards     = 64
	// rowBytes has room for a participant or a cursor whose user has a name of some 70 bytes.
	rowBytes = 112
	// A key has rowWays places. In a shard that cannot grow, a new row replaces the oldest of them.
	rowWays = 4
	// A shard of manySets grows only after it has lost a row in one of setsPerLoss sets. Some set of so many is full
	// while most are still empty.
	manySets, setsPerLoss = 256, 8
	// absentRow is the length of the value of a key that does not exist.
	absentRow = 0xff
)

type rowShard struct {
	mu   sync.Mutex
	sets []rowSet
	// replaced counts the rows that new keys have replaced since the shard last grew.
	replaced int
}

// rowSet has no pointers, so the garbage collector does not look into the cache.
type rowSet struct {
	// tags are parts of the hashes. They spare the cache misses of rows with other keys.
	tags [rowWays]uint8
	next uint8
	rows [rowWays]row
}

// row is empty if its key has no bytes.
type row struct {
	keyBytes, valueBytes uint8
	data                 [rowBytes]byte
}

// newRowCache returns nil if the memory is too little for a cache.
func newRowCache(tables []byte, size int64) *rowCache {
	sets := size / rowShards / int64(unsafe.Sizeof(rowSet{}))
	if sets <= 0 {
		return nil
	}
	return &rowCache{tables: tables, seed: maphash.MakeSeed(), setsPerShard: uint64(sets)}
}

// has reports whether the cache is for the keys of a table. c may be nil.
func (c *rowCache) has(table byte) bool { return c != nil && bytes.IndexByte(c.tables, table) >= 0 }

// sealed returns the number of the last memtable that the view sees whole.
func (v *View) sealed() uint64 { return v.state.active.number - 1 }

// covers reports whether a range may have keys of a cached table.
func (c *rowCache) covers(r Range) bool {
	return slices.ContainsFunc(c.tables, func(table byte) bool {
		return (len(r.Start) == 0 || r.Start[0] <= table) && bytes.Compare([]byte{table}, r.End) < 0
	})
}

// beginFlush shuts out the views that lack a part of a memtable. If that deletes a range of rows, all rows are dropped.
// c may be nil.
func (c *rowCache) beginFlush(memtable uint64, deleted []Range) {
	if c == nil {
		return
	}
	c.flushed.Store(memtable)
	if !slices.ContainsFunc(deleted, c.covers) {
		return
	}
	for i := range c.shards {
		shard := &c.shards[i]
		shard.mu.Lock()
		clear(shard.sets)
		shard.mu.Unlock()
	}
}

// lock returns the locked shard of a key, with its hash, and the row of the key or nil.
func (c *rowCache) lock(key []byte) (shard *rowShard, hash uint64, found *row) {
	hash = maphash.Bytes(c.seed, key)
	shard = &c.shards[hash%rowShards]
	shard.mu.Lock()
	if shard.sets == nil {
		shard.sets = make([]rowSet, 1)
	}
	set := shard.setOf(hash)
	for i := range set.rows {
		if r := &set.rows[i]; set.tags[i] == rowTag(hash) && bytes.Equal(r.data[:r.keyBytes], key) {
			return shard, hash, r
		}
	}
	return shard, hash, nil
}

func rowTag(hash uint64) uint8 { return uint8(hash >> 8) }

func (s *rowShard) setOf(hash uint64) *rowSet { return &s.sets[hash>>16%uint64(len(s.sets))] }

// place returns the row for a new key, which may still have another one.
func (s *rowShard) place(hash uint64) *row {
	set := s.setOf(hash)
	r := &set.rows[set.next]
	set.tags[set.next] = rowTag(hash)
	set.next = (set.next + 1) % rowWays
	return r
}

// makeRoom doubles a locked shard until new keys replace hardly any row, as far as it may grow. With its whole size
// from the start, a small store would take hundreds of megabytes, and as much again at each install.
func (c *rowCache) makeRoom(shard *rowShard, hash uint64) {
	for uint64(len(shard.sets)) < c.setsPerShard {
		if set := shard.setOf(hash); set.rows[set.next].keyBytes == 0 {
			return
		}
		if shard.replaced++; len(shard.sets) >= manySets && shard.replaced < len(shard.sets)/setsPerLoss {
			return
		}
		shard.replaced = 0
		old := shard.sets
		shard.sets = make([]rowSet, min(2*uint64(len(old)), c.setsPerShard))
		for i := range old {
			for _, r := range old[i].rows {
				if r.keyBytes > 0 {
					*shard.place(maphash.Bytes(c.seed, r.data[:r.keyBytes])) = r
				}
			}
		}
	}
}

// find copies the value of a key into a buffer, for a view that has sealed a memtable. The value is nil if the key is
// known not to exist.
func (c *rowCache) find(key []byte, sealed uint64, buffer *[]byte) (value []byte, known bool) {
	shard, _, r := c.lock(key)
	defer shard.mu.Unlock()
	if r == nil || sealed < c.flushed.Load() {
		return nil, false
	}
	if r.valueBytes == absentRow {
		return nil, true
	}
	if *buffer == nil {
		*buffer = make([]byte, 0, rowBytes)
	}
	return append((*buffer)[:0], r.data[r.keyBytes:][:r.valueBytes]...), true
}

// add takes the value that a key has after a memtable, or nil if it does not exist then.
func (c *rowCache) add(key, value []byte, memtable uint64) {
	shard, hash, r := c.lock(key)
	defer shard.mu.Unlock()
	fits := len(key)+len(value) <= len(r.data)
	switch {
	case memtable < c.flushed.Load() || r == nil && !fits:
		return
	case !fits:
		r.keyBytes = 0
		return
	case r == nil:
		c.makeRoom(shard, hash)
		r = shard.place(hash)
	}
	r.keyBytes = uint8(copy(r.data[:], key))
	if r.valueBytes = uint8(copy(r.data[len(key):], value)); value == nil {
		r.valueBytes = absentRow
	}
}
