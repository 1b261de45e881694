// Package expiry drops the entries and operations whose lifetime or timer has ended.
package expiry

import (
	"cmp"
	"math"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark/device/internal/index"
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/outbox"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// Expiry knows when the next lifetime or timer ends.
type Expiry struct {
	ledger *ledger.Ledger
	index  *index.Index
	outbox *outbox.Outbox

	// expiryDue is when an entry or an operation may expire, by the cluster's clock.
	expiryDue int64
}

// New returns the part on top of those that it calls.
func New(l *ledger.Ledger, x *index.Index, o *outbox.Outbox) *Expiry {
	return &Expiry{ledger: l, index: x, outbox: o}
}

// The device drops expired entries by its own clock, but leaves the floor to the cluster. If the clock was wrong or the
// lifetime has grown, windows therefore fetch them again. Times in this file are the cluster's, in milliseconds.

const (
	never int64 = math.MaxInt64
	// clockSlack is the change of the clock's offset that is not worth a transaction.
	clockSlack = 500 * time.Millisecond
	// maxExpiryWait bounds the wait for an expiry, because timers stand still while a device sleeps.
	maxExpiryWait = time.Minute
)

// hasExpired judges an entry of a timeline with a lifetime, and notes when to look again.
func (e *Expiry) hasExpired(t *ledger.Timeline, m *pb.Message) bool {
	end := t.EndOf(record.MillisOf(m.GetServerTime()))
	if !e.ledger.HasPassed(end) {
		t.ExpiryDue = min(t.ExpiryDue, end)
	}
	return e.ledger.HasPassed(end)
}

// Review drops what has expired, also if this step has brought it.
func (e *Expiry) Review() {
	now, due := e.ledger.ClusterMillis(e.ledger.Now), e.ledger.Touched()
	if now >= e.expiryDue {
		e.expiryDue = never
		for id, t := range e.ledger.Timelines {
			if now >= t.ExpiryDue {
				due = append(due, id)
			} else {
				e.expiryDue = min(e.expiryDue, t.ExpiryDue)
			}
		}
	}
	slices.Sort(due)
	for _, id := range slices.Compact(due) {
		if t := e.ledger.Timelines[id]; t != nil {
			e.reviewLifetime(t)
			e.reviewTimers(t)
			e.expiryDue = min(e.expiryDue, t.ExpiryDue)
		}
	}
	for _, op := range e.outbox.Operations() {
		switch end := e.endOfOperation(op); {
		case end == 0 || op.State == record.Sending:
		case e.ledger.HasPassed(end):
			e.outbox.Remove(op)
		default:
			e.expiryDue = min(e.expiryDue, end)
		}
	}
	if e.expiryDue != never {
		wait := time.Duration(min(e.expiryDue-now, maxExpiryWait.Milliseconds())) * time.Millisecond
		e.ledger.WakeAt(e.ledger.Now.Add(wait))
	}
}

// endOfOperation returns when an operation leaves the outbox, or 0. An edit mostly repeats the text of its message, and
// goes with it. If the device does not see that message expire, it still knows that the message is older than the edit.
func (e *Expiry) endOfOperation(op *record.Operation) int64 {
	t := e.ledger.Timelines[op.Timeline]
	switch {
	case op.Kind != record.Edit || t.EndOf(0) == 0:
		return op.ExpiresMillis
	case op.Target <= t.Expired:
		return record.Earlier(op.ExpiresMillis, t.EndOf(t.ExpiredMillis))
	}
	return cmp.Or(op.ExpiresMillis, t.EndOf(op.SinceMillis+e.ledger.Account.OffsetMillis))
}

func (e *Expiry) reviewLifetime(t *ledger.Timeline) {
	t.ExpiryDue = never
	e.reviewWithheld(t)
	if t.Expired > 0 && t.Withheld.Until == 0 && !e.ledger.HasPassed(t.EndOf(t.ExpiredMillis)) {
		e.ledger.Change(t.ID)
		t.Expired, t.ExpiredMillis = 0, 0
		t.Stale, t.Unseen = true, true
		t.Fresh, t.Asking = ledger.Counts{}, ledger.Counts{}
	}
	if t.EndOf(0) == 0 {
		return
	}
	e.expireCopies(t)
	var last *pb.Message
	e.ledger.Walk(t, 1, func(m *pb.Message) bool {
		if e.hasExpired(t, m) {
			last = m
		}
		return last == m
	})
	if t.Newest != nil && e.hasExpired(t, t.Newest) {
		if t.Newest.GetSeqId() > last.GetSeqId() {
			last = t.Newest
		}
		e.ledger.Change(t.ID).Newest = nil
		t.SetTally(record.Tally{}) // what is unread is no newer
	}
	if last != nil {
		e.dropExpired(t, last.GetSeqId(), record.MillisOf(last.GetServerTime()))
	}
}

// dropExpired drops the entries up to one with a server time.
func (e *Expiry) dropExpired(t *ledger.Timeline, last uint64, millis int64) {
	gone := record.Span(1, last)
	e.ledger.Drop(e.ledger.Change(t.ID), gone)
	t.Wanted = t.Wanted.Without(gone)
	if gone.Last >= t.First() {
		e.ledger.Emit(record.Event{Kind: record.Expired, Timeline: t.ID, From: t.First(), To: gone.Last})
		t.Expired, t.ExpiredMillis = last, millis
		t.Uncounted = true
	}
}

// expireCopies empties the inbox's copies of expired messages. The inbox has none of a conversation.
func (e *Expiry) expireCopies(t *ledger.Timeline) {
	inbox := e.ledger.Timelines[e.ledger.Inbox()]
	if inbox == nil || e.ledger.IsConversation(t.ID) {
		return
	}
	e.ledger.Walk(inbox, t.CopiesFrom, func(m *pb.Message) bool {
		t.CopiesFrom = m.GetSeqId()
		if m.GetSource().GetTimeline() != t.ID || m.GetSource().GetGone() {
			return true
		}
		if !e.hasExpired(t, m) {
			return false
		}
		emptied := proto.CloneOf(record.WithContent(m, nil))
		emptied.Source.Gone = true
		e.ledger.Put(e.ledger.Change(inbox.ID), emptied)
		return true
	})
}

// SetClockOffset stores the cluster's clock minus the device's.
func (e *Expiry) SetClockOffset(offset time.Duration) {
	if (offset - time.Duration(e.ledger.Account.OffsetMillis)*time.Millisecond).Abs() <= clockSlack {
		return
	}
	e.ledger.Account.OffsetMillis = offset.Milliseconds()
	e.ledger.StoreAccount()
	e.expiryDue = 0
	for _, t := range e.ledger.Timelines {
		t.ExpiryDue = 0
	}
}

// IsDue reports whether something may have expired by a time.
func (e *Expiry) IsDue(now time.Time) bool { return e.ledger.ClusterMillis(now) >= e.expiryDue }

// reviewWithheld drops what this step has found withheld, and ends the pause when it is time.
func (e *Expiry) reviewWithheld(t *ledger.Timeline) {
	w := &t.Withheld
	if w.Last > 0 {
		if t.Newest.GetSeqId() <= w.Last {
			t.Newest = nil
		}
		e.dropExpired(t, w.Last, w.Millis)
		w.Last = 0
	}
	switch {
	case e.ledger.HasPassed(w.Until):
		w.Until = 0
		e.ledger.Change(t.ID) // windows ask again
	case w.Until != 0:
		t.ExpiryDue = min(t.ExpiryDue, w.Until)
	}
}
