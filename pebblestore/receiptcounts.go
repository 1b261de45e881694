package pebblestore

import (
	"slices"

	"tidemark"
	"tidemark/internal/query"
)

// countedMessages is how many of the newest messages get a count of their readers.
const countedMessages = 20

// ReceiptCounts implements query.ReceiptSight. The first call scans the cursors of the conversation. Later ones cost as
// much as the marks that have moved meanwhile.
func (s sight) ReceiptCounts(id tidemark.TimelineID, above uint64) (*query.ReceiptCounts, error) {
	probe, err := openReaderCount(s, id, above)
	if probe == nil {
		return nil, err
	}
	probe.view.close()
	cached := s.store.receipts.entry(probe.head.Number, probe.participants)
	cached.mu.Lock()
	defer cached.mu.Unlock()
	r, err := openReaderCount(s, id, above)
	if r == nil {
		return nil, err
	}
	defer r.view.close()
	counts, err := r.count(cached)
	if err != nil {
		cached.tally = nil
	}
	return counts, err
}

// readerCount counts the readers of one conversation in one view.
type readerCount struct {
	view *view
	// head is as the viewer sees it.
	head         tidemark.Head
	participants int
}

// openReaderCount returns nil if the viewer gets no counts. Otherwise the caller closes its view.
func openReaderCount(s sight, id tidemark.TimelineID, above uint64) (*readerCount, error) {
	v, err := s.view()
	if err != nil {
		return nil, err
	}
	var c tidemark.Conversation
	h, err := v.mustHead(id)
	if err == nil {
		c, err = v.conversation(h.Number)
	}
	var sole tidemark.Principal
	if err == nil {
		sole, err = v.soleReader(&h, &c)
	}
	if err != nil || uint64(c.Count) <= above || sole != "" {
		v.close()
		return nil, err
	}
	return &readerCount{view: v, head: h, participants: int(c.Count)}, nil
}

func (r *readerCount) count(cached *cachedTally) (*query.ReceiptCounts, error) {
	messages, floor, err := r.newestMessages()
	if err != nil {
		return nil, err
	}
	counts := &query.ReceiptCounts{Timeline: r.head.Timeline, Applied: r.view.index}
	if counts.Highest, err = r.update(cached, floor); err != nil {
		return nil, err
	}
	for _, seq := range slices.Backward(messages) {
		users, err := r.readersOf(seq, cached.tally)
		if err != nil {
			return nil, err
		}
		counts.Read = append(counts.Read, query.ReadCount{SeqID: seq, Users: users})
	}
	return counts, nil
}

// newestMessages returns the counted messages that the viewer sees, the newest first. floor is the oldest one that any
// viewer sees, because all share a tally.
func (r *readerCount) newestMessages() (messages []tidemark.SeqID, floor tidemark.SeqID, err error) {
	whole, _, err := r.view.head(r.head.Timeline)
	if err != nil {
		return nil, 0, err
	}
	floor = whole.Last + 1
	for range countedMessages {
		seq, err := r.view.newestAloud(&whole, whole.First, floor-1)
		if err != nil || seq == 0 {
			return messages, floor, err
		}
		if floor = seq; seq >= r.head.First {
			messages = append(messages, seq)
		}
	}
	return messages, floor, nil
}

// update brings a tally to the state of the view, and returns its highest marks.
func (r *readerCount) update(cached *cachedTally, floor tidemark.SeqID) (highest []query.UserMarks, err error) {
	v, h := r.view, &r.head
	moves, whole := v.store.receipts.take(h.Number, cached, v.index)
	if t := cached.tally; whole && t != nil && t.floor <= floor {
		if err := t.advance(v, h, moves, floor); err != nil {
			return nil, err
		}
		if highest, known, err := t.highest(v, h); known || err != nil {
			return highest, err
		}
	}
	if cached.tally, err = scanTally(v, h, floor); err != nil {
		return nil, err
	}
	highest, _, err = cached.tally.highest(v, h)
	return highest, err
}

// readersOf does not wait for the archive, so the sender of an archived message counts as its reader.
func (r *readerCount) readersOf(seq tidemark.SeqID, t *readerTally) (uint64, error) {
	users := t.reached(seq)
	m, err := r.view.hotMessage(&r.head, seq)
	if err != nil || users == 0 || m.Sender == "" {
		return users, err
	}
	sender, err := r.view.marksOfUser(&r.head, tidemark.UserOf(m.Sender))
	if sender.From <= seq && seq <= sender.Read {
		users--
	}
	return users, err
}
