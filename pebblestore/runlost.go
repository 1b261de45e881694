package pebblestore

import (
	"crypto/sha256"
	"encoding/binary"

	"tidemark"
	"tidemark/internal/query"
)

// A run whose object cannot be read any more can be given up. Its record stays, because the index of senders still
// counts its entries. They read as compacted entries, which clients accept without recomputing their digests.

// lostRunVersion is the version of the record of a run that was given up.
const lostRunVersion = 2

// GiveUp makes the entries of a run read as lost, and its object garbage. It returns false if no run has the object.
// referenced says that inboxes may have references to the entries, which are gone from now on.
func (a ArchiveBatch) GiveUp(o query.Object) (done, referenced bool, err error) {
	b := a.batch
	h, row, err := a.headOf(o.Number)
	if row == nil {
		return false, false, err
	}
	run, found, err := b.view.runOf(o)
	if err != nil || !found {
		return false, false, err
	}
	referenced = run.referenced
	h.Bytes -= run.bytes
	run.lost = true
	run.referenced = false
	run.bytes = 0
	run.ids = nil
	b.engine.Set(appendRunKey(nil, o.Number, o.Last), appendRun(nil, &run))
	b.PutHead(h)
	b.onLose(&h, max(run.First, h.First), o.Last+1)
	return true, referenced, a.release(&run.Run)
}

// RunOf returns the run that has an object, or that had it before it was given up. It is nil if there is none.
func (a Archive) RunOf(o query.Object) (run *query.Run, lost bool, err error) {
	run, err = viewed(a.store, func(v *view) (*query.Run, error) {
		r, found, err := v.runAt(o.Number, o.Last)
		if err != nil || !found || r.Object != o {
			return nil, err
		}
		lost = r.lost
		r.Timeline, err = v.timelineID(o.Number)
		return &r.Run, err
	})
	return run, lost, err
}

// isLost reports whether an entry is in a run that was given up.
func (v *rows) isLost(number uint64, seq tidemark.SeqID) (bool, error) {
	run, found, err := v.runAt(number, seq)
	return found && run.lost, err
}

// lostContent returns one record of compacted entries in place of the content of a run. Only the last entry has its
// own time and digest. The other digests can reach the state, by a join, so their rule must not change.
func lostContent(run *query.Run) *query.RunContent {
	record := make([]byte, 0, messageFixed+run.Entries()*digestBytes)
	record = append(record, recordVersion, flagCompacted|flagLost)
	record = append(appendTime(record, run.LastTime), run.Digest[:]...)
	for seq := run.First; seq < run.Object.Last; seq++ {
		standIn := sha256.Sum256(binary.BigEndian.AppendUint64(run.Hash[:], uint64(seq)))
		record = append(record, standIn[:digestBytes]...)
	}
	return &query.RunContent{Run: *run, Records: []query.RunRecord{{Last: run.Object.Last, Message: record}}}
}
