package device

import (
	"cmp"
	"slices"

	pb "tidemark/rpc/tidemarkv1"
)

// After a restore, a device cannot compare the messages that its user may no longer read. It judges them by the inbox:
// the restored cluster has what happened before the last inbox entry that it has kept.

// doubtByInbox takes the first answer about the inbox after a restore. The cluster has the entries up to equal for
// certain, and those up to kept as far as a trim lets the device tell. lost says that it lacks later ones.
func (r *Replica) doubtByInbox(inbox *timeline, equal, kept uint64, lost bool) {
	after := millisOf(r.get(inbox, kept).GetServerTime())
	if after == 0 && lost {
		after = 1
	}
	for id, t := range r.timelines {
		leftBy := func(seq uint64) bool { return t.Left && t.LeftAt > 0 && t.LeftAt <= seq }
		if t.Doubt != Restored || r.isFeed(id) || leftBy(equal) {
			continue
		}
		r.change(id)
		if after > 0 && !leftBy(kept) {
			t.LostAfterMillis = min(after, cmp.Or(t.LostAfterMillis, after))
		}
		t.LeftAt = 0
	}
	r.relist() // the list shows which removals the restore has undone
}

// keptOf returns up to where the cluster has the entries of a timeline, by an answer that differs.
func (t *timeline) keptOf(answer *pb.VerifyResponse) uint64 {
	if first := answer.GetTimeline().GetFirstSeqId(); first >= t.Floor {
		return max(answer.GetEqualToSeqId(), first-1)
	}
	return answer.GetEqualToSeqId()
}

// mayBeUnknown reports whether a restored cluster may not know that the user has read a conversation which it has
// left. No recall would then reach the device.
func (t *timeline) mayBeUnknown() bool { return t.Left && t.Doubt == Restored && t.LeftAt == 0 }

// keepUnverified precedes the dropping of the entries below a floor. If the cluster may have lost one of them, the
// outbox gets what the device has written since, and the user decides.
func (r *postbox) keepUnverified(t *timeline, floor uint64) {
	if t.LostAfterMillis == 0 {
		return
	}
	stored := r.read(t, Interval{1, floor - 1})
	at := slices.IndexFunc(stored, func(m *pb.Message) bool { return millisOf(m.GetServerTime()) > t.LostAfterMillis })
	if at < 0 {
		return
	}
	t.LostAfterMillis = 0
	lost := r.lostOperations(t, stored[at].GetSeqId()-1, 1)
	r.repeat(t, slices.DeleteFunc(lost, func(op Operation) bool { return !op.writes() }), participantsChanged)
}
