package housekeeping

import (
	"context"
	"errors"
	"fmt"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/jobs"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
)

// timerStore is the part of a wholeStore that has timers.
type timerStore interface {
	DueTimers(after query.Expiry, now tidemark.Time, limit int) ([]query.Expiry, error)
	DueMessages(number uint64, now tidemark.Time, inboxes int) (query.DueMessages, error)
}

// A conversation's turn writes about turnEntries entries, and a step ends after stepEntries or stepTimelines.
const turnEntries, stepEntries, stepTimelines = 400, 2000, 512

// timerRunner redacts the messages whose timers have run out. It goes through the queue in passes, and gives a
// conversation one turn in each, so a backlog holds up no other.
type timerRunner struct {
	*Keeper
	job *jobs.Worker
	// after is the last item that this pass has visited. unfinished has the timelines whose turn has left messages:
	// they move back in the queue, where the pass meets them again.
	after      query.Expiry
	unfinished map[uint64]bool
}

func (k *Keeper) addTimerRunner() *jobs.Worker {
	r := &timerRunner{Keeper: k, unfinished: map[uint64]bool{}}
	r.job = k.runner.Add(jobs.Job{
		Name: "timers", Level: fsm.LevelTerms, Clock: jobs.TrustedClock, Urgent: true, Every: k.PollInterval,
		Unable: k.partial, Pending: r.pending, Step: r.step,
	})
	return r.job
}

func (r *timerRunner) pending(now tidemark.Time) (jobs.Backlog, error) {
	due, err := r.whole.DueTimers(query.Expiry{}, now, jobs.MaxCounted)
	if len(due) == 0 {
		return jobs.Backlog{}, err
	}
	return jobs.Counted(len(due), due[0].Due), err
}

func (r *timerRunner) step(ctx context.Context, now tidemark.Time) (more bool, err error) {
	due, err := r.whole.DueTimers(r.after, now, stepTimelines)
	if err != nil {
		return false, err
	}
	more = len(due) == stepTimelines
	var commands []fsm.Expire
	for entries := 0; len(due) > 0 && entries < stepEntries; due = due[1:] {
		r.after = due[0]
		turn := r.turnOf(r.after.Number, now)
		for _, m := range turn.Messages {
			commands = append(commands, fsm.Expire{Timeline: turn.Timeline, SeqID: m.SeqID, Due: m.Due})
			entries += turn.Reach
		}
	}
	err = r.expire(ctx, commands)
	if more || len(due) > 0 {
		return true, err
	}
	more = len(r.unfinished) > 0
	r.after = query.Expiry{}
	clear(r.unfinished)
	return more, err
}

func (r *timerRunner) turnOf(number uint64, now tidemark.Time) query.DueMessages {
	if r.unfinished[number] || r.job.Aside(number) {
		return query.DueMessages{}
	}
	turn, err := r.whole.DueMessages(number, now, turnEntries)
	if err != nil {
		r.job.Fail(number, fmt.Errorf("timeline number %d: %w", number, err))
		return query.DueMessages{}
	}
	if turn.More {
		r.unfinished[number] = true
	}
	return turn
}

// expire proposes commands together. What a busy leader does not take stays in the queue.
func (r *timerRunner) expire(ctx context.Context, commands []fsm.Expire) error {
	if len(commands) == 0 {
		return nil
	}
	pipeline, pending := r.Node.NewPipeline(), make([]raftlog.Pending, len(commands))
	for i, c := range commands {
		pending[i] = pipeline.ProposeAsync(c.Encode())
	}
	for i := range pending {
		if _, err := await(ctx, pending[i]); err != nil && (i == 0 || !errors.Is(err, tidemark.ErrOverloaded)) {
			return unproposed{err}
		}
	}
	return nil
}
