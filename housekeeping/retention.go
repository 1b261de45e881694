package housekeeping

import (
	"context"
	"errors"
	"maps"
	"reflect"
	"slices"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/jobs"
	"tidemark/internal/query"
)

// retention does what the policies ask for, in rounds. A round looks at the timelines that were written to or have
// become due since the last one, or at all if it does not know which those are.
type retention struct {
	*Keeper
	job *jobs.Worker
	memory
	// backlog is what the last step has left.
	backlog atomic.Pointer[jobs.Backlog]
}

// memory is what a leader remembers from one step to the next.
type memory struct {
	policies []tidemark.Policy
	// compacted is when the last round began that has finished all its timelines; zero if there was none. Revision
	// entries that were old enough then were looked at.
	compacted time.Time
	// schedule has the timelines that the next round has to look at; nil means all.
	schedule *schedule
	// carried are those that the next round looks at in any case: they have failed, or wait for the archive.
	carried map[tidemark.TimelineID]bool
	// round is nil between two rounds.
	round *round
}

// round is the work that is left of one round.
type round struct {
	// begun is its beginning by the cluster clock, or zero while the clocks do not agree.
	// started is the same moment by this node's clock.
	begun, started time.Time
	// queue comes first, then due, then the timelines of the policies in unlisted that follow after.
	queue    []visit
	due      []uint64
	unlisted []tidemark.Policy
	after    tidemark.TimelineID
	// again are the timelines that need another command. They come last, so a long one holds up no other.
	again  []visit
	failed uint64
	// passedOver says that the policies or the clocks have changed during the round.
	passedOver bool
}

// visit is a look at a timeline. Its revision entries before from are done.
type visit struct {
	id   tidemark.TimelineID
	from tidemark.SeqID
}

func (k *Keeper) addRetention(after *jobs.Worker) *retention {
	r := &retention{Keeper: k}
	r.backlog.Store(&jobs.Backlog{})
	r.job = k.runner.Add(jobs.Job{
		Name: "retention", Level: fsm.LevelPolicies, Clock: jobs.TrustedClockInPart, Every: k.Interval, After: after,
		Pending: func(tidemark.Time) (jobs.Backlog, error) { return *r.backlog.Load(), nil },
		Step:    r.step, Idle: r.forget,
	})
	return r
}

func (r *retention) forget(context.Context) {
	r.memory = memory{}
	r.backlog.Store(&jobs.Backlog{})
	r.Store.TakeTouched(nil)
}

func (r *retention) step(ctx context.Context, _ tidemark.Time) (more bool, err error) {
	if r.round == nil {
		if err := r.begin(); err != nil {
			return false, err
		}
	}
	round := r.round
	if err = r.fill(); err == nil {
		err = r.visitSome(ctx)
	}
	first := len(round.queue) + len(round.due)
	r.backlog.Store(&jobs.Backlog{Items: uint64(first+len(round.again)) + round.failed, More: len(round.unlisted) > 0})
	switch {
	case err != nil || first+len(round.unlisted) > 0:
		return true, err
	case len(round.again) > 0 && time.Since(round.started) < r.Interval:
		round.queue, round.again = round.again, nil
		return true, nil
	}
	r.finish()
	return len(round.again) > 0, nil
}

func (r *retention) begin() error {
	policies, _, err := r.Store.Policies()
	if err != nil {
		return err
	}
	round := &round{started: time.Now()}
	if now, err := r.Node.AgreedTime(); err == nil {
		round.begun = now
	}
	if imported := r.revisionsImported.Swap(false); imported || !reflect.DeepEqual(policies, r.policies) {
		r.memory = memory{policies: policies}
	}
	if r.addTouched() {
		if !round.begun.IsZero() {
			r.schedule.advance(timeOf(round.begun))
		}
		// In the order of their keys, which the store reads fastest.
		round.due = slices.Sorted(maps.Keys(r.schedule.now))
		if !round.begun.IsZero() {
			r.schedule.now = make(map[uint64]tidemark.Time)
		}
		for _, id := range slices.Sorted(maps.Keys(r.carried)) {
			round.queue = append(round.queue, visit{id: id})
		}
	} else {
		round.unlisted = policies
		r.schedule = nil
		if !round.begun.IsZero() {
			r.schedule = newSchedule()
		}
	}
	r.carried = make(map[tidemark.TimelineID]bool)
	r.round = round
	return nil
}

// addTouched adds what was written to the schedule, and reports whether that has all timelines then.
func (r *retention) addTouched() bool {
	var prefixes []string
	for i := range r.policies {
		prefixes = append(prefixes, r.policies[i].Prefix)
	}
	touched, complete := r.Store.TakeTouched(prefixes)
	if r.schedule == nil || !complete {
		return false
	}
	for _, number := range touched {
		r.schedule.addNow(number, 0)
	}
	return true
}

// fill adds the next timelines to an empty queue.
func (r *retention) fill() error {
	round := r.round
	if len(round.queue) > 0 {
		return nil
	}
	for ; len(round.due) > 0 && len(round.queue) < maxTrims; round.due = round.due[1:] {
		id, err := r.Store.TimelineOf(round.due[0])
		if err != nil {
			return err
		}
		round.queue = append(round.queue, visit{id: id})
	}
	for pages := len(round.unlisted); pages > 0 && len(round.queue) < maxTrims; pages-- {
		if err := r.list(); err != nil {
			return err
		}
	}
	return nil
}

// list adds the next page of the timelines of the first unlisted policy.
func (r *retention) list() error {
	round := r.round
	policy := &round.unlisted[0]
	page, err := r.Store.Timelines(policy.Prefix, round.after, tidemark.MaxListItems)
	if err != nil {
		return err
	}
	for i := range page.Timelines {
		round.after = page.Timelines[i].Head.Timeline
		// Any other timeline has its turn with its own policy.
		if holds := query.PolicyOf(r.policies, round.after); holds != nil && holds.Prefix == policy.Prefix {
			round.queue = append(round.queue, visit{id: round.after})
		}
	}
	if !page.More {
		round.unlisted = round.unlisted[1:]
		round.after = ""
	}
	return nil
}

// visitSome works off the start of the queue. After an error, the queue still has those timelines.
func (r *retention) visitSome(ctx context.Context) error {
	round := r.round
	var batch trims
	var again []tidemark.TimelineID
	visited := 0
	for ; visited < len(round.queue) && !batch.full() && (visited == 0 || !jobs.Tired(ctx)); visited++ {
		v := &round.queue[visited]
		more, err := r.visit(ctx, &batch, v)
		if isUnproposed(err) || ctx.Err() != nil {
			return errors.Join(err, ctx.Err())
		}
		if err != nil {
			r.fail(v.id, inTimeline(v.id, err))
		} else if more {
			again = append(again, v.id)
		}
	}
	unfinished, err := batch.propose(ctx, r.Node, r.fail)
	if err != nil {
		return err
	}
	for _, v := range round.queue[:visited] {
		if (slices.Contains(again, v.id) || slices.Contains(unfinished, v.id)) && !r.job.Aside(v.id) {
			round.again = append(round.again, v)
		}
	}
	round.queue = round.queue[visited:]
	return nil
}

// fail leaves a timeline to the next round.
func (r *retention) fail(id any, err error) {
	r.job.Fail(id, err)
	r.carried[id.(tidemark.TimelineID)] = true
	r.round.failed++
}

// finish ends the round. It drops the schedule if the round may have passed over something for good.
func (r *retention) finish() {
	round := r.round
	r.round = nil
	for _, v := range round.again {
		r.carried[v.id] = true
	}
	if round.begun.IsZero() {
		return
	}
	if round.passedOver {
		r.schedule = nil
	}
	if round.failed == 0 && len(round.again) == 0 {
		r.compacted = round.begun
	}
}
