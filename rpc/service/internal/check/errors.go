package check

import (
	"context"
	"errors"
	"slices"

	"tidemark"
)

// finalErrors are those with which the same call fails again.
var finalErrors = []error{
	tidemark.ErrInvalid, tidemark.ErrMessageIDConflict, tidemark.ErrSequenceConflict, tidemark.ErrRecipientsConflict,
	tidemark.ErrBatchAborted,
	tidemark.ErrTimelineNotFound, tidemark.ErrMessageNotFound, tidemark.ErrRevisionConflict, tidemark.ErrRedacted,
	tidemark.ErrIndexPassed,
	tidemark.ErrChangesTrimmed, tidemark.ErrLogTrimmed, tidemark.ErrHistoryChanged, tidemark.ErrDiverged,
	tidemark.ErrMemberExists, tidemark.ErrMemberNotFound, tidemark.ErrMemberNotReady, tidemark.ErrMembershipUnsafe,
	tidemark.ErrUpgradeIncomplete,
	tidemark.ErrUnauthenticated, tidemark.ErrPermissionDenied, tidemark.ErrLastAdmin, tidemark.ErrAccessRecordNotFound,
	tidemark.ErrKeyExists, tidemark.ErrArchiveDamaged,
}

// IsFinal reports whether the same call would fail again with this error.
func IsFinal(err error) bool {
	return !errors.Is(err, tidemark.ErrOutcomeUnknown) &&
		slices.ContainsFunc(finalErrors, func(final error) bool { return errors.Is(err, final) })
}

// GoneAway explains why nothing can be received: mostly because the client is gone.
func GoneAway(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return err
}
