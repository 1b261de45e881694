package rpc

import (
	"context"
	"errors"
	"path"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/internal/api/multiplex"
	"tidemark/internal/api/multiplex/multiplexpb"
	"tidemark/internal/api/requests"
	"tidemark/rpc/service"
)

// readTogether serves multiplex.ReadsMethod: one authentication, one admission and one read index for all parts.
func (u *userSession) readTogether(ctx context.Context, encoded []byte) ([]byte, error) {
	s := u.server
	parts, err := parseReads(encoded)
	if err != nil {
		return nil, toStatus(err).Err()
	}
	lowest := parts[0].GetMethod()
	for _, part := range parts {
		if requests.ClassOf(part.GetMethod()) > requests.ClassOf(lowest) {
			lowest = part.GetMethod()
		}
	}
	if ctx, err = u.authenticate(ctx, lowest); err != nil {
		return nil, err
	}
	if deadline, bounded := ctx.Deadline(); bounded { // a slow part must not cost the others their answers
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Until(deadline)*9/10)
		defer cancel()
	}
	call := service.Call{Bytes: int64(len(encoded))}
	if call.IfHistoryOf, err = parseIfHistoryOf(ctx); err != nil {
		return nil, toStatus(err).Err()
	}
	ctx, end, err := s.service.Begin(ofClient(ctx, path.Base(lowest)), call)
	if err != nil {
		err = s.toldError(path.Base(lowest), err)
		s.metrics.done(s.metrics.methods[lowest], status.Code(err), 0)
		return nil, err
	}
	reads := &readParts{server: s}
	defer func() { end(reads.failures) }()
	return proto.Marshal(reads.answer(service.WithOneReadIndex(ctx), parts))
}

func parseReads(encoded []byte) ([]*multiplexpb.Call, error) {
	request := &multiplexpb.Reads{}
	if decodeStrictly(encoded, request) != nil {
		return nil, errUndecodable
	}
	if n := len(request.GetParts()); n == 0 || n > multiplex.MaxReads {
		return nil, tidemark.Invalid("parts", "has %d calls; limit is 1 to %d calls", n, multiplex.MaxReads)
	}
	for _, part := range request.GetParts() {
		if !multiplex.IsRead(part.GetMethod()) {
			return nil, tidemark.Invalid("parts", "has %.100q, which needs a call of its own", part.GetMethod())
		}
	}
	return request.GetParts(), nil
}

// readParts does the parts of an admitted call, one after the other.
type readParts struct {
	server *Server
	// failures joins the errors of the parts.
	failures error
}

func (r *readParts) answer(ctx context.Context, parts []*multiplexpb.Call) *multiplexpb.ReadAnswers {
	reply, bytes := &multiplexpb.ReadAnswers{}, 0
	for _, part := range parts {
		if bytes >= multiplex.MaxReadBytes || ctx.Err() != nil {
			break
		}
		response, err := r.server.inProcess.callEncoded(ctx, part, r.around)
		reply.Parts = append(reply.Parts, multiplex.AnswerOf(response, err))
		bytes += len(response)
	}
	return reply
}

// around is what is left of Server.callUnary after admission.
func (r *readParts) around(
	ctx context.Context, request any, info *grpc.UnaryServerInfo, handler grpc.UnaryHandler,
) (reply any, err error) {
	s := r.server
	if s.options.Tracer != nil {
		traced, span := s.startSpan(ctx, info.FullMethod)
		ctx = traced
		defer func() { endSpan(span, err) }()
	}
	method, start := s.metrics.methods[info.FullMethod], time.Now()
	defer func() {
		if fault := recover(); fault != nil {
			reply, err = nil, s.recovered(method.name, fault)
		}
		r.failures = errors.Join(r.failures, err)
		err = s.toldError(method.name, err)
		took := time.Since(start)
		s.metrics.done(method, status.Code(err), took)
		s.countLoad(ctx, method.name, request, took)
	}()
	if !multiplex.SharesReadIndex(request) {
		return nil, tidemark.Invalid("parts", "must be linearizable reads without acknowledgements")
	}
	return handler(ctx, request)
}
