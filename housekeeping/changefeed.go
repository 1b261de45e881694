package housekeeping

import (
	"context"
	"sync/atomic"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/jobs"
)

// feedTrimmer trims the change feed by its bounds; by age only while the clocks agree.
type feedTrimmer struct {
	*Keeper
	// behind says that the last step has left something. To count it would read the feed.
	behind atomic.Bool
}

func (k *Keeper) feedJob() jobs.Job {
	f := &feedTrimmer{Keeper: k}
	job := jobs.Job{
		Name: "change-feed", Level: fsm.LevelChangeFeed, Every: k.Interval, Pending: f.pending, Step: f.step,
	}
	if k.ChangesMaxAge > 0 {
		job.Clock = jobs.TrustedClockInPart
	}
	return job
}

func (f *feedTrimmer) pending(tidemark.Time) (jobs.Backlog, error) { return some(f.behind.Load()), nil }

func (f *feedTrimmer) step(ctx context.Context, _ tidemark.Time) (more bool, err error) {
	if f.ChangesMaxAge == 0 && f.ChangesMaxEntries == 0 {
		return false, nil
	}
	defer func() { f.behind.Store(more || err != nil) }()
	oldest := timeOf(tidemark.MinTime)
	if now, err := f.Node.AgreedTime(); err == nil && f.ChangesMaxAge > 0 {
		oldest = timeOf(now.Add(-f.ChangesMaxAge))
	}
	keep, more, err := f.Store.ChangesTrimPoint(f.ChangesMaxEntries, oldest)
	if err != nil || keep == 0 {
		return false, err
	}
	result, err := f.proposeFor(ctx, fsm.TrimChanges{First: keep}.Encode())
	if trimmed, ok := result.(fsm.TrimChangesResult); ok && err == nil {
		err = trimmed.Err
	}
	return more, err
}
