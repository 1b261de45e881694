package stream

import (
	"bytes"

	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// Quiet reactions reach few devices. The entry after them has a gap, by which the stream goes on without them.

// isNext reports whether nothing but reactions lies between Complete and a later entry.
func (s *Stream) isNext(t *ledger.Timeline, m *pb.Message) bool {
	if m.GetSeqId() <= t.Complete+1 {
		return m.GetSeqId() == t.Complete+1
	}
	// The gap of an inbox entry is its source's.
	return s.link.CatchesUp() && m.GetSource() == nil && len(m.GetGap().GetDigest()) > 0 &&
		m.GetGap().GetAfterSeqId() <= t.Complete
}

// follows reports whether an entry fits the digest before it, which may be unknown.
func follows(previous []byte, m *pb.Message) bool {
	return len(previous) > 0 && bytes.Equal(record.ChainDigest(previous, m), m.GetDigest())
}

// cross moves Complete over entries that no window shows and no count has.
func (s *Stream) cross(t *ledger.Timeline, to uint64, digest []byte) {
	if to <= t.Complete {
		return
	}
	s.index.NoteCrossed(t, record.Span(t.Complete+1, to))
	if t.Counted >= t.Complete {
		t.Counted = max(t.Counted, to)
	}
	if t.Consumed == t.Complete {
		t.Consumed = to
	}
	t.Complete, t.Announced, t.Digest = to, max(t.Announced, to), digest
}

// keepOvertaken takes a reaction of the user that the inbox has brought, and the stream has not stored. A later entry's
// gap may have come first. A restore needs the reaction, and the counts of an open conversation do not say whose it is.
func (s *Stream) keepOvertaken(t *ledger.Timeline, m *pb.Message) {
	seq, tags := m.GetSeqId(), record.TagsOf(m)
	if !s.link.CatchesUp() || !tags.IsReaction() || !s.ledger.IsUsers(m) || t.Intervals.Has(seq) {
		return
	}
	target := record.Only(record.RefersTo(tags))
	t.OutdateSummaries(target)
	if target.First > t.Complete {
		t.Untold = t.Untold.With(target)
	}
	if !t.Frozen() && t.Selection(ledger.Filter{}).Gaps.Has(seq) {
		t.Want(record.Only(seq))
	}
}
