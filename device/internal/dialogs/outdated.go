package dialogs

import (
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// dropOutdated gives up the repeats that could undo what has happened between the stored dialog and a new one. The app
// is told if the dialog lacks what they were meant for.
func (ds *Dialogs) dropOutdated(d *pb.Dialog) {
	ds.outbox.DropLeavesBefore(d.GetTimeline(), record.MillisOf(d.GetJoinedAt()))
	t := ds.ledger.Change(d.GetTimeline())
	if t == nil || !t.Dialog.Exists || !ds.link.AwaitsSync() {
		return
	}
	now, lacks := dialogOf(d), false
	if now.SettingsVersion > t.Dialog.SettingsVersion {
		if !isUnrelated(t.Dialog, now, t.Attempted.Settings) {
			meant := record.Updated(now, t.Unsent)
			t.Withdraw(record.Changes{Settings: t.Attempted.Settings, Follows: t.Attempted.Follows})
			lacks = !record.SameSettings(meant, record.Updated(now, t.Unsent))
		}
		t.Attempted = record.Changes{UnreadFrom: t.Attempted.UnreadFrom}
		if t.Read > t.ReadAcked && !t.FreshRead { // the mark ends the reminder that it meant by itself
			t.Withdraw(record.Changes{Settings: record.DialogUpdate{MarkedUnread: new(false)}})
		}
	}
	if now.Rewinds > t.Dialog.Rewinds {
		rewound, meant := t.Rewound, t.Read
		yieldToRewind(t, d.GetReadSeqId())
		lacks = lacks || rewound && t.Read > meant
	}
	if lacks {
		ds.ledger.Emit(record.Event{Kind: record.Refused, Timeline: t.ID, Reason: "OUTDATED"})
	}
}

// isUnrelated reports whether a dialog has had a single update, and that of other settings than u has.
func isUnrelated(before, now record.Dialog, u record.DialogUpdate) bool {
	for key := range u.Attributes {
		if before.Attributes[key] != now.Attributes[key] {
			return false
		}
	}
	sameMute := before.Muted == now.Muted && before.MutedUntilMillis == now.MutedUntilMillis &&
		before.NotificationLevel == now.NotificationLevel
	return now.SettingsVersion == before.SettingsVersion+1 && !record.SameSettings(before, now) &&
		(u.Muted == nil || sameMute) && (u.Pinned == nil || before.Pinned == now.Pinned) &&
		(u.MarkedUnread == nil || before.MarkedUnread == now.MarkedUnread)
}

// yieldToRewind takes the cluster's read mark, unless the user has moved the device's since that was last sent.
func yieldToRewind(t *ledger.Timeline, read uint64) {
	switch from := t.Attempted.UnreadFrom; {
	case t.Rewound && from == 0, !t.Rewound && t.FreshRead:
		return
	case !t.Rewound || t.Read < from:
		t.Read, t.UnsentRead = read, 0
	}
	t.ReadAcked = min(read, t.Read)
	t.Rewound, t.Attempted.UnreadFrom = false, 0
	t.Uncounted = true
}
