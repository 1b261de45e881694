package pebblestore

import "encoding/binary"

// A deletion may leave references in inboxes that still count although their messages are gone. The leader then looks
// through all inboxes. The store says whether that is still to be done, so that a new leader need not do it again.

var keySettled = []byte{tableSettled}

// Unsettled returns the index of the last log entry that may have left such references, or 0 if all were marked.
func (s *Store) Unsettled() (uint64, error) {
	index, _, err := readUpkeep(s, &s.upkeep.unsettled, (*view).unsettled)
	return index, err
}

// Unsettled is Store.Unsettled as this batch leaves it.
func (b *Batch) Unsettled() (uint64, error) {
	if b.err != nil {
		return 0, b.err
	}
	return b.view.unsettled()
}

// SetUnsettled sets what Unsettled returns. Nodes below SummaryLevel do not know the record.
func (b *Batch) SetUnsettled(index uint64) {
	b.changesUpkeep = true
	switch {
	case b.err != nil:
	case index == 0:
		b.engine.Delete(keySettled)
	default:
		b.engine.Set(keySettled, binary.BigEndian.AppendUint64(nil, index))
	}
}

// HasTimelines reports whether a timeline was ever created.
func (b *Batch) HasTimelines() (bool, error) {
	if b.err != nil || b.nextNumber != 0 {
		return true, b.err
	}
	next, err := b.view.nextNumber()
	return next > 1, err
}

func (v *view) unsettled() (uint64, error) {
	record, found, err := v.find(keySettled)
	if err != nil || !found {
		return 0, err
	}
	if len(record) != 8 || binary.BigEndian.Uint64(record) == 0 {
		return 0, damaged(keySettled, "record is malformed")
	}
	return binary.BigEndian.Uint64(record), nil
}
