package workload

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"time"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connecthttp"
	"connectrpc.com/connect/v2/connectproto"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"tidemark"
	"tidemark/client"
	"tidemark/device"
	"tidemark/internal/failstop/pause"
	"tidemark/jepsen/history"
	pb "tidemark/rpc/tidemarkv1"
)

// Gateways are the ways to the gateways of a run.
type Gateways struct {
	// Addresses are their HOST:PORTs for devices, which Client reaches.
	Addresses []string
	Client    *http.Client
	// Token signs in to a secure cluster.
	Token string
}

func (g Gateways) pick(random *rand.Rand) string {
	return "http://" + g.Addresses[random.IntN(len(g.Addresses))]
}

// signedIn returns Client with the token.
func (g Gateways) signedIn() *http.Client {
	if g.Token == "" {
		return g.Client
	}
	return &http.Client{Transport: bearer{g.Client.Transport, g.Token}}
}

type bearer struct {
	http.RoundTripper
	token string
}

func (b bearer) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("Authorization", "Bearer "+b.token)
	return b.RoundTripper.RoundTrip(r)
}

// converse connects to any gateway, sends the hello, and passes each frame to take until that returns false. It also
// ends if the gateway is silent, or sends a head: the device then gets what it has missed on its next connection.
// hello is called only once there is a connection. Every other one has version 2 of the protocol.
func (g Gateways) converse(
	ctx context.Context, random *rand.Rand, hello func(conn device.Conn, version2 bool) *pb.DeviceFrame,
	take func(context.Context, device.Conn, *pb.GatewayFrame) bool,
) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	silence := time.AfterFunc(deviceSilence, cancel)
	defer silence.Stop()
	dial := device.WebSocket(g.signedIn(), g.pick(random))
	if random.IntN(2) == 0 {
		dial = dial.Version1()
	}
	conn, version2, err := dial.Negotiate(ctx)
	if err != nil {
		return
	}
	defer conn.Close()
	go sendAndPing(ctx, conn, hello(conn, version2))
	for {
		silence.Reset(deviceSilence)
		frame, err := conn.Receive(ctx)
		if err != nil {
			return
		}
		parts := frame.GetFrames()
		if len(parts) == 0 {
			parts = append(parts, frame)
		}
		for _, part := range parts {
			if part.GetHead() != nil || !take(ctx, conn, part) {
				return
			}
		}
	}
}

// api returns the unary calls of the API at any gateway.
func (g Gateways) api(random *rand.Rand) pb.TimelineServiceClient {
	transport := connecthttp.NewTransport(g.signedIn(), g.pick(random))
	return pb.NewTimelineServiceClient(connectCalls{client: connect.NewClient(transport)})
}

// ThroughGateways returns the workloads that need Environment.Gateways.
func ThroughGateways() []Workload { return []Workload{{"device", 4, sockets}, {"post", 4, posts}} }

const (
	devicePing = time.Second
	// deviceSilence is how long a device waits for any frame before it turns to another gateway.
	deviceSilence = 3 * devicePing
)

// sockets are devices that follow all timelines by WebSocket. They come and go, each time at any gateway, and are
// judged as tails.
func sockets(ctx context.Context, t *Thread) {
	w := t.newTailing("tail", t.Board.Timelines(), history.KindTail, history.KindTailEnd)
	w.roam(ctx, tailStay, w.throughGateways)
	w.finish(ctx, w.throughGateways)
}

// throughGateways follows until done says so.
func (w *tailing) throughGateways(ctx context.Context, done func() bool) {
	for !done() && ctx.Err() == nil {
		w.Gateways.converse(ctx, w.rand, w.hello, func(_ context.Context, _ device.Conn, frame *pb.GatewayFrame) bool {
			if messages := frame.GetMessages().GetMessages(); len(messages) > 0 {
				w.got(messages[0].GetTimeline(), "", plainMessages(messages))
			}
			return frame.GetEnded() == nil && !done()
		})
		pause.For(ctx, tailLook)
	}
}

// hello has no digests, so that only the checker stands between a wrong gateway and a run that passes.
func (w *tailing) hello(device.Conn, bool) *pb.DeviceFrame {
	hello := &pb.Hello{User: fmt.Sprint("jepsen-", w.number), Device: "d"}
	if w.Gateways.Token != "" { // all threads are its user
		hello = &pb.Hello{Device: hello.User}
	}
	for name, f := range w.timelines {
		hello.Subscribe = append(hello.Subscribe, &pb.Follow{Timeline: name, AfterSeqId: f.last})
	}
	return &pb.DeviceFrame{Request: &pb.DeviceFrame_Hello{Hello: hello}}
}

func sendAndPing(ctx context.Context, conn device.Conn, request *pb.DeviceFrame) {
	for tick := time.Tick(devicePing); ; request = (&pb.DeviceFrame{Request: &pb.DeviceFrame_Ping{Ping: &pb.Ping{}}}) {
		if conn.Send(ctx, request) != nil {
			return
		}
		select {
		case <-tick:
		case <-ctx.Done():
			return
		}
	}
}

// plainMessages converts messages that are neither references nor revised.
func plainMessages(list []*pb.Message) []client.Message {
	messages := make([]client.Message, len(list))
	for i, m := range list {
		messages[i] = client.Message{
			Draft: client.Draft{
				Timeline: tidemark.TimelineID(m.GetTimeline()), ID: tidemark.MessageID(m.GetMessageId()),
				Sender: m.GetSender(), Type: m.GetType(), Payload: m.GetPayload(), Attributes: m.GetAttributes(),
			},
			SeqID: tidemark.SeqID(m.GetSeqId()), ServerTime: m.GetServerTime().AsTime(),
		}
		if m.GetClientTime() != nil {
			messages[i].ClientTime = m.GetClientTime().AsTime()
		}
		copy(messages[i].Digest[:], m.GetDigest())
	}
	return messages
}

// posts appends by HTTP to any gateway, and tries again at another. It relies on docs/errors.md alone.
func posts(ctx context.Context, t *Thread) {
	for t.enterAny(isFree); t.pause(ctx); {
		draft := t.draft(t.Board.choose(t.rand))
		for range unaryAttempts {
			if outcome, _ := t.appendOne(ctx, history.ViaGateway, draft, nil); outcome == history.OK || !t.pause(ctx) {
				break
			}
		}
	}
}

// connectCalls makes the unary calls of gRPC by the protocol Connect.
type connectCalls struct {
	grpc.ClientConnInterface
	client *connect.Client
}

func (c connectCalls) Invoke(ctx context.Context, method string, request, reply any, _ ...grpc.CallOption) error {
	err := c.client.CallUnary(ctx, connect.Spec{Procedure: method}, request, reply)
	told, ok := errors.AsType[*connect.Error](err)
	if !ok {
		return err
	}
	converted := status.New(codes.Code(told.Code()), told.Message()).Proto()
	for _, detail := range told.Details() {
		converted.Details = append(converted.Details, connectproto.ErrorDetailToAny(detail))
	}
	return status.ErrorProto(converted)
}
