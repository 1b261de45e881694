package engine

import (
	"math"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
)

// sharedTables are the tables on the disk as of the last flush. Their iterators serve one view after the
// other, because opening one costs more than most reads.
type sharedTables struct {
	snapshot *pebble.Snapshot
	// lastFilters says that lookups ask the filters of the last level too.
	lastFilters bool
	// references counts the states that have the tables. generation.mu guards it.
	references int

	// mu guards the fields below. version counts the compactions: an iterator of an earlier one keeps
	// files on the disk that are not needed any more.
	mu sync.Mutex
	// idle has the one that was used last at its end.
	idle    []tableIterator
	version int
	closed  bool
}

// tableIterator walks the keys with one first byte. It keeps their files open, and their last blocks at hand. One that
// went from table to table would open a file of each level for nearly each lookup.
type tableIterator struct {
	*pebble.Iterator
	table   byte
	version int
}

// maxIdleIterators bounds the iterators that are kept.
const maxIdleIterators = 48

func (g *generation) newSharedTables() *sharedTables {
	return &sharedTables{snapshot: g.db.NewSnapshot(), lastFilters: g.lastFilters.Load()}
}

// iterator returns an iterator, which release takes back.
func (t *sharedTables) iterator(table byte) (tableIterator, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for i := len(t.idle) - 1; i >= 0; i-- {
		if found := t.idle[i]; found.table == table {
			t.idle = append(t.idle[:i], t.idle[i+1:]...)
			return found, nil
		}
	}
	options := &pebble.IterOptions{UseL6Filters: t.lastFilters, LowerBound: []byte{table}}
	if table < math.MaxUint8 {
		options.UpperBound = []byte{table + 1}
	}
	iter, err := t.snapshot.NewIter(options)
	return tableIterator{iter, table, t.version}, err
}

func (t *sharedTables) release(iter tableIterator) {
	t.mu.Lock()
	unused := iter.Iterator
	if !t.closed && t.version == iter.version && iter.Error() == nil {
		if unused = nil; len(t.idle) == maxIdleIterators {
			unused = t.idle[0].Iterator
			t.idle = append(t.idle[:0], t.idle[1:]...)
		}
		t.idle = append(t.idle, iter)
	}
	t.mu.Unlock()
	if unused != nil {
		_ = unused.Close() // its error is that of the last call, which was reported
	}
}

// compacted closes the idle iterators after a compaction.
func (t *sharedTables) compacted() {
	t.mu.Lock()
	idle := t.idle
	t.idle = nil
	t.version++
	t.mu.Unlock()
	for _, iter := range idle {
		_ = iter.Close()
	}
}

func (t *sharedTables) close() {
	t.mu.Lock()
	t.closed = true
	t.mu.Unlock()
	t.compacted()
	_ = t.snapshot.Close() // never fails
}

// diskIterator walks the tables on the disk. It opens them when they are needed.
type diskIterator struct {
	of *sharedTables
	// iter is the one of open that was positioned last, or nil.
	iter *pebble.Iterator
	open []tableIterator
	err  error
	// reads counts the seeks, and steps the other moves.
	reads *atomic.Uint64
	steps uint64
}

// use makes iter that of a table, for a seek, and reports whether it could.
func (d *diskIterator) use(table byte) bool {
	if d.err != nil {
		return false
	}
	d.reads.Add(1)
	for _, open := range d.open {
		if open.table == table {
			d.iter = open.Iterator
			return true
		}
	}
	opened, err := d.of.iterator(table)
	if d.iter, d.err = opened.Iterator, err; err == nil {
		d.open = append(d.open, opened)
	}
	return err == nil
}

func (d *diskIterator) close() {
	for _, open := range d.open {
		d.of.release(open)
	}
	d.iter = nil
	d.open = nil
}

func (d *diskIterator) seekGE(key, _ []byte) {
	if d.use(key[0]) {
		d.iter.SeekGE(key)
	}
}

func (d *diskIterator) seekLT(key, _ []byte) {
	if d.use(key[0]) {
		d.iter.SeekLT(key)
	}
}

// first and last move to the ends of a range within one table.
func (d *diskIterator) first(r Range) { d.seekGE(r.Start, nil) }

func (d *diskIterator) last(r Range) {
	if d.use(r.Start[0]) {
		d.iter.SeekLT(r.End)
	}
}

func (d *diskIterator) next()                   { d.steps++; d.iter.Next() }
func (d *diskIterator) prev()                   { d.steps++; d.iter.Prev() }
func (d *diskIterator) valid() bool             { return d.iter != nil && d.iter.Valid() }
func (d *diskIterator) key() []byte             { return d.iter.Key() }
func (d *diskIterator) record() ([]byte, place) { return nil, 0 }

func (d *diskIterator) error() error {
	if d.err != nil || d.iter == nil {
		return d.err
	}
	return d.iter.Error()
}
