package web

import (
	"errors"
	"net/http"
	"strconv"
	"strings"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"tidemark/internal/api/problem"
	"tidemark/internal/api/reasons"
	pb "tidemark/rpc/tidemarkv1"
)

// ProblemType is the content type of errors on the routes.
const ProblemType = "application/problem+json"

// withStatus is an error for which HTTP has a more exact status than that of its code.
type withStatus struct {
	status int
	error
}

func (e withStatus) Unwrap() error { return e.error }

// Problem returns what a client is told of an error, with its time to come again if that can help.
func (d *Door) Problem(err error) *pb.Problem {
	p, _ := d.problemOf(err)
	return p
}

// problemOf returns what a client is told of an error, also as a status.
func (d *Door) problemOf(err error) (*pb.Problem, *status.Status) {
	told := reasons.StatusOf(err, d.options.Retries)
	exact, _ := errors.AsType[withStatus](err)
	return problem.Of(told, exact.status, d.options.Retries), told
}

// headersOf sets the headers that go with a problem.
func headersOf(p *pb.Problem, set func(name, value string)) {
	if p.RetryAfterMillis != nil {
		set("Retry-After", strconv.Itoa(int(p.GetRetryAfterMillis()+999)/1000))
	}
	if p.GetStatus() == http.StatusUnauthorized {
		set("WWW-Authenticate", "Bearer")
	}
	if p.GetStatus() == http.StatusServiceUnavailable || p.GetStatus() == http.StatusGatewayTimeout {
		closeAfter(set)
	}
}

// refuse answers a request on a route with a problem.
func (d *Door) refuse(w http.ResponseWriter, r *http.Request, err error) {
	p := d.Problem(err)
	// An EventSource gives up for good at any status but 200.
	if p.RetryAfterMillis != nil && isEventSource(r) {
		if p.GetStatus() == http.StatusServiceUnavailable {
			closeAfter(w.Header().Set)
		}
		// By the standard, an event without an id on a new connection would make the client forget its last one.
		NewEventWriter(w).End(p, []byte(r.Header.Get(ResumeHeader)))
		return
	}
	headersOf(p, w.Header().Set)
	if writeJSON(w, int(p.GetStatus()), ProblemType, p) != nil {
		w.WriteHeader(int(p.GetStatus()))
	}
}

// closeAfter makes the client use a new connection for its next request. A TCP balancer can then choose another server.
func closeAfter(set func(name, value string)) { set("Connection", "close") }

func isEventSource(r *http.Request) bool {
	return r.Method == http.MethodGet && strings.HasSuffix(r.URL.Path, "/events") &&
		strings.Contains(r.Header.Get("Accept"), EventsType)
}

// errorOfItem returns the error of a subscription as that of a call.
func errorOfItem(item *pb.Error, timeline string) error {
	info := &errdetails.ErrorInfo{Reason: item.GetReason(), Domain: reasons.Domain, Metadata: item.GetMetadata()}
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
