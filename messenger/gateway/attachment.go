package gateway

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/internal/overload/ratelog"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// attachHeartbeat is what sessions.proto asks for, with time to spare.
	attachHeartbeat = time.Second
	// gatherTime lets changes come together in one request. maxChanges keeps a request below 3 MiB.
	gatherTime = 10 * time.Millisecond
	maxChanges = 2048
	// busyGatherTime takes its place after a request with busyChanges.
	busyGatherTime, busyChanges = 40 * time.Millisecond, 8
	// maxSignalBytes bounds the signals that wait for a request. Further ones are lost.
	maxSignalBytes = 256 << 10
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
	// watches are for receipts and presence, and follows for signals.
	watches, follows *interests
	// heard says that the leader of the present stream has sent its first response.
	heard atomic.Bool
	// breaks counts the streams that have followed an earlier one.
	breaks atomic.Uint64

	// Gateway.mu guards these. next is what has changed since the last request, or nil while there is no stream.
	next *pb.AttachRequest
	// signalBytes is the size of the signals in next.
	signalBytes int
	// leaderZero is when the leader's clock read zero, or a little later, as a time since Gateway.began.
	leaderZero time.Duration
	// heardAt is when the last response came, and deafSince when the last one of an earlier stream did.
	heardAt, deafSince time.Time
}

func newAttachment(g *Gateway) *attachment {
	a := &attachment{Gateway: g, instance: rand.Uint64(), wake: make(chan struct{}, 1), deafSince: g.began}
	a.watches = newInterests(a.notify)
	a.follows = newInterests(a.notify)
	return a
}

// tell lets change add to the next request. Without a stream it does nothing: the next one begins with the whole
// state. The caller holds mu.
func (a *attachment) tell(change func(*pb.AttachRequest)) {
	if a.next == nil {
		return
	}
	change(a.next)
	a.notify()
}

func (a *attachment) notify() {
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

// tellSignal forwards a signal that a session may send. It reaches even this gateway's followers by way of the leader,
// who says which removals precede it.
func (a *attachment) tellSignal(from *session, signal *pb.SignalRequest) {
	passed := &pb.PassedSignal{Signal: &pb.SignalRequest{ // without unknown fields, for which the leader ends a stream
		Timelines: signal.GetTimelines(), Sender: signal.GetSender(), Type: signal.GetType(),
		Payload: signal.GetPayload(),
	}}
	if a.follows.count(signal.GetTimelines()[0]) > 1 {
		passed.Session = from.id
	}
	size := proto.Size(passed)
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.heard.Load() && len(signal.GetPayload()) <= tidemark.MaxSignalBytes && a.signalBytes+size <= maxSignalBytes {
		a.signalBytes += size
		a.tell(func(r *pb.AttachRequest) { r.Signals = append(r.Signals, passed) })
	}
}

// Speak implements client.Gateway.
func (a *attachment) Speak(ctx context.Context, send func(*pb.AttachRequest) error) {
	a.mu.Lock()
	a.next = &pb.AttachRequest{Gateway: a.options.Name, MaxDevices: uint32(a.options.MaxDevices), Instance: a.instance}
	a.next.KeepsPrivacy = true
	a.next.ListsFollows = true
	if a.options.restrictsStreaming() {
		a.next.RestrictStreaming = true
		a.next.UncheckedUsers = a.options.UncheckedUsers
	}
	a.watches.restart(true, a.deafSince)
	a.follows.restart(true, a.deafSince)
	for _, sessions := range a.users {
		for _, s := range sessions {
			a.tellSession(s, false)
		}
	}
	a.mu.Unlock()
	a.metrics.attached.Set(1)
	for beats := time.Tick(attachHeartbeat); ; {
		request := a.takeRequest()
		if send(request) != nil {
			return
		}
		select {
		case <-a.wake:
		case <-beats:
		case <-ctx.Done():
			return
		}
		if len(request.GetSignals())+len(request.GetWatches()) >= busyChanges {
			time.Sleep(busyGatherTime)
		} else {
			time.Sleep(gatherTime)
		}
	}
}

func (a *attachment) takeRequest() *pb.AttachRequest {
	a.mu.Lock()
	defer a.mu.Unlock()
	request := a.next
	a.next = &pb.AttachRequest{}
	a.signalBytes = 0
	zero := a.began.Add(a.leaderZero)
	request.Watches = a.watches.take(maxChanges, zero)
	request.Follows = a.follows.take(maxChanges, zero)
	if len(request.Sessions) > maxChanges || len(request.Answers) > 1 {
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
	a.heard.Store(false)
	a.watches.restart(false, time.Time{})
	a.follows.restart(false, time.Time{})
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
		response.Returned = nil
		response.Receipts = nil
		response.PrivateReceipts = nil
	}
	a.mu.Lock()
	if first && !a.heardAt.IsZero() {
		a.deafSince = a.heardAt
		a.breaks.Add(1)
	}
	// A session must never seem younger than it is, even if the leader's clock is slower: it would miss notices.
	a.leaderZero += time.Since(a.heardAt) / clockTolerance
	a.heardAt = time.Now()
	if first || zero < a.leaderZero { // the response with the least delay is the best one
		a.leaderZero = zero
	}
	for _, presence := range response.GetPresence() {
		a.passPresence(presence, response.GetBlocks())
	}
	for _, receipt := range response.GetReceipts() {
		a.passReceipt(receipt)
	}
	for _, private := range response.GetPrivateReceipts() {
		a.passPrivate(private)
	}
	a.mu.Unlock()
	a.passNotices(response, first)
	if first { // the notices have just put all permits in doubt
		a.heard.Store(true)
	}
	for _, blocks := range response.GetBlocks() {
		a.takeBlocks(blocks)
	}
	for _, signal := range response.GetSignals() {
		a.deliverSignal(signal, 0)
	}
	for _, passed := range response.GetReturned() {
		a.deliverSignal(passed.GetSignal(), passed.GetSession())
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
