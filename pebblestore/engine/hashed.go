package engine

import (
	"bytes"
	"hash/maphash"
	"sync/atomic"
)

// hashedSection is the section of the shape Hashed. A record in the arena is the place of the key's
// record before it (uint32), the length of its value (uint32), that of the key (uint16), the key and
// the value.
type hashedSection struct {
	arena *arena
	seed  maphash.Seed
	// filter gets the keys, unless it is nil.
	filter *keyFilter
	// byKey has the numbers of the keys, plus 1.
	byKey hashIndex
	keys  pages[hashedKey]
	order order
	// fresh is memtable.fresh.
	fresh *place
}

// hashedKey has the places of the first and the newest record of a key.
type hashedKey struct {
	first  place
	newest atomic.Uint32
}

const hashedHead = 4 + 4 + 2

func newHashedSection(a *arena, seed maphash.Seed, filter *keyFilter, fresh *place) *hashedSection {
	s := &hashedSection{arena: a, seed: seed, filter: filter, fresh: fresh}
	s.byKey.init()
	return s
}

func (s *hashedSection) index() *hashIndex { return &s.byKey }

func (s *hashedSection) names() (uint32, func(uint32) []byte) { return s.keys.len(), s.keyOf }

func (s *hashedSection) sort(step func()) { s.order.prepare(s.keys.len(), s.keyOf, step) }

func (s *hashedSection) size() int {
	return s.byKey.size() + int(s.keys.len()+pageItems-1)/pageItems*pageItems*8
}

func (s *hashedSection) keyOf(number uint32) []byte {
	b := s.arena.at(s.keys.at(number).first)
	n := hashedHead + int(little.Uint16(b[8:]))
	return b[hashedHead:n:n]
}

// lookUp returns the number of a key plus 1, or 0, and its cell in byKey.
func (s *hashedSection) lookUp(key []byte) (number uint32, hash uint64, cell uint32) {
	hash = maphash.Bytes(s.seed, key)
	number, cell = s.byKey.find(hash, func(number uint32) bool { return bytes.Equal(s.keyOf(number-1), key) })
	return number, hash, cell
}

// put implements section. It overwrites a fresh value of the same length in place.
func (s *hashedSection) put(hint *Hint, key []byte, n int) (value []byte, ok bool) {
	var hash uint64
	var cell uint32
	if hint.at == 0 {
		hint.at, hash, cell = s.lookUp(key)
	}
	if hint.at == 0 {
		at, value := s.record(0, key, n)
		hint.at = s.create(at, hash, cell)
		return value, true
	}
	newest := &s.keys.at(hint.at - 1).newest
	before := place(newest.Load())
	if before >= *s.fresh {
		if b := s.arena.at(before); little.Uint32(b[4:]) == uint32(n) && n != deleted {
			return b[hashedHead+len(key):][:n:n], true
		}
	}
	at, value := s.record(before, key, n)
	newest.Store(uint32(at))
	return value, true
}

// record adds the record of a key whose newest one was at before.
func (s *hashedSection) record(before place, key []byte, n int) (at place, value []byte) {
	at, b := s.arena.alloc(hashedHead + len(key) + valueBytes(n))
	little.PutUint32(b, uint32(before))
	little.PutUint32(b[4:], uint32(n))
	little.PutUint16(b[8:], uint16(len(key)))
	copy(b[hashedHead:], key)
	return at, b[hashedHead+len(key):]
}

// create adds a key with its first record, and returns its number plus 1.
func (s *hashedSection) create(first place, hash uint64, cell uint32) uint32 {
	number, key := s.keys.add()
	key.first = first
	key.newest.Store(uint32(first))
	s.keys.publish()
	s.byKey.add(cell, hash, number+1)
	if s.filter != nil {
		s.filter.add(filterHash(s.keyOf(number)))
	}
	return number + 1
}

// find implements section.
func (s *hashedSection) find(key []byte, end place) (value []byte, at place) {
	number, _, _ := s.lookUp(key)
	if number == 0 {
		return nil, 0
	}
	return s.newest(number-1, end)
}

// newest returns the newest record of the key with a number that is older than end, as find does.
func (s *hashedSection) newest(number uint32, end place) (value []byte, at place) {
	at = place(s.keys.at(number).newest.Load())
	for at >= end {
		at = place(little.Uint32(s.arena.at(at)))
	}
	if at == 0 {
		return nil, 0
	}
	b := s.arena.at(at)
	return valueOf(b[hashedHead+int(little.Uint16(b[8:])):], little.Uint32(b[4:])), at
}

func (s *hashedSection) iterate(end place, far bool) sectionIterator {
	return &hashedIterator{section: s, end: end, ahead: readahead{on: far}}
}

// hashedIterator walks the keys in a list that was sorted for it.
type hashedIterator struct {
	section *hashedSection
	end     place
	sorted  []orderedItem
	at      int
	value   []byte
	place   place
	ahead   readahead
}

func (it *hashedIterator) seek(key []byte) {
	s := it.section
	it.sorted = s.order.sorted(s.keys.len(), s.keyOf)
	it.at = search(it.sorted, s.keyOf, key)
}

func (it *hashedIterator) seekGE(key, _ []byte) {
	it.seek(key)
	it.settle(1)
}

func (it *hashedIterator) seekLT(key, _ []byte) {
	it.seek(key)
	it.at--
	it.settle(-1)
}

// settle moves on in steps while the key has no record that is old enough.
func (it *hashedIterator) settle(step int) {
	for ; it.valid(); it.at += step {
		it.readAhead()
		if it.value, it.place = it.section.newest(it.sorted[it.at].number, it.end); it.place != 0 {
			return
		}
	}
}

func (it *hashedIterator) next() { it.at++; it.settle(1) }
func (it *hashedIterator) prev() { it.at--; it.settle(-1) }

func (it *hashedIterator) valid() bool { return it.at >= 0 && it.at < len(it.sorted) }
func (it *hashedIterator) key() []byte { return it.section.keyOf(it.sorted[it.at].number) }

func (it *hashedIterator) record() (value []byte, at place) { return it.value, it.place }
