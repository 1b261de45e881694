package pebblestore

import (
	"encoding/binary"
	"fmt"
	"slices"

	"tidemark"
)

// A participation that has ended leaves a record of what the user could read, so that redactions still reach its
// devices. The records are ordered by their last entry: the redaction of a recent message reads few of them. They name
// the inbox by its number, and so keep nothing of a user who was erased.

// Former is a participation that has ended.
type Former struct {
	// Inbox is the number of the user's inbox.
	Inbox uint64
	// The user could read the entries from First to Last.
	First, Last tidemark.SeqID
}

// Reach is what limits the redactions of a conversation.
type Reach struct {
	// Formers counts the records of participations that have ended.
	Formers uint64
	// Unsent is the newest redaction entry that did not go to the inboxes of all participants, or 0.
	Unsent tidemark.SeqID
}

const formerKeyBytes = numberPrefixBytes + 16

func appendReachKey(b []byte, number uint64) []byte {
	return appendNumberPrefix(b, tableFormer, number)
}

func appendFormerKey(b []byte, number uint64, f *Former) []byte {
	b = binary.BigEndian.AppendUint64(appendReachKey(b, number), uint64(f.Last))
	return binary.BigEndian.AppendUint64(b, f.Inbox)
}

func describeFormerKey(key []byte) string {
	number, rest, ok := splitNumber(key)
	switch {
	case ok && len(rest) == 0:
		return fmt.Sprintf("reach of the redactions of timeline number %d", number)
	case len(key) == formerKeyBytes:
		return fmt.Sprintf("former participant with inbox number %d, up to entry %d of timeline number %d",
			binary.BigEndian.Uint64(rest[8:]), binary.BigEndian.Uint64(rest), number)
	}
	return ""
}

func decodeFormer(key, record []byte) (f Former, err error) {
	if len(key) != formerKeyBytes {
		return f, damaged(key, "key is malformed")
	}
	d := decoder{rest: record}
	if err := d.version(key); err != nil {
		return f, err
	}
	f.First = tidemark.SeqID(d.uvarint())
	f.Last = tidemark.SeqID(binary.BigEndian.Uint64(key[numberPrefixBytes:]))
	f.Inbox = binary.BigEndian.Uint64(key[numberPrefixBytes+8:])
	d.bad = d.bad || f.First == 0 || f.First > f.Last
	return f, d.finish(key)
}

func (v *view) reach(number uint64) (r Reach, err error) {
	key := appendReachKey(nil, number)
	record, found, err := v.find(key)
	if !found {
		return r, err
	}
	d := decoder{rest: record}
	if err := d.version(key); err != nil {
		return r, err
	}
	r.Formers = d.uvarint()
	r.Unsent = tidemark.SeqID(d.uvarint())
	return r, d.finish(key)
}

// Reach returns that of a timeline as this batch leaves it.
func (b *Batch) Reach(number uint64) (Reach, error) {
	if b.err != nil {
		return Reach{}, b.err
	}
	return b.view.reach(number)
}

func (b *Batch) changeReach(number uint64, change func(*Reach)) error {
	r, err := b.Reach(number)
	if err != nil {
		return err
	}
	change(&r)
	record := binary.AppendUvarint([]byte{recordVersion}, r.Formers)
	b.engine.Set(appendReachKey(nil, number), binary.AppendUvarint(record, uint64(r.Unsent)))
	return nil
}

// PutUnsent records a redaction entry that did not go to the inboxes of all participants.
func (b *Batch) PutUnsent(number uint64, seq tidemark.SeqID) error {
	return b.changeReach(number, func(r *Reach) { r.Unsent = seq })
}

// Formers returns up to limit participations of a timeline that have ended at a SeqID or later, the oldest first.
func (b *Batch) Formers(number uint64, from tidemark.SeqID, limit int) (list []Former, err error) {
	if b.err != nil {
		return nil, b.err
	}
	start := appendFormerKey(nil, number, &Former{Last: from})
	err = b.view.scan(start[:numberPrefixBytes], start, func(key, record []byte) (bool, error) {
		f, err := decodeFormer(key, record)
		list = append(list, f)
		return len(list) < limit, err
	})
	return list, err
}

// PutFormer records a participation that has ended. It joins two of one user that have ended at the same entry.
func (b *Batch) PutFormer(number uint64, f Former) error {
	if b.err != nil {
		return b.err
	}
	key := appendFormerKey(nil, number, &f)
	record, found, err := b.view.find(key)
	if err != nil {
		return err
	}
	if found {
		before, err := decodeFormer(key, record)
		if err != nil {
			return err
		}
		f.First = min(f.First, before.First)
	} else if err := b.changeReach(number, func(r *Reach) { r.Formers++ }); err != nil {
		return err
	}
	b.engine.Set(key, binary.AppendUvarint([]byte{recordVersion}, uint64(f.First)))
	return nil
}

// DeleteFormer deletes a record that Formers has returned.
func (b *Batch) DeleteFormer(number uint64, f Former) error {
	if err := b.changeReach(number, func(r *Reach) { r.Formers-- }); err != nil {
		return err
	}
	b.engine.Delete(appendFormerKey(nil, number, &f))
	return nil
}

// checkFormers checks the records of the participations that have ended, and their count.
func (c *checker) checkFormers(h *tidemark.Head) error {
	w := c.walkers[tableFormer]
	count := uint64(0)
	for ; w.at(h.Number); w.next() {
		key := slices.Clone(w.iter.Key())
		if len(key) == numberPrefixBytes {
			continue
		}
		record, err := w.value()
		if err != nil {
			return err
		}
		f, err := decodeFormer(key, record)
		if err != nil {
			return err
		}
		if f.Last > h.Last || f.Inbox == 0 || f.Inbox >= c.next {
			return damaged(key, "there is no such entry, or no such inbox")
		}
		count++
	}
	if err := w.ended(); err != nil {
		return err
	}
	r, err := c.look.reach(h.Number)
	if err == nil && r.Formers != count {
		err = damaged(appendReachKey(nil, h.Number), "it has %d former participants, and there are %d",
			r.Formers, count)
	}
	return err
}
