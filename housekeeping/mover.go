package housekeeping

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/archive"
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

// mover moves old entries to the archive, and has its garbage collected. It has a goroutine and a schedule of its own,
// so a bucket that hangs does not hold up retention.
type mover struct {
	*Keeper
	// wake has room for one.
	wake chan struct{}
	// resume is the number of the timeline with which the next round begins.
	resume uint64
	// turn is held for a plan and the rest after it. It guards pace.
	turn chan struct{}
	pace movePace

	mu       sync.Mutex
	schedule *schedule
}

func newMover(k *Keeper) *mover {
	return &mover{
		Keeper: k, wake: make(chan struct{}, 1), turn: make(chan struct{}, 1), schedule: newSchedule(),
		pace: movePace{options: &k.Options},
	}
}

// offer has a timeline looked at after the present round of retention.
func (m *mover) offer(number uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.schedule.now[number] = struct{}{}
}

// forget is for a node that does not lead. When it does, retention offers all timelines again.
func (m *mover) forget() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.schedule = newSchedule()
}

// signal starts a round, or another one after that which is under way.
func (m *mover) signal() {
	select {
	case m.wake <- struct{}{}:
	default:
	}
}

func (m *mover) run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-m.wake:
		}
		m.Archive.Watch(ctx)
		if !m.Node.IsLeader() || m.Store.Level() < fsm.LevelArchiveClaims {
			m.Archive.SetWaiting(0)
			continue
		}
		m.reportArchive(ctx, "archiving was given up for now", m.round(ctx))
		if m.Archive.Configured() {
			m.reportArchive(ctx, "collecting garbage was given up for now", m.Archive.Tend(ctx, moveSlice))
		}
	}
}

// reportArchive leaves the failures of the bucket to the archive, which has logged them.
func (m *mover) reportArchive(ctx context.Context, message string, err error) {
	if !archive.IsError(err) {
		m.report(ctx, message, err)
	}
}

// due returns the timelines to look at, in the order of their keys, and tells the archive how many they are.
func (m *mover) due(now time.Time) []uint64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.schedule.advance(timeOf(now))
	m.Archive.SetWaiting(len(m.schedule.now))
	return slices.Sorted(maps.Keys(m.schedule.now))
}

// round looks at the timelines that are due, for a moveSlice. The first failure ends it, and what is left stays due.
func (m *mover) round(ctx context.Context) error {
	now, err := m.Node.AgreedTime()
	if err != nil {
		return nil // the clocks do not say what is old
	}
	due := m.due(now)
	// Those that the last round has not reached come first.
	resume, _ := slices.BinarySearch(due, m.resume)
	group, going := errgroup.WithContext(ctx)
	group.SetLimit(movers)
	end := time.Now().Add(moveSlice)
	for _, number := range slices.Concat(due[resume:], due[:resume]) {
		if going.Err() != nil {
			break
		}
		if time.Now().After(end) {
			m.signal()
			break
		}
		m.resume = number + 1
		group.Go(func() error { return m.visit(ctx, number) })
	}
	err = group.Wait()
	m.due(now)
	return err
}

// visit archives what the policy of a timeline asks for.
func (m *mover) visit(ctx context.Context, number uint64) error {
	m.mu.Lock()
	delete(m.schedule.now, number) // first, so that an offer meanwhile counts
	m.mu.Unlock()
	due, more, err := m.moveRuns(ctx, number)
	m.mu.Lock()
	defer m.mu.Unlock()
	if err != nil || more {
		m.schedule.now[number] = struct{}{}
	} else if due != 0 {
		m.schedule.add(number, due)
	}
	if more {
		m.signal()
	}
	return err
}

// moveRuns returns when time alone may bring more work, or 0, and whether it has left some.
func (m *mover) moveRuns(ctx context.Context, number uint64) (due tidemark.Time, more bool, err error) {
	id, err := m.Store.(scheduler).TimelineOf(number)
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
	if plan.Small != nil {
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
		return plan, err
	}
	plan, err = m.Archive.Plan(id, policy, timeOf(now), from)
	m.pace.planned(&plan, time.Since(began))
	m.pace.rest(ctx)
	return plan, err
}
