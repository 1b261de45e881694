package rpc

import (
	"context"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/emptypb"

	"tidemark/fsm"
	"tidemark/internal/testbed/bubble"
	pb "tidemark/rpc/tidemarkv1"
)

func belowTerms(o *Options) { o.Store.(*fakeStore).missingLevels = fsm.Level - fsm.LevelTerms + 1 }

func TestAnOlderLeaderGetsNoFieldThatItRefuses(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w, received := newNetwork(), make(chan any, 1)
		old := grpc.NewServer(grpc.UnaryInterceptor(func(_ context.Context, r any, _ *grpc.UnaryServerInfo, _ grpc.UnaryHandler) (any, error) {
			received <- r
			return &emptypb.Empty{}, nil
		}))
		pb.RegisterTimelineServiceServer(old, oldLeader{})
		listener := w.listen("n1:1")
		go func() { _ = old.Serve(listener) }()
		t.Cleanup(old.Stop)
		d := open(t, w, followingNode("n1"), func(o *Options) {
			o.NodeID = "n2"
			belowTerms(o)
		})
		const message, mark = `{"timeline": "t", "message_id": "m", "sender": "a"`, `[{"timeline": "t", `
		for _, c := range []struct {
			method                  string
			request                 proto.Message
			start, given, want, end string
		}{
			{"Append", &pb.AppendRequest{}, message, `, "advance_own_line": true`, ``, `, "advance_sender_cursor": true}`},
			{"AppendBatch", &pb.AppendBatchRequest{}, `{"items": [` + message, `, "timer_seconds": 0`, ``, `}]}`},
			{"SetParticipants", &pb.SetParticipantsRequest{}, `{"timeline": "t", "message": ` + message, `, "timer_seconds": 0`, ``, `}}`},
			{"Import", &pb.ImportRequest{}, `{"timeline": "t", "items": [` + message, `, "thread_seq_id": 1, "silent": true`, ``, `, "seq_id": 2, "server_time": "1990-01-01T00:00:00Z"}]}`},
			{"Ack", &pb.AckRequest{}, `{"reader": "a", "items": ` + mark, `"main_read_seq_id": 2`, `"read_seq_id": 2`, `}]}`},
			{"UpdateDialogs", &pb.UpdateDialogsRequest{}, `{"user": "a", "updates": ` + mark, `"main_read_seq_id": 2`, `"read_seq_id": 2`, `}]}`},
		} {
			with := func(field string) proto.Message {
				if err := protojson.Unmarshal([]byte(c.start+field+c.end), c.request); err != nil {
					t.Fatal(err)
				}
				return c.request
			}
			if err := d.conn.Invoke(testContext(t), "/tidemark.v1.TimelineService/"+c.method, with(c.given), &emptypb.Empty{}); err != nil {
				t.Fatal(err)
			}
			if got := (<-received).(proto.Message); !proto.Equal(got, with(c.want)) {
				t.Errorf("%s: the leader got %v", c.method, got)
			}
		}
	})
}

// An older member would stop at such a field of the log.
func TestAFrameLogsNoNewFieldBelowItsLevel(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		node := leadingNode()
		stream := openStream(t, withFrames(testContext(t)), open(t, newNetwork(), node, belowTerms))
		send(t, stream, framed(1, 1, func(_ int, a *pb.FramedAppend) {
			a.Sender, a.AdvanceSender, a.AdvanceOwnLine, a.TimerSeconds = []byte("a"), new(true), true, new(uint64(0))
		}))
		if found, err := outcomes(t, stream); err != nil || found[1].GetSeqId() == 0 {
			t.Fatalf("got %v, %v", found, err)
		}
		if a := node.proposed[0].GetAppend(); a.TimerSeconds != nil || a.GetAdvanceOwnLine() || !a.GetAdvanceSender() {
			t.Errorf("the log has %v", a)
		}
	})
}

func TestTheTimerOfAFrameDoesNotWrap(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		stream := openStream(t, withFrames(testContext(t)), open(t, newNetwork(), leadingNode(), nil))
		send(t, stream, framed(1, 1, func(_ int, a *pb.FramedAppend) { a.TimerSeconds = new(uint64(1 << 32)) }))
		if found, err := outcomes(t, stream); err != nil || found[1].GetError().GetMetadata()["field"] != "append.timer_seconds" {
			t.Errorf("got %v, %v", found, err)
		}
	})
}
