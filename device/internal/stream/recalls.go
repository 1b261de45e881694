package stream

import (
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// After a removal, recalls come only by the inbox. The device keeps the messages of a conversation that its user has
// left for as long as it has seen all of those, and drops them otherwise.

// takeLacks takes what the inbox entry of a removal says of the recalls that the inbox lacks.
func takeLacks(t *ledger.Timeline, said map[string]string) {
	t.MayMissRecalls(numberIn(said["missed_seq_id"]))
	if said["recalls"] == "none" {
		t.MayMissRecalls(t.Complete + 1)
	}
}

// doubtEarlyContent follows entries that the inbox has got before its first subscription. They may have recalled what a
// new device has fetched by then.
func (s *Stream) doubtEarlyContent() {
	for _, t := range s.ledger.WithContent() {
		s.ledger.Change(t.ID).MayMissRecalls(t.Announced + 1)
	}
}

// DropUnreached drops the messages of a conversation that the user has left, if any of them may have been recalled.
func (s *Stream) DropUnreached(t *ledger.Timeline) {
	if t.Left && t.Unreached > t.Complete && t.HasContent() {
		t.Dropped = true
		s.RaiseFloor(t, max(t.Reach(), t.Newest.GetSeqId())+1)
	}
	if t.Left || t.Unreached <= t.Complete {
		t.Unreached = 0
	}
}

// redactCopies takes a reference to a redaction outside the conversations, such as that of a push. The earlier
// references to the message and to its edits have copies of the content.
func (s *Stream) redactCopies(t *ledger.Timeline, entry *pb.Message) {
	source, about := entry.GetSource(), entry.GetRevises()
	for last := entry.GetSeqId() - 1; len(t.Intervals) > 0 && last >= t.Intervals[0].First; {
		first, reached := last-min(last-1, ledger.CopiesPage-1), false
		for _, old := range s.ledger.Read(t, record.Span(first, last)) {
			if old.GetSource().GetTimeline() != source.GetTimeline() {
				continue
			}
			reached = reached || old.GetSource().GetSeqId() <= about.GetSeqId()
			switch {
			case old.GetRevises().GetSeqId() == about.GetSeqId():
				s.ledger.Put(t, record.WithContent(old, nil))
			case old.GetSource().GetSeqId() == about.GetSeqId() && !old.GetRevision().GetRedacted():
				redacted := record.WithContent(old, nil)
				redacted.Revision = &pb.Revision{
					Revision: about.GetRevision(), Time: entry.GetServerTime(), SeqId: source.GetSeqId(),
					Redacted: true, Expired: about.GetExpired(), OriginalContentHash: record.ContentHash(old),
				}
				s.ledger.Put(t, redacted)
				s.ledger.Emit(record.Event{Kind: record.Revised, Timeline: t.ID, Old: old, New: redacted})
			}
		}
		if reached {
			return
		}
		last = first - 1
	}
}
