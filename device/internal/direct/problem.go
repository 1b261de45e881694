package direct

import (
	"errors"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/durationpb"

	"tidemark"
	"tidemark/internal/api/problem"
	"tidemark/internal/api/relay"
	pb "tidemark/rpc/tidemarkv1"
)

// reasons are the rows of docs/errors.md for the errors that come without a node's status: those of the client itself,
// and of subscriptions.
var reasons = []struct {
	err        error
	name       string
	code       codes.Code
	retryAfter time.Duration
}{
	{tidemark.ErrOutcomeUnknown, "OUTCOME_UNKNOWN", codes.Unavailable, 0},
	{tidemark.ErrInvalid, "INVALID_ARGUMENT", codes.InvalidArgument, 0},
	{tidemark.ErrHistoryChanged, "HISTORY_CHANGED", codes.OutOfRange, 0},
	{tidemark.ErrDiverged, "DIVERGED", codes.OutOfRange, 0},
	{tidemark.ErrUnauthenticated, "UNAUTHENTICATED", codes.Unauthenticated, 0},
	{tidemark.ErrPermissionDenied, "PERMISSION_DENIED", codes.PermissionDenied, 0},
	{tidemark.ErrArchiveDamaged, "ARCHIVE_DAMAGED", codes.FailedPrecondition, 0},
	{tidemark.ErrArchiveUnavailable, "ARCHIVE_UNAVAILABLE", codes.Unavailable, time.Second},
	{tidemark.ErrWithheld, "WITHHELD", codes.Unavailable, time.Second},
	{tidemark.ErrNoLeader, "NO_LEADER", codes.Unavailable, 200 * time.Millisecond},
	{tidemark.ErrOverloaded, "OVERLOADED", codes.ResourceExhausted, 100 * time.Millisecond},
	{tidemark.ErrDiskFull, "DISK_FULL", codes.Unavailable, time.Second},
}

// problemOf returns what a gateway would say of an error of the client.
func problemOf(err error) *pb.Problem { return problem.Of(statusOf(relay.Told(err)), 0, nil) }

func statusOf(err error) *status.Status {
	for _, r := range reasons {
		if errors.Is(err, r.err) {
			told, _ := status.New(r.code, err.Error()).WithDetails( // it fails only for the code OK
				&errdetails.ErrorInfo{Reason: r.name}, &errdetails.RetryInfo{RetryDelay: durationpb.New(r.retryAfter)})
			return told
		}
	}
	return status.Convert(err)
}
