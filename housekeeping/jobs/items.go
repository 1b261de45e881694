package jobs

import (
	"context"
	"errors"
	"sync"
	"time"

	"tidemark"
)

// item is a part of a job's work that is in flight, or that has failed.
type item struct {
	running bool
	// ended keeps it aside until the next step. The present one may have read the store before the item was done.
	ended bool
	// failed is when its last attempt failed, or zero. notBefore is the end of its backoff.
	failed, notBefore time.Time
}

func (it *item) aside() bool { return it.running || it.ended || time.Now().Before(it.notBefore) }

// errCrowded cancels an item that would have to wait while Job.MaxWaiting others do.
var errCrowded = errors.New("too many items wait for the object store")

// Aside reports whether a step must leave out an item: it is in flight, or has failed just before. A key is comparable.
func (w *Worker) Aside(key any) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	it := w.items[key]
	return it != nil && it.aside()
}

// HasRoom reports whether another item may be in flight beside the job.
func (w *Worker) HasRoom() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.waiting < w.job.MaxWaiting
}

func (w *Worker) hasWaiting() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.waiting > 0
}

// Unfinished counts the items that wait for the object store, and those whose last attempt has failed.
func (w *Worker) Unfinished() (items uint64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return uint64(max(w.waiting, w.record.failedItems))
}

// Fail sets an item aside for a backoff. The job counts as failing until the item succeeds in Do or Go, or no longer
// fails.
func (w *Worker) Fail(key any, err error) {
	w.report(err)
	w.mu.Lock()
	defer w.mu.Unlock()
	it := w.item(key)
	if it.failed.IsZero() {
		w.record.failedItems++
	}
	it.failed = time.Now()
	it.notBefore = it.failed.Add(Backoff)
	if errors.Is(err, tidemark.ErrOverloaded) {
		it.notBefore = it.failed.Add(overloadBackoff)
	}
}

// item is called with mu held.
func (w *Worker) item(key any) *item {
	if w.items[key] == nil {
		w.items[key] = &item{}
	}
	return w.items[key]
}

// sweepItems is called with mu held, before each step.
func (w *Worker) sweepItems() {
	for _, key := range w.ended {
		if it := w.items[key]; it != nil {
			it.ended = false
			w.dropIfDone(key, it)
		}
	}
	w.ended = w.ended[:0]
	if time.Since(w.swept) >= Backoff {
		w.swept = time.Now()
		for key, it := range w.items {
			w.dropIfDone(key, it)
		}
	}
}

// dropIfDone also forgets an item that has missed two chances to fail again: it is done or gone.
func (w *Worker) dropIfDone(key any, it *item) {
	if it.running || !it.failed.IsZero() && time.Since(it.failed) < 2*(Backoff+w.job.Every) {
		return
	}
	if !it.failed.IsZero() {
		w.record.failedItems--
	}
	delete(w.items, key)
}

// Do works on an item that is not aside, and reports whether that has succeeded. Only a step may call it.
//
// It returns false as soon as the work calls Waiting. The work then continues beside the job, and wakes it when it
// ends. If Job.MaxWaiting items wait already, the work is canceled instead, which is no failure.
func (w *Worker) Do(ctx context.Context, key any, work func(context.Context) error) (done bool) {
	if ctx.Err() != nil || !w.take(key) {
		return false
	}
	outer := stopwatchOf(ctx)
	defer outer.pause()()
	ctx, cancel := context.WithCancelCause(ctx)
	watch := w.runner.share.start(w.job.Urgent)
	waits, result := make(chan struct{}), make(chan bool, 1)
	detached := false
	watch.onWait = sync.OnceFunc(func() {
		if detached = w.takeSlot(); detached {
			close(waits)
		} else {
			cancel(errCrowded)
		}
	})
	w.inFlight.Go(func() {
		defer cancel(nil)
		err := work(watch.in(ctx))
		if err != nil && ctx.Err() == nil {
			w.Fail(key, err)
		}
		w.release(key, err == nil, detached)
		if detached {
			watch.stop()
		} else {
			outer.add(watch.take())
			result <- err == nil
		}
	})
	select {
	case done = <-result:
		return done
	case <-waits:
		return false
	}
}

// Go works on an item beside the job, unless the item is aside or Job.MaxWaiting others are in flight. Only a step of
// an Unshared job may call it. The end of the work wakes the job if the item has more to do, or if there was no room.
func (w *Worker) Go(ctx context.Context, key any, work func(context.Context) (more bool, err error)) {
	if ctx.Err() != nil || !w.HasRoom() || !w.take(key) {
		return
	}
	w.takeSlot() // only the step takes any, so there still is one
	w.inFlight.Go(func() {
		more, err := work(ctx)
		if err != nil && ctx.Err() == nil {
			w.Fail(key, err)
		}
		w.release(key, err == nil, false)
		if wasFull := w.freeSlot(); wasFull || more {
			w.Wake()
		}
	})
}

func (w *Worker) freeSlot() (wasFull bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.waiting--
	return w.waiting+1 == w.job.MaxWaiting
}

func (w *Worker) take(key any) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	it := w.item(key)
	if it.aside() {
		return false
	}
	it.running = true
	return true
}

func (w *Worker) takeSlot() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.waiting >= w.job.MaxWaiting {
		return false
	}
	w.waiting++
	return true
}

func (w *Worker) release(key any, succeeded, detached bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	it := w.items[key]
	it.running = false
	it.ended = true
	w.ended = append(w.ended, key)
	if succeeded && !it.failed.IsZero() {
		it.failed = time.Time{}
		w.record.failedItems--
	}
	if detached {
		w.waiting--
		w.Wake()
	}
}
