package gateway

import (
	"math/rand/v2"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/protoadapt"
	"google.golang.org/protobuf/types/known/durationpb"

	"tidemark"
	"tidemark/internal/api/reasons"
)

// refusal is an error with a reason that only gateways have. docs/errors.md lists these.
type refusal struct {
	code         codes.Code
	reason, text string
	metadata     map[string]string
	// retry is 0 if the refusal is final.
	retry time.Duration
}

// refusedByBackend has the backend's text for the user.
func refusedByBackend(d *tidemark.Draft, text string) *refusal {
	return &refusal{
		code: codes.PermissionDenied, reason: "REFUSED", text: text,
		metadata: map[string]string{"timeline": string(d.Timeline), "message_id": string(d.ID)},
	}
}

func rateLimited(what string, retry time.Duration) *refusal {
	return &refusal{
		code: codes.ResourceExhausted, reason: "RATE_LIMITED", text: "the user sends too many " + what, retry: retry,
	}
}

// notAttempted refuses a request that must not pass an earlier one. It names no time, because that one's problem does.
func notAttempted(why string) *refusal {
	return &refusal{code: codes.Aborted, reason: "NOT_ATTEMPTED", text: "the request was not attempted: " + why}
}

// checkUnavailable does not name the cause, which may have the backend's address. The retry time has jitter.
func checkUnavailable() *refusal {
	return &refusal{
		code: codes.Unavailable, reason: "CHECK_UNAVAILABLE", text: "the message cannot be checked now",
		retry: time.Second + rand.N(2*time.Second),
	}
}

func (r *refusal) Error() string { return r.text }

// GRPCStatus is what reasons.StatusOf sends to the device.
func (r *refusal) GRPCStatus() *status.Status {
	info := &errdetails.ErrorInfo{Reason: r.reason, Domain: reasons.Domain, Metadata: r.metadata}
	details := []protoadapt.MessageV1{info}
	if r.retry > 0 {
		details = append(details, &errdetails.RetryInfo{RetryDelay: durationpb.New(r.retry)})
	}
	plain := status.New(r.code, r.text)
	if full, err := plain.WithDetails(details...); err == nil {
		return full
	}
	return plain
}

// postponement keeps the writes of a session in order after a temporary refusal. Its times are since Gateway.began.
type postponement struct {
	// refusal is the last one, or nil. It holds for requests that have arrived before until.
	refusal *refusal
	until   time.Duration
	// arrived is that of the request which the worker does.
	arrived time.Duration
}

// leastRetry is for a request that has waited in its session for longer than a postponement lasts.
const leastRetry = 50 * time.Millisecond

// postponed refuses a write that arrived before the retry of an earlier one was due, and would overtake it. Only the
// worker calls it. s may be nil.
func (s *session) postponed() *refusal {
	if s == nil || s.postponement.refusal == nil || s.postponement.arrived >= s.postponement.until {
		return nil
	}
	again := *s.postponement.refusal
	again.retry = max(s.postponement.until-time.Since(s.gateway.began), leastRetry)
	return &again
}

// postpone notes a temporary refusal. Only the worker calls it.
func (s *session) postpone(r *refusal) {
	s.postponement.refusal = r
	s.postponement.until = time.Since(s.gateway.began) + r.retry
}
