package rpc

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/fsm"
	"tidemark/fsm/fsmpb"
	"tidemark/internal/api/wire"
	"tidemark/internal/raftlog"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

// The tests below send frames by the generated code, as clients in other languages do.

func withFrames(ctx context.Context) context.Context {
	return metadata.AppendToOutgoingContext(ctx, wire.FramesKey, wire.FramesVersion)
}

// framed is a frame of n appends, m0 to m(n-1).
func framed(tag uint64, n int, change func(int, *pb.FramedAppend)) *pb.AppendStreamRequest {
	request := &pb.AppendStreamRequest{Tag: tag, Frame: &pb.AppendFrame{}}
	for i := range n {
		a := &pb.FramedAppend{Timeline: []byte("t"), MessageId: fmt.Appendf(nil, "m%d", i), Payload: []byte("hello")}
		if change != nil {
			change(i, a)
		}
		request.Frame.Appends = append(request.Frame.Appends, a)
	}
	return request
}

// outcomes closes the stream and returns the outcomes by tag, and how the stream ended.
func outcomes(
	t *testing.T, stream pb.TimelineService_AppendStreamClient,
) (found map[uint64]*pb.AppendOutcome, err error) {
	t.Helper()
	_ = stream.CloseSend()
	replies, err := drain(t, stream)
	found = make(map[uint64]*pb.AppendOutcome)
	for _, reply := range replies {
		if reply.GetOutcome() != nil || len(reply.GetOutcomes()) == 0 {
			t.Errorf("a client that understands frames got %v", reply)
		}
		for i, o := range reply.GetOutcomes() {
			found[reply.GetTag()+uint64(i)] = o
		}
	}
	return found, err
}

// Appends of a frame are proposed in groups, in their order. Each has its outcome under its own tag,
// also if it is refused.
func TestFrame(t *testing.T) {
	t.Parallel()
	bubble.Subtest(t, "leader", func(t *testing.T) { testFrame(t, false) })
	bubble.Subtest(t, "follower", func(t *testing.T) { testFrame(t, true) })
}

func testFrame(t *testing.T, throughFollower bool) {
	node := leadingNode()
	node.outcome = func(n int, command *fsmpb.Command) (any, error) {
		if string(command.GetAppend().GetMessageId()) == "m50" {
			return fsm.AppendResult{Err: tidemark.ErrMessageIDConflict}, nil
		}
		return succeed(n, command)
	}
	w := newNetwork()
	d := open(t, w, node, nil)
	if throughFollower {
		d = open(t, w, followingNode("n1"), func(o *Options) { o.NodeID = "n2" })
	}
	stream := openStream(t, withFrames(testContext(t)), d)
	header, err := stream.Header()
	if err != nil || !hasFrames(header) {
		t.Fatalf("the header is %v, %v", header, err)
	}
	const count = 1000
	send(t, stream, framed(7, count, func(i int, a *pb.FramedAppend) {
		switch i {
		case 70:
			a.Timeline = nil
		case 80:
			a.FanOutInboxes = [][]byte{[]byte("inbox")}
		case 90:
			a.ClientTime = proto.Int64(1<<63 - 1)
		case 91:
			a.Sender = []byte{0xff}
		}
	}), tagged(2000, nil))
	found, err := outcomes(t, stream)
	if err != nil || len(found) != count+1 || found[2000].GetSeqId() == 0 {
		t.Fatalf("%d outcomes, and then %v", len(found), err)
	}
	refused := map[int]string{
		50: "MESSAGE_ID_CONFLICT ", 70: "INVALID_ARGUMENT append.timeline",
		90: "INVALID_ARGUMENT append.client_time", 91: "INVALID_ARGUMENT append.sender",
	}
	for i := range count {
		o, want := found[uint64(7+i)], refused[i]
		got := ""
		if o.GetError() != nil {
			got = o.GetError().GetReason() + " " + o.GetError().GetMetadata()["field"]
		}
		if got != want || (want == "") != (o.GetSeqId() > 0) {
			t.Errorf("append %d got %v; want %q", i, o, want)
		}
	}
	if n := len(node.proposed); n != count-3+1 {
		t.Errorf("%d commands were proposed", n)
	}
	for i, command := range node.proposed[:70] {
		if got := string(command.GetAppend().GetMessageId()); got != fmt.Sprint("m", i) {
			t.Fatalf("command %d is of %s", i, got)
		}
	}
	if n := len(node.groups); n > 2*count/raftlog.MaxGroupCommands {
		t.Errorf("there are %d groups: %v", n, node.groups)
	}
}

// The appends of a frame may be in several log entries. Each outcome has the position of its own one: a session that
// reads at that of a later entry would wait for what other callers wrote.
func TestFrameHasPositionOfEachEntry(t *testing.T) {
	bubble.Run(t, testFrameHasPositionOfEachEntry)
}

func testFrameHasPositionOfEachEntry(t *testing.T) {
	stream := openStream(t, withFrames(testContext(t)), open(t, newNetwork(), leadingNode(), nil))
	const groups = 3
	send(t, stream, framed(0, groups*raftlog.MaxGroupCommands, nil))
	_ = stream.CloseSend()
	replies, err := drain(t, stream)
	if err != nil {
		t.Fatal(err)
	}
	answered := 0
	for _, reply := range replies {
		position, err := tidemark.ParsePosition("position", reply.GetPosition())
		for range reply.GetOutcomes() {
			// An entry of the fake node has the number of commands up to it as its index.
			want := uint64(answered/raftlog.MaxGroupCommands+1) * raftlog.MaxGroupCommands
			if err != nil || position.Index != want {
				t.Fatalf("the position of append %d is %v, %v; want index %d", answered, position, err, want)
			}
			answered++
		}
	}
	if answered != groups*raftlog.MaxGroupCommands {
		t.Errorf("%d appends were answered", answered)
	}
}

// A stream whose frame cannot be applied as a whole ends: what was answered was applied, and nothing
// else.
func TestFrameEndsAtRetryable(t *testing.T) { bubble.Run(t, testFrameEndsAtRetryable) }
func testFrameEndsAtRetryable(t *testing.T) {
	node := leadingNode()
	node.outcome = func(n int, command *fsmpb.Command) (any, error) {
		if n > raftlog.MaxGroupCommands {
			return nil, tidemark.ErrOverloaded
		}
		return succeed(n, command)
	}
	stream := openStream(t, withFrames(testContext(t)), open(t, newNetwork(), node, nil))
	send(t, stream, framed(1, 3*raftlog.MaxGroupCommands, nil))
	found, err := outcomes(t, stream)
	wantReason(t, err, codes.ResourceExhausted, "OVERLOADED")
	if len(found) != raftlog.MaxGroupCommands {
		t.Errorf("%d appends were answered", len(found))
	}
}

// The command of an append is what the client has encoded, if replicas can apply it. Other encodings
// of the same fields are accepted too.
func TestFrameIsEncodedOnce(t *testing.T) { bubble.Run(t, testFrameIsEncodedOnce) }
func testFrameIsEncodedOnce(t *testing.T) {
	node := leadingNode()
	d := open(t, newNetwork(), node, nil)
	timeline := protowire.AppendString(protowire.AppendTag(nil, 1, protowire.BytesType), "t")
	id := protowire.AppendString(protowire.AppendTag(nil, 2, protowire.BytesType), "m")
	unknown := protowire.AppendVarint(protowire.AppendTag(nil, 12, protowire.VarintType), 1)
	want := []string{"", "", "append.field 12", "append.fields", "append.message_id"}
	var frame []byte
	for _, fields := range [][][]byte{
		{timeline, id}, {id, timeline}, {timeline, id, unknown}, {timeline, id[:2]}, {timeline},
	} {
		frame = protowire.AppendBytes(protowire.AppendTag(frame, 1, protowire.BytesType), bytes.Join(fields, nil))
	}
	stream := openStream(t, withFrames(testContext(t)), d)
	send(t, stream, &pb.AppendStreamRequest{Tag: 1, Frame: &pb.AppendFrame{}})
	if _, err := outcomes(t, stream); err != nil {
		t.Fatal(err)
	}
	raw := protowire.AppendBytes(protowire.AppendTag(nil, 3, protowire.BytesType), frame)
	replies := exchange(t, d, raw)
	for i, o := range replies.GetOutcomes() {
		if field := o.GetError().GetMetadata()["field"]; field != want[i] {
			t.Errorf("append %d got %v; want %q", i, o, want[i])
		}
	}
	proposed := node.proposed
	if len(replies.GetOutcomes()) != len(want) || len(proposed) != 2 || !proto.Equal(proposed[0], proposed[1]) {
		t.Errorf("got %v, and proposed %v", replies, proposed)
	}
}

// exchange sends an encoded request on a stream of its own and returns the first response.
func exchange(t *testing.T, d *door, raw []byte) *pb.AppendStreamResponse {
	t.Helper()
	bidirectional := &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}
	stream, err := d.conn.NewStream(withFrames(testContext(t)), bidirectional,
		pb.TimelineService_AppendStream_FullMethodName, grpc.ForceCodecV2(newPooledCodec()))
	if err != nil {
		t.Fatal(err)
	}
	request := &pb.AppendStreamRequest{}
	request.ProtoReflect().SetUnknown(raw)
	reply := &pb.AppendStreamResponse{}
	if err := stream.SendMsg(request); err != nil {
		t.Fatal(err)
	}
	if err := stream.RecvMsg(reply); err != nil {
		t.Fatal(err)
	}
	return reply
}

func TestFrameWithTooManyAppends(t *testing.T) { bubble.Run(t, testFrameWithTooManyAppends) }
func testFrameWithTooManyAppends(t *testing.T) {
	node := leadingNode()
	d := open(t, newNetwork(), node, nil)
	stream := openStream(t, withFrames(testContext(t)), d)
	send(t, stream, framed(1, tidemark.MaxBatchMessages+1, nil))
	_, err := outcomes(t, stream)
	wantInvalid(t, err, "frame.appends", "limit is 1024")
	if n := node.count(); n != 0 {
		t.Errorf("%d were proposed", n)
	}
}

// A client that says nothing of frames gets single answers, and no other header than before.
func TestClientWithoutFrames(t *testing.T) { bubble.Run(t, testClientWithoutFrames) }
func testClientWithoutFrames(t *testing.T) {
	stream := openStream(t, testContext(t), open(t, newNetwork(), leadingNode(), nil))
	send(t, stream, tagged(1, nil))
	reply, err := stream.Recv()
	if err != nil || reply.GetResponse().GetSeqId() != 1 || len(reply.GetOutcomes()) > 0 {
		t.Errorf("got %v, %v", reply, err)
	}
	if header, err := stream.Header(); err != nil || hasFrames(header) {
		t.Errorf("the header is %v, %v", header, err)
	}
}

// oldLeader is a node of a version that does not know frames.
type oldLeader struct {
	pb.UnimplementedTimelineServiceServer
	frames chan bool
}

func (o oldLeader) AppendStream(stream pb.TimelineService_AppendStreamServer) error {
	for {
		request, err := stream.Recv()
		if err != nil {
			return nil
		}
		o.frames <- request.GetFrame() != nil
		response := &pb.AppendStreamResponse_Response{Response: &pb.AppendResponse{SeqId: request.GetTag()}}
		if err := stream.Send(&pb.AppendStreamResponse{Tag: request.GetTag(), Outcome: response}); err != nil {
			return err
		}
	}
}

// A follower says that it understands frames only if the leader does.
func TestRelayToAnOldLeader(t *testing.T) { bubble.Run(t, testRelayToAnOldLeader) }
func testRelayToAnOldLeader(t *testing.T) {
	w := newNetwork()
	old := grpc.NewServer()
	frames := make(chan bool, 10)
	pb.RegisterTimelineServiceServer(old, oldLeader{frames: frames})
	listener := w.listen("n1:1")
	go func(l net.Listener) { _ = old.Serve(l) }(listener)
	t.Cleanup(old.Stop)
	d := open(t, w, followingNode("n1"), func(o *Options) { o.NodeID = "n2" })
	stream := openStream(t, withFrames(testContext(t)), d)
	send(t, stream, tagged(5, nil))
	reply, err := stream.Recv()
	if err != nil || reply.GetTag() != 5 || reply.GetResponse().GetSeqId() != 5 || <-frames {
		t.Errorf("got %v, %v", reply, err)
	}
	if header, err := stream.Header(); err != nil || hasFrames(header) {
		t.Errorf("the header is %v, %v", header, err)
	}
}
