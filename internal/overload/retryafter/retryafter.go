// Package retryafter tells refused clients when to come again. If all were told the same time, they would return
// together and be refused together. A Scheduler gives each its own slot instead.
package retryafter

import (
	"math/rand/v2"
	"sync"
	"time"
)

// Scheduler hands out slots at a fixed rate. One process has one, for all of its doors. Its methods are safe for
// concurrent use.
type Scheduler struct {
	gap, horizon time.Duration

	mu sync.Mutex
	// last is the last slot that was handed out.
	last time.Time
}

// New returns a scheduler with perSecond slots, which must be positive. It plans no further ahead than the horizon.
func New(perSecond int, horizon time.Duration) *Scheduler {
	return &Scheduler{gap: time.Second / time.Duration(perSecond), horizon: horizon}
}

// Next returns how long the next refused client should wait: the least time that its reason needs, up to half as
// much again as jitter, and the wait for a free slot. If all slots within the horizon are taken, the client gets a
// random one of them. A nil Scheduler returns least.
func (s *Scheduler) Next(least time.Duration) time.Duration {
	if s == nil {
		return least
	}
	return least + rand.N(least/2+1) + s.reserve()
}

func (s *Scheduler) reserve() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	wait := max(s.last.Add(s.gap).Sub(now), 0)
	if wait > s.horizon {
		return rand.N(s.horizon + 1)
	}
	s.last = now.Add(wait)
	return wait
}
