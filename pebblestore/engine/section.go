package engine

import "encoding/binary"

// Shape says how the keys of a table are written and read, and so how a memtable holds them. A table
// is the set of keys that share their first byte. Every shape takes every key and every write; it is
// only fast for what it is made for.
type Shape uint8

const (
	// Ordered keys are kept in order, in a B-tree.
	Ordered Shape = iota
	// Series is for keys that end in a big-endian uint64 which rises from write to write, such as
	// the entries of a log. Everything before the number is the key's prefix. No prefix may begin
	// with another prefix of the same table. Appending to a series costs a hash lookup, and its
	// entries are read in order.
	Series
	// Hashed keys are looked up and overwritten one by one. Walking them in order costs a sort of
	// those that are new.
	Hashed
)

// Hint remembers where a write went, so that a batch need not look for the place again. It is good for
// one key of a hashed table, or for one series. The zero value knows nothing. A hint that knows a
// memtable that is full starts again.
type Hint struct {
	// memtable is the lower half of the number of a memtable.
	memtable uint32
	// at is the number of a series, or of a hashed key, plus 1.
	at uint32
}

// deleted is the length of a value that records a deletion.
const deleted = 1<<32 - 1

// section holds the keys of one table in a memtable. One writer calls put while others read.
type section interface {
	// put records a value of n bytes, or a deletion, under key, and returns the memory for the
	// value. The writer fills it before it publishes the write. put reports false if the section
	// cannot hold the write; it then belongs into the ordered section. The hint is one of this
	// section, or empty.
	put(hint *Hint, key []byte, n int) (value []byte, ok bool)
	// find returns the newest record of key that is older than end, and its place; the place is 0
	// if there is none. The value of a deletion is nil.
	find(key []byte, end place) (value []byte, at place)
	// iterate returns an iterator over the records that are older than end. far says that it will walk
	// over many keys.
	iterate(end place, far bool) sectionIterator
	// sort does the sorting that a walk begins with, and calls step after each small piece of it.
	sort(step func())
	// index finds keys, or the prefixes of series, by their hashes.
	index() *hashIndex
	// names returns how many of those there are, and a function that returns the one with a number.
	names() (count uint32, name func(number uint32) []byte)
	// size returns the memory of the section in bytes, without the arena.
	size() int
}

// sectionIterator walks the keys of a section in order, deletions included. A position that a call
// did not find makes valid false until the next seek.
type sectionIterator interface {
	// seekGE moves to the first key that is at least key, and seekLT to the last one before it. If
	// series is not nil, it is the prefix of a series which key begins with, and the walk may end with it.
	seekGE(key, series []byte)
	seekLT(key, series []byte)
	next()
	prev()
	valid() bool
	// key returns the present key, which is good until the iterator moves, and record its value and
	// place, as section.find does.
	key() []byte
	record() (value []byte, at place)
}

// valueOf returns the value of n bytes at the start of b, or nil for a deletion.
func valueOf(b []byte, n uint32) []byte {
	if n == deleted {
		return nil
	}
	return b[:n:n]
}

// valueBytes returns the memory that a value of length n takes.
func valueBytes(n int) int {
	if n == deleted {
		return 0
	}
	return n
}

var little = binary.LittleEndian
