package rpc

import (
	"context"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"

	"tidemark"
	"tidemark/internal/overload"
	"tidemark/internal/query"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

const smallBudget = 32 << 20

func withSmallBudget(o *Options) { o.Limits.MaxBytes = smallBudget / 4 }

// stallingConn stops reading once stalled is set, until it is closed.
type stallingConn struct {
	net.Conn
	stalled *atomic.Bool
	closed  context.Context
	close   context.CancelFunc
}

func (c stallingConn) Read(p []byte) (int, error) {
	if c.stalled.Load() {
		<-c.closed.Done()
	}
	return c.Conn.Read(p)
}

func (c stallingConn) Close() error {
	c.close()
	return c.Conn.Close()
}

// dialStalled returns a connection that has stopped reading.
func dialStalled(t *testing.T, w *network) *grpc.ClientConn {
	stalled := new(atomic.Bool)
	conn := must.Get(grpc.NewClient("passthrough:///n1:1", grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) {
			conn, err := w.dial(ctx, address)
			closed, cancel := context.WithCancel(t.Context())
			return stallingConn{conn, stalled, closed, cancel}, err
		})))
	t.Cleanup(func() { conn.Close() })
	conn.Connect()
	synctest.Wait()
	stalled.Store(true)
	return conn
}

func TestASlowReaderHoldsUpOnlyItself(t *testing.T) { bubble.Run(t, testASlowReaderHoldsUpOnlyItself) }
func testASlowReaderHoldsUpOnlyItself(t *testing.T) {
	var pages atomic.Int64
	large := []tidemark.Message{{SeqID: 1, Draft: tidemark.Draft{Payload: make([]byte, 250_000)}}}
	w := newNetwork()
	d := open(t, w, leadingNode(), func(o *Options) {
		withSmallBudget(o)
		o.Store = &fakeStore{read: func(query.Range) (query.Page, error) {
			pages.Add(1)
			return query.Page{Head: fakeHead, Applied: 20, Messages: large}, nil
		}}
	})
	slow, request := dialStalled(t, w), &pb.ReadRequest{Timeline: "t", MaxBytes: 300_000}
	var calls sync.WaitGroup
	for range 200 {
		calls.Go(func() { _, _ = pb.NewTimelineServiceClient(slow).Read(t.Context(), request) })
	}
	synctest.Wait()
	memory := d.service.Memory()
	if made := pages.Load() * 250_000; made > smallBudget/4 || memory.Charged() < made {
		t.Errorf("%d bytes were read for a client that takes none, and %d are charged", made, memory.Charged())
	}
	began := time.Now()
	if _, err := d.timelines.Read(testContext(t), request); err != nil || time.Since(began) > 0 {
		t.Errorf("another connection gets %v after %v", err, time.Since(began))
	}
	eventually(t, "the other reads are refused", func() bool { return d.inFlight("calls") == 0 })
	slow.Close()
	calls.Wait()
	eventually(t, "the account is released", func() bool { return memory.Charged() == 0 })
}

func TestARequestWithoutRoomIsNotRead(t *testing.T) { bubble.Run(t, testARequestWithoutRoomIsNotRead) }
func testARequestWithoutRoomIsNotRead(t *testing.T) {
	node := leadingNode()
	d := open(t, newNetwork(), node, withSmallBudget)
	others := d.service.Memory().Open(nil)
	others.Add(overload.Working, smallBudget/4*3)
	large := func(r *pb.AppendRequest) { r.Payload = make([]byte, 250_000) }
	// These exceed the connection's window, which must be returned for what is dropped.
	for range 40 {
		_, err := d.timelines.Append(testContext(t), tagged(1, large).GetAppend())
		if _, details := wantReason(t, err, codes.ResourceExhausted, "OVERLOADED"); len(details) != 2 {
			t.Fatalf("no RetryInfo beside %v", err)
		}
	}
	stream := openStream(t, testContext(t), d)
	send(t, stream, tagged(1, nil))
	_ = stream.Send(tagged(2, large)) // the stream may have ended before it returns
	replies, err := drain(t, stream)
	if wantReason(t, err, codes.ResourceExhausted, "OVERLOADED"); len(replies) != 1 || node.count() != 1 {
		t.Errorf("%d appends were proposed, and %d answered", node.count(), len(replies))
	}
	others.Close()
	must.Get(d.timelines.Append(testContext(t), tagged(3, large).GetAppend()))
	eventually(t, "nothing stays charged", func() bool { return d.service.Memory().Charged() == 0 })
}

func TestLargeRequestsLeaveRoomForSmallOnes(t *testing.T) { bubble.Run(t, testRoomForSmallRequests) }
func testRoomForSmallRequests(t *testing.T) {
	var account *overload.Account
	d := open(t, newNetwork(), leadingNode(), func(o *Options) {
		withSmallBudget(o)
		o.ServerOptions = append(o.ServerOptions, grpc.ChainUnaryInterceptor(
			func(ctx context.Context, request any, _ *grpc.UnaryServerInfo, handler grpc.UnaryHandler) (any, error) {
				account = accountOf(ctx)
				return handler(ctx, request)
			}))
	})
	must.Get(d.timelines.Append(testContext(t), tagged(1, nil).GetAppend()))
	stream := openStream(t, testContext(t), d)
	// One user of a relay has uploads on the way, and then the connection's share shrinks.
	for account.Take(overload.Unread, 250_000) {
	}
	d.service.Memory().Open(nil).Add(overload.Working, smallBudget/4)
	send(t, stream, tagged(2, nil))
	if _, err := stream.Recv(); err != nil {
		t.Errorf("the stream of another user ends with %v", err)
	}
	if _, err := d.timelines.Append(testContext(t), tagged(3, nil).GetAppend()); err != nil {
		t.Errorf("a small append gets %v", err)
	}
}

func TestAFullPortNamesItsLimit(t *testing.T) { bubble.Run(t, testAFullPortNamesItsLimit) }
func testAFullPortNamesItsLimit(t *testing.T) {
	w := newNetwork()
	d := open(t, w, leadingNode(), nil)
	go d.Serve(overload.Listener(w.listen("n1:2"), overload.NewPool(1, overload.Caps{}), func(error) {}))
	request := tagged(1, nil).GetAppend()
	must.Get(pb.NewTimelineServiceClient(dial(t, w, "n1:2")).Append(testContext(t), request))
	second := dial(t, w, "n1:2")
	_, err := pb.NewTimelineServiceClient(second).Append(testContext(t), request)
	if wantReason(t, err, codes.Unavailable, "STOPPING"); !strings.Contains(err.Error(), "limit of this port is 1") {
		t.Errorf("an append gets %v", err)
	}
	if _, err := pb.NewClusterServiceClient(second).Status(testContext(t), &pb.StatusRequest{}); err != nil {
		t.Errorf("Status gets %v", err)
	}
}
