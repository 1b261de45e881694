package stream

import (
	"slices"

	"tidemark/device/internal/ledger"
	pb "tidemark/rpc/tidemarkv1"
)

// A message is held until its dialog has come on this connection, so that no older mark or setting judges it. The
// inbox stops at such a message: it stores no content, and after a removal no pull would bring the message again.

// awaitsDialog reports whether the state of a timeline may be older than the connection.
func (s *Stream) awaitsDialog(id string) bool {
	switch t := s.ledger.Timelines[id]; {
	case s.link.HasState || !s.ledger.MayHaveDialog(id) || plantedStateLate():
		return false
	case t == nil || t.Left || t.Refused || t.JoinedMillis != 0:
		return true
	default:
		return !t.Probed || plantedWaitsForList()
	}
}

// hold reports whether the next entry of a timeline has to wait, and notes that for Release.
func (s *Stream) hold(t *ledger.Timeline, m *pb.Message) bool {
	id := t.ID
	if s.ledger.RefersToConversation(m) {
		id = m.GetSource().GetTimeline()
	} else if s.ledger.IsParticipation(m) {
		id = m.GetAttributes()["timeline"]
	}
	if !s.ledger.AwaitsSource(m) && (id == "" || !s.awaitsDialog(id)) {
		return false
	}
	if !slices.Contains(s.held, t) {
		s.held = append(s.held, t)
	}
	return true
}

// passAhead gives a conversation that has its dialog the message of an entry that waits in the inbox.
func (s *Stream) passAhead(entry *pb.Message) {
	id := entry.GetSource().GetTimeline()
	t := s.ledger.Timelines[id]
	if len(s.held) > 0 && t != nil && t.Probed && s.ledger.RefersToConversation(entry) && !entry.GetSource().GetGone() {
		s.take(s.ledger.Change(id), derivedOf(entry))
	}
}

// Release applies the held entries whose dialogs have come.
func (s *Stream) Release() {
	held := s.held
	s.held = nil
	for _, t := range held {
		s.Drain(t)
	}
}

// Holds reports whether a timeline is not pulled yet, because its entries would have to wait.
func (s *Stream) Holds(t *ledger.Timeline) bool {
	return slices.Contains(s.held, t) || s.awaitsDialog(t.ID) || (t.ID == s.ledger.Inbox() && !s.link.HasState)
}
