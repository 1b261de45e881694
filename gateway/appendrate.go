package gateway

import (
	"maps"
	"sync"
	"time"

	"golang.org/x/time/rate"
)

// minSweep is the least number of users at which idle ones are forgotten.
const minSweep = 1024

// appendRates has a token bucket for each user who has written lately. It is safe for concurrent use.
type appendRates struct {
	limit rate.Limit
	burst int

	mu      sync.Mutex
	buckets map[string]*rate.Limiter
	sweepAt int
}

func newAppendRates(perSecond float64, burst int) *appendRates {
	return &appendRates{limit: rate.Limit(perSecond), burst: burst, buckets: map[string]*rate.Limiter{}}
}

// take takes n tokens, at most the burst, and returns 0. Otherwise it takes none, and returns when there will be n.
func (a *appendRates) take(user string, n int) (wait time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()
	now := time.Now()
	bucket := a.buckets[user]
	if bucket == nil {
		a.sweep(now)
		bucket = rate.NewLimiter(a.limit, a.burst)
		a.buckets[user] = bucket
	}
	reservation := bucket.ReserveN(now, n)
	if wait = reservation.DelayFrom(now); wait > 0 {
		reservation.CancelAt(now)
	}
	return wait
}

// sweep forgets full buckets, which equal new ones, whenever the number of buckets has doubled.
func (a *appendRates) sweep(now time.Time) {
	if len(a.buckets) >= max(a.sweepAt, minSweep) {
		maps.DeleteFunc(a.buckets, func(_ string, b *rate.Limiter) bool { return b.TokensAt(now) >= float64(a.burst) })
		a.sweepAt = 2 * len(a.buckets)
	}
}
