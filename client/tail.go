package client

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"sync"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// tailEvents is how many events wait for Next at most. When it is reached, the client stops reading
// the stream. The node then holds only a position for each timeline, not its messages.
const tailEvents = 16

// These are for a client with WithEncodedTails, whose tails are busy.
const (
	// encodedTailEvents is its tailEvents. The events of a usual response fit, so Next is woken once for them.
	encodedTailEvents = 128
	// tailRequestPause is the least time between two requests that are not full.
	tailRequestPause = 5 * time.Millisecond
	// unfollowDelay is how long the end of a subscription waits for a request to go with.
	unfollowDelay = 100 * time.Millisecond
)

// Tail follows up to 100,000 timelines over one stream. It delivers each message after the start of
// a subscription exactly once and in order. If the node that serves the stream fails, the tail
// continues from another node.
//
// Follow, Unfollow and Next may be called concurrently, but Next from one goroutine at a time.
// Close the tail when done. To follow a single timeline, [Client.Follow] is simpler.
type Tail struct {
	c *Client
	// ctx ends with Close of the tail or of the client.
	ctx    context.Context
	cancel context.CancelFunc
	events chan TailEvent
	// ended is closed when no more events come.
	ended chan struct{}

	mu sync.Mutex // guards the fields below
	// subscriptions are keyed by tag.
	subscriptions map[uint64]*Subscription
	lastTag       uint64
	// added and removed are the changes that the node of the current stream does not know yet.
	added   []*Subscription
	removed []uint64
	// changed has room for one signal: that a subscription was added or removed.
	changed chan struct{}
	// unfollowed signals a removal after unfollowDelay. It is nil before the first one.
	unfollowed *time.Timer
	err        error
}

// Subscription is one timeline that a [Tail] follows.
type Subscription struct {
	tail *Tail
	tag  uint64

	// Timeline is the id of the timeline.
	Timeline tidemark.TimelineID

	options followOptions

	// The fields below belong to the goroutine that receives while a stream is open, and to run
	// otherwise.

	// position is the SeqID after which to continue, if known is set.
	position tidemark.SeqID
	known    bool
	// digest is the digest of the message at position, or zero if it is unknown. A node compares it
	// with its own to find out whether it still has the same timeline.
	digest tidemark.Digest
	// history is the history that position belongs to, or zero if no node has reported one.
	history tidemark.History
}

// TailEvent is news of one subscription. Exactly one of Messages, Notified, Trimmed, CaughtUp and
// Err is set.
type TailEvent struct {
	Subscription *Subscription
	// Messages are the next messages, in ascending order of SeqID.
	Messages []Message
	// Encoded has the Messages as the API has them, with [WithEncodedTails]: the protobuf of a TailMessages.
	Encoded []byte
	// Notified is the last SeqID of the timeline, for a subscription with [NotifyOnly].
	Notified tidemark.SeqID
	// Trimmed is the first SeqID that the timeline still has. Messages before it were trimmed
	// before the tail could deliver them, or the timeline was deleted. A deletion is reported to
	// every subscription that is past SeqID 0, and again when another node takes over.
	Trimmed tidemark.SeqID
	// CaughtUp reports that the tail has delivered everything that the node has. The event repeats
	// whenever the subscription has caught up again after falling behind, and when another node
	// takes over.
	CaughtUp bool
	// Last comes with CaughtUp. It is the SeqID after which the subscription goes on.
	Last tidemark.SeqID
	// Err is why the subscription has ended. It wraps
	//   - [tidemark.ErrInvalid] or [tidemark.ErrOverloaded] if the node refuses the subscription;
	//   - [tidemark.ErrPermissionDenied] if the caller or its reader may not see the timeline, or no longer;
	//   - [tidemark.ErrDiverged] if the timeline no longer has the messages that were delivered, as
	//     after a restore of older data. [Client.LastEqual] finds the SeqID to continue from;
	//   - [tidemark.ErrHistoryChanged] if the cluster has changed its history and the client knows
	//     no digest to compare.
	Err error
}

// FollowOption sets where a subscription starts and what it delivers.
type FollowOption func(*followOptions)

type followOptions struct {
	after      tidemark.SeqID
	digest     tidemark.Digest
	newest     bool
	notifyOnly bool
	priority   pb.TailPriority
	reader     tidemark.ReaderID
}

// After starts after the message with the SeqID seq, usually the last one that the caller has. The
// default is 0: all messages.
func After(seq tidemark.SeqID) FollowOption {
	return AfterDigest(Digest{SeqID: seq})
}

// AfterDigest is [After] a message whose digest the caller also has. If the timeline has a
// different message there, the subscription ends with [tidemark.ErrDiverged].
func AfterDigest(d Digest) FollowOption {
	return func(o *followOptions) { o.after, o.digest, o.newest = d.SeqID, d.Digest, false }
}

// FromNow starts after the last message that the node has.
func FromNow() FollowOption { return func(o *followOptions) { o.newest = true } }

// FollowAs follows for a user, or for a device as user#device. In a conversation, the subscription gets what that
// user's own token would get, and ends when the user is removed. One [Tail] can follow a timeline for many readers.
func FollowAs(reader tidemark.ReaderID) FollowOption {
	return func(o *followOptions) { o.reader = reader }
}

// NotifyOnly delivers the last SeqID of the timeline instead of its messages.
func NotifyOnly() FollowOption { return func(o *followOptions) { o.notifyOnly = true } }

// Priority sets the share that a subscription gets of a stream with more messages than the client
// can take: 16 turns for [PriorityHigh], 4 for [PriorityNormal] and 1 for [PriorityLow].
func Priority(p TailPriority) FollowOption {
	return func(o *followOptions) { o.priority = pb.TailPriority(p) }
}

// TailPriority is the priority of a subscription. See [Priority].
type TailPriority int32

// The priorities of a subscription.
const (
	PriorityNormal = TailPriority(pb.TailPriority_TAIL_PRIORITY_NORMAL) // the default
	PriorityHigh   = TailPriority(pb.TailPriority_TAIL_PRIORITY_HIGH)
	PriorityLow    = TailPriority(pb.TailPriority_TAIL_PRIORITY_LOW)
)

// Tail opens a tail without subscriptions. It returns at once and connects in the background. Its
// error wraps [ErrClosed] after Close of the client.
func (c *Client) Tail() (*Tail, error) {
	if err := c.begin(); err != nil {
		return nil, fmt.Errorf("Tail: %w", err)
	}
	room := tailEvents
	if c.options.encodedTails {
		room = encodedTailEvents
	}
	t := &Tail{
		c: c, events: make(chan TailEvent, room), ended: make(chan struct{}),
		subscriptions: make(map[uint64]*Subscription), changed: make(chan struct{}, 1),
	}
	t.ctx, t.cancel = context.WithCancel(c.closing)
	go func() {
		defer c.calls.Done()
		defer close(t.ended)
		t.run()
	}()
	return t, nil
}

// Follow adds a subscription and returns at once. Its error wraps [tidemark.ErrInvalid] for an
// invalid timeline id or too many subscriptions, and [ErrClosed] after Close. If the node refuses
// the subscription, the next event of it has the error.
func (t *Tail) Follow(timeline tidemark.TimelineID, opts ...FollowOption) (*Subscription, error) {
	s := &Subscription{
		tail: t, Timeline: timeline, options: followOptions{priority: pb.TailPriority_TAIL_PRIORITY_NORMAL},
	}
	for _, option := range opts {
		option(&s.options)
	}
	s.position, s.digest, s.known = s.options.after, s.options.digest, !s.options.newest
	if err := timeline.Validate("timeline"); err != nil {
		return nil, err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case t.ctx.Err() != nil:
		return nil, fmt.Errorf("Follow: %w", ErrClosed)
	case len(t.subscriptions) >= tidemark.MaxTailSubscriptions:
		return nil, tidemark.Invalid("subscriptions", "must be at most %d on one tail", tidemark.MaxTailSubscriptions)
	}
	t.lastTag++
	s.tag = t.lastTag
	t.subscriptions[s.tag] = s
	t.added = append(t.added, s)
	t.signalChange()
	return s, nil
}

// Unfollow ends the subscription. Next may still return events of it that were received before.
func (s *Subscription) Unfollow() {
	t := s.tail
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.subscriptions[s.tag] != s {
		return
	}
	delete(t.subscriptions, s.tag)
	if i := slices.Index(t.added, s); i >= 0 {
		t.added = slices.Delete(t.added, i, i+1)
		return
	}
	t.removed = append(t.removed, s.tag)
	switch {
	case !t.c.options.encodedTails:
		t.signalChange()
	case t.unfollowed == nil:
		t.unfollowed = time.AfterFunc(unfollowDelay, t.signalChange)
	case len(t.removed) == 1:
		t.unfollowed.Reset(unfollowDelay)
	}
}

// signalChange wakes the goroutine that waits for changed.
func (t *Tail) signalChange() {
	select {
	case t.changed <- struct{}{}:
	default:
	}
}

// Next waits for the next event of any subscription. While the client can reach no node, it waits
// until ctx ends; the tail stays open then, and Next can be called again. After Close its error
// wraps [ErrClosed].
func (t *Tail) Next(ctx context.Context) (TailEvent, error) {
	select {
	case event := <-t.events:
		return event, nil
	default:
	}
	select {
	case event := <-t.events:
		return event, nil
	case <-t.ended:
		return TailEvent{}, t.endError()
	case <-ctx.Done():
		return TailEvent{}, ctx.Err()
	}
}

func (t *Tail) endError() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.err != nil {
		return t.err
	}
	return fmt.Errorf("Tail: %w", ErrClosed)
}

// Close ends the tail and all its subscriptions. It always returns nil.
func (t *Tail) Close() error {
	t.cancel()
	<-t.ended
	return nil
}

// Follow yields the messages of one timeline as they are appended. It never ends by itself: it
// continues until the loop breaks, ctx ends, or the client is closed; the last two yield an error.
// It silently skips messages that were trimmed before it could deliver them. A [Tail] reports them.
//
//	for message, err := range c.Follow(ctx, "conv/42", client.FromNow()) {
//		if err != nil {
//			return err
//		}
//		fmt.Println(message.SeqID, string(message.Payload))
//	}
func (c *Client) Follow(
	ctx context.Context, timeline tidemark.TimelineID, opts ...FollowOption,
) iter.Seq2[Message, error] {
	return func(yield func(Message, error) bool) {
		t, err := c.Tail()
		if err != nil {
			yield(Message{}, err)
			return
		}
		defer t.Close()
		if _, err := t.Follow(timeline, opts...); err != nil {
			yield(Message{}, err)
			return
		}
		for {
			event, err := t.Next(ctx)
			if err == nil {
				err = event.Err
			}
			if err != nil {
				yield(Message{}, err)
				return
			}
			for _, message := range event.Messages {
				if !yield(message, nil) {
					return
				}
			}
		}
	}
}
