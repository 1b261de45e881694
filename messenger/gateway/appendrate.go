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

// take takes n tokens and returns 0, or takes none and returns when there will be enough. A full bucket is enough for
// any n, so no request is impossible: the user owes the rest.
func (a *appendRates) take(user string, n int) (wait time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.takeAt(time.Now(), user, n)
}

// messagesOf names a second bucket of a user, which counts only its messages. It alone binds a backend. No principal
// has a line feed.
func messagesOf(user string) string { return "\n" + user }

// takeBoth is take for the work of a request and for the messages among it, which are at most the burst. forWork says
// that the messages alone would have passed.
func (a *appendRates) takeBoth(user string, work, messages int) (wait time.Duration, forWork bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	now := time.Now()
	reservation := a.bucketOf(messagesOf(user), now).ReserveN(now, messages)
	if wait = reservation.DelayFrom(now); wait == 0 {
		wait = a.takeAt(now, user, work)
		forWork = wait > 0
	}
	if wait > 0 {
		reservation.CancelAt(now)
	}
	return wait, forWork
}

func (a *appendRates) takeAt(now time.Time, user string, n int) (wait time.Duration) {
	bucket := a.bucketOf(user, now)
	reservation := bucket.ReserveN(now, min(n, a.burst))
	if wait = reservation.DelayFrom(now); wait > 0 {
		reservation.CancelAt(now)
		return wait
	}
	a.owe(bucket, now, n-a.burst)
	return 0
}

// charge takes n tokens for work that is done, even if the user then owes them.
func (a *appendRates) charge(user string, n int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	now := time.Now()
	a.owe(a.bucketOf(user, now), now, n)
}

func (a *appendRates) owe(bucket *rate.Limiter, now time.Time, n int) {
	for ; n > 0; n -= a.burst { // a limiter reserves at most its burst at once
		bucket.ReserveN(now, min(n, a.burst))
	}
}

func (a *appendRates) bucketOf(user string, now time.Time) *rate.Limiter {
	bucket := a.buckets[user]
	if bucket == nil {
		a.sweep(now)
		bucket = rate.NewLimiter(a.limit, a.burst)
		a.buckets[user] = bucket
	}
	return bucket
}

// sweep forgets full buckets, which equal new ones, whenever the number of buckets has doubled.
func (a *appendRates) sweep(now time.Time) {
	if len(a.buckets) >= max(a.sweepAt, minSweep) {
		maps.DeleteFunc(a.buckets, func(_ string, b *rate.Limiter) bool { return b.TokensAt(now) >= float64(a.burst) })
		a.sweepAt = 2 * len(a.buckets)
	}
}
