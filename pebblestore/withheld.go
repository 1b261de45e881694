package pebblestore

import (
	"encoding/binary"

	"tidemark"
)

// An edit that does not reach an inbox makes the inbox's entry gone: see sources.withheld, which decides that by the
// delivery lists. Reads, counts and previews go by the marks of gone entries, so each revision brings them in line.

// isWithheld reports whether a reference to a retained message is shown as gone. It is false if only the archive
// could tell.
func (v *view) isWithheld(inbox uint64, r *reference) (bool, error) {
	record, err := v.recordOf(r.number, r.seq)
	if err != nil || record == nil {
		return false, unlessArchived(err)
	}
	m, err := decodeMessage("", appendMessageKey(nil, r.number, r.seq), record)
	if err != nil {
		return false, err
	}
	var s sources
	s.view.rows = v.rows
	withheld, err := s.withheld(&m, r.number, inbox)
	return withheld, unlessArchived(err)
}

// SetWithheld marks the entry of a delivery as gone, or takes that mark away. The inbox must still have the entry,
// and the timeline its message. user is the CountedUser of the message.
func (b *Batch) SetWithheld(d Delivery, user string, withheld bool) error {
	if b.err != nil {
		return b.err
	}
	marked, err := b.view.isMarked(tableGone, d.Inbox, d.SeqID)
	switch {
	case err != nil || marked == withheld:
		return err
	case withheld:
		return b.mark(tableGone, d.Inbox, d.SeqID, user)
	}
	b.touched = append(b.touched, d.Inbox)
	b.fail(b.countGone(d.Inbox, -1))
	if err := b.unmarkGone(everyone, d.Inbox, d.SeqID); err != nil || user == "" {
		return err
	}
	return b.unmarkGone(user, d.Inbox, d.SeqID)
}

// unmarkGone deletes the mark under one name, and takes it out of the count of its block.
func (b *stage) unmarkGone(name string, number uint64, seq tidemark.SeqID) error {
	b.engine.Delete(appendMarkKey(nil, tableGone, number, name, markEntries, uint64(seq)))
	key := appendMarkKey(nil, tableGone, number, name, markBlocks, uint64(seq)>>markBlockBits)
	value, _, err := b.view.find(key)
	if err != nil {
		return err
	}
	count, err := decodeCount(key, value)
	if err != nil {
		return err
	}
	if count == 1 {
		b.engine.Delete(key)
	} else {
		b.engine.Set(key, binary.AppendUvarint(nil, count-1))
	}
	return nil
}
