// Package reasons turns errors into the statuses that clients are told (docs/errors.md). Nodes and the servers beside
// them share it, so that one error looks the same everywhere.
package reasons

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/protoadapt"
	"google.golang.org/protobuf/types/known/durationpb"

	"tidemark"
	"tidemark/internal/overload/retryafter"
	"tidemark/internal/raftlog"
	"tidemark/internal/raftlog/cluster"
	"tidemark/rpc/tidemarkv1"
)

// Domain is the domain of every ErrorInfo that this API sends.
const Domain = "tidemark"

// reason is how one sentinel error is told to clients. docs/errors.md has a row for each.
type reason struct {
	err  error
	name string
	code codes.Code
	// retryAfter is the least time that is sent as RetryInfo; 0 sends none.
	retryAfter time.Duration
	// opaque hides the error's own text, which may name files or addresses of this
	// node; the sentinel's is sent and the text logged.
	opaque bool
}

// reasons is every error that a client can be told of. The first match counts: an
// unknown outcome is never told as anything milder that the same error wraps, and
// a context's error is only looked at when nothing else explains the failure.
var reasons = []reason{
	{err: tidemark.ErrOutcomeUnknown, name: "OUTCOME_UNKNOWN", code: codes.Unavailable, opaque: true},

	// These explain whatever else they wrap, such as a timeout or a bad checksum. Damage is not DATA_LOSS: clients
	// that do not know the reason would retry that, and avoid the node.
	{err: tidemark.ErrArchiveDamaged, name: "ARCHIVE_DAMAGED", code: codes.FailedPrecondition},
	{
		err: tidemark.ErrArchiveUnavailable, name: "ARCHIVE_UNAVAILABLE", code: codes.Unavailable,
		retryAfter: time.Second,
	},

	{err: tidemark.ErrInvalid, name: "INVALID_ARGUMENT", code: codes.InvalidArgument},
	{err: tidemark.ErrMessageIDConflict, name: "MESSAGE_ID_CONFLICT", code: codes.AlreadyExists},
	{err: tidemark.ErrSequenceConflict, name: "SEQUENCE_CONFLICT", code: codes.Aborted},
	{err: tidemark.ErrRecipientsConflict, name: "RECIPIENTS_CONFLICT", code: codes.Aborted},
	{err: tidemark.ErrBatchAborted, name: "BATCH_ABORTED", code: codes.Aborted},
	{err: tidemark.ErrTimelineNotFound, name: "TIMELINE_NOT_FOUND", code: codes.NotFound},
	{err: tidemark.ErrMessageNotFound, name: "MESSAGE_NOT_FOUND", code: codes.NotFound},
	{err: tidemark.ErrRevisionConflict, name: "REVISION_CONFLICT", code: codes.Aborted},
	{err: tidemark.ErrRedacted, name: "REDACTED", code: codes.FailedPrecondition},
	{err: tidemark.ErrIndexPassed, name: "PLACE_PASSED", code: codes.FailedPrecondition},
	{err: tidemark.ErrChangesTrimmed, name: "CHANGES_TRIMMED", code: codes.OutOfRange},
	{err: tidemark.ErrLogTrimmed, name: "LOG_TRIMMED", code: codes.OutOfRange},
	{err: tidemark.ErrHistoryChanged, name: "HISTORY_CHANGED", code: codes.OutOfRange},
	{err: tidemark.ErrDiverged, name: "DIVERGED", code: codes.OutOfRange},
	{err: tidemark.ErrMemberExists, name: "MEMBER_EXISTS", code: codes.AlreadyExists},
	{err: tidemark.ErrMemberNotFound, name: "MEMBER_NOT_FOUND", code: codes.NotFound},
	{err: tidemark.ErrMemberNotReady, name: "MEMBER_NOT_READY", code: codes.FailedPrecondition},
	{err: tidemark.ErrMembershipUnsafe, name: "MEMBERSHIP_UNSAFE", code: codes.FailedPrecondition},
	{err: tidemark.ErrUnauthenticated, name: "UNAUTHENTICATED", code: codes.Unauthenticated},
	{err: tidemark.ErrPermissionDenied, name: "PERMISSION_DENIED", code: codes.PermissionDenied},
	{err: tidemark.ErrLastAdmin, name: "LAST_ADMIN", code: codes.FailedPrecondition},
	{err: tidemark.ErrAccessRecordNotFound, name: "ACCESS_RECORD_NOT_FOUND", code: codes.NotFound},
	{err: tidemark.ErrKeyExists, name: "KEY_EXISTS", code: codes.AlreadyExists},

	{err: tidemark.ErrCredentialsEnded, name: "CREDENTIALS_ENDED", code: codes.Unauthenticated},
	{
		err: tidemark.ErrUpgradeIncomplete, name: "UPGRADE_INCOMPLETE", code: codes.FailedPrecondition,
		retryAfter: time.Second,
	},
	{err: tidemark.ErrNotLeader, name: "NOT_LEADER", code: codes.Unavailable},
	{err: tidemark.ErrNoLeader, name: "NO_LEADER", code: codes.Unavailable, retryAfter: 200 * time.Millisecond},
	{
		err: tidemark.ErrOverloaded, name: "OVERLOADED", code: codes.ResourceExhausted,
		retryAfter: 100 * time.Millisecond,
	},
	{err: tidemark.ErrWithheld, name: "WITHHELD", code: codes.Unavailable, retryAfter: time.Second},
	{err: tidemark.ErrStopping, name: "STOPPING", code: codes.Unavailable},
	{err: tidemark.ErrStale, name: "STALE", code: codes.Unavailable},
	{err: tidemark.ErrNotCaughtUp, name: "NOT_CAUGHT_UP", code: codes.Unavailable, retryAfter: 50 * time.Millisecond},

	{err: tidemark.ErrCorrupt, name: "CORRUPT", code: codes.DataLoss, opaque: true},
	{err: tidemark.ErrNewerFormat, name: "NEWER_FORMAT", code: codes.FailedPrecondition, opaque: true},
	{err: tidemark.ErrDataLost, name: "DATA_LOST", code: codes.FailedPrecondition, opaque: true},
	{err: tidemark.ErrRolledBack, name: "ROLLED_BACK", code: codes.FailedPrecondition, opaque: true},
	{err: tidemark.ErrForeignData, name: "FOREIGN_DATA", code: codes.FailedPrecondition, opaque: true},
	{err: tidemark.ErrDiskFull, name: "DISK_FULL", code: codes.Unavailable, retryAfter: time.Second, opaque: true},

	{err: context.DeadlineExceeded, name: "DEADLINE_EXCEEDED", code: codes.DeadlineExceeded, opaque: true},
	{err: context.Canceled, name: "CANCELLED", code: codes.Canceled, opaque: true},
}

// internal is for errors that should not exist.
var internal = reason{err: errInternal, name: "INTERNAL", code: codes.Internal, opaque: true}

var errInternal = errors.New("internal error; the node's log says more")

// reasonOf finds what an error is told as.
func reasonOf(err error) reason {
	for _, r := range reasons {
		if errors.Is(err, r.err) {
			return r
		}
	}
	return internal
}

// NameOf returns the reason that an error is told with, such as NO_LEADER.
func NameOf(err error) string { return reasonOf(err).name }

// text is the message that a client may see.
func (r reason) text(err error) string {
	if !r.opaque {
		return Shortened(err.Error())
	}
	if cause, ok := errors.AsType[publicError](err); ok && errors.Is(cause, r.err) {
		return Shortened(cause.PublicText())
	}
	return r.err.Error()
}

// publicError is a cause of an opaque reason that has a text without files or addresses.
type publicError interface {
	error
	PublicText() string
}

// maxTextBytes bounds a text that may quote what a client sent, or a name that is too long, so that a
// call with many items can say of each what is wrong with it.
const maxTextBytes = 1 << 10

// Shortened cuts a text to the length that an error may have.
func Shortened(text string) string {
	if len(text) <= maxTextBytes {
		return text
	}
	return strings.ToValidUTF8(text[:maxTextBytes], "") + "…"
}

// StatusOf turns an error into what a client is told; docs/errors.md lists the reasons. If the client should
// come again later, retries says when; it may be nil.
//
// An error that is a status already passes unchanged: the leader's is the truth about what the leader did, and
// that of an interceptor in rpc.Options.ServerOptions is meant for the client.
func StatusOf(err error, retries *retryafter.Scheduler) *status.Status {
	if err == nil {
		return status.New(codes.OK, "")
	}
	r := reasonOf(err)
	if given, ok := status.FromError(err); ok && r.name == internal.name {
		return given
	}
	details := []protoadapt.MessageV1{&errdetails.ErrorInfo{Reason: r.name, Domain: Domain, Metadata: metadataOf(err)}}
	if invalid := (*tidemark.InvalidError)(nil); errors.As(err, &invalid) {
		details = append(details, &errdetails.BadRequest{FieldViolations: []*errdetails.BadRequest_FieldViolation{
			{Field: invalid.Field, Description: Shortened(invalid.Rule)},
		}})
	}
	if r.retryAfter > 0 {
		details = append(details, &errdetails.RetryInfo{RetryDelay: durationpb.New(retries.Next(r.retryAfter))})
	}
	plain := status.New(r.code, r.text(err))
	full, err := plain.WithDetails(details...)
	if err != nil {
		return plain
	}
	return full
}

// ItemOf is StatusOf for one item of a call that has many.
func ItemOf(err error) *tidemarkv1.Error {
	r := reasonOf(err)
	return &tidemarkv1.Error{Code: int32(r.code), Reason: r.name, Message: r.text(err), Metadata: metadataOf(err)}
}

// metadataOf is what a program can do something with.
func metadataOf(err error) map[string]string {
	if about := (*tidemark.TimelineError)(nil); errors.As(err, &about) {
		metadata := metadataOf(about.Err)
		if metadata == nil {
			metadata = make(map[string]string, 1)
		}
		metadata["timeline"] = string(about.Timeline)
		return metadata
	}
	if invalid := (*tidemark.InvalidError)(nil); errors.As(err, &invalid) {
		return map[string]string{"field": invalid.Field, "rule": Shortened(invalid.Rule)}
	}
	if deleted := (*tidemark.TimelineDeletedError)(nil); errors.As(err, &deleted) {
		return map[string]string{"last_seq_id": strconv.FormatUint(uint64(deleted.Last), 10)}
	}
	if conflict := (*tidemark.SequenceConflictError)(nil); errors.As(err, &conflict) {
		return map[string]string{
			"expected_last_seq_id": strconv.FormatUint(uint64(conflict.Expected), 10),
			"last_seq_id":          strconv.FormatUint(uint64(conflict.Last), 10),
			"first_seq_id":         strconv.FormatUint(uint64(conflict.First), 10),
		}
	}
	if conflict := (*tidemark.MessageIDConflictError)(nil); errors.As(err, &conflict) && conflict.SeqID != 0 {
		return map[string]string{
			"seq_id": strconv.FormatUint(uint64(conflict.SeqID), 10), "differs": strings.Join(conflict.Fields, ","),
		}
	}
	if conflict := (*tidemark.RevisionConflictError)(nil); errors.As(err, &conflict) {
		return map[string]string{
			"expected_revision": strconv.FormatUint(conflict.Expected, 10),
			"revision":          strconv.FormatUint(conflict.Revision, 10),
		}
	}
	if conflict := (*tidemark.VersionConflictError)(nil); errors.As(err, &conflict) {
		return map[string]string{
			"expected_version": strconv.FormatUint(conflict.Expected, 10),
			"version":          strconv.FormatUint(conflict.Version, 10),
		}
	}
	if trimmed := (*tidemark.ChangesTrimmedError)(nil); errors.As(err, &trimmed) {
		return map[string]string{"first_position": trimmed.First.String()}
	}
	if changed := (*tidemark.HistoryError)(nil); errors.As(err, &changed) {
		return map[string]string{
			"cluster_id": changed.Present.Cluster.String(),
			"epoch":      strconv.FormatUint(uint64(changed.Present.Epoch), 10),
		}
	}
	if diverged := (*tidemark.DivergedError)(nil); errors.As(err, &diverged) {
		return map[string]string{
			"equal_to_seq_id":   strconv.FormatUint(uint64(diverged.EqualTo), 10),
			"differs_at_seq_id": strconv.FormatUint(uint64(diverged.DiffersAt), 10),
			"last_seq_id":       strconv.FormatUint(uint64(diverged.Last), 10),
		}
	}
	if elsewhere := (*cluster.NotLeaderError)(nil); errors.As(err, &elsewhere) {
		return map[string]string{"leader_id": elsewhere.Leader.ID, "leader_address": elsewhere.Leader.ClientAddress}
	}
	if errors.Is(err, raftlog.ErrConversationBusy) {
		return map[string]string{"scope": "conversation"}
	}
	return nil
}

// Given reports that a status was made by StatusOf, here or on another node, and
// not by the machinery in between.
func Given(s *status.Status) bool { return NameIn(s) != "" }

// NameIn returns the reason of a status that StatusOf has made, or "".
func NameIn(s *status.Status) string {
	for _, detail := range s.Details() {
		if info, ok := detail.(*errdetails.ErrorInfo); ok && info.GetDomain() == Domain {
			return info.GetReason()
		}
	}
	return ""
}
