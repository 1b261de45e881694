package gateway

import (
	"slices"

	"tidemark"
	"tidemark/internal/api/relay"
	pb "tidemark/rpc/tidemarkv1"
)

// maxActRequests leaves half of one read to the permits. The further requests of a frame are the next act.
const maxActRequests = 16

// joinsAct reports whether a request writes nothing to the cluster, so it can share a read with its neighbours.
func (r request) joinsAct() bool {
	switch asked := r.GetRequest().(type) {
	case *pb.DeviceFrame_Read:
		return asked.Read.GetAck() == nil && !r.GetAcceptWithheld()
	case *pb.DeviceFrame_Sync:
		return len(asked.Sync.GetAcks()) == 0 && !r.GetAcceptWithheld()
	case *pb.DeviceFrame_Verify, *pb.DeviceFrame_ListCursors, *pb.DeviceFrame_ListParticipants,
		*pb.DeviceFrame_ListDialogs, *pb.DeviceFrame_SyncDialogs, *pb.DeviceFrame_CountTags,
		*pb.DeviceFrame_ListThreads, *pb.DeviceFrame_ListBlocks,
		*pb.DeviceFrame_Open, *pb.DeviceFrame_Subscribe, *pb.DeviceFrame_Unsubscribe, *pb.DeviceFrame_Ping:
		return true
	}
	return false
}

// act is the requests of one frame that share one read at one node, such as those that start an app or open a
// conversation. All questions go to the node first. The requests then take effect in order, and are answered together.
type act struct {
	session *session
	steps   []step
	calls   []readCall
	// timelines need permits.
	timelines []tidemark.TimelineID
	// greets says that the first step must be a hello.
	greets bool
}

// step is one request of an act.
type step struct {
	request
	answer *pb.GatewayFrame
	// call is its index in act.calls, or -1.
	call int
	// opening is that of an open, or nil.
	opening *opening
}

func (st step) subscribes() bool { return st.GetOpen() != nil || st.GetSubscribe() != nil }

// newAct takes the requests that go with a first one. Only the worker calls it.
func (s *session) newAct(first request) *act {
	a := &act{session: s, greets: s.user == ""}
	a.steps = []step{{request: first}}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, r := range s.in.takeJoined(maxActRequests-1, request.joinsAct) {
		a.steps = append(a.steps, step{request: r})
	}
	return a
}

func (a *act) do() {
	s, first := a.session, &a.steps[0]
	defer func() {
		for _, st := range a.steps {
			s.gateway.endOpening(st.opening, s)
		}
	}()
	switch {
	case a.greets:
		if err := a.greet(first.GetHello()); err != nil {
			s.close(s.gateway.goodbyeOf(err))
		}
		return
	case len(a.steps) == 1 && first.GetOpen() == nil && !first.showsHistory:
		s.send(s.answer(s.callContext(), first.DeviceFrame))
	default:
		a.read(s.user)
		s.cork(true)
		a.finish(a.steps)
		s.cork(false)
	}
	s.permits.dropUsed()
}

// greet signs the session in. The node checks the token with each read, and a refused hello shows none of them.
func (a *act) greet(hello *pb.Hello) error {
	s, g, first := a.session, a.session.gateway, &a.steps[0]
	if err := s.takeHello(hello); err != nil {
		return err
	}
	before := g.heard()
	a.read(hello.GetUser())
	who := &pb.WhoAmIResponse{Principal: hello.GetUser()}
	if first.call >= 0 {
		if err := a.calls[first.call].err; err != nil {
			return err
		}
		who = a.calls[first.call].Reply.(*pb.WhoAmIResponse)
	}
	if err := checkHolder(who, hello.GetUser()); err != nil {
		return err
	}
	s.cork(true)
	defer s.cork(false)
	welcome, err := s.enter(who, hello.GetDevice(), hello.GetAppVersion(), before.access)
	if err != nil {
		return err
	}
	a.makeUpFor(before)
	first.answer.Content = &pb.GatewayFrame_Welcome{Welcome: welcome}
	s.mu.Lock()
	s.out.addFirst(newFrame(first.answer))
	s.mu.Unlock()
	if err := s.subscribeAll(hello.GetSubscribe()); err != nil {
		return err
	}
	a.finish(a.steps[1:])
	defer s.permits.dropUsed()
	return s.subscribeToBroadcast()
}

// heard counts the changes that a gateway has passed to its sessions.
type heard struct{ access, removals, allDialogs uint64 }

func (g *Gateway) heard() heard {
	return heard{g.accessChanges.Load(), g.removals.Load(), g.allDialogs.Load()}
}

// makeUpFor acts on the changes during the read of a hello, which could not find a session without a user. The leader
// makes up for the notices that name the user.
func (a *act) makeUpFor(before heard) {
	s, g := a.session, a.session.gateway
	now := g.heard()
	if now.removals != before.removals {
		s.removals.Add(1)
	}
	if access := now.access != before.access; len(a.steps) > 1 && (access || now.allDialogs != before.allDialogs) {
		g.named.add([]*session{s}, access)
	}
}

// read asks the node all that the steps need.
func (a *act) read(user string) {
	for i := range a.steps {
		st := &a.steps[i]
		st.answer = &pb.GatewayFrame{Id: st.GetId()}
		st.call = -1
		if call, needed := a.prepare(st); needed {
			st.call = len(a.calls)
			a.calls = append(a.calls, call)
		}
	}
	a.calls = a.session.readWithPermits(user, a.calls, a.timelines)
}

// prepare notes the permits that a step needs, and returns its call if it has one.
func (a *act) prepare(st *step) (_ readCall, needed bool) {
	s := a.session
	switch hello := st.GetHello(); {
	case hello != nil:
		a.needPermit(broadcastTimeline)
		a.needPermits(hello.GetSubscribe())
		if len(a.steps) == 1 && len(hello.GetSubscribe()) == 0 && hello.GetUser() != "" {
			// Devices of protocol version 1 name these in their next request.
			inbox := tidemark.InboxPrefix + hello.GetUser()
			a.needPermit(inbox)
			a.needPermit(inbox + "/" + hello.GetDevice())
		}
		return readCall{Call: relay.Call{
			Method: pb.AccessService_WhoAmI_FullMethodName, Request: &pb.WhoAmIRequest{}, Reply: &pb.WhoAmIResponse{},
		}}, s.gateway.cluster.secure
	case st.GetOpen() != nil:
		timeline := st.GetOpen().GetFollow().GetTimeline()
		a.needPermit(timeline)
		st.opening = s.gateway.beginOpening(timeline)
		return readCall{Call: marksCall(timeline, s.gateway.audiences.threshold())}, true
	}
	a.needPermits(st.GetSubscribe().GetTimelines())
	s.beginCall(st.DeviceFrame)
	call, isCall := relay.CallOf(st.DeviceFrame, st.answer)
	undecoded := s.speaksProtobuf() && !st.showsHistory && !s.protocol.changesCounts(st.DeviceFrame)
	return readCall{Call: call, undecoded: undecoded}, isCall
}

func (a *act) needPermits(follows []*pb.Follow) {
	for _, follow := range follows {
		a.needPermit(follow.GetTimeline())
	}
}

func (a *act) needPermit(timeline string) {
	if id := tidemark.TimelineID(timeline); len(a.timelines) < maxSessionChecks && id.Validate("timeline") == nil {
		a.timelines = append(a.timelines, id)
	}
}

// finish has steps take effect, and answers them.
func (a *act) finish(steps []step) {
	s := a.session
	if slices.ContainsFunc(steps, step.subscribes) { // also if it is not done: a join would not end a kept refusal
		defer func() { s.permits.used = true }()
	}
	for i := range steps {
		st := &steps[i]
		if st.call < 0 {
			s.send(s.answer(s.callContext(), st.DeviceFrame))
			continue
		}
		err := a.calls[st.call].err
		if st.GetOpen() != nil {
			err = s.open(st.GetOpen(), st.opening, &a.calls[st.call], st.answer)
		}
		page := st.answer.GetSyncDialogs()
		stops := st.showsHistory && (err != nil || !isHistory(page.GetHistory(), st.history))
		if st.showsHistory && !stops {
			s.addScreenDialog(st.GetSyncDialogs(), page, steps[i+1:])
		}
		s.protocol.clearCountsAtEnd(st.answer)
		s.send(s.gateway.answerFrame(st.answer, err))
		if stops {
			a.skip(steps[i+1:])
			return
		}
	}
}

func isHistory(present *pb.History, bound tidemark.History) bool {
	return bound.IsZero() || present.GetClusterId() == bound.Cluster.String() && present.GetEpoch() == bound.Epoch
}

// skip refuses steps, and the rest of their frame.
func (a *act) skip(steps []step) {
	s, why := a.session, notAttempted("the sync_dialogs before it has failed, or shows another history")
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, r := range s.in.takeJoined(maxRequestsV2, func(request) bool { return true }) {
		steps = append(steps, step{request: r})
	}
	for _, st := range steps {
		if !st.unanswered {
			s.enqueue(s.gateway.answerFrame(&pb.GatewayFrame{Id: st.GetId()}, why))
		}
	}
}
