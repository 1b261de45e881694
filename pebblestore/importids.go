package pebblestore

import (
	"slices"

	"tidemark"
	"tidemark/internal/query"
)

// CheckIDs is CheckID for ids that say nothing about when their message was written. It asks all runs of the timeline,
// in one pass, unless the ids are above all that the timeline has.
func (a ArchiveBatch) CheckIDs(h *tidemark.Head, ids []tidemark.MessageID) error {
	b := a.batch
	row, err := b.headRow(h.Timeline)
	if row == nil || !row.summary.archived {
		return err
	}
	prints := make(map[[idPrintBytes]byte]bool)
	for _, id := range ids {
		if !row.summary.excludes(id) {
			prints[idPrint(id)] = true
		}
	}
	if len(prints) == 0 {
		return nil
	}
	var needed *query.Run
	err = b.view.scanRuns(h.Number, h.First, func(run *runRecord) bool {
		for id := range slices.Chunk(run.ids, idPrintBytes) {
			if prints[[idPrintBytes]byte(id)] {
				needed = &run.Run
				return false
			}
		}
		return true
	})
	if err != nil || needed == nil {
		return err
	}
	return b.view.needs(needed)
}

// ReleaseID lets the next message take an id. The message that has it now keeps a dedupe entry that no lookup finds,
// as after a thaw, unless it has left the store. It needs SummaryLevel.
func (b *Batch) ReleaseID(number uint64, id tidemark.MessageID) error {
	row, err := b.summarized(number)
	if err != nil {
		return err
	}
	entry, err := b.findID(row, id)
	if err != nil || entry.SeqID == 0 {
		return err
	}
	row.summary.shadowed = true
	key := slices.Clone(b.view.key)
	b.engine.Delete(key) // the next message may spell the id otherwise
	stored, err := b.view.hasMessage(number, entry.SeqID)
	if stored {
		b.engine.Set(appendShadow(key, entry.SeqID), entry.append(nil))
	}
	return err
}
