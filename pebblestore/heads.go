package pebblestore

import (
	"tidemark"
	"tidemark/pebblestore/engine"
)

// headRow is a head in memory, without its timeline, which is the key.
type headRow struct {
	number, bytes         uint64
	first, last           tidemark.SeqID
	createdTime, lastTime tidemark.Time
	digest, trimmedDigest tidemark.Digest
	deleted               bool
	// changedIn is the last batch that changed the head.
	changedIn uint32
	// These say where the head, the messages and the records of their tags were written last.
	record, messages, tagged engine.Hint
	summary                  summary
}

func (r *headRow) head(id tidemark.TimelineID) tidemark.Head {
	return tidemark.Head{
		Timeline: id, Number: r.number, First: r.first, Last: r.last, Bytes: r.bytes,
		CreatedTime: r.createdTime, LastTime: r.lastTime, Digest: r.digest, TrimmedDigest: r.trimmedDigest,
		Deleted: r.deleted,
	}
}

func (r *headRow) set(h *tidemark.Head) {
	r.number, r.first, r.last, r.bytes = h.Number, h.First, h.Last, h.Bytes
	r.createdTime, r.lastTime = h.CreatedTime, h.LastTime
	r.digest, r.trimmedDigest, r.deleted = h.Digest, h.TrimmedDigest, h.Deleted
	if !hasTrimmedDigest(h) {
		r.trimmedDigest = tidemark.Digest{} // a row says exactly what the record says
	}
}

// residentHead is the row of a timeline. It is good until the batch ends.
type residentHead struct {
	timeline tidemark.TimelineID
	row      *headRow
}

// Head returns the head of a timeline as this batch leaves it, and false if the timeline does not
// exist or was deleted.
func (b *Batch) Head(id tidemark.TimelineID) (tidemark.Head, bool, error) {
	h, found, err := b.AnyHead(id)
	if h.Deleted {
		return tidemark.Head{}, false, err
	}
	return h, found, err
}

// AnyHead is Head, and also returns the heads of deleted timelines.
func (b *Batch) AnyHead(id tidemark.TimelineID) (tidemark.Head, bool, error) {
	row, err := b.headRow(id)
	if row == nil {
		return tidemark.Head{}, false, err
	}
	return row.head(id), true, nil
}

// headRow returns the row of a timeline, or nil if the timeline never existed.
func (b *stage) headRow(id tidemark.TimelineID) (*headRow, error) {
	if b.err != nil {
		return nil, b.err
	}
	if b.found.row != nil && b.found.timeline == id {
		return b.found.row, nil
	}
	heads := &b.store.writer.heads
	if row := heads.find(string(id)); row != nil {
		b.found = residentHead{id, row}
		return row, nil
	}
	b.view.key = appendHeadKey(b.view.key[:0], id)
	if !b.engine.MayHave(b.view.key) {
		return nil, nil
	}
	h, s, found, err := b.view.storedHead(id)
	if err != nil || !found {
		return nil, err
	}
	b.store.writer.coldHeads.Add(1)
	row := b.addHead(&h)
	row.summary = s
	return row, nil
}

// addHead adds the row of a timeline that has none.
func (b *stage) addHead(h *tidemark.Head) *headRow {
	row := b.store.writer.heads.add(string(h.Timeline))
	*row = headRow{}
	row.set(h)
	b.found = residentHead{h.Timeline, row}
	return row
}

// PutHead replaces the head of its timeline.
func (b *Batch) PutHead(h tidemark.Head) {
	row, err := b.headRow(h.Timeline)
	if err != nil {
		b.fail(err)
		return
	}
	// A quiet reaction changes no dialog.
	quiet := row != nil && row.summary.quiet != 0 && h.Last == row.last+1
	if row == nil {
		row = b.addHead(&h)
	} else {
		if row.first != h.First || row.last < row.first && h.Last >= h.First || h.Deleted {
			b.fail(b.requeue(&h))
		}
		if row.first != h.First || row.deleted || h.Deleted {
			b.store.recorder.removing(h.Number)
		}
		row.set(&h)
	}
	if row.summary.stamp != 0 && !quiet {
		row.summary.stamp = b.entry.index
	}
	b.changeHead(residentHead{h.Timeline, row})
}

// changeHead has a head written at the commit.
func (b *stage) changeHead(h residentHead) {
	if h.row.changedIn != b.number {
		h.row.changedIn = b.number
		b.heads = append(b.heads, h)
	}
}

// CreateTimeline gives the next number to a timeline that Head did not find, and returns its empty
// head: First is 1, Last is 0, and Digest is the initial one. A deleted timeline keeps its number, and
// continues after its last SeqID.
func (b *Batch) CreateTimeline(id tidemark.TimelineID, now tidemark.Time) tidemark.Head {
	deleted, found, err := b.AnyHead(id)
	if err != nil {
		b.fail(err)
		return tidemark.Head{}
	}
	if found {
		deleted.Deleted, deleted.CreatedTime, deleted.LastTime = false, now, max(now, deleted.LastTime)
		b.PutHead(deleted)
		return deleted
	}
	if b.nextNumber == 0 {
		if b.nextNumber, err = b.view.nextNumber(); err != nil {
			b.fail(err)
			return tidemark.Head{}
		}
	}
	h := tidemark.Head{
		Timeline: id, Number: b.nextNumber, First: 1,
		CreatedTime: now, LastTime: now, Digest: tidemark.InitialDigest(id),
	}
	b.nextNumber++
	b.engine.Set(appendNumberKey(b.key[:0], h.Number), []byte(id))
	b.PutHead(h)
	b.resetSummary(h.Number)
	return h
}

// headOf returns the head of the timeline with a number, even if it was deleted.
func (b *Batch) headOf(number uint64) (tidemark.Head, error) {
	id, err := b.TimelineID(number)
	if err != nil {
		return tidemark.Head{}, err
	}
	h, _, err := b.AnyHead(id)
	return h, err
}

// residentOf returns the row of the timeline with a number, even if it was deleted.
func (b *Batch) residentOf(number uint64) (residentHead, error) {
	if b.found.row == nil || b.found.row.number != number {
		if _, err := b.headOf(number); err != nil {
			return residentHead{}, err
		}
	}
	if b.found.row == nil || b.found.row.number != number {
		return residentHead{}, damaged(appendNumberKey(nil, number), "no head has this number")
	}
	return b.found, nil
}

// writeHeads writes the changed heads.
func (b *stage) writeHeads() {
	b.store.writer.changedHeads.Add(uint64(len(b.heads)))
	for i := range b.heads {
		row := b.heads[i].row
		h := row.head(b.heads[i].timeline)
		b.value = appendHead(b.value[:0], &h, &row.summary)
		b.key = appendHeadKey(b.key[:0], h.Timeline)
		copy(b.engine.PutAt(&row.record, b.key, len(b.value)), b.value)
	}
}
