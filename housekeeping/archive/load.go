package archive

import (
	"cmp"
	"context"
	"errors"
	"time"

	"tidemark"
	"tidemark/housekeeping/archive/bucket"
	"tidemark/internal/query"
)

const (
	// patience is how long a call waits for the bucket. Clients take a longer silence for a bad node.
	patience = 3 * time.Second
	// shortPatience is how long a read waits that could answer with a shorter page.
	shortPatience = time.Second
	// silenceLasts spaces the requests for a marker during an outage, which would otherwise double all requests.
	silenceLasts = 5 * time.Second
)

// giveUpAt returns when a call that begins to wait now fails: early enough for its client to learn why.
func giveUpAt(ctx context.Context) time.Time {
	wait := patience
	if deadline, ok := ctx.Deadline(); ok {
		wait = min(wait, time.Until(deadline)*3/4)
	}
	return time.Now().Add(wait)
}

// fetch returns the content of a run, or nil if the run is gone. Errors of the archive name the timeline.
func (a *Archive) fetch(ctx context.Context, run *query.Run, until time.Time) (*query.RunContent, error) {
	content, err := a.fetcher.fetch(ctx, *run, until)
	if IsError(err) {
		return nil, run.Blame(err)
	}
	if err == errGone {
		return nil, nil
	}
	return content, err
}

// load asks the bucket for a run, and says in a client's terms why that fails.
func (a *Archive) load(ctx context.Context, run *query.Run) (*query.RunContent, error) {
	content, err := a.objects.read(ctx, run)
	_, failed := err.(bucketError)
	alone := failed && a.answers(ctx, run.Object.Owner)
	if alone { // or the bucket has recovered just now
		content, err = a.objects.read(ctx, run)
	}
	if bad, ok := err.(badObject); ok {
		return nil, a.judge(ctx, run, bad.error)
	}
	if alone && bucket.IsRefusal(err) {
		a.logger.Warn("the object store refuses an object", "error", err)
		return nil, a.judge(ctx, run, errRefused)
	}
	if err = a.failures.outcome(ctx, reading, err); alone && err == errFailing {
		return nil, &runError{run: *run, kind: tidemark.ErrArchiveUnavailable, cause: errFailsAlone}
	}
	return content, err
}

var (
	errRefused    = errors.New("the object store refuses it but not others, as for a cold storage class")
	errFailsAlone = errors.New("the object store fails for it but not for others")
)

// answers reports whether the bucket serves the marker of an owner. No status code tells a failure of one object from
// that of all: an expired key and a cold storage class both get 403.
func (a *Archive) answers(ctx context.Context, owner tidemark.History) bool {
	if ctx.Err() != nil || time.Since(time.Unix(0, a.silentAt.Load())) < silenceLasts {
		return false
	}
	_, err := a.readMarker(ctx, owner)
	if err != nil {
		a.silentAt.Store(time.Now().UnixNano())
	}
	return err == nil
}

// judge returns the error for an object that is not as its run says. It is damage only if the bucket is the right one,
// and if the cluster still needs the object: this node may lag behind the one that has collected it.
func (a *Archive) judge(ctx context.Context, run *query.Run, cause error) error {
	if cause == errMissing {
		if err := a.find(ctx); err != nil {
			return a.failures.outcome(ctx, reading, err)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	index, err := a.node.ReadIndex(ctx)
	if err == nil {
		err = a.node.WaitApplied(ctx, index)
	}
	if err != nil {
		return unavailable("an object cannot be read, and no leader says whether it is still needed")
	}
	if needed, err := a.store.Archive().HasRun(run.Object); err != nil || !needed {
		return cmp.Or(err, errGone)
	}
	a.damages.Add(1)
	a.logger.Error("an object of the archive is lost or damaged", "object", run.Object.String(),
		"timeline", run.Timeline, "first", run.First, "last", run.Object.Last, "error", cause)
	return damaged(run, cause)
}
