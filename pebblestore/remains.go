package pebblestore

import (
	"encoding/binary"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/pebblestore/engine"
)

// A deletion takes effect at once, but some of its parts cost a step for each item: cursors and senders have entries in
// their users' indexes, runs have objects, and messages have references in inboxes. What one command cannot do stays
// where it is, as the list of what is left. No read sees these remains, even if the timeline is created again.

// RemainsLevel is the feature level from which a deletion may leave remains. Nodes of lower levels cannot read them.
const RemainsLevel uint32 = 15

// These bound one step. They decide what a command does, so they must not change.
const (
	stepCursors    = 10_000
	stepRuns       = 1000
	stepReferences = 10_000
)

// remains says what the tables still have of a deleted timeline. The zero value is nothing.
type remains struct {
	// first is the SeqID after the deleted entries. Runs and delivery lists before it are remains.
	first tidemark.SeqID
	// deletions counts those since the timeline last had no deleted cursors, or is 0 if it has none.
	deletions uint64
	// reader is where the deleted cursors begin. From there on, a cursor exists only if it has the count of deletions.
	reader tidemark.ReaderID
}

func appendRemains(b []byte, r *remains) []byte {
	b = binary.AppendUvarint(append(b, recordVersion), uint64(r.first))
	return appendText(binary.AppendUvarint(b, r.deletions), r.reader)
}

func decodeRemains(key, record []byte) (r remains, err error) {
	d := decoder{rest: record}
	if err := d.version(key); err != nil {
		return r, err
	}
	r = remains{first: tidemark.SeqID(d.uvarint()), deletions: d.uvarint(), reader: tidemark.ReaderID(d.text())}
	d.bad = d.bad || r.first == 0
	return r, d.finish(key)
}

func (v *rows) remains(number uint64) (remains, error) {
	v.key = appendNumberPrefix(v.key[:0], tableRemains, number)
	record, found, err := v.find(v.key)
	if err != nil || !found {
		return remains{}, err
	}
	return decodeRemains(v.key, record)
}

// stamp returns the count of deletions that the cursor of a reader has if it exists.
func (r *remains) stamp(reader tidemark.ReaderID) uint64 {
	if reader < r.reader {
		return 0
	}
	return r.deletions
}

// hides reports whether a cursor was deleted with its timeline.
func (r *remains) hides(c *cursorRecord) bool { return c.deletions != r.stamp(c.Reader) }

// listedRemains bounds both lists of query.Remains.
const listedRemains = 100

// Remains returns the first remains of deletions. They must not be changed.
func (s *Store) Remains() (query.Remains, error) {
	left, _, err := readUpkeep(s, &s.upkeep.remains, (*view).listRemains)
	return left, err
}

// RemainsAfter continues the list Remains.Timelines after one of its numbers.
func (s *Store) RemainsAfter(number uint64) ([]uint64, error) {
	return viewed(s, func(v *view) (numbers []uint64, err error) {
		err = v.scan([]byte{tableRemains}, appendNumberPrefix(nil, tableRemains, number+1), collectRemains(&numbers))
		return numbers, err
	})
}

// collectRemains returns the visitor of a scan that fills one list.
func collectRemains(numbers *[]uint64) func(key, _ []byte) (bool, error) {
	return func(key, _ []byte) (bool, error) {
		number, _, ok := splitNumber(key)
		if !ok {
			return false, damaged(key, "key is malformed")
		}
		*numbers = append(*numbers, number)
		return len(*numbers) < listedRemains, nil
	}
}

func (v *view) listRemains() (left query.Remains, err error) {
	if err := v.scanQueue([]byte{tableRemains}, collectRemains(&left.Timelines)); err != nil {
		return left, err
	}
	err = v.scanQueue([]byte{tableDroppedRun}, func(key, record []byte) (bool, error) {
		run, err := decodeRun(key, record)
		left.Runs = append(left.Runs, run.Run)
		return len(left.Runs) < listedRemains, err
	})
	return left, err
}

// CleanUp removes a bounded part of the remains of the timeline with a number, if it has any. It returns about how
// many writes that took.
func (b *Batch) CleanUp(number uint64) (writes int, err error) {
	if b.err != nil {
		return 0, b.err
	}
	r, err := b.view.remains(number)
	if err != nil || r.first == 0 {
		return 0, err
	}
	c := cleanup{batch: b, number: number, remains: r, stored: true}
	err = c.step()
	return c.writes, err
}

// leaveRemains makes remains of the cursors, runs and delivery lists of a timeline, and does the first step.
func (b *Batch) leaveRemains(h *tidemark.Head) (writes int, left bool, err error) {
	before, err := b.view.remains(h.Number)
	if err != nil {
		return 0, false, err
	}
	b.engine.Delete(appendNumberPrefix(b.key[:0], tableArchived, h.Number))
	b.onLeaveRemains(h.Number)
	c := cleanup{
		batch: b, number: h.Number, stored: before.first != 0,
		remains: remains{first: h.Last + 1, deletions: before.deletions + 1},
	}
	err = c.step()
	return c.writes, c.more || c.referenced, err
}

// cleanup is one step through the remains of a timeline.
type cleanup struct {
	batch  *Batch
	number uint64
	remains
	// stored says that the store has a record of the remains.
	stored bool
	// more says that another step is needed, and referenced that this one has dropped a run with references to it.
	more, referenced bool
	writes           int
}

func (c *cleanup) step() error {
	b := c.batch
	for _, part := range []func() error{c.deleteCursors, c.onStep, c.dropRuns, c.markReferences} {
		if err := part(); err != nil {
			return err
		}
	}
	key := appendNumberPrefix(nil, tableRemains, c.number)
	switch {
	case c.more:
		b.enqueue(1, key, appendRemains(nil, &c.remains))
	case c.stored:
		b.engine.Delete(key)
		b.engine.Purge(key) // it had the names of readers
		b.engine.PurgeRange(tableRange(tableCursor, c.number), 0)
		b.engine.PurgeRange(tableRange(tableDelivery, c.number), 0)
	}
	b.changesUpkeep = b.changesUpkeep || c.more || c.stored || c.referenced
	return nil
}

// deleteCursors also takes the count of deletions out of the newer cursors that it passes.
func (c *cleanup) deleteCursors() error {
	if c.deletions == 0 {
		return nil
	}
	b := c.batch
	var cursors []cursorRecord
	from := appendCursorKey(nil, c.number, c.reader)
	err := b.view.scan(from[:numberPrefixBytes], from, func(key, record []byte) (bool, error) {
		cursor, err := decodeCursor(key, record)
		cursors = append(cursors, cursor)
		return len(cursors) <= stepCursors, err
	})
	if err != nil {
		return err
	}
	for i := range min(len(cursors), stepCursors) {
		cursor := &cursors[i]
		if !c.hides(cursor) {
			cursor.deletions = 0
			b.engine.Set(appendCursorKey(b.key[:0], c.number, cursor.Reader), appendCursorRecord(b.value[:0], cursor))
		} else if err := b.eraseCursorRecord(c.number, cursor); err != nil {
			return err
		}
	}
	c.writes += len(cursors)
	if len(cursors) > stepCursors {
		c.more = true
		c.reader = cursors[stepCursors].Reader
	} else {
		c.deletions = 0
		c.reader = ""
	}
	return nil
}

func (c *cleanup) dropRuns() error {
	b := c.batch
	var runs []runRecord
	err := b.view.scanSeries(appendRunKey(nil, c.number, 0), func(key, record []byte) (bool, error) {
		run, err := decodeRun(key, record)
		if err != nil || run.First >= c.first {
			return false, err
		}
		run.users, run.ids = nil, nil
		runs = append(runs, run)
		return len(runs) <= stepRuns, nil
	})
	c.more = c.more || len(runs) > stepRuns
	for i := 0; i < min(len(runs), stepRuns) && err == nil; i++ {
		err = c.dropRun(&runs[i])
	}
	return err
}

func (c *cleanup) dropRun(run *runRecord) error {
	b := c.batch
	key := appendRunKey(nil, c.number, run.Object.Last)
	b.engine.Delete(key)
	b.engine.Purge(key) // it has the names of users
	c.writes += 4
	if run.lost {
		return nil
	}
	if run.referenced {
		c.referenced = true
		b.enqueue(1, appendDroppedRunKey(nil, c.number, run.Object.Last), appendRun(nil, run))
	}
	if err := b.Archive().countObject(&run.Run, -1); err != nil {
		return err
	}
	return b.Archive().Discard(run.Object) // a sweep may have taken it for an orphan meanwhile
}

// markReferences works off delivery lists. It ends after the one with which it has met stepReferences.
func (c *cleanup) markReferences() error {
	b := c.batch
	var deliveries []query.Reference
	done := engine.Range{Start: appendDeliveryKey(nil, c.number, 0)}
	err := b.view.scanSeries(done.Start, func(key, record []byte) (bool, error) {
		_, seq, _ := splitMessageKey(key)
		if seq >= c.first {
			return false, nil
		}
		if len(deliveries) >= stepReferences {
			c.more = true
			return false, nil
		}
		var err error
		deliveries, err = appendReferences(deliveries, key, record)
		done.End = appendDeliveryKey(done.End[:0], c.number, seq+1)
		return true, err
	})
	if err != nil || len(deliveries) == 0 {
		return err
	}
	b.engine.DeleteRange(done)
	c.writes += len(deliveries)
	return b.eachReference(deliveries, b.markOnce)
}

// eachReference visits the references to messages that inboxes still have of some deliveries.
func (b *Batch) eachReference(
	deliveries []query.Reference, visit func(inbox uint64, seq tidemark.SeqID, r *reference) error,
) error {
	for _, d := range deliveries {
		record, err := b.view.storedRecord(d.Inbox, d.SeqID)
		if err != nil {
			return err
		}
		if !isReference(record) {
			continue // it was trimmed, or compacted
		}
		_, r, err := decodeRecord("", b.view.key, record)
		if err == nil && !r.revision {
			err = visit(d.Inbox, d.SeqID, &r)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func appendDroppedRunKey(b []byte, number uint64, last tidemark.SeqID) []byte {
	return binary.BigEndian.AppendUint64(appendNumberPrefix(b, tableDroppedRun, number), uint64(last))
}

// appendReferences appends the entries that a delivery list names.
func appendReferences(references []query.Reference, key, record []byte) ([]query.Reference, error) {
	list, err := decodeDeliveries(key, record)
	for _, d := range list {
		references = append(references, query.Reference{Inbox: d.Inbox, SeqID: d.SeqID})
	}
	return references, err
}

// ReferencesTo returns the entries that inboxes got for those of a run.
func (*Store) ReferencesTo(c *query.RunContent) (references []query.Reference, err error) {
	for i := 0; i < len(c.Records) && err == nil; i++ {
		if r := &c.Records[i]; len(r.Deliveries) > 0 {
			key := appendDeliveryKey(nil, c.Run.Object.Number, r.Last)
			references, err = appendReferences(references, key, r.Deliveries)
		}
	}
	return references, err
}

// MarkGone is Tidy for single entries of inboxes, which need not exist.
func (b *Batch) MarkGone(deliveries []query.Reference) error {
	if b.err != nil {
		return b.err
	}
	return b.eachReference(deliveries, b.tidyReference)
}

// ForgetRun takes a run out of Remains.Runs.
func (b *Batch) ForgetRun(number uint64, last tidemark.SeqID) {
	if b.err == nil {
		b.changesUpkeep = true
		b.engine.Delete(appendDroppedRunKey(nil, number, last))
	}
}

// ForgetRuns empties Remains.Runs.
func (b *Batch) ForgetRuns() {
	if b.err == nil {
		b.changesUpkeep = true
		b.engine.DeleteRange(engine.Range{Start: []byte{tableDroppedRun}, End: []byte{tableDroppedRun + 1}})
	}
}
