package device

import (
	"context"
	"iter"
	"time"
)

// topic is what an observer looks at, or what has changed.
type topic struct {
	timeline, room                                              string
	timelines, outbox, status, reports, blocks, steps, presence bool
	// live is all that is not stored.
	live bool
}

func (t topic) meets(changed topic) bool {
	return t.timeline != "" && t.timeline == changed.timeline || t.room != "" && t.room == changed.room ||
		t.timelines && changed.timelines || t.outbox && changed.outbox || t.status && changed.status ||
		t.reports && changed.reports || t.blocks && changed.blocks || t.steps && changed.steps ||
		t.presence && changed.presence || t.live && changed.live
}

// notify is called with mu held.
func (d *Device) notify(changed topic) {
	if changed == (topic{}) {
		return
	}
	for wake, t := range d.observers {
		if t.meets(changed) {
			wake.raise()
		}
	}
}

// observe yields a query's result at once, and again after changes, until ctx ends or the device fails. Changes
// during a slow turn of the loop come together. The query runs with mu held.
func observe[T any](ctx context.Context, d *Device, of topic, query func() T) iter.Seq[T] {
	return observeUntil(ctx, d, of, func() (T, time.Time) { return query(), time.Time{} })
}

// observeUntil is observe for a query that also says when its result ends by itself, or zero.
func observeUntil[T any](ctx context.Context, d *Device, of topic, query func() (T, time.Time)) iter.Seq[T] {
	return func(yield func(T) bool) {
		wake := newSignal()
		defer func() {
			d.mu.Lock()
			defer d.mu.Unlock()
			delete(d.observers, wake)
		}()
		for {
			var result T
			var end time.Time
			answered, failed := d.look(wake, of, func() { result, end = query() })
			if answered && !yield(result) || failed {
				return
			}
			var ended <-chan time.Time
			if !end.IsZero() {
				ended = time.After(time.Until(end))
			}
			select {
			case <-wake:
			case <-ended:
			case <-d.ctx.Done():
			case <-ctx.Done():
			}
			if ctx.Err() != nil && d.ctx.Err() == nil { // what it has looked at may have gone with ctx
				return
			}
		}
	}
}

// look registers an observer, and runs its query unless that needs a store which cannot be read.
func (d *Device) look(wake signal, of topic, query func()) (answered, failed bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.replica.expiry.IsDue(time.Now()) { // the timer may be late
		_ = d.run((*Replica).Tick)
	}
	d.observers[wake] = of
	if answered = of.status || of.live || d.unreadable() == nil; answered {
		query()
	}
	if d.replica.ledger.Failed != nil {
		d.fail(d.replica.ledger.Failed)
	}
	failed = d.ctx.Err() != nil
	return answered && (!failed || of.status), failed
}

// distinct leaves out each result that equals the one before it. It keeps a clone, because the app owns a result.
func distinct[T any](results iter.Seq[T], equal func(a, b T) bool, clone func(T) T) iter.Seq[T] {
	return func(yield func(T) bool) {
		var last *T
		for result := range results {
			if last != nil && equal(*last, result) {
				continue
			}
			if last = new(clone(result)); !yield(result) {
				return
			}
		}
	}
}
