package jobs

import (
	"errors"
	"fmt"
	"time"

	"tidemark"
)

// record is what a worker remembers for Status.
type record struct {
	// behindSince is when the job began to work after it had last caught up, or zero.
	behindSince time.Time
	// lastSuccess is a time of the cluster clock.
	lastSuccess time.Time
	failures    uint64
	// failure is the last error, or nil if nothing has failed since lastSuccess.
	failure              error
	failingSince, logged time.Time
	// failedItems counts the items whose last attempt has failed.
	failedItems int
}

// Status describes a job. It names no user and no timeline, so anybody may see it. Members exchange it as JSON.
type Status struct {
	Name  string        `json:"name"`
	Every time.Duration `json:"every"`
	// Backlog counts the items that are due. More says that it is a lower bound.
	Backlog uint64 `json:"backlog,omitempty"`
	More    bool   `json:"more,omitempty"`
	// Age is how long the oldest of them has been due.
	Age time.Duration `json:"age,omitempty"`
	// LastSuccess is when a step last ended while nothing was failing; zero if none has since this node leads.
	LastSuccess time.Time `json:"last_success,omitzero"`
	// Failures counts the steps and items that have failed since the start of the node.
	Failures uint64 `json:"failures,omitempty"`
	// Failure is the kind of the last error, and FailingFor the time since the first. Both are zero after a success.
	Failure    string        `json:"failure,omitempty"`
	FailingFor time.Duration `json:"failing_for,omitempty"`
	// Held says what keeps the job from all or a part of its work.
	Held string `json:"held,omitempty"`
}

// statusReuse is how long a result of Status is used again. Each client that looks for the leader asks for one.
const statusReuse = 100 * time.Millisecond

// Status describes all jobs. A node that does not lead knows only their names and its own failures. The result must not
// be changed.
func (r *Runner) Status() []Status {
	r.mu.Lock()
	defer r.mu.Unlock()
	if time.Since(r.shownAt) >= statusReuse {
		r.shown = make([]Status, len(r.workers))
		for i, w := range r.workers {
			r.shown[i] = w.status()
		}
		r.shownAt = time.Now()
	}
	return r.shown
}

func (w *Worker) status() Status {
	w.mu.Lock()
	r := w.record
	w.mu.Unlock()
	s := Status{Name: w.job.Name, Every: w.job.Every, Failures: r.failures}
	switch o := &w.runner.options; {
	case !o.Node.IsLeader():
		return s
	case w.job.Unable != nil:
		s.Held = w.job.Unable.Error()
		return s
	case o.Level() < w.job.Level:
		s.Held = fmt.Sprintf("it needs feature level %d, and the cluster has %d", w.job.Level, o.Level())
		return s
	}
	now, doubt := w.now()
	if doubt != nil {
		s.Held = "the clock is not trusted: " + doubt.Error()
	}
	s.LastSuccess = r.lastSuccess
	if r.failure != nil {
		s.Failure = kindOf(r.failure)
		s.FailingFor = time.Since(r.failingSince)
	}
	due, err := w.job.Pending(timeOf(now))
	s.Backlog = due.Items
	s.More = due.More || err != nil
	switch {
	case err != nil:
		s.Failure = kindOf(err)
	case due.Items > 0 && due.Oldest != 0:
		s.Age = max(0, now.Sub(due.Oldest.Go()))
	case due.Items > 0 && !r.behindSince.IsZero():
		s.Age = time.Since(r.behindSince)
	}
	return s
}

// fallBehind notes that the job has work since a time, unless it had some before.
func (w *Worker) fallBehind(since time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.record.behindSince.IsZero() {
		w.record.behindSince = since
	}
}

// observe notes whether the job has caught up.
func (w *Worker) observe() {
	now, _ := w.now()
	if due, err := w.job.Pending(timeOf(now)); err != nil || due.Items > 0 {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.record.behindSince = time.Time{}
}

// kindOf returns what anybody may know of an error. Its text may name users, timelines, files or addresses.
func kindOf(err error) string {
	switch {
	case errors.Is(err, tidemark.ErrArchiveUnavailable):
		return "it cannot use the object store"
	case errors.Is(err, tidemark.ErrArchiveDamaged):
		return "an archived object is damaged"
	case errors.Is(err, tidemark.ErrDiskFull):
		return "it waits for free disk space"
	case errors.Is(err, tidemark.ErrOverloaded):
		return "the leader is overloaded"
	}
	return "see the leader's log"
}
