package engine

import (
	"math/bits"
	"sync"
	"sync/atomic"
)

// keyFilter answers lookups of keys that do not exist, for one or two misses of the processor's
// cache. It has the hashes of the keys of one hashed table, or of the prefixes of one table of series.
// It consists of blocked Bloom filters (Putze, Sanders and Singler, "Cache-, Hash- and Space-Efficient
// Bloom Filters", 2007).
//
// The filter never denies a key that exists. It forgets no key until it is filled anew, so it lets
// lookups of deleted keys through.
type keyFilter struct {
	// limit bounds the memory of all parts. They take it from free, which the filters of a generation share.
	limit int64
	free  *atomic.Int64
	// first is the size of the first part.
	first int64
	// parts are the newest first, each of four times the size of the one before. A key is in one of them.
	parts atomic.Pointer[[]filterPart]
	// off says that the filter was given up.
	off atomic.Bool
	// completed is 0 until the filter has the keys on the disk too, and then its place among those that have.
	completed atomic.Uint32
	// filledBelow is the key before which it has those on the disk until then, or nil.
	filledBelow atomic.Pointer[[]byte]
	// misses counts the lookups that it might have answered until then.
	misses atomic.Uint64

	// adding guards the fields below. room is how many more keys the newest part takes, and crowded
	// says that these are more than it was sized for.
	adding  sync.Mutex
	room    int
	crowded bool
	bytes   int64
}

type filterPart []filterBlock

// filterBlock is one cache line.
type filterBlock [8]atomic.Uint64

const (
	filterBlockBytes = 64
	// keysPerBlock makes 16 bits a key. With filterBits bits set for each, the filter lets about 2 of
	// 1,000 missing keys through.
	keysPerBlock = 32
	filterBits   = 6
	// firstPartBytes is enough for 130,000 keys. A first part has at most one of firstPartShare parts of the limit.
	firstPartBytes = 256 << 10
	firstPartShare = 8
	// filterMix is 2^64 divided by the golden ratio.
	filterMix = 0x9e3779b97f4a7c15
)

// newKeyFilter returns one of so many filters. Their first parts leave at least half of the limit to those that grow.
func newKeyFilter(limit int64, free *atomic.Int64, filters int64) *keyFilter {
	f := &keyFilter{limit: limit, free: free, first: min(firstPartBytes, limit/max(firstPartShare, 2*filters))}
	f.begin()
	return f
}

// begin leaves the filter with an empty first part. The caller has returned the bytes of any others to free.
func (f *keyFilter) begin() {
	f.bytes, f.crowded = 0, false
	f.off.Store(false)
	f.parts.Store(&[]filterPart{})
	f.grow()
}

// grow adds a part. If there is no room for one, the newest part takes as many keys again, and denies
// fewer. Beyond that it would deny hardly any, and the filter is given up. The caller holds adding, or
// is alone with the filter.
func (f *keyFilter) grow() {
	parts := *f.parts.Load()
	size := f.first
	least := int64(filterBlockBytes)
	if len(parts) > 0 {
		newest := int64(len(parts[0])) * filterBlockBytes
		size = min(4*newest, f.limit-f.bytes)
		least = max(least, newest/2) // each part costs every lookup
	}
	switch size = f.take(size, least); {
	case size > 0:
		part := make(filterPart, size/filterBlockBytes)
		parts = append([]filterPart{part}, parts...)
		f.parts.Store(&parts)
		f.bytes += size
		f.room = len(part) * keysPerBlock
	case len(parts) > 0 && !f.crowded:
		f.crowded = true
		f.room = len(parts[0]) * keysPerBlock
	default:
		// In this order: the writer adds no key once the filter is off, and must not ask the parts for it.
		f.parts.Store(&[]filterPart{})
		f.off.Store(true)
		f.free.Add(f.bytes)
		f.bytes = 0
	}
}

// take returns how much it could take from free: at least least and at most most, or 0.
func (f *keyFilter) take(most, least int64) int64 {
	for {
		free := f.free.Load()
		size := min(most, free)
		if size < least {
			return 0
		}
		if f.free.CompareAndSwap(free, free-size) {
			return size
		}
	}
}

// place returns the block of a hash, and a number whose 9-bit pieces are the bits in it.
func (p filterPart) place(hash uint64) (*filterBlock, uint64) {
	at, _ := bits.Mul64(hash, uint64(len(p)))
	return &p[at], hash * filterMix >> 8
}

// add adds the key or prefix with a hash. Each memtable adds the keys that it has for the first time, so
// many are known already.
func (f *keyFilter) add(hash uint64) {
	if f.off.Load() {
		return
	}
	f.adding.Lock()
	defer f.adding.Unlock()
	f.insert(hash)
}

// addAll is add for some hundred hashes. It first reads all their blocks, so that the cache misses overlap.
func (f *keyFilter) addAll(hashes []uint64) {
	for _, part := range *f.parts.Load() {
		for _, hash := range hashes {
			block, _ := part.place(hash)
			block[0].Load()
		}
	}
	f.adding.Lock()
	defer f.adding.Unlock()
	for _, hash := range hashes {
		f.insert(hash)
	}
}

// insert adds a hash. The caller holds adding.
func (f *keyFilter) insert(hash uint64) {
	for _, part := range *f.parts.Load() {
		if part.mayHave(hash) {
			return
		}
	}
	if f.room == 0 && !f.off.Load() {
		f.grow()
	}
	if f.off.Load() {
		return
	}
	f.room--
	block, set := (*f.parts.Load())[0].place(hash)
	for range filterBits {
		block[set>>6&7].Or(1 << (set & 63))
		set >>= 9
	}
}

// mayHave returns false only for a hash that was never added.
func (f *keyFilter) mayHave(hash uint64) bool {
	parts := *f.parts.Load()
	for _, part := range parts {
		if part.mayHave(hash) {
			return true
		}
	}
	return len(parts) == 0
}

func (p filterPart) mayHave(hash uint64) bool {
	block, set := p.place(hash)
	for range filterBits {
		if block[set>>6&7].Load()&(1<<(set&63)) == 0 {
			return false
		}
		set >>= 9
	}
	return true
}
