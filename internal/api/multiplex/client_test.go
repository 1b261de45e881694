package multiplex

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/test/bufconn"

	"tidemark/internal/api/forwarding"
	"tidemark/internal/api/multiplex/multiplexpb"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/wait"
)

// heldNode serves streams that it never ends by itself.
type heldNode struct {
	multiplexpb.UnimplementedMultiplexServiceServer
	held heldSession
}

func (n heldNode) Multiplex(stream multiplexpb.MultiplexService_MultiplexServer) error {
	return new(Node).Serve(stream, handlerOf(stream.Context(), n.held))
}

// testRoute leads to a heldNode, to which client has a stream.
type testRoute struct {
	forwarding.Route
	client  *Client
	conn    *grpc.ClientConn
	server  *grpc.Server
	port    atomic.Pointer[bufconn.Listener]
	held    heldSession
	givesUp func() bool
}

func (r *testRoute) Conn() *grpc.ClientConn     { return r.conn }
func (r *testRoute) Timeout() time.Duration     { return time.Hour }
func (r *testRoute) GivesUp(time.Duration) bool { return r.givesUp() }

// serve starts a node, which may offer no streams.
func (r *testRoute) serve(streams bool) {
	if r.server = grpc.NewServer(); streams {
		multiplexpb.RegisterMultiplexServiceServer(r.server, heldNode{held: r.held})
	}
	r.port.Store(bufconn.Listen(1 << 20))
	go r.server.Serve(r.port.Load())
}

func startRoute(t *testing.T, streams bool) *testRoute {
	r := &testRoute{client: NewClient(nil), held: make(heldSession), givesUp: func() bool { return false }}
	r.serve(streams)
	dial := func(ctx context.Context, _ string) (net.Conn, error) { return r.port.Load().DialContext(ctx) }
	var err error
	r.conn, err = grpc.NewClient("passthrough:///node", grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(dial))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		r.client.Close()
		r.conn.Close()
		r.server.Stop()
	})
	r.client.streamOf(r.conn)
	synctest.Wait()
	return r
}

// write returns the channel for the outcome of a write, or nil if the stream does not take it.
func (r *testRoute) write() <-chan error {
	ended := make(chan error, 1)
	if !r.client.Start(r, Write{Request: &pb.AckRequest{}, Done: func(_ []byte, err error) { ended <- err }}) {
		return nil
	}
	synctest.Wait()
	return ended
}

// The SDK asks for room under the lock that its routes need, so a stream that asks a route under its own lock would
// stop both for good.
func TestARouteIsAskedWithoutTheLockOfTheStream(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startRoute(t, true)
		s := r.client.streamOf(r.conn)
		r.givesUp = func() bool {
			if s.mu.TryLock() {
				s.mu.Unlock()
			} else {
				t.Error("the stream is locked")
			}
			return true
		}
		if err := <-r.write(); err != errSilent {
			t.Errorf("the write ends with %v", err)
		}
	})
}

// A proxy that drains sends a GOAWAY, and cuts off what is left later.
func TestAStreamEndsInOrderAfterAGoAway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, stopped := startRoute(t, true), make(chan struct{}, 1)
		sent := r.write()
		go func() {
			r.server.GracefulStop()
			signal(stopped)
		}()
		synctest.Wait()
		if r.write() != nil {
			t.Fatal("the stream takes a further call")
		}
		r.held <- ""
		err := <-sent
		if synctest.Wait(); err != nil || len(stopped) == 0 {
			t.Errorf("the call in flight ends with %v, and the stream has ended: %v", err, len(stopped) > 0)
		}
	})
}

func TestAnUpgradedNodeGetsAStreamSoon(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startRoute(t, false)
		r.server.Stop()
		r.serve(true)
		wait.Until(t, 2*reopenPause, "a stream is open", func() bool { return r.client.streamOf(r.conn) != nil })
	})
}
