package archive

import (
	"errors"
	"fmt"
	"time"

	"tidemark"
	"tidemark/internal/query"
)

// Errors for clients say what is the matter in words of our own. What the bucket has said may name hosts and paths, so
// it goes to the log and to the status.

// ErrNotConfigured is returned by a node without a bucket.
var ErrNotConfigured = unavailable("this node was started without --archive")

var (
	errFailing    = unavailable("the object store fails or refuses the node's credentials; see tidemark archive status")
	errSlow       = unavailable("the object store does not answer in time")
	errBusy       = unavailable("too many calls wait for the object store")
	errOtherPlace = unavailable("the node's --archive is not where this cluster has put its objects, or all are lost")
	errClocks     = unavailable("nothing is written or deleted while the clocks of the nodes disagree")
	// errGone says that a run was thawed or dropped since it was asked for.
	errGone = errors.New("the run is gone")
)

func unavailable(why string) error { return fmt.Errorf("%w: %s", tidemark.ErrArchiveUnavailable, why) }

func damaged(run *query.Run, cause error) error {
	return fmt.Errorf("%w: entries %d to %d are in %s, and %v", tidemark.ErrArchiveDamaged, run.First, run.Object.Last,
		run.Object, cause)
}

// IsError reports whether an error is one of the archive, which says nothing about the node or the store.
func IsError(err error) bool {
	return errors.Is(err, tidemark.ErrArchiveUnavailable) || errors.Is(err, tidemark.ErrArchiveDamaged)
}

// Failure is the last thing that went wrong.
type Failure struct {
	Text string
	// Since is when the failures began, and Last the time of this one. Both are zero if it has worked since.
	Since, Last time.Time
}

// logEvery spaces the lines about failures that go on.
const logEvery = time.Minute

// Report notes how some work with the bucket has ended.
func (a *Archive) Report(err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	before, now := a.failure, time.Now()
	if err == nil {
		if a.failure = (Failure{}); !before.Since.IsZero() {
			a.logger.Info("the archive works again")
		}
		return
	}
	a.failure.Text, a.failure.Last = err.Error(), now
	if before.Since.IsZero() {
		a.failure.Since = now
	}
	if !before.Last.Truncate(logEvery).Equal(now.Truncate(logEvery)) {
		a.logger.Warn("the archive fails", "error", err)
	}
}
