package client_test

import (
	"context"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/encoding"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/metadata"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/wire"
	pb "tidemark/rpc/tidemarkv1"
)

// echo answers every append at once, so that the benchmarks measure the client.
type echo struct {
	pb.UnimplementedTimelineServiceServer
}

func (echo) AppendStream(stream pb.TimelineService_AppendStreamServer) error {
	if err := stream.SendHeader(metadata.Pairs(wire.FramesKey, wire.FramesVersion)); err != nil {
		return err
	}
	response := wire.AppendStreamResponse{Position: tidemark.Position{Index: 1}.Token()}
	for {
		var request wire.AppendStreamRequest
		if err := stream.RecvMsg(&request); err != nil {
			return nil
		}
		response.Tag, response.Outcomes = request.Tag, response.Outcomes[:0]
		for range max(len(request.Frame), 1) {
			outcome := wire.AppendOutcome{SeqID: 1, ServerTime: 1, Digest: tidemark.Digest{1}}
			response.Outcomes = append(response.Outcomes, outcome)
		}
		if err := stream.SendMsg(&response); err != nil {
			return err
		}
	}
}

// echoCodec is the codec of a server that sends and receives types of package wire.
type echoCodec struct{ encoding.CodecV2 }

func (c echoCodec) Marshal(v any) (mem.BufferSlice, error) {
	response, ok := v.(*wire.AppendStreamResponse)
	if !ok {
		return c.CodecV2.Marshal(v)
	}
	encoded, err := response.Encode(make([]byte, 0, response.Size()))
	return mem.BufferSlice{mem.SliceBuffer(encoded)}, err
}

func (c echoCodec) Unmarshal(data mem.BufferSlice, v any) error {
	request, ok := v.(*wire.AppendStreamRequest)
	if !ok {
		return c.CodecV2.Unmarshal(data, v)
	}
	_, err := request.Decode(data.Materialize())
	return err
}

func newEcho(b *testing.B) *client.Client {
	b.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	server := grpc.NewServer(grpc.ForceServerCodecV2(echoCodec{encoding.GetCodecV2("proto")}))
	pb.RegisterTimelineServiceServer(server, echo{})
	go func() { _ = server.Serve(listener) }()
	b.Cleanup(server.Stop)
	c, err := client.New([]string{listener.Addr().String()}, client.WithoutDiscovery())
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = c.Close() })
	return c
}

// BenchmarkAppend has concurrent callers that wait for each append of 256 bytes. The server runs in
// the same process.
func BenchmarkAppend(b *testing.B) {
	for _, callers := range []int{1, 64, 256} {
		b.Run(fmt.Sprint("callers=", callers), func(b *testing.B) {
			c := newEcho(b)
			ctx, cancel := context.WithCancel(context.Background())
			defer cancel()
			payload := make([]byte, 256)
			b.ReportAllocs()
			b.ResetTimer()
			var next atomic.Int64
			var group sync.WaitGroup
			for i := range callers {
				timeline := tidemark.TimelineID(fmt.Sprint("conv/", i))
				group.Go(func() {
					for next.Add(1) <= int64(b.N) {
						if _, err := c.Append(ctx, client.Draft{Timeline: timeline, Sender: "alice", Payload: payload}); err != nil {
							b.Error(err)
							return
						}
					}
				})
			}
			group.Wait()
			b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "appends/s")
		})
	}
}

// BenchmarkAppendAsync has one caller that does not wait.
func BenchmarkAppendAsync(b *testing.B) {
	c := newEcho(b)
	payload := make([]byte, 256)
	b.ReportAllocs()
	b.ResetTimer()
	var last *client.Pending
	for range b.N {
		pending, err := c.AppendAsync(context.Background(), client.Draft{Timeline: "conv/1", Sender: "alice", Payload: payload})
		if err != nil {
			b.Fatal(err)
		}
		last = pending
	}
	if _, err := last.Wait(context.Background()); err != nil {
		b.Fatal(err)
	}
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "appends/s")
}
