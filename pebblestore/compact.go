package pebblestore

import (
	"encoding/binary"

	"tidemark"
	"tidemark/pebblestore/engine"
)

// A superseded revision entry, or a reference to one, has nothing to say any more except that its SeqID is
// taken. Compacting replaces the records of a run of them by one record, under the key of the last one. It
// has what the SeqIDs still need: a time, and the digest of each, so that a reader can start, stop, and
// compare its history at any of them.

// compactedRun returns how many entries a record stands for, including its own: 1 unless it is compacted.
func compactedRun(record []byte) uint64 {
	if len(record) < messageFixed || record[1]&flagCompacted == 0 {
		return 1
	}
	return 1 + uint64(len(record)-messageFixed)/digestBytes
}

// compactedEntry returns the record that an entry of a run has; before is how many entries follow it there.
func compactedEntry(record []byte, before uint64) []byte {
	if record[1]&flagCompacted == 0 {
		return record
	}
	entry := record[:messageFixed:messageFixed]
	if before == 0 {
		return entry
	}
	at := len(record) - int(before)*digestBytes
	return append(entry[:digestOffset:digestOffset], record[at:at+digestBytes]...)
}

// recordOf returns the record of an entry, or nil if there is none, and leaves its key in v.key.
func (v *rows) recordOf(number uint64, seq tidemark.SeqID) ([]byte, error) {
	if !v.isOpen(number, seq) {
		if record, err := v.storedRecord(number, seq); record != nil || err != nil {
			return record, err
		}
	}
	return v.archivedRecord(number, seq)
}

// storedRecord is recordOf without the runs.
func (v *rows) storedRecord(number uint64, seq tidemark.SeqID) ([]byte, error) {
	v.key = appendMessageKey(v.key[:0], number, seq)
	record, found, err := v.find(v.key)
	if err != nil || found {
		return firstOf(record), err
	}
	return v.recordAt(v.iter.SeekGE(v.key, engine.SameSeries), number, seq)
}

// firstOf is compactedEntry of a record that may be nil, for its own entry.
func firstOf(record []byte) []byte {
	if len(record) < messageFixed {
		return record
	}
	return compactedEntry(record, 0)
}

// recordAt returns the record of an entry if the iterator stands on what has it, or nil.
func (v *rows) recordAt(positioned bool, number uint64, seq tidemark.SeqID) ([]byte, error) {
	v.key = appendMessageKey(v.key[:0], number, seq)
	if !positioned {
		return nil, v.err(v.key)
	}
	at, last, ok := splitMessageKey(v.iter.Key())
	if !ok || at != number || last < seq {
		return nil, nil
	}
	record, err := v.value()
	if err != nil || uint64(last-seq) >= compactedRun(record) {
		return nil, err
	}
	if last == seq {
		return firstOf(record), nil
	}
	return compactedEntry(record, uint64(last-seq)), nil
}

// toNext moves the iterator from the record of the entry before seq to the record of seq.
func (v *rows) toNext(seq tidemark.SeqID) bool {
	if v.astray != 0 {
		return v.resume(seq)
	}
	if _, last, ok := splitMessageKey(v.iter.Key()); ok && last >= seq {
		return true
	}
	return v.iter.Next()
}

// toPrevious moves the iterator from the record of the entry after seq to the record of seq.
func (v *rows) toPrevious(seq tidemark.SeqID) bool {
	if v.astray != 0 {
		return v.resume(seq)
	}
	_, last, _ := splitMessageKey(v.iter.Key())
	if record, err := v.iter.Value(); err == nil && uint64(last-seq) < compactedRun(record) {
		return true
	}
	return v.iter.Prev()
}

// Tidy cleans up after other commands in the entries of a timeline from first to last, which exist. It marks
// references whose message is gone. If compact is set, it also compacts superseded revision entries, and
// references to them. h is the head as the batch leaves it. Tidy may change it, and the caller puts it.
// It leaves alone what is archived, and what only the archive could show to be superseded.
func (b *Batch) Tidy(h *tidemark.Head, first, last tidemark.SeqID, compact bool) error {
	var run []ended
	var target revisedMessage
	for seq := first; seq <= last; seq++ {
		record, err := b.record(h.Number, seq)
		if isArchived(err) {
			if err := b.compact(h, run); err != nil {
				return err
			}
			run = run[:0]
			continue
		}
		if err != nil {
			return err
		}
		m, r, err := decodeRecord(h.Timeline, appendMessageKey(nil, h.Number, seq), record)
		if err != nil {
			return err
		}
		e := ended{m: m, size: countedSize(record, &m)}
		superseded := false
		switch {
		case r.number > 0 && !r.revision:
			err = b.tidyReference(h.Number, seq, &r)
		case compact:
			if superseded, err = b.isSuperseded(h, &m, &r, &target); isArchived(err) {
				superseded, err = false, nil
			}
		}
		if err != nil {
			return err
		}
		if superseded {
			run = append(run, e)
			continue
		}
		if err := b.compact(h, run); err != nil {
			return err
		}
		run = run[:0]
	}
	return b.compact(h, run)
}

// tidyReference marks a reference to a message that is gone, if it is not marked yet.
func (b *Batch) tidyReference(number uint64, seq tidemark.SeqID, r *reference) error {
	source, err := b.headOf(r.number)
	if err != nil {
		return err
	}
	if gone, err := b.view.isGone(number, r, source.First, b.Level()); err != nil || !gone {
		return err
	}
	return b.markOnce(number, seq, r)
}

// markOnce marks a reference as gone, unless it is marked already.
func (b *Batch) markOnce(number uint64, seq tidemark.SeqID, r *reference) error {
	marked, err := b.view.isMarked(tableGone, number, seq)
	if err != nil || marked {
		return err
	}
	user := r.user
	if redacted, err := b.view.isMarked(tableRedacted, number, seq); err != nil {
		return err
	} else if redacted && user != silentUser {
		user = redactedUser
	}
	return b.mark(tableGone, number, seq, user)
}

// revisedMessage is a message that has revisions. Its revision entries mostly follow each other, and its
// content may be large, so it is read once for all of them.
type revisedMessage struct {
	number   uint64
	seq      tidemark.SeqID
	revision uint64
}

// isSuperseded reports whether an entry is a revision entry that has nothing to say any more, or refers to
// one: its message has a newer revision, or is gone. A redaction always has something to say, because others
// may still have the message. target is that of the entry before, if there was one, and becomes that of this
// one.
func (b *Batch) isSuperseded(
	h *tidemark.Head, m *tidemark.Message, r *reference, target *revisedMessage,
) (bool, error) {
	if r.revision {
		source, err := b.headOf(r.number)
		if err != nil || r.seq < source.First {
			return true, err
		}
		entry, err := b.Message(r.number, r.seq)
		if err != nil || entry.Revises.Compacted {
			return true, err
		}
		h, m = &source, &entry
	}
	if m.Revises == nil || m.Revises.Compacted || m.Revises.Redacted {
		return false, nil
	}
	if m.Revises.SeqID < h.First {
		return true, nil
	}
	if m.Revises.Superseded {
		return true, nil // it was imported so, and the newer revision may not be here yet
	}
	if target.number != h.Number || target.seq != m.Revises.SeqID {
		revised, err := b.Message(h.Number, m.Revises.SeqID)
		if err != nil || revised.Revision == nil { // it was lost
			return err == nil, err
		}
		*target = revisedMessage{h.Number, m.Revises.SeqID, revised.Revision.Number}
	}
	return target.revision > m.Revises.Number, nil
}

// ended is an entry that is to be compacted, with its part of the head's Bytes.
type ended struct {
	m    tidemark.Message
	size uint64
}

// compact replaces the records of a run of entries by one, and their entries in the index of revision
// entries by one.
func (b *Batch) compact(h *tidemark.Head, run []ended) error {
	if len(run) == 0 || b.err != nil {
		return b.err
	}
	first, last := run[0].m.SeqID, run[len(run)-1].m.SeqID
	ordinal, err := b.view.revisionOrdinal(h.Number, last)
	if err != nil {
		return err
	}
	row, err := b.headRow(h.Timeline)
	if err != nil {
		return err
	}
	before := make([]tidemark.Digest, len(run)-1)
	for i := range before {
		before[i] = run[i].m.Digest
	}
	ids := b.keepIDs(h.Number, &row.summary)
	for i := range run {
		m := &run[i].m
		h.Bytes -= run[i].size
		if err := ids.remove(m.ID, m.SeqID, m.ServerTime, true); err != nil {
			return err
		}
		list, err := b.Deliveries(h.Number, m.SeqID)
		if err != nil {
			return err
		}
		if len(list) > 0 {
			b.engine.Delete(appendDeliveryKey(b.key[:0], h.Number, m.SeqID))
		}
	}
	ids.finish()
	b.engine.DeleteRange(messageRange(h.Number, first, last))
	b.engine.DeleteRange(engine.Range{
		Start: appendSenderKey(nil, h.Number, revisions, first), End: appendSenderKey(nil, h.Number, revisions, last),
	})
	b.putRun(h.Number, &run[len(run)-1].m, before, ordinal)
	return nil
}

// putRun writes the record of a run of compacted entries, and its entry in the index of revision entries.
// ordinal is that of the last entry, and before has the digests of the others, the oldest first.
func (b *stage) putRun(number uint64, last *tidemark.Message, before []tidemark.Digest, ordinal uint64) {
	b.key = appendMessageKey(b.key[:0], number, last.SeqID)
	record := b.engine.Put(b.key, messageFixed+len(before)*digestBytes)
	record = appendMessage(record[:0], &tidemark.Message{
		ServerTime: last.ServerTime, Digest: last.Digest, Revises: &tidemark.Revises{Compacted: true},
	}, storedID{})
	for i := range before {
		record = append(record, before[i][:]...)
	}
	b.value = binary.AppendUvarint(b.value[:0], ordinal)
	if len(before) > 0 {
		b.value = binary.AppendUvarint(b.value, uint64(len(before))+1)
	}
	b.engine.Set(appendSenderKey(b.key[:0], number, revisions, last.SeqID), b.value)
}

// PutCompacted writes compacted revision entries after the last entry of a timeline. Of the last one, it uses
// SeqID, ServerTime and Digest. before has the digests of those before it, the oldest first. The caller puts
// the head.
func (b *Batch) PutCompacted(number uint64, last *tidemark.Message, before []tidemark.Digest) {
	s, err := b.extend(number, last.SeqID-tidemark.SeqID(len(before)))
	if err != nil {
		b.fail(err)
		return
	}
	s.addNonMessages(len(before) + 1)
	sent, err := b.sent(number, revisions)
	if err != nil {
		b.fail(err)
		return
	}
	sent.ordinal += uint64(len(before)) + 1
	b.putRun(number, last, before, sent.ordinal)
	for seq := last.SeqID - tidemark.SeqID(len(before)); seq <= last.SeqID; seq++ {
		b.changed(tidemark.ChangeAppended, number, seq)
	}
}

// revisionOrdinal returns the ordinal of a revision entry, or of a reference to one, in the index of senders.
func (v *view) revisionOrdinal(number uint64, seq tidemark.SeqID) (uint64, error) {
	v.key = appendSenderKey(v.key[:0], number, revisions, seq)
	value, found, err := v.find(v.key)
	if err == nil && !found {
		err = damaged(v.key, "entry is missing")
	}
	if err != nil {
		return 0, err
	}
	ordinal, _, err := decodeSent(v.key, value)
	return ordinal, err
}
