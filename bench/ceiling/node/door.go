package main

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/hashicorp/raft"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/encoding"
	_ "google.golang.org/grpc/encoding/proto" // registers the codec for everything else
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/internal/api/wire"
	"tidemark/rpc/tidemarkv1"
)

// door is what Tidemark's SDK needs of a node to append by streams.
type door struct {
	tidemarkv1.UnimplementedTimelineServiceServer
	tidemarkv1.UnimplementedClusterServiceServer

	raft     *raft.Raft
	proposer *proposer
	self     member
	members  []member
}

// Status implements tidemarkv1.ClusterServiceServer.
func (d *door) Status(context.Context, *tidemarkv1.StatusRequest) (*tidemarkv1.StatusResponse, error) {
	_, leader := d.raft.LeaderWithID()
	reply := &tidemarkv1.StatusResponse{NodeId: d.self.id, LeaderId: string(leader), Term: d.raft.CurrentTerm()}
	for _, m := range d.members {
		if m.id == string(leader) {
			reply.LeaderClientAddress = m.client
		}
		reply.Members = append(reply.Members, &tidemarkv1.Member{
			NodeId: m.id, RaftAddress: m.raft, ClientAddress: m.client, Role: tidemarkv1.MemberRole_MEMBER_ROLE_VOTER,
		})
	}
	return reply, nil
}

// maxUnanswered bounds the appends of a stream that wait for their answers, as rpc does.
const maxUnanswered = 4096

// unanswered is some appends on their way to their answers.
type unanswered struct {
	tag  uint64
	item *pending
}

// AppendStream implements tidemarkv1.TimelineServiceServer: one goroutine receives and
// proposes, and the handler's own answers in the same order.
func (d *door) AppendStream(
	stream grpc.BidiStreamingServer[tidemarkv1.AppendStreamRequest, tidemarkv1.AppendStreamResponse],
) error {
	if d.raft.State() != raft.Leader {
		return status.Error(codes.Unavailable, "not the leader")
	}
	if err := stream.SendHeader(metadata.Pairs(wire.FramesKey, wire.FramesVersion)); err != nil {
		return err
	}
	queue := make(chan unanswered, maxUnanswered)
	received := make(chan error, 1)
	go func() {
		defer close(queue)
		for {
			var request wire.AppendStreamRequest
			if err := stream.RecvMsg(&request); err != nil {
				received <- err
				return
			}
			if request.Append != nil { // from before the client has read the header
				encoded, err := proto.Marshal(request.Append)
				if err != nil {
					received <- err
					return
				}
				request.Frame = [][]byte{encoded}
			}
			select {
			case queue <- unanswered{request.Tag, d.proposer.propose(request.Frame)}:
			case <-stream.Context().Done():
				received <- stream.Context().Err()
				return
			}
		}
	}()
	var response wire.AppendStreamResponse
	for next := range queue {
		<-next.item.done
		if next.item.err != nil {
			return status.Error(codes.Unavailable, next.item.err.Error())
		}
		response.Tag, response.Outcomes = next.tag, response.Outcomes[:0]
		response.Position = tidemark.Position{Index: next.item.index}.Token()
		for range next.item.commands {
			response.Outcomes = append(response.Outcomes, wire.AppendOutcome{
				SeqID: tidemark.SeqID(next.item.index), ServerTime: tidemark.Time(time.Now().UnixNano()),
				Digest: tidemark.Digest{1}, // as large as Tidemark's
			})
		}
		if err := stream.SendMsg(&response); err != nil {
			return err
		}
	}
	if err := <-received; err != io.EOF {
		return err
	}
	return nil
}

// codec is gRPC's own for protobuf, and takes the messages of an AppendStream as package wire has
// them.
type codec struct{ encoding.CodecV2 }

func newCodec() codec { return codec{encoding.GetCodecV2("proto")} }

// Marshal implements encoding.CodecV2.
func (c codec) Marshal(v any) (mem.BufferSlice, error) {
	response, ok := v.(*wire.AppendStreamResponse)
	if !ok {
		return c.CodecV2.Marshal(v)
	}
	encoded, err := response.Encode(make([]byte, 0, response.Size()))
	return mem.BufferSlice{mem.SliceBuffer(encoded)}, err
}

// Unmarshal implements encoding.CodecV2.
func (c codec) Unmarshal(data mem.BufferSlice, v any) error {
	request, ok := v.(*wire.AppendStreamRequest)
	if !ok {
		return c.CodecV2.Unmarshal(data, v)
	}
	buffer := data.MaterializeToBuffer(mem.DefaultBufferPool())
	defer buffer.Free()
	unknown, err := request.Decode(buffer.ReadOnlyData())
	if unknown != 0 {
		err = fmt.Errorf("field %d of an append stream is not known", unknown)
	}
	return err
}
