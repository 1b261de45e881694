package pebblestore

import (
	"encoding/binary"
	"time"

	"tidemark"
)

// A young message that is trimmed, compacted or archived leaves its dedupe entry behind, in the lean form. A retry then
// finds it by the lookup that each append makes anyway. The ids that one command keeps have one list, and the list has
// one item in a queue, so a sweep reads only what it removes. DESIGN.md has the reasons.

// KeptIDLevel is the feature level from which the ids of young messages are kept.
const KeptIDLevel uint32 = 22

// These decide what a command does, so they must not change.
const (
	// keptIDTime is the least time for which an id holds, from the server time of its message.
	keptIDTime = 7 * 24 * time.Hour
	// A sweep ends after the list with which it has done sweptIDs writes. A list counts as keptListWrites more.
	sweptIDs, keptListWrites = 2000, 4
)

// keptList has the ids that one command has kept in a timeline.
type keptList struct {
	number uint64
	// last is the last message with an id that the command has removed, and due is when that id ends.
	last tidemark.SeqID
	due  tidemark.Time
	// ids has for each id its SeqID less the one before, and the end of its dedupe key as a text.
	ids []byte
}

func (l *keptList) key() []byte {
	return binary.BigEndian.AppendUint64(appendNumberPrefix(nil, tableKeptIDs, l.number), uint64(l.last))
}

func (l *keptList) queueKey() []byte {
	return append(appendTime([]byte{tableKeptQueue}, l.due), l.key()[1:]...)
}

func decodeKeptQueueKey(key []byte) (l keptList, err error) {
	d := decoder{rest: key[1:]}
	l = keptList{due: d.time(), number: d.u64(), last: tidemark.SeqID(d.u64())}
	return l, d.finish(key)
}

// eachKept visits the SeqID and the dedupe key of each id in the record of a list, and returns when the list is due.
func eachKept(key, record []byte, visit func(tidemark.SeqID, []byte) error) (due tidemark.Time, err error) {
	number, last, ok := splitMessageKey(key)
	d := decoder{rest: record, bad: !ok}
	if err := d.version(key); err != nil {
		return 0, err
	}
	due = d.time()
	entry := appendNumberPrefix(nil, tableDedupe, number)
	for seq := tidemark.SeqID(0); len(d.rest) > 0 && !d.bad; {
		seq += tidemark.SeqID(d.uvarint())
		entry = append(entry[:numberPrefixBytes], d.text()...)
		if d.bad = d.bad || seq == 0 || seq > last; d.bad {
			break
		}
		if err := visit(seq, entry); err != nil {
			return 0, err
		}
	}
	return due, d.finish(key)
}

// idKeeper handles the dedupe entries of the messages that one command takes out of the store.
type idKeeper struct {
	batch   *Batch
	summary *summary
	list    keptList
	// kept is the last message whose id is in the list.
	kept tidemark.SeqID
	// replaced says that an entry was deleted or has lost its hash, so that a purge has work.
	replaced bool
}

func (b *Batch) keepIDs(number uint64, s *summary) idKeeper {
	return idKeeper{batch: b, summary: s, list: keptList{number: number}}
}

// remove keeps or deletes the dedupe entry of a message. Calls come in the order of the SeqIDs.
func (k *idKeeper) remove(id tidemark.MessageID, seq tidemark.SeqID, at tidemark.Time, revision bool) error {
	if id == "" { // it is compacted
		return nil
	}
	b := k.batch
	key, err := b.view.dedupeKeyOf(k.list.number, k.summary, id, seq)
	if err != nil {
		return err
	}
	k.list.last, k.list.due = seq, later(at, keptIDTime)
	if b.Level() < KeptIDLevel || k.list.due < b.now || (k.summary.shadowed && isShadow(key)) {
		b.engine.Delete(key)
		k.replaced = true
		return nil
	}
	if revision || !k.summary.isLean(seq) { // the hash would confirm a guess of the content
		b.engine.Set(key, binary.AppendUvarint(b.value[:0], uint64(seq)))
		k.replaced = true
	}
	k.list.ids = appendText(binary.AppendUvarint(k.list.ids, uint64(seq-k.kept)), key[numberPrefixBytes:])
	k.kept = seq
	return nil
}

// finish writes the list, if it has an id.
func (k *idKeeper) finish() {
	if l := &k.list; len(l.ids) > 0 {
		k.batch.engine.Set(l.key(), append(appendTime([]byte{recordVersion}, l.due), l.ids...))
		k.batch.enqueue(1, l.queueKey(), nil)
	}
}

// dropKeptList deletes a list. Its item may stay in the queue, as it does when the timeline is deleted.
func (b *Batch) dropKeptList(l *keptList) {
	b.engine.Delete(l.key())
	b.engine.Purge(l.key())
}

// hasMessage reports whether the store has the record of an entry with its id.
func (v *rows) hasMessage(number uint64, seq tidemark.SeqID) (bool, error) {
	record, err := v.storedRecord(number, seq)
	return len(record) >= messageFixed && record[1]&flagCompacted == 0, err
}

// dueKeptLists returns the first items of the queue that are due before a time, up to limit.
func (v *rows) dueKeptLists(now tidemark.Time, limit int) (due []keptList, err error) {
	err = v.scanQueue([]byte{tableKeptQueue}, func(key, _ []byte) (bool, error) {
		l, err := decodeKeptQueueKey(key)
		if err != nil || l.due >= now {
			return false, err
		}
		due = append(due, l)
		return len(due) < limit, nil
	})
	return due, err
}

// DueIDs counts the lists of ids that SweepIDs would remove at a time, up to limit, and says since when one is due.
func (s *Store) DueIDs(now tidemark.Time, limit int) (lists int, oldest tidemark.Time, err error) {
	due, err := viewed(s, func(v *view) ([]keptList, error) { return v.dueKeptLists(now, limit) })
	if len(due) > 0 {
		oldest = due[0].due
	}
	return len(due), oldest, err
}

// SweepIDs forgets a bounded number of the kept ids whose time has passed. It returns about how many writes that took.
func (b *Batch) SweepIDs() (writes int, err error) {
	if b.err != nil {
		return 0, b.err
	}
	due, err := b.view.dueKeptLists(b.now, sweptIDs/keptListWrites)
	for i := 0; i < len(due) && writes < sweptIDs && err == nil; i++ {
		var ids int
		ids, err = b.sweep(&due[i])
		writes += ids + keptListWrites
	}
	return writes, err
}

// sweep removes an item of the queue with its list, and returns how many ids that had.
func (b *Batch) sweep(l *keptList) (ids int, err error) {
	b.engine.Delete(l.queueKey())
	record, found, err := b.view.find(l.key())
	if err != nil || !found {
		return 0, err
	}
	record = append([]byte(nil), record...) // the lookups below move the iterator
	h, err := b.residentOf(l.number)
	if err != nil {
		return 0, err
	}
	_, err = eachKept(l.key(), record, func(seq tidemark.SeqID, key []byte) error {
		ids++
		if h.row.summary.shadowed { // only then can another message have the id; see ReleaseID
			if e, err := b.view.dedupeAt(key); err != nil || e.SeqID != seq {
				return err
			}
		}
		b.engine.Delete(key)
		return nil
	})
	b.dropKeptList(l)
	if tidemark.SeqID(2*ids) >= h.row.last+1-l.last+tidemark.SeqID(ids) { // a purge reads all later ids too
		b.engine.PurgeRange(tableRange(tableDedupe, l.number), 0)
	}
	return ids, err
}

// countKeptIDs checks the lists of a timeline, and counts their dedupe entries.
func (c *checker) countKeptIDs(h *tidemark.Head) (count uint64, err error) {
	checkID := func(seq tidemark.SeqID, key []byte) error {
		e, err := c.look.dedupeAt(key)
		if err != nil || (e.SeqID != seq && c.summary.shadowed) {
			return err
		}
		stored, err := c.look.hasMessage(h.Number, seq)
		if err == nil && (e.SeqID != seq || !e.lean || stored || seq > h.Last) {
			err = damaged(key, "entry is not the kept id of message %d", seq)
		}
		count++
		return err
	}
	for w := c.walkers[tableKeptIDs]; w.at(h.Number); w.next() {
		record, err := w.value()
		if err != nil {
			return 0, err
		}
		l := keptList{number: h.Number, last: seqOfKey(w.iter.Key())}
		if l.due, err = eachKept(w.iter.Key(), record, checkID); err != nil {
			return 0, err
		}
		if err := c.mustHave(l.queueKey()); err != nil {
			return 0, err
		}
	}
	return count, nil
}

// checkKeptIDs follows countDedupe, which has passed the lists of the timeline.
func (c *checker) checkKeptIDs(*tidemark.Head) error { return c.walkers[tableKeptIDs].ended() }

func (c *checker) checkKeptQueue() error {
	prefix := []byte{tableKeptQueue}
	return c.look.scan(prefix, prefix, func(key, value []byte) (bool, error) {
		l, err := decodeKeptQueueKey(key)
		if err == nil && (len(value) > 0 || l.number == 0 || l.number >= c.next) {
			err = damaged(key, "entry is malformed")
		}
		return true, err
	})
}
