// Package marks tells the cluster what the device has stored, and what the user has read, cleared or hidden.
package marks

import (
	"slices"
	"time"

	"tidemark/device/internal/index"
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/link"
	"tidemark/device/internal/record"
	"tidemark/device/internal/stream"
	pb "tidemark/rpc/tidemarkv1"
)

// Marks moves the marks, and decides when they are sent.
type Marks struct {
	ledger *ledger.Ledger
	index  *index.Index
	link   *link.Link
	stream *stream.Stream

	// ackAt is when stored messages are acknowledged, or zero.
	ackAt time.Time
	reporting
}

// New returns the part on top of those that it calls.
func New(l *ledger.Ledger, x *index.Index, c *link.Link, s *stream.Stream) *Marks {
	return &Marks{ledger: l, index: x, link: c, stream: s}
}

// Begin begins a connection.
func (m *Marks) Begin() { m.ackAt, m.reporting = time.Time{}, reporting{} }

// toMark returns the timeline for a read mark, or nil if the mark would tell nothing. That must not count as a change:
// an app that marks after each one would never come to rest.
func (m *Marks) toMark(id string, seq uint64) *ledger.Timeline {
	t := m.ledger.Timelines[id]
	if t == nil || t.Unread == 0 && !t.MarkedUnread && t.PassesOnlyReactions(t.Read, min(seq, t.Reach())) {
		return nil
	}
	if t.Left && t.LeftAt > 0 { // the mark would leave with the user's next participation
		return nil
	}
	return m.ledger.Change(id)
}

// MarkRead marks everything as read up to a SeqId.
func (m *Marks) MarkRead(id string, seq uint64) {
	t := m.toMark(id, seq)
	if t == nil {
		return
	}
	acked := t.ReadAcked
	if t.CollapsedThreads {
		acked = t.Threads.Read
	}
	if read := min(seq, t.Reach()); t.MainOnly && read > max(acked, t.UnsentRead) {
		if t.UnreadReplies > 0 {
			m.link.ReportWithin(link.AwaitedDelay)
		}
		t.UnsentRead = read
		t.FreshRead = true
	}
	m.raiseRead(t, seq)
}

// MarkMainRead is MarkRead, but leaves the replies in collapsed threads unread.
func (m *Marks) MarkMainRead(id string, seq uint64) {
	if t := m.toMark(id, seq); t != nil {
		t.SeparateMarks()
		m.raiseRead(t, seq)
	}
}

// HoldsRead reports whether the user's marks wait for a sync. It tells if another device has moved them back. A mark
// that rises need not wait for a repeat of the sync, unless its own conversation has a join or a removal.
func (m *Marks) HoldsRead(t *ledger.Timeline) bool {
	_, ahead := m.link.Ahead[t.ID]
	return t.HasUnsentMarks() && m.link.AwaitsSync() && (!m.link.Paged || t.Rewound || ahead)
}

// readMarks returns the marks that the cluster lacks for everything and for the main line, or 0.
func (m *Marks) readMarks(t *ledger.Timeline) (all, main uint64) {
	switch {
	case t.Read <= max(t.ReadAcked, t.UnsentRead):
		return t.UnsentRead, 0
	case t.MainOnly:
		return t.UnsentRead, t.Read
	}
	return t.Read, 0
}

func (m *Marks) raiseRead(t *ledger.Timeline, seq uint64) {
	if min(seq, t.Reach()) > t.Read {
		if t.Unread > 0 || t.Stale {
			m.link.ReportWithin(link.AwaitedDelay)
		}
		t.Read, t.Uncounted = min(seq, t.Reach()), true
		t.FreshRead = true
		endReminder(t)
	}
}

// MarkUnread moves the user's read mark back to before a message.
func (m *Marks) MarkUnread(id string, seq uint64) {
	if t := m.ledger.Change(id); t != nil && seq <= t.Read {
		t.Read, t.Lowers = seq-1, seq <= t.ReadAcked
		t.ReadAcked, t.UnsentRead = min(t.ReadAcked, t.Read), min(t.UnsentRead, t.Read)
		t.Rewound = true
		t.Renew(record.Changes{UnreadFrom: seq})
		t.Uncounted = true
	}
}

// Clear raises the user's floor above the messages that a timeline has. waiting has the ids of those in the outbox.
func (m *Marks) Clear(id string, hide bool, waiting []string) {
	t := m.ledger.Change(id)
	if t == nil {
		return
	}
	floor := max(t.Complete, t.Newest.GetSeqId()) + 1
	if len(t.UnreadThreads) > 0 {
		floor = max(floor, t.UnreadThreads[0].Last+1)
	}
	t.ClearedIDs = waiting
	m.clearBefore(t, floor, hide)
}

// ClearArrived extends the last Clear to the messages that were waiting then, as they arrive. A floor cannot pass over
// another message, so the first one ends that. waiting has the ids of the messages that are still in the outbox.
func (m *Marks) ClearArrived(t *ledger.Timeline, waiting []string) {
	var last uint64
	arrived := slices.DeleteFunc(m.ledger.Read(t, record.Span(t.First(), t.Complete)), func(entry *pb.Message) bool {
		return !record.IsAloud(entry)
	})
	for len(arrived) > 0 && slices.Contains(t.ClearedIDs, arrived[0].GetMessageId()) &&
		t.Knows(record.Span(t.First(), arrived[0].GetSeqId())) {
		last, arrived = arrived[0].GetSeqId(), arrived[1:]
	}
	t.ClearedIDs = slices.DeleteFunc(waiting, func(id string) bool {
		return len(arrived) > 0 || !slices.Contains(t.ClearedIDs, id)
	})
	if last > 0 {
		m.clearBefore(t, last+1, t.HiddenAt >= t.Floor && len(arrived) == 0)
	}
}

func (m *Marks) clearBefore(t *ledger.Timeline, floor uint64, hide bool) {
	if floor > t.Floor || t.Dropped { // other devices may still have what this one has dropped
		t.Cleared = floor
		t.ClearedTo = floor
		endReminder(t)
		m.stream.RaiseFloor(t, floor)
	}
	if hide {
		t.HiddenAt = t.Floor
		t.Hiding = true
		t.Revived = 0
		endReminder(t) // an unsent one would leave after the hide, and outlast it
	}
}

// ClearsByUpdate reports whether a clear or a hide goes as an update of the dialog, which holds before and after a
// removal. An ack after one is refused, or without authentication gives the user a new dialog.
func (m *Marks) ClearsByUpdate(t *ledger.Timeline) bool {
	return (t.Cleared > 0 || t.Hiding) && (t.Left || (t.Role != "" && !t.Rewound))
}

// SendClear sends that update.
func (m *Marks) SendClear(t *ledger.Timeline) {
	update := &pb.DialogUpdate{FloorSeqId: t.Cleared}
	if t.Hiding {
		update.HideBeforeSeqId = t.HiddenAt
	}
	m.link.UpdateDialog(t, update, func(reason string) {
		t.Unackable = reason != ""
		switch denied := reason == "PERMISSION_DENIED"; {
		case t.Left:
			t.Unackable = denied && t.LeftAt == 0 // the user may only have lost a grant for a while
		case reason == "":
			m.marked(t.ID)
			if t.Hiding && t.Announced >= t.HiddenAt { // a message that has gone since may have ended the hide
				m.link.Resync()
			}
		case !denied:
			t.Doubt = max(t.Doubt, record.Suspected)
		}
		if t.Unackable {
			return
		}
		if update.GetFloorSeqId() >= t.Cleared {
			t.Cleared = 0
		}
		t.Hiding = t.Hiding && update.GetHideBeforeSeqId() < t.HiddenAt
	})
}

// endReminder follows a hide, or a rise of the read mark or the floor.
func endReminder(t *ledger.Timeline) {
	if t.MarkedUnread {
		t.Unsent.MarkedUnread = new(false)
	}
}

// takeHidden takes the floor of the hidden reader.
func (m *Marks) takeHidden(id string, floor uint64) {
	if t := m.ledger.Timelines[id]; t != nil && floor > t.HiddenAt {
		m.ledger.Change(id).HiddenAt = floor
	}
}

// TakeReceipt takes the user's own marks, and passes the receipt on to the app.
func (m *Marks) TakeReceipt(f *pb.GatewayFrame) {
	receipt := f.GetReceipt()
	switch receipt.GetReader() {
	case m.ledger.HiddenReader():
		m.takeHidden(receipt.GetTimeline(), receipt.GetFloorSeqId())
		return
	case m.ledger.Config.User:
		t := m.ledger.Change(receipt.GetTimeline())
		if t == nil {
			break
		}
		// It may be late, or the mark was moved back: the cursor tells.
		if read := receipt.GetReadSeqId(); read < t.ReadAcked || t.MovedBack && read > t.Read {
			t.Stale = true
			t.Overtaken = true
		}
		m.Take(t, receipt.GetReadSeqId(), receipt.GetFloorSeqId())
	}
	m.ledger.Emit(record.Event{Kind: record.News, Frame: f})
}

// Take takes marks of the user's cursor.
func (m *Marks) Take(t *ledger.Timeline, read, floor uint64) {
	if !t.Rewound {
		if t.ReadAcked = max(t.ReadAcked, read); read > t.Read {
			t.Read = read
			t.Uncounted = true
			t.Overtaken = true
		}
	}
	m.stream.RaiseFloor(t, floor)
}
