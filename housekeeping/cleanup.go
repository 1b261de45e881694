package housekeeping

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/archive"
	"tidemark/housekeeping/jobs"
	"tidemark/internal/query"
)

const (
	// maxFailedFetches is the number of rounds in a row that fail to read a dropped run before the leader looks through
	// all inboxes instead.
	maxFailedFetches = 5
	// cleanUpFetches is how many dropped runs are read at a time. Each is followed by heavy commands.
	cleanUpFetches = 4
	// listedRemains is the length at which the store cuts off each list of remains.
	listedRemains = 100
)

var errRunGone = errors.New("the object of a dropped run is gone")

// cleaner works off what deletions have left, a command for each timeline in turn.
type cleaner struct {
	*Keeper
	job   *jobs.Worker
	fetch func(context.Context, *query.Run) (*query.RunContent, error)
	// failing has the time of the first failure of each query.Object that cannot be read.
	failing sync.Map
}

func (k *Keeper) addCleaner() *cleaner {
	c := &cleaner{Keeper: k}
	c.fetch = c.fetchFromArchive
	c.job = k.runner.Add(jobs.Job{
		Name: "clean-up", Level: fsm.LevelCleanUp, Every: k.Interval, MaxWaiting: cleanUpFetches,
		Pending: c.pending, Step: c.step, Idle: func(context.Context) { c.failing.Clear() },
	})
	return c
}

func (c *cleaner) pending(tidemark.Time) (jobs.Backlog, error) {
	left, err := c.Store.Remains()
	more := max(len(left.Timelines), len(left.Runs)) >= listedRemains
	return jobs.Backlog{Items: uint64(len(left.Timelines) + len(left.Runs)), More: more}, err
}

func (c *cleaner) step(ctx context.Context, _ tidemark.Time) (more bool, err error) {
	left, err := c.Store.Remains()
	if err != nil {
		return false, err
	}
	for numbers := left.Timelines; ; {
		if more, err = c.cleanUpEach(ctx, numbers); err != nil {
			return false, err
		}
		if more || len(numbers) < listedRemains {
			break
		}
		// All of these are refused. Later ones may pass, and free space.
		if numbers, err = c.Store.RemainsAfter(numbers[len(numbers)-1]); err != nil {
			return false, err
		}
	}
	for i := 0; i < len(left.Runs) && c.job.HasRoom(); i++ {
		run := &left.Runs[i]
		if c.job.Do(ctx, run.Object, func(ctx context.Context) error { return c.cleanUpRun(ctx, run) }) {
			return true, nil // a search may have replaced the other runs
		}
	}
	return more, nil
}

// cleanUpEach proposes a command for each timeline, and reports whether any was applied.
func (c *cleaner) cleanUpEach(ctx context.Context, numbers []uint64) (proposed bool, err error) {
	for _, number := range numbers {
		if c.job.Aside(number) {
			continue
		}
		err := c.propose(ctx, fsm.CleanUp{Number: number}.Encode())
		if err != nil && !isUnproposed(err) {
			c.job.Fail(number, fmt.Errorf("timeline number %d: %w", number, err))
			continue
		}
		if err := cmp.Or(err, jobs.Rest(ctx)); err != nil {
			return false, err
		}
		proposed = true
	}
	return proposed, nil
}

// cleanUpRun has the references to a dropped run marked. Its object is garbage, which stays for a while. The commands
// get only the delivery lists: deleted text must not enter the log again.
func (c *cleaner) cleanUpRun(ctx context.Context, run *query.Run) error {
	if err := c.disk.Full(); err != nil { // the marks would be refused, and each retry would download the run again
		return err
	}
	content, err := c.fetch(ctx, run)
	if err != nil {
		first, _ := c.failing.LoadOrStore(run.Object, time.Now())
		if err != errRunGone && time.Since(first.(time.Time)) < (maxFailedFetches-1)*c.Interval {
			return err
		}
		c.Logger.Warn("a run of a deleted timeline cannot be read; all inboxes are searched for references to it",
			"object", run.Object.String(), "error", err)
		c.failing.Clear()
		return c.propose(ctx, fsm.CleanUp{Search: true}.Encode())
	}
	c.failing.Delete(run.Object)
	references, err := c.Store.ReferencesTo(content)
	if err != nil {
		return err
	}
	for ; len(references) > fsm.MaxCleanUpReferences; references = references[fsm.MaxCleanUpReferences:] {
		command := fsm.CleanUp{References: references[:fsm.MaxCleanUpReferences]}
		if err := cmp.Or(c.propose(ctx, command.Encode()), jobs.Rest(ctx)); err != nil {
			return err
		}
	}
	return c.propose(ctx, fsm.CleanUp{Number: run.Object.Number, References: references, Run: run.Object.Last}.Encode())
}

// fetchFromArchive returns the content of a run, or errRunGone.
func (c *cleaner) fetchFromArchive(ctx context.Context, run *query.Run) (*query.RunContent, error) {
	if c.Archive == nil || !c.Archive.Configured() {
		return nil, archive.ErrNotConfigured
	}
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	held := c.Archive.Hold(archive.HoldOptions{})
	if err := held.Fetch(ctx, run); err != nil {
		return nil, err
	}
	content := held.Content(run)
	if content == nil {
		return nil, errRunGone
	}
	return content, nil
}
