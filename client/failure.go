package client

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// verdict is what a failed attempt says about its outcome, and therefore what the client may do
// next.
type verdict uint8

const (
	// final: nothing was changed, and a retry would fail again.
	final verdict = iota
	// notApplied: nothing was changed, and a retry may succeed.
	notApplied
	// unknown: a write may have been applied.
	unknown
)

// reasons maps the reasons of docs/errors.md to errors of package tidemark.
var reasons = map[string]struct {
	err     error
	verdict verdict
}{
	"INVALID_ARGUMENT":    {tidemark.ErrInvalid, final},
	"MESSAGE_ID_CONFLICT": {tidemark.ErrMessageIDConflict, final},
	"SEQUENCE_CONFLICT":   {tidemark.ErrSequenceConflict, final},
	"BATCH_ABORTED":       {tidemark.ErrBatchAborted, final},
	"TIMELINE_NOT_FOUND":  {tidemark.ErrTimelineNotFound, final},
	"MESSAGE_NOT_FOUND":   {tidemark.ErrMessageNotFound, final},
	"CHANGES_TRIMMED":     {tidemark.ErrChangesTrimmed, final},
	"LOG_TRIMMED":         {tidemark.ErrLogTrimmed, final},
	"HISTORY_CHANGED":     {tidemark.ErrHistoryChanged, final},
	"DIVERGED":            {tidemark.ErrDiverged, final},
	"MEMBER_EXISTS":       {tidemark.ErrMemberExists, final},
	"MEMBER_NOT_FOUND":    {tidemark.ErrMemberNotFound, final},
	"MEMBER_NOT_READY":    {tidemark.ErrMemberNotReady, final},
	"MEMBERSHIP_UNSAFE":   {tidemark.ErrMembershipUnsafe, final},
	"RECIPIENTS_CONFLICT": {tidemark.ErrRecipientsConflict, final},
	"REVISION_CONFLICT":   {tidemark.ErrRevisionConflict, final},
	"PLACE_PASSED":        {tidemark.ErrIndexPassed, final},
	"REDACTED":            {tidemark.ErrRedacted, final},
	"UPGRADE_INCOMPLETE":  {tidemark.ErrUpgradeIncomplete, final},
	"UNAUTHENTICATED":     {tidemark.ErrUnauthenticated, final},
	"PERMISSION_DENIED":   {tidemark.ErrPermissionDenied, final},
	"LAST_ADMIN":          {tidemark.ErrLastAdmin, final},
	"KEY_EXISTS":          {tidemark.ErrKeyExists, final},
	"ARCHIVE_DAMAGED":     {tidemark.ErrArchiveDamaged, final},

	"ACCESS_RECORD_NOT_FOUND": {tidemark.ErrAccessRecordNotFound, final},

	"CREDENTIALS_ENDED": {tidemark.ErrCredentialsEnded, notApplied},
	"NOT_LEADER":        {tidemark.ErrNotLeader, notApplied},
	"NO_LEADER":         {tidemark.ErrNoLeader, notApplied},
	"OVERLOADED":        {tidemark.ErrOverloaded, notApplied},
	"STOPPING":          {tidemark.ErrStopping, notApplied},
	"STALE":             {tidemark.ErrStale, notApplied},
	"NOT_CAUGHT_UP":     {tidemark.ErrNotCaughtUp, notApplied},
	"DEADLINE_EXCEEDED": {context.DeadlineExceeded, notApplied},
	"CANCELLED":         {context.Canceled, notApplied},
	"CORRUPT":           {tidemark.ErrCorrupt, notApplied},
	"NEWER_FORMAT":      {tidemark.ErrNewerFormat, notApplied},
	"FOREIGN_DATA":      {tidemark.ErrForeignData, notApplied},
	"DATA_LOST":         {tidemark.ErrDataLost, notApplied},
	"ROLLED_BACK":       {tidemark.ErrRolledBack, notApplied},
	"DISK_FULL":         {tidemark.ErrDiskFull, notApplied},
	"WITHHELD":          {tidemark.ErrWithheld, notApplied},
	"OUTCOME_UNKNOWN":   {tidemark.ErrOutcomeUnknown, unknown},
	"INTERNAL":          {nil, unknown},

	"ARCHIVE_UNAVAILABLE": {tidemark.ErrArchiveUnavailable, notApplied},
}

// failure is a failed attempt and what follows from it.
type failure struct {
	verdict verdict
	code    codes.Code
	// fromNode reports whether a node gave the reason. Otherwise it comes from gRPC, a proxy or a
	// node of a newer version.
	fromNode bool
	// err wraps an error of package tidemark if the reason stands for one.
	err error
	// retryAfter is the pause that the node asked for, or 0.
	retryAfter time.Duration
	// ofConversation reports whether a refusal concerns only one conversation or sender.
	ofConversation bool
	// leaderID and leader are the id and the client address of the leader, if the node named one.
	leaderID, leader string
}

func (f *failure) isOverload() bool { return errors.Is(f.err, tidemark.ErrOverloaded) }

// isOfArchive reports whether the cause is the object store, which all nodes share.
func (f *failure) isOfArchive() bool {
	return errors.Is(f.err, tidemark.ErrArchiveUnavailable) || errors.Is(f.err, tidemark.ErrArchiveDamaged)
}

// isWithheld reports whether the cause is an expired message, which all nodes withhold alike.
func (f *failure) isWithheld() bool { return errors.Is(f.err, tidemark.ErrWithheld) }

// statusError is a gRPC status from a node. It wraps the error of package tidemark that the status
// stands for, and status.FromError still finds the status. endpoint may be empty.
type statusError struct {
	endpoint string
	status   *status.Status
	meaning  error
}

func (e *statusError) Error() string {
	message := e.status.Message()
	if message == "" {
		message = e.status.Code().String()
	}
	if e.endpoint == "" {
		return message
	}
	return e.endpoint + ": " + message
}
func (e *statusError) Unwrap() error              { return e.meaning }
func (e *statusError) GRPCStatus() *status.Status { return e.status }

// unreachable returns the failure of an attempt without a connection. Nothing was sent.
func unreachable(endpoint string, err error) *failure {
	if s, ok := status.FromError(err); ok {
		err = errors.New(s.Message()) // without the prefix that gRPC adds
	}
	err = fmt.Errorf("%s: not connected: %w", endpoint, err)
	return &failure{verdict: notApplied, code: codes.Unavailable, err: err}
}

// understand converts the error of a call to an endpoint.
func understand(endpoint string, err error) *failure {
	st, ok := status.FromError(err)
	if !ok {
		return &failure{verdict: unknown, code: codes.Unknown, err: fmt.Errorf("%s: %w", endpoint, err)}
	}
	var info *errdetails.ErrorInfo
	var violation *errdetails.BadRequest_FieldViolation
	f := &failure{code: st.Code()}
	for _, detail := range st.Details() {
		switch detail := detail.(type) {
		case *errdetails.ErrorInfo:
			if detail.GetDomain() == errorDomain {
				info = detail
			}
		case *errdetails.RetryInfo:
			f.retryAfter = detail.GetRetryDelay().AsDuration()
		case *errdetails.BadRequest:
			if len(detail.GetFieldViolations()) > 0 {
				violation = detail.GetFieldViolations()[0]
			}
		}
	}
	metadata := info.GetMetadata()
	f.leaderID, f.leader = metadata["leader_id"], metadata["leader_address"]
	f.ofConversation = metadata["scope"] == "conversation"
	verdict, meaning := meaningOf(st.Code(), info.GetReason(), st.Message(), metadata)
	if violation != nil && meaning == tidemark.ErrInvalid {
		meaning = &tidemark.InvalidError{Field: violation.GetField(), Rule: violation.GetDescription()}
	}
	_, f.fromNode = reasons[info.GetReason()]
	f.verdict = verdict
	f.err = &statusError{endpoint: endpoint, status: st, meaning: meaning}
	return f
}

// refusedRest reports whether a node has applied none of the appends that it left unanswered when
// it ended the stream with this failure. A node answers in the order of the log. It ends the stream
// at the first append that it did not apply and that may be retried, and applies no later one. A
// node that is stopping is the exception: it may have applied some more.
func (f *failure) refusedRest(answered int) bool {
	switch {
	case f == nil:
		return false
	case f.fromNode:
		// After a cancelled stream, the appends on it may be applied.
		return f.verdict != unknown && f.code != codes.Canceled && f.code != codes.DeadlineExceeded &&
			!errors.Is(f.err, tidemark.ErrStopping)
	}
	// Without a reason from a node and without any answer, the stream never reached a node that
	// applies appends: the node does not know the method, or a proxy refused the caller.
	return answered == 0 &&
		(f.code == codes.Unimplemented || f.code == codes.Unauthenticated || f.code == codes.PermissionDenied)
}

// mayBeApplied reports whether a write that failed with err may have been applied.
func mayBeApplied(err error) bool { return err != nil && understand("", err).verdict == unknown }

// understandItem converts the error of one item of a call.
func understandItem(endpoint string, e *pb.Error) *failure {
	code := codes.Code(e.GetCode())
	verdict, meaning := meaningOf(code, e.GetReason(), e.GetMessage(), e.GetMetadata())
	st := status.New(code, e.GetMessage())
	return &failure{verdict: verdict, code: code, err: &statusError{endpoint: endpoint, status: st, meaning: meaning}}
}

// errorDomain is the domain of an ErrorInfo from a node. docs/errors.md describes its metadata.
const errorDomain = "tidemark"

// meaningOf returns the error of package tidemark that a status stands for, or nil if there is
// none, and what it says about the outcome.
func meaningOf(code codes.Code, reason, message string, metadata errorMetadata) (verdict, error) {
	known, ok := reasons[reason]
	if !ok {
		return meaningOfCode(code, message)
	}
	if err := metadata.detailed(reason); err != nil {
		return known.verdict, err
	}
	return known.verdict, known.err
}

// errorMetadata is the metadata of an ErrorInfo.
type errorMetadata map[string]string

// numbers returns the values of the keys. It reports false if one is missing or is not a number.
func (m errorMetadata) numbers(keys ...string) ([]uint64, bool) {
	values := make([]uint64, len(keys))
	for i, key := range keys {
		var err error
		if values[i], err = strconv.ParseUint(m[key], 10, 64); err != nil {
			return values, false
		}
	}
	return values, true
}

// detailed returns the error type with the details of a reason. It returns nil if the reason has no
// details or the metadata is incomplete.
func (m errorMetadata) detailed(reason string) error {
	switch reason {
	case "INVALID_ARGUMENT":
		if m["field"] != "" {
			return &tidemark.InvalidError{Field: m["field"], Rule: m["rule"]}
		}
	case "CREDENTIALS_ENDED":
		if m[tokenSourceKey] != "" {
			return errNoToken
		}
	case "TIMELINE_NOT_FOUND":
		if n, ok := m.numbers("last_seq_id"); ok {
			return &tidemark.TimelineDeletedError{Last: tidemark.SeqID(n[0])}
		}
	case "SEQUENCE_CONFLICT":
		if n, ok := m.numbers("expected_last_seq_id", "last_seq_id"); ok {
			first, ok := m.numbers("first_seq_id")
			if !ok {
				first[0] = 1 // a node that does not report it does not trim
			}
			return &tidemark.SequenceConflictError{
				Expected: tidemark.SeqID(n[0]), Last: tidemark.SeqID(n[1]), First: tidemark.SeqID(first[0]),
			}
		}
	case "CHANGES_TRIMMED":
		first, err := tidemark.ParseChangePositionText("first_position", m["first_position"])
		if err == nil && !first.IsZero() {
			return &tidemark.ChangesTrimmedError{First: first}
		}
	case "HISTORY_CHANGED":
		cluster, err := tidemark.ParseClusterID("cluster_id", m["cluster_id"])
		if n, ok := m.numbers("epoch"); ok && err == nil && n[0] <= math.MaxUint32 {
			return &tidemark.HistoryError{Present: tidemark.History{Cluster: cluster, Epoch: uint32(n[0])}}
		}
	case "DIVERGED":
		if n, ok := m.numbers("equal_to_seq_id", "differs_at_seq_id", "last_seq_id"); ok {
			return &tidemark.DivergedError{
				EqualTo: tidemark.SeqID(n[0]), DiffersAt: tidemark.SeqID(n[1]), Last: tidemark.SeqID(n[2]),
			}
		}
	case "MESSAGE_ID_CONFLICT":
		if n, ok := m.numbers("seq_id"); ok {
			differing := strings.FieldsFunc(m["differs"], func(r rune) bool { return r == ',' })
			return &tidemark.MessageIDConflictError{SeqID: tidemark.SeqID(n[0]), Fields: differing}
		}
	case "REVISION_CONFLICT":
		if n, ok := m.numbers("expected_revision", "revision"); ok {
			return &tidemark.RevisionConflictError{Expected: n[0], Revision: n[1]}
		}
	case "RECIPIENTS_CONFLICT":
		if n, ok := m.numbers("expected_version", "version"); ok {
			return &tidemark.VersionConflictError{Expected: n[0], Version: n[1]}
		}
	}
	return nil
}

// meaningOfCode is for a status without a known reason. It comes from gRPC, from a proxy, or from a
// node of a newer version.
func meaningOfCode(code codes.Code, message string) (verdict, error) {
	switch code {
	case codes.InvalidArgument, codes.OutOfRange:
		return final, tidemark.ErrInvalid
	case codes.Unimplemented, codes.Unauthenticated, codes.PermissionDenied,
		codes.NotFound, codes.AlreadyExists, codes.FailedPrecondition:
		return final, nil
	case codes.ResourceExhausted:
		// gRPC uses this code for a message above its size limit, which no retry makes smaller.
		if strings.Contains(message, "larger than max") {
			return final, nil
		}
		return unknown, nil
	case codes.Internal:
		// The client itself failed to encode the request, because a string is not UTF-8.
		if strings.HasPrefix(message, "grpc: error while marshaling") {
			return final, tidemark.ErrInvalid
		}
		return unknown, nil
	default:
		return unknown, nil
	}
}

// settles reports whether the final error of a later attempt proves that an earlier attempt with an
// unknown outcome was not applied and never will be. That attempt may still be on its way to the
// leader, so only an error that stays true in every later state of the cluster counts.
func settles(err error) bool {
	var conflict *tidemark.SequenceConflictError
	switch {
	case errors.As(err, &conflict):
		// The last SeqID only grows. If the earlier attempt had been applied, the message would be
		// the one after Expected, and the node would have found it by its id unless it was trimmed.
		return conflict.Last > conflict.Expected && conflict.First <= conflict.Expected+1
	default:
		return errors.Is(err, tidemark.ErrMessageIDConflict)
	}
}
