package gateway

import (
	"fmt"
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
	// sessions get each receipt at once, and merging get those that were gathered during a tick.
	sessions, merging map[*session]struct{}
	// presence is the last that the leader has said, or nil.
	presence *presence
}

// has reports whether a session watches. w may be nil.
func (w *watched) has(s *session) bool {
	if w == nil {
		return false
	}
	_, single := w.sessions[s]
	_, merging := w.merging[s]
	return single || merging
}

func (w *watched) add(s *session, merges bool) {
	into, other := &w.sessions, w.merging
	if merges {
		into, other = &w.merging, w.sessions
	}
	if *into == nil {
		*into = map[*session]struct{}{}
	}
	(*into)[s] = struct{}{}
	delete(other, s)
}

// watch replaces what the session watches by what its user may read of the wish. After an error nothing has changed.
func (s *session) watch(wish *pb.Watch) error {
	g := s.gateway
	if len(wish.GetReceipts()) > maxReceipts {
		return tidemark.Invalid("receipts", "has %d timelines; limit is %d", len(wish.GetReceipts()), maxReceipts)
	}
	changes := s.changes()
	allowed, err := g.mayWatch(s.credentials.currentToken(), wish)
	if err != nil {
		return err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	before := s.watches
	if err := g.replaceWatches(s, allowed, wish.GetMergeReceipts()); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.repeatCounts(before, allowed)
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
	if err := g.replaceWatches(s, allowed, wish.GetMergeReceipts()); err != nil {
		return err
	}
	isLost := func(f *frame) bool {
		return slices.Contains(before, f.watched()) && !slices.Contains(allowed, f.watched())
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.out.remove(isLost)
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
		if err == nil && g.showsReceipts(&d) {
			allowed = append(allowed, timeline)
		}
	}
	slices.Sort(allowed)
	return slices.Compact(allowed), nil
}

// mayWatchMore keeps watches and open conversations together below what makes the leader end the attachment.
func (g *Gateway) mayWatchMore(timelines int) bool {
	return g.attachment.watches.timelines()+timelines <= tidemark.MaxGatewayWatches
}

// replaceWatches is setWatches within the gateway's limit, for a session that is still open.
func (g *Gateway) replaceWatches(s *session, allowed []string, merges bool) error {
	if added := len(allowed) - len(s.watches); added > 0 && !g.mayWatchMore(added) {
		return fmt.Errorf("%w: the sessions of this gateway watch too much", tidemark.ErrOverloaded)
	}
	if _, open := g.sessions[s]; open {
		g.setWatches(s, allowed, merges)
	}
	return nil
}

// setWatches is called with mu held. The timelines are sorted.
func (g *Gateway) setWatches(s *session, timelines []string, merges bool) {
	for _, timeline := range s.watches {
		_, stays := slices.BinarySearch(timelines, timeline)
		w := g.watched[timeline]
		if _, merged := w.merging[s]; merged && (!stays || !merges) {
			g.sendOwnGathered(s, timeline)
		}
		if stays {
			continue
		}
		delete(w.sessions, s)
		if delete(w.merging, s); len(w.sessions)+len(w.merging) == 0 {
			delete(g.watched, timeline)
			g.attachment.watches.add(timeline, -1)
		}
	}
	for _, timeline := range timelines {
		w := g.watched[timeline]
		if w == nil {
			w = &watched{}
			g.watched[timeline] = w
			g.attachment.watches.add(timeline, 1)
		}
		if !w.has(s) && w.presence != nil {
			w.presence.show(s, nil)
		}
		w.add(s, merges && !strings.HasPrefix(timeline, tidemark.PresencePrefix))
	}
	s.watches = timelines
}

// passPresence is called with mu held.
func (g *Gateway) passPresence(told *pb.Presence, blocks []*pb.UserBlocks) {
	w := g.watched[tidemark.PresencePrefix+told.GetUser()]
	if w == nil {
		return
	}
	before := w.presence
	w.presence = presenceOf(told, blocks)
	for s := range w.sessions {
		w.presence.show(s, before)
	}
}

// isReader reports whether a reader of the session's user is its device.
func (s *session) isReader(reader string) bool {
	_, device, _ := strings.Cut(reader, "#")
	return device == s.device
}
