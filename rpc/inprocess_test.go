package rpc

import (
	"strings"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

// An append of another door skips the codec, and is answered like one from the network.
func TestInProcessAppend(t *testing.T) { bubble.Run(t, testInProcessAppend) }
func testInProcessAppend(t *testing.T) {
	w := newNetwork()
	leader := open(t, w, leadingNode(), nil)
	follower := open(t, w, followingNode("n1"), func(o *Options) { o.NodeID = "n2" })
	want, err := leader.timelines.Append(testContext(t), anAppend(nil))
	if err != nil {
		t.Fatal(err)
	}
	for name, d := range map[string]*door{"leader": leader, "follower": follower} {
		got, err := pb.NewTimelineServiceClient(d.InProcess()).Append(testContext(t), anAppend(nil))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		want.SeqId++
		want.Position = got.GetPosition()
		if len(got.GetPosition()) == 0 || !proto.Equal(got, want) {
			t.Errorf("the %s answers %v, want %v", name, got, want)
		}
	}

	if err := leader.Shutdown(testContext(t)); err != nil {
		t.Fatal(err)
	}
	_, err = pb.NewTimelineServiceClient(leader.InProcess()).Append(testContext(t), anAppend(nil))
	if status.Code(err) != codes.Unavailable {
		t.Errorf("after Shutdown: %v", err)
	}
}

// What the codec refuses for a call from the network, validation refuses by the name of the field.
func TestInProcessAppendIsValidated(t *testing.T) { bubble.Run(t, testInProcessAppendIsValidated) }
func testInProcessAppendIsValidated(t *testing.T) {
	w := newNetwork()
	node := leadingNode()
	leader := open(t, w, node, nil)
	follower := open(t, w, followingNode("n1"), func(o *Options) { o.NodeID = "n2" })
	const notUTF8 = "\xff"
	for _, c := range []struct {
		field string
		spoil func(*pb.AppendRequest)
	}{
		{"timeline", func(r *pb.AppendRequest) { r.Timeline = notUTF8 }},
		{"message_id", func(r *pb.AppendRequest) { r.MessageId = notUTF8 }},
		{"sender", func(r *pb.AppendRequest) { r.Sender = notUTF8 }},
		{"type", func(r *pb.AppendRequest) { r.Type = notUTF8 }},
		{"attributes", func(r *pb.AppendRequest) { r.Attributes = map[string]string{notUTF8: "a"} }},
		{"attributes", func(r *pb.AppendRequest) { r.Attributes = map[string]string{"a": notUTF8} }},
		{"inboxes", func(r *pb.AppendRequest) { r.FanOut = &pb.FanOut{Inboxes: []string{notUTF8}} }},
		{"field 99", func(r *pb.AppendRequest) { r.ProtoReflect().SetUnknown([]byte{0x98, 0x06, 1}) }},
	} {
		for _, d := range []*door{leader, follower} {
			_, err := pb.NewTimelineServiceClient(d.InProcess()).Append(testContext(t), anAppend(c.spoil))
			if status.Code(err) != codes.InvalidArgument || !strings.Contains(err.Error(), c.field) {
				t.Errorf("bad %s at %s: %v", c.field, d.options.NodeID, err)
			}
		}
	}
	if n := node.count(); n != 0 {
		t.Errorf("%d commands were proposed", n)
	}
}
