package housekeeping

import (
	"context"
	"errors"
	"time"

	"tidemark/fsm"
	"tidemark/internal/archive"
	"tidemark/internal/query"
)

// cleaner is a Store that lists what deletions have left; a *pebblestore.Store is one.
type cleaner interface {
	Remains() (query.Remains, error)
	// ReferencesTo returns the entries that inboxes got for those of a run.
	ReferencesTo(*query.RunContent) ([]query.Reference, error)
}

// maxFailedFetches is the number of rounds in a row that fail to read a dropped run before the leader looks through
// all inboxes instead.
const maxFailedFetches = 5

var errRunGone = errors.New("the object of a dropped run is gone")

// cleanUp works off what deletions have left, a step of each timeline in turn. It leaves the rest to the next round
// when it has taken an Interval.
func (k *Keeper) cleanUp(ctx context.Context, last *memory) error {
	store, ok := k.Store.(cleaner)
	if !ok {
		return nil
	}
	for begun := time.Now(); ; {
		left, err := store.Remains()
		if err != nil {
			return err
		}
		for _, number := range left.Timelines {
			if err := k.propose(ctx, fsm.CleanUp{Number: number}.Encode()); err != nil {
				return err
			}
		}
		// The runs come last, so a bucket that fails holds up nothing else.
		if len(left.Timelines) == 0 && len(left.Runs) > 0 {
			err = k.cleanUpRun(ctx, store, &left.Runs[0], last)
		}
		if err != nil || len(left.Timelines)+len(left.Runs) == 0 || time.Since(begun) >= k.Interval {
			return err
		}
	}
}

// cleanUpRun has the references to a dropped run marked. Its object is garbage, which stays for a while. The commands
// get only the delivery lists: deleted text must not enter the log again.
func (k *Keeper) cleanUpRun(ctx context.Context, store cleaner, run *query.Run, last *memory) error {
	content, err := k.fetch(ctx, run)
	if err != nil {
		if last.failedFetches++; err != errRunGone && last.failedFetches < maxFailedFetches {
			return err
		}
		k.Logger.Warn("a run of a deleted timeline cannot be read; all inboxes are searched for references to it",
			"object", run.Object.String(), "error", err)
		last.failedFetches = 0
		return k.propose(ctx, fsm.CleanUp{Search: true}.Encode())
	}
	last.failedFetches = 0
	references, err := store.ReferencesTo(content)
	if err != nil {
		return err
	}
	for ; len(references) > fsm.MaxCleanUpReferences; references = references[fsm.MaxCleanUpReferences:] {
		if err := k.propose(ctx, fsm.CleanUp{References: references[:fsm.MaxCleanUpReferences]}.Encode()); err != nil {
			return err
		}
	}
	return k.propose(ctx, fsm.CleanUp{Number: run.Object.Number, References: references, Run: run.Object.Last}.Encode())
}

// fetchFromArchive returns the content of a run, or errRunGone.
func (k *Keeper) fetchFromArchive(ctx context.Context, run *query.Run) (*query.RunContent, error) {
	if k.Archive == nil || !k.Archive.Configured() {
		return nil, archive.ErrNotConfigured
	}
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	held := k.Archive.Hold(archive.HoldOptions{})
	if err := held.Fetch(ctx, run); err != nil {
		return nil, err
	}
	content := held.Content(run)
	if content == nil {
		return nil, errRunGone
	}
	return content, nil
}
