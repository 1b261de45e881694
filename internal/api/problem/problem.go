// Package problem turns a status of gRPC into the problem that clients of HTTP and devices get
// (docs/reference/http.md).
package problem

import (
	"net/http"
	"strings"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"tidemark/internal/overload/retryafter"
	pb "tidemark/rpc/tidemarkv1"
)

// Page is the path of the page that explains each title.
const Page = "/docs/errors.md"

// statusOfCode is the table in docs/reference/http.md. Other codes are errors of the server.
var statusOfCode = map[codes.Code]int{
	codes.InvalidArgument:    http.StatusBadRequest,
	codes.Unauthenticated:    http.StatusUnauthorized,
	codes.PermissionDenied:   http.StatusForbidden,
	codes.NotFound:           http.StatusNotFound,
	codes.AlreadyExists:      http.StatusConflict,
	codes.Aborted:            http.StatusConflict,
	codes.FailedPrecondition: http.StatusConflict,
	codes.OutOfRange:         http.StatusConflict,
	codes.ResourceExhausted:  http.StatusTooManyRequests,
	codes.Canceled:           http.StatusServiceUnavailable,
	codes.Unavailable:        http.StatusServiceUnavailable,
	codes.DeadlineExceeded:   http.StatusGatewayTimeout,
}

// leastRetry is for refusals that gRPC sends without a time, because an SDK asks another node at once. A client
// of HTTP may know only this one.
const leastRetry = 500 * time.Millisecond

// Of returns the problem for a status, with a time to come again if that can help. exact is a status of HTTP that
// says more than the code does, or 0. retries may be nil.
func Of(told *status.Status, exact int, retries *retryafter.Scheduler) *pb.Problem {
	p := &pb.Problem{Title: "INTERNAL", Status: http.StatusInternalServerError, Detail: told.Message()}
	var retry time.Duration
	for _, detail := range told.Details() {
		switch detail := detail.(type) {
		case *errdetails.ErrorInfo:
			p.Title, p.Metadata = detail.GetReason(), detail.GetMetadata()
		case *errdetails.RetryInfo:
			retry = detail.GetRetryDelay().AsDuration()
		}
	}
	p.Type = Page + "#" + strings.ToLower(p.Title)
	if exact != 0 {
		p.Status = int32(exact)
	} else if p.Title == "MESSAGE_ID_CONFLICT" {
		p.Status = http.StatusUnprocessableEntity // draft-ietf-httpapi-idempotency-key-header, "Error Handling"
	} else if ofCode, ok := statusOfCode[told.Code()]; ok {
		p.Status = int32(ofCode)
	}
	if retry == 0 && (p.Status == http.StatusTooManyRequests || p.Status >= http.StatusServiceUnavailable) {
		retry = retries.Next(leastRetry)
	}
	if retry > 0 {
		p.RetryAfterMillis = new(uint32((retry + time.Millisecond - 1) / time.Millisecond))
	}
	return p
}
