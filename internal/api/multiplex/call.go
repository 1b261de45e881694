package multiplex

import (
	"context"
	"errors"
	"slices"
	"time"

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

// call is one call at the gateway's end of a stream.
type call struct {
	// Call has the id 0 until it is sent.
	multiplexpb.Call
	token string
	// A call that a goroutine waits for has its ctx. A Write has a route and began instead.
	ctx           context.Context
	route         forwarding.Route
	began, sentAt time.Time
	// done is nil once the call has an outcome.
	done func(response []byte, err error)
}

// newCall returns nil for a request that must go the usual way.
func newCall(token, method string, request proto.Message) *call {
	if proto.Size(request) > maxRequestBytes {
		return nil
	}
	encoded, err := proto.MarshalOptions{UseCachedSize: true}.Marshal(request)
	if err != nil {
		return nil // gRPC reports it in its own words, which the SDK knows
	}
	return &call{token: token, Call: multiplexpb.Call{Method: method, Request: encoded}}
}

// takeHeaders reports false for headers that only a gRPC call can carry, such as those of a trace.
func (c *call) takeHeaders(headers metadata.MD) bool {
	isOther := func(accepted string) bool { return accepted != wire.AcceptWithheld }
	for key, values := range headers {
		switch {
		case key == wire.HistoryKey && len(values) == 1 && values[0] != "":
			c.IfHistoryOf = []byte(values[0])
		case key == wire.AcceptKey && !slices.ContainsFunc(values, isOther):
			c.AcceptWithheld = len(values) > 0
		default:
			return false
		}
	}
	return true
}

// withHeaders is the node's half of takeHeaders.
func withHeaders(ctx context.Context, c *multiplexpb.Call) context.Context {
	if len(c.GetIfHistoryOf()) == 0 && !c.GetAcceptWithheld() {
		return ctx
	}
	headers, ok := metadata.FromIncomingContext(ctx)
	if !ok {
		headers = metadata.MD{}
	}
	if len(c.GetIfHistoryOf()) > 0 {
		headers.Set(wire.HistoryKey, string(c.GetIfHistoryOf()))
	}
	if c.GetAcceptWithheld() {
		headers.Set(wire.AcceptKey, wire.AcceptWithheld)
	}
	return metadata.NewIncomingContext(ctx, headers)
}

// outcomes are collected under the lock of a stream, and delivered after it.
type outcomes []outcome

type outcome struct {
	done     func([]byte, error)
	response []byte
	err      error
}

// add ignores a call that has an outcome already.
func (o *outcomes) add(c *call, response []byte, err error) {
	if c.done != nil {
		*o = append(*o, outcome{c.done, response, err})
		c.done = nil
	}
}

func (o *outcomes) deliver() {
	for _, ended := range *o {
		ended.done(ended.response, ended.err)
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
		return status.Error(codes.Internal, "the node's answer cannot be decoded")
	}
	return nil
}
