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

func damaged(run *query.Run, cause error) error {
	return fmt.Errorf("%w: entries %d to %d are in %s, and %v", tidemark.ErrArchiveDamaged, run.First, run.Object.Last,
		run.Object, cause)
}

// IsError reports whether an error is one of the archive, which says nothing about the node or the store.
func IsError(err error) bool {
	return errors.Is(err, tidemark.ErrArchiveUnavailable) || errors.Is(err, tidemark.ErrArchiveDamaged)
}

// bucketError is what the bucket has said.
type bucketError struct{ error }

func (e bucketError) Unwrap() error { return e.error }
