// Package repair compares a doubted timeline with the cluster's, and drops what differs.
package repair

import (
	"maps"
	"slices"

	"tidemark/device/internal/ledger"
	"tidemark/device/internal/link"
	"tidemark/device/internal/outbox"
	"tidemark/device/internal/record"
	"tidemark/device/internal/stream"
	pb "tidemark/rpc/tidemarkv1"
)

// Repairer owns the searches for differences.
type Repairer struct {
	ledger *ledger.Ledger
	link   *link.Link
	outbox *outbox.Outbox
	stream *stream.Stream

	// between has the entries among which the last verify of a timeline has found the first difference.
	between map[*ledger.Timeline]record.Interval
}

// New returns the part on top of those that it calls.
func New(l *ledger.Ledger, c *link.Link, o *outbox.Outbox, s *stream.Stream) *Repairer {
	return &Repairer{ledger: l, link: c, outbox: o, stream: s, between: map[*ledger.Timeline]record.Interval{}}
}

// maxBetween bounds the points that narrow a difference down. A request may have 1,024.
const maxBetween = 900

// points returns those of a verify: at distances from Complete that double, and then also between the two of those
// that have the first difference between them.
func (r *Repairer) points(t *ledger.Timeline) []*pb.VerifyPoint {
	// The last point cannot be equal. It has the cluster describe the timeline even if all others are trimmed.
	digests := map[uint64][]byte{t.Complete + 1: record.InitialDigest(t.ID)}
	if t.Complete > 0 && len(t.Digest) > 0 { // after a clear or a trim it may be all that is left to compare
		digests[t.Complete] = t.Digest
	}
	if len(t.Intervals) > 0 {
		lowest, highest := t.Intervals[0].First, t.Intervals[len(t.Intervals)-1].Last
		digests[highest] = r.ledger.Get(t, highest).GetDigest() // a view may have left out all after it
		for back, seq := uint64(0), t.Complete+1; seq > lowest; back = max(1, 2*back) {
			seq = t.Complete - min(back, t.Complete-lowest)
			if m := r.ledger.Get(t, seq); m != nil {
				digests[seq] = m.GetDigest()
			}
		}
	}
	if r.between[t].Last > 0 {
		between := r.ledger.Read(t, r.between[t])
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
func differs(t *ledger.Timeline, answer *pb.VerifyResponse) bool {
	at := answer.GetDiffersAtSeqId()
	return at > 0 && at <= t.Complete || answer.GetTimeline().GetLastSeqId() < t.Complete
}

// narrows reports whether another verify has to tell of some stored entries if they are the cluster's. The device
// repeats what the cluster has lost, and so needs the exact place.
func (r *Repairer) narrows(t *ledger.Timeline, answer *pb.VerifyResponse) bool {
	equal, first := answer.GetEqualToSeqId(), max(1, answer.GetTimeline().GetFirstSeqId())
	before := r.between[t]
	r.between[t] = record.Span(max(equal, first), answer.GetDiffersAtSeqId())
	open := func(i record.Interval) bool { return max(i.First, equal+1, first) < min(i.Last+1, r.between[t].Last) }
	if differs(t, answer) && r.between[t] != before && slices.ContainsFunc(t.Intervals, open) {
		return true
	}
	delete(r.between, t)
	return false
}

// Verify compares a timeline with the cluster's. One request finds whether there is a difference, and one more mostly
// finds where. The timeline is frozen meanwhile.
func (r *Repairer) Verify(t *ledger.Timeline) {
	had, complete, a := t.Announced, t.Complete, t.Asked()
	request := &pb.VerifyRequest{Timeline: t.ID, Points: r.points(t)}
	frame := &pb.DeviceFrame{Request: &pb.DeviceFrame_Verify{Verify: request}}
	r.link.Ask(link.Verifying, frame, func(f *pb.GatewayFrame) {
		answer, p := f.GetVerify(), f.GetProblem()
		switch title := p.GetTitle(); {
		case !a.Current() || r.ledger.Change(t.ID).Complete != complete: // the floor has risen: ask again
		case title == "PERMISSION_DENIED" && r.stream.ConcludeRemoval(t):
		case answer == nil && title != "TIMELINE_NOT_FOUND" && title != "MESSAGE_NOT_FOUND":
			t.Refused = r.link.FailedFor(t, p)
		case answer == nil || !r.narrows(t, answer):
			r.verified(t, answer, title == "TIMELINE_NOT_FOUND", had)
		}
	})
}

// verified ends a doubt. answer is nil if the timeline is absent, or if all of its points are trimmed.
func (r *Repairer) verified(t *ledger.Timeline, answer *pb.VerifyResponse, absent bool, had uint64) {
	if t.ID == r.ledger.Inbox() && t.Doubt == record.Restored {
		r.doubtByInbox(t, answer.GetEqualToSeqId())
	}
	switch {
	case absent:
		if r.stream.Vanished(t, had, t.Role != ""); t.Role != "" {
			r.stream.Depart(t)
		}
	case answer == nil:
		r.stream.RaiseFloor(t, t.Complete+2)
	default:
		if r.compare(t, answer, had); t.Doubt == record.Suspected {
			r.stream.RaiseFloor(t, t.NextFloor)
		}
	}
	t.NextFloor = 0
	if t.Doubt == record.Restored {
		r.ledger.Drop(t, record.Span(t.Complete+1, record.Everything.Last)) // no digest vouches for a page ahead
		r.outbox.RewindTags(t, answer.GetEqualToSeqId())
	}
	t.Doubt = record.NoDoubt
	t.LostAfterMillis = 0
	r.stream.Drain(t)
}

// compare takes the answer to verify. had was Announced when the device asked.
func (r *Repairer) compare(t *ledger.Timeline, answer *pb.VerifyResponse, had uint64) {
	first, last := answer.GetTimeline().GetFirstSeqId(), answer.GetTimeline().GetLastSeqId()
	if t.ID == r.ledger.Inbox() { // a restored cursor may be anywhere up to the end
		r.ledger.ReachInbox(last)
	}
	if t.FromNow {
		return
	}
	equal := answer.GetEqualToSeqId()
	if equal == 0 { // nothing vouches for what is trimmed
		r.outbox.KeepUnverified(t, max(1, first))
	}
	t.LostAfterMillis = 0
	if differs(t, answer) {
		// What the device never had before its newest interval is not fetched now either.
		begin := t.Complete
		if newest, stored := t.Intervals.Find(t.Complete); stored {
			begin = newest.First - 1
		}
		keepsSome := len(t.Intervals) > 0 && t.Intervals[0].First <= equal
		if keepsSome || len(t.Selections) > 0 && equal > 0 { // the gaps may now have revisions of what stays
			begin = equal
		}
		to := min(max(equal, begin), last)
		r.ledger.Stats.Differences++
		r.ledger.Emit(record.Event{Kind: record.Diverged, Timeline: t.ID, From: t.Complete, To: to})
		// The cluster has forgotten the ids of what it has trimmed, and would take that twice.
		lost := r.outbox.LostOperations(t, equal, first)
		r.stream.Rewind(t, equal, to)
		r.outbox.Rewind(t, equal)
		r.outbox.Repeat(t, lost, "")
	} else if t.Doubt == record.Restored { // a message may show a recall that is after Complete
		r.outbox.Repeat(t, r.outbox.LostOperations(t, t.Complete, first), "")
	}
	if t.Complete > 0 && !t.Intervals.Has(t.Complete) {
		t.Digest = nil // it was not compared
	}
	if t.Doubt == record.Restored { // the cluster's marks may be older, and the floor lower
		r.stream.Unpark(t, record.Everything.Last)
		r.stream.RefetchRevised(t, t.Complete)
		t.DropPreview()
		restoreFloor(t, equal, first)
		t.Read, t.ReadAcked, t.Delivered = min(t.Read, t.Complete), 0, 0
		t.Subscribed, t.Unackable = false, false
		t.Counted, t.Uncounted, t.Stale = t.Complete, true, t.ID != r.ledger.Inbox()
	}
	if t.Announced == had {
		r.stream.Unpark(t, record.Everything.Last)
		t.Announced = t.Complete
	}
	t.Announced = max(t.Announced, last)
	r.stream.RaiseFloor(t, first)
}

// Forget ends the search for a difference in a timeline.
func (r *Repairer) Forget(t *ledger.Timeline) { delete(r.between, t) }

// restoreFloor lowers the floor to the restored cluster's, and then repeats a Clear or a Hide. That needs the cleared
// messages to be the cluster's: the floor must not hide others that have got their SeqIds since.
func restoreFloor(t *ledger.Timeline, equal, first uint64) {
	t.Floor = min(t.Floor, max(1, first))
	if t.ClearedTo > 0 && t.ClearedTo <= equal+1 {
		t.Cleared = t.ClearedTo
		t.Floor = max(t.Floor, t.ClearedTo)
		t.Hiding = t.Hiding || t.HiddenAt == t.ClearedTo
	} else {
		t.ClearedTo = 0
	}
	if !t.Hiding {
		t.HiddenAt = 0
	}
}
