package gateway

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
)

// maxReceipts bounds the timelines whose cursors one session watches. They are those on its screen.
const maxReceipts = 32

// watched is a timeline whose cursors sessions watch, or one that stands for the presence of a user.
type watched struct {
	sessions map[*session]struct{}
	// presence is the last that the leader has said, or nil.
	presence *frame
}

// watch replaces what the session watches by what its user may read of the wish. After an error nothing has changed.
func (s *session) watch(wish *pb.Watch) error {
	g := s.gateway
	if len(wish.GetReceipts()) > maxReceipts {
		return tidemark.Invalid("receipts", "has %d timelines; limit is %d", len(wish.GetReceipts()), maxReceipts)
	}
	changes := s.changes()
	allowed, err := g.mayWatch(s.token, wish)
	if err != nil {
		return err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if err := g.replaceWatches(s, allowed); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.wish.Store(wish); s.missedChange(changes) {
		s.doubts.watches = true
		s.startChecker()
	}
	return nil
}

// watchAgain judges the session's wish after a change of access, and removes what is queued for lost watches.
func (s *session) watchAgain(token string) error {
	g, wish := s.gateway, s.wish.Load()
	allowed, err := g.mayWatch(token, wish)
	if err != nil {
		return err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if s.wish.Load() != wish { // the device has replaced it, and that was judged by itself
		return nil
	}
	before := s.watches
	if err := g.replaceWatches(s, allowed); err != nil {
		return err
	}
	isLost := func(f *frame) bool {
		return slices.Contains(before, f.watched()) && !slices.Contains(allowed, f.watched())
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.queue = slices.DeleteFunc(s.queue, isLost)
	maps.DeleteFunc(s.presence, func(_ string, f *frame) bool { return isLost(f) })
	return nil
}

// mayWatch returns the timelines of a wish that the holder of a token may read, sorted.
func (g *Gateway) mayWatch(token string, wish *pb.Watch) ([]string, error) {
	var allowed []string
	if len(wish.GetPresence()) > 0 {
		known, err := g.cluster.presence(g.ctx, token, wish.GetPresence())
		if err != nil {
			return nil, err
		}
		for _, presence := range known.GetUsers() {
			allowed = append(allowed, tidemark.PresencePrefix+presence.GetUser())
		}
	}
	for _, timeline := range wish.GetReceipts() {
		err := tidemark.TimelineID(timeline).Validate("receipts")
		if strings.HasPrefix(timeline, tidemark.PresencePrefix) {
			err = tidemark.Invalid("receipts", "must not begin with %s", tidemark.PresencePrefix)
		}
		var d client.Decision
		if err == nil {
			d, err = g.may(g.ctx, token, tidemark.VerbRead, tidemark.TimelineID(timeline))
		}
		if err != nil && !isRefusal(err) {
			return nil, err
		}
		if err == nil && (d.Verbs.Has(tidemark.VerbRead) || !d.PrivateReadMarks) {
			allowed = append(allowed, timeline)
		}
	}
	slices.Sort(allowed)
	return slices.Compact(allowed), nil
}

// replaceWatches is setWatches within the gateway's limit, for a session that is still open.
func (g *Gateway) replaceWatches(s *session, allowed []string) error {
	if added := len(allowed) - len(s.watches); added > 0 && len(g.watched)+added > tidemark.MaxGatewayWatches {
		return fmt.Errorf("%w: the sessions of this gateway watch too much", tidemark.ErrOverloaded)
	}
	if _, open := g.sessions[s]; open {
		g.setWatches(s, allowed)
	}
	return nil
}

// setWatches is called with mu held. The timelines are sorted.
func (g *Gateway) setWatches(s *session, timelines []string) {
	for _, timeline := range s.watches {
		if _, stays := slices.BinarySearch(timelines, timeline); stays {
			continue
		}
		w := g.watched[timeline]
		if delete(w.sessions, s); len(w.sessions) == 0 {
			delete(g.watched, timeline)
			g.attachment.tellWatch(timeline, true)
		}
	}
	for _, timeline := range timelines {
		w := g.watched[timeline]
		if w == nil {
			w = &watched{sessions: map[*session]struct{}{}}
			g.watched[timeline] = w
			g.attachment.tellWatch(timeline, false)
		}
		if _, had := w.sessions[s]; !had && w.presence != nil {
			s.offerPresence(w.presence)
		}
		w.sessions[s] = struct{}{}
	}
	s.watches = timelines
}

// passPresence and passReceipt are called with mu held.
func (g *Gateway) passPresence(presence *pb.Presence) {
	w := g.watched[tidemark.PresencePrefix+presence.GetUser()]
	if w == nil || w.presence != nil && w.presence.content.GetPresence().GetDevices() == presence.GetDevices() {
		return
	}
	w.presence = newFrame(&pb.GatewayFrame{Content: &pb.GatewayFrame_Presence{Presence: presence}})
	for s := range w.sessions {
		s.offerPresence(w.presence)
	}
}

func (g *Gateway) passReceipt(receipt *pb.Receipt) {
	f := newFrame(&pb.GatewayFrame{Content: &pb.GatewayFrame_Receipt{Receipt: receipt}})
	var watching map[*session]struct{}
	if w := g.watched[receipt.GetTimeline()]; w != nil {
		watching = w.sessions
	}
	for s := range watching {
		s.sendIfRoom(f)
	}
	for _, s := range g.users[tidemark.UserOf(receipt.GetReader())] {
		// What others acknowledge for a user may be in a timeline that the user must not know of.
		if _, told := watching[s]; !told && !s.isReader(receipt.GetReader()) &&
			(receipt.GetByReader() || s.subscriptionTo(tidemark.TimelineID(receipt.GetTimeline())) != nil) {
			s.sendIfRoom(f)
		}
	}
}

// isReader reports whether a reader of the session's user is its device.
func (s *session) isReader(reader string) bool {
	_, device, _ := strings.Cut(reader, "#")
	return device == s.device
}

// offerPresence queues a frame. If there is no room, only the newest one about each user is kept.
func (s *session) offerPresence(f *frame) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.hasRoom() && s.presence == nil {
		s.enqueue(f)
		return
	}
	if s.presence == nil {
		s.presence = map[string]*frame{}
	}
	s.presence[f.content.GetPresence().GetUser()] = f
}
