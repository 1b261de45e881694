package jobs

import (
	"context"
	"sync"
	"time"

	"tidemark/internal/failstop/pause"
)

const (
	// Slice is how much work is worth a rest. A step should end after about that long; see Tired.
	Slice = 50 * time.Millisecond
	// MaxRest bounds one rest. Work that took long for another reason, such as a lost leader, must not stop all jobs,
	// and urgent jobs must not starve the others.
	MaxRest = 2 * time.Second
	// excusePoll is how often Spend asks whether it may stop resting.
	excusePoll = 5 * time.Millisecond
)

// share is the one account of all jobs. While clients ask the node for anything, each piece of work is paid for with
// time in which no job works. Whatever else keeps the node busy makes the work last longer, and so the rests.
type share struct {
	percent time.Duration
	asked   func() uint64

	mu sync.Mutex
	// paid is when all work so far is paid for. Until reserved, the time after that belongs to an urgent job.
	paid, reserved time.Time
}

// charge adds work that has just ended.
func (s *share) charge(worked time.Duration, reserve bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	owed := max(s.paid.Sub(now), -worked) + worked*100/s.percent
	s.paid = now.Add(min(owed, MaxRest))
	if reserve || s.reserved.After(now) {
		s.reserved = s.paid.Add(2 * Slice)
	}
}

// refund takes back the part of a charge that is not paid yet.
func (s *share) refund(worked time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.paid = s.paid.Add(-max(0, min(time.Until(s.paid), worked*100/s.percent)))
}

// left returns how long a job has to rest.
func (s *share) left(urgent bool) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	if urgent {
		return time.Until(s.paid)
	}
	return max(time.Until(s.paid), time.Until(s.reserved))
}

// settle charges work, and rests. It returns false if excused, which may be nil, has ended the rest.
func (s *share) settle(ctx context.Context, worked time.Duration, urgent bool, excused func() bool) bool {
	if s.percent >= 100 {
		return true
	}
	s.charge(worked, urgent)
	for end := time.Now().Add(MaxRest); ; {
		left := min(s.left(urgent), time.Until(end))
		if excused != nil {
			if excused() {
				return false
			}
			left = min(left, excusePoll)
		}
		if left <= 0 || !pause.For(ctx, left) {
			return true
		}
	}
}

// stopwatch measures the work of a job or of an item. Its methods are safe for concurrent use, and do nothing on nil.
type stopwatch struct {
	share  *share
	urgent bool
	// onWait is called before each wait for the object store; may be nil.
	onWait func()

	mu sync.Mutex
	// worked is the work since the last rest, up to the time since. It stands still while there are pauses.
	worked time.Duration
	since  time.Time
	pauses int
	// asked is what clients had asked for at the end of the last rest.
	asked uint64
}

type stopwatchKey struct{}

func (s *share) start(urgent bool) *stopwatch {
	return &stopwatch{share: s, urgent: urgent, since: time.Now(), asked: s.asked()}
}

func (w *stopwatch) in(ctx context.Context) context.Context {
	return context.WithValue(ctx, stopwatchKey{}, w)
}

func stopwatchOf(ctx context.Context) *stopwatch {
	w, _ := ctx.Value(stopwatchKey{}).(*stopwatch)
	return w
}

// update calls change with the work up to now in worked.
func (w *stopwatch) update(change func()) {
	if w == nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	now := time.Now()
	if w.pauses == 0 {
		w.worked += now.Sub(w.since)
	}
	w.since = now
	change()
}

func (w *stopwatch) pause() (resume func()) {
	w.update(func() { w.pauses++ })
	return func() { w.update(func() { w.pauses-- }) }
}

func (w *stopwatch) add(worked time.Duration) { w.update(func() { w.worked += worked }) }

func (w *stopwatch) tired() (tired bool) {
	w.update(func() { tired = w.worked >= Slice })
	return tired
}

// take returns the work since the last call.
func (w *stopwatch) take() (worked time.Duration) {
	w.update(func() { worked, w.worked = w.worked, 0 })
	return worked
}

// busy reports whether clients have asked for something since the last call.
func (w *stopwatch) busy() (busy bool) {
	asked := w.share.asked()
	w.update(func() { busy, w.asked = asked != w.asked, asked })
	return busy
}

func (w *stopwatch) rest(ctx context.Context) {
	if !w.tired() {
		return
	}
	defer w.pause()()
	if worked := w.take(); w.busy() {
		w.share.settle(ctx, worked, w.urgent, nil)
		w.busy()
	}
}

// stop charges the work since the last rest. The jobs that continue rest for it.
func (w *stopwatch) stop() {
	if worked := w.take(); worked > 0 && w.busy() {
		w.share.charge(worked, false)
	}
}

// The following functions take the context of a step or of an item. With any other context they do nothing.

// Tired reports whether a step has worked for a Slice, and should return.
func Tired(ctx context.Context) bool { return stopwatchOf(ctx).tired() }

// Rest pauses for the share of time if that is due, and returns the error of ctx. The runner does so between two steps.
// An item with several pieces of work calls it between them.
func Rest(ctx context.Context) error {
	stopwatchOf(ctx).rest(ctx)
	return ctx.Err()
}

// Waiting marks a wait for the object store, until end is called. That time is no work, and an item no longer holds up
// its job.
func Waiting(ctx context.Context) (end func()) {
	w := stopwatchOf(ctx)
	if w != nil && w.onWait != nil {
		w.onWait()
	}
	return w.pause()
}

// Spend rests for work that a step has estimated itself while it was Waiting. excused may end the rest early, and the
// work then costs the other jobs nothing more.
func Spend(ctx context.Context, worked time.Duration, excused func() bool) {
	if w := stopwatchOf(ctx); w != nil && !w.share.settle(ctx, worked, w.urgent, excused) {
		w.share.refund(worked)
	}
}
