package pebblestore

import (
	"encoding/binary"
	"slices"

	"tidemark"
	"tidemark/internal/query"
)

// RecipientSet is the recipient set of a timeline.
type RecipientSet struct {
	// Version counts its changes; 0 for one that was never set.
	Version uint64
	// Inboxes are in byte order.
	Inboxes []tidemark.TimelineID
}

func appendRecipientKey(b []byte, number uint64, inbox tidemark.TimelineID) []byte {
	return append(appendNumberPrefix(b, tableRecipient, number), inbox...)
}

func appendRecipientSetKey(b []byte, number uint64) []byte {
	return appendNumberPrefix(b, tableRecipientSet, number)
}

func appendRecipientSet(b []byte, version, count uint64) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(append(b, recordVersion), version), count)
}

func decodeRecipientSet(key, record []byte) (version, count uint64, err error) {
	d := decoder{rest: record}
	if err := d.version(key); err != nil {
		return 0, 0, err
	}
	version, count = d.uvarint(), d.uvarint()
	d.bad = d.bad || version == 0
	return version, count, d.finish(key)
}

// recipientSet reads the version and the number of inboxes of a set; 0 if there is none.
func (v *view) recipientSet(number uint64) (version, count uint64, err error) {
	v.key = appendRecipientSetKey(v.key[:0], number)
	record, found, err := v.find(v.key)
	if err != nil || !found {
		return 0, 0, err
	}
	return decodeRecipientSet(v.key, record)
}

// recipients reads a set from after an inbox on ("" for the start), and at most limit inboxes.
func (v *view) recipients(
	number uint64, after tidemark.TimelineID, limit int,
) (inboxes []tidemark.TimelineID, err error) {
	prefix := appendNumberPrefix(nil, tableRecipient, number)
	from := appendRecipientKey(nil, number, after)
	if after != "" {
		from = append(from, 0)
	}
	err = v.scan(prefix, from, func(key, _ []byte) (bool, error) {
		inboxes = append(inboxes, tidemark.TimelineID(key[len(prefix):]))
		return len(inboxes) < limit, nil
	})
	return inboxes, err
}

// Recipients returns the set of a timeline as this batch leaves it. The caller must not change it, or use it after
// the next edit.
func (b *Batch) Recipients(number uint64) (*RecipientSet, error) {
	if b.err != nil {
		return nil, b.err
	}
	known := &b.store.writer.recipients
	set := known.sets[number]
	if set == nil {
		var err error
		if set, err = b.view.wholeSet(number); err != nil {
			return nil, err
		}
		known.put(number, set)
	}
	if row := b.found.row; row != nil && row.number == number {
		known.sizes.put(b.found.timeline, len(set.Inboxes))
	}
	return set, nil
}

// noRecipients is the set of each timeline that never had one.
var noRecipients RecipientSet

// wholeSet reads the set of a timeline.
func (v *view) wholeSet(number uint64) (*RecipientSet, error) {
	version, count, err := v.recipientSet(number)
	if err != nil || version == 0 {
		return &noRecipients, err
	}
	set := &RecipientSet{Version: version}
	if count > 0 {
		if set.Inboxes, err = v.recipients(number, "", int(count)+1); err != nil {
			return nil, err
		}
	}
	if uint64(len(set.Inboxes)) != count {
		return nil, damaged(appendRecipientSetKey(nil, number), "it has %d inboxes, and there are %d", count,
			len(set.Inboxes))
	}
	return set, nil
}

// SetRecipients replaces the set of a timeline, whose inboxes must be in byte order.
func (b *Batch) SetRecipients(number uint64, set *RecipientSet) error {
	before, err := b.Recipients(number)
	if err != nil {
		return err
	}
	return b.EditRecipients(number, &RecipientEdit{
		Version: set.Version, Count: len(set.Inboxes),
		added: without(set.Inboxes, before.Inboxes), removed: without(before.Inboxes, set.Inboxes),
	})
}

// without returns the inboxes that are not among the others, which are in byte order.
func without(inboxes, others []tidemark.TimelineID) (left []tidemark.TimelineID) {
	for _, inbox := range inboxes {
		if _, found := slices.BinarySearch(others, inbox); !found {
			left = append(left, inbox)
		}
	}
	return left
}

// RecipientEdit is the difference between a recipient set and its next version.
type RecipientEdit struct {
	// Version and Count are those after the edit.
	Version        uint64
	Count          int
	added, removed []tidemark.TimelineID
}

// None reports whether the set keeps its inboxes.
func (e *RecipientEdit) None() bool { return len(e.added)+len(e.removed) == 0 }

// PlanRecipients returns what it takes to add some inboxes to a set, and then to remove some. It reads only those. The
// number is 0 for a timeline that does not exist.
func (b *Batch) PlanRecipients(number uint64, add, remove []tidemark.TimelineID) (e RecipientEdit, err error) {
	if b.err != nil {
		return e, b.err
	}
	version, count, err := b.view.recipientSet(number)
	if err != nil {
		return e, err
	}
	remove = slices.Sorted(slices.Values(remove))
	named := slices.Concat(add, remove)
	slices.Sort(named)
	for _, inbox := range slices.Compact(named) {
		var has bool
		if count > 0 {
			b.key = appendRecipientKey(b.key[:0], number, inbox)
			has, err = b.view.has(b.key)
		}
		switch _, leaves := slices.BinarySearch(remove, inbox); {
		case err != nil:
			return e, err
		case has && leaves:
			e.removed = append(e.removed, inbox)
		case !has && !leaves:
			e.added = append(e.added, inbox)
		}
	}
	e.Version = version + 1
	e.Count = int(count) + len(e.added) - len(e.removed)
	return e, nil
}

// EditRecipients writes what PlanRecipients has returned.
func (b *Batch) EditRecipients(number uint64, e *RecipientEdit) error {
	id, err := b.TimelineID(number)
	if err != nil {
		return err
	}
	for _, inbox := range e.removed {
		b.engine.Delete(appendRecipientKey(b.key[:0], number, inbox))
		b.onRecipient(number, inbox, false)
	}
	for _, inbox := range e.added {
		b.engine.Set(appendRecipientKey(b.key[:0], number, inbox), nil)
		b.onRecipient(number, inbox, true)
	}
	b.value = appendRecipientSet(b.value[:0], e.Version, uint64(e.Count))
	b.engine.Set(appendRecipientSetKey(b.key[:0], number), b.value)
	b.store.writer.recipients.edited(id, number, e)
	return nil
}

// Recipients pages the recipient set of a timeline, after one of its inboxes ("" for the
// start), or returns ErrTimelineNotFound.
func (s *Store) Recipients(
	id tidemark.TimelineID, after tidemark.TimelineID, limit int,
) (page query.RecipientPage, err error) {
	if err := validateLimit(limit); err != nil {
		return page, err
	}
	v, err := s.view()
	if err != nil {
		return page, err
	}
	defer v.close()
	h, err := v.mustHead(id)
	if err != nil {
		return page, err
	}
	page.Applied = v.index
	if page.Version, page.Count, err = v.recipientSet(h.Number); err != nil {
		return page, err
	}
	if page.Inboxes, err = v.recipients(h.Number, after, limit+1); err != nil {
		return page, err
	}
	if page.More = len(page.Inboxes) > limit; page.More {
		page.Inboxes = page.Inboxes[:limit]
	}
	return page, nil
}

// CountRecipients is how many inboxes the recipient set of a timeline has; 0 for a
// timeline that does not exist. The count may include the changes of the open batch.
func (s *Store) CountRecipients(id tidemark.TimelineID) (uint64, error) {
	if count, known := s.writer.recipients.sizes.find(id); known {
		return count, nil
	}
	v, err := s.view()
	if err != nil {
		return 0, err
	}
	defer v.close()
	h, found, err := v.head(id)
	if err != nil || !found {
		return 0, err
	}
	_, count, err := v.recipientSet(h.Number)
	return count, err
}
