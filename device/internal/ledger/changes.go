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

func among(follows []record.Following) func(record.Following) bool {
	return func(f record.Following) bool { return slices.Contains(follows, f) }
}
