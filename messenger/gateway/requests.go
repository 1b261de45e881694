package gateway

import (
	"context"
	"slices"
	"time"

	"tidemark"
	"tidemark/internal/api/audiencehash"
	"tidemark/internal/api/multiplex"
	"tidemark/internal/api/relay"
	pb "tidemark/rpc/tidemarkv1"
)

// ask takes a frame from the device. An error ends the session: to refuse one request and do the next would change
// their order.
func (s *session) ask(frame request) error {
	if err := s.protocol.check(frame.DeviceFrame); err != nil {
		return err
	}
	var room [4]request
	requests := s.protocol.unpack(room[:0], frame.DeviceFrame)
	if frame.GetHello() == nil {
		requests = slices.DeleteFunc(requests, s.doAtOnce)
	}
	works, err := s.queue(frame, requests)
	if works {
		s.work(false)
	}
	return err
}

// doAtOnce does a request that need not wait for earlier ones, and reports whether it was one.
func (s *session) doAtOnce(r request) bool {
	if r.GetPing() != nil {
		s.sendIfRoom(s.answer(s.callContext(), r.DeviceFrame))
		return true
	}
	if r.GetCheckpoint() != 0 {
		return r.GetId() == 0 && s.confirmCheckpoint(r.GetCheckpoint())
	}
	return r.unanswered && r.GetSignal() != nil && s.passSignal(r.GetSignal())
}

// queue adds the requests of a frame, and reports whether the caller has become the worker.
func (s *session) queue(frame request, requests []request) (works bool, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return false, nil
	}
	if err := s.in.bind(frame.GetHistory()); err != nil {
		return false, err
	}
	for i, r := range requests {
		s.out.boundPull(r.GetSync())
		r.faults = frame.faults
		r.arrived = time.Since(s.gateway.began)
		r.showsHistory = r.GetSyncDialogs() != nil && (frame.GetHello() != nil || frame.GetHistory() != nil)
		if r.joined = i > 0; !r.joined {
			r.size = frame.size
		}
		if err := s.in.add(r, s.protocol.maxRequests()); err != nil {
			return false, err
		}
	}
	if s.working && s.in.isAwaited() {
		s.gateway.cluster.crowd.syncs.MoveUp(&s.inCrowd.syncs)
	}
	works = !s.working
	s.working = true
	return works, nil
}

// startWorker is called with mu held.
func (s *session) startWorker() {
	if !s.working && s.hasWork() {
		s.working = true
		go s.work(true)
	}
}

// hasWork reports whether something can begin. Requests wait while the device has much to read, which bounds their
// answers. Marks that hold one up stop waiting for company, and pass the crowd if a user waits. The caller holds mu.
func (s *session) hasWork() bool {
	switch {
	case s.in.empty() && !s.hasRetry() || !s.out.hasRoom():
		return false
	case s.marks.empty() || !s.hasRetry() && s.in.waiting[0].passesMarks() && !s.marks.full():
		return true
	}
	if s.in.isAwaited() {
		s.gateway.cluster.crowd.marks.MoveUp(&s.inCrowd.marks)
	}
	s.gateway.cluster.hurry()
	return false
}

func (s *session) messageWaits() context.Context {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.in.messageWaits()
}

// work does one request after the other, until none can be done now. The worker is a role and no goroutine: the reader
// begins appends and marks itself, and the end of an append continues the work. Neither may wait.
func (s *session) work(mayWait bool) {
	for r, due, ok := s.takeWork(mayWait); ok; r, due, ok = s.takeWork(mayWait) {
		s.postponement.arrived = r.arrived
		switch {
		case r.DeviceFrame == nil:
			s.retry(due)
		case s.user == "" || r.joinsAct():
			if a := s.newAct(r); !a.isSync() {
				a.do()
			} else if waits := s.gateway.cluster.crowd.sync(a); waits {
				return
			}
		case r.fault() != nil:
			s.refuse(r)
		case r.GetSearch() != nil:
			go s.search(r.DeviceFrame)
		case r.GetReport() != nil:
			s.report(r)
		case r.raisesMarks():
			s.ack(r)
		case r.GetAppend() != nil:
			if inFlight := s.append(r); inFlight {
				return
			}
		case r.unanswered:
			if !s.passSignal(r.GetSignal()) { // an open may have been before it
				s.callSignal(r.DeviceFrame)
			}
		default:
			answer := s.answer(s.callContext(), r.DeviceFrame)
			s.mu.Lock()
			s.answerAfterMarks(answer)
			s.mu.Unlock()
		}
	}
}

// takeWork returns the retries that are due, or else a request. What may wait goes to another goroutine if need be.
func (s *session) takeWork(mayWait bool) (next request, due retries, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.working = s.hasWork(); !s.working {
		return next, due, false
	}
	if !mayWait && (s.hasRetry() || !s.in.waiting[0].isBatched()) {
		go s.work(true)
		return next, due, false
	}
	if !s.hasRetry() {
		return s.in.take(), due, true
	}
	due = s.retries
	s.retries.access = false
	s.retries.watches = false
	s.retries.screens = false
	return next, due, true
}

// callContext returns the context of the session's calls.
func (s *session) callContext() context.Context {
	return context.WithValue(withToken(s.gateway.ctx, s.credentials.currentToken()), sessionKey{}, s)
}

// answer does a request by itself. ctx comes from callContext.
func (s *session) answer(ctx context.Context, r *pb.DeviceFrame) *frame {
	answer := &pb.GatewayFrame{Id: r.GetId(), Content: &pb.GatewayFrame_Done{Done: &pb.Done{}}}
	call, isCall := relay.CallOf(r, answer)
	if !isCall {
		return s.gateway.answerFrame(answer, s.do(r, answer))
	}
	options := multiplex.Options{Reply: call.Reply, Undecoded: s.speaksProtobuf() && !s.protocol.changesCounts(r)}
	s.noteGreeting(r)
	if s.beginCall(r) {
		options.Undecoded = false
		defer s.endWrite(answer)
	}
	pullsInbox := s.pullsInbox(r)
	options.Undecoded = options.Undecoded && !pullsInbox && !r.GetAcceptHash()
	ctx = multiplex.WithOptions(relay.Accepted(ctx, r), options)
	err := s.gateway.cluster.Invoke(ctx, call.Method, call.Request, call.Reply)
	s.protocol.clearCountsAtEnd(answer)
	if pullsInbox && err == nil {
		s.supplyPulled(answer.GetSync())
	}
	if page := answer.GetListParticipants(); page != nil && r.GetAcceptHash() && err == nil {
		answer.ParticipantsHash = audiencehash.Of(page)
		page.Participants = nil
	}
	return s.gateway.answerFrame(answer, err)
}

// answerFrame returns the frame of an answer. An error takes the place of its content.
func (g *Gateway) answerFrame(answer *pb.GatewayFrame, err error) *frame {
	if err != nil {
		answer.Content = &pb.GatewayFrame_Problem{Problem: g.door.Problem(err)}
	}
	return newFrame(answer)
}

// speaksProtobuf reports whether the device can get the bytes of a node's answer as they are.
func (s *session) speaksProtobuf() bool {
	c, isSocket := s.link.(*socket)
	return isSocket && !c.encoding.isText()
}

// do does a request that is no call of the API, and fills in the answer unless it is "done".
func (s *session) do(r *pb.DeviceFrame, answer *pb.GatewayFrame) error {
	switch asked := r.GetRequest().(type) {
	case *pb.DeviceFrame_Ping:
		pong := &pb.Pong{ClusterAvailable: s.gateway.cluster.available.Load(), ClockMillis: time.Now().UnixMilli()}
		answer.Content = &pb.GatewayFrame_Pong{Pong: pong}
		return nil
	case *pb.DeviceFrame_Renew:
		welcome, err := s.renew(asked.Renew)
		answer.Content = &pb.GatewayFrame_Welcome{Welcome: welcome}
		return err
	case *pb.DeviceFrame_Subscribe:
		return s.subscribeAll(asked.Subscribe.GetTimelines())
	case *pb.DeviceFrame_Unsubscribe:
		s.choseBroadcast = s.choseBroadcast || asked.Unsubscribe == broadcastTimeline
		s.unsubscribe(tidemark.TimelineID(asked.Unsubscribe))
		return nil
	case *pb.DeviceFrame_Watch:
		return s.watch(asked.Watch)
	case *pb.DeviceFrame_Checkpoint:
		return errCheckpoint
	case nil:
		if s.protocol == version2 && len(r.ProtoReflect().GetUnknown()) == 0 {
			return nil // it has only waited for the marks
		}
	}
	return tidemark.Invalid("frame", "has no request that this gateway knows, or a second hello")
}
