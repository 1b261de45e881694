package space

import (
	"slices"

	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// The inbox's references to conversations have no content. They serve only to find where a restored inbox differs, so
// the device keeps the newest ones, and a landmark now and then.
const (
	keptReferences = 1024
	landmarkEvery  = 4096
	// prunePage is how many entries one step looks at.
	prunePage = 256
	// Each hole makes the inbox's record longer, which every message writes. So holes are long and few.
	minHole, maxHoles = 16, 128
)

func (s *Space) pruneInbox() {
	inbox := s.ledger.Timelines[s.ledger.Inbox()]
	if len(inbox.Intervals) == 0 {
		return
	}
	first := max(inbox.Pruned, inbox.Intervals[0].First) + 1
	last := first + prunePage - 1
	if last > s.lastSpare(inbox) || s.Check(inbox) != nil {
		return
	}
	var holes record.Intervals
	spare := s.spare(inbox)
	for _, m := range s.ledger.Read(inbox, record.Span(first, last)) {
		if seq := m.GetSeqId(); s.ledger.RefersToConversation(m) && seq%landmarkEvery != 0 && spare.Has(seq) {
			holes = holes.With(record.Only(seq))
		}
	}
	for _, hole := range holes {
		if !inbox.Intervals.Has(hole.First-1) || hole.Last-hole.First+1 >= minHole && s.makeRoom(inbox) {
			s.drop(inbox, hole)
		}
	}
	s.ledger.Change(inbox.ID).Pruned = last
	s.ledger.WakeAt(s.ledger.Now)
}

// makeRoom reports whether the inbox may get another hole. It joins the two oldest that have no push between them.
func (s *Space) makeRoom(inbox *ledger.Timeline) bool {
	if len(inbox.Intervals) <= maxHoles {
		return true
	}
	isPush := func(m *pb.Message) bool { return !s.ledger.RefersToConversation(m) && !s.ledger.IsParticipation(m) }
	for _, i := range inbox.Intervals[1 : maxHoles/2] {
		if i.Last <= inbox.Pruned && i.Last-i.First < minHole && !slices.ContainsFunc(s.ledger.Read(inbox, i), isPush) {
			s.drop(inbox, i)
			return true
		}
	}
	return false
}
