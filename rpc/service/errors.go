package service

import (
	"errors"
	"fmt"
	"slices"

	"tidemark"
	"tidemark/internal/raftlog/cluster"
)

// NotLeaderError names the node that leads. It is tidemark.ErrNotLeader.
type NotLeaderError = cluster.NotLeaderError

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
	tidemark.ErrKeyExists,
}

// IsFinal reports whether the same call would fail again with this error. An item of a stream
// or batch with such an error is answered, and the items after it go on.
func IsFinal(err error) bool {
	return !errors.Is(err, tidemark.ErrOutcomeUnknown) &&
		slices.ContainsFunc(finalErrors, func(final error) bool { return errors.Is(err, final) })
}

// afterAck is the error of a call whose acknowledgement was applied before the call failed: it
// must not say that nothing was changed. Repeating the call is harmless.
func afterAck(err error) error {
	return fmt.Errorf("%w: the acknowledgement was applied, and reading failed: %w", tidemark.ErrOutcomeUnknown, err)
}

// Within puts the name of an outer field before that of an InvalidError.
func Within(field string, err error) error {
	if invalid, ok := err.(*tidemark.InvalidError); ok {
		return &tidemark.InvalidError{Field: field + "." + invalid.Field, Rule: invalid.Rule}
	}
	return err
}
