package housekeeping

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/archive"
	"tidemark/housekeeping/jobs"
	"tidemark/internal/query"
)

const (
	// movers is how many timelines are archived at a time. Most of a move is spent waiting for the bucket.
	movers = 32
	// moveSlice is how long the mover works before the garbage has its turn, and timelineRuns how many runs of one
	// timeline it moves before the others have theirs.
	moveSlice    = time.Minute
	timelineRuns = 64
)

// mover moves old entries to the archive, and has its garbage collected. It has a schedule of its own.
type mover struct {
	*Keeper
	job *jobs.Worker
	// resume is the number of the timeline with which the next step begins.
	resume uint64
	// turn is held for a plan and the rest after it. It guards pace.
	turn chan struct{}
	pace movePace

	mu       sync.Mutex
	schedule *schedule
	// oldest is since when the timelines have been due that the schedule had at the last look, or 0.
	oldest tidemark.Time
}

func (k *Keeper) addMover(after *jobs.Worker) *mover {
	m := &mover{Keeper: k, turn: make(chan struct{}, 1), schedule: newSchedule(), pace: movePace{options: &k.Options}}
	m.job = k.runner.Add(jobs.Job{
		Name: "archiving", Level: fsm.LevelArchiveClaims, Clock: jobs.TrustedClockInPart, Every: k.Interval,
		After: after, Pending: m.pending, Step: m.step, Idle: m.idle,
	})
	return m
}

// offer has a timeline looked at after the present round of retention.
func (m *mover) offer(number uint64, since tidemark.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.schedule.addNow(number, since)
}

// idle is for a node that does not lead. When it does, retention offers all timelines again.
func (m *mover) idle(ctx context.Context) {
	m.Archive.Watch(ctx)
	m.Archive.SetWaiting(0)
	if !m.Node.IsLeader() {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.schedule = newSchedule()
	}
}

func (m *mover) pending(tidemark.Time) (jobs.Backlog, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return jobs.Backlog{Items: uint64(len(m.schedule.now)), Oldest: m.oldest}, nil
}

func (m *mover) step(ctx context.Context, _ tidemark.Time) (more bool, err error) {
	defer jobs.Waiting(ctx)() // the pace counts the work
	m.Archive.Watch(ctx)
	now, doubt := m.Node.AgreedTime()
	if doubt == nil {
		more, err = m.moveDue(ctx, timeOf(now))
	}
	if m.Archive.Configured() {
		// While the clock is in doubt, Tend only tells the archive's status so.
		if untended := m.Archive.Tend(ctx, moveSlice); doubt == nil {
			err = errors.Join(err, untended)
		}
	}
	return more, err
}

// due returns the timelines to look at, in the order of their keys, and tells the archive how many they are.
func (m *mover) due(now tidemark.Time) []uint64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.schedule.advance(now)
	m.Archive.SetWaiting(len(m.schedule.now))
	m.oldest = 0
	for _, since := range m.schedule.now {
		m.oldest = min(cmp.Or(m.oldest, since), since)
	}
	return slices.Sorted(maps.Keys(m.schedule.now))
}

// moveDue looks at the timelines that are due, for a moveSlice. What is left or has failed stays due. Only an error
// that all timelines would meet ends it early.
func (m *mover) moveDue(ctx context.Context, now tidemark.Time) (more bool, err error) {
	due := m.due(now)
	// Those that the last step has not reached come first.
	resume, _ := slices.BinarySearch(due, m.resume)
	group, going := errgroup.WithContext(ctx)
	group.SetLimit(movers)
	end := time.Now().Add(moveSlice)
	var left atomic.Bool
	for _, number := range slices.Concat(due[resume:], due[:resume]) {
		if going.Err() != nil || time.Now().After(end) {
			left.Store(true)
			break
		}
		if m.job.Aside(number) {
			continue
		}
		m.resume = number + 1
		group.Go(func() error {
			more, err := m.visit(ctx, number)
			if more {
				left.Store(true)
			}
			if err == nil || archive.IsOutage(err) || ctx.Err() != nil || !m.Node.IsLeader() {
				return err
			}
			m.job.Fail(number, fmt.Errorf("timeline number %d: %w", number, err))
			return nil
		})
	}
	err = group.Wait()
	m.due(now)
	return left.Load(), err
}

// visit archives what the policy of a timeline asks for, and reports whether it has left some.
func (m *mover) visit(ctx context.Context, number uint64) (more bool, err error) {
	m.mu.Lock()
	since := m.schedule.now[number]
	delete(m.schedule.now, number) // first, so that an offer meanwhile counts
	m.mu.Unlock()
	due, more, err := m.moveRuns(ctx, number)
	m.mu.Lock()
	defer m.mu.Unlock()
	if err != nil || more {
		m.schedule.addNow(number, since)
	} else if due != 0 {
		m.schedule.add(number, due)
	}
	return more, err
}

// moveRuns returns when time alone may bring more work, or 0, and whether it has left some.
func (m *mover) moveRuns(ctx context.Context, number uint64) (due tidemark.Time, more bool, err error) {
	id, err := m.Store.TimelineOf(number)
	if err != nil {
		return 0, false, err
	}
	from := tidemark.SeqID(0)
	for range timelineRuns {
		plan, err := m.plan(ctx, id, from)
		if plan.Due != 0 && (due == 0 || plan.Due < due) {
			due = plan.Due
		}
		if err != nil || plan.Content == nil {
			return due, false, err
		}
		if from, err = m.move(ctx, &plan); err != nil {
			return 0, false, err
		}
	}
	return 0, true, nil
}

// move returns where the next plan begins.
func (m *mover) move(ctx context.Context, plan *query.RunPlan) (from tidemark.SeqID, err error) {
	if err := m.Archive.Claim(ctx); err != nil {
		return 0, err
	}
	if plan.Small != nil && m.disk.Full() == nil { // on a nearly full disk, a small run stays as it is
		err := m.Archive.Thaw(ctx, m.Node, plan.Small)
		if archive.BadRun(err) == nil {
			return plan.Small.First, err
		}
	}
	moved, err := m.Archive.Move(ctx, plan)
	if moved {
		return plan.Run.Object.Last + 1, nil
	}
	return plan.Run.First, err
}

// plan asks the policy that holds now. One mover plans at a time, and rests afterwards while clients ask for anything.
func (m *mover) plan(ctx context.Context, id tidemark.TimelineID, from tidemark.SeqID) (plan query.RunPlan, err error) {
	select {
	case m.turn <- struct{}{}:
		defer func() { <-m.turn }()
	case <-ctx.Done():
		return plan, ctx.Err()
	}
	began := time.Now()
	policies, _, err := m.Store.Policies()
	policy := query.PolicyOf(policies, id)
	if err != nil || policy == nil {
		return plan, err
	}
	now, err := m.Node.AgreedTime()
	if err != nil {
		return plan, fmt.Errorf("%w: %w", tidemark.ErrArchiveUnavailable, err) // for all timelines
	}
	plan, err = m.Archive.Plan(id, policy, timeOf(now), from)
	m.pace.planned(&plan, time.Since(began))
	m.pace.rest(ctx)
	return plan, err
}
