package device

import (
	"maps"
	"slices"

	pb "tidemark/rpc/tidemarkv1"
)

// maxBetween bounds the points that narrow a difference down. A request may have 1,024.
const maxBetween = 900

// points returns those of a verify: at distances from Complete that double, and then also between the two of those
// that have the first difference between them.
func (r *ledger) points(t *timeline) []*pb.VerifyPoint {
	// The last point cannot be equal. It has the cluster describe the timeline even if all others are trimmed.
	digests := map[uint64][]byte{t.Complete + 1: initialDigest(t.ID)}
	if t.Complete > 0 && len(t.Digest) > 0 { // after a clear or a trim it may be all that is left to compare
		digests[t.Complete] = t.Digest
	}
	if len(t.Intervals) > 0 {
		lowest, highest := t.Intervals[0].First, t.Intervals[len(t.Intervals)-1].Last
		digests[highest] = r.get(t, highest).GetDigest() // a view may have left out all after it
		for back, seq := uint64(0), t.Complete+1; seq > lowest; back = max(1, 2*back) {
			seq = t.Complete - min(back, t.Complete-lowest)
			if m := r.get(t, seq); m != nil {
				digests[seq] = m.GetDigest()
			}
		}
	}
	if t.between.Last > 0 {
		between := r.read(t, t.between)
		for i, m := range between {
			if i%(len(between)/maxBetween+1) == 0 || i == len(between)-1 {
				digests[m.GetSeqId()] = m.GetDigest()
			}
		}
	}
	var points []*pb.VerifyPoint
	for _, seq := range slices.Sorted(maps.Keys(digests)) {
		points = append(points, &pb.VerifyPoint{SeqId: seq, Digest: digests[seq]})
	}
	return points
}

// differs reports whether the cluster lacks something that the device has come past.
func (t *timeline) differs(answer *pb.VerifyResponse) bool {
	at := answer.GetDiffersAtSeqId()
	return at > 0 && at <= t.Complete || answer.GetTimeline().GetLastSeqId() < t.Complete
}

// narrows reports whether another verify has to tell of some stored entries if they are the cluster's. The device
// repeats what the cluster has lost, and so needs the exact place.
func (t *timeline) narrows(answer *pb.VerifyResponse) bool {
	equal, first := answer.GetEqualToSeqId(), max(1, answer.GetTimeline().GetFirstSeqId())
	before := t.between
	t.between = Interval{max(equal, first), answer.GetDiffersAtSeqId()}
	open := func(i Interval) bool { return max(i.First, equal+1, first) < min(i.Last+1, t.between.Last) }
	if t.differs(answer) && t.between != before && slices.ContainsFunc(t.Intervals, open) {
		return true
	}
	t.between = Interval{}
	return false
}

// verify compares a timeline with the cluster's. One request finds whether there is a difference, and one more mostly
// finds where. The timeline is frozen meanwhile.
func (r *Replica) verify(t *timeline) {
	had, complete, a := t.Announced, t.Complete, asked{t, t.turn}
	request := &pb.VerifyRequest{Timeline: t.ID, Points: r.points(t)}
	r.ask(verifying, &pb.DeviceFrame{Request: &pb.DeviceFrame_Verify{Verify: request}}, func(f *pb.GatewayFrame) {
		answer, p := f.GetVerify(), f.GetProblem()
		switch title := p.GetTitle(); {
		case !a.current() || r.change(t.ID).Complete != complete: // the floor has risen: ask again
		case title == "PERMISSION_DENIED" && r.concludeRemoval(t):
		case answer == nil && title != "TIMELINE_NOT_FOUND" && title != "MESSAGE_NOT_FOUND":
			t.refused = r.failedFor(t, p)
		case answer == nil || !t.narrows(answer):
			r.verified(t, answer, title == "TIMELINE_NOT_FOUND", had)
		}
	})
}

// verified ends a doubt. answer is nil if the timeline is absent, or if all of its points are trimmed.
func (r *Replica) verified(t *timeline, answer *pb.VerifyResponse, absent bool, had uint64) {
	if t.ID == r.inbox() && t.Doubt == Restored {
		kept, lost := t.Complete, absent || answer != nil && t.differs(answer)
		if lost {
			kept = t.keptOf(answer)
		}
		r.doubtByInbox(t, answer.GetEqualToSeqId(), kept, lost)
	}
	switch {
	case absent:
		if t.Complete == 0 && t.Role != "" {
			r.emit(Event{Kind: Deleted, Timeline: t.ID})
		}
		if r.vanished(t, had); t.Role != "" {
			r.depart(t)
		}
	case answer == nil:
		r.raiseFloor(t, t.Complete+2)
	default:
		r.compare(t, answer, had)
	}
	if t.Doubt == Restored {
		r.rewindTags(t, answer.GetEqualToSeqId())
	}
	t.Doubt = NoDoubt
	t.LostAfterMillis = 0
	r.drain(t)
}

// compare takes the answer to verify. had was Announced when the device asked.
func (r *Replica) compare(t *timeline, answer *pb.VerifyResponse, had uint64) {
	first, last := answer.GetTimeline().GetFirstSeqId(), answer.GetTimeline().GetLastSeqId()
	if t.FromNow {
		return
	}
	equal := answer.GetEqualToSeqId()
	if equal == 0 { // nothing vouches for what is trimmed
		r.keepUnverified(t, max(1, first))
	}
	t.LostAfterMillis = 0
	if t.differs(answer) {
		// What the device never had before its newest interval is not fetched now either.
		begin := t.Complete
		if newest, stored := t.Intervals.Find(t.Complete); stored {
			begin = newest.First - 1
		}
		if len(t.Selections) > 0 && equal > 0 { // the gaps may now have revisions of what stays
			begin = equal
		}
		to := min(max(equal, begin), last)
		r.stats.Differences++
		r.emit(Event{Kind: Diverged, Timeline: t.ID, From: t.Complete, To: to})
		// The cluster has forgotten the ids of what it has trimmed, and would take that twice.
		lost := r.lostOperations(t, equal, first)
		r.rewind(t, equal, to)
		r.rewindOutbox(t, equal)
		r.repeat(t, lost, "")
	} else if t.Doubt == Restored { // a message may show a recall that is after Complete
		r.repeat(t, r.lostOperations(t, t.Complete, first), "")
	}
	if t.Complete > 0 && !t.Intervals.Has(t.Complete) {
		t.Digest = nil // it was not compared
	}
	if t.Doubt == Restored { // the cluster's marks may be older, and the floor lower
		r.unpark(t, everything.Last)
		r.refetchRevised(t, t.Complete)
		t.dropPreview()
		t.restoreFloor(equal, first)
		t.Read, t.ReadAcked, t.Delivered = min(t.Read, t.Complete), 0, 0
		t.subscribed, t.unackable = false, false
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
	var lost []Operation
	if t.Left {
		r.keepUnverified(t, t.Complete+1)
	} else if t.Doubt == Restored { // it may as well have been deleted on purpose, so the user decides
		lost = slices.DeleteFunc(r.lostOperations(t, 0, 1), func(op Operation) bool { return op.Kind != Append })
	}
	announced := t.Announced
	t.Rewound = false
	t.Hiding = false
	t.HiddenAt = 0
	t.JoinedMillis = 0
	t.Attributes = nil
	t.ClearedTo = 0
	r.rewind(t, 0, 0)
	r.rewindOutbox(t, 0)
	r.repeat(t, lost, "TIMELINE_NOT_FOUND")
	if t.Floor, t.Stale, t.Listed = 1, false, false; announced != had {
		t.Announced = announced
	}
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
