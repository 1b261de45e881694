package pebblestore

import (
	"fmt"
	"maps"
	"slices"

	"tidemark"
	"tidemark/pebblestore/engine"
)

// Trim deletes the entries of a timeline before first, with the dedupe entries of old ones, their entries in the
// index of senders, and what is known of their redactions and deliveries. h is the head as the batch
// leaves it, and first is at most Last+1. Trim changes h, and the caller puts it. It reads each entry
// that it deletes, but drops runs unread. If it cannot, it writes nothing and returns a *query.ArchivedError.
//
// It marks references to the messages as gone, in the inboxes that still have them. It stops after the
// message with which it has met references of them, and returns how many it met. If references is 0, it
// marks none and never stops.
func (b *Batch) Trim(h *tidemark.Head, first tidemark.SeqID, references int) (met int, err error) {
	if b.err != nil {
		return 0, b.err
	}
	if first <= h.First || first > h.Last+1 {
		return 0, fmt.Errorf("trim %q to %d, which holds %d to %d", h.Timeline, first, h.First, h.Last)
	}
	from, size := h.First, h.Bytes
	of, err := b.residentOf(h.Number)
	if err != nil {
		return 0, err
	}
	s := &of.row.summary
	kept, err := b.beforeTrim(h, s, first)
	if err != nil {
		return 0, err
	}
	t := trimming{batch: b, head: h, summary: s, references: references, senders: make(map[string]tidemark.SeqID)}
	t.ids = b.keepIDs(h.Number, s)
	if first, err = t.pass(first); err != nil {
		return 0, err
	}
	t.ids.finish()
	for _, user := range slices.Sorted(maps.Keys(t.senders)) {
		if err := b.trimSender(h, s, user, t.senders[user]); err != nil {
			return 0, err
		}
	}
	if err := b.trimIndexes(h.Number, from, first); err != nil {
		return 0, err
	}
	b.trimClientTimes(h.Number, &s.times, from, first)
	if err := b.onTrim(h.Number, from, first, kept); err != nil {
		return 0, err
	}
	if s.nonMessages > 0 {
		if s.nonMessages, err = b.view.countNonMessages(h.Number, first); err != nil {
			return 0, err
		}
	}
	b.changed(tidemark.ChangeTrimmed, h.Number, first)
	b.engine.Free(messageRange(h.Number, from, first))
	if t.own > 0 { // references have no text, and ordinary compactions free their space
		b.engine.PurgeRange(messageRange(h.Number, from, first), size-h.Bytes+t.own*entryOverhead)
	}
	if t.ids.replaced && 2*t.own >= h.Entries() { // the ids lie among all others, which a purge has to read
		b.engine.PurgeRange(tableRange(tableDedupe, h.Number), 0)
	}
	h.First = first
	return t.met, nil
}

// trimming is the pass of a Trim over its entries.
type trimming struct {
	batch   *Batch
	head    *tidemark.Head
	summary *summary
	ids     idKeeper
	// met counts towards the limit references.
	references, met int
	// senders has the last message of each user that is deleted, and own counts the entries that are no references.
	senders map[string]tidemark.SeqID
	own     uint64
}

// pass takes the entries before first out of the head, and returns before which one it has stopped.
func (t *trimming) pass(first tidemark.SeqID) (seq tidemark.SeqID, err error) {
	var runs map[tidemark.SeqID]*runRecord
	if t.summary.archived {
		runs, err = t.batch.view.runsToTrim(t.head.Number, first)
	}
	for seq = t.head.First; seq < first && err == nil && (t.references == 0 || t.met < t.references); seq++ {
		if run := runs[seq]; run != nil {
			seq, err = run.Object.Last, t.run(run)
		} else {
			err = t.entry(seq)
		}
	}
	return seq, err
}

func (t *trimming) run(run *runRecord) error {
	t.head.Bytes -= run.bytes
	t.head.TrimmedDigest = run.Digest
	t.own += run.Entries()
	for user, last := range run.eachUser {
		if last > 0 {
			t.senders[user] = last
		}
	}
	return t.batch.Archive().drop(run)
}

func (t *trimming) entry(seq tidemark.SeqID) error {
	b, h := t.batch, t.head
	record, err := b.record(h.Number, seq)
	if err != nil {
		return err
	}
	m, r, err := decodeRecord(h.Timeline, appendMessageKey(b.key[:0], h.Number, seq), record)
	if err != nil {
		return err
	}
	if user, counted := sentBy(&m, r); counted {
		t.senders[user] = seq
	}
	h.TrimmedDigest = m.Digest
	if r.number != 0 {
		return nil
	}
	h.Bytes -= countedSize(record, &m)
	t.own++
	if err := t.ids.remove(m.ID, seq, m.ServerTime, m.Revises != nil); err != nil || t.references == 0 {
		return err
	}
	met, err := b.markGone(h.Number, &m)
	t.met += met
	return err
}

// entryOverhead is about what the keys and records of an entry take on the disk beside its content.
const entryOverhead = 64

// messageRange returns the keys of the entries from a SeqID on, up to before another one.
func messageRange(number uint64, from, to tidemark.SeqID) engine.Range {
	return engine.Range{Start: appendMessageKey(nil, number, from), End: appendMessageKey(nil, number, to)}
}

// trimIndexes deletes the marks and delivery lists of the entries from a SeqID on, up to before another
// one.
func (b *stage) trimIndexes(number uint64, from, to tidemark.SeqID) error {
	for _, table := range []byte{tableRedacted, tableGone} {
		if err := b.trimMarks(table, number, from, to); err != nil {
			return err
		}
	}
	return b.trimDeliveries(number, from, to)
}

// markGone marks the references to a message that is being deleted as gone, in the inboxes that still
// have them. It returns how many were delivered.
func (b *Batch) markGone(number uint64, m *tidemark.Message) (delivered int, err error) {
	if m.Revises != nil {
		return 0, nil // references to it do not count as messages anyway
	}
	list, err := b.Deliveries(number, m.SeqID)
	if err != nil {
		return 0, err
	}
	user := CountedUser(m)
	if m.Revision != nil && m.Revision.Redacted && !m.Silent {
		user = redactedUser
	}
	for _, delivery := range list {
		id, err := b.TimelineID(delivery.Inbox)
		if err != nil {
			return 0, err
		}
		inbox, exists, err := b.Head(id)
		if err != nil {
			return 0, err
		}
		if !exists || delivery.SeqID < inbox.First {
			continue
		}
		if m.Revision != nil && !m.Revision.Redacted { // an edit that was withheld has marked it already
			err = b.SetWithheld(delivery, user, true)
		} else {
			err = b.markGoneForGood(id, delivery, user)
		}
		if err != nil {
			return 0, err
		}
	}
	return len(list), nil
}

// goneMessageCost is how many references reading a message counts for; a message may be large. It
// decides what a command does, so it must not change.
const goneMessageCost = 10

// markAllGone is markGone for the messages of a timeline, the oldest first. It stops after the one with
// which it has met so many references, and reports whether it reached the last one.
func (b *Batch) markAllGone(h *tidemark.Head, references int) (all bool, err error) {
	var seqs []tidemark.SeqID // of messages that were delivered
	err = b.view.scanSeries(appendDeliveryKey(nil, h.Number, h.First), func(key, _ []byte) (bool, error) {
		_, seq, ok := splitMessageKey(key)
		if !ok {
			return false, damaged(key, "key is malformed")
		}
		seqs = append(seqs, seq)
		return len(seqs) <= references, nil // one more, to know whether it is the last
	})
	if err != nil {
		return false, err
	}
	for _, seq := range seqs {
		if references <= 0 {
			return false, nil
		}
		m, err := b.Message(h.Number, seq)
		if err != nil {
			return false, err
		}
		met, err := b.markGone(h.Number, &m)
		if err != nil {
			return false, err
		}
		references -= max(met, goneMessageCost)
	}
	return true, nil
}

// DeleteTimeline deletes everything of a timeline except its head, which it changes and the caller puts.
// It returns how many writes that took. left reports that it has left remains.
//
// Below RemainsLevel it marks references to the messages as gone until it has met references of them, and left reports
// that there may be more (see Tidy). If references is 0, it marks none.
func (b *Batch) DeleteTimeline(h *tidemark.Head, references int) (writes int, left bool, err error) {
	if b.err != nil {
		return 0, false, b.err
	}
	ofFeatures, err := b.beforeDelete(h)
	if err != nil {
		return 0, false, err
	}
	stepwise := b.Level() >= RemainsLevel
	if stepwise {
		writes, left, err = b.leaveRemains(h)
	} else {
		writes, left, err = b.deleteAtOnce(h, references)
	}
	if err == nil {
		err = b.deleteConversation(h)
	}
	if err != nil {
		return 0, false, err
	}
	b.engine.Free(tableRange(tableMessage, h.Number))
	b.engine.PurgeRange(tableRange(tableMessage, h.Number), h.Bytes+h.Entries()*entryOverhead)
	for i, table := range tables() {
		if !table.deleted {
			continue
		}
		if !stepwise || !table.remains {
			b.engine.DeleteRange(tableRange(byte(i), h.Number))
		}
		b.engine.PurgeRange(tableRange(byte(i), h.Number), 0)
	}
	b.engine.Purge(appendAttributesKey(b.key[:0], h.Number))
	b.resetSummary(h.Number)
	b.engine.Delete(appendRecipientSetKey(b.key[:0], h.Number))
	b.engine.Delete(appendAttributesKey(b.key[:0], h.Number))
	b.store.writer.forgetTimeline(h.Number)
	b.onDelete(h.Number)
	b.store.writer.recipients.changed(h.Timeline, h.Number)
	b.cursor = lastCursor{}
	b.changed(tidemark.ChangeDeleted, h.Number, h.Last)
	h.First, h.TrimmedDigest, h.Bytes, h.Deleted = h.Last+1, h.Digest, 0, true
	return deleteWrites + writes + ofFeatures, left, nil
}

// deleteAtOnce takes the place of leaveRemains below RemainsLevel.
func (b *Batch) deleteAtOnce(h *tidemark.Head, references int) (writes int, left bool, err error) {
	if references > 0 {
		all, err := b.markAllGone(h, references)
		if err != nil {
			return 0, false, err
		}
		left = !all
	}
	runs, referenced, err := b.Archive().dropAll(h.Number)
	if err != nil {
		return 0, false, err
	}
	readers, err := b.readersOf(h.Number)
	for _, reader := range readers {
		b.engine.Delete(appendReaderKey(b.key[:0], reader, h.Number))
	}
	return len(readers) + 4*runs, left || referenced, err
}

// deleteWrites is about what a deletion costs without its cursors: range deletions cost more than other
// writes.
const deleteWrites = 64

// tableRange returns the keys of a timeline in a table.
func tableRange(table byte, number uint64) engine.Range {
	return engine.Range{Start: appendNumberPrefix(nil, table, number), End: appendNumberPrefix(nil, table, number+1)}
}

// readersOf returns the readers that have a cursor in the timeline.
func (b *stage) readersOf(number uint64) (readers []tidemark.ReaderID, err error) {
	prefix := appendNumberPrefix(nil, tableCursor, number)
	err = b.view.scan(prefix, prefix, func(key, _ []byte) (bool, error) {
		readers = append(readers, tidemark.ReaderID(key[len(prefix):]))
		return true, nil
	})
	return readers, err
}
