package client

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"tidemark/internal/api/requests"
	"tidemark/internal/overload"
	pb "tidemark/rpc/tidemarkv1"
)

// The SDKs for Java, Python and Node have the same rules and numbers. sdk/README.md has the reasons.
const (
	firstWindow = 32
	// growth is what a turn adds to the window, besides 2/window. A refusal takes 1 away.
	growth = 0.125
	// A call is urgent after mostRefusals, or if it has less time left than pausesNeeded times the pause.
	mostRefusals, pausesNeeded = 6, 8
	// alone is the share of an urgent call. No window is as large.
	alone = 1 << 30
	// calm is the time after a refusal from which new calls do not join a line in which nobody waits.
	calm = 10 * time.Second
	// longestTurn is how long an attempt counts in the window, so that slow calls hold up no others.
	longestTurn = time.Second
	// turnsNeeded is the time that a call must have left after a wait, as a multiple of the last turn.
	turnsNeeded = 3
)

var errTurnTooLate = fmt.Errorf("too little time is left after the wait for earlier calls: %w",
	context.DeadlineExceeded)

// lines orders the calls of a client that nodes refuse as overloaded. A healthy client has no line, and takes no lock.
type lines struct {
	tickets atomic.Uint64
	// open is the length of byKey.
	open atomic.Int64

	// mu also guards the lines and their places.
	mu    sync.Mutex
	byKey map[lineKey]*line
}

// lineKey names the calls that a refusal concerns.
type lineKey struct {
	token string
	// The line of one sender in one conversation has no class.
	class                    overload.Class
	method, timeline, sender string
}

// line sends its calls oldest first, and at most a window of them at a time. It exists from the second refusal of a
// call until it has no members.
type line struct {
	key     lineKey
	members int
	// waiting is sorted by ticket. An urgent call is there also while it pauses, so that nobody passes it.
	waiting []*place
	// sent is the sum of the members' shares.
	sent     int64
	window   float64
	lastTurn time.Duration
	refusal  error
	refused  time.Time
}

// place is the state of one call in the lines.
type place struct {
	ticket   uint64
	refusals int
	urgent   bool
	// line is nil unless the call is a member.
	line *line
	// ready is not nil while the call waits for its turn, and is closed when that begins.
	ready chan struct{}
	// share is how much of the window the call's turn takes, which began at since. It is 0 without a turn.
	share   int64
	since   time.Time
	expires *time.Timer
}

// lineKeys returns the keys of the call's class and of its conversation. It reports false for a call that never waits:
// one of an operator, or one of a gateway, which gives its users turns itself.
func (r *retrier) lineKeys(ctx context.Context) (class, conversation lineKey, ok bool) {
	token, _ := ctx.Value(callerBearer{}).(string)
	class = lineKey{token: token, class: requests.ClassByMethod[r.call.name]}
	if r.call.name == "Search" { // it goes to other servers
		class = lineKey{token: token, class: overload.History, method: r.call.name}
	}
	request := r.call.request
	if batch, ok := request.(*pb.AppendBatchRequest); ok && len(batch.GetItems()) > 0 {
		request = batch.GetItems()[0]
	}
	conversation = lineKey{token: token, method: r.call.name}
	if named, ok := request.(interface{ GetTimeline() string }); ok {
		conversation.timeline = named.GetTimeline()
	}
	if named, ok := request.(interface{ GetSender() string }); ok {
		conversation.sender = named.GetSender()
	} else if named, ok := request.(interface{ GetUser() string }); ok {
		conversation.sender = named.GetUser()
	}
	ofGateway := r.call.forwarded && token == ""
	return class, conversation, class.class != overload.Cluster && r.call.node == nil && !ofGateway
}

// awaitTurn returns nil when the next attempt may begin, or the error of a call that must end. leaveLine must follow.
func (r *retrier) awaitTurn(ctx context.Context) error {
	all := &r.c.lines
	if r.call.ticket == 0 {
		r.call.ticket = all.tickets.Add(1)
	}
	if all.open.Load() == 0 {
		return r.ended(ctx)
	}
	ready, refusal := r.enterLine(ctx)
	if ready == nil {
		return r.ended(ctx)
	}
	r.last = cmp.Or(r.last, refusal)
	select {
	case <-ready:
	case <-ctx.Done():
	case <-r.c.ctx.Done():
	}
	if err := r.ended(ctx); err != nil {
		r.dropTurn()
		return err
	}
	all.mu.Lock()
	needed := turnsNeeded * r.place.line.lastTurn
	all.mu.Unlock()
	// In a line that is longer than the deadlines, every attempt would otherwise time out, with an unknown outcome.
	if deadline, ok := ctx.Deadline(); ok && time.Until(deadline) < needed {
		r.dropTurn()
		return r.endedBy(errTurnTooLate)
	}
	return nil
}

// enterLine puts the call into its line, if there is one. ready is nil if the call need not wait.
func (r *retrier) enterLine(ctx context.Context) (ready <-chan struct{}, refusal error) {
	class, conversation, ok := r.lineKeys(ctx)
	if !ok {
		return nil, nil
	}
	all := &r.c.lines
	all.mu.Lock()
	defer all.mu.Unlock()
	p := r.placeInLine()
	if p.line == nil {
		l := cmp.Or(all.byKey[conversation], all.byKey[class])
		if l == nil || (len(l.waiting) == 0 && time.Since(l.refused) > calm) {
			return nil, nil
		}
		all.move(p, l)
	}
	turn := make(chan struct{})
	p.ready = turn
	all.queue(p)
	if p.ready == nil {
		return nil, nil
	}
	return turn, p.line.refusal
}

func (r *retrier) placeInLine() *place {
	if r.place == nil {
		r.place = &place{ticket: r.call.ticket}
	}
	return r.place
}

// keepPlace follows a failed attempt. A refused call keeps its turn while it pauses, so that no other call is sent in
// its place.
func (r *retrier) keepPlace(ctx context.Context, f *failure) {
	key, conversation, ok := r.lineKeys(ctx)
	if !ok || !f.isOverload() {
		r.leaveLine()
		return
	}
	all := &r.c.lines
	all.mu.Lock()
	defer all.mu.Unlock()
	p := r.placeInLine()
	if f.ofConversation {
		key = conversation
	}
	if p.line != nil && p.line.key != key {
		all.move(p, nil)
	}
	r.wait.reset() // the window bounds the retries
	if p.share > 0 {
		p.line.window = max(p.line.window-1, 1)
	}
	if p.refusals++; p.refusals == 1 && p.line == nil {
		return
	}
	if p.line == nil {
		all.move(p, cmp.Or(all.byKey[key], &line{key: key, window: firstWindow}))
	}
	p.line.refusal, p.line.refused = f.err, time.Now()
	deadline, ok := ctx.Deadline()
	short := ok && p.refusals > 1 && time.Until(deadline) < pausesNeeded*min(f.retryAfter, maxRetryAfter)
	if p.urgent = p.urgent || short || p.refusals >= mostRefusals; p.urgent {
		all.queue(p)
	}
}

// dropTurn ends the turn of a call that does not use it.
func (r *retrier) dropTurn() {
	if p := r.place; p != nil {
		r.c.lines.mu.Lock()
		defer r.c.lines.mu.Unlock()
		p.endTurn()
	}
}

func (r *retrier) leaveLine() {
	if p := r.place; p != nil {
		r.c.lines.mu.Lock()
		defer r.c.lines.mu.Unlock()
		r.c.lines.move(p, nil)
	}
}

// move takes the call out of its line, and makes it a member of another one, which may be nil.
func (all *lines) move(p *place, to *line) {
	if l := p.line; l != nil {
		if p.endTurn() {
			l.grow()
			l.lastTurn = time.Since(p.since)
		}
		if at, found := l.find(p); found {
			l.waiting = slices.Delete(l.waiting, at, at+1)
		}
		if l.members--; l.members == 0 {
			delete(all.byKey, l.key)
		}
		all.serve(l)
	}
	if p.line, p.ready = to, nil; to != nil {
		to.members++
		all.byKey[to.key] = to
	}
	all.open.Store(int64(len(all.byKey)))
}

// endTurn reports whether the call had a turn.
func (p *place) endTurn() bool {
	if p.share == 0 {
		return false
	}
	p.expires.Stop()
	p.line.sent -= p.share
	p.share = 0
	return true
}

// grow widens a window that is too small for the calls.
func (l *line) grow() {
	if len(l.waiting) > 0 {
		l.window += growth + 2/l.window
	}
}

func (l *line) find(p *place) (at int, found bool) {
	return slices.BinarySearchFunc(l.waiting, p, func(a, b *place) int { return cmp.Compare(a.ticket, b.ticket) })
}

// queue has a member wait.
func (all *lines) queue(p *place) {
	p.endTurn()
	if at, found := p.line.find(p); !found {
		p.line.waiting = slices.Insert(p.line.waiting, at, p)
	}
	all.serve(p.line)
}

// serve gives turns to the oldest calls.
func (all *lines) serve(l *line) {
	now := time.Now()
	for len(l.waiting) > 0 && l.waiting[0].ready != nil && float64(l.sent+1) <= l.window {
		p := l.waiting[0]
		l.waiting = l.waiting[1:]
		close(p.ready)
		if p.ready, p.share, p.since = nil, 1, now; p.urgent {
			p.share = alone
		}
		l.sent += p.share
		p.expires = time.AfterFunc(longestTurn, func() {
			all.mu.Lock()
			defer all.mu.Unlock()
			if p.since.Equal(now) && p.endTurn() {
				l.grow()
				all.serve(l)
			}
		})
	}
}
