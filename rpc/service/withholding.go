package service

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/internal/query"
)

// Expired content is normally removed within a second, and reads show it until then. While the removal is late, they
// withhold it by the cluster clock. That changes nothing, so it needs no trusted clock.

const (
	// expiryWatchInterval is how often a node looks whether the removal is late.
	expiryWatchInterval = time.Second
	// expiryPatience is how long the oldest expired entry may stay, although this node trusts its clock. The leader may
	// distrust its own, or be missing, or wait for the archive. A backlog of overdue entries may last as long.
	expiryPatience = 5 * time.Second
	// expiryLookAge is how long reads rely on a look that has found a doubt or a late removal.
	expiryLookAge = 100 * time.Millisecond
)

// expiredContent says what a call gets for content that is withheld.
type expiredContent uint8

const (
	// expiredRefused is the default, because an unknown reader may keep a message without its content for good.
	expiredRefused expiredContent = iota
	expiredFlagged
	// expiredShown is for a call that leaves out all content by itself.
	expiredShown
)

type expiredContentKey struct{}

// AcceptWithheld returns the context of a call that gets messages with tidemark.Message.Withheld, instead of
// tidemark.ErrWithheld.
func AcceptWithheld(ctx context.Context) context.Context {
	return context.WithValue(ctx, expiredContentKey{}, expiredFlagged)
}

// forEnvelopes returns the context of a call, which has nothing to withhold if it is without content.
func forEnvelopes(ctx context.Context, withoutContent bool) context.Context {
	if !withoutContent {
		return ctx
	}
	return context.WithValue(ctx, expiredContentKey{}, expiredShown)
}

// expiryQueue is the part of a Store that has lifetimes and timers.
type expiryQueue interface {
	Expiries(after query.Expiry, now tidemark.Time, limit int) ([]query.Expiry, error)
	DueTimers(after query.Expiry, now tidemark.Time, limit int) ([]query.Expiry, error)
}

// firstDue returns the earliest item of both queues, if that is due.
func firstDue(q expiryQueue, now tidemark.Time) ([]query.Expiry, error) {
	due, err := q.Expiries(query.Expiry{}, now, 1)
	if err != nil {
		return nil, err
	}
	timers, err := q.DueTimers(query.Expiry{}, now, 1)
	if len(due) == 0 || len(timers) > 0 && timers[0].Due < due[0].Due {
		return timers, err
	}
	return due, err
}

// expiryLook is the result of one look at the queue of expiries.
type expiryLook struct {
	at            time.Time
	trusted, late bool
}

// expiryWatch knows whether the removal of expired content is late.
type expiryWatch struct {
	clock Clock
	// queue is nil while the node has no store.
	queue expiryQueue
	// last is nil before the first look.
	last atomic.Pointer[expiryLook]

	mu sync.Mutex
	// oldest is the first item of the queue that was due at the last look, and since when it has been the first.
	oldest query.Expiry
	since  time.Time
	// punctual is the last look at which no item was overdue by expiryPatience.
	punctual time.Time
	// backlog is the last time at which the removal was late, or 0. It stays late until all that was due then is gone.
	// Otherwise text would return between the end of a wait and the trims.
	backlog tidemark.Time
}

func newExpiryWatch(clock Clock, queue expiryQueue) *expiryWatch {
	return &expiryWatch{clock: clock, queue: queue, punctual: time.Now()}
}

// run looks until stop is closed.
func (w *expiryWatch) run(stop <-chan struct{}) {
	if w.queue == nil {
		return
	}
	ticker := time.NewTicker(expiryWatchInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
			w.look()
		case <-stop:
			return
		}
	}
}

// look reports whether the removal is late.
func (w *expiryWatch) look() (late bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	at, doubt := w.clock.AgreedTime()
	now := tidemark.Time(at.UnixNano())
	due, err := firstDue(w.queue, now)
	if err != nil { // the read fails too, or decides by the lifetimes themselves
		w.last.Store(nil)
		return true
	}
	var oldest query.Expiry
	if len(due) > 0 {
		oldest = due[0]
	}
	if oldest != w.oldest {
		w.oldest, w.since = oldest, time.Now()
	}
	if len(due) == 0 || now-oldest.Due < tidemark.Time(expiryPatience) {
		w.punctual = time.Now()
	}
	switch {
	case len(due) == 0:
		w.backlog = 0
	case doubt != nil || time.Since(w.since) >= expiryPatience || time.Since(w.punctual) >= expiryPatience:
		w.backlog = now
	case oldest.Due > w.backlog:
		w.backlog = 0
	}
	w.last.Store(&expiryLook{at: time.Now(), trusted: doubt == nil, late: w.backlog != 0})
	return w.backlog != 0
}

// isLate reports whether reads withhold now. While the clock is trusted and nothing is late, it costs one load.
func (w *expiryWatch) isLate() bool {
	if w.queue == nil {
		return false
	}
	last := w.last.Load()
	if last != nil && (last.trusted && !last.late || time.Since(last.at) < expiryLookAge) {
		return last.late
	}
	return w.look()
}

// limit returns a viewer, who may be nil, with what is withheld from the call now.
func (w *expiryWatch) limit(ctx context.Context, viewer *query.Viewer) *query.Viewer {
	if !w.isLate() {
		return viewer
	}
	wanted, _ := ctx.Value(expiredContentKey{}).(expiredContent)
	if wanted == expiredShown {
		return viewer
	}
	var limited query.Viewer
	if viewer != nil {
		limited = *viewer
	}
	now := tidemark.Time(w.clock.Now().UnixNano())
	limited.Withholding = &query.Withholding{Now: now, Accepted: wanted == expiredFlagged}
	return &limited
}
