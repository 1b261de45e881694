package engine

import (
	"bytes"
	"unsafe"

	"github.com/tidwall/btree"
)

// orderedTree is the section of the shape Ordered: a B-tree, which copies a node when it changes one
// that a published copy of the tree has. It also takes the writes that a section of another shape
// cannot hold. The zero value is an empty copy.
type orderedTree struct{ tree *btree.BTreeG[orderedRecord] }

// orderedRecord is a key with its value, one after the other in the arena. It is small, because the
// records of a node are moved for each one that is added.
type orderedRecord struct {
	sortKey    sortKey
	data       *byte
	keyBytes   uint32
	valueBytes uint32 // or deleted
	at         place
}

const (
	// orderedDegree is half of the records of a node. Larger nodes suit large batches, but each small batch copies
	// the nodes that it changes.
	orderedDegree = 24
	// orderedOverhead is the memory of a record in nodes that are two thirds full.
	orderedOverhead = 72
)

func newOrderedTree() orderedTree {
	return orderedTree{btree.NewBTreeGOptions(lessRecord, btree.Options{NoLocks: true, Degree: orderedDegree})}
}

func lessRecord(a, b orderedRecord) bool {
	if c := a.sortKey.compare(&b.sortKey); c != 0 {
		return c < 0
	}
	return bytes.Compare(a.key(), b.key()) < 0
}

// sought returns a record to search for.
func sought(key []byte) orderedRecord {
	return orderedRecord{sortKey: sortKeyOf(key), data: unsafe.SliceData(key), keyBytes: uint32(len(key))}
}

func (r *orderedRecord) key() []byte { return unsafe.Slice(r.data, r.keyBytes) }

func (r *orderedRecord) value() []byte {
	if r.valueBytes == deleted {
		return nil
	}
	return unsafe.Slice(r.data, r.keyBytes+r.valueBytes)[r.keyBytes:]
}

func (t orderedTree) put(a *arena, key []byte, n int) (value []byte) {
	// A key that is empty would have no data to point at, and no table.
	at, b := a.alloc(len(key) + valueBytes(n))
	copy(b, key)
	t.tree.Set(orderedRecord{sortKeyOf(key), unsafe.SliceData(b), uint32(len(key)), uint32(n), at})
	return b[len(key):]
}

func (t orderedTree) find(key []byte) (value []byte, at place) {
	if t.tree == nil {
		return nil, 0
	}
	r, _ := t.tree.Get(sought(key))
	if r.at == 0 {
		return nil, 0
	}
	return r.value(), r.at
}

func (t orderedTree) len() int {
	if t.tree == nil {
		return 0
	}
	return t.tree.Len()
}

// orderedIterator walks the keys of one table in a copy of the tree.
type orderedIterator struct {
	iter  btree.IterG[orderedRecord]
	table byte
	ok    bool
}

func (it *orderedIterator) seekGE(key, _ []byte) { it.ok = it.iter.Seek(sought(key)) }

func (it *orderedIterator) seekLT(key, _ []byte) {
	if it.iter.Seek(sought(key)) {
		it.ok = it.iter.Prev()
	} else {
		it.ok = it.iter.Last()
	}
}

func (it *orderedIterator) next() { it.ok = it.iter.Next() }
func (it *orderedIterator) prev() { it.ok = it.iter.Prev() }

func (it *orderedIterator) valid() bool { return it.ok && it.key()[0] == it.table }

func (it *orderedIterator) key() []byte {
	r := it.iter.Item()
	return r.key()
}

func (it *orderedIterator) record() (value []byte, at place) {
	r := it.iter.Item()
	return r.value(), r.at
}
