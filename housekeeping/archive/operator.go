package archive

import (
	"context"
	"fmt"

	"golang.org/x/sync/errgroup"

	"tidemark"
	"tidemark/housekeeping/archive/bucket"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
)

// stepRuns is how many runs one step of a long job has.
const stepRuns = 4 * parallelRequests

// Problem is a run whose object is lost, damaged or unreadable.
type Problem struct {
	Run query.Run
	Err error
}

// Verify reads the objects of the next runs of the timelines with a prefix, past the cache, and recomputes their digest
// chains. An error says that it could not tell.
func (a *Archive) Verify(
	ctx context.Context, prefix string, from query.RunPosition,
) (page query.RunPage, problems []Problem, err error) {
	if page, err = a.store.Archive().Runs(prefix, from, stepRuns); err != nil {
		return page, nil, err
	}
	verdicts := make([]error, len(page.Runs))
	err = eachRun(page.Runs, func(i int, run *query.Run) error {
		content, err := a.load(ctx, run)
		if err == nil {
			if err = pebblestore.VerifyRun(content); err != nil {
				err = a.judge(ctx, run, err)
			}
		}
		if BadRun(err) != nil {
			verdicts[i] = err
		} else if err != errGone {
			return err
		}
		return nil
	})
	for i, verdict := range verdicts {
		if verdict != nil {
			problems = append(problems, Problem{page.Runs[i], verdict})
		}
	}
	return page, problems, err
}

// ThawAll brings the next runs of the timelines with a prefix back, on the leader. It goes past those whose objects are
// lost or damaged. It refuses a timeline that a policy would archive again.
func (a *Archive) ThawAll(
	ctx context.Context, through raftlog.Proposer, prefix string, from query.RunPosition,
) (page query.RunPage, problems []Problem, err error) {
	policies, _, err := a.store.Policies()
	if err == nil {
		page, err = a.store.Archive().Runs(prefix, from, stepRuns)
	}
	if err != nil {
		return page, nil, err
	}
	for _, run := range page.Runs {
		if p := query.PolicyOf(policies, run.Timeline); p != nil && p.ArchiveAfter > 0 {
			return page, nil, tidemark.Invalid("prefix",
				"has %q, which the policy of %q would archive again: take archive_after out of it first",
				run.Timeline, p.Prefix)
		}
	}
	// The objects are fetched together. The thaws follow each other, so that appends get in between.
	eachRun(page.Runs, func(_ int, run *query.Run) error {
		_, err := a.fetch(ctx, run, giveUpAt(ctx))
		return err
	})
	for i := range page.Runs {
		if err := a.Thaw(ctx, through, &page.Runs[i]); BadRun(err) != nil {
			problems = append(problems, Problem{page.Runs[i], err})
		} else if err != nil {
			return page, problems, err
		}
	}
	return page, problems, nil
}

// Sample returns the runs by which Reach judges a store's archive.
func Sample(store *pebblestore.Store) ([]query.Run, error) {
	page, err := store.Archive().Runs("", query.RunPosition{}, parallelRequests)
	return page.Runs, err
}

// Reach returns an error unless a bucket has the objects of some runs. It needs no node, so it is for a restore.
func Reach(ctx context.Context, b bucket.Bucket, runs []query.Run) error {
	o := newObjects(b)
	return eachRun(runs, func(_ int, run *query.Run) error {
		if _, err := o.read(ctx, run); err != nil {
			return fmt.Errorf("the object of %s: %w", run, err)
		}
		return nil
	})
}

func eachRun(runs []query.Run, do func(int, *query.Run) error) error {
	var group errgroup.Group
	group.SetLimit(parallelRequests)
	for i := range runs {
		group.Go(func() error { return do(i, &runs[i]) })
	}
	return group.Wait()
}
