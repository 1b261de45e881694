package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"

	"tidemark"
	"tidemark/internal/api/wire"
	pb "tidemark/rpc/tidemarkv1"
)

var errTailGap = errors.New("node left out messages")

// TailGapError says that a node has left messages out of a tail. Only an observer receives it, in [Attempt.Err]: the
// tail delivers nothing after the gap, and asks again.
type TailGapError struct {
	Timeline tidemark.TimelineID
	// Got is the SeqID that the node has sent right after After.
	After, Got tidemark.SeqID
}

func (e *TailGapError) Error() string {
	return fmt.Sprintf("%v: message %d of %q came after %d", errTailGap, e.Got, e.Timeline, e.After)
}

// run serves the subscriptions from one node after another until the tail is closed.
func (t *Tail) run() {
	tail := t.c.newFollower(t.ctx, "Tail")
	tail.serve, tail.refused = t.serve, t.refused
	if t.c.options.tailLeader {
		t.preferLeader(&tail)
	}
	for t.awaitSubscription() {
		tail.attempt()
	}
}

// preferLeader tries the leader first. If that refuses the stream, the nodes take turns.
func (t *Tail) preferLeader(tail *follower) {
	nodes := t.c.nodes
	nodes.watchLeader()
	tail.choose = nodes.writer
	tail.serve = func(node *endpoint) (answered int, f *failure) {
		if answered, f = t.serve(node); answered > 0 {
			tail.choose = nodes.writer
		} else {
			tail.choose = nodes.any
		}
		return answered, f
	}
}

// awaitSubscription waits until there is a subscription. It reports false when the tail has ended.
func (t *Tail) awaitSubscription() bool {
	for t.ctx.Err() == nil {
		t.mu.Lock()
		n := len(t.subscriptions)
		t.mu.Unlock()
		if n > 0 {
			return true
		}
		select {
		case <-t.changed:
		case <-t.ctx.Done():
		}
	}
	return false
}

// refused handles the failure of a node that calls a request or the credentials invalid. That ends
// the tail.
func (t *Tail) refused(_ *endpoint, f *failure) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if f.verdict != final || f.code != codes.InvalidArgument && f.code != codes.Unauthenticated {
		return false
	}
	t.err = fmt.Errorf("Tail: %w", f.err)
	t.cancel()
	return true
}

// serve reads one stream from the node, and returns how many responses came and why it ended.
func (t *Tail) serve(node *endpoint) (answered int, f *failure) {
	if err := t.c.connect(t.ctx, node); err != nil {
		return 0, unreachable(node.address, err)
	}
	ctx, cancel := context.WithCancelCause(t.ctx)
	defer cancel(context.Canceled)
	if t.c.options.encodedTails {
		ctx = metadata.AppendToOutgoingContext(ctx, wire.AcceptKey, wire.AcceptShared)
	}
	stream, err := node.timelines.Tail(ctx, withMessages...)
	if err != nil {
		return 0, understand(node.address, err)
	}
	t.subscribeAll()
	sent := make(chan struct{})
	go func() {
		defer close(sent)
		t.send(ctx, stream)
	}()
	if t.c.options.encodedTails {
		answered, f = receive(ctx, cancel, node, stream, func(node *endpoint, r *encodedTailReply) *failure {
			return t.take(node, &r.tailReply)
		})
	} else {
		answered, f = receive(ctx, cancel, node, stream, t.take)
	}
	cancel(context.Canceled)
	<-sent
	return answered, f
}

// subscribeAll prepares a new stream, whose node knows no subscription yet.
func (t *Tail) subscribeAll() {
	t.mu.Lock()
	defer t.mu.Unlock()
	// In the order of Follow, which a map does not keep.
	byTag := func(a, b *Subscription) int { return cmp.Compare(a.tag, b.tag) }
	t.removed, t.added = nil, slices.SortedFunc(maps.Values(t.subscriptions), byTag)
	t.signalChange()
}

// send sends added and removed subscriptions to the node until ctx ends. It ignores errors, because
// the receiver gets them too.
func (t *Tail) send(ctx context.Context, stream pb.TimelineService_TailClient) {
	var sent time.Time
	for {
		select {
		case <-t.changed:
		case <-ctx.Done():
			return
		}
		if t.c.options.encodedTails {
			time.Sleep(tailRequestPause - time.Since(sent))
		}
		for request := t.nextRequest(); request != nil; request = t.nextRequest() {
			if stream.Send(request) != nil {
				return
			}
			sent = time.Now()
		}
	}
}

// nextRequest returns the next request, or nil if the node knows all subscriptions.
func (t *Tail) nextRequest() *pb.TailRequest {
	t.mu.Lock()
	defer t.mu.Unlock()
	select {
	case <-t.changed: // this call sees the change
	default:
	}
	if len(t.added) == 0 && len(t.removed) == 0 {
		return nil
	}
	request := &pb.TailRequest{}
	n := min(len(t.removed), tidemark.MaxTailRequestItems)
	request.Unsubscribe, t.removed = t.removed[:n:n], t.removed[n:]
	n = min(len(t.added), tidemark.MaxTailRequestItems)
	for _, s := range t.added[:n] {
		request.Subscribe = append(request.Subscribe, s.request())
	}
	t.added = t.added[n:]
	return request
}

func (s *Subscription) request() *pb.TailSubscription {
	item := &pb.TailSubscription{
		Tag: s.tag, Timeline: string(s.Timeline), NotifyOnly: s.options.notifyOnly, Priority: s.options.priority,
		Reader: string(s.options.reader),
	}
	if !s.known {
		item.Start = &pb.TailSubscription_Newest{Newest: true}
		return item
	}
	item.Start = &pb.TailSubscription_AfterSeqId{AfterSeqId: uint64(s.position)}
	if s.digest != (tidemark.Digest{}) {
		item.Digests = verifyPoints([]Digest{{s.position, s.digest}})
	}
	return item
}

// take passes the events of a response on. A failure says that the tail must continue from another
// node.
func (t *Tail) take(node *endpoint, response *tailReply) *failure {
	if err := t.takeEvents(node, response); err != nil {
		return understand(node.address, err)
	}
	return nil
}

func (t *Tail) takeEvents(node *endpoint, response *tailReply) error {
	if _, err := t.c.observeToken(response.GetPosition()); err != nil {
		return err
	}
	if err := t.c.cutOff(node, response.GetStalenessMillis()); err != nil {
		return err
	}
	history, err := historyOf(response.GetHistory())
	if err != nil {
		return err
	}
	t.c.Observe(tidemark.Position{History: history}) // a stream that has shown nothing has no position
	for i := range response.events {
		reply := &response.events[i]
		t.mu.Lock()
		s := t.subscriptions[reply.GetTag()]
		t.mu.Unlock()
		if s == nil {
			continue // Unfollow ended it, and the node does not know yet
		}
		if reply.entries != nil {
			response.shared.expand(reply, s.Timeline)
		}
		event, err := s.advance(node, history, reply)
		if err != nil {
			return err
		}
		if event == nil {
			continue
		}
		select {
		case t.events <- *event: // cheaper than the wait below
			continue
		default:
		}
		select {
		case t.events <- *event:
		case <-t.ctx.Done():
			return t.ctx.Err()
		}
	}
	return nil
}

// enter records the history of the node that serves the subscription. If the cluster has changed
// its history, the node has compared the digest. Without a digest the position means nothing in the
// new history, so the subscription ends with an error.
func (s *Subscription) enter(history tidemark.History, reply *tailReplyEvent) error {
	if s.known && s.position > 0 && s.digest == (tidemark.Digest{}) && reply.GetError() == nil &&
		!s.history.IsZero() && history.Follows(s.history) {
		s.Unfollow()
		return &tidemark.HistoryError{Given: s.history, Present: history}
	}
	if !history.IsZero() {
		s.history = history
	}
	return nil
}

// advance moves the subscription past an event of the node, and returns the event for the caller of
// Next, or nil if there is none.
func (s *Subscription) advance(node *endpoint, history tidemark.History, reply *tailReplyEvent) (*TailEvent, error) {
	event := &TailEvent{Subscription: s}
	if event.Err = s.enter(history, reply); event.Err != nil {
		return event, nil
	}
	if reply.delivers {
		if event.Messages = reply.messages; s.tail.c.options.encodedTails {
			event.Encoded = reply.page
		}
		return event, s.moveAfter(reply.messages)
	}
	switch reply := reply.GetEvent().(type) {
	case *pb.TailEvent_Notice:
		event.Notified = tidemark.SeqID(reply.Notice.GetLastSeqId())
		if s.known && event.Notified <= s.position {
			return nil, fmt.Errorf("%w: a notice of %d of %q came after %d",
				errTailGap, event.Notified, s.Timeline, s.position)
		}
		s.moveTo(event.Notified, tidemark.Digest{})
	case *pb.TailEvent_CaughtUp:
		event.CaughtUp = true
		if !s.known {
			s.moveTo(tidemark.SeqID(reply.CaughtUp.GetLastSeqId()), tidemark.Digest{})
		}
		event.Last = s.position
	case *pb.TailEvent_Trimmed:
		event.Trimmed = tidemark.SeqID(reply.Trimmed.GetFirstSeqId())
		if !s.known || event.Trimmed-1 != s.position { // otherwise the digest still holds
			s.moveTo(event.Trimmed-1, tidemark.Digest{})
		}
	case *pb.TailEvent_Error:
		event.Err = understandItem(node.address, reply.Error).err
		s.tail.mu.Lock()
		delete(s.tail.subscriptions, s.tag)
		s.tail.mu.Unlock()
	default:
		return nil, nil
	}
	return event, nil
}

// moveAfter moves the subscription past messages. They must follow its position without a gap.
func (s *Subscription) moveAfter(messages []Message) error {
	if len(messages) == 0 {
		return nil
	}
	last, known := s.position, s.known
	for i := range messages {
		seq := messages[i].SeqID
		if known && seq != last+1 {
			return &TailGapError{Timeline: s.Timeline, After: last, Got: seq}
		}
		last, known = seq, true
	}
	s.moveTo(last, messages[len(messages)-1].Digest)
	return nil
}

// moveTo moves the subscription to seq.
func (s *Subscription) moveTo(seq tidemark.SeqID, digest tidemark.Digest) {
	s.tail.mu.Lock()
	defer s.tail.mu.Unlock()
	s.position, s.known, s.digest = seq, true, digest
}
