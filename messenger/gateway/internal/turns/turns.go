// Package turns lets a crowd wait for a few places, without a goroutine for each waiter. It refuses nobody as long as
// the work in those places succeeds. Its callers bound how often one party waits.
package turns

import (
	"container/list"
	"errors"
	"slices"
	"sync"
	"time"
)

const (
	// reserveShare is the part of the window that is added to it for those who have moved up.
	reserveShare = 4
	// sweepInterval is how late a wait may be given up.
	sweepInterval = time.Second
)

// ErrStalled is returned when a wait has lasted for the queue's patience, and no turn has succeeded in that time or
// the party has ended.
var ErrStalled = errors.New("the wait for a turn has been given up")

// Queue hands out turns. Its waiters stand in named lanes, which are served in rotation, so a crowd in one lane delays
// only itself. Its methods are safe for concurrent use, call no waiter, and may be called with any lock held.
type Queue struct {
	window   func() int
	patience time.Duration

	mu sync.Mutex // guards the fields below, and all parties
	// ordinary and reserved count the turns that have begun and not ended.
	ordinary, reserved int
	lanes              map[string]*lane
	// rotation has the lanes, the next one first. urgent has the waiters that have moved up. They also stay in their
	// lanes, and take the place that comes first.
	rotation, urgent list.List
	waiting          int
	// stalled have left their lanes, and have yet to hear of it.
	stalled []*waiter
	// succeeded is when a turn last did.
	succeeded time.Time
	// serving says that the goroutine of serve runs, and sweeping that the timer of sweep does.
	serving, sweeping bool
}

// Party is one who waits, perhaps several times at once, and always in the same queue. Its zero value is ready for use.
type Party struct {
	waiters []*waiter
	ended   bool
}

type lane struct {
	name       string
	waiters    list.List
	inRotation *list.Element
}

type waiter struct {
	party            *Party
	lane             *lane
	inLane, inUrgent *list.Element
	since            time.Time
	begin            func(Turn, error)
}

// Turn is one place. End must follow.
type Turn struct {
	// Deadline is when the work should be given up. A wait without any success in the queue has used up some of it.
	Deadline time.Time
	queue    *Queue
	reserved bool
}

// New returns a queue. window returns the present number of places, which must be positive. It must not use the queue.
func New(window func() int, patience time.Duration) *Queue {
	return &Queue{window: window, patience: patience, lanes: map[string]*lane{}}
}

// Try returns a turn if a place is free and nobody waits.
func (q *Queue) Try() (Turn, bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.waiting > 0 || q.ordinary >= q.window() {
		return Turn{}, false
	}
	q.ordinary++
	return Turn{Deadline: time.Now().Add(q.patience), queue: q}, true
}

// Wait has begin called once, with a turn or with ErrStalled. One goroutine calls all waiters, so begin must not block.
func (q *Queue) Wait(p *Party, laneName string, begin func(Turn, error)) {
	q.mu.Lock()
	defer q.mu.Unlock()
	l := q.lanes[laneName]
	if l == nil {
		l = &lane{name: laneName}
		l.inRotation = q.rotation.PushBack(l)
		q.lanes[laneName] = l
	}
	w := &waiter{party: p, lane: l, since: time.Now(), begin: begin}
	w.inLane = l.waiters.PushBack(w)
	p.waiters = append(p.waiters, w)
	q.waiting++
	q.sweepSoon()
	q.serveSoon()
}

// MoveUp lets the present waits of a party pass those of the others.
func (q *Queue) MoveUp(p *Party) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, w := range p.waiters {
		if w.inUrgent == nil {
			w.inUrgent = q.urgent.PushBack(w)
		}
	}
	q.serveSoon()
}

// EndParty limits all waits of a party to the queue's patience. Parties that come and go would otherwise pile up.
func (q *Queue) EndParty(p *Party) {
	q.mu.Lock()
	defer q.mu.Unlock()
	p.ended = true
}

// Waiting returns the number of waits.
func (q *Queue) Waiting() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.waiting
}

// Begun returns the number of turns that have not ended.
func (q *Queue) Begun() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.ordinary + q.reserved
}

// End gives the place back.
func (t Turn) End(succeeded bool) {
	q := t.queue
	q.mu.Lock()
	defer q.mu.Unlock()
	if t.reserved {
		q.reserved--
	} else {
		q.ordinary--
	}
	if succeeded {
		q.succeeded = time.Now()
	}
	q.serveSoon()
}

// next returns the waiter for which a place is free, or nil.
func (q *Queue) next() (w *waiter, reserved bool) {
	if q.waiting == 0 {
		return nil, false
	}
	switch window := q.window(); {
	case q.urgent.Len() > 0 && q.reserved < max(window/reserveShare, 1):
		return q.urgent.Front().Value.(*waiter), true
	case q.ordinary < window:
		return q.rotation.Front().Value.(*lane).waiters.Front().Value.(*waiter), false
	}
	return nil, false
}

func (q *Queue) serveSoon() {
	if q.serving {
		return
	}
	if w, _ := q.next(); w != nil || len(q.stalled) > 0 {
		q.serving = true
		go q.serve()
	}
}

func (q *Queue) serve() {
	for {
		w, turn, err := q.take()
		if w == nil {
			return
		}
		w.begin(turn, err)
	}
}

// take returns the next waiter with its outcome. After nil, serve must end.
func (q *Queue) take() (*waiter, Turn, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.stalled) > 0 {
		w := q.stalled[0]
		q.stalled[0] = nil
		q.stalled = q.stalled[1:]
		return w, Turn{}, ErrStalled
	}
	w, reserved := q.next()
	if w == nil {
		q.serving = false
		return nil, Turn{}, nil
	}
	turn := Turn{Deadline: q.deadlineOf(w), queue: q, reserved: reserved}
	switch {
	case !time.Now().Before(turn.Deadline):
		q.remove(w)
		return w, Turn{}, ErrStalled
	case reserved:
		q.reserved++
	default:
		q.ordinary++
		q.rotation.MoveToBack(w.lane.inRotation)
	}
	q.remove(w)
	return w, turn, nil
}

func (q *Queue) deadlineOf(w *waiter) time.Time {
	if q.succeeded.After(w.since) {
		return q.succeeded.Add(q.patience)
	}
	return w.since.Add(q.patience)
}

func (q *Queue) remove(w *waiter) {
	q.waiting--
	l, p := w.lane, w.party
	l.waiters.Remove(w.inLane)
	if l.waiters.Len() == 0 {
		q.rotation.Remove(l.inRotation)
		delete(q.lanes, l.name)
	}
	if w.inUrgent != nil {
		q.urgent.Remove(w.inUrgent)
	}
	p.waiters = slices.DeleteFunc(p.waiters, func(other *waiter) bool { return other == w })
	if len(p.waiters) == 0 {
		p.waiters = nil // an idle party keeps no memory
	}
}

func (q *Queue) sweepSoon() {
	if !q.sweeping && q.waiting > 0 {
		q.sweeping = true
		time.AfterFunc(sweepInterval, q.sweep)
	}
}

// sweep gives up the waits that have lasted too long.
func (q *Queue) sweep() {
	q.mu.Lock()
	defer q.mu.Unlock()
	now := time.Now()
	for _, l := range q.lanes {
		for place := l.waiters.Front(); place != nil; {
			w := place.Value.(*waiter)
			place = place.Next()
			if now.Sub(w.since) < q.patience {
				break // the rest of the lane is younger
			}
			if w.party.ended || !now.Before(q.deadlineOf(w)) {
				q.remove(w)
				q.stalled = append(q.stalled, w)
			}
		}
	}
	q.sweeping = false
	q.sweepSoon()
	q.serveSoon()
}
