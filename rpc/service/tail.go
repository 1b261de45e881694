package service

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
	"tidemark/internal/overload"
	"tidemark/internal/query"
	"tidemark/rpc/service/internal/check"
)

const (
	// tailPageMessages and tailPageBytes bound one turn of one subscription, so one with much to
	// catch up does not hold up the others.
	tailPageMessages = 100
	tailPageBytes    = 64 << 10
	// tailResponseBytes and tailResponseEvents bound one response, and so what is held for a client
	// that does not read.
	tailResponseBytes  = 256 << 10
	tailResponseEvents = 1024
	// maxTailNotes bounds the answers to requests that wait to be sent. At the bound the stream is
	// not read further.
	maxTailNotes = 4 * tidemark.MaxTailRequestItems
)

// TailClient is the client's end of a Tail. Receive is called by one goroutine, and the other
// methods by another.
type TailClient interface {
	// Receive returns the next request. io.EOF says that the client has sent everything.
	Receive() (TailRequest, error)
	// NewResponse returns an empty response.
	NewResponse() TailResponse
	// Send sends a response, which the service does not use afterwards.
	Send(TailResponse, TailStatus) error
}

// TailResponse is a response in the making. Its events reach the client in the order of the calls.
type TailResponse interface {
	AddEvent(TailEvent)
	// AddPage adds an event with messages. The memory of the page is used again afterwards.
	AddPage(tag uint64, page *query.Page) error
}

// TailStatus is what each response says of the node.
type TailStatus struct {
	History      tidemark.History
	AppliedIndex uint64
	// Position is where a session read shows everything that the stream has shown; zero before that.
	Position  tidemark.Position
	Staleness time.Duration
}

// TailRequest changes what a Tail follows.
type TailRequest struct {
	Subscribe   []TailSubscription
	Unsubscribe []uint64
	// Credit is how many more messages may be sent. The stream is metered if the first request
	// gives credit.
	Credit uint64
}

// TailSubscription asks for the entries of one timeline.
type TailSubscription struct {
	// Tag names the subscription in events.
	Tag      uint64
	Timeline tidemark.TimelineID
	// After is the last SeqId that the client has. Newest begins after the last entry instead.
	After  tidemark.SeqID
	Newest bool
	// Digests are some that the client has of entries up to After, in rising order.
	Digests  []query.Point
	Priority Priority
	// NotifyOnly sends the last SeqId in place of messages.
	NotifyOnly bool
	// Err is why the door could not read the subscription; nil if it could.
	Err error
}

// TailEventKind says what happened to a subscription.
type TailEventKind uint8

const (
	// TailTrimmed says that entries before SeqID are gone: trimmed before they were sent, or deleted.
	TailTrimmed TailEventKind = iota
	// TailNotice says that the timeline has entries up to SeqID, which are not sent.
	TailNotice
	// TailCaughtUp says that the client has everything up to SeqID, the last entry.
	TailCaughtUp
	// TailUnsubscribed is the last event of a subscription that the client ended.
	TailUnsubscribed
	// TailFailed says why a request failed, or why the subscription ended.
	TailFailed
)

// TailEvent is an event without messages.
type TailEvent struct {
	Tag   uint64
	Kind  TailEventKind
	SeqID tidemark.SeqID
	Err   error
}

// Tail sends the client new entries of the timelines that it subscribes to, until ctx ends, the
// service stops, or the client has sent everything and follows nothing.
func (s *Service) Tail(ctx context.Context, client TailClient) error {
	if s.options.Tails == nil {
		return errors.New("service: Options.Tails is required for a tail")
	}
	ctx, end := s.Follow(ctx)
	defer end()
	t := &tailStream{
		service: s, client: client, ctx: ctx, first: true,
		wake: make(chan struct{}, 1), room: make(chan struct{}, 1), received: make(chan error, 1),
		subscriptions: make(map[uint64]*subscription),
	}
	defer t.close()
	return orCause(ctx, t.run())
}

// tailStream runs one Tail. One goroutine receives and keeps the subscriptions; the caller's own
// sends. It takes the subscriptions that may have something to send in turn, and reads each one's
// next page from the store at its own position. Therefore a slow client costs one response and, for
// each subscription, the note that it has to be looked at.
type tailStream struct {
	service *Service
	client  TailClient
	ctx     context.Context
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
	// woken says that Tails is about to wake the sender. Tails.topicsMu guards it.
	woken bool

	// mu guards the fields below.
	mu            sync.Mutex
	subscriptions map[uint64]*subscription
	queue         readyQueue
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
		t.service.options.Tails.leave(s)
	}
}

func (t *tailStream) run() error {
	go t.receive()
	heartbeat := time.NewTicker(t.service.limits.TailHeartbeat)
	defer heartbeat.Stop()
	// A client that has sent everything still gets what it follows.
	received, recheck := t.received, t.service.guard.rechecks()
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
	applied := t.service.store.Applied()
	if heartbeat && t.idle() {
		t.seen = max(t.seen, applied.Index)
	}
	status := TailStatus{History: applied.History, AppliedIndex: applied.Index, Staleness: t.service.node.Staleness()}
	if t.seen > 0 {
		status.Position = tidemark.Position{History: applied.History, Index: t.seen}
	}
	return status
}

// receive takes requests until the client has sent everything, or the stream ends.
func (t *tailStream) receive() {
	defer t.service.faults.recovered("Tail", func(err error) { t.received <- err })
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

// take does what a request asks for. An error ends the stream.
func (t *tailStream) take(request *TailRequest) error {
	if err := AtMost("subscribe", len(request.Subscribe), tidemark.MaxTailRequestItems, "items"); err != nil {
		return err
	}
	if err := AtMost("unsubscribe", len(request.Unsubscribe), tidemark.MaxTailRequestItems, "items"); err != nil {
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
			if err = t.service.guard.authorize(t.ctx, follows(asked.Timeline)); err != nil && !IsFinal(err) {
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
	signal(t.wake)
	return nil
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
		full := len(t.notes) > maxTailNotes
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
		stream: t, tag: asked.Tag, priority: asked.Priority, notifyOnly: asked.NotifyOnly,
		position: asked.After, fromNewest: asked.Newest, known: asked.Digests,
	}
	plantedTailSkip(s)
	t.mu.Lock()
	err := t.canSubscribe(s.tag)
	t.mu.Unlock()
	if err != nil {
		return err
	}
	most, tails := t.service.limits.MaxTailSubscriptions, t.service.options.Tails
	if !tails.enter(s, asked.Timeline, most) {
		return t.service.admission.refuse(limitSubscriptions, most, overload.ErrFull)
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
	t.ready(s)
	return nil
}

func (asked *TailSubscription) validate() error {
	if err := asked.Timeline.Validate("timeline"); err != nil {
		return err
	}
	if asked.Err != nil {
		return asked.Err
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
		t.service.options.Tails.leave(s)
	}
	return had
}

// ready puts a subscription in the queue, and wakes the sender.
func (t *tailStream) ready(s *subscription) {
	if t.enqueue(s) {
		signal(t.wake)
	}
}

// enqueue puts a subscription in the queue. It reports false if it is there already, or has ended.
func (t *tailStream) enqueue(s *subscription) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if s.queued || s.ended {
		return false
	}
	s.queued = true
	t.queue.push(s)
	return true
}

// following reports whether there are subscriptions.
func (t *tailStream) following() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.subscriptions) > 0
}

// idle reports whether nothing waits to be sent.
func (t *tailStream) idle() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	for p := range t.queue.queues {
		if t.queue.queues[p].len() > 0 {
			return false
		}
	}
	return true
}
