package gateway

import (
	"context"
	"slices"
	"time"

	"tidemark"
	"tidemark/internal/overload/ratelog"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// attachHeartbeat is what sessions.proto asks for, with time to spare.
	attachHeartbeat = time.Second
	// gatherTime lets changes come together in one request. maxChanges keeps a request below 2 MiB.
	gatherTime = 10 * time.Millisecond
	maxChanges = 2048
	// maxAnswers bounds those that wait. The leader waits for none that is behind more.
	maxAnswers = 32
	// The rates of two clocks differ by less than one part in clockTolerance.
	clockTolerance = 1000
)

// attachment is the gateway's line to the others, by way of the leader's switchboard. It implements client.Gateway.
type attachment struct {
	*Gateway
	instance uint64
	wake     chan struct{}
	lines    ratelog.Lines[struct{}]

	// Gateway.mu guards these. next is what has changed since the last request, or nil while there is no stream.
	next *pb.AttachRequest
	// watches belongs to next. However fast devices change theirs, it has one change for a timeline.
	watches map[string]watchChange
	// leaderZero is when the leader's clock read zero, or a little later, as a time since Gateway.began.
	leaderZero time.Duration
	// heardAt is when the last response came.
	heardAt time.Time
}

// watchChange says whether a watch has ended, and whether the leader knows of it from before.
type watchChange struct{ ended, known bool }

// tell lets change add to the next request. Without a stream it does nothing: the next one begins with the whole
// state. The caller holds mu.
func (a *attachment) tell(change func(*pb.AttachRequest)) {
	if a.next == nil {
		return
	}
	change(a.next)
	select {
	case a.wake <- struct{}{}:
	default:
	}
}

// tellSession is called with mu held, whenever Gateway.users changes.
func (a *attachment) tellSession(s *session, ended bool) {
	a.tell(func(r *pb.AttachRequest) {
		r.Sessions = append(r.Sessions, &pb.SessionChange{
			Id: s.id, User: s.user, Device: s.device, Ended: ended, Unnamed: s.unnamed,
			BeganMicros: (s.began - a.leaderZero).Microseconds(),
		})
	})
}

// tellWatch is called with mu held, whenever Gateway.watched changes.
func (a *attachment) tellWatch(timeline string, ended bool) {
	a.tell(func(*pb.AttachRequest) {
		change, pending := a.watches[timeline]
		if !pending {
			change.known = ended
		}
		if change.ended = ended; ended && !change.known {
			delete(a.watches, timeline)
		} else {
			a.watches[timeline] = change
		}
	})
}

// Speak implements client.Gateway.
func (a *attachment) Speak(ctx context.Context, send func(*pb.AttachRequest) error) {
	a.mu.Lock()
	a.next = &pb.AttachRequest{Gateway: a.options.Name, MaxDevices: uint32(a.options.MaxDevices), Instance: a.instance}
	a.watches = map[string]watchChange{}
	for _, sessions := range a.users {
		for _, s := range sessions {
			a.tellSession(s, false)
		}
	}
	for timeline := range a.watched {
		a.tellWatch(timeline, false)
	}
	a.mu.Unlock()
	a.metrics.attached.Set(1)
	for beats := time.Tick(attachHeartbeat); send(a.takeRequest()) == nil; time.Sleep(gatherTime) {
		select {
		case <-a.wake:
		case <-beats:
		case <-ctx.Done():
			return
		}
	}
}

func (a *attachment) takeRequest() *pb.AttachRequest {
	a.mu.Lock()
	defer a.mu.Unlock()
	request := a.next
	a.next = &pb.AttachRequest{}
	for timeline, change := range a.watches {
		if len(request.Watches) == maxChanges {
			break
		}
		request.Watches = append(request.Watches, &pb.WatchChange{Timeline: timeline, Ended: change.ended})
		delete(a.watches, timeline)
	}
	if len(request.Sessions) > maxChanges || len(request.Answers) > 1 || len(a.watches) > 0 {
		a.tell(func(rest *pb.AttachRequest) {
			request.Sessions, rest.Sessions = splitAt(request.Sessions, maxChanges)
			request.Answers, rest.Answers = splitAt(request.Answers, 1)
		})
	}
	return request
}

func splitAt[T any](all []T, n int) (first, rest []T) {
	n = min(n, len(all))
	return all[:n:n], all[n:]
}

// Detached implements client.Gateway.
func (a *attachment) Detached(why error) {
	a.mu.Lock()
	wasAttached := a.next != nil
	a.next = nil
	a.mu.Unlock()
	a.metrics.attached.Set(0)
	if wasAttached || a.ctx.Err() != nil {
		return
	}
	if omitted, due := a.lines.Due(struct{}{}); due {
		a.options.Logger.Warn("cannot attach to the leader; signals, receipts and presence do not work meanwhile",
			"error", why, "omitted", omitted)
	}
}

// Hear implements client.Gateway.
func (a *attachment) Hear(response *pb.AttachResponse, first bool) {
	zero := time.Since(a.began) - time.Duration(response.GetClockMicros())*time.Microsecond
	if !a.awaitRemovals(tidemark.SeqID(response.GetRemovalsSeqId())) {
		response.Signals = nil
		response.Receipts = nil
	}
	a.mu.Lock()
	// A session must never seem younger than it is, even if the leader's clock is slower: it would miss notices.
	a.leaderZero += time.Since(a.heardAt) / clockTolerance
	a.heardAt = time.Now()
	if first || zero < a.leaderZero { // the response with the least delay is the best one
		a.leaderZero = zero
	}
	for _, presence := range response.GetPresence() {
		a.passPresence(presence)
	}
	for _, receipt := range response.GetReceipts() {
		a.passReceipt(receipt)
	}
	a.mu.Unlock()
	a.passNotices(response, first)
	for _, signal := range response.GetSignals() {
		for _, timeline := range signal.GetTimelines() {
			a.hub.signal(tidemark.TimelineID(timeline), signal)
		}
	}
	for _, eviction := range response.GetEvictions() {
		a.evict(eviction)
	}
	for _, question := range response.GetQuestions() {
		answer := a.listSessions(question)
		a.mu.Lock()
		a.tell(func(r *pb.AttachRequest) { r.Answers, _ = splitAt(append(r.Answers, answer), maxAnswers) })
		a.mu.Unlock()
	}
}

func (g *Gateway) evict(eviction *pb.Eviction) {
	bye := tooManyDevices
	if eviction.GetReplaced() {
		bye = replaced
	} else if eviction.GetByOperator() {
		bye = closedByOperator()
	}
	for _, s := range g.sessionsOf(eviction.GetUser()) {
		if s.id == eviction.GetId() {
			s.close(bye)
		}
	}
}

func (g *Gateway) sessionsOf(user string) []*session {
	g.mu.Lock()
	defer g.mu.Unlock()
	return slices.Clone(g.users[user])
}
