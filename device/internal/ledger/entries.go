package ledger

import (
	"bytes"
	"fmt"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// Read returns the stored entries of an interval, with those of this step.
func (l *Ledger) Read(t *Timeline, within record.Interval) (messages []*pb.Message) {
	stored := maps.Clone(l.written[t.ID])
	if stored == nil {
		stored = map[uint64]*pb.Message{}
	}
	first, last := record.MessageKey(t.ID, within.First), record.MessageKey(t.ID, within.Last)
	err := l.Store.Scan(first, last, func(_ string, v []byte) error {
		m := &pb.Message{}
		if err := proto.Unmarshal(v, m); err != nil {
			return fmt.Errorf("%w: %w", record.ErrCorrupt, err)
		}
		if stored[m.GetSeqId()] == nil {
			stored[m.GetSeqId()] = m
		}
		return nil
	})
	for _, i := range t.Intervals {
		for seq := max(i.First, within.First); err == nil && seq <= min(i.Last, within.Last); seq++ {
			if messages = append(messages, stored[seq]); stored[seq] == nil {
				err = fmt.Errorf("%w: message %d of %s is missing", record.ErrCorrupt, seq, t.ID)
			}
		}
	}
	if err != nil {
		l.Failed = err
		return nil
	}
	return messages
}

// Get returns a stored entry, or nil.
func (l *Ledger) Get(t *Timeline, seq uint64) *pb.Message {
	if m := l.written[t.ID][seq]; m != nil || !t.Intervals.Has(seq) {
		return m
	}
	if found := l.Read(t, record.Only(seq)); len(found) > 0 {
		return found[0]
	}
	return nil
}

// Shown returns a message that is stored or the preview, or nil.
func (l *Ledger) Shown(t *Timeline, seq uint64) *pb.Message {
	if m := l.Get(t, seq); m != nil || t.Newest.GetSeqId() != seq {
		return m
	}
	return t.Newest
}

// CopiesPage is how many entries redactCopies reads at a time.
const CopiesPage = 256

// Walk visits the stored entries from a SeqId on, until visit returns false. Mostly the first one does.
func (l *Ledger) Walk(t *Timeline, from uint64, visit func(*pb.Message) bool) {
	n := uint64(1)
	for _, i := range t.Intervals {
		for first := max(from, i.First); first <= i.Last; first, n = first+n, min(2*n, CopiesPage) {
			for _, m := range l.Read(t, record.Span(first, min(i.Last, first+n-1))) {
				if !visit(m) {
					return
				}
			}
		}
	}
}

// Put stores an entry. It keeps no content of one that is bare, or whose timer has run out.
func (l *Ledger) Put(t *Timeline, m *pb.Message) {
	if l.noteWithheld(t, m) {
		return
	}
	m = l.Lapsed(record.WithoutGap(m))
	l.NoteTimer(t, m)
	if l.isBare(m) {
		m = record.WithContent(m, nil)
	} else if m.GetSource() != nil {
		l.noteCopy(m)
	}
	if l.written[t.ID] == nil {
		l.written[t.ID] = map[uint64]*pb.Message{}
	}
	l.written[t.ID][m.GetSeqId()] = m
	l.offerPreview(t, m)
	if t.Void.Has(m.GetSeqId()) { // a redacted reaction is no reaction
		t.Void = t.Void.Without(record.Only(m.GetSeqId()))
	}
	t.Intervals = t.Intervals.With(record.Only(m.GetSeqId()))
}

// noteCopy follows an inbox entry that is stored with the content of its source.
func (l *Ledger) noteCopy(m *pb.Message) {
	if source := l.Timelines[m.GetSource().GetTimeline()]; source != nil && !m.GetSource().GetGone() {
		source.CopiesFrom = min(source.CopiesFrom, m.GetSeqId())
		if source.EndOf(0) != 0 {
			l.Change(source.ID)
		}
	}
}

// Drop removes stored entries.
func (l *Ledger) Drop(t *Timeline, gone record.Interval) {
	if rest := t.Intervals.Without(gone); !slices.Equal(rest, t.Intervals) {
		t.Intervals, t.Blanks, t.Void = rest, t.Blanks.Without(gone), t.Void.Without(gone)
		t.Unsummed = t.Unsummed.Without(gone)
		l.DropSummaries(t, gone)
		first, last := record.MessageKey(t.ID, gone.First), record.MessageKey(t.ID, gone.Last)
		l.Batch.Deletes = append(l.Batch.Deletes, [2]string{first, last})
		maps.DeleteFunc(l.written[t.ID], func(seq uint64, _ *pb.Message) bool { return !rest.Has(seq) })
	}
}

// DropSummaries removes the summaries of an interval.
func (l *Ledger) DropSummaries(t *Timeline, gone record.Interval) {
	first, last := record.SummaryKey(t.ID, gone.First), record.SummaryKey(t.ID, gone.Last)
	maps.DeleteFunc(l.Batch.Puts, func(key string, _ []byte) bool { return first <= key && key <= last })
	l.Batch.Deletes = append(l.Batch.Deletes, [2]string{first, last})
	t.Fresh.Summaries = t.Fresh.Summaries.Without(gone)
}

// FitsBetween checks a digest against the stored neighbours. previous is the digest before it, or empty.
func (l *Ledger) FitsBetween(t *Timeline, m *pb.Message, previous []byte) bool {
	if before := l.Get(t, m.GetSeqId()-1); before != nil {
		previous = before.GetDigest()
	}
	after := l.Get(t, m.GetSeqId()+1)
	return (len(previous) == 0 || bytes.Equal(record.ChainDigest(previous, m), m.GetDigest())) &&
		(after == nil || bytes.Equal(record.ChainDigest(m.GetDigest(), after), after.GetDigest()))
}

// Damaged has a timeline verified, because an entry does not fit its digest.
func (l *Ledger) Damaged(t *Timeline, seq uint64) {
	l.Stats.Differences++
	l.Emit(record.Event{Kind: record.Damaged, Timeline: t.ID, To: seq})
	t.Doubt = max(t.Doubt, record.Suspected)
}
