package engine

import "bytes"

// Iterator reads a view, or what a batch sees. It merges the memtables with the tables on the disk:
// of several writes of a key, the newest counts. It is not safe for concurrent use.
//
// SeekGE and SeekLT position it; until then, and behind the ends, it stands nowhere. Keys and values
// are good until its next call.
type Iterator struct {
	view *View
	// scope begins all keys that the iterator walks. oneSeries says that it is the prefix of a series.
	scope     []byte
	oneSeries bool
	// leaves walk the keys of one table, each in one place; the last one is that of the disk.
	leaves []leaf
	disk   diskIterator
	// at is the leaf that stands on the present key, or -1.
	at       int
	backward bool
	scratch  []byte
	// row is memory for a value from the cache of rows.
	row []byte
	// reads counts the look-ups and moves, if the iterator is that of a batch.
	reads uint
}

// leaf is an iterator over a part of the keys.
type leaf struct {
	sectionIterator
	// memtable is the number of the memtable, or 0 for the disk.
	memtable uint64
	// exhausted says that no key of the scope is left.
	exhausted bool
}

func (l *leaf) ends() bool { return l.exhausted || !l.valid() }

// version tells which of two records of a key is the newer one.
func (l *leaf) version() uint64 {
	if l.memtable == 0 {
		return 0
	}
	_, at := l.record()
	return l.memtable<<32 | uint64(at)
}

// Iterator returns an iterator, which is to be closed before the view.
func (v *View) Iterator() *Iterator {
	it := &Iterator{view: v, at: -1}
	it.disk.of = v.state.tables
	it.disk.reads = &v.generation.events.diskReads
	return it
}

// Clone returns another iterator over the same state.
func (it *Iterator) Clone() *Iterator { return it.view.Iterator() }

// Close releases the iterator.
func (it *Iterator) Close() {
	if it.disk.steps > 0 {
		it.view.generation.events.diskSteps.Add(it.disk.steps)
		it.disk.steps = 0
	}
	it.disk.close()
}

// Err returns the error that ended the last call early, if any.
func (it *Iterator) Err() error { return wrapError(it.disk.error()) }

// Find returns the value of a key, or nil if there is none. The iterator stands nowhere afterwards.
func (it *Iterator) Find(key []byte) (value []byte, err error) {
	it.at = -1
	it.progress()
	v := it.view
	if value, known := it.findBuffered(key); known {
		return value, nil
	}
	if !v.mayHave(key) {
		return nil, it.Err()
	}
	rows := v.generation.rows
	if !rows.has(key[0]) {
		return it.findFlushed(key)
	}
	if value, known := rows.find(key, v.sealed(), &it.row); known {
		return value, nil
	}
	if value, err = it.findFlushed(key); err == nil {
		rows.add(key, value, v.sealed())
	}
	return value, err
}

func (it *Iterator) findFlushed(key []byte) (value []byte, err error) {
	if !it.disk.use(key[0]) {
		return nil, it.Err()
	}
	if !it.disk.iter.SeekPrefixGE(key) {
		it.view.missed(key[0], Hashed)
		return nil, it.Err()
	}
	if value, err = it.disk.iter.ValueAndErr(); value == nil && err == nil {
		value = []byte{}
	}
	return value, wrapError(err)
}

// Buffered reports whether a write or a deletion of the key is in a memtable. It reads nothing from the disk.
func (it *Iterator) Buffered(key []byte) bool {
	_, known := it.findBuffered(key)
	return known
}

// findBuffered is memview.find for all memtables.
func (it *Iterator) findBuffered(key []byte) (value []byte, known bool) {
	for i := range it.view.memtables {
		if value, known = it.view.memtables[i].find(key); known {
			break
		}
	}
	return value, known
}

// readsPerStep is how many reads of a batch count as one step. Few enough for a disk that needs 100 ms for each.
const readsPerStep = 8

// progress counts the reads of a batch as steps: one command can read the rows of ten thousand timelines from the
// disk. The reads of views do not count, because they continue while the writer is stuck.
func (it *Iterator) progress() {
	if !it.view.live {
		return
	}
	if it.reads++; it.reads%readsPerStep == 0 {
		it.view.generation.events.batchReads.Add(1)
	}
}

// SameSeries is the scope of a walk that stays in the series of the key that it begins at. That key has
// a number.
const SameSeries = -1

// SeekGE moves to the first key that is at least key, and reports whether there is one. The iterator
// only walks keys that begin with the first scope bytes of key, of which there is at least one, or
// those of the same series.
func (it *Iterator) SeekGE(key []byte, scope int) bool {
	it.enter(key, scope)
	for i := range it.leaves {
		if l := &it.leaves[i]; !l.exhausted {
			l.seekGE(key, it.series())
		}
	}
	it.backward = false
	return it.settleSeek()
}

// SeekLT moves to the last key that is less than key, and reports whether there is one. scope is as
// in SeekGE.
func (it *Iterator) SeekLT(key []byte, scope int) bool {
	it.enter(key, scope)
	for i := range it.leaves {
		if l := &it.leaves[i]; !l.exhausted {
			l.seekLT(key, it.series())
		}
	}
	it.backward = true
	return it.settleSeek()
}

// settleSeek is settle for a seek, which a filter might have spared.
func (it *Iterator) settleSeek() bool {
	found := it.settle()
	if !found && it.oneSeries {
		it.view.missed(it.scope[0], Series)
	}
	return found
}

// enter chooses the leaves for a seek.
func (it *Iterator) enter(key []byte, scope int) {
	table := key[0]
	// A batch may have written to a part of the memtable that had no leaf.
	same := len(it.leaves) > 0 && it.scope[0] == table && !it.view.live
	if it.oneSeries = scope == SameSeries; it.oneSeries {
		scope = len(key) - numberBytes
	}
	it.scope = append(it.scope[:0], key[:scope]...)
	if !same {
		it.leaves = it.leaves[:0]
		for i := range it.view.memtables {
			it.addMemtable(&it.view.memtables[i], table)
		}
		it.leaves = append(it.leaves, leaf{sectionIterator: &it.disk})
	}
	for i := range it.leaves {
		it.leaves[i].exhausted = false
	}
	if it.oneSeries && !it.view.mayHaveSeries(it.scope) {
		it.leaves[len(it.leaves)-1].exhausted = true // no table on the disk has a key of the series
	}
}

// sameScope returns the scope for another seek of the same walk.
func (it *Iterator) sameScope() int {
	if it.oneSeries {
		return SameSeries
	}
	return len(it.scope)
}

// series returns the prefix of the series that the walk is confined to, or nil.
func (it *Iterator) series() []byte {
	if it.oneSeries {
		return it.scope
	}
	return nil
}

func (it *Iterator) addMemtable(v *memview, table byte) {
	of := v.section(table)
	if of != nil {
		it.leaves = append(it.leaves, leaf{sectionIterator: of.iterate(v.end, false), memtable: v.number})
	}
	if v.ordered.len() > 0 && v.inTree[table].Load() {
		it.leaves = append(it.leaves, leaf{
			sectionIterator: &orderedIterator{iter: v.ordered.tree.Iter(), table: table}, memtable: v.number,
		})
	}
}

// Next moves to the next key, and reports whether there is one. The iterator must stand on a key.
func (it *Iterator) Next() bool {
	if it.backward {
		it.scratch = append(it.scratch[:0], it.Key()...)
		if !it.SeekGE(it.scratch, it.sameScope()) { // it finds the present key again
			return false
		}
	}
	it.pass(it.at)
	return it.settle()
}

// Prev moves to the key before, and reports whether there is one. The iterator must stand on a key.
func (it *Iterator) Prev() bool {
	if !it.backward {
		it.scratch = append(it.scratch[:0], it.Key()...)
		return it.SeekLT(it.scratch, it.sameScope())
	}
	it.pass(it.at)
	return it.settle()
}

// Key returns the present key.
func (it *Iterator) Key() []byte { return it.leaves[it.at].key() }

// Value returns the present value.
func (it *Iterator) Value() ([]byte, error) {
	if present := &it.leaves[it.at]; present.memtable > 0 {
		value, _ := present.record()
		return value, nil
	}
	value, err := it.disk.iter.ValueAndErr()
	return value, wrapError(err)
}

// settle finds the next key that is not deleted, from where the leaves stand.
func (it *Iterator) settle() bool {
	for {
		it.progress()
		at := it.nearest()
		if at < 0 || !bytes.HasPrefix(it.leaves[at].key(), it.scope) {
			it.at = -1
			return false
		}
		if !it.skipDeleted(at) {
			it.at = at
			return true
		}
	}
}

// nearest returns the leaf whose key comes next, and of those with this key the one with the newest
// record. It returns -1 if there is none, or if the disk failed.
func (it *Iterator) nearest() int {
	at := -1
	var nearest []byte
	for i := range it.leaves {
		l := &it.leaves[i]
		if l.ends() {
			continue
		}
		key := l.key()
		if at >= 0 {
			order := bytes.Compare(key, nearest)
			if order == 0 && l.version() < it.leaves[at].version() || order != 0 && (order < 0) == it.backward {
				continue
			}
		}
		at, nearest = i, key
	}
	if it.disk.error() != nil {
		return -1
	}
	return at
}

// skipDeleted moves past the key of a leaf if it is deleted, and reports whether it is.
func (it *Iterator) skipDeleted(at int) bool {
	l := &it.leaves[at]
	var recorded place
	if l.memtable > 0 {
		var value []byte
		if value, recorded = l.record(); value == nil {
			it.pass(at)
			return true
		}
	}
	for i := range it.view.memtables {
		v := &it.view.memtables[i]
		if v.number < l.memtable || v.tombstones.len() == 0 {
			continue
		}
		covering := v.tombstones.covering(l.key())
		switch {
		case covering.at == 0 || v.number == l.memtable && covering.at < recorded:
		case v.number == l.memtable:
			it.step(l) // the leaf may have newer records in the range
			return true
		default:
			it.leaveRange(l, &covering)
			return true
		}
	}
	return false
}

// leaveRange moves a leaf out of a range that was deleted after all that the leaf has.
func (it *Iterator) leaveRange(l *leaf, r *rangeTombstone) {
	switch {
	case it.backward && len(r.start) > len(it.scope) && bytes.HasPrefix(r.start, it.scope):
		it.scratch = append(it.scratch[:0], r.start...)
		l.seekLT(it.scratch, it.series())
	case !it.backward && bytes.HasPrefix(r.end, it.scope):
		it.scratch = append(it.scratch[:0], r.end...)
		l.seekGE(it.scratch, it.series())
	default:
		l.exhausted = true
	}
}

// pass moves a leaf, and all that stand on the same key, past it.
func (it *Iterator) pass(at int) {
	key := it.leaves[at].key()
	for i := range it.leaves {
		if l := &it.leaves[i]; i != at && !l.ends() && bytes.Equal(l.key(), key) {
			it.step(l)
		}
	}
	it.step(&it.leaves[at])
}

func (it *Iterator) step(l *leaf) {
	if it.backward {
		l.prev()
	} else {
		l.next()
	}
}
