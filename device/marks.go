package device

import (
	"slices"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// hiddenDevice names the reader whose floor says up to where the user has hidden a conversation. As a cursor it
// reaches the other devices by a receipt, needs no grant of its own, and goes with the participation.
const hiddenDevice = "tidemark.hidden"

// hiding is the acknowledgement of that reader. It takes turns with those of the read marks.
const hiding = "hide"

func (r *ledger) hiddenReader() string { return r.config.User + "#" + hiddenDevice }

// MarkUnread moves the user's read mark back to before a message, on all devices, in one step.
func (r *Replica) MarkUnread(now time.Time, id string, seq uint64) (Output, error) {
	if seq == 0 {
		return Output{}, tidemark.Invalid("seq", "must be the SeqId of the first message that is unread again")
	}
	return r.step(now, func() {
		if t := r.change(id); t != nil && seq <= t.Read {
			t.Read = seq - 1
			t.ReadAcked = min(t.ReadAcked, t.Read)
			t.Rewound = true
			t.uncounted = true
		}
	})
}

// Clear takes the messages that a timeline has so far away from the user, on all devices, in one step.
func (r *Replica) Clear(now time.Time, id string) (Output, error) { return r.clear(now, id, false) }

// Hide is Clear, and also takes the timeline out of the list on all devices until its next message: "delete for me".
func (r *Replica) Hide(now time.Time, id string) (Output, error) { return r.clear(now, id, true) }

func (r *Replica) clear(now time.Time, id string, hide bool) (Output, error) {
	if r.isFeed(id) {
		return Output{}, tidemark.Invalid("timeline", "must not be one that the device always follows")
	}
	return r.step(now, func() {
		t := r.change(id)
		if t == nil {
			return
		}
		if floor := max(t.Complete, t.Newest.GetSeqId()) + 1; floor > t.Floor {
			t.Cleared = floor
			t.ClearedTo = floor
			t.endReminder()
			r.raiseFloor(t, floor)
		}
		if hide {
			t.HiddenAt = t.Floor
			t.Hiding = true
		}
	})
}

// hasUnsentMarks reports whether the cluster's count is not the user's yet.
func (t *timeline) hasUnsentMarks() bool {
	return !t.unackable && (t.Read > t.ReadAcked || t.Rewound || t.Cleared > 0)
}

func (r *ledger) takeHidden(id string, floor uint64) {
	if t := r.timelines[id]; t != nil && floor > t.HiddenAt {
		r.change(id).HiddenAt = floor
	}
}

func (r *Replica) takeReceipt(f *pb.GatewayFrame) {
	receipt := f.GetReceipt()
	switch receipt.GetReader() {
	case r.hiddenReader():
		r.takeHidden(receipt.GetTimeline(), receipt.GetFloorSeqId())
		return
	case r.config.User:
		t := r.change(receipt.GetTimeline())
		if t == nil {
			r.link.doubtCursors() // the user has joined
			break
		}
		// It may be late, or the mark was moved back: the cursor tells.
		if read := receipt.GetReadSeqId(); read < t.ReadAcked || t.movedBack && read > t.Read {
			t.Stale = true
			t.overtaken = true
		}
		r.takeMarks(t, receipt.GetReadSeqId(), receipt.GetFloorSeqId())
	}
	r.emit(Event{Kind: News, Frame: f})
}

// takeMarks takes marks of the user's cursor.
func (r *Replica) takeMarks(t *timeline, read, floor uint64) {
	if !t.Rewound {
		if t.ReadAcked = max(t.ReadAcked, read); read > t.Read {
			t.Read = read
			t.uncounted = true
			t.overtaken = true
		}
	}
	r.raiseFloor(t, floor)
}

// ack tells the cluster what the device has stored, or what the user has read, cleared or hidden.
func (r *Replica) ack(kind string, timelines []*timeline) {
	request := &pb.AckRequest{Reader: r.config.User, PartialSuccess: true}
	switch kind {
	case ackingStored:
		request.Reader = r.reader()
	case hiding:
		request.Reader = r.hiddenReader()
	default: // a request moves all its marks back, or none
		request.Rewind = timelines[0].Rewound
		timelines = slices.DeleteFunc(timelines, func(t *timeline) bool { return t.Rewound != request.Rewind })
	}
	asked := askedOf(timelines[:min(len(timelines), maxAcks)])
	for _, t := range asked {
		request.Items = append(request.Items, t.ackItem(kind))
	}
	turn := kind
	if kind == hiding {
		turn = ackingRead
	}
	r.ask(turn, &pb.DeviceFrame{Request: &pb.DeviceFrame_Ack{Ack: request}}, func(f *pb.GatewayFrame) {
		if f.GetAck() == nil && (kind != hiding || mayPass(f.GetProblem())) {
			r.pause(f.GetProblem())
			return
		}
		failed := reasonsOf(f.GetAck().GetFailed())
		for i, t := range asked {
			if kind != ackingStored && r.link.dialogs && failed[t.ID] == "" {
				r.marked(t.ID)
			}
			if !t.current() {
				continue
			}
			r.change(t.ID)
			if reason, fails := failed[t.ID]; fails {
				t.unackable = t.unackable || reason != "TIMELINE_NOT_FOUND" // the verify tells whether that lasts
				if reason != "PERMISSION_DENIED" {
					t.Doubt = max(t.Doubt, Suspected)
				}
			} else if !t.unackable {
				t.acked(kind, request.GetItems()[i], request.GetRewind())
			}
		}
	})
}

func reasonsOf(failed []*pb.TimelineError) map[string]string {
	reasons := map[string]string{}
	for _, item := range failed {
		reasons[item.GetTimeline()] = item.GetError().GetReason()
	}
	return reasons
}

// marked follows a mark of this device, of which the gateway tells nothing. It may have made a dialog, or ended a
// reminder. If it was refused before, the count is that of the cluster's older mark.
func (r *Replica) marked(id string) {
	t := r.change(id)
	if t == nil || !r.mayHaveDialog(id) {
		return
	}
	t.uncounted = true
	if !t.Dialog.Exists || t.Dialog.MarkedUnread && t.Unsent.MarkedUnread == nil {
		r.resync()
	}
}

func (t *timeline) ackItem(kind string) *pb.AckItem {
	item := &pb.AckItem{Timeline: t.ID}
	switch kind {
	case ackingStored:
		item.DeliveredSeqId = new(t.Complete)
	case hiding:
		item.FloorSeqId = new(t.HiddenAt)
	default:
		if t.Rewound || t.Read > t.ReadAcked {
			item.ReadSeqId = new(t.Read)
		}
		if !t.Rewound && t.Cleared > 0 {
			item.FloorSeqId = new(t.Cleared)
		}
	}
	return item
}

// acked takes what the cluster has confirmed. The user may have moved the marks again meanwhile.
func (t *timeline) acked(kind string, item *pb.AckItem, rewind bool) {
	switch kind {
	case ackingStored:
		t.Delivered = max(t.Delivered, min(item.GetDeliveredSeqId(), t.Complete))
	case hiding:
		t.Hiding = t.Hiding && item.GetFloorSeqId() < t.HiddenAt
	default:
		t.ReadAcked = max(t.ReadAcked, min(item.GetReadSeqId(), t.Read))
		if rewind && item.GetReadSeqId() <= t.Read {
			t.Rewound = false
			t.movedBack = true
			t.ReadAcked = item.GetReadSeqId()
		}
		if item.GetFloorSeqId() >= t.Cleared {
			t.Cleared = 0
		}
	}
}
