package housekeeping

import (
	"context"
	"fmt"

	"golang.org/x/sync/semaphore"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/jobs"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
)

const (
	// turnEntries is about how many entries a conversation's turn writes.
	turnEntries = raftlog.MaxEntryWeight
	// maxTurns bounds the turns that have begun, and stepTurns those that one step begins.
	maxTurns, stepTurns = 4096, 256
	// flightEntries bounds the entries of the commands in flight, for each size of conversation. That keeps the log
	// busy, and leaves most of the proposer's queue to the users. A command counts for at least commandEntries.
	flightEntries, commandEntries = 3 * tidemark.MaxRecipients, 15
	// These divide the conversations by the entries that an expiry writes. The first size has the light commands.
	smallReach, mediumReach = raftlog.LightWeight / 4, 512
)

// timerRunner redacts the messages whose timers have run out. That is a part of the users' traffic, and takes no share
// of the jobs' time: the proposer gives each conversation its turns, for posts and expiries alike.
//
// It goes through the queue in passes, and begins a turn for each conversation that has none. The turns run side by
// side, so neither a distant voter nor a conversation that has to wait holds up the others.
type timerRunner struct {
	*Keeper
	job *jobs.Worker
	// small, medium and large have the room for commands in flight. Large groups leave the others theirs.
	small, medium, large *semaphore.Weighted
	// after is the last item that this pass has visited, and until the time at which the pass began.
	after query.Expiry
	until tidemark.Time
}

func (k *Keeper) addTimerRunner() *jobs.Worker {
	r := &timerRunner{
		Keeper: k, small: semaphore.NewWeighted(flightEntries), medium: semaphore.NewWeighted(flightEntries),
		large: semaphore.NewWeighted(flightEntries),
	}
	r.job = k.runner.Add(jobs.Job{
		Name: "timers", Level: fsm.LevelTerms, Clock: jobs.TrustedClock, Unshared: true, Every: k.PollInterval,
		MaxWaiting: maxTurns, Pending: r.pending, Step: r.step,
	})
	return r.job
}

func (r *timerRunner) pending(now tidemark.Time) (jobs.Backlog, error) {
	due, err := r.Store.DueTimers(query.Expiry{}, now, jobs.MaxCounted)
	if len(due) == 0 {
		return jobs.Backlog{}, err
	}
	return jobs.Counted(len(due), due[0].Due), err
}

func (r *timerRunner) step(ctx context.Context, now tidemark.Time) (more bool, err error) {
	resumes := r.after != query.Expiry{}
	if !resumes {
		r.until = now
	}
	due, err := r.Store.DueTimers(r.after, r.until, stepTurns)
	if err != nil {
		return false, err
	}
	for _, next := range due {
		if !r.job.HasRoom() {
			return false, nil // the end of a turn wakes the job
		}
		r.after = next
		r.job.Go(ctx, next.Number, func(ctx context.Context) (bool, error) { return r.turn(ctx, next.Number, now) })
	}
	if len(due) < stepTurns {
		r.after = query.Expiry{}
		return resumes && now-r.until >= tidemark.Time(r.PollInterval), nil // a long pass has missed a poll
	}
	return r.disk.Full() == nil, nil // nearly all would be refused, so one step a poll is enough
}

// turn expires the first due messages of a conversation, and reports whether further ones may be due.
func (r *timerRunner) turn(ctx context.Context, number uint64, now tidemark.Time) (more bool, err error) {
	due, err := r.Store.DueMessages(number, now, turnEntries)
	if err != nil {
		return false, fmt.Errorf("timeline number %d: %w", number, err)
	}
	if len(due.Messages) == 0 {
		return false, nil
	}
	room := r.roomFor(due.Reach)
	entries := int64(min(len(due.Messages)*max(due.Reach, commandEntries), flightEntries))
	if err := room.Acquire(ctx, entries); err != nil {
		return false, err
	}
	defer room.Release(entries)
	expired, err := r.expire(ctx, &due)
	if expired > 0 && err != nil { // the next turn begins with the command that has failed
		return true, nil
	}
	return err == nil && due.More, inTimeline(due.Timeline, err)
}

func (r *timerRunner) roomFor(reach int) *semaphore.Weighted {
	switch {
	case reach <= smallReach:
		return r.small
	case reach <= mediumReach:
		return r.medium
	}
	return r.large
}

// expire proposes the commands of a turn together, and returns how many were applied before the first error.
func (r *timerRunner) expire(ctx context.Context, due *query.DueMessages) (expired int, err error) {
	pipeline, pending := r.Node.NewPipeline(), make([]raftlog.Pending, len(due.Messages))
	for i, m := range due.Messages {
		pending[i] = pipeline.ProposeAsync(fsm.Expire{Timeline: due.Timeline, SeqID: m.SeqID, Due: m.Due}.Encode())
	}
	for i := range pending {
		proposal, err := await(ctx, pending[i])
		if err != nil {
			return i, err
		}
		if archived, ok := proposal.Result().(fsm.ArchivedResult); ok {
			return i, archived.Run.Blame(&query.ArchivedError{Run: archived.Run})
		}
	}
	return len(pending), nil
}
