package link

import (
	"cmp"
	"time"

	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// NotAttempted answers a request that has depended on a failed one. That failure decides the pause.
const NotAttempted = "NOT_ATTEMPTED"

const historyChanged = "HISTORY_CHANGED"

// WasHeldBack reports whether a request has failed by no fault of its own, and was certainly not applied.
func (l *Link) WasHeldBack(p *pb.Problem) bool {
	return l.V2 && (p.GetTitle() == NotAttempted || p.GetTitle() == historyChanged)
}

// Recover is Pause, and also has the history asked for if that has changed.
func (l *Link) Recover(p *pb.Problem) {
	l.Greeted = l.Greeted && p.GetTitle() != historyChanged
	l.Pause(p)
}

// Pause holds all requests back after a failure.
func (l *Link) Pause(p *pb.Problem) {
	if l.acceptWithheld(p) || p.GetTitle() == NotAttempted && p.RetryAfterMillis == nil {
		return
	}
	if until := l.ledger.Now.Add(pauseOf(p)); until.After(l.PausedUntil) {
		l.PausedUntil = until
	}
}

// PauseOutbox is pause for the failure of an operation. A device that may not write for now can still read.
func (l *Link) PauseOutbox(p *pb.Problem) {
	until := l.ledger.Now.Add(pauseOf(p))
	switch title := p.GetTitle(); {
	case title != "RATE_LIMITED" && title != "CHECK_UNAVAILABLE":
		l.Pause(p)
	case until.After(l.OutboxPausedUntil):
		l.OutboxPausedUntil = until
	}
}

func pauseOf(p *pb.Problem) time.Duration {
	return cmp.Or(time.Duration(p.GetRetryAfterMillis())*time.Millisecond, DefaultPause)
}

// MayPass reports whether a failure may go away by itself.
func MayPass(p *pb.Problem) bool {
	return p == nil || p.RetryAfterMillis != nil || p.GetStatus() >= 500 || p.GetStatus() == 401 ||
		p.GetTitle() == NotAttempted
}

// FailedFor handles the failure of a request about one timeline, and reports whether it would only fail again.
func (l *Link) FailedFor(t *ledger.Timeline, p *pb.Problem) (final bool) {
	switch {
	case p.GetTitle() == "DIVERGED":
		t.Doubt = max(t.Doubt, record.Suspected)
	case p.GetTitle() == historyChanged || MayPass(p):
		l.Recover(p)
	default:
		l.ledger.Emit(record.Event{Kind: record.Refused, Timeline: t.ID, Reason: p.GetTitle()})
		return true
	}
	return false
}

// acceptWithheld reports whether a failure is cured by accepting withheld messages, which later requests then do.
func (l *Link) acceptWithheld(p *pb.Problem) bool {
	if p.GetTitle() != "WITHHELD" || l.acceptsWithheld {
		return false
	}
	l.acceptsWithheld = true
	return true
}

// ReasonsOf returns the reason of each failed timeline.
func ReasonsOf(failed []*pb.TimelineError) map[string]string {
	reasons := map[string]string{}
	for _, item := range failed {
		reasons[item.GetTimeline()] = item.GetError().GetReason()
	}
	return reasons
}
