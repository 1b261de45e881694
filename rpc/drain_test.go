package rpc_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

func TestDrainedNodeSendsClientsAwayUntilItResumes(t *testing.T) {
	bubble.Run(t, testDrainedNodeSendsClientsAwayUntilItResumes)
}

func testDrainedNodeSendsClientsAwayUntilItResumes(t *testing.T) {
	c, ctx := startSecure(t), within(t)
	c.append("conv/1", "bob")
	node, operator := c.Leader(), c.admin.Cluster()
	conn := node.Dial(c.Certificates.AsAdmin)
	api, own := pb.NewTimelineServiceClient(conn), pb.NewClusterServiceClient(conn)
	if _, err := own.Drain(ctx, &pb.DrainRequest{NodeId: "n9"}); reason(err) != "INVALID_ARGUMENT" {
		t.Errorf("a drain of another node: %v", err)
	}
	feed := must(api.Changes(ctx, &pb.ChangesRequest{}))(t)
	must(feed.Recv())(t)

	if streams := must(operator.Drain(ctx, node.ID))(t); streams != 1 {
		t.Errorf("it has ended %d streams", streams)
	}
	var err error
	for err == nil {
		_, err = feed.Recv()
	}
	_, refused := api.Read(ctx, &pb.ReadRequest{Timeline: "conv/1"})
	status := must(own.Status(ctx, &pb.StatusRequest{}))(t)
	if reason(err) != "STOPPING" || reason(refused) != "STOPPING" || status.GetRole() == "leader" ||
		status.GetNotServingReason() == "" {
		t.Errorf("the feed ends with %v, a read with %v, and the status is %v", err, refused, status)
	}
	c.append("conv/1", "bob")

	// A second drain would invite a stop that loses the majority.
	if _, err := operator.Drain(ctx, c.Leader().ID); !errors.Is(err, tidemark.ErrMemberNotReady) {
		t.Errorf("a drain of a second node: %v", err)
	}
	// It does not stay the leader.
	must(operator.TransferLeadership(ctx, node.ID))(t)
	for must(own.Status(ctx, &pb.StatusRequest{}))(t).GetNotServingReason() == "" {
		time.Sleep(20 * time.Millisecond)
	}

	if err := operator.Resume(ctx, node.ID); err != nil {
		t.Fatal(err)
	}
	must(api.Read(ctx, &pb.ReadRequest{Timeline: "conv/1"}))(t)
	for _, act := range []string{"member.drain", "member.resume"} {
		for want := "admin certificate " + act + " " + node.ID + ": done"; !slices.Contains(c.trail(), want); {
			if ctx.Err() != nil {
				t.Fatalf("the trail lacks %q", want)
			}
			time.Sleep(20 * time.Millisecond)
		}
	}
}

func TestDrainEndsARelayedStream(t *testing.T) { bubble.Run(t, testDrainEndsARelayedStream) }
func testDrainEndsARelayedStream(t *testing.T) {
	c, ctx := startSecure(t), within(t)
	node := c.Followers()[0]
	stream := must(pb.NewTimelineServiceClient(node.Dial(c.Certificates.AsAdmin)).AppendStream(ctx))(t)
	request := &pb.AppendStreamRequest{Append: &pb.AppendRequest{Timeline: "conv/1", MessageId: "m"}}
	if err := stream.Send(request); err != nil {
		t.Fatal(err)
	}
	must(stream.Recv())(t)
	must(c.admin.Cluster().Drain(ctx, node.ID))(t)
	if _, err := stream.Recv(); reason(err) != "STOPPING" {
		t.Errorf("got %v", err)
	}
}
