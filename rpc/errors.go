package rpc

import (
	"errors"

	"google.golang.org/grpc/status"

	"tidemark"
	"tidemark/internal/api/reasons"
	"tidemark/internal/overload/retryafter"
	"tidemark/rpc/tidemarkv1"
)

// Domain is the domain of every ErrorInfo that this API sends.
const Domain = reasons.Domain

// StatusOf turns an error into what a client is told; docs/errors.md lists the reasons. If the client should
// come again later, retries says when; it may be nil.
//
// An error that is a status already passes unchanged: the leader's is the truth about what the leader did, and
// that of an interceptor in Options.ServerOptions is meant for the client.
func StatusOf(err error, retries *retryafter.Scheduler) *status.Status {
	return reasons.StatusOf(err, retries)
}

// toStatus is StatusOf with the least time to come again that the reason has.
func toStatus(err error) *status.Status { return StatusOf(err, nil) }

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
