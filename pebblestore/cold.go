package pebblestore

import (
	"sync"
	"sync/atomic"

	"tidemark"
)

// What the writer does not remember it reads from the disk, where each lookup may wait for a device. Prefetch
// therefore makes the lookups of its entries in parallel. The writer waits meanwhile, so they see what it would see. A
// lookup that fails is left to the write that needs it, which reports the error.

const (
	// coldPerWorker is the least number of lookups that is worth a goroutine.
	coldPerWorker = 4
	// maxColdWorkers is about the number of requests that keeps a local SSD busy.
	maxColdWorkers = 8
)

// coldLookup is what was read for one entry.
type coldLookup struct {
	entry *Upcoming
	// head and summary are good if hasHead.
	head    tidemark.Head
	summary summary
	hasHead bool
	// The wanted flags say what to read next for the timeline of the row. They are cleared if that fails, and
	// wantsID also if the id exists.
	row                *headRow
	wantsID, wantsSent bool
	ordinal            uint64
}

// absentID names a message id that the disk does not have.
type absentID struct {
	number uint64
	id     tidemark.MessageID
}

// loadHeads makes the heads of the entries resident. rows has those that probably are.
func (b *stage) loadHeads(entries []Upcoming, rows []*residentRow[headRow]) {
	w := &b.store.writer
	cold := w.prefetching.cold[:0]
	for i := range entries {
		if rows[i] != nil || w.heads.peek(string(entries[i].Timeline)) != nil {
			continue
		}
		if b.key = appendHeadKey(b.key[:0], entries[i].Timeline); b.engine.MayHave(b.key) {
			cold = append(cold, coldLookup{entry: &entries[i]})
		}
	}
	for _, c := range b.inParallel(cold, (*coldLookup).readHead) {
		if c.hasHead && w.heads.peek(string(c.head.Timeline)) == nil {
			b.addHead(&c.head).summary = c.summary
			w.coldHeads.Add(1)
		}
	}
}

func (c *coldLookup) readHead(v *view) {
	c.head, c.summary, c.hasHead, _ = v.storedHead(c.entry.Timeline)
}

// loadRest looks up the ids and the senders that the summaries do not answer.
func (b *stage) loadRest(entries []Upcoming, rows []*residentRow[headRow], sent []*residentRow[sentRow]) {
	w := &b.store.writer
	clear(w.absent)
	cold := w.prefetching.cold[:0]
	for i := range entries {
		e := &entries[i]
		var row *headRow
		if rows[i] != nil {
			row = &rows[i].row
		} else if row = w.heads.peek(string(e.Timeline)); row == nil {
			continue
		}
		c := coldLookup{entry: e, row: row, wantsID: e.ID != "" && b.mayHaveID(row, e.ID)}
		if e.User != "" && sent[i] == nil {
			_, known := row.summary.lastSent(b.store.writer.lastUser.keyOf(e.User))
			c.wantsSent = !known && w.sent.peek(b.sentName(row.number, e.User)) == nil
		}
		if c.wantsID || c.wantsSent {
			cold = append(cold, c)
		}
	}
	for _, c := range b.inParallel(cold, (*coldLookup).readRest) {
		if c.wantsID {
			w.absent[absentID{c.row.number, c.entry.ID}] = true
		}
		if name := b.sentName(c.row.number, c.entry.User); c.wantsSent && w.sent.peek(name) == nil {
			*w.sent.add(name) = sentRow{ordinal: c.ordinal}
		}
	}
}

func (c *coldLookup) readRest(v *view) {
	if c.wantsID {
		e, err := v.dedupe(c.row.number, c.row.summary.spellingsOf(c.entry.ID))
		c.wantsID = e.SeqID == 0 && err == nil
	}
	if c.wantsSent {
		var err error
		c.ordinal, err = v.lastOrdinal(c.row, c.entry.User)
		c.wantsSent = err == nil
	}
}

// inParallel calls read for each lookup and returns them, or returns none if they are too few to gain anything.
func (b *stage) inParallel(cold []coldLookup, read func(*coldLookup, *view)) []coldLookup {
	workers := min(len(cold)/coldPerWorker, maxColdWorkers)
	if workers < 2 {
		return nil
	}
	var next atomic.Int32
	work := func() {
		v := view{rows: rows{iter: b.view.iter.Clone()}}
		defer v.closeIterators()
		for i := int(next.Add(1)) - 1; i < len(cold); i = int(next.Add(1)) - 1 {
			read(&cold[i], &v)
		}
	}
	var others sync.WaitGroup
	for range workers - 1 {
		others.Go(work)
	}
	work()
	others.Wait()
	return cold
}
