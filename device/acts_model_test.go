package device

import (
	"bytes"
	"cmp"
	"slices"

	"tidemark"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// This file has the invariants about the user's own acts.

func (m *moment) told(id string, kinds ...EventKind) bool {
	return slices.ContainsFunc(m.out.Events, func(e Event) bool {
		return e.Timeline == id && slices.Contains(kinds, e.Kind)
	})
}

// operation returns one of the outbox, or nil.
func (s screen) operation(timeline, id string) *Operation {
	for i, op := range s.outbox {
		if op.Timeline == timeline && op.ID == id {
			return &s.outbox[i]
		}
	}
	return nil
}

func isWritten(op *Operation) bool {
	_, silent := op.Attributes[tidemark.SilentAttribute]
	return op.Kind == Append && !silent
}

// checkInOneList checks that a sent message leaves the outbox when the store gets it, and neither before nor later.
func (w *world) checkInOneList(m *moment) {
	for i, e := range m.out.Events {
		t := w.ledger.Timelines[e.Timeline]
		switch op := e.Operation; {
		case m.in.Do == "forget" && m.in.Timeline == e.Timeline: // a held inbox entry may add it again in this step
		case t == nil || m.in.Do == "discard" || e.Kind == Removed && op.Reason == "LEFT" && t.Left:
		case e.Kind == Removed && op.State == Sent && isWritten(op):
			later := moment{out: Output{Events: m.out.Events[i:]}}
			gone := op.SeqID < t.First() || w.ledger.HasPassed(op.ExpiresMillis) || w.withheld[t.ID] > 0 ||
				later.told(t.ID, Skipped) || m.told(t.ID, Diverged, Deleted)
			w.require(gone || t.Intervals.Has(op.SeqID), "in no list: %s, in %s", op.ID, describeTimeline(t.Timeline))
		case e.Kind == Loaded && w.cluster.epoch == 1 && !w.copied:
			for _, stored := range w.ledger.Read(t, record.Span(e.From, e.To)) {
				twice := m.after.operation(t.ID, stored.MessageId) != nil && stored.MessageId != reusedID
				w.require(!twice, "in both lists: %s", stored.MessageId)
			}
		}
	}
}

// checkRows checks that the list leads to each failure, and to each message that the user has not cleared.
func (w *world) checkRows(m *moment) {
	for _, op := range m.after.outbox {
		cleared := slices.Contains(w.ledger.Timelines[op.Timeline].ClearedIDs, op.ID)
		if op.Timeline != mySettings && (isWritten(&op) && !cleared || op.Reason != "" && !op.Adrift) {
			w.require(m.after.row(op.Timeline).ID != "", "no row: %s is in %s", op.ID, op.Timeline)
		}
	}
}

// checkPendingShows checks that no preview and no optimistic window has a text which the user has recalled.
func (w *world) checkPendingShows(m *moment) {
	for _, op := range m.before.outbox {
		if op.Kind != Recall || op.Reason != "" || op.Adrift || op.State == Sent {
			continue
		}
		row := m.before.row(op.Timeline)
		shown := []*pb.Message{cmp.Or(row.PendingNewest, row.Newest)}
		if m.in.Optimistic && m.in.Timeline == op.Timeline {
			shown = append(shown, w.lastWindow.Messages...)
		}
		for _, one := range shown {
			stays := one.GetSeqId() == op.Target && (!one.GetRevision().GetRedacted() || len(one.Payload) > 0)
			w.require(!stays, "pending hidden: %v shows in spite of %s", one, op.ID)
		}
	}
}

// checkIntentions checks that an unsent pin ends only with an event, and yields only to what may be a newer pin.
func (w *world) checkIntentions(m *moment) {
	for _, before := range m.before.rows {
		t := w.ledger.Timelines[before.ID]
		if m.in.Do != "receive" || t == nil || before.Unsent.Pinned == nil || t.Unsent.Pinned != nil ||
			t.Dialog.Pinned == *before.Unsent.Pinned || before.Dialog.Pinned == *before.Unsent.Pinned {
			continue
		}
		w.require(m.told(t.ID, Refused), "unheard: %s has lost its pin", describeTimeline(t.Timeline))
		outdated := slices.ContainsFunc(m.out.Events, func(e Event) bool { return e.Reason == record.Outdated })
		// The pin and its undoing would be two updates.
		mayBeUndone := t.Dialog.SettingsVersion >= before.Dialog.SettingsVersion+2
		w.require(!outdated || mayBeUndone || m.told(t.ID, Left, Deleted) || t.Left,
			"needless yield: %s", describeTimeline(t.Timeline))
	}
}

// checkSentIsDone checks that a leave which never left the device counts as sent only after a removal.
func (w *world) checkSentIsDone(m *moment) {
	for _, e := range m.out.Events {
		if op := e.Operation; e.Kind == Removed && op.Kind == Leave && op.State == Sent && op.Attempts == 0 {
			t := w.ledger.Timelines[op.Timeline]
			w.require(op.Maybe || t.Left || m.told(t.ID, Left), "not done: %s, in %s", op.ID, describeTimeline(t.Timeline))
		}
	}
}

// checkEffect checks that a call which has succeeded has what it asked for, or an event.
func (w *world) checkEffect(m *moment) {
	id := m.in.Timeline
	had, has := m.before.operation(id, m.in.ID), m.after.operation(id, m.in.ID)
	heeded := w.ledger.Timelines[id] != nil || m.told(id, Refused)
	switch m.in.Do {
	case "discard":
		w.require(has == nil, "no effect: %s is not discarded", m.in.ID)
	case "retry":
		w.require(had == nil || had.Reason == "" || m.told(id, Outbox, Refused), "no effect: %s is not retried", m.in.ID)
	case "clear", "hide", "load", "mark_unread":
		w.require(heeded, "no effect: %s of %s", m.in.Do, id)
	case "mark_read", "mark_main_read", "mark_tag_read":
		w.require(heeded || m.in.Last == 0, "no effect: %s of %s", m.in.Do, id)
	}
}

// checkMerge checks that the only edit of a message keeps what it does not name, if it merges.
func (w *world) checkMerge(m *moment) {
	given := m.in.Operation
	if given == nil || given.Kind != Edit || given.Replace || given.Target == 0 ||
		slices.ContainsFunc(m.before.outbox, func(op Operation) bool {
			return op.Timeline == given.Timeline && op.Target == given.Target
		}) {
		return
	}
	edit := m.after.operation(given.Timeline, given.ID)
	old := w.ledger.Shown(w.ledger.Timelines[given.Timeline], given.Target)
	if edit == nil || old.GetRevision().GetRedacted() { // it has expired in this step
		return
	}
	w.require(given.Payload != nil || bytes.Equal(edit.Payload, old.Payload), "merge loses the payload of %v", old)
	for key, value := range record.WithoutSalt(old.GetAttributes()) {
		_, named := given.Attributes[key]
		w.require(named || edit.Attributes[key] == value, "merge loses %q of %v", key, old)
	}
}

// actOffline has a settled device act on a dead link, while the cluster changes something else.
func (d *dice) actOffline() {
	const id = "conv/c"
	before := d.dialog(id)
	if before == nil || !d.link.Up || d.cluster.logs[id].role == "" {
		return
	}
	d.update(id, DialogUpdate{Pinned: new(!before.Pinned)})
	d.disconnect()
	switch d.ids % 3 {
	case 0:
		d.updateElsewhere(id, DialogUpdate{MarkedUnread: new(!before.MarkedUnread)})
	case 1:
		d.dismiss(id, tidemark.EventRemoved)
	default:
		d.do(input{Do: "submit", Operation: &Operation{Kind: Leave, ID: d.newID(), Timeline: id}})
		d.dismiss(id, tidemark.EventRemoved)
		d.join(id, "writer", 1)
	}
	d.settle()
}
