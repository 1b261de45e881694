package repair

import (
	"cmp"

	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// After a restore, a device cannot compare the messages that its user may no longer read. It judges them by the inbox:
// the restored cluster has what happened before the last inbox entry that it has kept.

// doubtByInbox takes the first answer about the inbox after a restore. The cluster has the entries up to equal for
// certain, and those up to kept as far as a trim lets the device tell.
func (r *Repairer) doubtByInbox(inbox *ledger.Timeline, equal, kept uint64) {
	// A trim may have taken other entries than the device has, so only a compared one bounds the loss.
	after := max(1, record.MillisOf(r.ledger.Get(inbox, equal).GetServerTime()))
	for id, t := range r.ledger.Timelines {
		leftBy := func(seq uint64) bool { return t.Left && t.LeftAt > 0 && t.LeftAt <= seq }
		if t.Doubt != record.Restored || r.ledger.IsFeed(id) || leftBy(equal) {
			continue
		}
		r.ledger.Change(id)
		if !leftBy(kept) {
			t.LostAfterMillis = min(after, cmp.Or(t.LostAfterMillis, after))
		}
		t.LeftAt = 0
	}
	r.link.Relist() // the list shows which removals the restore has undone
}

// keptOf returns up to where the cluster has the entries of a timeline, by an answer that differs.
func keptOf(t *ledger.Timeline, answer *pb.VerifyResponse) uint64 {
	if first := answer.GetTimeline().GetFirstSeqId(); first >= t.Floor {
		return max(answer.GetEqualToSeqId(), first-1)
	}
	return answer.GetEqualToSeqId()
}
