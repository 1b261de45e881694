package index

import (
	"tidemark"
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// Views leave an expired message out, unless it is the root of a thread that still has replies. Nobody asks for the
// summary of a message that is left out, so the device counts the replies to timed roots itself.

// noteReply takes a new reply to a root.
func (x *Index) noteReply(t *ledger.Timeline, root, seq uint64) {
	one, stored := record.Only(root), x.ledger.Get(t, root)
	if stored != nil && stored.GetExpiresAt() == nil {
		return
	}
	t.Replied = t.Replied.With(one)
	t.ChangeGaps(func(s record.Selection) record.Intervals { // a page may have left it out
		if s.Tag != "" {
			return s.Gaps
		}
		return s.Gaps.Without(one)
	})
	x.ChangeSummary(t, root, func(s *Summary) {
		if seq <= s.At {
			return
		}
		if s.Replies.Count == 0 || record.IsExpired(stored) {
			t.Reacted = seq
		}
		s.Replies.Count++
		s.Replies.Last = tidemark.SeqID(seq)
	})
}

// NoteBlank takes a message that has expired by the device's clock.
func (x *Index) NoteBlank(t *ledger.Timeline, m *pb.Message) {
	root, seq := uint64(record.TagsOf(m).Thread), tidemark.SeqID(m.GetSeqId())
	x.ChangeSummary(t, root, func(s *Summary) {
		c := &s.Replies
		if c.Count == 0 || seq > c.Last || m.GetRevision().GetRedacted() {
			return
		}
		c.Count--
		if c.Unread > 0 && seq >= c.FirstUnread && !x.ledger.IsUsers(m) {
			c.Unread--
		}
	})
}

// isVoid reports whether no view shows an entry because of an expiry. summaries has its summary, if there is one.
func isVoid(m *pb.Message, summaries map[uint64]Summary) bool {
	return m.GetRevises().GetExpired() || record.IsExpired(m) && summaries[m.GetSeqId()].Replies.Count == 0
}
