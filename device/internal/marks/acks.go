package marks

import (
	"slices"
	"time"

	"tidemark/device/internal/ledger"
	"tidemark/device/internal/link"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// ackDelay lets the acknowledgements of what was stored come together.
const ackDelay = 200 * time.Millisecond

// Hiding is the acknowledgement of the hidden reader. It takes turns with those of the read marks.
const Hiding = "hide"

// IsAckDue reports whether stored messages have waited long enough. The first call begins the wait.
func (m *Marks) IsAckDue() bool {
	if m.ackAt.IsZero() {
		m.ackAt = m.ledger.Now.Add(ackDelay)
	}
	if !m.ledger.IsDue(m.ackAt) {
		return false
	}
	m.ackAt = time.Time{}
	return true
}

// Ack tells the cluster what the device has stored, or what the user has read, cleared or hidden.
func (m *Marks) Ack(kind string, timelines []*ledger.Timeline) {
	request := &pb.AckRequest{Reader: m.ledger.Config.User, PartialSuccess: true}
	switch kind {
	case link.AckingStored:
		request.Reader = m.ledger.Reader()
	case Hiding:
		request.Reader = m.ledger.HiddenReader()
	default: // a request moves all its marks back, or none
		request.Rewind = timelines[0].Rewound
		timelines = slices.DeleteFunc(timelines, func(t *ledger.Timeline) bool { return t.Rewound != request.Rewind })
	}
	asked := ledger.AskedOf(timelines[:min(len(timelines), link.MaxAcks)])
	for _, t := range asked {
		request.Items = append(request.Items, m.ackItem(t.Timeline, kind))
	}
	turn := kind
	if kind == Hiding {
		turn = link.AckingRead
	}
	m.link.Ask(turn, &pb.DeviceFrame{Request: &pb.DeviceFrame_Ack{Ack: request}}, func(f *pb.GatewayFrame) {
		if f.GetAck() == nil && (kind != Hiding || link.MayPass(f.GetProblem())) {
			m.link.Pause(f.GetProblem())
			return
		}
		failed := link.ReasonsOf(f.GetAck().GetFailed())
		for i, t := range asked {
			if m.answered(kind, t, failed) {
				m.acked(t.Timeline, kind, request.GetItems()[i], request.GetRewind())
			}
		}
	})
}

// answered takes the cluster's verdict on a mark, and reports whether the timeline may count it as acknowledged.
func (m *Marks) answered(kind string, t ledger.Asked, failed map[string]string) bool {
	if kind != link.AckingStored && failed[t.ID] == "" {
		m.marked(t.ID)
	}
	if !t.Current() {
		return false
	}
	m.ledger.Change(t.ID)
	if reason, fails := failed[t.ID]; fails {
		t.Unackable = t.Unackable || reason != "TIMELINE_NOT_FOUND" // the verify tells whether that lasts
		if reason != "PERMISSION_DENIED" {
			t.Doubt = max(t.Doubt, record.Suspected)
		}
		return false
	}
	return !t.Unackable
}

// marked follows a mark of this device, of which the gateway tells nothing. It may have made a dialog, or ended a
// reminder. If it was refused before, the count is that of the cluster's older mark.
func (m *Marks) marked(id string) {
	t := m.ledger.Change(id)
	if t == nil || !m.ledger.MayHaveDialog(id) {
		return
	}
	t.Uncounted = true
	if !t.Dialog.Exists || t.Dialog.MarkedUnread && t.Unsent.MarkedUnread == nil {
		m.link.Resync()
	}
}

func (m *Marks) ackItem(t *ledger.Timeline, kind string) *pb.AckItem {
	item := &pb.AckItem{Timeline: t.ID}
	switch kind {
	case link.AckingStored:
		item.DeliveredSeqId = new(t.Complete)
	case Hiding:
		item.FloorSeqId = new(t.HiddenAt)
	default:
		if t.Rewound {
			item.ReadSeqId = new(t.Read)
			m.link.Attempt(t, record.Changes{UnreadFrom: t.Read + 1})
			break
		}
		all, main := m.readMarks(t)
		t.FreshRead = false
		item.MainReadSeqId = main
		if all > 0 {
			item.ReadSeqId = &all
		}
		if t.Cleared > 0 {
			item.FloorSeqId = new(t.Cleared)
		}
	}
	return item
}

// acked takes what the cluster has confirmed. The user may have moved the marks again meanwhile.
func (m *Marks) acked(t *ledger.Timeline, kind string, item *pb.AckItem, rewind bool) {
	switch kind {
	case link.AckingStored:
		t.Delivered = max(t.Delivered, min(item.GetDeliveredSeqId(), t.Complete))
	case Hiding:
		t.Hiding = t.Hiding && item.GetFloorSeqId() < t.HiddenAt
	default:
		m.ackedRead(t, item, rewind)
	}
}

func (m *Marks) ackedRead(t *ledger.Timeline, item *pb.AckItem, rewind bool) {
	read := item.GetReadSeqId()
	t.ReadAcked = max(t.ReadAcked, min(max(read, item.GetMainReadSeqId()), t.Read))
	if !rewind && read >= t.UnsentRead {
		t.UnsentRead = 0
	}
	if !rewind && t.CollapsedThreads {
		t.Threads.Read = max(t.Threads.Read, read)
	}
	if rewind {
		m.countRewind(t)
	}
	if rewind && read <= t.Read {
		t.Rewound = false
		t.MovedBack = true
		t.ReadAcked = read
	}
	if item.GetFloorSeqId() >= t.Cleared {
		t.Cleared = 0
	}
	passesReplies := t.Threads.Unread > 0 && max(read, item.GetFloorSeqId()) > 0
	if t.CollapsedThreads && (rewind || passesReplies) {
		m.link.Resync()
	}
}

// countRewind counts a confirmed rewind as the cluster does, or has a sync tell whether it has moved the mark. One too
// many would hide a later rewind of another device.
func (m *Marks) countRewind(t *ledger.Timeline) {
	if t.Lowers {
		t.Dialog.Rewinds++
	} else {
		m.link.Resync()
	}
	t.Lowers = false
}
