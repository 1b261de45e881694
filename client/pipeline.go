package client

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"tidemark"
)

// pipeline sends all appends of a client, over one stream at a time.
//
// Its queue holds every append without an outcome, in the order of submission:
//
//	head ── … ── │ unsent ── … ── tail
//	 on the current stream │ not sent on it yet
//
// Three invariants keep the order:
//   - An append enters the queue only at the tail.
//   - A stream takes appends from unsent onwards, in the order of the queue.
//   - When a stream ends, unsent returns to head before the next stream opens. Unanswered appends
//     are therefore sent again, in the same order, before newer ones.
//
// So no stream carries an append before an older one of the same timeline that has no outcome yet.
// A node applies a stream in order, and recognizes a message from an earlier stream by its id. The
// timeline therefore has the messages in the order of submission.
//
// An append leaves the queue when it has an outcome or when its caller gives up. In the second case
// it is not sent again, because later appends must not wait for one that nobody waits for. The
// caller has learned that the outcome is unknown, or that the append was not sent.
type pipeline struct {
	c *Client
	// wake receives a signal when asleep was set and there is something to do. It has room for one.
	wake  chan struct{}
	ended chan struct{}
	// shutOut reports whether a node could take no writes, and none has answered an append since. unframed reports
	// whether the last node that answered one sends no header before. Both belong to run.
	shutOut, unframed bool

	mu         sync.Mutex
	head, tail *Pending
	unsent     *Pending
	// messages and bytes are the size of the queue, which the options limit. waiting are the appends
	// that wait for room in it, in the order of their calls.
	messages, bytes int
	waiting         []*waiting
	asleep          bool
	closing         bool
	// allowance is how many appends may be unanswered on a stream. It is halved when a node is
	// overloaded and grows by one with each answer. Without it, the client would send the whole
	// queue again and again to a node that accepts only a part.
	allowance int
	// last is why the last stream failed, or nil if it ended as intended.
	last *failure
}

func newPipeline(c *Client) *pipeline {
	return &pipeline{
		c:         c,
		wake:      make(chan struct{}, 1),
		ended:     make(chan struct{}),
		allowance: c.options.inFlightMessages,
	}
}

// waiting is an append that waits for room in the queue.
type waiting struct {
	pending *Pending
	// decided is closed when the append is in the queue or refused. err is then nil or why.
	decided chan struct{}
	err     error
}

// submit adds the append to the tail of the queue. If the queue is full, it waits until ctx ends or
// the client is closed.
func (p *pipeline) submit(ctx context.Context, pending *Pending) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	p.mu.Lock()
	if len(p.waiting) == 0 && !p.closing && p.hasRoom(pending) {
		p.enqueue(pending)
		p.mu.Unlock()
		return nil
	}
	w := &waiting{pending: pending, decided: make(chan struct{})}
	p.waiting = append(p.waiting, w)
	p.admit()
	p.mu.Unlock()
	select {
	case <-w.decided:
		return w.err
	case <-ctx.Done():
		return p.leave(w, context.Cause(ctx))
	case <-p.c.ctx.Done():
		return p.leave(w, ErrClosed)
	}
}

// leave gives up waiting because of cause, unless the append is in the queue meanwhile.
func (p *pipeline) leave(w *waiting, cause error) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	at := slices.Index(p.waiting, w)
	if at < 0 {
		return w.err
	}
	p.waiting = slices.Delete(p.waiting, at, at+1)
	p.admit()
	return fmt.Errorf("too many appends in flight: %w", cause)
}

// admit moves waiting appends into the queue while there is room. If the client is closing, it
// refuses them. The caller holds mu.
func (p *pipeline) admit() {
	for len(p.waiting) > 0 {
		w := p.waiting[0]
		switch {
		case p.closing:
			w.err = ErrClosed
		case p.hasRoom(w.pending):
			p.enqueue(w.pending)
		default:
			return
		}
		close(w.decided)
		p.waiting[0], p.waiting = nil, p.waiting[1:]
	}
}

// hasRoom reports whether the queue has room for the append. The caller holds mu.
func (p *pipeline) hasRoom(pending *Pending) bool {
	return p.messages < p.c.options.inFlightMessages && p.bytes+p.weight(pending) <= p.c.options.inFlightBytes
}

// weight is what the append counts towards the limit in bytes. An append larger than the limit
// takes all of it.
func (p *pipeline) weight(pending *Pending) int {
	return min(len(pending.command), p.c.options.inFlightBytes)
}

// enqueue adds the append to the tail of the queue. The caller holds mu.
func (p *pipeline) enqueue(pending *Pending) {
	p.messages++
	p.bytes += p.weight(pending)
	pending.prev = p.tail
	if p.tail != nil {
		p.tail.next = pending
	} else {
		p.head = pending
	}
	p.tail = pending
	if p.unsent == nil {
		p.unsent = pending
	}
	p.signal()
}

// signal wakes run or the sender of the stream if it sleeps. The caller holds mu.
func (p *pipeline) signal() {
	if p.asleep {
		p.asleep = false
		p.wake <- struct{}{}
	}
}

// settle records the outcome of the append and removes it from the queue. It reports false if the
// append already has an outcome. The caller holds mu. It must call admit, and after releasing mu
// announce.
func (p *pipeline) settle(pending *Pending, err error) bool {
	if pending.ended {
		return false
	}
	pending.ended = true
	pending.err = err
	if p.unsent == pending {
		p.unsent = pending.next
	}
	if pending.prev != nil {
		pending.prev.next = pending.next
	} else {
		p.head = pending.next
	}
	if pending.next != nil {
		pending.next.prev = pending.prev
	} else {
		p.tail = pending.prev
	}
	pending.prev, pending.next = nil, nil
	p.messages--
	p.bytes -= p.weight(pending)
	return true
}

// announce wakes everyone who waits for the outcome. The caller must not hold mu.
func (pending *Pending) announce() {
	close(pending.done)
	if pending.stop != nil {
		pending.stop()
	}
}

// abandon ends an append whose caller gives up because of cause.
func (p *pipeline) abandon(pending *Pending, cause error) {
	p.mu.Lock()
	settled := p.settle(pending, pending.givenUp(cause, p.last))
	p.admit()
	if settled && p.closing && p.head == nil {
		p.signal()
	}
	p.mu.Unlock()
	if settled {
		pending.announce()
	}
}

// givenUp returns the error of an append whose caller gives up. last is why the last stream failed,
// or nil.
func (pending *Pending) givenUp(cause error, last *failure) error {
	if pending.streams == 0 {
		return pending.notSent(cause, last)
	}
	if last != nil {
		// Not wrapped: last says nothing about this append, which an earlier stream may have
		// carried.
		cause = fmt.Errorf("%w; last attempt: %v", cause, last.err)
	}
	return &UnknownOutcomeError{Draft: pending.draft, cause: cause}
}

// notSent returns the error of an append that certainly no node has applied.
func (pending *Pending) notSent(cause error, last *failure) error {
	e := &NotSentError{write: fmt.Sprintf("append of %q to %q", pending.draft.ID, pending.draft.Timeline), cause: cause}
	switch {
	case last == nil:
	case last.verdict == unknown: // unknown for the other appends on that stream
		e.last = errors.New(last.err.Error())
	default:
		e.last = last.err
	}
	return e
}

// watchedBy stores stop, which ends the watch on the context of the append.
func (p *pipeline) watchedBy(pending *Pending, stop func() bool) {
	p.mu.Lock()
	ended := pending.ended
	if !ended {
		pending.stop = stop
	}
	p.mu.Unlock()
	if ended {
		stop()
	}
}

// close refuses new appends. run ends when the queue is empty.
func (p *pipeline) close() {
	p.mu.Lock()
	p.closing = true
	p.admit()
	p.signal()
	p.mu.Unlock()
}

// run opens one stream after another while there are appends to send.
func (p *pipeline) run() {
	defer close(p.ended)
	defer p.failAll(func(pending *Pending) error { return pending.givenUp(ErrClosed, p.last) })
	wait := backoff{base: p.c.options.backoffBase, limit: p.c.options.backoffMax}
	for p.awaitWork() {
		node := p.choose()
		s, f := p.attempt(node)
		p.remember(f)
		p.shutOut = p.shutOut && s.answered == 0 || f.shutsOut()
		if s.answered > 0 {
			p.unframed = !s.framed
			wait.reset()
			p.c.nodes.succeeded(node)
		}
		if f == nil || errors.Is(f.err, errMoved) {
			continue
		}
		if p.c.ctx.Err() == nil {
			if errors.Is(f.err, errSuperseded) {
				p.c.nodes.doubt(node)
			} else {
				p.c.nodes.failed(node, f)
			}
			p.c.options.logger.Debug("append stream ended",
				"endpoint", node.address, "answered", s.answered, "error", f.err)
		}
		if f.verdict == final {
			p.failAll(func(pending *Pending) error { return pending.refused(f) })
			continue
		}
		if errors.Is(f.err, errSuperseded) {
			continue
		}
		if errors.Is(f.err, tidemark.ErrOverloaded) {
			p.slowDown(s)
		}
		p.c.sleep(context.Background(), wait.next(f.retryAfter), p.c.nodes.otherLeads(node, f, wait.failures))
	}
}

// remember stores why a stream ended. abandon reports it.
func (p *pipeline) remember(f *failure) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.last = f
}

// awaitWork waits until there is something to send. It reports false when the client is closed and
// nothing is left to send, or no time to send it.
func (p *pipeline) awaitWork() bool {
	for {
		p.mu.Lock()
		if p.c.ctx.Err() != nil || p.head == nil && p.closing {
			p.mu.Unlock()
			return false
		}
		if p.head != nil {
			p.mu.Unlock()
			return true
		}
		p.asleep = true
		p.mu.Unlock()
		select {
		case <-p.wake:
		case <-p.c.ctx.Done():
			p.stayAwake()
		}
	}
}

// stayAwake clears asleep, and takes the signal that may have been sent in the meantime.
func (p *pipeline) stayAwake() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.asleep {
		<-p.wake
	}
	p.asleep = false
}

// choose returns the leader, or any node if the leader is unknown and no node names one.
func (p *pipeline) choose() *endpoint {
	if leader := p.c.nodes.knownLeader(); leader != nil {
		return leader
	}
	if leader := p.c.nodes.discover(p.c.ctx, discoveryTimeout); leader != nil {
		return leader
	}
	return p.c.nodes.writer()
}

// slowDown halves the number of appends that may be unanswered on a stream.
func (p *pipeline) slowDown(s *stream) {
	p.mu.Lock()
	p.allowance = max(1, (s.answered+s.unanswered)/2)
	p.mu.Unlock()
}

// failAll ends every append in the queue.
func (p *pipeline) failAll(outcome func(*Pending) error) {
	var failed []*Pending
	p.mu.Lock()
	for p.head != nil {
		pending := p.head
		p.settle(pending, outcome(pending))
		failed = append(failed, pending)
	}
	p.admit()
	p.mu.Unlock()
	for _, pending := range failed {
		pending.announce()
	}
}

// refused returns the error of an append after a stream failed with an error that a retry would
// repeat.
func (pending *Pending) refused(f *failure) error {
	if pending.streams > 0 {
		return &UnknownOutcomeError{Draft: pending.draft, cause: errors.New(f.err.Error())}
	}
	return fmt.Errorf("append of %q to %q: %w", pending.draft.ID, pending.draft.Timeline, f.err)
}
