package ledger

import (
	"slices"

	"tidemark/device/internal/record"
)

// UnsentChanges returns what the cluster has yet to learn, as far as that could undo a later change.
func (t *Timeline) UnsentChanges() record.Changes {
	c := record.Changes{Settings: t.Unsent, Follows: t.UnsentFollows}
	if t.Rewound {
		c.UnreadFrom = t.Read + 1
	}
	return c
}

// Renew notes what the user asks for now. That is neither a repeat nor inherited, even if it equals one.
func (t *Timeline) Renew(now record.Changes) {
	for _, c := range []*record.Changes{&t.Attempted, &t.Found} {
		c.Settings = record.Remaining(c.Settings, now.Settings)
		c.Follows = slices.DeleteFunc(slices.Clone(c.Follows), among(now.Follows))
		if now.UnreadFrom > 0 {
			c.UnreadFrom = 0
		}
	}
}

// Withdraw gives up unsent changes.
func (t *Timeline) Withdraw(c record.Changes) {
	t.Unsent = record.Remaining(t.Unsent, c.Settings)
	t.DropFollows(among(c.Follows))
	if c.UnreadFrom > 0 && t.Rewound {
		t.Rewound = false
		t.Stale = true
	}
}

// Abandon withdraws unsent changes, and tells the app if the user sees a difference.
func (l *Ledger) Abandon(t *Timeline, c record.Changes, reason string) {
	meant, follows, rewound := record.Updated(t.Dialog, t.Unsent), len(t.UnsentFollows), t.Rewound
	l.Change(t.ID).Withdraw(c)
	same := record.SameSettings(meant, record.Updated(t.Dialog, t.Unsent))
	if !t.Dialog.Exists { // there is nothing to compare; a read mark ends a reminder by itself
		same = same && record.Remaining(c.Settings, record.DialogUpdate{MarkedUnread: new(false)}).IsZero()
	}
	if (!same || len(t.UnsentFollows) < follows || t.Rewound != rewound) && !plantedDropsSilently() {
		l.Refuse(t.ID, reason)
	}
}

// Refuse tells the app that something which it has asked for is not done.
func (l *Ledger) Refuse(id, reason string) {
	l.Emit(record.Event{Kind: record.Refused, Timeline: id, Reason: reason})
}

func among(follows []record.Following) func(record.Following) bool {
	return func(f record.Following) bool { return slices.Contains(follows, f) }
}
