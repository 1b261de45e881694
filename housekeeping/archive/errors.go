package archive

import (
	"errors"
	"fmt"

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

// runError is about one object, and says nothing about the others.
type runError struct {
	run query.Run
	// kind is tidemark.ErrArchiveDamaged, or tidemark.ErrArchiveUnavailable if a retry may help.
	kind, cause error
}

func (e *runError) Error() string {
	return fmt.Sprintf("%v: entries %d to %d are in %s, and %v", e.kind, e.run.First, e.run.Object.Last, e.run.Object,
		e.cause)
}

func (e *runError) Unwrap() error { return e.kind }

func damaged(run *query.Run, cause error) error {
	return &runError{run: *run, kind: tidemark.ErrArchiveDamaged, cause: cause}
}

// BadRun returns the run whose object cannot be read although the bucket works, or nil for any other error.
func BadRun(err error) *query.Run {
	if bad, ok := errors.AsType[*runError](err); ok {
		return &bad.run
	}
	return nil
}

// IsOutage reports whether an error says that other objects would fail too.
func IsOutage(err error) bool {
	return errors.Is(err, tidemark.ErrArchiveUnavailable) && BadRun(err) == nil
}

// IsError reports whether an error is one of the archive, which says nothing about the node or the store.
func IsError(err error) bool {
	return errors.Is(err, tidemark.ErrArchiveUnavailable) || errors.Is(err, tidemark.ErrArchiveDamaged)
}

// bucketError is what the bucket has said.
type bucketError struct{ error }

func (e bucketError) Unwrap() error { return e.error }
