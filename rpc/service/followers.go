package service

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"tidemark"
	"tidemark/internal/failstop/pause"
)

// drainGap is the longest pause between the ends of two streams. A few of them need no spreading.
const drainGap = 50 * time.Millisecond

// followers are the streams that never end by themselves, and cost the next node much when they move there.
type followers struct {
	mu       sync.Mutex
	draining bool
	ends     map[*context.CancelCauseFunc]struct{}
}

// Follow returns the context of such a stream. Its cause wraps tidemark.ErrStopping if Drain, DrainMember or Stop
// ends it. end must follow.
func (s *Service) Follow(ctx context.Context) (_ context.Context, end func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	go func() {
		select {
		case <-s.stopping:
			cancel(tidemark.ErrStopping)
		case <-ctx.Done():
		}
	}()
	f := &s.followers
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.draining {
		cancel(tidemark.ErrStopping)
	}
	if f.ends == nil {
		f.ends = map[*context.CancelCauseFunc]struct{}{}
	}
	f.ends[&cancel] = struct{}{}
	return ctx, func() {
		cancel(nil)
		f.mu.Lock()
		defer f.mu.Unlock()
		delete(f.ends, &cancel)
	}
}

// Drain refuses new tails and change feeds for good, and ends the open ones at even intervals, within a time. Their
// clients then do not all arrive at the other nodes together. All else is served meanwhile. It returns early if ctx
// ends.
func (s *Service) Drain(ctx context.Context, within time.Duration) {
	f := &s.followers
	f.mu.Lock()
	f.draining = true
	f.mu.Unlock()
	f.sendAway(ctx, within, tidemark.ErrStopping)
}

// sendAway ends the open streams at even intervals within a time, and returns how many it has ended.
func (f *followers) sendAway(ctx context.Context, within time.Duration, why error) int {
	f.mu.Lock()
	ends := slices.Collect(maps.Keys(f.ends))
	f.mu.Unlock()
	began := time.Now()
	for i, end := range ends {
		gap := min(drainGap, within/time.Duration(len(ends)))
		if !pause.For(ctx, time.Until(began.Add(gap*time.Duration(i)))) {
			return i
		}
		(*end)(why)
	}
	return len(ends)
}

// Draining reports whether Drain was called, or an operator has drained this node.
func (s *Service) Draining() bool {
	s.followers.mu.Lock()
	defer s.followers.mu.Unlock()
	return s.followers.draining || s.Drained() != nil
}
