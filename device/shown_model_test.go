package device

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"

	"tidemark"
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// This file judges what an app shows after each step of each story and random script. A new rule is a method of world
// in invariants. What the scripts compare in both languages is screen.String, and describeScreen in TypeScript.

var invariants = []func(*world, *moment){
	(*world).checkOutbox, (*world).checkStateFirst, (*world).checkNoNeedlessWait, (*world).checkTimerStaysOn,
	(*world).checkInOneList, (*world).checkRows, (*world).checkPendingShows, (*world).checkIntentions,
	(*world).checkSentIsDone, (*world).checkEffect, (*world).checkMerge, (*world).checkHeadIsKept,
	(*world).checkCountJumps,
}

// screen is what an app gets from its observers of the list, the totals and the outbox.
type screen struct {
	rows   []Timeline
	totals tidemark.UnreadTotals
	outbox []Operation
}

func (p *player) screen() screen {
	return screen{rows: p.rows(), totals: TotalsOf(p.Timelines()), outbox: p.Outbox()}
}

// row returns that of a timeline, or a zero one.
func (s screen) row(id string) Timeline {
	if at := slices.IndexFunc(s.rows, func(t Timeline) bool { return t.ID == id }); at >= 0 {
		return s.rows[at]
	}
	return Timeline{}
}

func (s screen) String() string {
	var rows, pending []string
	for _, t := range s.rows {
		row := fmt.Sprintf("%s:%d:%d", t.ID, t.Unread, t.Newest.GetSeqId())
		if t.PendingNewest != nil {
			row += ">" + describeText(t.PendingNewest)
		}
		if t.Failed > 0 {
			row += fmt.Sprint("!", t.Failed)
		}
		rows = append(rows, row)
	}
	for _, op := range s.outbox {
		if record.HasFailed(&op) {
			op.ID += "!" + RefusalOf(op.Reason, op.Detail, s.row(op.Timeline)).Cause
		}
		pending = append(pending, op.ID)
	}
	return fmt.Sprintf("badge=%d rows=[%s] outbox=[%s]",
		s.totals.Badge, strings.Join(rows, ","), strings.Join(pending, ","))
}

// moment is a step that has succeeded, with the screens around it.
type moment struct {
	in            input
	frames        []*pb.GatewayFrame
	out           Output
	before, after screen
}

// judging is what the invariants remember.
type judging struct {
	// began has the state of each conversation when the connection began, while the cluster has not changed it.
	began map[string]beginning
	// backlogs has the dialogs of that moment, whatever the user has marked since.
	backlogs map[string]*pb.Dialog
	// restored has the timelines that have had no count since a restore, with their dialogs' versions during the doubt.
	restored map[string]uint64
	// lasting has the ids of the messages for which the app itself has turned the timer off.
	lasting []string
	// afterStep is nil, or a further check of each step.
	afterStep func()
}

type beginning struct {
	// dialog is nil after a removal.
	dialog *pb.Dialog
	stamp  stamp
}

// stamp changes with all of a user's state in a conversation but its messages.
type stamp struct {
	epoch                             uint32
	version, settings, first, blocks  uint64
	timer, role                       string
	barred, deleted, removed, threads bool
}

func (m *model) stampOf(id string) stamp {
	l := m.logs[id]
	if l == nil {
		return stamp{}
	}
	c := l.cursors[me]
	return stamp{
		m.epoch, c.version, c.settingsVersion, l.first, m.blocksVersion, l.timer, l.role,
		l.barred, l.deleted, l.removed, l.collapsed,
	}
}

// noteBeginning precedes a connection. A new device has no older state, and after a restore the cluster has none.
func (w *world) noteBeginning() {
	w.began, w.backlogs = map[string]beginning{}, nil
	inbox := w.ledger.Timelines[myInbox]
	if inbox == nil || inbox.Frozen() || w.ledger.Account.History != record.FormatHistory(w.cluster.history()) {
		return
	}
	dialogs := w.cluster.dialogs()
	w.backlogs = maps.Clone(dialogs)
	for id, l := range w.cluster.logs {
		version, restored := w.restored[id]
		switch t := w.ledger.Timelines[id]; {
		case restored && version == l.cursors[me].version: // its dialog came during the doubt, and no sync repeats it
			delete(w.backlogs, id)
		case t != nil && t.Threads.Partial: // a wrong clock may have taken replies from the count
		case t != nil && t.Stale && t.HasUnsentMarks(): // nobody can count until the cluster has those
		case dialogs[id] != nil || l.removed && t != nil && t.Dialog.Exists:
			w.began[id] = beginning{dialogs[id], w.cluster.stampOf(id)}
		}
	}
}

func (w *world) forgetChanged() {
	maps.DeleteFunc(w.began, func(id string, b beginning) bool { return b.stamp != w.cluster.stampOf(id) })
}

func (w *world) noteRestored() {
	restored := map[string]uint64{}
	for id, t := range w.ledger.Timelines {
		if t.Doubt == record.Restored {
			restored[id] = w.cluster.stampOf(id).version
		} else if version, was := w.restored[id]; was && t.Stale {
			restored[id] = version
		}
	}
	w.restored = restored
}

func (w *world) judge(m *moment) {
	w.forgetChanged()
	w.noteRestored()
	for _, check := range invariants {
		check(w, m)
	}
	if w.afterStep != nil {
		w.afterStep()
	}
}

// checkStateFirst checks that no message arrives or counts under a state that is older than the connection.
func (w *world) checkStateFirst(m *moment) {
	for id, b := range w.began {
		t := w.ledger.Timelines[id]
		// The user's own changes come on top of that state, and a doubted timeline takes no marks.
		acts := m.in.Timeline == id && m.in.Do != "follow" && m.in.Do != "window"
		differs := t != nil && (t.Doubt != NoDoubt || t.Rewound || !t.Unsent.IsZero())
		if acts || differs {
			delete(w.began, id)
			continue
		}
		if m.in.Do != "receive" || t == nil || t.Left {
			continue
		}
		before, after := m.before.row(id), m.after.row(id)
		if b.dialog == nil {
			w.require(after.Unread <= before.Unread, "old state: %s counts after a removal", id)
			continue
		}
		d, shown := b.dialog, describeTimeline(t.Timeline)
		most := d.Unread + w.cluster.logs[id].last() - d.LastSeqId
		w.require(after.Unread <= max(before.Unread, most), "old state: %s counts more than %v", shown, d)
		for _, e := range m.out.Events {
			if e.Kind == Arrived && e.Timeline == id {
				w.require(e.New.SeqId >= d.FloorSeqId && t.Read >= d.ReadSeqId && w.hasSettings(t.Timeline, d),
					"old state: %s in %s, and the cluster had %v", describeEvent(e), shown, d)
			}
		}
	}
}

// checkCountJumps checks that a count which rises has all of the backlog at once, and does not follow its arrival.
// checkStateFirst has the upper bound.
func (w *world) checkCountJumps(m *moment) {
	for id, began := range w.backlogs {
		t, l, d := w.ledger.Timelines[id], w.cluster.log(id), w.dialog(id)
		if d == nil || d.Rewinds > began.Rewinds || d.FirstSeqId != began.FirstSeqId ||
			l.lifetime+l.timer != "" || t != nil && t.Doubt != NoDoubt {
			delete(w.backlogs, id)
			continue
		}
		before, after := m.before.row(id), m.after.row(id)
		if m.in.Do != "receive" || after.Unread <= before.Unread || t.Complete > began.LastSeqId {
			continue
		}
		// Without the messages between the marks, the main line keeps its count while the replies take the dialog's.
		between := record.Span(max(min(began.ReadSeqId, t.Read)+1, t.First()), max(began.ReadSeqId, t.Read))
		if first := max(began.ReadSeqId+1, began.FloorSeqId, began.FirstSeqId); first < t.Cleared {
			// An unsent Clear is such a mark. The cluster still counts the messages that it has removed from the store.
			between = record.Span(first, max(t.Read, t.Cleared-1))
		}
		mainWaits := t.CollapsedThreads && t.Stale && !t.Knows(between) &&
			after.Unread-after.UnreadReplies == before.Unread-before.UnreadReplies
		var least, uncounted uint64
		for _, e := range l.visible() {
			switch {
			case e.SeqId > began.LastSeqId, mainWaits && l.isMain(e):
			case e.SeqId > t.Read && e.ExpiresAt != nil && w.ledger.HasPassed(record.ExpiryOf(e)):
			case e.SeqId > t.Read && !l.isMain(e) && dismisses(t, e):
			case e.SeqId >= max(t.Read+1, t.First()) && l.isUnread(e):
				least++
			case e.SeqId > began.ReadSeqId && e.SeqId <= t.Read && e.GetRevision().GetRedacted():
				uncounted++ // the device takes it from the cluster's count, until it hears of the recall
			case e.SeqId > began.ReadSeqId && e.SeqId <= t.Read && t.Stale && l.wasCollapsed(e) && w.ledger.Counts(e):
				uncounted++ // nothing tells the device that the cluster's count lacks this reply
			}
		}
		w.require(after.Unread+uncounted >= least, "count creeps: %s, of %d", describeTimeline(t.Timeline), least)
	}
}

// wasCollapsed reports whether a reply counts for nobody, because threads were collapsed when it was written.
func (l *modelLog) wasCollapsed(e *pb.Message) bool {
	return !l.collapsed && e.ThreadSeqId != 0 && e.SeqId <= l.settled
}

// dismisses reports whether the user has read a reply or left its thread, and the cluster has yet to learn that.
func dismisses(t *ledger.Timeline, reply *pb.Message) bool {
	tag := tidemark.ThreadTag(tidemark.SeqID(reply.ThreadSeqId))
	return reply.SeqId <= uint64(t.UnsentMark(tag)) || t.IsLeaving(reply.ThreadSeqId)
}

// hasSettings reports whether a timeline has the settings and the timer of a dialog, and the device the user's blocks.
func (w *world) hasSettings(t Timeline, d *pb.Dialog) bool {
	blocks := w.blocks.HasUnsent() || slices.Equal(w.Blocks(), w.cluster.blocks)
	return blocks && t.Dialog.Muted == d.Muted && t.Pinned == d.Pinned &&
		t.Attributes[tidemark.TimerAttribute] == d.Preview.Attributes[tidemark.TimerAttribute]
}

// checkNoNeedlessWait checks that the next message of a timeline is applied at once if its dialog has come.
func (w *world) checkNoNeedlessWait(m *moment) {
	if len(m.frames) != 1 {
		return
	}
	for _, pushed := range m.frames[0].GetMessages().GetMessages() {
		if t := w.ledger.Timelines[pushed.Timeline]; t != nil && t.Probed && !t.Frozen() && !w.ledger.IsFeed(t.ID) {
			next := pushed.SeqId == t.Complete+1 && bytes.Equal(record.ChainDigest(t.Digest, pushed), pushed.Digest)
			w.require(!next, "needless wait: %s", describeTimeline(t.Timeline))
		}
	}
}

// checkHeadIsKept checks that the device notes the messages which a gateway has left out. At rest that seldom shows,
// because any later message or list tells of them too.
func (w *world) checkHeadIsKept(m *moment) {
	if len(m.frames) != 1 {
		return
	}
	head := m.frames[0].GetHead()
	if t := w.ledger.Timelines[head.GetTimeline()]; t != nil && !t.Left {
		w.require(t.Announced >= head.SeqId, "hole forgotten: %s, of %d", describeTimeline(t.Timeline), head.SeqId)
	}
}

// checkTimerStaysOn checks that only the app makes a new message last in a conversation with a timer.
func (w *world) checkTimerStaysOn(m *moment) {
	if op := m.in.Operation; op != nil && op.TimerSeconds != nil {
		w.lasting = append(w.lasting, op.ID)
	}
	for _, f := range m.out.Frames {
		r := f.GetAppend()
		if l := w.cluster.log(r.GetTimeline()); l != nil && l.timer != "" && w.cluster.epoch == 1 {
			off := r.TimerSeconds != nil && *r.TimerSeconds == 0
			w.require(!off || slices.Contains(w.lasting, r.MessageId), "timer off: %v", r)
		}
	}
}

// comeBack has the device act offline and miss much, and then take the frames one by one. The link may break on the
// way.
func (d *dice) comeBack() {
	d.disconnect()
	for i, id := range modelTimelines { // it draws no number, so that the seeds of TestRareScripts keep their scripts
		if t := d.ledger.Timelines[id]; t != nil && (d.ids+i)%2 == 0 {
			do := []string{"mark_read", "mark_read", "mark_main_read", "mark_unread", "clear"}[d.ids%5]
			d.do(input{Do: do, Timeline: id, Last: t.Complete})
		}
	}
	for range 5 + d.IntN(20) {
		if id, _ := d.somewhere(); d.IntN(3) == 0 && !d.cluster.upgrading && d.cluster.dialogs()[id] != nil {
			d.cluster.updateDialogs(&pb.DialogUpdate{Timeline: id, Muted: new(d.IntN(2) == 0)})
		}
		if d.elsewhere(); d.terms && d.IntN(4) == 0 {
			d.useTimers()
		}
	}
	for range 120 {
		switch n := d.IntN(60); {
		case !d.connected:
			d.connect()
		case n == 0:
			d.disconnect()
		case n == 1:
			d.submit(Append, modelTimelines[d.IntN(2)], d.newID(), 0)
		case n < 25 && len(d.requests) > 0:
			d.serve()
		case n < 38 && len(d.answers) > 0:
			d.answer()
		case len(d.news) > 0:
			d.deliver(0)
		}
	}
}
