package pebblestore

import (
	"tidemark"
	"tidemark/internal/raftlog"
)

// tidyEntries is the number of entries that one search for work for Tidy reads in a timeline.
const tidyEntries = raftlog.MaxTidyEntries

// Unmarked searches an inbox, from a given entry on, for references whose message is gone and that are not marked
// as such. Tidy marks those from first to last, which are 0 if there are none. The next search starts at next,
// which is 0 at the end. A timeline that does not exist or is no inbox has none.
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
	if inbox, err := v.isInbox(&h); err != nil || !inbox {
		return 0, 0, 0, err
	}
	from = max(from, h.First)
	end := min(h.Last, from+tidyEntries-1)
	sources := make(map[uint64]tidemark.SeqID) // the first retained entry of each
	for seq := from; seq <= end; seq++ {
		unmarked, err := v.isUnmarked(&h, seq, sources)
		if err != nil {
			return 0, 0, 0, err
		}
		if unmarked {
			if last = seq; first == 0 {
				first = seq
			}
		}
	}
	if end < h.Last {
		next = end + 1
	}
	return first, last, next, nil
}

// isInbox reports whether a timeline has references. It reads only the first and the last entry.
func (v *view) isInbox(h *tidemark.Head) (bool, error) {
	for _, seq := range []tidemark.SeqID{h.First, h.Last} {
		record, _, err := v.recordOrRun(h.Number, seq)
		if err != nil || isReference(record) {
			return err == nil, err
		}
	}
	return h.Bytes == 0, nil
}

// isUnmarked reports whether an entry refers to a message that is gone, and is not marked as such.
func (v *view) isUnmarked(h *tidemark.Head, seq tidemark.SeqID, sources map[uint64]tidemark.SeqID) (bool, error) {
	record, _, err := v.recordOrRun(h.Number, seq)
	if err != nil || record == nil {
		return false, err
	}
	_, r, err := decodeRecord(h.Timeline, v.key, record)
	if err != nil || r.number == 0 || r.revision {
		return false, err
	}
	first, known := sources[r.number]
	if !known {
		id, err := v.timelineID(r.number)
		if err != nil {
			return false, err
		}
		source, _, err := v.anyHead(id)
		if err != nil {
			return false, err
		}
		first = source.First
		sources[r.number] = first
	}
	if r.seq >= first {
		return false, nil
	}
	marked, err := v.isMarked(tableGone, h.Number, seq)
	return !marked, err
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
