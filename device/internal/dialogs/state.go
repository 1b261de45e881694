package dialogs

import (
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/link"
	"tidemark/device/internal/record"
	"tidemark/device/internal/stream"
	pb "tidemark/rpc/tidemarkv1"
)

// The first sync of a connection brings the user's state, and the device takes it before the backlog. Only joins and
// removals wait for their place in the inbox: otherwise the messages after a join would not arrive, nor those before a
// removal. A sync that has any is repeated with the same token when the inbox has caught up.

// Prepare asks for what the backlog waits for: the next page of the state, and then the inbox's cursor if that is due.
func (ds *Dialogs) Prepare() {
	switch l, inbox := ds.link, ds.ledger.Timelines[ds.ledger.Inbox()]; {
	case l.Busy[link.Counting]:
	case !l.HasState:
		ds.syncDialogs(link.MaxAnswerBytes)
	case ds.probes && !inbox.Probed:
		inbox.Unseen = false // it has no preview
		ds.AskCursors([]*ledger.Timeline{inbox})
	}
}

// HoldsInbox reports whether a timeline is the inbox, and is not subscribed to yet because it may have to skip.
func (ds *Dialogs) HoldsInbox(t *ledger.Timeline) bool {
	l := ds.link
	return t.ID == ds.ledger.Inbox() && ds.stream.MaySkip(t) && (!l.HasState || ds.probes && !t.Probed)
}

// takePage takes a page of a sync. Only the last one's token is stored: what a whole list lacks is known only then.
func (ds *Dialogs) takePage(page *pb.SyncDialogsResponse, first bool) {
	l := ds.link
	early := !l.HasState || !ds.inboxAsked // the page may be ahead of the inbox
	switch {
	case !l.Listed:
		return
	case !page.GetFromStart():
	case !first || early && l.HasState:
		l.Relist()
		return
	case early:
		ds.repeats = true
	default:
		ds.ledger.Account.Forgotten = nil
		ds.ledger.StoreAccount()
	}
	l.Greeted = true
	for _, id := range page.GetRemoved() {
		ds.takeRemoved(id, early)
	}
	for _, d := range page.GetDialogs() {
		t := ds.ledger.Timelines[d.GetTimeline()]
		joins := early && (t == nil || t.Left || t.JoinedMillis != 0 && !l.HasState)
		ds.repeats = ds.repeats || joins || early && t.Role != stream.RoleOf(d.GetRole())
		if joins {
			l.Ahead[d.GetTimeline()] = d
		} else {
			ds.takeDialog(d)
		}
	}
	if page.GetHasMore() {
		ds.pageToken = page.GetSyncToken()
	} else if l.Listed {
		ds.takeEnd(page.GetSyncToken())
	}
}

// takeRemoved takes the news that the user has no dialog in a timeline any more.
func (ds *Dialogs) takeRemoved(id string, early bool) {
	ds.SetForgotten(id, false)
	t := ds.ledger.Change(id)
	if t != nil {
		t.Dialog = record.Dialog{}
	}
	if early && (!ds.link.HasState || t != nil && !t.Left) {
		ds.link.Ahead[id], ds.repeats = nil, true
	} else if t != nil {
		ds.takeUnlisted(t, true)
	}
}

// takeEnd follows the last page.
func (ds *Dialogs) takeEnd(token string) {
	l := ds.link
	if !l.HasState {
		var behind uint64
		for id, t := range ds.ledger.Timelines {
			behind += record.Minus(t.Announced, t.Complete)
			if ds.ledger.Account.Token == "" && t.Dialog.Exists && !ds.roll.shown[id] && l.Ahead[id] == nil {
				ds.takeRemoved(id, true) // the whole list lacks it
			}
		}
		ds.probes = ds.probes || ds.ledger.Config.MaxBehind > 0 && ds.isMany(behind)
		l.HasState = true
	}
	if l.Paged = true; !ds.repeats {
		ds.endSync(token)
		return
	}
	ds.repeats, ds.probes, ds.inboxAsked = false, true, true
	l.Listed, ds.ledger.Timelines[ds.ledger.Inbox()].Probed = false, false
}

// Review applies Link.Ahead to the timelines of this step: one that the inbox has added gets its dialog, and one that
// awaits its removal counts nothing.
func (ds *Dialogs) Review() {
	if len(ds.link.Ahead) == 0 {
		return
	}
	for _, id := range ds.ledger.Touched() {
		t := ds.ledger.Timelines[id]
		switch d, ahead := ds.link.Ahead[id]; {
		case !ahead || t == nil || t.Left:
		case d == nil:
			t.Listed, t.Uncounted, t.Counted = false, false, max(t.Counted, t.Complete)
			t.SetTally(record.Tally{})
		default:
			t.Overtaken = true // the device may have heard of later marks
			// If the dialog allows no estimate, the part of the backlog that came with the join must not count either.
			if t.JoinedMillis == 0 && !t.Frozen() && d.GetLastSeqId() > max(t.Counted, t.Complete) {
				t.SetTally(record.Tally{})
			}
			ds.takeDialog(d)
			if t.JoinedMillis == 0 {
				delete(ds.link.Ahead, id)
			}
		}
	}
}
