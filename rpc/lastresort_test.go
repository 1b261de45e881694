package rpc_test

import (
	"context"
	"fmt"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/resolver"
	"google.golang.org/grpc/resolver/manual"
	"google.golang.org/grpc/status"

	"tidemark"
	"tidemark/rpc"
	"tidemark/rpc/service"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

func manualPolicy(t *testing.T) string {
	return string(must(os.ReadFile("../examples/frontend/tidemark.json"))(t))
}

// stockChannel returns a client of stock gRPC for all nodes.
func (c *secureCluster) stockChannel(policy string) pb.TimelineServiceClient {
	var state resolver.State
	for _, address := range c.Addresses() {
		state.Addresses = append(state.Addresses, resolver.Address{Addr: address, ServerName: address})
	}
	nodes := manual.NewBuilderWithScheme("nodes")
	nodes.InitialState(state)
	conn := must(c.Certificates.AsAdmin.Dial("nodes:///", bubble.DialOption(c.t), grpc.WithResolvers(nodes),
		grpc.WithDefaultServiceConfig(policy)))(c.t)
	c.t.Cleanup(func() { conn.Close() })
	return pb.NewTimelineServiceClient(conn)
}

// awaitHealth waits until the nodes report whether they serve, which follows their readiness by a moment.
func (c *secureCluster) awaitHealth(serving bool, nodes ...*rpctest.Node) {
	for _, n := range nodes {
		health := grpc_health_v1.NewHealthClient(n.Dial(c.Certificates.AsAdmin))
		until(c.t, fmt.Sprint(n.ID, " serves: ", serving), func() bool {
			reply := must(health.Check(c.t.Context(), &grpc_health_v1.HealthCheckRequest{}))(c.t)
			return (reply.GetStatus() == grpc_health_v1.HealthCheckResponse_SERVING) == serving
		})
	}
}

// unreadyNode is a node that is not ready once it has a reason.
type unreadyNode struct {
	service.Node
	reason *atomic.Pointer[error]
}

func (n unreadyNode) Ready() error {
	if reason := n.reason.Load(); reason != nil {
		return *reason
	}
	return n.Node.Ready()
}

var localRead = &pb.ReadRequest{
	Timeline: "conv/1", Consistency: &pb.Consistency{Level: &pb.Consistency_Local_{Local: &pb.Consistency_Local{}}},
}

func TestStockChannelReadsLocallyWhileNoNodeIsReady(t *testing.T) {
	t.Parallel()
	for _, fault := range []string{"two nodes are silent", "all disks are full"} {
		bubble.Subtest(t, fault, func(t *testing.T) {
			var unready atomic.Pointer[error]
			c := startSecureWith(t, 3, rpctest.Options{Server: func(_ string, o *rpc.Options) {
				o.Node = unreadyNode{o.Node, &unready}
			}})
			c.append("conv/1", "bob")
			c.WaitApplied()
			c.awaitHealth(true, c.Nodes()...)
			early := c.stockChannel(manualPolicy(t))
			must(early.Read(within(t), localRead))(t)
			if fault == "all disks are full" {
				unready.Store(&tidemark.ErrDiskFull)
			} else {
				c.Nodes()[1].Isolate()
				c.Nodes()[2].Isolate()
			}
			c.awaitHealth(false, c.Nodes()...)
			// The writes of a frontend fail meanwhile, and each failure costs a connection.
			var writers sync.WaitGroup
			defer writers.Wait()
			for i, api := range []pb.TimelineServiceClient{early, c.stockChannel(manualPolicy(t))} {
				for j := range 10 {
					ctx, request := within(t), &pb.AppendRequest{Timeline: "conv/2", MessageId: fmt.Sprint(i, j)}
					writers.Go(func() { _, _ = api.Append(ctx, request) })
					time.Sleep(330 * time.Millisecond)
					began := time.Now()
					page := must(api.Read(within(t), localRead))(t)
					if took := time.Since(began); len(page.GetMessages()) != 1 || took > time.Second {
						t.Errorf("a read has %d messages after %v", len(page.GetMessages()), took)
					}
				}
			}
		})
	}
}

func TestStockChannelAvoidsANodeThatIsNotReady(t *testing.T) {
	t.Parallel()
	const calls = 1500
	policy := manualPolicy(t)
	strict := strings.Replace(policy, `"serviceName": "tidemark.v1.TimelineService"`, `"serviceName": ""`, 1)
	for _, test := range []struct {
		name, policy string
		drain        bool
		most         int
	}{
		{name: "cut off", policy: policy, most: calls / 200},
		{name: "cut off, with the name of release 0.6", policy: strict},
		{name: "drained and cut off", policy: policy, drain: true},
	} {
		bubble.Subtest(t, test.name, func(t *testing.T) {
			c := startSecure(t)
			c.append("conv/1", "bob")
			c.WaitApplied()
			c.awaitHealth(true, c.Nodes()...)
			bad, api := c.Followers()[0], c.stockChannel(test.policy)
			if test.drain {
				must(c.admin.Cluster().Drain(within(t), bad.ID))(t)
				c.awaitHealth(false, bad)
			}
			bad.Isolate()
			c.awaitHealth(false, bad)
			strayed := 0
			for range calls {
				time.Sleep(3 * time.Millisecond)
				// Explain has no retries, and with this request it fails at once on any node.
				var at peer.Peer
				_, err := api.Explain(t.Context(), &pb.ExplainRequest{}, grpc.Peer(&at), grpc.WaitForReady(true))
				if status.Code(err) != codes.InvalidArgument || at.Addr.String() == bad.Address {
					strayed++
				}
			}
			if strayed > test.most {
				t.Errorf("%d of %d calls have gone to the node", strayed, calls)
			}
		})
	}
}

// Such a node would tell a local read that a timeline does not exist, or show what was redacted long ago.
func TestANodeOutsideTheClusterIsNoLastResort(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := rpctest.Start(t, 4, rpctest.Options{})
		removed, untold := c.Followers()[0], c.Followers()[1]
		untold.Crash()
		for _, node := range []*rpctest.Node{untold, removed} {
			must(cluster(c.Leader()).RemoveMember(within(t), &pb.RemoveMemberRequest{NodeId: node.ID}))(t)
		}
		untold.Start()
		for _, node := range []*rpctest.Node{c.Join("new"), removed, untold} {
			health := grpc_health_v1.NewHealthClient(node.Conn())
			request := &grpc_health_v1.HealthCheckRequest{Service: pb.TimelineService_ServiceDesc.ServiceName}
			until(t, node.ID+" knows that it is no member", func() bool {
				reason := must(cluster(node).Status(within(t), &pb.StatusRequest{}))(t).GetNotServingReason()
				return strings.Contains(reason, "waits to be added") || strings.Contains(reason, "not a member") ||
					strings.Contains(reason, "may have been removed")
			})
			until(t, node.ID+" reports that", func() bool {
				return must(health.Check(within(t), request))(t).GetStatus() == grpc_health_v1.HealthCheckResponse_NOT_SERVING
			})
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
			defer cancel()
			watch := must(health.Watch(ctx, request))(t)
			// Client and server notice the deadline at once, and each has its own code for it.
			deadline, _ := ctx.Deadline()
			for reply, err := watch.Recv(); time.Now().Before(deadline); reply, err = watch.Recv() {
				if reply.GetStatus() != grpc_health_v1.HealthCheckResponse_NOT_SERVING {
					t.Errorf("%s reports %v, %v", node.ID, reply, err)
					break
				}
			}
		}
	})
}

// A call outside the policy does not wait for a node's offer.
func TestPolicyOfTheManualHasEachLocalRead(t *testing.T) {
	methods := pb.File_rpc_tidemarkv1_timeline_proto.Services().ByName("TimelineService").Methods()
	for i := range methods.Len() {
		m := methods.Get(i)
		isRead := !m.IsStreamingServer() && m.Input().Fields().ByName("consistency") != nil
		if isRead && !strings.Contains(manualPolicy(t), fmt.Sprintf(`"method": %q`, m.Name())) {
			t.Errorf("the policy lacks %s", m.Name())
		}
	}
}
