package client_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"tidemark/client"
	"tidemark/internal/api/multiplex"
	"tidemark/internal/api/multiplex/multiplexpb"
	"tidemark/rpc"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/balancer"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
	"tidemark/testbed/wait"
)

// A node sends a client with an unknown user agent away by a GOAWAY, which ends no stream.
func TestTheStreamFollowsItsConnectionToAnotherNode(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s, ctx := startSharing(t, 3, rpctest.Options{}), testContext(t)
		bad, good := s.Followers()[0], s.Followers()[1]
		b := balancer.New(t, bad.Address)
		c := dialBalancer(t, b, client.WithoutDiscovery(), client.WithDialOptions(grpc.WithUserAgent("shop")))
		for range 3 { // a young connection gets no GOAWAY
			s.warm(c, client.Linearizable())
		}
		must.Get(dialReal(t, []string{good.Address}).Cluster().Drain(ctx, bad.ID))
		b.Choose(good.Address)
		if _, err := c.Read(ctx, "t"); err != nil {
			t.Error(err)
		}
	})
}

// The interceptor stands for a proxy that chooses a node for each call, and avoids one that is drained.
func TestTheStreamLeavesANodeThatAProxyAvoids(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s, ctx := startSharing(t, 3, rpctest.Options{}), testContext(t)
		bad, good := s.Followers()[0], s.Followers()[1]
		first := make(chan *grpc.ClientConn, 1)
		first <- bad.Conn()
		proxy := grpc.WithStreamInterceptor(func(
			ctx context.Context, desc *grpc.StreamDesc, conn *grpc.ClientConn, method string, open grpc.Streamer,
			options ...grpc.CallOption,
		) (grpc.ClientStream, error) {
			if method == multiplexpb.MultiplexService_Share_FullMethodName && len(first) > 0 {
				conn = <-first
			}
			return open(ctx, desc, conn, method, options...)
		})
		c := dialReal(t, addressesOf(good), client.WithoutDiscovery(), client.WithDialOptions(proxy))
		must.Get(s.warm(c, client.Linearizable()).Cluster().Drain(ctx, bad.ID))
		if _, err := c.Read(ctx, "t"); err != nil || len(first) > 0 {
			t.Errorf("%v; the client has opened %d streams", err, 1-len(first))
		}
	})
}

func TestAClientThatSignsInByAHeaderOpensNoStream(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s, ctx := startSharing(t, 1, rpctest.Options{Secure: true}), testContext(t)
		admin := dialReal(t, s.Addresses(), client.WithTLS(s.Certificates.AsAdmin.TLS))
		token := must.Get(admin.Access().CreateKey(ctx, "bob", "bob", 0)).Key
		anonymous := s.Certificates.AsAdmin.TLS.Clone()
		anonymous.Certificates, anonymous.GetClientCertificate = nil, nil
		bob := dialReal(t, s.Addresses(), client.WithTLS(anonymous))
		for range 5 {
			must.Get(bob.Access().WhoAmI(metadata.AppendToOutgoingContext(ctx, "authorization", "Bearer "+token)))
			synctest.Wait()
		}
		if got := s.count("tidemark_rpc_calls_total", "Share"); got > 0 {
			t.Errorf("the node has refused %d streams", got)
		}
	})
}

// A read with an acknowledgement cannot be repeated alone, so its whole answer would come on the stream.
func TestAClientThatTakesOnlySmallRepliesOpensNoStream(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s := startSharing(t, 3, rpctest.Options{})
		small := client.WithDialOptions(grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(300 << 10)))
		s.warm(dialReal(t, s.Addresses(), small), client.Linearizable())
		if got := s.count(unconfirmedReads); got > 0 {
			t.Errorf("%d reads were on a stream that one large answer ends", got)
		}
	})
}

// All calls are admitted before the first has an answer, so only a refusal of answers keeps the budget.
func TestUnreadAnswersOfAStreamStayWithinTheBudget(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		const calls = 1000
		admitted := make(chan struct{})
		o := slowBy(func() time.Duration { <-admitted; return 0 })
		slow := o.Server
		o.Server = func(id string, o *rpc.Options) {
			slow(id, o)
			o.Limits.MaxBytes = 4 << 20
		}
		s, ctx := startSharing(t, 1, o), testContext(t)
		must.Get(dialReal(t, s.Addresses()).Append(ctx, client.Draft{Timeline: "large", Payload: make([]byte, 60<<10)}))
		get := must.Get(proto.Marshal(&pb.GetRequest{Timeline: "large", By: &pb.GetRequest_SeqId{SeqId: 1}}))
		frame := &multiplexpb.MultiplexRequest{}
		for id := range uint64(calls) {
			frame.Calls = append(frame.Calls, &multiplexpb.Call{
				Id: id, ByCertificate: true, Method: pb.TimelineService_Get_FullMethodName, Request: get,
				Read: multiplexpb.Read_READ_UNCONFIRMED,
			})
		}
		stream := must.Get(multiplexpb.NewMultiplexServiceClient(s.Leader().Conn()).Share(ctx))
		if err := stream.Send(frame); err != nil {
			t.Fatal(err)
		}
		service := s.Leader().Server.Service()
		wait.Until(t, time.Second, "all are admitted", func() bool { n, _, _ := service.InFlight(); return n == calls })
		close(admitted)
		synctest.Wait()
		if memory := service.Memory(); memory.Charged() < 1<<20 || memory.Charged() > memory.Size() {
			t.Errorf("%d bytes of %d are charged", memory.Charged(), memory.Size())
		}
		for answers := 0; answers < calls; {
			answers += len(must.Get(stream.Recv()).GetAnswers())
		}
	})
}

func TestOnlyAGatewayJoinsReads(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s := startSharing(t, 1, rpctest.Options{})
		stream := must.Get(multiplexpb.NewMultiplexServiceClient(s.Leader().Conn()).Share(testContext(t)))
		must.Get(stream.Recv())
		reads := &multiplexpb.Reads{Parts: []*multiplexpb.Call{{Method: pb.AccessService_WhoAmI_FullMethodName}}}
		call := &multiplexpb.Call{ByCertificate: true, Method: multiplex.ReadsMethod, Request: must.Get(proto.Marshal(reads))}
		if err := stream.Send(&multiplexpb.MultiplexRequest{Calls: []*multiplexpb.Call{call}}); err != nil {
			t.Fatal(err)
		}
		if err := multiplex.ErrorOf(must.Get(stream.Recv()).GetAnswers()[0]); status.Code(err) != codes.Unimplemented {
			t.Errorf("got %v", err)
		}
	})
}
