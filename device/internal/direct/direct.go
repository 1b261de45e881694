// Package direct connects a device to the nodes by gRPC, without a gateway. It is for backends and bots.
//
// The device gets the frames that a gateway would send, but for those that only gateways pass on: signals, presence
// and receipts. Nothing tells it of changes of its user's dialogs, so it asks for them every 10 seconds.
//
// The package imports no server code.
package direct

import (
	"context"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/client"
	"tidemark/device"
	"tidemark/internal/api/relay"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// callTimeout is longer than an election, so a device does not notice one.
	callTimeout = 10 * time.Second
	// probeTimeout is shorter than a device waits for a pong.
	probeTimeout = 4 * time.Second
	// heartbeat is how often the device asks whether the cluster is available.
	heartbeat = 25 * time.Second
	// defaultPollInterval is how often the device syncs its dialogs.
	defaultPollInterval = 10 * time.Second
	// maxRequests is how many may wait for their turn, as at a gateway.
	maxRequests = 32
)

// Dialer returns a Dialer that makes its calls by a client. The client signs in and renews its token, so
// device.Options needs no Token. Many devices may share a client. Close it after them.
//
// Give the client [client.WithWithheld]. Otherwise an expired message whose removal is late holds up the user's inbox.
func Dialer(c *client.Client) device.Dialer { return PollingDialer(c, defaultPollInterval) }

// PollingDialer is Dialer with another time between two questions for changed dialogs. With nothing new, each costs a
// node a few look-ups. An interval that is not positive means 10 seconds.
func PollingDialer(c *client.Client, interval time.Duration) device.Dialer {
	if interval <= 0 {
		interval = defaultPollInterval
	}
	return func(ctx context.Context) (device.Conn, error) {
		tail, err := c.Tail()
		if err != nil {
			return nil, err
		}
		s := &session{
			client: c, tail: tail, subscriptions: map[string]*subscription{},
			requests: make(chan *pb.DeviceFrame, maxRequests), pings: make(chan *pb.DeviceFrame, maxRequests),
			frames: make(chan *pb.GatewayFrame), pollInterval: interval,
		}
		s.ctx, s.end = context.WithCancelCause(ctx)
		s.running.Go(func() { s.serve(s.requests) })
		s.running.Go(func() { s.serve(s.pings) })
		s.running.Go(func() {
			defer tail.Close()
			s.end(s.follow())
		})
		return s, nil
	}
}

// session does what a gateway does for one connection.
type session struct {
	client  *client.Client
	tail    *client.Tail
	ctx     context.Context
	end     context.CancelCauseFunc
	running sync.WaitGroup
	// polling begins with the first sync.
	polling      sync.Once
	pollInterval time.Duration
	// A ping does not wait for other requests.
	requests, pings chan *pb.DeviceFrame
	frames          chan *pb.GatewayFrame

	// mu guards subscriptions. It is held while news is sent, so none follows the answer to an unsubscribe.
	mu            sync.Mutex
	subscriptions map[string]*subscription
}

func (s *session) Send(ctx context.Context, f *pb.DeviceFrame) error {
	queue := s.requests
	if f.GetPing() != nil {
		queue = s.pings
	}
	select {
	case queue <- proto.CloneOf(f):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	case <-s.ctx.Done():
		return context.Cause(s.ctx)
	}
}

func (s *session) Receive(ctx context.Context) (*pb.GatewayFrame, error) {
	select {
	case f := <-s.frames:
		return f, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-s.ctx.Done():
		return nil, context.Cause(s.ctx)
	}
}

func (s *session) Close() {
	s.end(nil)
	s.running.Wait()
}

// send waits for the device. A slow device therefore slows the tail, and misses nothing.
func (s *session) send(f *pb.GatewayFrame) {
	select {
	case s.frames <- f:
	case <-s.ctx.Done():
	}
}

// serve answers one request after the other.
func (s *session) serve(requests <-chan *pb.DeviceFrame) {
	for {
		select {
		case r := <-requests:
			answer := &pb.GatewayFrame{Id: r.GetId(), Content: &pb.GatewayFrame_Done{Done: &pb.Done{}}}
			if err := s.do(r, answer); err != nil {
				answer.Content = &pb.GatewayFrame_Problem{Problem: problemOf(err)}
			}
			s.send(answer)
			if answer.GetSyncDialogs() != nil {
				s.polling.Do(func() { s.running.Go(s.poll) })
			}
		case <-s.ctx.Done():
			return
		}
	}
}

func (s *session) poll() {
	for {
		select {
		case <-time.After(s.pollInterval):
			s.send(&pb.GatewayFrame{Content: &pb.GatewayFrame_DialogsChanged{DialogsChanged: &pb.DialogsChanged{}}})
		case <-s.ctx.Done():
			return
		}
	}
}

// do does a request, and fills in the answer unless it is "done".
func (s *session) do(r *pb.DeviceFrame, answer *pb.GatewayFrame) error {
	if call, ok := relay.CallOf(r, answer); ok {
		ctx, cancel := context.WithTimeout(relay.Accepted(s.ctx, r), callTimeout)
		defer cancel()
		return s.client.Forward(ctx, call.Method, call.Request, call.Reply)
	}
	switch r := r.GetRequest().(type) {
	case *pb.DeviceFrame_Hello:
		welcome := &pb.Welcome{
			User: r.Hello.GetUser(), HeartbeatMillis: uint32(heartbeat.Milliseconds()), KnowsDialogs: true,
			KnowsTags: true, KnowsWithheld: true, KnowsTerms: true,
		}
		answer.Content = &pb.GatewayFrame_Welcome{Welcome: welcome}
		return nil
	case *pb.DeviceFrame_Ping:
		answer.Content = &pb.GatewayFrame_Pong{Pong: s.probe()}
		return nil
	case *pb.DeviceFrame_Subscribe:
		return s.subscribe(r.Subscribe.GetTimelines())
	case *pb.DeviceFrame_Unsubscribe:
		s.mu.Lock()
		defer s.mu.Unlock()
		s.unsubscribe(r.Unsubscribe)
		return nil
	}
	return tidemark.Invalid("frame", "has a request that needs a gateway")
}

// probe asks for a linearizable read, which only a cluster with a leader and a quorum answers. The clock is the
// device's own, in the middle of the wait: the measured offset is therefore 0.
func (s *session) probe() *pb.Pong {
	ctx, cancel := context.WithTimeout(s.ctx, probeTimeout)
	defer cancel()
	began := time.Now()
	_, err := s.client.Access().Can(ctx, "", "")
	return &pb.Pong{ClusterAvailable: err == nil, ClockMillis: began.Add(time.Since(began) / 2).UnixMilli()}
}
