package ledger

import (
	"slices"

	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// Messages do not expire in the order of their SeqIds, so a timeline notes the earliest expiry of each block of them.

// timerBlock is the number of SeqIds in a block. An expiry reads that many entries at most.
const timerBlock = 128

// SpanOf returns the SeqIds of a block.
func SpanOf(b record.TimerBlock) record.Interval { return record.Span(b.First, b.First+timerBlock-1) }

// isBare reports whether an entry is stored without content: a redaction would not reach that copy.
func (l *Ledger) isBare(m *pb.Message) bool {
	return m.GetSource() == nil && m.GetRevises() != nil || l.RefersToConversation(m)
}

// IsTimed reports whether an entry is one that a timer will take. That includes the placeholder of a recall.
func (l *Ledger) IsTimed(m *pb.Message) bool {
	return m.GetExpiresAt() != nil && !record.IsExpired(m) && !l.isBare(m)
}

// HasRunOut reports whether an entry has yet to lose its content, although the device or the cluster finds it due.
func (l *Ledger) HasRunOut(m *pb.Message) bool {
	return l.IsTimed(m) && (m.GetWithheld() != nil || l.HasPassed(record.ExpiryOf(m)))
}

// Lapsed returns an entry as the app may see it now.
func (l *Ledger) Lapsed(m *pb.Message) *pb.Message {
	if l.HasRunOut(m) {
		return record.BlankOf(m)
	}
	return m
}

// NoteTimer enters a stored entry in Timers, Blanks and Unsummed.
func (l *Ledger) NoteTimer(t *Timeline, m *pb.Message) {
	seq, due := m.GetSeqId(), record.ExpiryOf(m)
	if due != 0 && seq < t.Complete && !t.Intervals.Has(seq) && m.GetRevises() == nil && !l.IsFeed(t.ID) {
		t.Unsummed = t.Unsummed.With(record.Only(seq))
	}
	if record.IsBlank(m) {
		t.Blanks, t.BlankMillis = t.Blanks.With(record.Only(seq)), max(t.BlankMillis, due)
		return
	}
	if t.Blanks.Has(seq) {
		t.Blanks = t.Blanks.Without(record.Only(seq))
	}
	if !l.IsTimed(m) {
		return
	}
	block := record.TimerBlock{First: seq - (seq-1)%timerBlock, DueMillis: due}
	switch at := slices.IndexFunc(t.Timers, func(b record.TimerBlock) bool { return b.First == block.First }); {
	case at < 0:
		t.Timers = append(slices.Clone(t.Timers), block)
	case due < t.Timers[at].DueMillis:
		t.Timers = slices.Clone(t.Timers)
		t.Timers[at] = block
	}
}
