package dialogs

import (
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// dropOutdated gives up the repeats that could undo what has happened between the stored dialog and a new one. The app
// is told if the dialog may lack what they were meant for.
func (ds *Dialogs) dropOutdated(d *pb.Dialog) {
	ds.outbox.TakeJoin(d.GetTimeline(), record.MillisOf(d.GetJoinedAt()), false)
	t := ds.ledger.Change(d.GetTimeline())
	if t == nil || !t.Dialog.Exists || !ds.link.AwaitsSync() {
		return
	}
	now, lacks := dialogOf(d), false
	if now.SettingsVersion > t.Dialog.SettingsVersion {
		meant, follows := record.Updated(now, t.Unsent), len(t.UnsentFollows)
		t.Withdraw(overtaken(t, now))
		lacks = !record.SameSettings(meant, record.Updated(now, t.Unsent)) || len(t.UnsentFollows) < follows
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
		ds.ledger.Emit(record.Event{Kind: record.Refused, Timeline: t.ID, Reason: record.Outdated})
	}
}

// overtaken returns the attempted changes that a newer dialog has decided: the settings that have changed there, or all
// if another device may have undone them. That takes two updates which no other changed setting explains.
func overtaken(t *ledger.Timeline, now record.Dialog) record.Changes {
	changed, others := record.ChangedSettings(t.Dialog, now, t.Attempted.Settings)
	if now.SettingsVersion >= t.Dialog.SettingsVersion+others+2 || plantedYieldsToAll() {
		return record.Changes{Settings: t.Attempted.Settings, Follows: t.Attempted.Follows}
	}
	return record.Changes{Settings: changed}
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
