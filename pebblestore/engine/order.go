package engine

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"math/bits"
	"slices"
	"sync"
)

// sortKey is the first 24 bytes of a key, with zeros for missing ones. Two different sort keys have
// the order of their keys, so few comparisons have to look at the keys themselves.
type sortKey [3]uint64

func sortKeyOf(key []byte) (k sortKey) {
	for i := range k {
		k[i], key = word(key)
	}
	return k
}

// word returns the first eight bytes, with zeros for missing ones, and the rest.
func word(b []byte) (uint64, []byte) {
	if len(b) >= 8 {
		return binary.BigEndian.Uint64(b), b[8:]
	}
	var w uint64
	for i, c := range b {
		w |= uint64(c) << (56 - 8*i)
	}
	return w, nil
}

func (k *sortKey) compare(other *sortKey) int {
	for i := range k {
		if k[i] != other[i] {
			return cmp.Compare(k[i], other[i])
		}
	}
	return 0
}

// order sorts the keys of a section that holds them unsorted. It sorts a key when somebody asks for
// the order for the first time, and never on the path of a write. The zero value is ready for use.
type order struct {
	mu    sync.Mutex
	items []orderedItem
}

// orderedItem is a key that is known by its number in the section.
type orderedItem struct {
	sortKey sortKey
	number  uint32
}

// sorted returns at least the keys with numbers below n, in order. key returns the key with a
// number. The result must not be changed.
func (o *order) sorted(n uint32, key func(uint32) []byte) []orderedItem {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.items = sortMore(o.items, n, key, func() {})
	return o.items
}

// prepare does the work of sorted ahead, and calls step after each small piece of it. step may rest: prepare holds no
// lock meanwhile, and a reader that needs the order earlier sorts by itself.
func (o *order) prepare(n uint32, key func(uint32) []byte, step func()) {
	o.mu.Lock()
	items := o.items
	o.mu.Unlock()
	items = sortMore(items, n, key, step)
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(items) > len(o.items) {
		o.items = items
	}
}

// sortMore returns sorted items together with the further keys whose numbers are below n. It does not change items.
func sortMore(items []orderedItem, n uint32, key func(uint32) []byte, step func()) []orderedItem {
	known := uint32(len(items))
	if n <= known {
		return items
	}
	added := make([]orderedItem, 0, n-known)
	for number := known; number < n; number++ {
		step()
		added = append(added, orderedItem{sortKeyOf(key(number)), number})
	}
	compare := func(a, b orderedItem) int {
		step()
		if c := a.sortKey.compare(&b.sortKey); c != 0 {
			return c
		}
		return bytes.Compare(key(a.number), key(b.number))
	}
	sortItems(added, compare)
	return merge(items, added, compare)
}

// sortItems sorts items. It first distributes them by the bits of their keys in which they differ, into about as many
// buckets as there are items, and then sorts the few items of each bucket.
func sortItems(items []orderedItem, compare func(a, b orderedItem) int) {
	const leastItems = 64
	if len(items) < leastItems {
		slices.SortFunc(items, compare)
		return
	}
	same := items[0].sortKey.sameBits(items)
	shift := 64 - bits.Len(uint(len(items)))
	bucket := func(i int) uint64 { return items[i].sortKey.word(same) >> shift }
	ends := make([]uint32, 1<<(64-shift))
	for i := range items {
		ends[bucket(i)]++
	}
	sum := uint32(0)
	for i, n := range ends {
		ends[i] = sum
		sum += n
	}
	sorted := make([]orderedItem, len(items))
	for i := range items {
		b := bucket(i)
		sorted[ends[b]] = items[i]
		ends[b]++
	}
	begin := uint32(0)
	for _, end := range ends {
		if end-begin > 1 {
			slices.SortFunc(sorted[begin:end], compare)
		}
		begin = end
	}
	copy(items, sorted)
}

// sameBits returns how many bits at the beginning are those of k in all items.
func (k *sortKey) sameBits(items []orderedItem) int {
	var differ sortKey
	for i := range items {
		for w := range k {
			differ[w] |= k[w] ^ items[i].sortKey[w]
		}
	}
	for w, b := range differ {
		if b != 0 {
			return 64*w + bits.LeadingZeros64(b)
		}
	}
	return 64 * len(k)
}

// word returns 64 bits of the key from bit at on, with zeros behind its end.
func (k *sortKey) word(at int) uint64 {
	w, shift := at/64, at%64
	if w >= len(k) {
		return 0
	}
	word := k[w] << shift
	if w+1 < len(k) {
		word |= k[w+1] >> (64 - shift) // a shift by 64 gives 0
	}
	return word
}

// merge returns the items of two sorted lists in order.
func merge[T any](a, b []T, compare func(T, T) int) []T {
	if len(a) == 0 {
		return b
	}
	merged := make([]T, 0, len(a)+len(b))
	for len(a) > 0 && len(b) > 0 {
		if compare(a[0], b[0]) <= 0 {
			merged, a = append(merged, a[0]), a[1:]
		} else {
			merged, b = append(merged, b[0]), b[1:]
		}
	}
	return append(append(merged, a...), b...)
}

// search returns the position of the first item whose key is at least key.
func search(items []orderedItem, at func(uint32) []byte, key []byte) int {
	target := sortKeyOf(key)
	i, _ := slices.BinarySearchFunc(items, key, func(item orderedItem, key []byte) int {
		if c := item.sortKey.compare(&target); c != 0 {
			return c
		}
		return bytes.Compare(at(item.number), key)
	})
	return i
}
