package overload

import (
	"container/list"
	"time"
)

// A wait of up to target is normal. A lane is late when its oldest waiter has been older than that for an interval.
// Both are ten or more times those of the papers, because a slow fsync is no overload.
const (
	target   = 100 * time.Millisecond
	interval = time.Second
)

// lane is the queue of one principal in one class. It controls its delay as CoDel does (Nichols and Jacobson,
// "Controlling Queue Delay", 2012), in the form for servers (Maurer, "Fail at Scale", 2015): a burst waits, and a
// standing queue drops what is older than target. Waiters are served in order. Each lane is judged by itself, so one
// principal's flood drops only its own.
type lane struct {
	key laneKey
	// turn is its place in Pool.turns.
	turn *list.Element
	// waiters has the oldest first.
	waiters list.List
	// slowSince and slowLast are the first and the last time in a row that the oldest waiter was too old.
	slowSince, slowLast time.Time
}

type laneKey struct {
	client  Client
	patient bool
}

type waiter struct {
	client Client
	n      int64
	since  time.Time
	place  *list.Element
	// outcome gets one value, when the waiter is taken out of its lane.
	outcome chan error
}

func (l *lane) add(w *waiter) {
	w.place = l.waiters.PushBack(w)
	l.shed(w.since)
}

func (l *lane) answer(w *waiter, err error) {
	l.waiters.Remove(w.place)
	w.outcome <- err
}

func (l *lane) isLate() bool { return !l.slowSince.IsZero() && l.slowLast.Sub(l.slowSince) >= interval }

func (l *lane) oldest() *waiter { return l.waiters.Front().Value.(*waiter) }

// shed judges the lane, which must not be empty, and drops what is too old if it is late.
func (l *lane) shed(now time.Time) {
	switch {
	case l.key.patient:
		return
	case now.Sub(l.oldest().since) > target:
		if l.slowLast = now; l.slowSince.IsZero() {
			l.slowSince = now
		}
	case !l.isLate() || now.Sub(l.slowLast) >= interval:
		l.slowSince = time.Time{}
	}
	for l.isLate() && l.waiters.Len() > 0 && now.Sub(l.oldest().since) > target {
		l.answer(l.oldest(), ErrLate)
	}
}
