package rpc

import (
	"errors"

	"google.golang.org/grpc/status"

	"tidemark"
	"tidemark/internal/api/reasons"
	"tidemark/rpc/tidemarkv1"
)

// toStatus is reasons.StatusOf with the reason's minimum retry delay.
func toStatus(err error) *status.Status { return reasons.StatusOf(err, nil) }

// toItem is toStatus for one item of a call that has many.
func toItem(err error) *tidemarkv1.Error {
	if relayed := (relayedError{}); errors.As(err, &relayed) {
		return relayed.item
	}
	return reasons.ItemOf(err)
}

// relayedError is what the leader said of an item, which passes unchanged.
type relayedError struct{ item *tidemarkv1.Error }

func (e relayedError) Error() string { return e.item.GetMessage() }

// toTimelineErrors renders what failed of a call for many timelines.
func toTimelineErrors(failed []*tidemark.TimelineError) []*tidemarkv1.TimelineError {
	converted := make([]*tidemarkv1.TimelineError, len(failed))
	for i, f := range failed {
		converted[i] = toTimelineError(f.Timeline, f.Err)
	}
	return converted
}

func toTimelineError(id tidemark.TimelineID, err error) *tidemarkv1.TimelineError {
	return &tidemarkv1.TimelineError{Timeline: reasons.Shortened(string(id)), Error: toItem(err)}
}
