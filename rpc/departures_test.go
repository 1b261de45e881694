package rpc_test

import (
	"context"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"tidemark"
	"tidemark/internal/api/wire"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/balancer"
	"tidemark/testbed/bubble"
)

// These clients are plain gRPC, which connects again only if the node tells it to.
func TestUnreadyNodeSendsAwayTheClientsThatItFails(t *testing.T) {
	t.Parallel()
	for _, fault := range []string{"cut off", "drained"} {
		bubble.Subtest(t, fault, func(t *testing.T) { testUnreadyNodeSendsAwayTheClientsThatItFails(t, fault) })
	}
}

func testUnreadyNodeSendsAwayTheClientsThatItFails(t *testing.T, fault string) {
	c, ctx := startSecure(t), within(t)
	c.append("conv/1", "bob")
	c.WaitApplied()
	bad, good := c.Followers()[0], c.Followers()[1]
	b := balancer.New(t, bad.Address)
	nodeOf := func(conn *grpc.ClientConn) string {
		return must(pb.NewClusterServiceClient(conn).Status(ctx, &pb.StatusRequest{}))(t).GetNodeId()
	}
	connect := func() *grpc.ClientConn {
		conn := must(c.Certificates.AsAdmin.Dial("passthrough:///"+balancer.Address, b.DialOption()))(t)
		t.Cleanup(func() { conn.Close() })
		nodeOf(conn)
		return conn
	}
	read := func(conn *grpc.ClientConn, consistency *pb.Consistency) error {
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		request := &pb.ReadRequest{Timeline: "conv/1", Consistency: consistency}
		_, err := pb.NewTimelineServiceClient(conn).Read(ctx, request)
		return err
	}
	reader, follower, localReader, operator := connect(), connect(), connect(), connect()
	feed := must(pb.NewTimelineServiceClient(follower).Changes(ctx, &pb.ChangesRequest{}))(t)
	must(feed.Recv())(t)
	time.Sleep(time.Second)

	b.Choose(good.Address)
	wantEnd := "STALE"
	if fault == "drained" {
		must(c.admin.Cluster().Drain(ctx, bad.ID))(t)
		wantEnd = "STOPPING"
	} else {
		bad.Isolate()
	}
	var err error
	for err == nil {
		_, err = feed.Recv()
	}
	if now := nodeOf(follower); reason(err) != wantEnd || now != good.ID {
		t.Errorf("the feed has ended with %v, and its client is at %s", err, now)
	}
	if read(reader, nil) == nil {
		t.Error("the node has served a linearizable read")
	}
	time.Sleep(100 * time.Millisecond) // the node may learn of a deadline after its client
	if err := read(reader, nil); err != nil {
		t.Errorf("the second read: %v", err)
	}
	if fault == "cut off" {
		local := &pb.Consistency{Level: &pb.Consistency_Local_{Local: &pb.Consistency_Local{}}}
		if err := read(localReader, local); err != nil || nodeOf(localReader) != bad.ID {
			t.Errorf("a local read: %v, at %s", err, nodeOf(localReader))
		}
	}
	if now := nodeOf(operator); now != bad.ID {
		t.Errorf("the operator was sent to %s", now)
	}
}

func TestCallForAMemberIsJudgedAsItsCallers(t *testing.T) {
	bubble.Run(t, testCallForAMemberIsJudgedAsItsCallers)
}

func testCallForAMemberIsJudgedAsItsCallers(t *testing.T) {
	c, ctx := startSecure(t), within(t)
	entry, member := c.Followers()[0], c.Followers()[1]
	named := metadata.AppendToOutgoingContext(ctx, wire.MemberKey, member.ID)
	admin := entry.Dial(c.Certificates.AsAdmin)
	reader := entry.Dial(c.signIn("reader", tidemark.Grant{Verbs: tidemark.VerbRead}))
	var header metadata.MD
	must(pb.NewClusterServiceClient(admin).TakeSnapshot(named, &pb.TakeSnapshotRequest{}, grpc.Header(&header)))(t)
	if by := header.Get(wire.AnsweredByKey); len(by) != 1 || by[0] != member.ID {
		t.Errorf("answered by %v, want %s", by, member.ID)
	}
	_, err := pb.NewClusterServiceClient(reader).TakeSnapshot(named, &pb.TakeSnapshotRequest{})
	if reason(err) != "PERMISSION_DENIED" {
		t.Errorf("without a grant: %v", err)
	}
	_, err = pb.NewTimelineServiceClient(admin).Read(named, &pb.ReadRequest{Timeline: "conv/1"})
	if reason(err) != "INVALID_ARGUMENT" {
		t.Errorf("a read that names another member: %v", err)
	}
}
