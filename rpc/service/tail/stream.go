package tail

import (
	"context"
	"errors"
	"io"
	"math"
	"slices"
	"sync"
	"time"

	"tidemark"
	"tidemark/internal/auth/access"
	"tidemark/rpc/service/internal/check"
)

const (
	// pageMessages and pageBytes bound one turn of one subscription, so one with much to
	// catch up does not hold up the others.
	pageMessages = 100
	pageBytes    = 64 << 10
	// ResponseBytes and ResponseEvents bound one response, and so what is held for a client
	// that does not read.
	ResponseBytes  = 256 << 10
	ResponseEvents = 1024
	// maxNotes bounds the answers to requests that wait to be sent. At the bound the stream is
	// not read further.
	maxNotes = 4 * tidemark.MaxTailRequestItems
)

// tailStream runs one Tail. One goroutine receives and keeps the subscriptions; the caller's own
// sends. It takes the subscriptions that may have something to send in turn, and gets each one's
// next page from the recent commits or the store, at its own position. Therefore a slow client costs
// one response and, for each subscription, the note that it has to be looked at.
type tailStream struct {
	server *Server
	client TailClient
	ctx    context.Context
	// wake makes the sender look again, and room the receiver.
	wake, room chan struct{}
	// received gets the end of what the client sends: nil, or why nothing comes.
	received chan error
	// seen is the applied index of the newest page. It belongs to the sender.
	seen uint64
	// trailSent is an applied index up to which the client has the trails. It belongs to the sender.
	trailSent uint64
	// permissions are those that all subscriptions were last compared with. They belong to the sender.
	permissions *access.Permissions
	parking     parking
	page        livePage
	// woken says that Tails is about to wake the sender, and arrivals is what it has found of one commit so far.
	// Tails.topicsMu guards them.
	woken    bool
	arrivals []arrival

	// mu guards the fields below.
	mu            sync.Mutex
	subscriptions map[uint64]*subscription
	queue         readyQueue
	rounds        [priorities]round
	// trails are the subscriptions that precede all others, or nil: see sendTrailBefore.
	trails [2]*subscription
	// notes are answers to requests.
	notes []TailEvent
	// unpaid are subscriptions that have something to send, and no credit for it.
	unpaid []*subscription
	// ahead are subscriptions whose clients have more than this node, which catchUp looks after.
	ahead []*subscription
	// metered says that the client gives credit, and credit how much is left.
	metered bool
	credit  uint64
	// first is set until the first request was taken.
	first bool
}

// close ends all subscriptions. The receiver may still add some, which it then takes back itself.
func (t *tailStream) close() {
	t.mu.Lock()
	left := t.subscriptions
	t.subscriptions = nil
	t.mu.Unlock()
	for _, s := range left {
		t.server.Tails.leave(s)
	}
}

func (t *tailStream) run() error {
	go t.receive()
	heartbeat := time.NewTicker(t.server.Heartbeat)
	defer heartbeat.Stop()
	// A client that has sent everything still gets what it follows.
	received, recheck := t.received, t.server.Guard.Rechecks()
	for {
		if err := t.reauthorize(); err != nil {
			return err
		}
		response, err := t.gather()
		if err != nil {
			return err
		}
		beat := false
		if response.count == 0 {
			select {
			case <-t.wake:
				continue
			case <-recheck:
				continue
			case <-heartbeat.C:
				beat = true
			case err := <-received:
				if err != nil || !t.following() {
					return err
				}
				received = nil
				continue
			case <-t.ctx.Done():
				return t.ctx.Err()
			}
		}
		if err := t.client.Send(response.TailResponse, t.status(beat)); err != nil {
			return errors.Join(context.Canceled, err)
		}
		if err := t.ctx.Err(); err != nil {
			return err
		}
	}
}

// status is what a response says of the node. A heartbeat shows how far the node is; a position
// never goes back.
func (t *tailStream) status(heartbeat bool) TailStatus {
	applied := t.server.Store.Applied()
	if heartbeat && t.idle() {
		t.seen = max(t.seen, applied.Index)
	}
	status := TailStatus{History: applied.History, AppliedIndex: applied.Index, Staleness: t.server.Node.Staleness()}
	if t.seen > 0 {
		status.Position = tidemark.Position{History: applied.History, Index: t.seen}
	}
	return status
}

// receive takes requests until the client has sent everything, or the stream ends.
func (t *tailStream) receive() {
	defer t.recovered()
	for {
		request, err := t.client.Receive()
		switch {
		case err == io.EOF:
			t.received <- nil
			return
		case err != nil:
			t.received <- check.GoneAway(t.ctx, err)
			return
		}
		if err := t.take(&request); err != nil {
			t.received <- err
			return
		}
	}
}

// recovered is deferred by the receiver. It ends the stream with the error of a panic.
func (t *tailStream) recovered() {
	if t.server.Recovered == nil {
		return
	}
	if fault := recover(); fault != nil {
		t.received <- t.server.Recovered("Tail", fault)
	}
}

// take does what a request asks for. An error ends the stream.
func (t *tailStream) take(request *TailRequest) error {
	if err := check.AtMost("subscribe", len(request.Subscribe), tidemark.MaxTailRequestItems, "items"); err != nil {
		return err
	}
	if err := check.AtMost("unsubscribe", len(request.Unsubscribe), tidemark.MaxTailRequestItems, "items"); err != nil {
		return err
	}
	if !t.waitForRoom() {
		return t.ctx.Err()
	}
	t.addCredit(request.Credit)
	for _, tag := range request.Unsubscribe {
		t.note(t.unsubscribe(tag))
	}
	for i := range request.Subscribe {
		asked := &request.Subscribe[i]
		err := asked.validate()
		if err == nil {
			err = t.server.Guard.Authorize(t.ctx, asked.Reader, asked.Timeline)
			if err != nil && !check.IsFinal(err) {
				return err
			}
		}
		if err == nil {
			err = t.subscribe(asked)
		}
		if err != nil {
			t.note(TailEvent{Tag: asked.Tag, Kind: TailFailed, Err: err})
		}
	}
	if !request.Patient || len(request.Subscribe) > 0 || request.Credit > 0 || t.hasManyNotes() {
		signal(t.wake)
	}
	return nil
}

// hasManyNotes reports whether the answers fill a response.
func (t *tailStream) hasManyNotes() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.notes) >= ResponseEvents
}

// maxCredit is the most that a client can have: more than it can ever use.
const maxCredit = math.MaxUint64 >> 1

func (t *tailStream) addCredit(credit uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.first {
		t.metered, t.first = credit > 0, false
	}
	if t.metered && credit > 0 {
		t.credit += min(credit, maxCredit-t.credit)
		for _, s := range t.unpaid {
			t.queue.push(s)
		}
		t.unpaid = nil
	}
}

// waitForRoom waits until few answers are unsent: a client that only asks and never reads is not
// read either.
func (t *tailStream) waitForRoom() bool {
	for {
		t.mu.Lock()
		full := len(t.notes) > maxNotes
		t.mu.Unlock()
		if !full {
			return true
		}
		select {
		case <-t.room:
		case <-t.ctx.Done():
			return false
		}
	}
}

func (t *tailStream) note(event TailEvent) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.notes = append(t.notes, event)
}

func (t *tailStream) subscribe(asked *TailSubscription) error {
	s := &subscription{
		stream: t, tag: asked.Tag, reader: asked.Reader, priority: asked.Priority, notifyOnly: asked.NotifyOnly,
		position: asked.After, fromNewest: asked.Newest, known: asked.Digests,
	}
	plantedTailSkip(s)
	t.mu.Lock()
	err := t.canSubscribe(s.tag)
	t.mu.Unlock()
	if err != nil {
		return err
	}
	most, tails := t.server.MaxSubscriptions, t.server.Tails
	if !tails.enter(s, asked.Timeline, most) {
		return t.server.Admission.RefuseSubscription(most)
	}
	// Only the receiver adds, so the tag is still free. The stream may have ended.
	t.mu.Lock()
	closed := t.subscriptions == nil
	if !closed {
		t.subscriptions[s.tag] = s
		if at := slices.Index(trails[:], asked.Timeline); at >= 0 && asked.Priority == HighPriority && !t.metered {
			t.trails[at] = s
		}
	}
	t.mu.Unlock()
	if closed {
		tails.leave(s)
		return nil
	}
	t.enqueue(s)
	return nil
}

func (asked *TailSubscription) validate() error {
	if err := asked.Timeline.Validate("timeline"); err != nil {
		return err
	}
	if asked.Err != nil {
		return asked.Err
	}
	if asked.Reader != "" {
		if err := asked.Reader.Validate("reader"); err != nil {
			return err
		}
	}
	if asked.Priority >= priorities {
		return tidemark.Invalid("priority", "is %d; it must be less than %d", asked.Priority, priorities)
	}
	if asked.After == math.MaxUint64 {
		return tidemark.Invalid("after_seq_id", "must be at most %d", uint64(math.MaxUint64-1))
	}
	return check.Digests(asked.Digests, asked.After)
}

// canSubscribe is called with mu held.
func (t *tailStream) canSubscribe(tag uint64) error {
	if t.subscriptions[tag] != nil {
		return tidemark.Invalid("tag", "is %d, which another subscription of the stream has", tag)
	}
	if len(t.subscriptions) >= tidemark.MaxTailSubscriptions {
		return tidemark.Invalid("subscribe", "would be more than %d subscriptions on one stream",
			tidemark.MaxTailSubscriptions)
	}
	return nil
}

// unsubscribe ends a subscription. The event that it returns is the last one.
func (t *tailStream) unsubscribe(tag uint64) TailEvent {
	t.mu.Lock()
	s := t.subscriptions[tag]
	t.mu.Unlock()
	if s == nil || !t.end(s) {
		return TailEvent{
			Tag: tag, Kind: TailFailed,
			Err: tidemark.Invalid("unsubscribe", "is %d, which no subscription of the stream has", tag),
		}
	}
	return TailEvent{Tag: tag, Kind: TailUnsubscribed}
}

// end takes a subscription out of the stream, and reports false if that was done already.
func (t *tailStream) end(s *subscription) bool {
	t.mu.Lock()
	had := t.subscriptions[s.tag] == s
	if had {
		delete(t.subscriptions, s.tag)
		s.ended = true
		if at := slices.Index(t.trails[:], s); at >= 0 {
			t.trails[at] = nil
		}
	}
	t.mu.Unlock()
	if had {
		t.server.Tails.leave(s)
	}
	return had
}

// ready puts a subscription in the queue, and wakes the sender.
func (t *tailStream) ready(s *subscription) {
	if t.enqueue(s) {
		signal(t.wake)
	}
}

// enqueue puts a subscription in the queue, for a read of the store. It reports false if it is there already, or has
// ended.
func (t *tailStream) enqueue(s *subscription) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.rounds[s.priority].take(s)
	if s.queued || s.ended {
		return false
	}
	s.queued = true
	t.queue.push(s)
	return true
}

// takeArrivals shows the sender all news of a commit at once. The caller holds Tails.topicsMu.
func (t *tailStream) takeArrivals() {
	t.mu.Lock()
	defer t.mu.Unlock()
	for i := range t.arrivals {
		a := &t.arrivals[i]
		t.rounds[a.subscription.priority].add(a)
	}
	clear(t.arrivals)
	t.arrivals = t.arrivals[:0]
}

// following reports whether there are subscriptions.
func (t *tailStream) following() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.subscriptions) > 0
}

// idle reports whether nothing waits to be sent, or for the archive.
func (t *tailStream) idle() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	hasNews := slices.ContainsFunc(t.rounds[:], func(r round) bool { return len(r.waiting) > 0 })
	return !hasNews && t.queue.len() == 0 && t.parking.empty()
}
