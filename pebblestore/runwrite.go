package pebblestore

import (
	"bytes"
	"encoding/binary"
	"errors"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/pebblestore/engine"
)

// ArchiveBatch has the writes of a batch that concern the archive.
type ArchiveBatch struct{ batch *Batch }

// Archive returns the batch's writes of runs and garbage.
func (b *Batch) Archive() ArchiveBatch { return ArchiveBatch{b} }

// SetTime sets the time at which the objects become garbage that the next writes drop.
func (a ArchiveBatch) SetTime(now tidemark.Time) { a.batch.now = now }

// PutRun replaces entries by a run, of which it uses Object, First, Hash and Stored. It changes nothing and returns
// false if the store does not have exactly the entries with that hash, or if they include the timeline's last one.
func (a ArchiveBatch) PutRun(run *query.Run, referenced bool) (bool, error) {
	b := a.batch
	h, row, err := a.headOf(run.Object.Number)
	if row == nil || run.First < h.First || run.First > run.Object.Last || run.Object.Last >= h.Last {
		return false, err
	}
	s, err := b.view.seal(&h, run.First, run.Object.Last)
	if isArchived(err) { // the run would begin within another one
		return false, nil
	}
	if err != nil || s.Object.Last != run.Object.Last || s.Hash != run.Hash {
		return false, err
	}
	s.Object, s.Stored, s.referenced = run.Object, run.Stored, referenced
	// A timeline from before SummaryLevel must get its ceiling while the store has all of its ids.
	if err := b.raiseCeiling(h.Number, &tidemark.Message{SeqID: h.Last + 1}); err != nil {
		return false, err
	}
	if b.Level() < KeptIDLevel {
		s.until = max(s.until, later(s.LastTime, retryWindow))
	}
	if !row.summary.archived || row.summary.until < s.until {
		row.summary.archived, row.summary.until = true, s.until
	}
	ids := b.keepIDs(h.Number, &row.summary)
	for _, m := range s.messages {
		if err := ids.remove(m.id, m.seq, m.time, m.request != 0); err != nil {
			return false, err
		}
	}
	ids.finish()
	entries := messageRange(h.Number, s.First, s.Object.Last+1)
	b.engine.Free(entries)
	b.engine.PurgeRange(entries, s.Size+s.Entries()*entryOverhead)
	if err := b.trimDeliveries(h.Number, s.First, s.Object.Last+1); err != nil {
		return false, err
	}
	b.engine.Set(appendRunKey(b.key[:0], h.Number, s.Object.Last), appendRun(nil, &s.runRecord))
	if err := a.countObject(&s.Run, 1); err != nil {
		return false, err
	}
	archived, err := a.countEntries(&s.Run, 1)
	if ids.replaced && 2*archived >= h.Entries() { // as in Trim
		b.engine.PurgeRange(tableRange(tableDedupe, h.Number), 0)
	}
	return err == nil, err
}

// headOf returns the head of a timeline by a number from a command. The row is nil if there is no such timeline.
func (a ArchiveBatch) headOf(number uint64) (h tidemark.Head, row *headRow, err error) {
	b := a.batch
	if b.err != nil {
		return h, nil, b.err
	}
	id, found, err := b.view.find(appendNumberKey(nil, number))
	if err != nil || !found {
		return h, nil, err
	}
	timeline := tidemark.TimelineID(id)
	if row, err = b.headRow(timeline); row == nil || row.deleted || timeline.IsTrail() {
		return h, nil, err
	}
	return row.head(timeline), row, nil
}

// countObject adds a run to the sums of the archive, or with the sign -1 takes it out.
func (a ArchiveBatch) countObject(run *query.Run, sign int) error {
	state, err := a.State()
	if err != nil {
		return err
	}
	state.Runs += uint64(sign)
	state.Entries += uint64(sign) * run.Entries()
	state.Stored += uint64(sign) * run.Stored
	a.SetState(&state)
	return nil
}

// countEntries is countObject for the count of the timeline's entries that runs have, which it returns.
func (a ArchiveBatch) countEntries(run *query.Run, sign int) (uint64, error) {
	b := a.batch
	archived, err := b.view.archivedEntries(run.Object.Number)
	if err != nil {
		return 0, err
	}
	archived += uint64(sign) * run.Entries()
	if key := appendNumberPrefix(nil, tableArchived, run.Object.Number); archived == 0 {
		b.engine.Delete(key)
	} else {
		b.engine.Set(key, binary.AppendUvarint(nil, archived))
	}
	return archived, nil
}

// drop deletes the record of a run, and makes its object garbage.
func (a ArchiveBatch) drop(run *runRecord) error {
	key := appendRunKey(nil, run.Object.Number, run.Object.Last)
	a.batch.engine.Delete(key)
	a.batch.engine.Purge(key) // it has the names of users
	if _, err := a.countEntries(&run.Run, -1); err != nil || run.lost {
		return err
	}
	return a.release(&run.Run)
}

// release makes the object of a run garbage.
func (a ArchiveBatch) release(run *query.Run) error {
	if err := a.countObject(run, -1); err != nil {
		return err
	}
	return a.putGarbage(run.Object)
}

// dropAll drops the runs of a timeline, and reports whether inboxes may refer to one.
func (a ArchiveBatch) dropAll(number uint64) (dropped int, referenced bool, err error) {
	var runs []runRecord
	err = a.batch.view.scanRuns(number, 0, func(run *runRecord) bool {
		runs = append(runs, *run)
		referenced = referenced || run.referenced
		return true
	})
	for i := 0; i < len(runs) && err == nil; i++ {
		err = a.drop(&runs[i])
	}
	return len(runs), referenced, err
}

// ErrOtherContent is returned by Thaw for a content that is not that of the run.
var ErrOtherContent = errors.New("content is not that of the run")

// Thaw puts the entries of a run back into the store. It returns false if no run has the object.
func (a ArchiveBatch) Thaw(o query.Object, encoded []byte) (bool, error) {
	b := a.batch
	_, row, err := a.headOf(o.Number)
	if row == nil {
		return false, err
	}
	run, found, err := b.view.runOf(o)
	if err != nil || !found {
		return false, err
	}
	content, err := ParseRun(&run.Run, encoded)
	if err != nil {
		return false, ErrOtherContent
	}
	b.changeHead(b.found) // so that the leader looks at the timeline again
	kept := keptList{number: o.Number}
	for i := range content.Records {
		r := &content.Records[i]
		b.engine.Set(appendMessageKey(b.key[:0], o.Number, r.Last), r.Message)
		if len(r.Deliveries) > 0 {
			b.engine.Set(appendDeliveryKey(b.key[:0], o.Number, r.Last), r.Deliveries)
		}
		if err := a.restoreID(content, r, row); err != nil {
			return false, err
		}
		if r.Message[1]&flagCompacted == 0 {
			kept.last = r.Last
		}
	}
	if b.Level() >= KeptIDLevel && kept.last != 0 { // the ids have their messages again
		b.dropKeptList(&kept)
	}
	return true, a.drop(&run)
}

// restoreID writes the dedupe entry of a record. If another message has taken its id meanwhile, that one keeps it.
func (a ArchiveBatch) restoreID(c *query.RunContent, r *query.RunRecord, row *headRow) error {
	b, s := a.batch, &row.summary
	m, err := decodeArchived(c, r)
	if err != nil || m.ID == "" {
		return err
	}
	hash := r.Request
	if m.Revises == nil && !s.isLean(m.SeqID) {
		content := appended(&m)
		hash = content[:len(DedupeEntry{}.Content)]
	}
	taken, err := b.findID(row, m.ID)
	if err != nil {
		return err
	}
	key := appendDedupeKey(nil, row.number, spell(m.ID, s.isLean(m.SeqID)))
	if taken.SeqID != 0 && taken.SeqID != m.SeqID {
		key, s.shadowed = appendShadow(key, m.SeqID), true
	}
	b.engine.Set(key, dedupeOf(&m, s, hash).append(b.value[:0]))
	return nil
}

// CheckID returns a *query.ArchivedError if a run probably has an id that Lookup has not found. It asks the runs from
// a SeqID on that can have the original of a retry which was written at a time. New messages are later than all runs,
// so they ask none.
func (a ArchiveBatch) CheckID(
	h *tidemark.Head, id tidemark.MessageID, from tidemark.SeqID, written tidemark.Time,
) error {
	b := a.batch
	row, err := b.headRow(h.Timeline)
	if row == nil || !row.summary.archived || written > row.summary.until || row.summary.excludes(id) {
		return err
	}
	v, print, key := &b.view, idPrint(id), appendRunKey(nil, h.Number, h.Last)
	for ok := v.iter.SeekLT(key, engine.SameSeries); ; ok = v.iter.Prev() {
		run, found, err := v.runHere(ok, key)
		if !found || run.Object.Last < max(from, h.First) || later(run.LastTime, clientTimeAhead) < written {
			return err
		}
		if written <= run.until && run.mayHave(print) {
			return v.needs(&run.Run)
		}
	}
}

// TrimStep returns where a trim ends that cannot go as far as it was asked to: at a SeqID or, if that spares a thaw,
// at the beginning of the run that has it.
func (a ArchiveBatch) TrimStep(h *tidemark.Head, first tidemark.SeqID) (tidemark.SeqID, error) {
	if a.batch.err != nil {
		return 0, a.batch.err
	}
	return a.batch.view.trimStep(h, first)
}

func (v *rows) trimStep(h *tidemark.Head, first tidemark.SeqID) (tidemark.SeqID, error) {
	run, found, err := v.runAt(h.Number, first)
	if found && run.First > h.First {
		return run.First, nil
	}
	return first, err
}

// runsToTrim returns the runs before a SeqID, by their first entries. It returns a *query.ArchivedError if one of them
// cannot be dropped unread: a part of it stays, or references to it have to be marked. No part of a lost run stays.
func (v *rows) runsToTrim(number uint64, first tidemark.SeqID) (map[tidemark.SeqID]*runRecord, error) {
	runs := make(map[tidemark.SeqID]*runRecord)
	var needed *query.Run
	err := v.scanRuns(number, 0, func(run *runRecord) bool {
		if run.First >= first {
			return false
		}
		if !run.lost && (run.Object.Last >= first || run.referenced) {
			needed = &run.Run
			return false
		}
		run.users, run.ids = bytes.Clone(run.users), nil
		runs[run.First] = run
		return true
	})
	if err == nil && needed != nil {
		err = v.needs(needed)
	}
	return runs, err
}
