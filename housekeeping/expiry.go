package housekeeping

import (
	"context"
	"errors"
	"fmt"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/archive"
	"tidemark/housekeeping/jobs"
	"tidemark/internal/query"
)

// expirer trims the entries whose lifetime has ended. It asks no policy. It goes through the queue in passes, and gives
// a timeline one command in each, so a long history holds up no other. Its work grows with the users' traffic, so it
// takes no share of the jobs' time.
//
// A trim may be applied after the lifetime has changed. It then removes only entries that had expired before.
type expirer struct {
	*Keeper
	job *jobs.Worker
	// after is the last item that this pass has visited, and again says that it has left expired entries.
	after query.Expiry
	again bool
}

func (k *Keeper) addExpirer() *jobs.Worker {
	e := &expirer{Keeper: k}
	e.job = k.runner.Add(jobs.Job{
		Name: "expiry", Level: fsm.LevelLifetimes, Clock: jobs.TrustedClock, Unshared: true, Every: k.PollInterval,
		MaxWaiting: maxThaws, Pending: e.pending, Step: e.step,
	})
	return e.job
}

func (e *expirer) pending(now tidemark.Time) (jobs.Backlog, error) {
	due, err := e.Store.Expiries(query.Expiry{}, now, jobs.MaxCounted)
	if len(due) == 0 {
		return jobs.Backlog{}, err
	}
	return jobs.Counted(len(due), due[0].Due), err
}

func (e *expirer) step(ctx context.Context, now tidemark.Time) (more bool, err error) {
	due, err := e.Store.Expiries(e.after, now, maxTrims)
	if err != nil {
		return false, err
	}
	more = len(due) == maxTrims
	var batch trims
	for ; len(due) > 0 && !batch.full(); due = due[1:] {
		e.after = due[0]
		e.visit(ctx, &batch, e.after.Number, now)
	}
	unfinished, err := batch.propose(ctx, e.Node, e.job.Fail)
	e.again = e.again || len(unfinished) > 0
	if more || len(due) > 0 {
		return true, err
	}
	more = e.again
	e.after = query.Expiry{}
	e.again = false
	return more, err
}

// visit adds the next trim of a timeline to a batch, or brings back the runs that it needs.
func (e *expirer) visit(ctx context.Context, batch *trims, number uint64, now tidemark.Time) {
	if e.job.Aside(number) {
		return
	}
	switch expired, err := e.Store.Expired(number, now); {
	case err != nil:
		e.job.Fail(number, fmt.Errorf("timeline number %d: %w", number, err))
	case expired.Step > expired.From:
		batch.add(number, fsm.Trim{Timeline: expired.Timeline, First: expired.Step}, uint64(expired.Step-expired.From))
		e.again = e.again || expired.Step < expired.Kept
	case expired.Kept > expired.From:
		thawed := e.job.Do(ctx, number, func(ctx context.Context) error { return e.thaw(ctx, expired) })
		e.again = e.again || thawed
	}
}

func (e *expirer) thaw(ctx context.Context, expired query.Expired) error {
	err := archive.ErrNotConfigured
	if e.Archive != nil {
		ctx, cancel := context.WithTimeout(ctx, time.Minute)
		defer cancel()
		_, err = e.thawForTrim(ctx, expired.Timeline, expired.Kept)
	}
	if errors.Is(err, tidemark.ErrTimelineNotFound) {
		return nil
	}
	return inTimeline(expired.Timeline, err)
}
