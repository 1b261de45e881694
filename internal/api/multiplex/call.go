package multiplex

import (
	"context"
	"errors"
	"slices"
	"time"
	"unicode/utf8"

	statuspb "google.golang.org/genproto/googleapis/rpc/status"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"tidemark/internal/api/forwarding"
	"tidemark/internal/api/multiplex/multiplexpb"
	"tidemark/internal/api/wire"
)

// ErrNotBegun says that the stream has ended or is full, and that the node has done nothing of the call.
var ErrNotBegun = errors.New("the call was not begun")

var errUndecodable = status.Error(codes.Internal, "the node's answer cannot be decoded")

// call is one call at the client's end of a stream.
type call struct {
	// Call has the id 0 until it is sent.
	multiplexpb.Call
	token string
	// A call that a goroutine waits for has its ctx and a result. A Write has a route, began and done instead.
	ctx           context.Context
	result        chan outcome
	route         forwarding.Route
	began, sentAt time.Time
	done          func(response []byte, err error)
	// ended says that the call has an outcome.
	ended bool
	// An unconfirmed read has a plan, and a round once it is sent.
	plan  *plan
	round *round
}

// newCall returns nil for a request that must go the usual way. A nil token stands for the connection's certificate.
func newCall(token *string, method string, request proto.Message) *call {
	if proto.Size(request) > maxRequestBytes || (token != nil && !fits(*token)) {
		return nil
	}
	encoded, err := proto.MarshalOptions{UseCachedSize: true}.Marshal(request)
	if err != nil {
		return nil // gRPC reports it in its own words, which the SDK knows
	}
	c := &call{Call: multiplexpb.Call{Method: method, Request: encoded, ByCertificate: token == nil}}
	if token != nil {
		c.token = *token
	}
	return c
}

// fits reports whether a frame can have a header. One that it cannot encode would end the stream for all calls.
func fits(header string) bool { return len(header) <= maxRequestBytes && utf8.ValidString(header) }

const traceparentKey, tracestateKey = "traceparent", "tracestate"

// takeHeaders reports false for headers that only a gRPC call can carry. traces says that the node takes a trace.
func (c *call) takeHeaders(headers metadata.MD, traces bool) bool {
	isOther := func(accepted string) bool { return accepted != wire.AcceptWithheld }
	for key, values := range headers {
		switch single := len(values) == 1 && values[0] != ""; {
		case key == wire.HistoryKey && single:
			c.IfHistoryOf = []byte(values[0])
		case key == wire.AcceptKey && !slices.ContainsFunc(values, isOther):
			c.AcceptWithheld = len(values) > 0
		case key == traceparentKey && single && traces && fits(values[0]):
			c.Traceparent = values[0]
		case key == tracestateKey && single && traces && fits(values[0]):
			c.Tracestate = values[0]
		default:
			return false
		}
	}
	return true
}

// withHeaders is the node's half of takeHeaders.
func withHeaders(ctx context.Context, c *multiplexpb.Call) context.Context {
	if len(c.GetIfHistoryOf()) == 0 && !c.GetAcceptWithheld() && c.GetTraceparent() == "" {
		return ctx
	}
	headers, ok := metadata.FromIncomingContext(ctx)
	if !ok {
		headers = metadata.MD{}
	}
	set := func(key, value string) {
		if value != "" {
			headers.Set(key, value)
		}
	}
	set(wire.HistoryKey, string(c.GetIfHistoryOf()))
	set(traceparentKey, c.GetTraceparent())
	set(tracestateKey, c.GetTracestate())
	if c.GetAcceptWithheld() {
		set(wire.AcceptKey, wire.AcceptWithheld)
	}
	return metadata.NewIncomingContext(ctx, headers)
}

// outcomes are collected under the lock of a stream, and delivered after it.
type outcomes []outcome

type outcome struct {
	of       *call
	response []byte
	err      error
	// unconfirmed says that response and err hold only if a majority confirms view.
	unconfirmed bool
	view        *multiplexpb.View
}

// add ignores a call that has an outcome already.
func (o *outcomes) add(ended outcome) {
	if !ended.of.ended {
		ended.of.ended = true
		*o = append(*o, ended)
	}
}

func (o *outcomes) deliver() {
	for _, ended := range *o {
		if c := ended.of; c.result != nil {
			c.result <- ended
		} else {
			c.done(ended.response, ended.err)
		}
	}
	clear(*o)
	*o = (*o)[:0]
}

// AnswerOf returns the answer for an encoded response or a status.
func AnswerOf(response []byte, err error) *multiplexpb.Answer {
	if err == nil {
		return &multiplexpb.Answer{Response: response}
	}
	failure := status.Convert(err)
	encoded, err := proto.Marshal(failure.Proto())
	if err != nil { // its text is not UTF-8
		encoded, _ = proto.Marshal(status.New(failure.Code(), "").Proto())
	}
	return &multiplexpb.Answer{Status: encoded}
}

// ErrorOf returns the status of an answer, or nil.
func ErrorOf(answer *multiplexpb.Answer) error {
	if len(answer.GetStatus()) == 0 {
		return nil
	}
	failure := &statuspb.Status{}
	if proto.Unmarshal(answer.GetStatus(), failure) != nil || failure.GetCode() == int32(codes.OK) {
		return status.Error(codes.Internal, "the node's status cannot be decoded")
	}
	return status.ErrorProto(failure)
}

// Decode fills in a reply. undecoded is that of Options.
func Decode(response []byte, reply proto.Message, undecoded bool) error {
	if undecoded {
		proto.Reset(reply)
		reply.ProtoReflect().SetUnknown(response)
	} else if proto.Unmarshal(response, reply) != nil {
		return errUndecodable
	}
	return nil
}
