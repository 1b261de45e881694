package rpc

import (
	"context"
	"fmt"
	"runtime/debug"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/internal/api/reasons"
	"tidemark/internal/api/wire"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// callUnary runs around every unary handler: it has the service admit the call, catches panics, turns
// errors into statuses and counts.
func (s *Server) callUnary(
	ctx context.Context, req any, info *grpc.UnaryServerInfo, handler grpc.UnaryHandler,
) (reply any, err error) {
	if !isOurs(info.FullMethod) {
		return handler(ctx, req)
	}
	method, start := s.metrics.methods[info.FullMethod], time.Now()
	ofCaller, operating := ofClient(callContext(ctx), method.name), isOperating(info.FullMethod)
	end := func(error) {}
	defer func() {
		if fault := recover(); fault != nil {
			reply, err = nil, s.recovered(method.name, fault)
		}
		end(err)
		err = s.toldError(method.name, err)
		took := time.Since(start)
		s.metrics.done(method, status.Code(err), took)
		if !operating {
			s.countLoad(ofCaller, method.name, req, took)
		}
		s.departures.ended(ctx, info.FullMethod, err)
	}()
	call := service.Call{
		Bytes:     int64(proto.Size(req.(proto.Message))),
		Always:    info.FullMethod == tidemarkv1.ClusterService_Status_FullMethodName,
		Operating: operating,
		AnyLevel:  isAboutCluster(info.FullMethod),
	}
	if call.IfHistoryOf, err = parseIfHistoryOf(ctx); err != nil {
		return nil, err
	}
	bounded, ended, err := s.service.Begin(ofCaller, call)
	if err != nil {
		return nil, err
	}
	end = ended
	if other, err := s.otherMember(ctx, info.FullMethod); err != nil {
		return nil, err
	} else if other != nil {
		return s.askMember(bounded, *other, info.FullMethod, req)
	}
	return handler(bounded, req)
}

// callStream is callUnary for streams, which have no deadline but their client's.
func (s *Server) callStream(
	srv any, stream grpc.ServerStream, info *grpc.StreamServerInfo, handler grpc.StreamHandler,
) (err error) {
	if err := refusalOf(stream.Context()); err != nil {
		return err
	}
	if !isOurs(info.FullMethod) {
		return s.untilStopped(srv, stream, handler)
	}
	method := s.metrics.methods[info.FullMethod]
	end := func(error) {}
	defer func() {
		if fault := recover(); fault != nil {
			err = s.recovered(method.name, fault)
		}
		end(err)
		err = s.toldError(method.name, err)
		s.metrics.done(method, status.Code(err), 0)
		s.departures.ended(stream.Context(), info.FullMethod, err)
	}()
	bound, err := parseIfHistoryOf(stream.Context())
	if err != nil {
		return err
	}
	ctx, leave := s.departures.enter(ofClient(stream.Context(), method.name), info.FullMethod)
	defer leave()
	stream = clientStream{stream, ctx}
	call := service.Call{
		IfHistoryOf: bound, Operating: isOperating(info.FullMethod), AnyLevel: isAboutCluster(info.FullMethod),
		Shared: method.name == "Share",
	}
	ended, err := s.service.BeginStream(stream.Context(), call)
	if err != nil {
		return err
	}
	end = ended
	if other, err := s.otherMember(ctx, info.FullMethod); err != nil {
		return err
	} else if other != nil {
		return s.relayToMember(stream, *other, info.FullMethod)
	}
	defer s.followers.enter(info.FullMethod)()
	return handler(srv, stream)
}

// isOperating reports whether a call is about the cluster, its archive, or access.
func isOperating(fullMethod string) bool {
	return isAboutCluster(fullMethod) ||
		strings.HasPrefix(fullMethod, "/tidemark.v1.ArchiveService/") ||
		strings.HasPrefix(fullMethod, "/tidemark.v1.AccessService/")
}

func isAboutCluster(fullMethod string) bool {
	return strings.HasPrefix(fullMethod, "/tidemark.v1.ClusterService/")
}

// ifHistoryOf is the metadata by which a caller binds a call to the history of a position.
const ifHistoryOf = wire.HistoryKey

// parseIfHistoryOf returns service.Call.IfHistoryOf.
func parseIfHistoryOf(ctx context.Context) (position tidemark.Position, err error) {
	given := metadata.ValueFromIncomingContext(ctx, ifHistoryOf)
	if len(given) == 0 {
		return position, nil
	}
	if len(given) > 1 {
		return position, tidemark.Invalid(ifHistoryOf, "is given %d times", len(given))
	}
	return parseHistoryBound([]byte(given[0]))
}

func parseHistoryBound(token []byte) (tidemark.Position, error) {
	position, err := tidemark.ParsePosition(ifHistoryOf, token)
	if err == nil && position == (tidemark.Position{}) {
		err = tidemark.Invalid(ifHistoryOf, "must be a position that a reply had")
	}
	return position, err
}

// untilStopped runs a stream of health or reflection, which have no end of their own and would hold up
// Shutdown. The handler ends when this has returned.
func (s *Server) untilStopped(srv any, stream grpc.ServerStream, handler grpc.StreamHandler) error {
	ended := make(chan error, 1)
	go func() {
		defer func() {
			if fault := recover(); fault != nil {
				ended <- toStatus(s.recovered("other", fault)).Err()
			}
		}()
		ended <- handler(srv, stream)
	}()
	select {
	case err := <-ended:
		return err
	case <-s.draining:
		return toStatus(tidemark.ErrStopping).Err()
	}
}

// recovered turns a panic into an error, counts it and logs it with its stack. The node goes on: handlers
// hold no state that others rely on.
func (s *Server) recovered(method string, fault any) error {
	s.metrics.panics.Inc()
	s.options.Logger.Error("a handler panicked; this is a bug in the server", "method", method, "panic", fault,
		"stack", string(debug.Stack()))
	return fmt.Errorf("panic in %s: %v", method, fault)
}

// toldError returns the status that the client gets for an error, and logs what the status hides.
func (s *Server) toldError(method string, err error) error {
	if err == nil {
		return nil
	}
	told := reasons.StatusOf(err, s.options.Retries)
	switch told.Code() {
	case codes.Internal, codes.DataLoss:
		if omitted, due := s.failures.Due(method + " " + reasons.NameOf(err)); due {
			s.options.Logger.Error("a call failed because of this node", "method", method, "error", err, "omitted",
				omitted)
		}
	case codes.Unavailable, codes.FailedPrecondition:
		s.options.Logger.Debug("a call failed", "method", method, "error", err)
	}
	return told.Err()
}
