package device

import (
	"slices"

	"tidemark/device/internal/ledger"
)

// Progress says how far a replica is with the cluster.
type Progress struct {
	// ListLoaded says that the store has had the whole list of conversations once.
	ListLoaded bool
	// CaughtUp says that the connection has brought the list, and all entries that it has told of.
	CaughtUp bool
	// Sent says that the cluster has the user's operations, marks and settings, but for those that wait for the user.
	Sent bool
}

// Progress returns what is done.
func (r *Replica) Progress() Progress {
	isUnsent := func(op *Operation) bool { return op.Reason == "" && op.State != Sent && !op.Adrift }
	p := Progress{
		ListLoaded: r.ledger.Account.Listed || r.ledger.Account.Token != "",
		CaughtUp:   r.link.Up && r.link.HasWholeInbox() && r.dialogs.IsCurrent(),
		Sent:       !slices.ContainsFunc(r.outbox.Operations(), isUnsent) && !r.blocks.HasUnsent(),
	}
	for _, t := range r.ledger.Timelines {
		if !t.Left && !t.Refused {
			p.CaughtUp = p.CaughtUp && !r.isBehind(t)
			p.Sent = p.Sent && !hasUnsent(t)
		}
		if t.Left && !t.Refused && !t.Unackable && r.marks.ClearsByUpdate(t) {
			p.Sent = false
		}
	}
	return p
}

func (r *Replica) isBehind(t *ledger.Timeline) bool {
	// Only its subscription tells where a timeline without a dialog ends.
	unheard := t.Priority > Background && !t.Listed && !t.Unfollowable && !t.Heard
	return unheard || t.Doubt != NoDoubt || t.JoinedMillis != 0 || t.Announced > t.Complete && !t.FromNow
}

func hasUnsent(t *ledger.Timeline) bool {
	settings := !t.Unsent.IsZero() || len(t.UnsentTags) > 0 || len(t.UnsentFollows) > 0
	return t.HasUnsentMarks() || t.Hiding && !t.Unackable || settings && !t.Unsettable
}
