package web

import (
	"errors"
	"net/http"
	"strconv"
	"strings"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"tidemark/rpc"
	pb "tidemark/rpc/tidemarkv1"
)

// ProblemType is the content type of errors on the routes.
const ProblemType = "application/problem+json"

// statusOfCode is the table in docs/http.md. Other codes are errors of the server.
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

// withStatus is an error for which HTTP has a more exact status than that of its code.
type withStatus struct {
	status int
	error
}

func (e withStatus) Unwrap() error { return e.error }

// leastRetry is for refusals that gRPC sends without a time, because an SDK asks another node at once. A client
// of HTTP may know only this one.
const leastRetry = 500 * time.Millisecond

// Problem returns what a client is told of an error, with its time to come again if that can help.
func (d *Door) Problem(err error) *pb.Problem {
	p, _ := d.problemOf(err)
	return p
}

// problemOf returns what a client is told of an error, also as a status.
func (d *Door) problemOf(err error) (*pb.Problem, *status.Status) {
	told := rpc.StatusOf(err, d.options.Retries)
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
	p.Type = errorsPage + "#" + strings.ToLower(p.Title)
	if exact, ok := errors.AsType[withStatus](err); ok {
		p.Status = int32(exact.status)
	} else if p.Title == "MESSAGE_ID_CONFLICT" {
		p.Status = http.StatusUnprocessableEntity // draft-ietf-httpapi-idempotency-key-header, "Error Handling"
	} else if ofCode, ok := statusOfCode[told.Code()]; ok {
		p.Status = int32(ofCode)
	}
	if retry == 0 && (p.Status == http.StatusTooManyRequests || p.Status >= http.StatusServiceUnavailable) {
		retry = d.options.Retries.Next(leastRetry)
	}
	if retry > 0 {
		p.RetryAfterMillis = new(uint32((retry + time.Millisecond - 1) / time.Millisecond))
	}
	return p, told
}

// headersOf sets the headers that go with a problem.
func headersOf(p *pb.Problem, set func(name, value string)) {
	if p.RetryAfterMillis != nil {
		set("Retry-After", strconv.Itoa(int(p.GetRetryAfterMillis()+999)/1000))
	}
	if p.GetStatus() == http.StatusUnauthorized {
		set("WWW-Authenticate", "Bearer")
	}
}

// refuse answers a request on a route with a problem.
func (d *Door) refuse(w http.ResponseWriter, r *http.Request, err error) {
	p := d.Problem(err)
	// An EventSource gives up for good at any status but 200.
	if p.RetryAfterMillis != nil && isEventSource(r) {
		// By the standard, an event without an id on a new connection would make the client forget its last one.
		NewEventWriter(w).End(p, []byte(r.Header.Get(ResumeHeader)))
		return
	}
	headersOf(p, w.Header().Set)
	if writeJSON(w, int(p.GetStatus()), ProblemType, p) != nil {
		w.WriteHeader(int(p.GetStatus()))
	}
}

func isEventSource(r *http.Request) bool {
	return r.Method == http.MethodGet && strings.HasSuffix(r.URL.Path, "/events") &&
		strings.Contains(r.Header.Get("Accept"), EventsType)
}

// errorOfItem returns the error of a subscription as that of a call.
func errorOfItem(item *pb.Error, timeline string) error {
	info := &errdetails.ErrorInfo{Reason: item.GetReason(), Domain: rpc.Domain, Metadata: item.GetMetadata()}
	if info.Metadata == nil {
		info.Metadata = map[string]string{}
	}
	info.Metadata["timeline"] = timeline
	told, err := status.New(codes.Code(item.GetCode()), item.GetMessage()).WithDetails(info)
	if err != nil {
		return err
	}
	return told.Err()
}
