package gateway

import (
	"slices"
	"time"

	pb "tidemark/rpc/tidemarkv1"
)

// retryPause is the least time between two questions of a session about its refused watches. A failed retry is also
// repeated after it.
const retryPause = 2 * time.Second

// retries says which refusals a session must try again. The device never learns that a watch or the broadcasts were
// refused, so the gateway has to. The worker does it, and only while no check runs: a retry must follow every refusal
// that was decided before its cause. session.mu guards it.
type retries struct {
	// access follows a change of grants, and watches one of dialogs, which may be a join.
	access, watches bool
	// screens asks for refreshScreens.
	screens bool
	// scheduled says that a timer will set watches. askedAt is when they were last asked about.
	scheduled bool
	askedAt   time.Time
}

// hasRetry is called with mu held.
func (s *session) hasRetry() bool {
	return (s.retries.access || s.retries.watches || s.retries.screens) && !s.checking && !s.closed
}

// retryWatchesSoon reports whether it has scheduled a retry. The caller holds mu.
func (s *session) retryWatchesSoon() bool {
	r := &s.retries
	if r.scheduled || len(s.wish.Load().GetReceipts()) == 0 && !s.working { // the worker may be at the first watch
		return false
	}
	r.scheduled = true
	s.retryAfter(time.Until(r.askedAt.Add(retryPause)), func() {
		r.scheduled = false
		r.watches = true
	})
	return true
}

// retryAfter calls set with mu held, and then starts the worker.
func (s *session) retryAfter(wait time.Duration, set func()) {
	time.AfterFunc(max(0, wait), func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		set()
		s.startWorker()
	})
}

// retry is called by the worker.
func (s *session) retry(due retries) {
	if due.access {
		defer s.permits.dropUsed()
		if s.subscribeToBroadcast() == nil {
			s.tellAccess()
		} else {
			s.retryAfter(retryPause, func() { s.retries.access = true })
		}
	}
	if due.screens && s.refreshScreens() != nil {
		s.retryAfter(retryPause, func() { s.retries.screens = true })
	}
	if due.watches && s.retryWatches() != nil {
		s.retryAfter(retryPause, func() { s.retries.watches = true })
	}
}

// retryWatches asks only about the receipts that were refused. Presence depends on grants alone: see doubt.
func (s *session) retryWatches() error {
	g, wish := s.gateway, s.wish.Load()
	g.mu.Lock()
	refused := slices.DeleteFunc(slices.Clone(wish.GetReceipts()), func(timeline string) bool {
		_, watched := slices.BinarySearch(s.watches, timeline)
		return watched
	})
	g.mu.Unlock()
	if len(refused) == 0 {
		return nil
	}
	s.mu.Lock()
	s.retries.askedAt = time.Now()
	s.mu.Unlock()
	allowed, err := g.mayWatch(s.credentials.currentToken(), &pb.Watch{Receipts: refused})
	if len(allowed) == 0 {
		return err
	}
	return s.watch(wish)
}
