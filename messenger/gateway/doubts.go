package gateway

import (
	"context"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"
	"golang.org/x/time/rate"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// recheckRate bounds the calls in a second with which idle sessions are checked after a change of access.
	recheckRate = 2000
	// maxChecks bounds the questions about changes of access that are in flight, and maxSessionChecks those of one
	// session.
	maxChecks        = 256
	maxSessionChecks = 16
)

// doubts are what a session must ask the cluster again after changes of access.
//
// While a session has doubts, or waits for the answers, its writer sends nothing. Frames are queued as usual, and the
// checker removes those that the device may no longer have. The checker is a goroutine of its own, so no request of the
// device can delay it.
type doubts struct {
	credentials, watches bool
	// timelines stay in doubt when the device unsubscribes, because their messages may be in the queue.
	timelines map[tidemark.TimelineID]queued
}

// queued bounds what the queue may show of a timeline: the entries from first on, as a subscriber sees them or not.
type queued struct {
	first      tidemark.SeqID
	subscriber bool
}

func (d *doubts) any() bool { return d.credentials || d.watches || len(d.timelines) > 0 }

func (d *doubts) add(sub *subscription) {
	if d.timelines == nil {
		d.timelines = map[tidemark.TimelineID]queued{}
	}
	q := queued{sub.first, sub.subscriber}
	if other, doubted := d.timelines[sub.timeline]; doubted {
		q = queued{min(q.first, other.first), q.subscriber && other.subscriber}
	}
	d.timelines[sub.timeline] = q
}

// isHeld is called with mu held.
func (s *session) isHeld() bool { return s.checking || s.doubts.any() }

// changes counts the changes of access that the gateway has heard of, and the removals of the session's user.
func (s *session) changes() uint64 { return s.gateway.accessChanges.Load() + s.removals.Load() }

// missedChange reports whether access has changed since changes returned a value. It follows a question to
// the cluster: a change between the answer and its use could not see what it concerns. The caller holds mu.
func (s *session) missedChange(changes uint64) bool { return s.changes() != changes }

// doubt notes what a change may mean for the session. With now, it also starts the check.
func (s *session) doubt(c *change, now bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed || !c.concernsKey(s.credentials.keyName()) {
		return
	}
	s.doubts.credentials = s.doubts.credentials || c.credentials
	// A prefix covers more than a scope does, which costs only a question.
	prefix := strings.TrimSuffix(strings.ReplaceAll(c.scope, tidemark.CallerPlaceholder, s.user), "/")
	for _, sub := range s.subscriptions {
		// The receipts of an open conversation also begin when they are allowed later.
		if (c.narrows || c.grants && sub.screen != nil) && strings.HasPrefix(string(sub.timeline), prefix) {
			s.doubts.add(sub)
		}
	}
	// A watch also begins when it is allowed later.
	s.doubts.watches = s.doubts.watches || c.grants && wishesBelow(s.wish.Load(), prefix)
	if now {
		s.startChecker()
	}
}

// doubtParticipation is doubt for the removal of the session's user from a timeline, where a grant may still allow
// it, and for a change of the history that the user may see.
func (s *session) doubtParticipation(timeline tidemark.TimelineID) {
	s.removals.Add(1)
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, sub := range s.subscriptions {
		if sub.timeline == timeline {
			s.doubts.add(sub)
		}
	}
	s.doubts.watches = s.doubts.watches || slices.Contains(s.wish.Load().GetReceipts(), string(timeline))
	s.startChecker()
}

func wishesBelow(wish *pb.Watch, prefix string) bool {
	return slices.ContainsFunc(wish.GetReceipts(), func(id string) bool { return strings.HasPrefix(id, prefix) }) ||
		slices.ContainsFunc(wish.GetPresence(), func(user string) bool {
			return strings.HasPrefix(tidemark.PresencePrefix+user, prefix)
		})
}

// startChecker is called with mu held. It returns about how many calls it has started.
func (s *session) startChecker() (calls int) {
	if s.checking || s.closed || !s.doubts.any() {
		return 0
	}
	s.checking = true
	go s.check()
	calls = len(s.doubts.timelines)
	if s.doubts.credentials {
		calls += 2
	}
	if s.doubts.watches {
		calls += 1 + len(s.wish.Load().GetReceipts())
	}
	return calls
}

// check asks until the session has no doubts. If the cluster does not answer, the session ends.
func (s *session) check() {
	for {
		d, token := s.takeDoubts()
		if !d.any() {
			return
		}
		if err := s.resolve(&d, token); err != nil {
			s.close(s.gateway.goodbyeOf(err)) // it stays held, so its last frames have no news
			return
		}
	}
}

// takeDoubts releases the session if it has none.
func (s *session) takeDoubts() (d doubts, token string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return d, ""
	}
	d = s.doubts
	s.doubts = doubts{}
	if !d.any() {
		s.checking = false
		s.startWriter()
	}
	return d, s.credentials.currentToken()
}

// resolve ends what the device may no longer have.
func (s *session) resolve(d *doubts, token string) error {
	g := s.gateway
	if d.credentials {
		if err := g.inTurn(func() error { return s.checkCredentials(token) }); err != nil {
			return err
		}
	}
	questions, ctx := errgroup.WithContext(g.ctx)
	questions.SetLimit(maxSessionChecks)
	for timeline, q := range d.timelines {
		questions.Go(func() error {
			err := g.inTurn(func() error { return s.mayGoOn(ctx, token, timeline, q) })
			if isRefusal(err) || err == (otherHistory{}) {
				s.deny(timeline, err)
				return nil
			}
			return err
		})
	}
	if err := questions.Wait(); err != nil || !d.watches {
		return err
	}
	return g.inTurn(func() error { return s.watchAgain(token) })
}

// otherHistory ends a subscription as stale. That is no refusal, so a device subscribes again by itself.
type otherHistory struct{}

func (otherHistory) Error() string {
	return "the history that the user may see has changed; subscribe again"
}
func (otherHistory) Unwrap() error { return tidemark.ErrStale }

// mayGoOn returns nil if the holder of a token may still follow a timeline as it did. It also judges the receipts
// of an open conversation anew.
func (s *session) mayGoOn(ctx context.Context, token string, id tidemark.TimelineID, q queued) error {
	sub := s.subscriptionTo(id) // a later one may have a newer permit than this answer
	d, err := s.gateway.may(ctx, token, tidemark.VerbTail, id)
	receipts := !s.gateway.cluster.secure || s.gateway.showsReceipts(&d)
	s.mu.Lock()
	defer s.mu.Unlock()
	if sub != nil && sub.screen != nil {
		sub.screen.receipts = receipts
	}
	if !receipts {
		s.out.remove(func(f *frame) bool { return f.content.GetReceipt() == nil && f.watched() == string(id) })
	}
	if err == nil && (max(d.First(tidemark.VerbTail), 1) != max(q.first, 1) || isSubscriber(&d) != q.subscriber) {
		return otherHistory{}
	}
	return err
}

// inTurn asks a question when fewer than maxChecks are in flight.
func (g *Gateway) inTurn(ask func() error) error {
	g.checks <- struct{}{}
	defer func() { <-g.checks }()
	return ask()
}

func (s *session) checkCredentials(token string) error {
	g := s.gateway
	if _, err := g.cluster.may(g.ctx, token, 0, ""); err != nil {
		return err
	}
	who, err := g.cluster.whoIs(g.ctx, token)
	if err == nil {
		err = checkSignedIn(who, s.device)
	}
	if err == nil { // a rotation with an overlap brings the end of a key nearer
		s.welcome(who, token)
	}
	return err
}

// deny ends the subscription to a timeline, and removes its news from the queue.
func (s *session) deny(timeline tidemark.TimelineID, why error) {
	sub := s.subscriptionTo(timeline)
	if sub != nil {
		s.gateway.hub.end(sub)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if sub != nil {
		sub.supplyDeferred()
	}
	s.out.remove(func(f *frame) bool { return f.followed() == string(timeline) })
	if timeline == tidemark.InboxOf(tidemark.Principal(s.user)) {
		s.out.remove(func(f *frame) bool { return f.gap != nil })
		s.supplies.last = nil
		s.retellOpen()
	}
	if sub != nil && s.forget(sub) {
		s.enqueue(s.endedFrame(string(timeline), why))
	}
}

// retellOpen follows the removal of inbox entries from the queue. Open conversations may have left their messages out,
// so the device must fetch them. The caller holds mu.
func (s *session) retellOpen() {
	for _, sub := range s.subscriptions {
		if sub.screen == nil || sub.isInbox {
			continue
		}
		if sub.screen.byInbox = nil; sub.progress.last > 0 {
			s.enqueue(headFrame(sub.timeline, sub.progress.last))
		}
	}
}

// checkIdleSessions starts the checks that a change for many users has left open, at a pace that the cluster can bear.
func (g *Gateway) checkIdleSessions() {
	pace := rate.NewLimiter(recheckRate, 3+maxSubscriptions+maxReceipts)
	for {
		select {
		case <-g.trail.changed:
		case <-g.ctx.Done():
			return
		}
		for _, s := range g.allSessions() {
			s.mu.Lock()
			calls := s.startChecker()
			s.mu.Unlock()
			if pace.WaitN(g.ctx, min(calls, pace.Burst())) != nil {
				return
			}
		}
	}
}
