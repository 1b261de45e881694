package housekeeping

import (
	"context"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/jobs"
)

// keptIDJob forgets the ids that were kept for retries, when their time has passed.
func (k *Keeper) keptIDJob() jobs.Job {
	return jobs.Job{
		Name: "message-ids", Level: fsm.LevelKeptIDs, Clock: jobs.TrustedClock, Every: k.Interval,
		Pending: func(now tidemark.Time) (jobs.Backlog, error) {
			lists, oldest, err := k.Store.DueIDs(now, jobs.MaxCounted)
			return jobs.Counted(lists, oldest), err
		},
		Step: func(ctx context.Context, now tidemark.Time) (more bool, err error) {
			lists, _, err := k.Store.DueIDs(now, 1)
			if err != nil || lists == 0 {
				return false, err
			}
			err = k.propose(ctx, fsm.CleanUp{}.Encode())
			return err == nil, err
		},
	}
}
