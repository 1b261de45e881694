package device

import (
	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// The device counts what is unread as docs/concepts.md defines it. A new message adds one. Anything else has it
// count its store again, or ask the cluster if the store lacks some of what is unread. The inbox has no count.

func (r *ledger) isUnread(t *timeline, m *pb.Message) bool {
	return m.GetSeqId() > t.Read && isAloud(m) && !m.GetRevision().GetRedacted() &&
		!m.GetSource().GetGone() && tidemark.UserOf(m.GetSender()) != r.config.User
}

// count counts the entry at Complete.
func (r *ledger) count(t *timeline, m *pb.Message) {
	switch seq := m.GetSeqId(); {
	case seq <= t.Counted || r.isFeed(t.ID):
	case seq != t.Counted+1 || m.GetRevises().GetRedacted() && !r.plantedUnreadRedacted():
		t.uncounted = true
	case r.isUnread(t, m):
		t.Unread, t.Counted = t.Unread+1, seq
	default:
		t.Counted = seq
	}
}

// countStored counts from the store, if that has all that may be unread up to a SeqId.
func (r *ledger) countStored(t *timeline, upTo uint64) (unread uint64, ok bool) {
	candidates := Interval{max(t.Read+1, t.Floor), upTo}
	if !t.Intervals.Covers(candidates) {
		return 0, false
	}
	for _, m := range r.read(t, candidates) {
		if r.isUnread(t, m) {
			unread++
		}
	}
	return unread, true
}

func (r *ledger) recount(t *timeline) {
	if !t.uncounted || r.isFeed(t.ID) {
		return
	}
	upTo := max(t.Complete, t.Counted)
	if unread, ok := r.countStored(t, upTo); ok {
		t.Unread, t.Counted = unread, upTo
	} else {
		t.Stale = true
	}
	t.uncounted = false
}
