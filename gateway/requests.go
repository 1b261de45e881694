package gateway

import (
	"context"
	"fmt"
	"slices"
	"time"

	"tidemark"
	"tidemark/internal/api/relay"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// maxRequests and maxAskedBytes bound the requests of a session that are not answered yet.
	maxRequests   = 32
	maxAskedBytes = 1 << 20
	// maxSubscriptions bounds those of one session.
	maxSubscriptions = 1024
)

// request is a frame of a device, with the size in which it came.
type request struct {
	*pb.DeviceFrame
	size int
	// arrived is since Gateway.began.
	arrived time.Duration
}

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
	if len(s.requests) >= maxRequests || s.asked+r.size > maxAskedBytes {
		return tidemark.Invalid("frame", "must wait: %d requests or %d bytes are unanswered",
			maxRequests, maxAskedBytes)
	}
	if !s.closed {
		r.arrived = time.Since(s.gateway.began)
		s.requests, s.asked = append(s.requests, r), s.asked+r.size
		s.startWorker()
	}
	return nil
}

// startWorker is called with mu held. Requests wait while the device has much to read, which bounds their answers.
func (s *session) startWorker() {
	if !s.working && s.hasWork() {
		s.working = true
		go s.work()
	}
}

func (s *session) hasWork() bool {
	return !s.closed && len(s.requests) > 0 && s.hasRoom()
}

// work does one request after the other, until none can be done now.
func (s *session) work() {
	for next := s.takeWork(); next != nil; next = s.takeWork() {
		s.answer(next)
	}
}

// takeWork returns the next request, or nil.
func (s *session) takeWork() *pb.DeviceFrame {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.working = s.hasWork(); !s.working {
		return nil
	}
	first := s.requests[0]
	if s.requests, s.asked = slices.Delete(s.requests, 0, 1), s.asked-first.size; len(s.requests) == 0 {
		s.requests = nil
	}
	s.arrived = first.arrived
	return first.DeviceFrame
}

func (s *session) answer(r *pb.DeviceFrame) {
	if s.user == "" {
		if err := s.greet(r); err != nil {
			s.close(s.gateway.goodbyeOf(err))
		}
		return
	}
	answer := &pb.GatewayFrame{Id: r.GetId(), Content: &pb.GatewayFrame_Done{Done: &pb.Done{}}}
	if err := s.do(r, answer); err != nil {
		answer.Content = &pb.GatewayFrame_Problem{Problem: s.gateway.door.Problem(err)}
	}
	s.send(newFrame(answer))
}

// greet does the first request.
func (s *session) greet(r *pb.DeviceFrame) error {
	hello := r.GetHello()
	if hello == nil {
		return tidemark.Invalid("frame", "must be a hello first")
	}
	if hello.GetToken() != "" {
		s.token = hello.GetToken()
	}
	welcome, err := s.signIn(hello.GetUser(), hello.GetDevice(), hello.GetAppVersion())
	if err != nil {
		return err
	}
	s.send(newFrame(&pb.GatewayFrame{Id: r.GetId(), Content: &pb.GatewayFrame_Welcome{Welcome: welcome}}))
	if err := s.subscribeAll(hello.GetSubscribe()); err != nil {
		return err
	}
	return s.subscribeToBroadcast()
}

// do does a request after the first, and fills in the answer unless it is "done".
func (s *session) do(r *pb.DeviceFrame, answer *pb.GatewayFrame) error {
	if call, ok := relay.CallOf(r, answer); ok {
		ctx := context.WithValue(withToken(s.gateway.ctx, s.token), sessionKey{}, s)
		return s.gateway.cluster.Invoke(ctx, call.Method, call.Request, call.Reply)
	}
	switch r := r.GetRequest().(type) {
	case *pb.DeviceFrame_Renew:
		welcome, err := s.renew(r.Renew)
		answer.Content = &pb.GatewayFrame_Welcome{Welcome: welcome}
		return err
	case *pb.DeviceFrame_Subscribe:
		return s.subscribeAll(r.Subscribe.GetTimelines())
	case *pb.DeviceFrame_Unsubscribe:
		s.unsubscribe(tidemark.TimelineID(r.Unsubscribe))
		return nil
	case *pb.DeviceFrame_Watch:
		return s.watch(r.Watch)
	}
	return tidemark.Invalid("frame", "has no request that this gateway knows, or a second hello")
}

// subscribeAll answers each subscription that is refused with a frame of its own. It returns an error for all of
// them if one is not valid, or for the rest if the cluster does not answer.
func (s *session) subscribeAll(asked []*pb.Follow) error {
	if len(asked) > maxSubscriptions {
		return tidemark.Invalid("timelines", "has %d items; limit is %d", len(asked), maxSubscriptions)
	}
	subscriptions := make([]*subscription, len(asked))
	for i, follow := range asked {
		var err error
		if subscriptions[i], err = s.newSubscription(follow); err != nil {
			return err
		}
	}
	for _, sub := range subscriptions {
		switch err := s.subscribe(sub); {
		case isRefusal(err):
			s.send(s.endedFrame(string(sub.timeline), err))
		case err != nil:
			return err
		}
	}
	return nil
}

func (s *session) newSubscription(asked *pb.Follow) (*subscription, error) {
	sub := &subscription{
		session: s, timeline: tidemark.TimelineID(asked.GetTimeline()), newest: asked.GetNewest(),
		from: place{seq: tidemark.SeqID(asked.GetAfterSeqId())},
	}
	switch digest := asked.GetDigest(); {
	case len(digest) > 0 && (len(digest) != len(sub.from.digest) || sub.from.seq == 0):
		return nil, tidemark.Invalid("digest", "must be the %d bytes of after_seq_id, or empty", len(sub.from.digest))
	case sub.newest && sub.from.seq != 0:
		return nil, tidemark.Invalid("newest", "must not be given with after_seq_id")
	}
	copy(sub.from.digest[:], asked.GetDigest())
	return sub, sub.timeline.Validate("timeline")
}

var errTooManySubscriptions = fmt.Errorf("%w: a session has at most %d subscriptions",
	tidemark.ErrPermissionDenied, maxSubscriptions)

// subscribe replaces any subscription to the same timeline, so a request can be repeated.
func (s *session) subscribe(sub *subscription) error {
	g := s.gateway
	s.unsubscribe(sub.timeline)
	changes := s.changes()
	decision, err := g.may(g.ctx, s.token, tidemark.VerbTail, sub.timeline)
	if err != nil {
		return err
	}
	if sub.from.seq > 0 {
		g.metrics.resumes.Inc()
	}
	sub.first = decision.First(tidemark.VerbTail)
	skips := !sub.newest && sub.from.seq < sub.first-1
	if skips {
		sub.from = place{seq: sub.first - 1}
	}
	s.mu.Lock()
	closed, full, fromNow := s.closed, len(s.subscriptions) >= maxSubscriptions, sub.newest
	if !closed && !full {
		if s.missedChange(changes) {
			s.doubts.add(sub)
			s.startChecker()
		}
		if skips {
			s.enqueue(trimmedFrame(sub.timeline, sub.first))
		}
		if s.subscriptions = append(s.subscriptions, sub); !fromNow {
			s.waiting = append(s.waiting, sub)
			s.startWriter()
		}
	}
	s.mu.Unlock()
	switch {
	case closed:
		return tidemark.ErrStopping
	case full:
		return errTooManySubscriptions
	case fromNow: // it has no backlog, and would miss what comes while it waits
		g.hub.start(sub)
	}
	return nil
}

func (s *session) subscriptionTo(id tidemark.TimelineID) *subscription {
	s.mu.Lock()
	defer s.mu.Unlock()
	if at := slices.IndexFunc(s.subscriptions, func(sub *subscription) bool { return sub.timeline == id }); at >= 0 {
		return s.subscriptions[at]
	}
	return nil
}

func (s *session) unsubscribe(id tidemark.TimelineID) {
	if sub := s.subscriptionTo(id); sub != nil {
		s.gateway.hub.end(sub)
		s.mu.Lock()
		defer s.mu.Unlock()
		s.forget(sub)
	}
}

// subscribeToBroadcast follows broadcasts from now on, unless the device follows them already or may not.
func (s *session) subscribeToBroadcast() error {
	if s.subscriptionTo(broadcastTimeline) != nil {
		return nil
	}
	if err := s.subscribe(&subscription{session: s, timeline: broadcastTimeline, newest: true}); !isRefusal(err) {
		return err
	}
	return nil
}
