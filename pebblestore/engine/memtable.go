package engine

import (
	"sync/atomic"
	"time"
)

// memtable holds what batches have committed and the tables on the disk do not have yet. Its
// write-ahead log is the caller's log. Each table of keys is in a section of its own, which is made
// for how it is used (see Shape).
//
// There is one writer. Everybody else reads without locks: an entry is published by an atomic store,
// and a view ignores entries at or behind its end. So a view costs nothing, and a batch writes
// straight into the memtable, where it can read what it has written. What a batch that was discarded
// has written lies behind the end of every view, and is never flushed.
type memtable struct {
	// number rises from memtable to memtable. room is the size at which it is full.
	number   uint64
	room     int
	sections []section
	arena    arena
	ordered  orderedTree
	// inTree says which tables have records in ordered. Those of a table with a section are strays.
	inTree     [256]atomic.Bool
	tombstones rangeTombstones
	// fresh is the lowest place of a record that may be overwritten where it is: the batch has written it,
	// so nobody else sees it, and it is newer than the batch's last range tombstone, which would hide the new
	// value, too. orderedChanged and tombstonesChanged say that the batch
	// changed these trees. Only the writer uses them.
	fresh                             place
	orderedChanged, tombstonesChanged bool
	// last is the last commit. Its end is 0 in an empty memtable.
	last atomic.Pointer[commit]
	// allocated is the size as of the last commit, for whoever is not the writer.
	allocated atomic.Uint64
	// took is how long the committed batches were open. Only the writer uses it.
	took time.Duration
	// purges are those of all commits. The writer owns them, and then the flush.
	purges purgeRecord
	// references counts the states that have the memtable. generation.mu guards it.
	references int
}

// commit is the state that a batch left.
type commit struct {
	// number counts the commits of a generation. index and record are the caller's.
	number, index uint64
	record        []byte
	// end is the end of the memtable as of the commit, and the trees are its copies.
	end        place
	ordered    orderedTree
	tombstones rangeTombstones
}

// newMemtable returns an empty memtable in the state of a commit.
func (g *generation) newMemtable(number uint64, last *commit) *memtable {
	tables := g.layout.Tables
	m := &memtable{
		number: number, room: memtableRoom(g.memtableBytes, number), sections: make([]section, len(tables)),
		ordered: newOrderedTree(), tombstones: newRangeTombstones(),
	}
	m.arena.init(&g.chunks)
	m.fresh = m.arena.next()
	for i := range tables {
		filter := g.filters.of(byte(i))
		switch tables[i].Shape {
		case Series:
			m.sections[i] = newSeriesSection(&m.arena, g.filters.seed, filter)
		case Hashed:
			m.sections[i] = newHashedSection(&m.arena, g.filters.seed, filter, &m.fresh)
		}
	}
	m.last.Store(&commit{number: last.number, index: last.index, record: last.record})
	return m
}

// empty reports whether nothing was committed to the memtable.
func (m *memtable) empty() bool { return m.last.Load().end == 0 }

// size returns the memory that the memtable takes, in bytes.
func (m *memtable) size() int {
	size := m.arena.size() + m.ordered.len()*orderedOverhead + len(m.purges.encoded)
	for _, s := range m.sections {
		if s != nil {
			size += s.size()
		}
	}
	return size
}

// put records a value of n bytes, or a deletion, and returns the memory for the value.
func (m *memtable) put(hint *Hint, key []byte, n int) (value []byte) {
	table := key[0]
	if int(table) < len(m.sections) && m.sections[table] != nil {
		if hint.memtable != uint32(m.number) {
			*hint = Hint{memtable: uint32(m.number)}
		}
		if value, ok := m.sections[table].put(hint, key, n); ok {
			return value
		}
	}
	if !m.inTree[table].Load() {
		m.inTree[table].Store(true)
	}
	m.orderedChanged = true
	return m.ordered.put(&m.arena, key, n)
}

func (m *memtable) deleteRange(start, end []byte) {
	at, b := m.arena.alloc(len(start) + len(end))
	copy(b, start)
	copy(b[len(start):], end)
	m.tombstones.add(rangeTombstone{b[:len(start):len(start)], b[len(start):], at})
	m.tombstonesChanged, m.fresh = true, at
}

// commit publishes what was written since the last commit.
func (m *memtable) commit(index uint64, record []byte) *commit {
	last := m.last.Load()
	next := &commit{
		number: last.number + 1, index: index, record: record,
		end: m.arena.next(), ordered: last.ordered, tombstones: last.tombstones,
	}
	if m.orderedChanged {
		next.ordered.tree = m.ordered.tree.Copy()
	}
	if m.tombstonesChanged {
		next.tombstones.tree = m.tombstones.tree.Copy()
	}
	m.fresh, m.orderedChanged, m.tombstonesChanged = next.end, false, false
	m.last.Store(next)
	m.allocated.Store(uint64(m.size()))
	return next
}

// memview is a memtable as of a commit, or with the writes of the present batch.
type memview struct {
	*memtable
	end        place
	ordered    orderedTree
	tombstones rangeTombstones
}

func (m *memtable) view(as *commit) memview { return memview{m, as.end, as.ordered, as.tombstones} }

// live returns what the writer sees.
func (m *memtable) live() memview { return memview{m, 1<<32 - 1, m.ordered, m.tombstones} }

// section returns the section of a table, or nil.
func (v *memview) section(table byte) section {
	if int(table) < len(v.sections) {
		return v.sections[table]
	}
	return nil
}

// find looks a key up. known means that the memtable has a value for the key, or has deleted it;
// then the value is nil. In both cases older data does not count.
func (v *memview) find(key []byte) (value []byte, known bool) {
	var at place
	of := v.section(key[0])
	if of != nil {
		value, at = of.find(key, v.end)
	}
	if v.inTree[key[0]].Load() {
		if stray, strayAt := v.ordered.find(key); strayAt > at {
			value, at = stray, strayAt
		}
	}
	if v.tombstones.len() > 0 {
		if deletedAt := v.tombstones.covering(key).at; deletedAt > at {
			return nil, true
		}
	}
	return value, at != 0
}
