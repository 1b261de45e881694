package gateway

import (
	"context"
	"time"

	"tidemark"
	"tidemark/internal/api/multiplex"
	"tidemark/internal/api/relay"
	pb "tidemark/rpc/tidemarkv1"
)

// ask takes a request from the device. An error ends the session: to refuse one request and do the next would
// change their order.
func (s *session) ask(r request) error {
	if r.GetPing() != nil {
		pong := &pb.Pong{ClusterAvailable: s.gateway.cluster.available.Load(), ClockMillis: time.Now().UnixMilli()}
		s.sendIfRoom(newFrame(&pb.GatewayFrame{Id: r.GetId(), Content: &pb.GatewayFrame_Pong{Pong: pong}}))
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return nil
	}
	r.arrived = time.Since(s.gateway.began)
	if err := s.in.add(r); err != nil {
		return err
	}
	s.startWorker()
	return nil
}

// startWorker is called with mu held. Requests wait while the device has much to read, which bounds their answers.
func (s *session) startWorker() {
	if !s.working && s.hasWork() {
		s.working = true
		s.gateway.workers.Go(s.work)
	}
}

func (s *session) hasWork() bool { return (!s.in.empty() || s.hasRetry()) && s.out.hasRoom() }

func (s *session) messageWaits() context.Context {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.in.messageWaits()
}

// work does one request after the other, until none can be done now.
func (s *session) work() {
	for next, due, ok := s.takeWork(); ok; next, due, ok = s.takeWork() {
		if next.DeviceFrame == nil {
			s.retry(due)
			continue
		}
		s.postponement.arrived = next.arrived
		s.serve(next.DeviceFrame)
	}
}

// takeWork returns the retries that are due, or else a request.
func (s *session) takeWork() (next request, due retries, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.working = s.hasWork(); !s.working {
		return next, due, false
	}
	if !s.hasRetry() {
		return s.in.take(), due, true
	}
	due = s.retries
	s.retries.access = false
	s.retries.watches = false
	return next, due, true
}

// serve does a request, or begins it. An acknowledgement that only raises marks has the same effect before and after
// another one, an append or a signal. Those therefore do not wait for it, and all other requests do.
func (s *session) serve(r *pb.DeviceFrame) {
	switch {
	case s.user == "":
		if err := s.greet(r); err != nil {
			s.close(s.gateway.goodbyeOf(err))
		}
	case r.GetAck() != nil && !r.GetAck().GetRewind():
		turn := s.acks.add()
		s.gateway.workers.Go(func() {
			answer := s.answer(r, turn.hurry)
			s.acks.answer(turn, func() { s.send(answer) })
		})
	case r.GetAppend() != nil || r.GetSignal() != nil:
		answer := s.answer(r, nil)
		s.acks.finish()
		s.send(answer)
	default:
		s.acks.finish()
		s.send(s.answer(r, nil))
	}
}

// answer does a request after the first. hurry is that of multiplex.Options.
func (s *session) answer(r *pb.DeviceFrame, hurry <-chan struct{}) *frame {
	answer := &pb.GatewayFrame{Id: r.GetId(), Content: &pb.GatewayFrame_Done{Done: &pb.Done{}}}
	var err error
	if call, ok := relay.CallOf(r, answer); ok {
		ctx := context.WithValue(withToken(s.gateway.ctx, s.credentials.currentToken()), sessionKey{}, s)
		ctx = relay.Accepted(ctx, r)
		options := multiplex.Options{Reply: call.Reply, Hurry: hurry, Undecoded: s.speaksProtobuf()}
		if s.beginCall(r) {
			options.Undecoded = false
			defer s.endWrite(answer)
		}
		err = s.gateway.cluster.Invoke(multiplex.WithOptions(ctx, options), call.Method, call.Request, call.Reply)
	} else {
		err = s.do(r, answer)
	}
	if err != nil {
		answer.Content = &pb.GatewayFrame_Problem{Problem: s.gateway.door.Problem(err)}
	}
	return newFrame(answer)
}

// speaksProtobuf reports whether the device can get the bytes of a node's answer as they are.
func (s *session) speaksProtobuf() bool {
	c, isSocket := s.link.(*socket)
	return isSocket && !c.encoding.isText()
}

// greet does the first request.
func (s *session) greet(r *pb.DeviceFrame) error {
	hello := r.GetHello()
	if hello == nil {
		return tidemark.Invalid("frame", "must be a hello first")
	}
	if hello.GetToken() != "" {
		s.credentials.setToken(hello.GetToken())
	}
	welcome, err := s.signIn(hello.GetUser(), hello.GetDevice(), hello.GetAppVersion())
	if err != nil {
		return err
	}
	s.send(newFrame(&pb.GatewayFrame{Id: r.GetId(), Content: &pb.GatewayFrame_Welcome{Welcome: welcome}}))
	return s.subscribeFirst(hello.GetSubscribe())
}

// do does a request that is no call of the API, and fills in the answer unless it is "done".
func (s *session) do(r *pb.DeviceFrame, answer *pb.GatewayFrame) error {
	switch r := r.GetRequest().(type) {
	case *pb.DeviceFrame_Renew:
		welcome, err := s.renew(r.Renew)
		answer.Content = &pb.GatewayFrame_Welcome{Welcome: welcome}
		return err
	case *pb.DeviceFrame_Subscribe:
		return s.subscribeAll(r.Subscribe.GetTimelines())
	case *pb.DeviceFrame_Unsubscribe:
		s.choseBroadcast = s.choseBroadcast || r.Unsubscribe == broadcastTimeline
		s.unsubscribe(tidemark.TimelineID(r.Unsubscribe))
		return nil
	case *pb.DeviceFrame_Watch:
		return s.watch(r.Watch)
	}
	return tidemark.Invalid("frame", "has no request that this gateway knows, or a second hello")
}
