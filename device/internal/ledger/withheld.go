package ledger

import (
	"time"

	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// The cluster withholds the content of an expired message while its removal is late. Such an entry extends the chain of
// digests, and is never stored or shown. The device treats it as expired whatever its own clock says, but only for a
// while: the content may return, and windows then fetch it. A message with a timer says nothing about those before it,
// and is stored as a blank.

// withheldPause is how long the device does not ask again for what was withheld.
const withheldPause = 10 * time.Second

// Withholding is what a timeline keeps in memory of withheld entries.
type Withholding struct {
	// Last is the last message that this step has found withheld, or 0. Millis is its server time, or a later one.
	Last   uint64
	Millis int64
	// Until is the end of the pause by the cluster's clock, or 0.
	Until int64
}

// IsWithheld reports whether the store must not have an entry. It never keeps the content of an inbox entry for a
// conversation, so such an entry lacks nothing.
func (l *Ledger) IsWithheld(m *pb.Message) bool {
	return m.GetWithheld() != nil && m.GetExpiresAt() == nil && !l.RefersToConversation(m)
}

// noteWithheld takes the place of storing an entry, and reports false if it is to be stored all the same.
func (l *Ledger) noteWithheld(t *Timeline, m *pb.Message) bool {
	if m.GetWithheld() == nil || l.RefersToConversation(m) {
		return false
	}
	seq := m.GetSeqId()
	t.Wanted = t.Wanted.Without(record.Only(seq))
	t.Withheld.Until = l.ClusterMillis(l.Now) + withheldPause.Milliseconds()
	if !l.IsWithheld(m) {
		return false
	}
	if m.GetSource() != nil { // it says nothing about the entries before it, and leaves a hole
		return true
	}
	if m.GetRevises() != nil {
		seq = m.GetRevises().GetSeqId()
	}
	if seq > t.Withheld.Last {
		t.Withheld.Last, t.Withheld.Millis = seq, record.MillisOf(m.GetServerTime())
	}
	return m.GetRevises() == nil // a revision entry is stored without content anyway
}
