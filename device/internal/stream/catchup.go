package stream

import (
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// TakeCatchUp takes an answer that leaves entries out. It begins at or before Complete.
func (s *Stream) TakeCatchUp(t *ledger.Timeline, entries []*pb.Message, end *pb.CaughtUp) {
	previous := make([][]byte, len(entries))
	copy(previous, end.GetPreviousDigests())
	for i, m := range entries {
		if len(previous[i]) == 0 && i > 0 {
			previous[i] = entries[i-1].GetDigest()
		}
		if len(previous[i]) > 0 && !follows(previous[i], m) {
			s.ledger.Damaged(t, m.GetSeqId())
			return
		}
	}
	if t.ID == s.ledger.Inbox() {
		s.doubtEnds()
	}
	if end.GetSkipped() {
		s.skipKeeping(t, entries, end)
		return
	}
	for _, m := range entries {
		s.ledger.AwaitsSource(m) // one request then serves the whole answer
	}
	for i, m := range entries {
		s.cross(t, m.GetSeqId()-1, previous[i])
		s.Take(t, m)
		if t.Frozen() || t.Complete < m.GetSeqId() { // the next pull brings the rest again
			return
		}
	}
	s.cross(t, end.GetSeqId(), end.GetDigest())
	s.outbox.ForgetSent(t)
	s.Drain(t)
}

// doubtEnds has the cluster asked where the conversations end, because the inbox has not brought all their entries.
func (s *Stream) doubtEnds() {
	s.link.Resync()
	for id, t := range s.ledger.Timelines {
		if !t.Dialog.Exists && !t.Left && s.ledger.IsConversation(id) {
			s.ledger.Change(id).Stale = true
		}
	}
}

// skipKeeping goes on after the skipped messages. The entries change what is stored, so that can stay.
func (s *Stream) skipKeeping(t *ledger.Timeline, entries []*pb.Message, end *pb.CaughtUp) {
	from, to := t.Complete+1, end.GetSeqId()
	if to < from {
		return
	}
	s.ledger.Emit(record.Event{Kind: record.Skipped, Timeline: t.ID, From: from, To: to})
	for _, m := range entries {
		switch {
		case m.GetSeqId() < from:
		case s.ledger.IsWithheld(m):
			s.ledger.Put(t, m)
		case m.GetSource() == nil && m.GetRevises().GetRedacted() && s.ledger.IsUsers(m):
			s.ledger.Put(t, m) // after a restore, only the entry tells who has recalled another user's message
			s.takeEffect(t, m)
		default:
			s.takeEffect(t, m)
		}
	}
	if t.ID != s.ledger.Inbox() {
		t.ForgetViewsAfter(t.Complete)
		if len(t.Intervals) > 0 { // any of them may have got a reply
			t.Unsummed = record.Intervals{record.Span(t.Intervals[0].First, t.LastStored())}
		}
		outdateListing(t, to)
	}
	t.Turn++
	s.jump(t, to, end.GetDigest())
}
