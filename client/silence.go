package client

import (
	"context"
	"sync"
	"time"
)

// attemptContext is the context of an attempt that a silenceWatch ends.
type attemptContext struct {
	context.Context
	cancel context.CancelCauseFunc
	node   *endpoint
	// link, unless it is nil, ends the attempt with errMoved when it retires.
	link *link
	// follows ends the attempt with errSuperseded if it has waited for suspectAfter, and another node leads.
	follows bool
	// The node is suspected at suspectAt, and the attempt ends at deadline. Both may be zero.
	began, suspectAt, deadline time.Time
	// index is the place in silenceWatch.attempts.
	index int
}

func (a *attemptContext) Deadline() (time.Time, bool) {
	deadline, bounded := a.Context.Deadline()
	if a.deadline.IsZero() || (bounded && deadline.Before(a.deadline)) {
		return deadline, bounded
	}
	return a.deadline, true
}

func (a *attemptContext) Err() error {
	err := a.Context.Err()
	if err != nil && context.Cause(a.Context) == context.DeadlineExceeded {
		return context.DeadlineExceeded
	}
	return err
}

// silenceWatch ends the attempts that a node leaves unanswered. It has one timer for all of them, which follows the
// oldest: timers for each attempt would cost more than a call on a shared stream does.
type silenceWatch struct {
	nodes *endpoints
	// closed ends all attempts with ErrClosed.
	closed context.Context

	mu       sync.Mutex
	attempts []*attemptContext
	// timer calls look at due, which is zero while it does not run.
	timer *time.Timer
	due   time.Time
}

// begin makes an attempt a child of ctx, and watches it. end must follow.
func (w *silenceWatch) begin(ctx context.Context, a *attemptContext) {
	a.Context, a.cancel = context.WithCancelCause(ctx)
	w.mu.Lock()
	defer w.mu.Unlock()
	a.index = len(w.attempts)
	w.attempts = append(w.attempts, a)
	w.judge(a, a.began, nil)
}

func (w *silenceWatch) end(a *attemptContext) {
	a.cancel(nil)
	w.mu.Lock()
	defer w.mu.Unlock()
	last := len(w.attempts) - 1
	w.attempts[a.index], w.attempts[last].index = w.attempts[last], a.index
	w.attempts[last] = nil
	w.attempts = w.attempts[:last]
}

// kick has the watch look at once. Call it when the leader changes, a link retires or the client closes.
func (w *silenceWatch) kick() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.attempts) > 0 {
		w.lookAt(time.Now())
	}
}

// lookAt is called with mu held.
func (w *silenceWatch) lookAt(at time.Time) {
	if !w.due.IsZero() && !at.Before(w.due) {
		return
	}
	if w.due = at; w.timer == nil {
		w.timer = time.AfterFunc(time.Until(at), w.look)
	} else {
		w.timer.Reset(time.Until(at))
	}
}

func (w *silenceWatch) look() {
	w.mu.Lock()
	w.due = time.Time{} // before the leader is read, so that no kick is lost
	w.mu.Unlock()
	leader, suspects := w.nodes.knownLeader(), map[*endpoint]bool{}
	w.mu.Lock()
	now := time.Now()
	for _, a := range w.attempts {
		if !a.suspectAt.IsZero() && !now.Before(a.suspectAt) {
			a.suspectAt, suspects[a.node] = time.Time{}, true
		}
		w.judge(a, now, leader)
	}
	w.mu.Unlock()
	for node := range suspects {
		node.suspect()
	}
}

// judge ends an attempt, or has the watch look at it again in time. It is called with mu held.
func (w *silenceWatch) judge(a *attemptContext, now time.Time, leader *endpoint) {
	followsAt := a.began.Add(suspectAfter)
	switch {
	case w.closed.Err() != nil:
		a.cancel(ErrClosed)
	case a.link != nil && a.link.isRetired():
		a.cancel(errMoved)
	case !a.deadline.IsZero() && !now.Before(a.deadline):
		a.cancel(context.DeadlineExceeded)
	case a.follows && leader != nil && leader != a.node && !now.Before(followsAt):
		a.cancel(errSuperseded)
	default:
		// A look takes time for each attempt, so thousands of attempts at a silent node share their looks.
		earliest := now.Add(time.Duration(len(w.attempts)) * time.Microsecond)
		for _, at := range [...]time.Time{followsAt, a.suspectAt, a.deadline} {
			if at.After(earliest) {
				w.lookAt(at)
			} else if at.After(now) {
				w.lookAt(earliest)
			}
		}
	}
}
