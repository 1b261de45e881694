package gateway

import (
	"maps"
	"slices"
	"strings"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// opening collects the receipts of a conversation from before its marks are read until the device has them. Each mark
// is then in the read, or in the opening, or comes later. Gateway.mu guards it.
type opening struct {
	timeline string
	// breaks is that of the attachment at the beginning.
	breaks   uint64
	byReader map[string]*pb.Receipt
}

// beginOpening returns nil if the gateway cannot watch the timeline. endOpening must follow.
func (g *Gateway) beginOpening(timeline string) *opening {
	if tidemark.TimelineID(timeline).Validate("timeline") != nil || !g.mayWatchMore(1) ||
		strings.HasPrefix(timeline, tidemark.PresencePrefix) {
		return nil
	}
	o := &opening{timeline: timeline, breaks: g.attachment.breaks.Load(), byReader: map[string]*pb.Receipt{}}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.openings[timeline] = append(g.openings[timeline], o)
	g.attachment.watches.add(timeline, 1)
	return o
}

// endOpening sends what was collected, if the session has the conversation open. o may be nil.
func (g *Gateway) endOpening(o *opening, s *session) {
	if o == nil {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	others := slices.DeleteFunc(g.openings[o.timeline], func(other *opening) bool { return other == o })
	if g.openings[o.timeline] = others; len(others) == 0 {
		delete(g.openings, o.timeline)
	}
	g.attachment.watches.add(o.timeline, -1)
	if sub := s.subscriptionTo(tidemark.TimelineID(o.timeline)); sub != nil && sub.screen != nil {
		s.mu.Lock()
		sub.screen.answered = true
		s.mu.Unlock()
		g.audiences.hear(o.timeline, o.byReader)
		for receipts := range slices.Chunk(slices.Collect(maps.Values(o.byReader)), frameReceipts) {
			sub.offerReceipts(receiptsFrame(receipts))
		}
	}
}

// keepNewer adds a receipt unless its reader has a newer one.
func keepNewer(byReader map[string]*pb.Receipt, receipt *pb.Receipt) {
	if receipt.GetLogIndex() >= byReader[receipt.GetReader()].GetLogIndex() {
		byReader[receipt.GetReader()] = receipt
	}
}

// staleScreens returns the open conversations that lack marks, or have read them before a stream to the leader broke.
// That leader may have taken its last receipts along. The caller holds mu.
func (s *session) staleScreens() (stale []*subscription) {
	for _, sub := range s.subscriptions {
		c := sub.screen
		if c != nil && c.watched && c.receipts && (c.lacksMarks || c.breaks != s.gateway.attachment.breaks.Load()) {
			stale = append(stale, sub)
		}
	}
	return stale
}

// refreshScreens sends the marks of the stale screens as receipts, or has them counted. Only the worker calls it.
func (s *session) refreshScreens() error {
	s.mu.Lock()
	var stale []*subscription
	for _, sub := range s.staleScreens() {
		if sub.screen.counts == nil {
			stale = append(stale, sub)
			continue
		}
		sub.screen.breaks = s.gateway.attachment.breaks.Load()
		sub.screen.lacksMarks = false
		s.gateway.audiences.doubt(string(sub.timeline))
	}
	s.mu.Unlock()
	for _, sub := range stale {
		if err := s.refresh(sub); err != nil {
			return err
		}
	}
	return nil
}

func (s *session) refresh(sub *subscription) error {
	g, call := s.gateway, marksCall(string(sub.timeline), nil)
	o := g.beginOpening(string(sub.timeline))
	if o == nil {
		return tidemark.ErrOverloaded
	}
	defer g.endOpening(o, s)
	err := g.cluster.Invoke(s.callContext(), call.Method, call.Request, call.Reply)
	if err != nil && !isFinal(g.door.Problem(err)) {
		return err
	}
	page := call.Reply.(*pb.ListCursorsResponse)
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, mark := range marksOf(page) {
		mark.Timeline = o.timeline
		if tidemark.UserOf(mark.GetReader()) != s.user { // the user's own come with its dialogs
			keepNewer(o.byReader, mark)
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	sub.screen.breaks = o.breaks
	sub.screen.lacksMarks = false
	return nil
}
