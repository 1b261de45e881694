package engine

import (
	"bytes"
	"errors"
	"fmt"
	"time"
)

// Batch collects writes that become visible together. It is the only way to write. Its reads see its
// own writes. It is not safe for concurrent use, and ends by Commit or Discard.
//
// The writes go straight into the memtable. So a batch that was discarded after it has written costs a
// flush.
type Batch struct {
	db       *DB
	view     View
	memtable *memtable
	iterator *Iterator
	unknown  Hint // of a call without a hint
	began    time.Time
	wrote    bool
	done     bool
	purges   purgeRecord
	freed    []Range
	// probes counts the calls of MayHave.
	probes uint
}

// NewBatch starts a batch. It waits for the saved filters after Open, a little if compactions are behind, and while the
// memtable is full and the one before it is being flushed. It panics if another batch is open: two writers would be a
// bug that costs data. It returns tidemark.ErrStopping after Close.
func (db *DB) NewBatch() (*Batch, error) {
	if !db.batchOpen.CompareAndSwap(false, true) {
		panic("engine: a batch is open already; there may be only one writer")
	}
	g, err := db.acquire()
	if err != nil {
		db.batchOpen.Store(false)
		return nil, err
	}
	<-g.filtersRead
	db.events.pace.admit()
	g.writer.Lock()
	g.makeRoom()
	b := &Batch{db: db, began: time.Now()}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.state.references++
	b.memtable = g.state.active
	b.view = View{generation: g, state: g.state, last: g.last.Load(), live: true}
	b.view.filtered = g.filters.completed.Load()
	b.view.memtables = append(b.view.memtables, b.memtable.live())
	b.view.addImmutable()
	b.iterator = b.view.Iterator()
	return b, nil
}

// Put sets a key to a value of n bytes, which the caller writes into the returned memory before its
// next call.
func (b *Batch) Put(key []byte, n int) (value []byte) {
	b.unknown = Hint{}
	return b.PutAt(&b.unknown, key, n)
}

// PutAt is Put for a key that the hint belongs to.
func (b *Batch) PutAt(hint *Hint, key []byte, n int) (value []byte) {
	b.beginWrite()
	return b.memtable.put(hint, key, n)
}

// Set sets a key to a value.
func (b *Batch) Set(key, value []byte) { copy(b.Put(key, len(value)), value) }

// Delete deletes a key, which need not exist.
func (b *Batch) Delete(key []byte) { b.Put(key, deleted) }

// DeleteRange deletes all keys of a range, which may be empty.
func (b *Batch) DeleteRange(r Range) {
	if bytes.Compare(r.Start, r.End) >= 0 {
		return
	}
	b.beginWrite()
	b.memtable.deleteRange(r.Start, r.End)
}

// Free deletes a range that takes much space, which DB.Reclaim can give back at once.
func (b *Batch) Free(r Range) {
	b.DeleteRange(r)
	b.freed = append(b.freed, r)
}

// Purge has the values that the key had before this batch removed from all files, even if the process
// ends in between; see Options.PurgeDelay.
func (b *Batch) Purge(key []byte) { b.PurgeRange(Range{key, after(key)}, 0) }

// PurgeRange is Purge for all keys of a range. size is about that of their old values: a purge that
// frees much of the store does not wait for its time.
func (b *Batch) PurgeRange(r Range, size uint64) {
	if bytes.Compare(r.Start, r.End) < 0 {
		b.purges.addRange(r)
		b.purges.bytes += size
	}
}

// Wrote reports whether the batch has written anything since its last commit.
func (b *Batch) Wrote() bool { return b.wrote }

// Iterator returns the iterator of the batch, which must not be closed. It is in an arbitrary
// position after a write.
func (b *Batch) Iterator() *Iterator { return b.iterator }

// MayHave returns false only if a key of a table with a filter certainly does not exist.
func (b *Batch) MayHave(key []byte) bool {
	b.probes++
	return b.view.mayHave(key)
}

// Buffered reports whether a write or a deletion of the key is in a memtable. It reads nothing from the disk.
func (b *Batch) Buffered(key []byte) bool { return b.iterator.Buffered(key) }

// LastFlushed returns the greatest key of a range that is on the disk and still exists, or nil. Unlike
// Iterator.SeekLT, it does not sort the keys of a Hashed table in the memtables.
func (b *Batch) LastFlushed(r Range) ([]byte, error) {
	it := b.iterator
	it.at = -1
	for it.disk.last(r); it.disk.valid() && bytes.Compare(it.disk.key(), r.Start) >= 0; it.disk.prev() {
		it.progress()
		if value, known := it.findBuffered(it.disk.key()); value != nil || !known {
			return bytes.Clone(it.disk.key()), nil
		}
	}
	return nil, it.Err()
}

// EachFlushed visits, in order, the keys of a range whose present value is on the disk, until visit returns false. It
// leaves out the keys that a memtable has written or deleted. The iterator stands nowhere afterwards.
func (it *Iterator) EachFlushed(r Range, visit func(key, value []byte) bool) error {
	it.at = -1
	for it.disk.first(r); it.disk.valid() && bytes.Compare(it.disk.key(), r.End) < 0; it.disk.next() {
		it.progress()
		if _, buffered := it.findBuffered(it.disk.key()); buffered {
			continue
		}
		value, err := it.disk.iter.ValueAndErr()
		if err != nil || !visit(it.disk.key(), value) {
			return wrapError(err)
		}
	}
	return it.Err()
}

// Index returns the log index of the last commit, and Record its record, which must not be changed.
func (b *Batch) Index() uint64  { return b.view.last.index }
func (b *Batch) Record() []byte { return b.view.last.record }

// Commit publishes the batch, all of it or nothing, with the index of the log entry that it leads to
// and a record of the caller's. The index must not be lower than the present one, and the record must
// not be changed afterwards. Commit does not wait for the disk; see DB.Sync. After an error nothing
// was written.
func (b *Batch) Commit(index uint64, record []byte) error {
	if b.done {
		return errors.New("commit batch: it has ended already")
	}
	defer b.Discard()
	if last := b.view.last; index < last.index {
		return fmt.Errorf("commit batch: index %d is lower than the present one, %d", index, last.index)
	}
	g := b.view.generation
	if len(b.purges.encoded) > 0 {
		b.purges.since = g.layout.timeOf(record)
		b.memtable.purges.join(&b.purges)
		// Before anybody sees the batch, and asks for a purge. The flush of a purge waits for its end.
		b.db.purger.committing(b.purges.backlog)
	}
	size := b.memtable.allocated.Load()
	before := b.view.last.tombstones.len()
	last := b.memtable.commit(index, record)
	g.last.Store(last)
	b.wrote = false
	b.memtable.took += time.Since(b.began)
	if before == 0 && last.tombstones.len() > 0 && g.tombstoneDelay > 0 {
		g.due.Reset(g.tombstoneDelay)
	}
	b.db.events.pace.wrote(b.memtable.allocated.Load() - size)
	b.db.reclaimer.add(b.freed)
	return nil
}

// Discard drops the batch. It has no effect after Commit.
func (b *Batch) Discard() {
	if b.done {
		return
	}
	b.done = true
	b.db.events.batchLookups.Add(uint64(b.iterator.reads + b.probes))
	b.iterator.Close()
	g := b.view.generation
	if b.wrote {
		g.abandon()
	}
	g.writer.Unlock()
	b.view.Close()
	b.db.batchOpen.Store(false)
}

// abandon replaces the active memtable, whose last writes were not committed. The caller holds writer.
func (g *generation) abandon() {
	g.mu.Lock()
	for g.state.immutable != nil && !g.state.active.empty() {
		g.stall()
	}
	last := g.rotate()
	signal(g.wake)
	g.mu.Unlock()
	g.drop(last)
}
