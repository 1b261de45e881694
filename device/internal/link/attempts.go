package link

import (
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// Marks, settings, follows, blocks and leaves have no id, so the cluster would apply a repeat anew. They wait for a
// sync, which shows whether anything has come since.

// AwaitsSync reports whether they have to wait.
func (l *Link) AwaitsSync() bool { return !l.Compared }

// MayHaveApplied reports whether a failure leaves the outcome open. Of those that name a time, only one does.
func MayHaveApplied(p *pb.Problem) bool {
	return p != nil && MayPass(p) && (p.RetryAfterMillis == nil || p.GetTitle() == "OUTCOME_UNKNOWN")
}

// DoubtOutcome asks for another sync if such a change may have been applied in spite of a failure. p may be nil.
func (l *Link) DoubtOutcome(p *pb.Problem) {
	if MayHaveApplied(p) {
		l.Compared, l.Paged = false, false
		l.Resync()
	}
}

// Attempt stores what the next request of the kind AckingRead changes. The step has settled its timelines by then.
func (l *Link) Attempt(t *ledger.Timeline, c record.Changes) {
	t.Attempted = c
	l.attempting = append(l.attempting, t.ID)
	l.ledger.StoreTimeline(t)
}

// endAttempt follows the answer to that request. p may be nil.
func (l *Link) endAttempt(p *pb.Problem) {
	l.DoubtOutcome(p)
	for _, id := range l.attempting {
		if t := l.ledger.Change(id); t != nil && !MayHaveApplied(p) {
			t.Attempted = record.Changes{}
		}
	}
	l.attempting = nil
}
