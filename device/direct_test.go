package device_test

import (
	"testing"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

// Both transports get the same requests, and must send the same frames. Only texts for people may differ.
func TestDirectSendsTheFramesOfAGateway(t *testing.T) {
	t.Parallel()
	c, ctx := newCluster(t, 1, rpctest.Options{}), within(t)
	c.write(room, numbers(1, 5)...)
	must.Get(c.sdk.Trim(ctx, room, 3))
	must.Get(c.sdk.Redact(ctx, room, 4))
	const wrong = `"digest": "AAAAAAAAAAAAAAAAAAAAAQ=="`
	steps := []struct {
		request string
		// news is how many frames come beside the answer.
		news int
	}{
		{`"hello": {"user": "alice", "device": "phone"}`, 0},
		{`"subscribe": {"timelines": [{"timeline": "conv/1"}]}`, 3},
		{`"unsubscribe": "conv/1"`, 0},
		{`"subscribe": {"timelines": [{"timeline": "conv/1", "newest": true}]}`, 1},
		{`"subscribe": {"timelines": [{"timeline": "conv/1", "after_seq_id": 3, ` + wrong + `}]}`, 1},
		{`"subscribe": {"timelines": [{"timeline": ""}]}`, 0},
		{`"append": {"timeline": "conv/1"}`, 0},
		{`"append": {"timeline": "conv/1", "message_id": "m", "expected_last_seq_id": 1}`, 0},
		{`"revise": {"timeline": "conv/1", "seq_id": 4, "message_id": "e", "content": {}}`, 0},
		{`"verify": {"timeline": "conv/none", "points": [{"seq_id": 1, ` + wrong + `}]}`, 0},
	}
	got := map[string][]*pb.GatewayFrame{}
	for name, transport := range transports {
		conn := must.Get(transport(c)(ctx))
		defer conn.Close()
		for _, step := range steps {
			request := &pb.DeviceFrame{}
			must.Get(0, protojson.Unmarshal([]byte(`{"id": 1, `+step.request+"}"), request))
			must.Get(0, conn.Send(ctx, request))
			var answer, news []*pb.GatewayFrame
			for len(answer) == 0 || len(news) < step.news {
				if f := must.Get(conn.Receive(ctx)); f.GetId() != 0 {
					answer = append(answer, withoutTexts(f))
				} else if f.GetCaughtUp().GetTimeline() != "broadcast" {
					news = append(news, withoutTexts(f))
				}
			}
			got[name] = append(append(got[name], answer...), news...)
		}
	}
	for i, want := range got["websocket"] {
		if !proto.Equal(got["direct"][i], want) {
			t.Errorf("got %v, want %v", got["direct"][i], want)
		}
	}
}

// withoutTexts also takes out the metadata of errors that no node has answered with, but for the timeline.
func withoutTexts(f *pb.GatewayFrame) *pb.GatewayFrame {
	if w := f.GetWelcome(); w != nil {
		w.MergesReceipts = false // only a gateway has receipts
	} else if p := f.GetEnded(); p != nil {
		p.Detail, p.Metadata = "", map[string]string{"timeline": p.GetMetadata()["timeline"]}
	} else if p := f.GetProblem(); p.GetTitle() == "INVALID_ARGUMENT" {
		p.Detail, p.Metadata = "", nil
	}
	return f
}
