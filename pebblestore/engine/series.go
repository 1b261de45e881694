package engine

import (
	"bytes"
	"encoding/binary"
	"hash/maphash"
	"sort"
	"sync/atomic"
)

// seriesSection is the section of the shape Series. Each series has a vector of the places of its
// entries, so appending an entry is one lookup of its prefix, and reading the next one is one step.
//
// An entry in the arena is its number (uint64), the length of its value (uint32) and the value. A
// vector is an array of places (uint32) in the arena. It moves to twice the room when it is full.
type seriesSection struct {
	arena *arena
	seed  maphash.Seed
	// filter gets the prefixes, unless it is nil.
	filter *keyFilter
	// byPrefix has the numbers of the series, plus 1.
	byPrefix hashIndex
	all      pages[series]
	order    order
}

const (
	entryHead = 8 + 4
	// numberBytes is the size of the number that keys end in.
	numberBytes = 8
	// firstVector is the room of the first vector of a series.
	firstVector = 4
)

// series is the entries with one prefix.
type series struct {
	// prefix is where the length (uint16) of the prefix and the prefix are.
	prefix place
	// last is the highest number. Only the writer uses it.
	last uint64
	// entries has the place of the vector in the upper half, and the number of entries in the lower
	// one. A series with one entry has no vector: the upper half is the place of the entry.
	entries atomic.Uint64
}

// vector returns the place of the vector, or that of the only entry, and the number of entries.
func (s *series) vector() (vector place, n uint32) {
	content := s.entries.Load()
	return place(content >> 32), uint32(content)
}

func newSeriesSection(a *arena, seed maphash.Seed, filter *keyFilter) *seriesSection {
	s := &seriesSection{arena: a, seed: seed, filter: filter}
	s.byPrefix.init()
	return s
}

func (s *seriesSection) index() *hashIndex { return &s.byPrefix }

func (s *seriesSection) names() (uint32, func(uint32) []byte) { return s.all.len(), s.prefixOf }

func (s *seriesSection) sort(step func()) { s.order.prepare(s.all.len(), s.prefixOf, step) }

func (s *seriesSection) size() int {
	return s.byPrefix.size() + int(s.all.len()+pageItems-1)/pageItems*pageItems*24
}

func (s *seriesSection) prefixOf(number uint32) []byte {
	b := s.arena.at(s.all.at(number).prefix)
	n := 2 + int(little.Uint16(b))
	return b[2:n:n]
}

// lookUp returns the number of the series with the prefix plus 1, or 0, and its cell in byPrefix.
func (s *seriesSection) lookUp(prefix []byte) (found uint32, hash uint64, cell uint32) {
	hash = maphash.Bytes(s.seed, prefix)
	found, cell = s.byPrefix.find(hash, func(number uint32) bool {
		return bytes.Equal(s.prefixOf(number-1), prefix)
	})
	return found, hash, cell
}

// put implements section. It takes only a value that continues its series.
func (s *seriesSection) put(hint *Hint, key []byte, n int) (value []byte, ok bool) {
	prefix, number := key[:len(key)-numberBytes], binary.BigEndian.Uint64(key[len(key)-numberBytes:])
	if hint.at == 0 {
		var hash uint64
		var cell uint32
		if hint.at, hash, cell = s.lookUp(prefix); hint.at == 0 && n != deleted {
			hint.at = s.create(prefix, hash, cell)
		}
	}
	if n == deleted {
		return nil, false
	}
	to := s.all.at(hint.at - 1)
	if number <= to.last && to.entries.Load() > 0 {
		return nil, false
	}
	at, entry := s.arena.alloc(entryHead + n)
	little.PutUint64(entry, number)
	little.PutUint32(entry[8:], uint32(n))
	to.last = number
	s.add(to, at)
	return entry[entryHead:], true
}

// create adds a series without entries, and returns its number plus 1.
func (s *seriesSection) create(prefix []byte, hash uint64, cell uint32) uint32 {
	at, b := s.arena.alloc(2 + len(prefix))
	little.PutUint16(b, uint16(len(prefix)))
	copy(b[2:], prefix)
	number, created := s.all.add()
	created.prefix = at
	s.all.publish()
	s.byPrefix.add(cell, hash, number+1)
	if s.filter != nil {
		s.filter.add(filterHash(prefix))
	}
	return number + 1
}

// add appends the place of an entry to the vector of a series.
func (s *seriesSection) add(to *series, entry place) {
	vector, n := to.vector()
	switch {
	case n == 0:
		to.entries.Store(uint64(entry)<<32 | 1)
		return
	case n == 1:
		moved, b := s.arena.alloc(4 * firstVector)
		little.PutUint32(b, uint32(vector))
		vector = moved
	case n >= firstVector && n&(n-1) == 0:
		moved, b := s.arena.alloc(4 * 2 * int(n))
		copy(b, s.arena.at(vector)[:4*n])
		vector = moved
	}
	little.PutUint32(s.arena.at(vector)[4*n:], uint32(entry))
	to.entries.Store(uint64(vector)<<32 | uint64(n+1))
}

// run is the entries of a series that are older than the end of a view.
type run struct {
	arena *arena
	// single is the place of the only entry if places is nil.
	single place
	places []byte
	n      int
}

func (s *seriesSection) run(of *series, end place) run {
	vector, n := of.vector()
	r := run{arena: s.arena, n: int(n)}
	if r.n == 1 {
		r.single = vector
	} else if r.n > 0 {
		r.places = s.arena.at(vector)[:4*r.n]
	}
	if r.n > 0 && r.place(r.n-1) >= end {
		r.n = sort.Search(r.n, func(i int) bool { return r.place(i) >= end })
	}
	return r
}

func (r *run) place(i int) place {
	if r.places == nil {
		return r.single
	}
	return place(little.Uint32(r.places[4*i:]))
}

func (r *run) number(i int) uint64 { return little.Uint64(r.arena.at(r.place(i))) }

func (r *run) value(i int) []byte {
	b := r.arena.at(r.place(i))
	return valueOf(b[entryHead:], little.Uint32(b[8:]))
}

// search returns the position of the first entry whose number is at least number. Most series have
// no gaps, so it looks where the entry would be then.
func (r *run) search(number uint64) int {
	if r.n == 0 {
		return 0
	}
	first := r.number(0)
	if number <= first {
		return 0
	}
	if i := number - first; i < uint64(r.n) && r.number(int(i)) == number {
		return int(i)
	}
	return sort.Search(r.n, func(i int) bool { return r.number(i) >= number })
}

// find implements section.
func (s *seriesSection) find(key []byte, end place) (value []byte, at place) {
	if len(key) < numberBytes {
		return nil, 0
	}
	of, _, _ := s.lookUp(key[:len(key)-numberBytes])
	if of == 0 {
		return nil, 0
	}
	number := binary.BigEndian.Uint64(key[len(key)-numberBytes:])
	r := s.run(s.all.at(of-1), end)
	if i := r.search(number); i < r.n && r.number(i) == number {
		return r.value(i), r.place(i)
	}
	return nil, 0
}

func (s *seriesSection) iterate(end place, far bool) sectionIterator {
	return &seriesIterator{section: s, end: end, ahead: readahead{on: far}, entriesAhead: readahead{on: far}}
}

// seriesIterator walks one series, or all of them in the order of their prefixes.
type seriesIterator struct {
	section *seriesSection
	end     place
	// sorted has all series, and at is the position of the present one; sorted is nil if the
	// iterator walks one series only.
	sorted []orderedItem
	at     int
	run    run
	i      int
	// present is the present key; its number is written when somebody asks for it.
	present []byte
	// ahead reads series, and entriesAhead the entries of one.
	ahead, entriesAhead readahead
}

func (it *seriesIterator) valid() bool { return it.i >= 0 && it.i < it.run.n }

// enter moves to the series with the prefix, whose number plus 1 is of, or to one without entries if
// of is 0.
func (it *seriesIterator) enter(prefix []byte, of uint32) {
	it.run = run{}
	if of != 0 {
		it.run = it.section.run(it.section.all.at(of-1), it.end)
	}
	it.present = append(append(it.present[:0], prefix...), make([]byte, numberBytes)...)
}

// enterOne moves to the series with the prefix, which the walk is confined to, and returns the lowest
// number whose key is at least key.
func (it *seriesIterator) enterOne(series, key []byte) (number uint64) {
	of, _, _ := it.section.lookUp(series)
	it.enter(series, of)
	it.sorted = nil
	return numberFrom(key[len(series):])
}

// numberFrom returns the lowest number whose bytes are at least b.
func numberFrom(b []byte) uint64 {
	number, rest := word(b)
	if len(rest) > 0 && number < 1<<64-1 {
		number++ // the bytes of this number begin b, and are less
	}
	return number
}

func (it *seriesIterator) seekGE(key, series []byte) {
	if series != nil {
		it.i = it.run.search(it.enterOne(series, key))
		return
	}
	if before, number := it.seekPrefix(key); before {
		if it.i = it.run.search(number); it.valid() {
			return
		}
		it.at++
	}
	it.forward()
}

func (it *seriesIterator) seekLT(key, series []byte) {
	if series != nil {
		it.i = it.run.search(it.enterOne(series, key)) - 1
		return
	}
	if before, number := it.seekPrefix(key); before {
		if it.i = it.run.search(number) - 1; it.valid() {
			return
		}
	}
	it.at--
	it.backward()
}

// seekPrefix moves to the series that the key lies in, and returns the lowest number whose key is at
// least key. If the key lies between two series, it reports false, and at is the second one.
func (it *seriesIterator) seekPrefix(key []byte) (within bool, number uint64) {
	s := it.section
	it.sorted = s.order.sorted(s.all.len(), s.prefixOf)
	it.at = search(it.sorted, s.prefixOf, key)
	if it.at == 0 {
		return false, 0
	}
	rest, within := bytes.CutPrefix(key, s.prefixOf(it.sorted[it.at-1].number))
	if !within {
		return false, 0
	}
	it.at--
	it.enterSorted()
	return true, numberFrom(rest)
}

func (it *seriesIterator) enterSorted() {
	number := it.sorted[it.at].number
	it.enter(it.section.prefixOf(number), number+1)
}

// forward moves to the first entry of the series at at, or of the first one after it that has one.
func (it *seriesIterator) forward() {
	for ; it.at < len(it.sorted); it.at++ {
		it.readAhead()
		if it.enterSorted(); it.run.n > 0 {
			it.i, it.entriesAhead.end = 0, 0
			it.readEntriesAhead()
			return
		}
	}
	it.run = run{}
}

// backward moves to the last entry of the series at at, or of the first one before it that has one.
func (it *seriesIterator) backward() {
	for ; it.at >= 0; it.at-- {
		if it.enterSorted(); it.run.n > 0 {
			it.i = it.run.n - 1
			return
		}
	}
	it.run = run{}
}

func (it *seriesIterator) next() {
	if it.i++; it.i == it.run.n && it.sorted != nil {
		it.at++
		it.forward()
		return
	}
	it.readEntriesAhead()
}

func (it *seriesIterator) prev() {
	if it.i--; it.i < 0 && it.sorted != nil {
		it.at--
		it.backward()
	}
}

func (it *seriesIterator) key() []byte {
	binary.BigEndian.PutUint64(it.present[len(it.present)-numberBytes:], it.run.number(it.i))
	return it.present
}

func (it *seriesIterator) record() (value []byte, at place) {
	return it.run.value(it.i), it.run.place(it.i)
}
