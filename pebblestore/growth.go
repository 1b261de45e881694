package pebblestore

import (
	"math"

	"tidemark"
	"tidemark/internal/query"
)

// A removal marks each reference that an inbox still has to a removed message. In a large group the marks take more
// space than the message did. The estimates of this file say when. No result of a command depends on them.

const (
	// markBytes and deliveryBytes are about what a mark and an item of a delivery list take on the disk.
	markBytes, deliveryBytes = 8, 3
	// keptIDBytes is about what the id of a trimmed message takes while it is kept.
	keptIDBytes = 40
	// sampledReferences is how many references stand for all.
	sampledReferences = 8
)

// TrimGrows estimates whether a trim to a first entry takes more space than it frees. The trim ends after the message
// with which it has met limit references.
func (s *Store) TrimGrows(id tidemark.TimelineID, first tidemark.SeqID, limit int) (bool, error) {
	return s.removalGrows(id, first, limit, false)
}

// DeletionGrows is TrimGrows for the deletion of a timeline, whose first step marks up to limit references. It leaves
// out the notices to participants, which take the place of their records.
func (s *Store) DeletionGrows(id tidemark.TimelineID, limit int) (bool, error) {
	return s.removalGrows(id, math.MaxUint64, limit, true)
}

func (s *Store) removalGrows(id tidemark.TimelineID, first tidemark.SeqID, limit int, deletion bool) (bool, error) {
	return viewed(s, func(v *view) (bool, error) {
		h, found, err := v.head(id)
		end := min(first, h.Last+1)
		if err != nil || !found || end <= h.First {
			return false, err
		}
		var newest []query.Reference
		met := 0
		err = v.scanSeries(appendDeliveryKey(nil, h.Number, h.First), func(key, record []byte) (more bool, err error) {
			_, seq, _ := splitMessageKey(key)
			if seq >= end {
				return false, nil
			}
			newest, err = appendReferences(newest[:0], key, record)
			if met += len(newest); met >= limit {
				end = seq + 1
			}
			return met < limit, err
		})
		freed := uint64(end-h.First) * (entryOverhead - keptIDBytes + h.Bytes/h.Entries())
		if deletion {
			freed = h.Entries()*entryOverhead + h.Bytes
		}
		freed += uint64(met) * deliveryBytes
		if err != nil || uint64(met)*markBytes <= freed {
			return false, err
		}
		// Inboxes are often trimmed long before their conversations. They keep the newest message longest.
		kept, err := v.keptOf(newest)
		return uint64(met*kept/sampledReferences)*markBytes > freed, err
	})
}

// keptOf returns how many of sampledReferences evenly spread references their inboxes still have.
func (v *view) keptOf(references []query.Reference) (kept int, err error) {
	for i := 0; i < sampledReferences && len(references) > 0; i++ {
		r := references[i*len(references)/sampledReferences]
		record, err := v.storedRecord(r.Inbox, r.SeqID)
		if err != nil {
			return 0, err
		}
		if isReference(record) {
			kept++
		}
	}
	return kept, nil
}

// LacksCursor reports whether a timeline exists, and has no record yet for the marks of a reader.
func (s *Store) LacksCursor(id tidemark.TimelineID, reader tidemark.ReaderID) (bool, error) {
	return viewed(s, func(v *view) (bool, error) {
		h, exists, err := v.head(id)
		if err != nil || !exists {
			return false, err
		}
		_, found, err := v.storedCursor(h.Number, reader)
		if user, hides := hiderOf(reader); hides && !found && err == nil {
			_, found, err = v.storedCursor(h.Number, user)
		}
		return !found, err
	})
}

// CleanUpGrows reports whether the next step through the remains of a timeline marks references, and has no cursors to
// delete in return.
func (s *Store) CleanUpGrows(number uint64) (bool, error) {
	return viewed(s, func(v *view) (bool, error) {
		left, err := v.remains(number)
		if err != nil || left.deletions != 0 {
			return false, err
		}
		references, err := v.countReferences(number, 0, left.first, 0)
		return references > 0, err
	})
}
