package pebblestore

import (
	"errors"
	"sort"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/pebblestore/engine"
)

// A read asks the runs only when a record is not in the store. If the content of the run is not held, the read ends
// with a *query.ArchivedError. The caller fetches it and reads again, so no view waits for the archive.

// isArchived reports whether an error asks for the content of a run.
func isArchived(err error) bool {
	_, ok := errors.AsType[*query.ArchivedError](err)
	return ok
}

// shortens reports whether a page that has something ends at an error, and does not fail.
func (v *rows) shortens(err error) bool {
	return v.held != nil && isArchived(err) && v.held.Short() || isRefusedAsWithheld(err)
}

// needs returns the error that asks for the content of a run.
func (v *rows) needs(run *query.Run) (err error) {
	needed := &query.ArchivedError{Run: *run}
	if needed.Run.Timeline, err = v.timelineID(run.Object.Number); err != nil {
		return err
	}
	return needed
}

// open makes a run that of v.content.
func (v *rows) open(run *query.Run) error {
	v.content = nil
	if v.held != nil {
		v.content = v.held.Content(run)
	}
	if v.content == nil {
		return v.needs(run)
	}
	return nil
}

func (v *rows) isOpen(number uint64, seq tidemark.SeqID) bool {
	return v.content != nil && v.content.Run.Has(number, seq)
}

// archived returns what a run has of an entry, or nil if the entry is in no run.
func (v *rows) archived(number uint64, seq tidemark.SeqID) (*query.RunRecord, error) {
	if !v.isOpen(number, seq) {
		run, found, err := v.runAt(number, seq)
		if err != nil || !found {
			return nil, err
		}
		if run.lost && !v.checking {
			v.content = lostContent(&run.Run)
		} else if err := v.open(&run.Run); err != nil {
			return nil, err
		}
	}
	return recordIn(v.content, seq), nil
}

// archivedRecord is recordOf for an entry that the store does not have.
func (v *rows) archivedRecord(number uint64, seq tidemark.SeqID) ([]byte, error) {
	r, err := v.archived(number, seq)
	v.key = appendMessageKey(v.key[:0], number, seq)
	if r == nil {
		return nil, err
	}
	return compactedEntry(r.Message, uint64(r.Last-seq)), nil
}

// resume moves the iterator to an entry after a walk has left it for a run.
func (v *rows) resume(seq tidemark.SeqID) bool {
	if v.isOpen(v.astray, seq) {
		return false
	}
	return v.iter.SeekGE(appendMessageKey(nil, v.astray, seq), engine.SameSeries)
}

// recordOrRun returns the record of an entry that must exist, or else the run that has it.
func (v *rows) recordOrRun(number uint64, seq tidemark.SeqID) (record []byte, run runRecord, err error) {
	if record, err = v.storedRecord(number, seq); record != nil || err != nil {
		return record, run, err
	}
	run, found, err := v.runAt(number, seq)
	if err == nil && !found {
		err = damaged(v.key, "record is missing")
	}
	return nil, run, err
}

// digestOf returns the digest of an entry that must exist. The last one of a run needs no content.
func (v *rows) digestOf(number uint64, seq tidemark.SeqID) (tidemark.Digest, error) {
	record, run, err := v.recordOrRun(number, seq)
	if err == nil && record == nil {
		if seq == run.Object.Last {
			return run.Digest, nil
		}
		record, err = v.archivedRecord(number, seq)
	}
	if err != nil {
		return tidemark.Digest{}, err
	}
	return messageDigest(v.key, record)
}

// digestHere is digestOf in a walk; see recordHere.
func (v *rows) digestHere(positioned bool, number uint64, seq tidemark.SeqID) (tidemark.Digest, error) {
	record, err := v.recordAt(positioned, number, seq)
	v.astray = 0
	if err != nil {
		return tidemark.Digest{}, err
	}
	if record != nil {
		return messageDigest(v.key, record)
	}
	v.astray = number
	return v.digestOf(number, seq)
}

// timeOf returns the server time of an entry that must exist. For one in a run, enough may return a time that serves
// the caller as well.
func (v *rows) timeOf(
	number uint64, seq tidemark.SeqID, enough func(*query.Run) (tidemark.Time, bool),
) (tidemark.Time, error) {
	record, run, err := v.recordOrRun(number, seq)
	if err == nil && record == nil {
		if t, ok := enough(&run.Run); ok {
			return t, nil
		}
		record, err = v.archivedRecord(number, seq)
	}
	if err != nil {
		return 0, err
	}
	return messageServerTime(v.key, record)
}

// atLatest has all entries of a run count as old as its last one. What goes by this time comes late, never early.
func atLatest(run *query.Run) (tidemark.Time, bool) { return run.LastTime, true }

// firstAt returns the first message whose server time satisfies pass, or Last+1. If a time satisfies pass, all
// later ones must too. It needs the content of one run at most.
func (v *rows) firstAt(h *tidemark.Head, pass func(tidemark.Time) bool) (tidemark.SeqID, error) {
	return v.searchTimes(h, pass, func(run *query.Run) (tidemark.Time, bool) {
		return run.LastTime, pass(run.FirstTime) == pass(run.LastTime)
	})
}

// firstSince returns the first entry that is not older than a time, as atLatest counts, or Last+1.
func (v *rows) firstSince(h *tidemark.Head, since tidemark.Time) (tidemark.SeqID, error) {
	return v.searchTimes(h, func(t tidemark.Time) bool { return t >= since }, atLatest)
}

func (v *rows) searchTimes(
	h *tidemark.Head, pass func(tidemark.Time) bool, enough func(*query.Run) (tidemark.Time, bool),
) (_ tidemark.SeqID, err error) {
	offset := sort.Search(int(h.Entries()), func(i int) bool {
		var t tidemark.Time
		if err == nil {
			t, err = v.timeOf(h.Number, h.First+tidemark.SeqID(i), enough)
		}
		return err != nil || pass(t)
	})
	return h.First + tidemark.SeqID(offset), err
}

// archivedSeqOf returns the SeqID of the newest archived message with an id, from a SeqID on, or 0.
func (v *rows) archivedSeqOf(number uint64, id tidemark.MessageID, from tidemark.SeqID) (tidemark.SeqID, error) {
	var runs []query.Run
	print := idPrint(id)
	err := v.scanRuns(number, from, func(run *runRecord) bool {
		if run.mayHave(print) {
			runs = append(runs, run.Run)
		}
		return true
	})
	for i := len(runs) - 1; i >= 0 && err == nil; i-- {
		if err := v.open(&runs[i]); err != nil {
			return 0, err
		}
		for j := range v.content.Records {
			m, err := decodeArchived(v.content, &v.content.Records[j])
			if err != nil || m.ID == id && m.SeqID >= from {
				return m.SeqID, err
			}
		}
	}
	return 0, err
}
