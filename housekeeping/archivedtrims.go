package housekeeping

import (
	"cmp"
	"context"
	"reflect"
	"sync"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/jobs"
)

// archivedTrimmer does the trims of retention that need the archive. It is a job of its own, so retention never waits
// for the bucket. Retention offers a timeline in each round until it is trimmed.
type archivedTrimmer struct {
	*Keeper
	job *jobs.Worker

	mu sync.Mutex
	// queue has each timeline of queued once, in the order of the offers.
	queue  []tidemark.TimelineID
	queued map[tidemark.TimelineID]bool
}

func (k *Keeper) addArchivedTrimmer(after *jobs.Worker) *archivedTrimmer {
	a := &archivedTrimmer{Keeper: k, queued: map[tidemark.TimelineID]bool{}}
	a.job = k.runner.Add(jobs.Job{
		Name: "cold-retention", Level: fsm.LevelPolicies, Clock: jobs.TrustedClockInPart, Every: k.Interval,
		After: after, MaxWaiting: maxThaws, Pending: a.pending, Step: a.step, Idle: a.forget,
	})
	return a
}

func (a *archivedTrimmer) offer(id tidemark.TimelineID) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !a.queued[id] {
		a.queued[id] = true
		a.queue = append(a.queue, id)
	}
}

func (a *archivedTrimmer) take() (id tidemark.TimelineID, ok bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if len(a.queue) == 0 {
		return "", false
	}
	id, a.queue = a.queue[0], a.queue[1:]
	delete(a.queued, id)
	return id, true
}

func (a *archivedTrimmer) forget(context.Context) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.queue = nil
	clear(a.queued)
}

func (a *archivedTrimmer) pending(tidemark.Time) (jobs.Backlog, error) {
	unfinished := a.job.Unfinished()
	a.mu.Lock()
	defer a.mu.Unlock()
	return jobs.Backlog{Items: max(uint64(len(a.queue)), unfinished)}, nil
}

func (a *archivedTrimmer) step(ctx context.Context, _ tidemark.Time) (more bool, err error) {
	if !a.job.HasRoom() {
		return false, nil
	}
	id, ok := a.take()
	if ok {
		a.job.Do(ctx, id, func(ctx context.Context) error { return inTimeline(id, a.trim(ctx, id)) })
	}
	return ok, nil
}

// trim returns when the policy lets nothing more go. After timelineRuns commands the other timelines have their turn.
func (a *archivedTrimmer) trim(ctx context.Context, id tidemark.TimelineID) error {
	for range timelineRuns {
		policy, err := a.policyOf(id)
		if err != nil {
			return err
		}
		trim, entries, err := a.nextTrim(ctx, id, policy, true)
		if err != nil || entries == 0 {
			return err
		}
		// The policy may have changed during the wait for the bucket, and what a trim deletes is gone for good.
		if now, err := a.policyOf(id); err != nil || !reflect.DeepEqual(now, policy) {
			return err
		}
		var batch trims
		var refusal error
		batch.add(id, trim, entries)
		_, err = batch.propose(ctx, a.Node, func(_ any, err error) { refusal = err })
		if err := cmp.Or(err, refusal, jobs.Rest(ctx)); err != nil {
			return err
		}
	}
	a.offer(id)
	return nil
}
