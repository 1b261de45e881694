package device

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// The device drops expired entries by its own clock, but leaves the floor to the cluster. If the clock was wrong or the
// lifetime has grown, windows therefore fetch them again. Times in this file are the cluster's, in milliseconds.

const (
	never int64 = math.MaxInt64
	// clockSlack is the change of the clock's offset that is not worth a transaction.
	clockSlack = 500 * time.Millisecond
	// maxExpiryWait bounds the wait for an expiry, because timers stand still while a device sleeps.
	maxExpiryWait = time.Minute
)

// SetClockOffset stores the cluster's clock minus the device's, in one step. Messages expire by the corrected clock.
func (r *Replica) SetClockOffset(now time.Time, offset time.Duration) (Output, error) {
	return r.step(now, func() {
		if (offset - time.Duration(r.account.OffsetMillis)*time.Millisecond).Abs() <= clockSlack {
			return
		}
		r.account.OffsetMillis = offset.Milliseconds()
		r.storeAccount()
		r.expiryDue = 0
		for _, t := range r.timelines {
			t.expiryDue = 0
		}
	})
}

func (r *ledger) clusterMillis(now time.Time) int64 { return now.UnixMilli() + r.account.OffsetMillis }

// first returns the first SeqId that the app may see.
func (t *timeline) first() uint64 { return max(t.Floor, t.Expired+1) }

// endOf returns when an entry with a server time expires, or 0 without a lifetime.
func (t *timeline) endOf(millis int64) int64 {
	if lifetime := tidemark.LifetimeOf(t.Attributes); lifetime > 0 {
		return millis + lifetime.Milliseconds()
	}
	return 0
}

func (r *ledger) hasPassed(end int64) bool { return end != 0 && end <= r.clusterMillis(r.now) }

// hasExpired judges an entry of a timeline with a lifetime, and notes when to look again.
func (r *ledger) hasExpired(t *timeline, m *pb.Message) bool {
	end := t.endOf(millisOf(m.GetServerTime()))
	if !r.hasPassed(end) {
		t.expiryDue = min(t.expiryDue, end)
	}
	return r.hasPassed(end)
}

// reviewLifetimes drops what has expired, also if this step has brought it.
func (r *postbox) reviewLifetimes() {
	now, due := r.clusterMillis(r.now), slices.Collect(maps.Keys(r.touched))
	if now >= r.expiryDue {
		r.expiryDue = never
		for id, t := range r.timelines {
			if now >= t.expiryDue {
				due = append(due, id)
			} else {
				r.expiryDue = min(r.expiryDue, t.expiryDue)
			}
		}
	}
	slices.Sort(due)
	for _, id := range slices.Compact(due) {
		if t := r.timelines[id]; t != nil {
			r.reviewLifetime(t)
			r.expiryDue = min(r.expiryDue, t.expiryDue)
		}
	}
	for _, op := range slices.Clone(r.outbox) {
		switch end := r.endOfOperation(op); {
		case end == 0 || op.State == Sending:
		case r.hasPassed(end):
			r.remove(op)
		default:
			r.expiryDue = min(r.expiryDue, end)
		}
	}
	if r.expiryDue != never {
		r.wakeAt(r.now.Add(time.Duration(min(r.expiryDue-now, maxExpiryWait.Milliseconds())) * time.Millisecond))
	}
}

// endOfOperation returns when an operation leaves the outbox, or 0. An edit mostly repeats the text of its message, and
// goes with it. If the device does not see that message expire, it still knows that the message is older than the edit.
func (r *ledger) endOfOperation(op *Operation) int64 {
	t := r.timelines[op.Timeline]
	switch {
	case op.Kind != Edit || t.endOf(0) == 0:
		return op.ExpiresMillis
	case op.Target <= t.Expired:
		return t.endOf(t.ExpiredMillis)
	}
	return cmp.Or(op.ExpiresMillis, t.endOf(op.SinceMillis+r.account.OffsetMillis))
}

func (r *ledger) reviewLifetime(t *timeline) {
	t.expiryDue = never
	r.reviewWithheld(t)
	if t.Expired > 0 && t.withheld.until == 0 && !r.hasPassed(t.endOf(t.ExpiredMillis)) {
		r.change(t.ID)
		t.Expired, t.ExpiredMillis = 0, 0
		t.Stale, t.unseen = true, true
		t.fresh, t.asking = counts{}, counts{}
	}
	if t.endOf(0) == 0 {
		return
	}
	r.expireCopies(t)
	var last *pb.Message
	r.walk(t, 1, func(m *pb.Message) bool {
		if r.hasExpired(t, m) {
			last = m
		}
		return last == m
	})
	if t.Newest != nil && r.hasExpired(t, t.Newest) {
		if t.Newest.GetSeqId() > last.GetSeqId() {
			last = t.Newest
		}
		r.change(t.ID).Newest = nil
		t.setTally(tally{}) // what is unread is no newer
	}
	if last != nil {
		r.dropExpired(t, last.GetSeqId(), millisOf(last.GetServerTime()))
	}
}

// dropExpired drops the entries up to one with a server time.
func (r *ledger) dropExpired(t *timeline, last uint64, millis int64) {
	gone := Interval{1, last}
	r.drop(r.change(t.ID), gone)
	t.wanted = t.wanted.Without(gone)
	if gone.Last >= t.first() {
		r.emit(Event{Kind: Expired, Timeline: t.ID, From: t.first(), To: gone.Last})
		t.Expired, t.ExpiredMillis = last, millis
		t.uncounted = true
	}
}

// walk visits the stored entries from a SeqId on, until visit returns false. Mostly the first one does.
func (r *ledger) walk(t *timeline, from uint64, visit func(*pb.Message) bool) {
	n := uint64(1)
	for _, i := range t.Intervals {
		for first := max(from, i.First); first <= i.Last; first, n = first+n, min(2*n, copiesPage) {
			for _, m := range r.read(t, Interval{first, min(i.Last, first+n-1)}) {
				if !visit(m) {
					return
				}
			}
		}
	}
}

// noteCopy follows an inbox entry that is stored with the content of its source.
func (r *ledger) noteCopy(m *pb.Message) {
	if source := r.timelines[m.GetSource().GetTimeline()]; source != nil && !m.GetSource().GetGone() {
		source.copiesFrom = min(source.copiesFrom, m.GetSeqId())
		if source.endOf(0) != 0 {
			r.change(source.ID)
		}
	}
}

// expireCopies empties the inbox's copies of expired messages. The inbox has none of a conversation.
func (r *ledger) expireCopies(t *timeline) {
	inbox := r.timelines[r.inbox()]
	if inbox == nil || r.isConversation(t.ID) {
		return
	}
	r.walk(inbox, t.copiesFrom, func(m *pb.Message) bool {
		t.copiesFrom = m.GetSeqId()
		if m.GetSource().GetTimeline() != t.ID || m.GetSource().GetGone() {
			return true
		}
		if !r.hasExpired(t, m) {
			return false
		}
		emptied := proto.CloneOf(withContent(m, nil))
		emptied.Source.Gone = true
		r.put(r.change(inbox.ID), emptied)
		return true
	})
}
