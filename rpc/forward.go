package rpc

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tidemark"
	"tidemark/internal/api/reasons"
	"tidemark/internal/auth/authn"
	"tidemark/internal/raftlog/cluster"
	"tidemark/rpc/service"
)

// forwardedKey marks a call that a node passed on, with that node's id. Such a call is never passed on
// again, so it cannot loop while nodes disagree on who leads.
const forwardedKey = "tidemark-forwarded"

func isForwarded(ctx context.Context) bool {
	return len(metadata.ValueFromIncomingContext(ctx, forwardedKey)) > 0
}

// callContext returns the context of a call for the service.
func callContext(ctx context.Context) context.Context {
	if isForwarded(ctx) {
		return service.Forwarded(ctx)
	}
	return ctx
}

// read has the service answer a request.
func read[Q, C, T, R any](
	ctx context.Context, s *Server, req *Q,
	parse func(*Q) (C, error), do func(*service.Service, context.Context, C) (T, error), reply func(T) *R,
) (*R, error) {
	if err := refuseUnknownFields(any(req).(proto.Message)); err != nil {
		return nil, err
	}
	words, err := parse(req)
	if err != nil {
		return nil, err
	}
	answer, err := do(s.service, ctx, words)
	if err != nil {
		return nil, err
	}
	return reply(answer), nil
}

// write is read for what only the leader can do. If another node leads, the request is passed on to it
// as it came. The caller's deadline and its cancellation reach the leader.
func write[Q, C, T, R any](
	ctx context.Context, s *Server, req *Q,
	parse func(*Q) (C, error), do func(*service.Service, context.Context, C) (T, error), reply func(T) *R,
) (*R, error) {
	done, err := read(ctx, s, req, parse, do, reply)
	if err == nil || isForwarded(ctx) {
		return done, err
	}
	elsewhere := (*service.NotLeaderError)(nil)
	if !errors.As(err, &elsewhere) {
		return nil, err
	}
	method, _ := grpc.Method(ctx)
	return forwardTo[R](ctx, s, elsewhere.Leader, s.metrics.nameOf(method), any(req).(proto.Message))
}

// methodOf has the full name of the method that takes a request. "buf lint" enforces that they are named alike.
var methodOf = func() map[protoreflect.Name]string {
	all := map[protoreflect.Name]string{}
	for _, service := range services {
		for _, method := range service.Methods {
			all[protoreflect.Name(method.MethodName+"Request")] = "/" + service.ServiceName + "/" + method.MethodName
		}
	}
	return all
}()

// forwardTo sends a request to the leader's server. R must be the reply type of the request's method, which the
// compiler cannot check. method is the short name, for the metrics and the choice of the connection.
func forwardTo[R any](
	ctx context.Context, s *Server, leader cluster.Leader, method string, req proto.Message,
) (*R, error) {
	connection, release, err := s.connectFor(method, leader)
	if err != nil {
		return nil, err
	}
	defer release()
	s.metrics.forwarded.WithLabelValues(method).Inc()
	var sentTo peer.Peer
	reply, fullMethod := new(R), methodOf[req.ProtoReflect().Descriptor().Name()]
	if err := connection.conn.Invoke(s.marked(ctx), fullMethod, req, reply, grpc.Peer(&sentTo)); err != nil {
		return nil, relayError(ctx, err, sentTo.Addr != nil)
	}
	return reply, nil
}

// relayStream forwards a stream that this node has refused. err is the result of serving the stream here. If err names
// the leader, and no other node has forwarded the stream, relayStream calls relay with a connection to the leader.
// Otherwise it returns err.
func (s *Server) relayStream(ctx context.Context, method string, err error, relay func(*grpc.ClientConn) error) error {
	elsewhere, ok := err.(*service.NotLeaderError)
	if !ok || isForwarded(ctx) {
		return err
	}
	connection, release, err := s.connectFor(method, elsewhere.Leader)
	if err != nil {
		return err
	}
	defer release()
	s.metrics.forwarded.WithLabelValues(method).Inc()
	return relay(connection.conn)
}

// connectFor returns a connection to the leader for a method. release must follow. The connection to the leader
// closes soon after a change of leadership. A call that causes such a change takes the one to that member instead.
// An error means that nothing was sent.
func (s *Server) connectFor(method string, leader cluster.Leader) (c *leaderConnection, release func(), err error) {
	if s.options.DialMember != nil && (method == "TransferLeadership" || method == "RemoveMember") {
		return s.members.acquire(addressOf(leader))
	}
	c, err = s.leader.acquire(leader)
	if now, _ := s.options.Node.Leader(); addressOf(now) != addressOf(leader) {
		// It may have been replaced, and dropped, before it was connected to.
		s.leaveFormerLeader()
	}
	return c, func() { s.leader.release(c) }, err
}

// marked returns ctx for a call to the leader, with who has made the call, and its trace.
func (s *Server) marked(ctx context.Context) context.Context {
	if caller := authn.CallerOf(ctx); caller != nil {
		ctx = onBehalfOf(ctx, &caller.Credential)
	}
	return metadata.AppendToOutgoingContext(s.withTraceContext(ctx), forwardedKey, s.options.NodeID)
}

// relayError is the error of a forwarded write for its caller. What the leader itself said passes
// unchanged. Otherwise something between here and there failed: if nothing was sent the write was not
// done, and if it was, nobody here knows.
func relayError(ctx context.Context, err error, sent bool) error {
	switch {
	case reasons.Given(status.Convert(err)):
		return err
	case sent:
		return fmt.Errorf("%w: the leader was asked and did not answer: %w", tidemark.ErrOutcomeUnknown, err)
	case ctx.Err() != nil:
		return ctx.Err()
	default:
		return fmt.Errorf("%w that can be reached", tidemark.ErrNoLeader)
	}
}
