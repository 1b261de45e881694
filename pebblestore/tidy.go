package pebblestore

import (
	"cmp"

	"tidemark"
	"tidemark/internal/raftlog"
)

// tidyEntries is the number of entries that one search for work for Tidy reads in a timeline.
const tidyEntries = raftlog.MaxTidyEntries

// Unmarked searches a timeline, from a given entry on, for references that are gone and not marked as such. Tidy marks
// those from first to last, which are 0 if there are none. The next search starts at next, which is 0 at the end. Any
// timeline can have references, at any place. One that does not exist has none.
func (s *Store) Unmarked(id tidemark.TimelineID, from tidemark.SeqID) (first, last, next tidemark.SeqID, err error) {
	v, err := s.view()
	if err != nil {
		return 0, 0, 0, err
	}
	defer v.close()
	h, found, err := v.head(id)
	if err != nil || !found || h.Entries() == 0 {
		return 0, 0, 0, err
	}
	entries, next, err := v.referencesFrom(h.Number, max(from, h.First))
	search := goneSearch{view: v, level: s.Level(), sources: make(map[uint64]tidemark.SeqID)}
	for i := 0; i < len(entries) && err == nil; i++ {
		var unmarked bool
		if unmarked, err = search.isUnmarked(h.Number, &entries[i]); unmarked {
			last = entries[i].at
			first = cmp.Or(first, last)
		}
	}
	return first, last, next, err
}

// inboxEntry is a reference to a message with its own SeqID.
type inboxEntry struct {
	reference
	at tidemark.SeqID
}

// referencesFrom returns the references to messages among tidyEntries entries, and the entry after them or 0. It
// begins with the first one from a SeqID on that is not archived: no run has a reference.
func (v *rows) referencesFrom(
	number uint64, from tidemark.SeqID,
) (entries []inboxEntry, next tidemark.SeqID, err error) {
	var end tidemark.SeqID
	err = v.scanSeries(appendMessageKey(nil, number, from), func(key, record []byte) (bool, error) {
		_, seq, _ := splitMessageKey(key)
		if end = cmp.Or(end, seq+tidyEntries); seq >= end {
			next = seq
			return false, nil
		}
		if !isReference(record) {
			return true, nil
		}
		_, r, err := decodeRecord("", key, record)
		if !r.revision {
			entries = append(entries, inboxEntry{r, seq})
		}
		return true, err
	})
	return entries, next, err
}

// goneSearch judges the references of one inbox.
type goneSearch struct {
	view  *view
	level uint32
	// sources has the first retained entry of the timelines that they refer to.
	sources map[uint64]tidemark.SeqID
}

func (s *goneSearch) isUnmarked(inbox uint64, e *inboxEntry) (bool, error) {
	v := s.view
	first, known := s.sources[e.number]
	if !known {
		id, err := v.timelineID(e.number)
		if err != nil {
			return false, err
		}
		source, _, err := v.anyHead(id)
		if err != nil {
			return false, err
		}
		first = source.First
		s.sources[e.number] = first
	}
	if gone, err := v.isGone(inbox, &e.reference, first, s.level); err != nil || !gone {
		return false, err
	}
	marked, err := v.isMarked(tableGone, inbox, e.at)
	return !marked, err
}

// isGone reports whether an inbox's reference to a message is to be marked as gone. first is that of the message's
// timeline.
func (v *view) isGone(inbox uint64, r *reference, first tidemark.SeqID, level uint32) (bool, error) {
	if r.seq < first || level < RemainsLevel {
		return r.seq < first, nil
	}
	if lost, err := v.isLost(r.number, r.seq); err != nil || lost {
		return lost, err
	}
	return v.isWithheld(inbox, r)
}

// Superseded searches a timeline, from a given entry on, for superseded revision entries and references to them,
// with a time from since up to before another one. Tidy compacts those from first to last, which are 0 if there are
// none.
func (s *Store) Superseded(
	id tidemark.TimelineID, from tidemark.SeqID, since, before tidemark.Time,
) (first, last tidemark.SeqID, err error) {
	v, err := s.view()
	if err != nil {
		return 0, 0, err
	}
	defer v.close()
	h, found, err := v.head(id)
	if err != nil || !found || h.LastTime < since {
		return 0, 0, err
	}
	if from == 0 {
		if from, err = v.firstSince(&h, since); err != nil {
			return 0, 0, err
		}
	}
	for from = max(from, h.First); first == 0; {
		entries, err := v.revisionsFrom(h.Number, from)
		if err != nil || len(entries) == 0 {
			return 0, 0, err
		}
		for _, seq := range entries {
			m, err := v.message(id, h.Number, seq)
			from = seq + 1
			if isArchived(err) {
				continue
			}
			if err != nil || m.ServerTime >= before || first > 0 && seq-first >= tidyEntries {
				return first, last, err
			}
			r := m.Revises
			gone := m.Source != nil && m.Source.Gone
			if gone || r != nil && !r.Redacted && (r.Superseded || r.Gone) && (m.Source != nil || !r.Compacted) {
				if last = seq; first == 0 {
					first = seq
				}
			}
		}
	}
	return first, last, nil
}

// revisionsFrom returns up to tidyEntries revision entries of a timeline, or references to some, from a given one
// on.
func (v *view) revisionsFrom(number uint64, from tidemark.SeqID) (seqs []tidemark.SeqID, err error) {
	err = v.scanSeries(appendSenderKey(nil, number, revisions, from), func(key, _ []byte) (bool, error) {
		_, _, seq, ok := splitSenderKey(key)
		if !ok {
			return false, damaged(key, "key is malformed")
		}
		seqs = append(seqs, seq)
		return len(seqs) < tidyEntries, nil
	})
	return seqs, err
}
