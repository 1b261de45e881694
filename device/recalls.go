package device

import (
	"strconv"

	pb "tidemark/rpc/tidemarkv1"
)

// After a removal, recalls come only by the inbox. The device keeps the messages of a conversation that its user has
// left for as long as it has seen all of those, and drops them otherwise.

// copiesPage is how many entries redactCopies reads at a time.
const copiesPage = 256

// mayMissRecalls notes that the entries up to a SeqId may have recalls that the inbox does not bring.
func (t *timeline) mayMissRecalls(upTo uint64) {
	if upTo > t.Complete {
		t.Unreached = max(t.Unreached, upTo)
	}
}

// takeLacks takes what the inbox entry of a removal says of the recalls that the inbox lacks.
func (t *timeline) takeLacks(said map[string]string) {
	missed, _ := strconv.ParseUint(said["missed_seq_id"], 10, 53) // without one it lacks none
	t.mayMissRecalls(missed)
	if said["recalls"] == "none" {
		t.mayMissRecalls(t.Complete + 1)
	}
}

// dropUnreached drops the messages of a conversation that the user has left, if any of them may have been recalled.
func (r *Replica) dropUnreached(t *timeline) {
	if t.Left && t.Unreached > t.Complete && t.hasContent() {
		t.Dropped = true
		r.raiseFloor(t, max(t.Complete, t.Newest.GetSeqId())+1)
	}
	if t.Left || t.Unreached <= t.Complete {
		t.Unreached = 0
	}
}

func (t *timeline) hasContent() bool { return len(t.Intervals) > 0 || t.Newest != nil }

// redactCopies takes a reference to a redaction outside the conversations, such as that of a push. The earlier
// references to the message and to its edits have copies of the content.
func (r *ledger) redactCopies(t *timeline, entry *pb.Message) {
	source, about := entry.GetSource(), entry.GetRevises()
	for last := entry.GetSeqId() - 1; len(t.Intervals) > 0 && last >= t.Intervals[0].First; {
		first, reached := last-min(last-1, copiesPage-1), false
		for _, old := range r.read(t, Interval{first, last}) {
			if old.GetSource().GetTimeline() != source.GetTimeline() {
				continue
			}
			reached = reached || old.GetSource().GetSeqId() <= about.GetSeqId()
			switch {
			case old.GetRevises().GetSeqId() == about.GetSeqId():
				r.put(t, withContent(old, nil))
			case old.GetSource().GetSeqId() == about.GetSeqId() && !old.GetRevision().GetRedacted():
				redacted := withContent(old, nil)
				redacted.Revision = &pb.Revision{
					Revision: about.GetRevision(), Time: entry.GetServerTime(), SeqId: source.GetSeqId(),
					Redacted: true, OriginalContentHash: contentHash(old),
				}
				r.put(t, redacted)
				r.emit(Event{Kind: Revised, Timeline: t.ID, Old: old, New: redacted})
			}
		}
		if reached {
			return
		}
		last = first - 1
	}
}
