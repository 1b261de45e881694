package rpc

import (
	"context"
	"time"

	"go.opentelemetry.io/otel/trace"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"tidemark/internal/api/multiplex"
	"tidemark/internal/api/requests"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// maxFrameSignatures bounds the new tokens for whose verification the other writes of a frame wait.
const maxFrameSignatures = 4

// frameWrite is an append or an acknowledgement in the frame of a gateway.
type frameWrite struct {
	service.GroupedWrite
	call *multiplex.Call
	// request is the decoded request of call.
	request any
	// span is nil without a tracer.
	span trace.Span
}

// writeTogether is multiplex.Handler.Write. A request that cannot be parsed goes alone, and gets its error there.
func (m *multiplexServer) writeTogether(ctx context.Context, calls []*multiplex.Call) {
	s, began := m.server, time.Now()
	writes, grouped := make([]frameWrite, len(calls)), make([]*service.GroupedWrite, 0, len(calls))
	defer func() {
		if fault := recover(); fault != nil {
			told := toStatus(s.recovered("Multiplex", fault)).Err()
			for _, call := range calls {
				if call.IsOpen() {
					call.Answer(nil, told)
				}
			}
		}
	}()
	signatures := 0
	for i, call := range calls {
		w, user := &writes[i], call.Session.(*userSession)
		w.call = call
		if user.mustVerify() {
			if signatures++; signatures > maxFrameSignatures {
				call.Alone()
				continue
			}
		}
		if w.begin(ctx, user) {
			grouped = append(grouped, &w.GroupedWrite)
		}
	}
	s.service.WriteTogether(ctx, grouped)
	took := time.Since(began)
	for i := range writes {
		if calls[i].IsOpen() {
			writes[i].end(s, took)
		}
	}
}

// begin reports whether the write is for the group. Otherwise it is answered, or goes alone.
func (w *frameWrite) begin(ctx context.Context, user *userSession) bool {
	s, method := user.server, w.call.GetMethod()
	var err error
	if w.Context, err = user.asWriter(ctx, method); err != nil {
		w.call.Answer(nil, err)
		return false
	}
	if w.parse() != nil {
		w.call.Alone()
		return false
	}
	w.Alone = w.call.Alone
	if s.options.Tracer != nil {
		w.Context, w.span = s.startSpan(w.Context, method)
	}
	return true
}

func (w *frameWrite) parse() (err error) {
	encoded := w.call.GetRequest()
	w.Call.Bytes = int64(len(encoded))
	if bound := w.call.GetIfHistoryOf(); len(bound) > 0 {
		if w.Call.IfHistoryOf, err = parseHistoryBound(bound); err != nil {
			return err
		}
	}
	if w.call.GetMethod() == tidemarkv1.TimelineService_Append_FullMethodName {
		request := &tidemarkv1.AppendRequest{}
		w.request = request
		if err = decodeStrictly(encoded, request); err == nil {
			w.Append, err = parseAppend(request)
		}
		return err
	}
	request := &tidemarkv1.AckRequest{}
	w.request = request
	if err := decodeStrictly(encoded, request); err != nil {
		return err
	}
	ack, err := parseAck(request)
	w.Ack = &ack
	return err
}

func decodeStrictly(encoded []byte, request proto.Message) error {
	if err := requests.CheckParts(encoded, request.ProtoReflect().Descriptor()); err != nil {
		return err
	}
	if err := proto.Unmarshal(encoded, request); err != nil {
		return err
	}
	return refuseUnknownFields(request)
}

// end counts and answers a write that has an outcome.
func (w *frameWrite) end(s *Server, took time.Duration) {
	var response []byte
	method, err := s.metrics.methods[w.call.GetMethod()], w.Err
	if err == nil {
		response, err = proto.Marshal(w.reply())
	}
	err = s.toldError(method.name, err)
	s.metrics.done(method, status.Code(err), took)
	s.countLoad(w.Context, method.name, w.request, took)
	if w.span != nil {
		endSpan(w.span, err)
	}
	w.call.Answer(response, err)
}

func (w *frameWrite) reply() proto.Message {
	if w.Append != nil {
		return toAppended(&w.Appended.Result, w.Appended.Position)
	}
	if w.call.GetLean() {
		w.Acked.Cursors = nil
	}
	return toAckResponse(w.Acked)
}
