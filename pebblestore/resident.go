package pebblestore

import (
	"hash/maphash"
	"unsafe"
)

// resident keeps rows in memory by their keys, so that the writer need not look them up in the store.
// Its memory has no pointers, and the garbage collector does not look into it.
//
// It consists of two tables. When the young one has half of the limit, it becomes the old one, and the
// old one is forgotten. A row that is used moves to the young table, so what is used again stays. If
// all rows in use fit into half of the limit, none is ever forgotten.
//
// Only calls of peek may be concurrent, and only with each other.
type resident[R any] struct {
	// limit is the memory of one table, in bytes.
	limit      int
	young, old *residentTable[R]
}

func newResident[R any](limit int64) resident[R] {
	return resident[R]{limit: int(limit / 2), young: newResidentTable[R](), old: newResidentTable[R]()}
}

// trim forgets rows if there are too many, and reports whether it did. Pointers to rows are good until the next call.
func (c *resident[R]) trim() (forgot bool) {
	if c.young.size() > c.limit {
		forgot = c.old.n > 0
		c.young, c.old = newResidentTable[R](), c.young
	}
	return forgot
}

// find returns the row of a key, or nil if it is not in memory.
func (c *resident[R]) find(key string) *R {
	hash := c.young.hash(key)
	if row := c.young.find(key, hash); row != nil {
		return row
	}
	if c.old.n == 0 {
		return nil
	}
	before := c.old.find(key, c.old.hash(key))
	if before == nil {
		return nil
	}
	row := c.young.add(key, hash)
	*row = *before
	return row
}

// peek is find, but changes nothing: the row does not count as used.
func (c *resident[R]) peek(key string) *R {
	if row := c.young.find(key, c.young.hash(key)); row != nil {
		return row
	}
	return c.old.find(key, c.old.hash(key))
}

// add returns a new row for a key that find did not find. The key is copied.
func (c *resident[R]) add(key string) *R { return c.young.add(key, c.young.hash(key)) }

// clear forgets everything.
func (c *resident[R]) clear() { c.young, c.old = newResidentTable[R](), newResidentTable[R]() }

// reset is clear for a cache that had few rows. It keeps their memory.
func (c *resident[R]) reset() {
	t := c.young
	if t.n > residentShards || len(t.keys) > 1 || c.old.n > 0 {
		c.clear()
		return
	}
	for i := range t.shards {
		clear(t.shards[i].slots)
		t.shards[i].used = 0
	}
	if t.n = 0; len(t.keys) > 0 {
		t.keys[0] = t.keys[0][:0]
	}
}

// residentTable is a hash table with open addressing. A slot has the upper half of a hash, and the
// number of a row plus 1.
type residentTable[R any] struct {
	seed   maphash.Seed
	shards [residentShards]residentShard
	// slots counts those of all shards.
	slots int
	pages [][]residentRow[R]
	n     int
	// keys are chunks of keyChunkBytes.
	keys [][]byte
}

// residentShard has the slots of some hashes. Shards grow one by one: all replicas would double a table with millions
// of rows at the same log entry, and appends would wait for that.
type residentShard struct {
	slots []uint64
	used  int
}

type residentRow[R any] struct {
	row R
	// key is the position of the key: its chunk in the upper half, and the offset in it.
	key      uint32
	keyBytes uint16
}

const (
	residentShards = 64
	residentPage   = 1024
	keyChunkBytes  = 1 << 16
)

func newResidentTable[R any]() *residentTable[R] {
	const least = 4
	t := &residentTable[R]{seed: maphash.MakeSeed(), slots: least * residentShards}
	all := make([]uint64, t.slots)
	for i := range t.shards {
		t.shards[i].slots = all[i*least:][:least]
	}
	return t
}

// slotsOf returns the slots among which a hash is, and the mask of a position in them.
func (t *residentTable[R]) slotsOf(hash uint64) (slots []uint64, mask uint32) {
	slots = t.shards[hash%residentShards].slots
	return slots, uint32(len(slots) - 1)
}

func (t *residentTable[R]) hash(key string) uint64 { return maphash.String(t.seed, key) }

// size returns the memory of the table in bytes.
func (t *residentTable[R]) size() int {
	return 8*t.slots + len(t.pages)*residentPage*int(unsafe.Sizeof(residentRow[R]{})) + len(t.keys)*keyChunkBytes
}

func (t *residentTable[R]) at(i uint32) *residentRow[R] {
	return &t.pages[i/residentPage][i%residentPage]
}

func (t *residentTable[R]) find(key string, hash uint64) *R {
	slots, mask := t.slotsOf(hash)
	for at := uint32(hash>>32) & mask; slots[at] != 0; at = (at + 1) & mask {
		if slots[at]>>32 != hash>>32 {
			continue
		}
		row := t.at(uint32(slots[at]) - 1)
		if string(t.keys[row.key>>16][row.key&0xffff:][:row.keyBytes]) == key {
			return &row.row
		}
	}
	return nil
}

func (t *residentTable[R]) add(key string, hash uint64) *R {
	if t.n == len(t.pages)*residentPage {
		t.pages = append(t.pages, make([]residentRow[R], residentPage))
	}
	row := t.at(uint32(t.n))
	last := len(t.keys) - 1
	if last < 0 || len(t.keys[last])+len(key) > keyChunkBytes {
		t.keys = append(t.keys, make([]byte, 0, keyChunkBytes))
		last++
	}
	row.key, row.keyBytes = uint32(last)<<16|uint32(len(t.keys[last])), uint16(len(key))
	t.keys[last] = append(t.keys[last], key...)
	t.n++
	shard := &t.shards[hash%residentShards]
	if shard.used++; shard.used > len(shard.slots)/4*3 {
		t.slots += len(shard.slots)
		shard.grow()
	}
	shard.place(hash&^(1<<32-1) | uint64(t.n))
	return &row.row
}

func (s *residentShard) grow() {
	before := s.slots
	s.slots = make([]uint64, 2*len(before))
	for _, slot := range before {
		if slot != 0 {
			s.place(slot)
		}
	}
}

func (s *residentShard) place(slot uint64) {
	mask := uint32(len(s.slots) - 1)
	at := uint32(slot>>32) & mask
	for s.slots[at] != 0 {
		at = (at + 1) & mask
	}
	s.slots[at] = slot
}
