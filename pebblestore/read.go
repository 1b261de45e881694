package pebblestore

import (
	"bytes"
	"fmt"
	"slices"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/pebblestore/engine"
)

// Head returns the head of a timeline, or ErrTimelineNotFound.
func (s *Store) Head(id tidemark.TimelineID) (tidemark.Head, error) {
	h, _, err := s.GetHead(id)
	return h, err
}

// GetHead is Head with an applied index that covers what it shows.
func (s *Store) GetHead(id tidemark.TimelineID) (h tidemark.Head, applied uint64, err error) {
	v, err := s.view()
	if err != nil {
		return tidemark.Head{}, 0, err
	}
	defer v.close()
	if h, err = v.mustHead(id); err == nil {
		err = v.countOthers(&h)
	}
	if err != nil {
		return tidemark.Head{}, 0, err
	}
	return h, v.index, nil
}

// Get returns a message by its SeqID, with an applied index that covers it, or
// ErrTimelineNotFound or ErrMessageNotFound.
func (s sight) Get(id tidemark.TimelineID, seq tidemark.SeqID) (m tidemark.Message, applied uint64, err error) {
	v, err := s.view()
	if err != nil {
		return tidemark.Message{}, 0, err
	}
	defer v.close()
	h, err := v.mustHead(id)
	if err != nil {
		return tidemark.Message{}, 0, err
	}
	if err := v.holds(&h, seq); err != nil {
		return tidemark.Message{}, 0, err
	}
	return v.messageAndApplied(&h, seq)
}

// holds returns ErrMessageNotFound unless the timeline has an entry with the SeqID.
func (v *view) holds(h *tidemark.Head, seq tidemark.SeqID) error {
	if v.isTrimmed(h, seq) {
		return fmt.Errorf("%w: #%d of %q was trimmed or deleted, as was everything before #%d",
			tidemark.ErrMessageNotFound, seq, h.Timeline, h.First)
	}
	if seq < h.First || seq > h.Last {
		return fmt.Errorf("%w: %q holds %d to %d, not %d", tidemark.ErrMessageNotFound, h.Timeline, h.First, h.Last,
			seq)
	}
	return nil
}

// isTrimmed reports whether the viewer may learn that an entry is gone. A participant may not: its head begins at its
// join, and a hidden message must look like one that never existed.
func (v *view) isTrimmed(h *tidemark.Head, seq tidemark.SeqID) bool {
	return 0 < seq && seq < h.First && !v.limited(h.Timeline)
}

// GetByID is Get by message id.
func (s sight) GetByID(
	id tidemark.TimelineID, message tidemark.MessageID,
) (m tidemark.Message, applied uint64, err error) {
	v, err := s.view()
	if err != nil {
		return tidemark.Message{}, 0, err
	}
	defer v.close()
	h, err := v.mustHead(id)
	if err != nil {
		return tidemark.Message{}, 0, err
	}
	seq, err := v.seqOf(&h, message)
	if err != nil {
		return tidemark.Message{}, 0, err
	}
	return v.messageAndApplied(&h, seq)
}

// seqOf returns the SeqID of the message with an id, or ErrMessageNotFound.
func (v *view) seqOf(h *tidemark.Head, message tidemark.MessageID) (tidemark.SeqID, error) {
	c, err := v.counter(h)
	if err != nil {
		return 0, err
	}
	e, err := v.dedupe(h.Number, c.summary.spellingsOf(message))
	if err == nil && e.lean && e.SeqID >= h.First {
		var record []byte
		if record, err = v.record(h.Number, e.SeqID); err == nil && record[1]&flagCompacted != 0 {
			e.SeqID = 0 // only the id is kept
		}
	}
	if err == nil && e.SeqID == 0 {
		e.SeqID, err = v.archivedSeqOf(h.Number, message, h.First)
	}
	if err != nil || e.SeqID >= h.First {
		return e.SeqID, err
	}
	if v.isTrimmed(h, e.SeqID) {
		return e.SeqID, v.holds(h, e.SeqID)
	}
	err = fmt.Errorf("%w: %q holds no message id %q", tidemark.ErrMessageNotFound, h.Timeline, message)
	if v.isTrimmed(h, 1) { // the id of a trimmed message is forgotten after some days
		err = fmt.Errorf("%w; the id is wrong, or its message was among those before #%d, which are gone", err, h.First)
	}
	return e.SeqID, err
}

func (v *view) messageAndApplied(h *tidemark.Head, seq tidemark.SeqID) (tidemark.Message, uint64, error) {
	m, err := v.message(h.Timeline, h.Number, seq)
	if err != nil {
		return tidemark.Message{}, 0, err
	}
	return m, v.index, nil
}

// Read returns one page of a timeline, or ErrTimelineNotFound. A start outside of the timeline is not an error: the
// page begins at the nearest message in the direction of the range, and is empty if there is none. The
// PreviousDigest of an empty page is the digest of the end where it would continue.
func (s sight) Read(r query.Range) (query.Page, error) {
	if r.Limit <= 0 {
		return query.Page{}, tidemark.Invalid("limit", "is %d; must be positive", r.Limit)
	}
	if r.MaxBytes <= 0 {
		return query.Page{}, tidemark.Invalid("max_bytes", "is %d; must be positive", r.MaxBytes)
	}
	v, err := s.view()
	if err != nil {
		return query.Page{}, err
	}
	defer v.close()
	h, err := v.mustHead(r.Timeline)
	if err != nil {
		return query.Page{}, err
	}
	page := query.Page{Head: h}
	if r.Reader != "" {
		cursor, err := v.cursorOrNone(&h, r.Reader)
		if err != nil {
			return query.Page{}, err
		}
		page.Floor = cursor.Floor
	}
	if r.NamesID() {
		if err := v.resolveIDs(&page, &r); err != nil {
			return query.Page{}, err
		}
	}
	if r.Memory != nil {
		page.Messages, v.piece = r.Memory.Messages[:0], r.Memory.Bytes[:0]
		defer v.giveBack(r.Memory, &page)
	}
	if r.Start == query.StartAround {
		err = v.fillAround(&page, &r)
	} else {
		err = v.fill(&page, &r)
	}
	if err == nil && r.Count {
		err = v.countOthers(&page.Head)
	}
	if err != nil {
		return query.Page{}, err
	}
	page.Applied = v.index
	return page, nil
}

// fill reads the entries of a page that has its head and its floor.
func (v *view) fill(page *query.Page, r *query.Range) error {
	start, direction, err := v.start(&page.Head, r)
	if err != nil {
		return err
	}
	within, err := v.bounds(page, direction, r)
	if direction == query.Forward {
		start = max(start, within.first)
	} else {
		start = min(start, within.last)
	}
	switch {
	case err != nil:
		return err
	case r.Selects():
		return v.readSelected(page, start, within, direction, r)
	case direction == query.Forward:
		return v.readForward(page, start, within.last, r)
	}
	return v.readBackward(page, start, within.first, r)
}

// bounds returns the entries that the reader sees, up to the end of the range.
func (v *view) bounds(page *query.Page, direction query.Direction, r *query.Range) (within interval, err error) {
	h := &page.Head
	within = interval{max(h.First, page.Floor), h.Last}
	end := r.ToSeq
	switch {
	case r.ToTime == nil && end == 0:
		return within, nil
	case r.ExcludeToID:
		end = stepped(end, direction, -1)
	case r.ToTime != nil && direction == query.Forward:
		end, err = v.firstAt(h, func(t tidemark.Time) bool { return t > *r.ToTime })
		end--
	case r.ToTime != nil:
		end, err = v.firstAt(h, func(t tidemark.Time) bool { return t >= *r.ToTime })
	}
	if direction == query.Forward {
		within.last = min(within.last, end)
	} else {
		within.first = max(within.first, end)
	}
	return within, err
}

// giveBack keeps the memory of the page for the next one.
func (v *view) giveBack(m *query.PageMemory, page *query.Page) {
	if m.Messages = page.Messages; cap(v.piece) > cap(m.Bytes) {
		m.Bytes = v.piece
	}
}

// start finds the SeqID at which the page starts, and the direction. Backward,
// 0 is before all messages; forward, Last+1 is after all of them.
func (v *view) start(h *tidemark.Head, r *query.Range) (tidemark.SeqID, query.Direction, error) {
	switch r.Start {
	case query.StartSeq:
		return r.Seq, r.Direction, nil
	case query.StartID:
		if r.ExcludeID {
			return stepped(r.Seq, r.Direction, 1), r.Direction, nil
		}
		return r.Seq, r.Direction, nil
	case query.StartBefore:
		return max(r.Seq, 1) - 1, query.Backward, nil
	case query.StartNewest:
		return h.Last, query.Backward, nil
	case query.StartTime:
		if r.Direction == query.Forward {
			seq, err := v.firstAt(h, func(t tidemark.Time) bool { return t >= r.Time })
			return seq, query.Forward, err
		}
		seq, err := v.firstAt(h, func(t tidemark.Time) bool { return t > r.Time })
		return seq - 1, query.Backward, err
	}
	return 0, 0, tidemark.Invalid("start", "is %d, which is unknown", r.Start)
}

// readForward fills the page from first on, which is at least h.First, up to last, which is at most h.Last.
func (v *view) readForward(page *query.Page, first, last tidemark.SeqID, r *query.Range) (err error) {
	h := &page.Head
	if first > last {
		page.PreviousDigest, err = v.digestBefore(h, first)
		return err
	}
	count := int(min(uint64(r.Limit), uint64(last-first)+1))
	v.ahead = min(count, tidemark.MaxPageMessages)
	page.Messages = slices.Grow(page.Messages, v.ahead)
	follows := r.Previous != (tidemark.Digest{}) && r.Start == query.StartSeq && r.Seq == first
	if v.key = appendMessageKey(v.key[:0], h.Number, first); follows && v.iter.Buffered(v.key) {
		page.PreviousDigest = r.Previous
		return v.readBuffered(page, first, last, count, r.MaxBytes)
	}
	// The iterator starts at the message before the page, whose digest is needed.
	seq := first
	if first > h.First {
		seq--
	} else {
		page.PreviousDigest = h.FirstDigest()
	}
	size := 0
	v.key = appendMessageKey(v.key[:0], h.Number, seq)
	for ok := v.iter.SeekGE(v.key, engine.SameSeries); len(page.Messages) < count; ok = v.toNext(seq) {
		if seq < first {
			if page.PreviousDigest, err = v.digestHere(ok, h.Number, seq); err != nil {
				return err
			}
		} else if full, err := v.addMessage(page, ok, seq, r.MaxBytes, &size); err != nil || full {
			page.More = true
			return err
		}
		seq++
	}
	page.More = seq <= last
	return nil
}

// readBuffered fills the page with entries that were just applied. Lookups find those in the memtable, while a seek
// would visit each table on the disk.
func (v *view) readBuffered(page *query.Page, first, last tidemark.SeqID, count, maxBytes int) error {
	size := 0
	for seq := first; len(page.Messages) < count; seq++ {
		record, err := v.record(page.Head.Number, seq)
		if full, err := v.addRecord(page, record, err, maxBytes, &size); err != nil || full {
			page.More = true
			return err
		}
	}
	page.More = first+tidemark.SeqID(count) <= last
	return nil
}

// readBackward fills the page with messages from last, which is at most h.Last, down to
// lowest, which is at least h.First.
func (v *view) readBackward(page *query.Page, last, lowest tidemark.SeqID, r *query.Range) (err error) {
	h := &page.Head
	if last < lowest {
		page.PreviousDigest, err = v.digestBefore(h, lowest)
		return err
	}
	count := int(min(uint64(r.Limit), uint64(last-lowest)+1))
	v.ahead = min(count, tidemark.MaxPageMessages)
	page.Messages = slices.Grow(page.Messages, v.ahead)
	seq, size, full := last, 0, false
	v.key = appendMessageKey(v.key[:0], h.Number, last+1)
	ok := v.iter.SeekLT(v.key, engine.SameSeries)
	if v.key = appendMessageKey(v.key[:0], h.Number, last); !ok || !bytes.Equal(v.iter.Key(), v.key) {
		ok = v.iter.SeekGE(v.key, engine.SameSeries) // it was compacted into a record that has the key of a later one
	}
	for ; len(page.Messages) < count && !full; ok = v.toPrevious(seq) {
		if full, err = v.addMessage(page, ok, seq, r.MaxBytes, &size); err != nil {
			return err
		}
		if full {
			ok = ok && v.astray == 0
			break
		}
		seq--
	}
	// seq is the message before the page, where the iterator stands.
	slices.Reverse(page.Messages)
	page.More = seq >= lowest
	if seq < h.First {
		page.PreviousDigest = h.FirstDigest()
		return nil
	}
	page.PreviousDigest, err = v.digestHere(ok, h.Number, seq)
	return err
}

// digestBefore returns the digest that the chain of the messages from seq on starts with.
func (v *view) digestBefore(h *tidemark.Head, seq tidemark.SeqID) (tidemark.Digest, error) {
	switch {
	case seq > h.Last:
		return h.Digest, nil
	case seq <= h.First:
		return h.FirstDigest(), nil
	}
	return v.digestOf(h.Number, seq-1)
}

// recordHere returns the record at the iterator's position, or that which a run has instead. It must be there: a
// timeline has all entries from First to Last, or the store is damaged.
func (v *view) recordHere(positioned bool, number uint64, seq tidemark.SeqID) ([]byte, error) {
	record, err := v.recordAt(positioned, number, seq)
	v.astray = 0
	if err != nil || record != nil {
		return record, err
	}
	v.astray = number
	if record, err = v.archivedRecord(number, seq); err == nil && record == nil {
		err = damaged(v.key, "record is missing")
	}
	return record, err
}

// addMessage appends the message at the iterator's position to the page, or reports that the page ends before it.
func (v *view) addMessage(
	page *query.Page, positioned bool, seq tidemark.SeqID, maxBytes int, size *int,
) (full bool, err error) {
	record, err := v.recordHere(positioned, page.Head.Number, seq)
	return v.addRecord(page, record, err, maxBytes, size)
}

// addRecord is addMessage for the result of reading a record, whose key is in v.key.
func (v *view) addRecord(page *query.Page, record []byte, err error, maxBytes int, size *int) (full bool, _ error) {
	var m tidemark.Message
	if err == nil {
		m, err = v.decode(page.Head.Timeline, v.key, record)
	}
	return v.addDecoded(page, &m, err, maxBytes, size)
}

// addDecoded is addMessage for the result of decoding a record.
func (v *view) addDecoded(
	page *query.Page, m *tidemark.Message, err error, maxBytes int, size *int,
) (full bool, _ error) {
	if err != nil && len(page.Messages) > 0 && v.shortens(err) {
		return true, nil
	}
	if err != nil {
		return false, err
	}
	*size += m.ReplyBytes()
	if *size > maxBytes && len(page.Messages) > 0 {
		return true, nil
	}
	page.Messages = append(page.Messages, *m)
	return false, nil
}
