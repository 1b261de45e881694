package client

import (
	"context"
	"errors"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// Sessions has the operations on the devices that are connected to gateways now. The leader knows of them in its
// memory only.
type Sessions struct{ c *Client }

// Sessions returns the operations on connected devices.
func (c *Client) Sessions() *Sessions { return &Sessions{c} }

// Signal sends something to the devices that follow one of its timelines now, such as that a user is typing. It is
// never stored, and may be lost. It is not repeated after an attempt that may have sent it.
func (s *Sessions) Signal(ctx context.Context, signal *pb.SignalRequest) (*pb.SignalResponse, error) {
	return do(ctx, s.c, call{name: "Signal", write: true},
		func(ctx context.Context, node *endpoint) (*pb.SignalResponse, error) {
			return node.sessions.Signal(ctx, signal)
		})
}

// Presence says with how many devices up to [tidemark.MaxPresenceUsers] users are online. It leaves out those whose
// timeline presence/USER the caller may not read.
func (s *Sessions) Presence(ctx context.Context, users ...string) (*pb.GetPresenceResponse, error) {
	request := &pb.GetPresenceRequest{Users: users}
	return do(ctx, s.c, call{name: "GetPresence", request: request},
		func(ctx context.Context, node *endpoint) (*pb.GetPresenceResponse, error) {
			return node.sessions.GetPresence(ctx, request)
		})
}

// List asks all gateways for sessions. It needs the verb audit.
func (s *Sessions) List(ctx context.Context, which *pb.ListSessionsRequest) (*pb.ListSessionsResponse, error) {
	return do(ctx, s.c, call{name: "ListSessions"},
		func(ctx context.Context, node *endpoint) (*pb.ListSessionsResponse, error) {
			return node.sessions.ListSessions(ctx, which)
		})
}

// Close has a gateway close the session of a device, which may then connect again. It needs the verb admin. It is
// not repeated after an attempt that may have closed the session.
func (s *Sessions) Close(ctx context.Context, user, device string) (*pb.CloseSessionResponse, error) {
	return do(ctx, s.c, call{name: "CloseSession", write: true},
		func(ctx context.Context, node *endpoint) (*pb.CloseSessionResponse, error) {
			return node.sessions.CloseSession(ctx, &pb.CloseSessionRequest{User: user, Device: device})
		})
}

// Gateway is what [Sessions.Attach] attaches.
type Gateway interface {
	// Speak sends the requests of one stream, until ctx ends or send fails. It runs beside Hear, from after the
	// stream's first response.
	Speak(ctx context.Context, send func(*pb.AttachRequest) error)
	// Hear takes a response. It must not wait.
	Hear(response *pb.AttachResponse, first bool)
	// Detached says why a stream has ended, after Speak has returned. Another one follows.
	Detached(error)
}

// Attach keeps a stream between a gateway and the leader, until ctx ends or the client is closed. It is for the
// authors of gateways; sessions.proto describes the stream.
func (s *Sessions) Attach(ctx context.Context, g Gateway) {
	c := s.c
	if c.begin() != nil {
		return
	}
	defer c.calls.Done()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(c.closing, cancel)()
	l := c.newFollower(ctx, "Attach")
	l.choose = c.nodes.writer
	l.serve = func(node *endpoint) (int, *failure) {
		answered, f := s.attach(ctx, node, g)
		g.Detached(f.err)
		return answered, f
	}
	l.refused = func(node *endpoint, f *failure) bool {
		switch {
		case errors.Is(f.err, errSuperseded):
			c.nodes.doubt(node)
		case errors.Is(f.err, tidemark.ErrPermissionDenied): // a grant may follow
			c.sleep(ctx, maxRetryAfter, nil)
		default:
			return false
		}
		return true
	}
	for ctx.Err() == nil {
		l.attempt()
	}
}

func (s *Sessions) attach(ctx context.Context, node *endpoint, g Gateway) (answered int, f *failure) {
	s.c.nodes.watchLeader()
	attempt := &attemptContext{node: node, follows: true, began: time.Now()}
	s.c.nodes.silence.begin(ctx, attempt)
	defer s.c.nodes.silence.end(attempt)
	ctx, cancel := attempt, attempt.cancel
	var speaking chan struct{}
	defer func() {
		if errors.Is(context.Cause(ctx), errSuperseded) {
			f = unfit(node, errSuperseded)
		}
		if cancel(nil); speaking != nil {
			<-speaking
		}
	}()
	if err := s.c.connect(ctx, node); err != nil {
		return 0, unreachable(node.address, err)
	}
	stream, err := node.sessions.Attach(ctx)
	if err != nil {
		return 0, understand(node.address, err)
	}
	return receive(ctx, cancel, node, stream, func(_ *endpoint, response *pb.AttachResponse) *failure {
		if g.Hear(response, speaking == nil); speaking == nil {
			speaking = make(chan struct{})
			go func() {
				defer close(speaking)
				g.Speak(ctx, stream.Send)
			}()
		}
		return nil
	})
}
