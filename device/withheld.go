package device

import (
	"time"

	pb "tidemark/rpc/tidemarkv1"
)

// The cluster withholds the content of an expired message while its removal is late. Such an entry extends the chain of
// digests, and is never stored or shown. The device treats it as expired whatever its own clock says, but only for a
// while: the content may return, and windows then fetch it.

// withheldPause is how long the device does not ask again for what was withheld.
const withheldPause = 10 * time.Second

// withholding is what a timeline keeps in memory of withheld entries.
type withholding struct {
	// last is the last message that this step has found withheld, or 0. millis is its server time, or a later one.
	last   uint64
	millis int64
	// until is the end of the pause by the cluster's clock, or 0.
	until int64
}

// isWithheld reports whether the store must not have an entry. It never keeps the content of an inbox entry for a
// conversation, so such an entry lacks nothing.
func (r *ledger) isWithheld(m *pb.Message) bool {
	return m.GetWithheld() != nil && !r.refersToConversation(m)
}

// noteWithheld takes the place of storing an entry, and reports false if it is to be stored all the same.
func (r *ledger) noteWithheld(t *timeline, m *pb.Message) bool {
	if !r.isWithheld(m) {
		return false
	}
	seq := m.GetSeqId()
	t.wanted = t.wanted.Without(Interval{seq, seq})
	t.withheld.until = r.clusterMillis(r.now) + withheldPause.Milliseconds()
	if m.GetSource() != nil { // it says nothing about the entries before it, and leaves a hole
		return true
	}
	if m.GetRevises() != nil {
		seq = m.GetRevises().GetSeqId()
	}
	if seq > t.withheld.last {
		t.withheld.last, t.withheld.millis = seq, millisOf(m.GetServerTime())
	}
	return m.GetRevises() == nil // a revision entry is stored without content anyway
}

// reviewWithheld drops what this step has found withheld, and ends the pause when it is time.
func (r *ledger) reviewWithheld(t *timeline) {
	w := &t.withheld
	if w.last > 0 {
		if t.Newest.GetSeqId() <= w.last {
			t.Newest = nil
		}
		r.dropExpired(t, w.last, w.millis)
		w.last = 0
	}
	switch {
	case r.hasPassed(w.until):
		w.until = 0
		r.change(t.ID) // windows ask again
	case w.until != 0:
		t.expiryDue = min(t.expiryDue, w.until)
	}
}

// acceptWithheld reports whether a failure is cured by accepting withheld messages, which later requests then do.
func (l *link) acceptWithheld(p *pb.Problem) bool {
	if p.GetTitle() != "WITHHELD" || !l.knowsWithheld || l.acceptsWithheld {
		return false
	}
	l.acceptsWithheld = true
	return true
}
