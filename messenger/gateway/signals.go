package gateway

import (
	"slices"

	"tidemark"
	"tidemark/internal/api/textstream"
	pb "tidemark/rpc/tidemarkv1"
)

// doubted counts what may have ended the user's right to signal. A new role shows only as a change of the dialogs.
func (s *session) doubted() uint64 { return s.changes() + s.dialogChanges.Load() }

// screenFor returns that of the open conversation whose permit can judge a signal, or nil. The caller holds mu.
func (s *session) screenFor(signal *pb.SignalRequest) *screen {
	if len(signal.GetTimelines()) != 1 {
		return nil
	}
	sub := s.subscriptions.find(tidemark.TimelineID(signal.GetTimelines()[0]))
	if sub == nil || !sub.timeline.HasDialogs() || !tidemark.Principal(s.user).Owns(signal.GetSender()) {
		return nil
	}
	return sub.screen
}

// passSignal deals with a signal that gets no answer, or reports false if a node must judge it.
func (s *session) passSignal(signal *pb.SignalRequest) bool {
	g := s.gateway
	s.mu.Lock()
	c := s.screenFor(signal)
	permitted := c != nil && c.signals && c.judgedAt == s.doubted() && !s.isHeld()
	waiting := len(s.in.waiting)
	s.mu.Unlock()
	// The leader must know who streams text, and a permit does not tell it.
	if !permitted || !g.attachment.heard.Load() || textstream.MayShow(signal) {
		return waiting >= maxRequests // it would be stale by its turn
	}
	if g.cluster.guard.judgeSignal(s.callContext(), signal) == nil {
		g.attachment.tellSignal(s, signal)
	}
	return true
}

// callSignal has a node judge a signal that gets no answer. A success renews the permit of its conversation.
func (s *session) callSignal(r *pb.DeviceFrame) {
	doubted := s.doubted()
	if s.answer(s.callContext(), r).content.GetProblem() != nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if c := s.screenFor(r.GetSignal()); c != nil {
		c.signals = true
		c.judgedAt = doubted
	}
}

// deliverSignal sends a signal to the sessions that have one of its timelines open, or follow it live. It leaves out
// the session with the id from, which may be 0.
func (g *Gateway) deliverSignal(signal *pb.SignalRequest, from uint64) {
	for _, timeline := range signal.GetTimelines() {
		followers := g.screens.of(timeline)
		g.hub.eachLive(tidemark.TimelineID(timeline), func(sub *subscription) {
			if !sub.background && (sub.screen == nil || !sub.screen.watched) {
				followers = append(followers, sub)
			}
		})
		if len(followers) == 0 {
			continue
		}
		news := signalFrame(tidemark.TimelineID(timeline), signal)
		for _, sub := range followers {
			if sub.session.id != from {
				g.attachment.filterSignal(sub, news)
			}
		}
	}
}

func (sub *subscription) offerSignal(f *frame) {
	s := sub.session
	s.mu.Lock()
	defer s.mu.Unlock()
	if !slices.Contains(s.subscriptions, sub) || !s.out.hasRoom() {
		return
	}
	if f = sub.newPartOf(f); f != nil {
		s.enqueue(f)
	}
}
