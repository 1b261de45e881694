package jobs

import (
	"context"
	"errors"
	"sync"
	"time"

	"tidemark/internal/raftlog"
)

// Worker runs one job. Its methods are safe for concurrent use, but for Work.
type Worker struct {
	job       Job
	runner    *Runner
	followers []*Worker
	// turn is the signal of Job.After, and wake that of Wake. Both have room for one.
	turn, wake chan struct{}
	// inFlight has the goroutines of the items.
	inFlight sync.WaitGroup
	// held says that the last Work found the clock in doubt.
	held bool

	mu sync.Mutex
	// items are those that are set aside, and waiting counts those that have a slot of Job.MaxWaiting.
	items   map[any]*item
	waiting int
	// ended has the keys of the items that have ended during this step. swept is the last look at all items.
	ended []any
	swept time.Time
	// notBefore is the end of the backoff after a step has failed.
	notBefore time.Time
	record    record
}

// Wake has the job run now, unless it has failed just before.
func (w *Worker) Wake() { signal(w.wake) }

// Retry is Wake that also ends the backoff of the job and of its items.
func (w *Worker) Retry() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.notBefore = time.Time{}
	for _, it := range w.items {
		it.notBefore = time.Time{}
	}
	w.Wake()
}

func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

func (w *Worker) run(ctx context.Context) {
	defer w.inFlight.Wait()
	timer := time.NewTimer(w.job.Every)
	defer timer.Stop()
	due := timer.C
	if w.job.After != nil {
		due = nil
	}
	// owed says that the followers wait for their turn, because items are still in flight.
	for owed := false; ; {
		regular := true
		select {
		case <-ctx.Done():
			return
		case <-due:
		case <-w.turn:
		case <-w.wake:
			regular = false
		}
		for w.Work(ctx) {
			w.passTurn() // a long backlog must not starve the jobs that run after this one
		}
		if regular {
			timer.Reset(w.job.Every)
		}
		// The items get until the next regular turn to end.
		overdue := owed && regular
		if owed = owed || regular; overdue || owed && !w.hasWaiting() {
			w.passTurn()
			owed = overdue && w.hasWaiting()
		}
	}
}

func (w *Worker) passTurn() {
	for _, next := range w.followers {
		signal(next.turn)
	}
}

// applies reports whether the job is this node's to do now.
func (w *Worker) applies() bool {
	o := &w.runner.options
	return o.Node.IsLeader() && o.Level() >= w.job.Level
}

// Work does steps until the job has caught up, has failed or is held back. After Job.Every it returns true instead.
func (w *Worker) Work(ctx context.Context) (more bool) {
	if w.job.Unable != nil {
		return false
	}
	if !w.applies() {
		w.forget()
		if w.job.Idle != nil {
			w.job.Idle(ctx)
		}
		return false
	}
	begun := time.Now()
	w.fallBehind(begun)
	var watch *stopwatch
	if !w.job.Unshared {
		watch = w.runner.share.start(w.job.Urgent)
	}
	defer watch.stop()
	ctx = watch.in(ctx)
	for more = true; more; {
		more = ctx.Err() == nil && w.applies() && w.step(ctx)
		if more {
			watch.rest(ctx)
		}
		if time.Since(begun) >= w.job.Every {
			break
		}
	}
	if ctx.Err() == nil {
		w.observe()
	}
	return more
}

func (w *Worker) step(ctx context.Context) (more bool) {
	now, doubt := w.now()
	if errors.Is(doubt, raftlog.ErrClockUnknown) {
		return false
	}
	w.logDoubt(doubt)
	if doubt != nil && w.job.Clock == TrustedClock || !w.beginStep() {
		return false
	}
	more, err := w.job.Step(ctx, timeOf(now))
	if ctx.Err() != nil {
		return false
	}
	if err != nil {
		w.report(err)
	}
	w.endStep(now, err)
	return more && err == nil
}

// now returns the cluster clock, and the doubt about it if the job cares.
func (w *Worker) now() (now time.Time, doubt error) {
	now, doubt = w.runner.options.Node.AgreedTime()
	if w.job.Clock == AnyClock {
		return now, nil
	}
	return now, doubt
}

func (w *Worker) logDoubt(doubt error) {
	logger := w.runner.options.Logger
	switch {
	case doubt != nil && !w.held:
		logger.Warn("retention by age is held back until the clocks agree", "job", w.job.Name, "reason", doubt)
	case doubt == nil && w.held:
		logger.Info("the clocks agree; retention by age continues", "job", w.job.Name)
	}
	w.held = doubt != nil
}

// beginStep returns false during the backoff.
func (w *Worker) beginStep() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.sweepItems()
	return !time.Now().Before(w.notBefore)
}

func (w *Worker) endStep(now time.Time, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if err != nil {
		w.notBefore = time.Now().Add(Backoff)
	} else if w.record.failedItems == 0 {
		w.record.failure = nil
		w.record.lastSuccess = now
	}
}

// report counts a failure. It logs one for each Backoff, since any number of items may fail.
func (w *Worker) report(err error) {
	o := &w.runner.options
	log := o.OnFailure(err)
	w.mu.Lock()
	defer w.mu.Unlock()
	r := &w.record
	if r.failure == nil {
		r.failingSince = time.Now()
	}
	r.failure = err
	r.failures++
	if log && time.Since(r.logged) >= Backoff {
		r.logged = time.Now()
		o.Logger.Warn("a job of the leader has failed, and tries again", "job", w.job.Name, "error", err,
			"failures", r.failures)
	}
}

// forget drops what the node has known as the leader, but for the count of failures and the items in flight.
func (w *Worker) forget() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for key, it := range w.items {
		if !it.running {
			delete(w.items, key)
		}
		it.failed = time.Time{}
	}
	w.notBefore = time.Time{}
	w.record = record{failures: w.record.failures}
}
