package client_test

import (
	"context"
	"errors"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "tidemark/rpc/tidemarkv1"
)

// AppendStream applies appends in order, and sometimes answers out of order.
func (n *node) AppendStream(stream pb.TimelineService_AppendStreamServer) error {
	n.mu.Lock()
	at := len(n.carried)
	n.carried = append(n.carried, 0)
	n.mu.Unlock()
	client, err := n.cluster.answering(stream)
	if err != nil {
		return err
	}
	defer client.flush()
	var held *pb.AppendStreamResponse
	muted := false
	for {
		request, err := stream.Recv()
		if err != nil {
			client.send(held)
			return nil
		}
		if frame := request.GetFrame(); frame != nil {
			n.mu.Lock()
			n.frames = append(n.frames, len(frame.GetAppends()))
			n.mu.Unlock()
		}
		for _, request := range appendsIn(request) {
			n.mu.Lock()
			n.carried[at]++
			n.mu.Unlock()
			reply, err := n.appendOne(stream.Context(), request)
			switch {
			case err != nil && muted: // a refusal would mean that no unanswered append was applied
				n.cut(stream.Context())
				return err
			case err != nil:
				client.send(held)
				return err
			case reply == nil:
				muted = true
				continue
			}
			if held == nil && request.GetTag()%7 == 3 && n.hasRandom() {
				held = reply
				continue
			}
			client.send(reply)
			client.send(held)
			held = nil
		}
		client.flush()
	}
}

func (n *node) hasRandom() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.random != nil
}

// appendOne handles one append of a stream. It returns nil if there is no reply.
func (n *node) appendOne(ctx context.Context, request *pb.AppendStreamRequest) (*pb.AppendStreamResponse, error) {
	f := n.next("AppendStream")
	if f == nil {
		f = &fault{}
	}
	delay(ctx, f.delay)
	var response *pb.AppendResponse
	var err error
	switch {
	case f.skip:
	case f.late > 0:
		n.background.Go(func() {
			time.Sleep(f.late)
			_, _ = n.cluster.append(request.GetAppend())
		})
	default:
		response, err = n.cluster.append(request.GetAppend())
	}
	if f.cut {
		n.cut(ctx)
		return nil, status.Error(codes.Unavailable, "cut")
	}
	if f.err != nil {
		if item := (itemError{}); errors.As(f.err, &item) {
			return &pb.AppendStreamResponse{Tag: request.GetTag(), Outcome: &pb.AppendStreamResponse_Error{Error: item.Error_}}, nil
		}
		return nil, f.err
	}
	if f.mute && f.skip {
		// Appends after one that was not applied must not be applied either.
		<-ctx.Done()
		return nil, ctx.Err()
	}
	if f.mute {
		return nil, nil
	}
	if err != nil {
		return &pb.AppendStreamResponse{Tag: request.GetTag(), Outcome: &pb.AppendStreamResponse_Error{Error: toItem(err)}}, nil
	}
	return &pb.AppendStreamResponse{Tag: request.GetTag(), Outcome: &pb.AppendStreamResponse_Response{Response: response}}, nil
}

// itemError is the answer to one append. The stream continues.
type itemError struct{ Error_ *pb.Error }

func (itemError) Error() string { return "item error" }

func toItem(err error) *pb.Error {
	st := status.Convert(err)
	item := &pb.Error{Code: int32(st.Code()), Message: st.Message()}
	for _, detail := range st.Details() {
		if info, ok := detail.(*errdetails.ErrorInfo); ok {
			item.Reason, item.Metadata = info.GetReason(), info.GetMetadata()
		}
	}
	return item
}

func (n *node) AppendBatch(_ context.Context, request *pb.AppendBatchRequest) (*pb.AppendBatchResponse, error) {
	reply := &pb.AppendBatchResponse{}
	for _, item := range request.GetItems() {
		f := n.next("item")
		response, err := (*pb.AppendResponse)(nil), error(nil)
		if f == nil || !f.skip {
			response, err = n.cluster.append(item)
		}
		if f != nil {
			err = f.err
		}
		result := &pb.AppendBatchResult{Outcome: &pb.AppendBatchResult_Response{Response: response}}
		if err != nil {
			result.Outcome = &pb.AppendBatchResult_Error{Error: toItem(err)}
		}
		reply.Results = append(reply.Results, result)
	}
	reply.Position = n.cluster.position()
	return reply, nil
}
