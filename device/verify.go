package device

import (
	"slices"

	pb "tidemark/rpc/tidemarkv1"
)

// verify compares a timeline with the cluster's, at distances from Complete that double. One request therefore
// locates a difference, at the price of fetching up to twice as much again. The timeline is frozen meanwhile.
func (r *Replica) verify(t *timeline) {
	// The last point cannot be equal. It has the cluster describe the timeline even if all others are trimmed.
	points := []*pb.VerifyPoint{{SeqId: t.Complete + 1, Digest: initialDigest(t.ID)}}
	if len(t.Intervals) > 0 {
		lowest := t.Intervals[0].First
		for back := uint64(0); points[0].GetSeqId() > lowest; back = max(1, 2*back) {
			if m := r.get(t, t.Complete-min(back, t.Complete-lowest)); m != nil {
				points = slices.Insert(points, 0, &pb.VerifyPoint{SeqId: m.GetSeqId(), Digest: m.GetDigest()})
			} else if r.failed != nil {
				return
			}
		}
	}
	had, complete, a := t.Announced, t.Complete, asked{t, t.turn}
	request := &pb.VerifyRequest{Timeline: t.ID, Points: points}
	r.ask(verifying, &pb.DeviceFrame{Request: &pb.DeviceFrame_Verify{Verify: request}}, func(f *pb.GatewayFrame) {
		switch p := f.GetProblem(); {
		case !a.current() || r.change(t.ID).Complete != complete: // the floor has risen: ask again
			return
		case p.GetTitle() == "PERMISSION_DENIED" && r.concludeRemoval(t):
			return
		case p.GetTitle() == "TIMELINE_NOT_FOUND":
			if t.Complete == 0 && t.Role != "" {
				r.emit(Event{Kind: Deleted, Timeline: t.ID})
			}
			if r.vanished(t, had); t.Role != "" {
				r.depart(t)
			}
		case p.GetTitle() == "MESSAGE_NOT_FOUND":
			r.raiseFloor(t, t.Complete+2)
		case f.GetVerify() == nil:
			t.refused = r.failedFor(t, p)
			return
		default:
			r.compare(t, f.GetVerify(), had)
		}
		t.Doubt = NoDoubt
		r.drain(t)
	})
}

// compare takes the answer to verify. had was Announced when the device asked.
func (r *Replica) compare(t *timeline, answer *pb.VerifyResponse, had uint64) {
	first, last := answer.GetTimeline().GetFirstSeqId(), answer.GetTimeline().GetLastSeqId()
	if t.FromNow {
		return
	}
	if differs := answer.GetDiffersAtSeqId(); differs > 0 && differs <= t.Complete || last < t.Complete {
		// What the device never had before its newest interval is not fetched now either.
		begin := t.Complete
		if newest, stored := t.Intervals.Find(t.Complete); stored {
			begin = newest.First - 1
		}
		to := min(max(answer.GetEqualToSeqId(), begin), last)
		r.stats.Differences++
		r.emit(Event{Kind: Diverged, Timeline: t.ID, From: t.Complete, To: to})
		// The cluster has forgotten the ids of what it has trimmed, and would take that twice.
		lost := r.ownMessages(t, max(answer.GetEqualToSeqId()+1, first))
		r.rewind(t, answer.GetEqualToSeqId(), to)
		r.rewindOutbox(t, answer.GetEqualToSeqId(), lost, "")
	}
	if t.Complete > 0 && !t.Intervals.Has(t.Complete) {
		t.Digest = nil // it was not compared
	}
	if t.Doubt == Restored { // the cluster's marks may be older, and the floor lower
		r.unpark(t, everything.Last)
		r.refetchRevised(t, t.Complete)
		t.dropPreview()
		t.hiddenAsked = false
		if !t.Hiding {
			t.HiddenAt = 0
		}
		t.Read, t.ReadAcked, t.Delivered = min(t.Read, t.Complete), 0, 0
		t.Floor, t.subscribed, t.unackable = min(t.Floor, max(1, first)), false, false
		t.Counted, t.uncounted, t.Stale = t.Complete, true, t.ID != r.inbox()
	}
	if t.Announced == had {
		r.unpark(t, everything.Last)
		t.Announced = t.Complete
	}
	t.Announced = max(t.Announced, last)
	r.raiseFloor(t, first)
}

// refetchRevised drops the messages whose content is that of a revision after a SeqId, which the cluster may not have.
func (r *ledger) refetchRevised(t *timeline, equal uint64) {
	if t.ID == r.inbox() {
		return
	}
	for _, m := range r.read(t, everything) {
		if one := (Interval{m.GetSeqId(), m.GetSeqId()}); m.GetSource() == nil && m.GetRevision().GetSeqId() > equal {
			r.drop(t, one)
			t.wanted = t.wanted.With(one)
		}
	}
}

// vanished handles a timeline that the cluster does not have.
func (r *postbox) vanished(t *timeline, had uint64) {
	if t.Complete > 0 {
		r.emit(Event{Kind: Deleted, Timeline: t.ID, From: t.Complete})
	}
	var lost []*pb.Message
	if t.Doubt == Restored { // it may as well have been deleted on purpose, so the user decides
		lost = r.ownMessages(t, 1)
	}
	announced := t.Announced
	t.Rewound = false
	t.Hiding = false
	t.HiddenAt = 0
	t.JoinedMillis = 0
	t.Attributes = nil
	r.rewind(t, 0, 0)
	r.rewindOutbox(t, 0, lost, "TIMELINE_NOT_FOUND")
	if t.Floor, t.Stale, t.Listed = 1, false, false; announced != had {
		t.Announced = announced
	}
}

// ownMessages returns what this device has appended from a SeqId on, as far as that is still what it says.
func (r *ledger) ownMessages(t *timeline, from uint64) []*pb.Message {
	return slices.DeleteFunc(r.read(t, Interval{from, everything.Last}), func(m *pb.Message) bool {
		return m.GetSource() != nil || m.GetRevises() != nil || m.GetRevision() != nil || m.GetSender() != r.reader()
	})
}

// rewind drops what is stored after equal, and has the stream of messages go on after to.
func (r *ledger) rewind(t *timeline, equal, to uint64) {
	r.drop(t, Interval{equal + 1, everything.Last})
	r.refetchRevised(t, equal)
	t.dropPreview()
	if t.Cleared > to+1 {
		t.Cleared = 0
	}
	if t.HiddenAt > to+1 {
		t.HiddenAt = 0
		t.Hiding = false
	}
	r.unpark(t, everything.Last)
	t.Complete, t.Announced, t.Counted, t.Digest = to, to, to, r.get(t, to).GetDigest()
	if to == 0 {
		t.Digest = initialDigest(t.ID)
	}
	t.Read, t.ReadAcked = min(t.Read, to), min(t.ReadAcked, to)
	t.Delivered, t.Consumed, t.Floor = min(t.Delivered, to), min(t.Consumed, to), min(t.Floor, to+1)
	t.wanted = t.wanted.Without(Interval{to + 1, everything.Last})
	t.uncounted, t.Stale, t.subscribed, t.unackable = true, t.ID != r.inbox(), false, false
}
