package rpc_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/multiplex"
	"tidemark/internal/api/multiplex/multiplexpb"
	"tidemark/rpc"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// loadsText returns "NAME READS/WRITES" for each load, by name.
func loadsText(loads ...*pb.Load) string {
	var lines []string
	for _, l := range loads {
		lines = append(lines, fmt.Sprintf("%s %d/%d", l.GetName(), l.GetReads(), l.GetWrites()))
	}
	slices.Sort(lines)
	return strings.Join(lines, ", ")
}

func busiestAt(t *testing.T, conn grpc.ClientConnInterface, n uint32) *pb.Busiest {
	t.Helper()
	return must(pb.NewClusterServiceClient(conn).Status(within(t), &pb.StatusRequest{Busiest: n}))(t).GetBusiest()
}

func TestEachWayInCountsOnce(t *testing.T) { bubble.Run(t, testEachWayInCountsOnce) }
func testEachWayInCountsOnce(t *testing.T) {
	c, ctx := startSecure(t), within(t)
	frontend := c.signIn("frontend", tidemark.Grant{Verbs: tidemark.VerbAdmin})
	key := must(c.admin.Access().CreateKey(ctx, "ann", "ann", 0))(t).Key
	c.grant(tidemark.Grant{Subject: "ann", Verbs: tidemark.VerbAppend | tidemark.VerbRead})
	c.WaitApplied()
	for i, node := range c.Nodes() { // two of them forward
		conn := node.Dial(frontend)
		api := pb.NewTimelineServiceClient(conn)
		to := func(id string) *pb.AppendRequest {
			return &pb.AppendRequest{Timeline: id, MessageId: fmt.Sprint(i), Sender: "ann"}
		}
		must(api.Append(ctx, to("unary")))(t)
		must(api.AppendBatch(ctx, &pb.AppendBatchRequest{Items: []*pb.AppendRequest{to("batch/1"), to("batch/2")}}))(t)
		stream := must(api.AppendStream(ctx))(t)
		for _, request := range []*pb.AppendRequest{to("stream"), {Timeline: "refused"}} {
			must(0, stream.Send(&pb.AppendStreamRequest{Append: request}))(t)
			must(stream.Recv())(t)
		}
		must(api.Read(metadata.AppendToOutgoingContext(ctx, "tidemark-forwarded", "n1"), &pb.ReadRequest{Timeline: "unary"}))(t)
		must(api.Sync(ctx, &pb.SyncRequest{
			Reader: "ann", Have: []*pb.SyncPosition{{Timeline: "batch/1"}, {Timeline: "batch/2"}},
			Acks: []*pb.AckItem{{Timeline: "batch/2", ReadSeqId: new(uint64(1))}},
		}))(t)
		tail := must(api.Tail(ctx))(t)
		must(0, tail.Send(&pb.TailRequest{Subscribe: []*pb.TailSubscription{{Timeline: "stream"}}}))(t)
		must(tail.Recv())(t)

		gateway := must(multiplexpb.NewMultiplexServiceClient(conn).Multiplex(ctx))(t)
		read := &multiplexpb.Call{
			Method: pb.TimelineService_Read_FullMethodName, Request: must(proto.Marshal(&pb.ReadRequest{Timeline: "gateway"}))(t),
		}
		for _, call := range []*multiplexpb.Call{
			{Id: 1, Token: &key, Method: pb.TimelineService_Append_FullMethodName,
				Request: must(proto.Marshal(to("gateway")))(t)},
			{Id: 2, Method: multiplex.ReadsMethod,
				Request: must(proto.Marshal(&multiplexpb.Reads{Parts: []*multiplexpb.Call{read, read}}))(t)},
		} {
			must(0, gateway.Send(&multiplexpb.MultiplexRequest{Calls: []*multiplexpb.Call{call}}))(t)
			for len(must(gateway.Recv())(t).GetAnswers()) == 0 {
			}
		}
	}
	sdk := c.client(frontend)
	for range 5 {
		must(sdk.Append(ctx, client.Draft{Timeline: "sdk"}))(t)
	}
	for _, node := range c.Nodes() {
		got := busiestAt(t, node.Dial(frontend), 100)
		want := "batch/1 3/3, batch/2 3/6, gateway 6/3, refused 0/3, sdk 0/5, stream 3/3, unary 3/3"
		if timelines := loadsText(got.GetTimelines()...); timelines != want || len(got.GetMissing()) > 0 {
			t.Errorf("%s lists %s without %v, want %s", node.ID, timelines, got.GetMissing(), want)
		}
		if callers := loadsText(append(got.GetCallers(), got.GetTotal())...); callers != " 18/26, ann 6/3, frontend 12/23" {
			t.Errorf("%s lists the callers %s", node.ID, callers)
		}
	}
	time.Sleep(70 * time.Second) // the load is that of a minute, and work takes no time in a bubble
	if later := must(sdk.Cluster().Busiest(within(t), 1))(t); len(later.GetTimelines())+len(later.GetCallers()) > 0 {
		t.Errorf("after a quiet minute: %v", later)
	}
}

func TestTheBusiestOfTheClusterNeedNotLeadAtAnyNode(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := rpctest.Start(t, 3, rpctest.Options{})
		for _, node := range c.Nodes() {
			api := pb.NewTimelineServiceClient(node.Server.InProcess()) // as the HTTP API calls
			for _, id := range []string{node.ID, node.ID, "everywhere"} {
				must(api.Append(within(t), &pb.AppendRequest{Timeline: id, MessageId: "m"}))(t)
			}
		}
		got := busiestAt(t, c.Leader().Conn(), 1)
		if !strings.Contains(loadsText(got.GetTimelines()...), "everywhere 0/3") || len(got.GetTimelines()) > 2 {
			t.Errorf("the first by writes and by time are %v", got.GetTimelines())
		}
		for _, request := range []*pb.StatusRequest{{Busiest: 501}, {BusiestOfNode: true}} {
			_, err := pb.NewClusterServiceClient(c.Leader().Conn()).Status(within(t), request)
			if reason(err) != "INVALID_ARGUMENT" {
				t.Errorf("%v: %v", request, err)
			}
		}
	})
}

func TestEachImportedMessageIsAWrite(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		node := rpctest.Start(t, 1, rpctest.Options{}).Leader()
		request := &pb.ImportRequest{Timeline: "old"}
		for i := range 3 {
			request.Items = append(request.Items, &pb.Message{
				SeqId: uint64(i + 1), MessageId: fmt.Sprint(i), ServerTime: timestamppb.New(time.Now().Add(-time.Hour)),
			})
		}
		must(timelines(node).Import(within(t), request))(t)
		if got := loadsText(busiestAt(t, node.Conn(), 1).GetTimelines()...); got != "old 0/3" {
			t.Errorf("the timelines are %s", got)
		}
	})
}

// refusesBusiest answers as a node of 0.6 does.
func refusesBusiest(ctx context.Context, req any, _ *grpc.UnaryServerInfo, next grpc.UnaryHandler) (any, error) {
	if r, ok := req.(*pb.StatusRequest); ok && r.GetBusiest() != 0 {
		return nil, tidemark.Invalid("field 1", "is not known to this version of the server")
	}
	return next(ctx, req)
}

func TestAPartialLoadNamesTheMissingMembers(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := rpctest.Start(t, 3, rpctest.Options{Server: func(id string, o *rpc.Options) {
			if id == "n1" {
				o.ServerOptions = []grpc.ServerOption{grpc.ChainUnaryInterceptor(refusesBusiest)}
			}
		}})
		for _, node := range c.Nodes() {
			_, err := timelines(node).Read(within(t), &pb.ReadRequest{Timeline: "room"})
			if status.Code(err) != codes.NotFound {
				t.Fatal(err)
			}
		}
		c.Node("n3").Isolate()
		sdk := must(client.New(c.Addresses(), network(t)))(t)
		defer sdk.Close()
		got := must(sdk.Cluster().At(c.Addresses()[0]).Busiest(within(t), 10))(t)
		missing := got.GetMissing()
		if loadsText(got.GetTimelines()...) != "room 1/0" || len(missing) != 2 ||
			missing[0].GetNodeId() != "n1" || !strings.HasSuffix(missing[0].GetReason(), "does not count calls") ||
			missing[1].GetNodeId() != "n3" || missing[1].GetReason() != "it does not answer" {
			t.Errorf("the answer is %v", got)
		}
	})
}
