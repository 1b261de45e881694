package service

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/overload/busiest"
	"tidemark/internal/raftlog"
	"tidemark/rpc/service/internal/check"
)

// AppendClient is the client's end of a stream of appends. One goroutine calls Receive, and another
// one the other methods.
type AppendClient interface {
	// Receive returns the next append, which is valid until the next call. io.EOF says that the
	// client has sent everything.
	Receive() (*StreamedAppend, error)
	// Reply answers an append, with its outcome or an error that is final. The answer may wait for
	// Flush.
	Reply(tag uint64, w *Written[fsm.AppendResult], err error) error
	// Flush sends the answers that wait.
	Flush() error
}

// StreamedAppend is one append of a stream. A request has one or more of them, with consecutive
// tags.
type StreamedAppend struct {
	Tag    uint64
	Append *fsm.Append
	// Command is the encoded append, which nobody changes any more. It is nil if the door does not
	// have it.
	Command []byte
	// Appends is the number of appends in the request, and Bytes its size. Only the first append of
	// a request has them.
	Appends, Bytes int64
	// More says that another append of the same request follows.
	More bool
	// Err is why the door could not read the append; nil if it could.
	Err error
	// Last says that Err ends the stream, because nobody knows which append it is about.
	Last bool
}

// AppendStream serves a stream of appends on the leader. Appends take effect in the order in
// which they came. The stream ends at the first append that has to be retried, so a client that
// goes on with it elsewhere keeps its order. An append whose id is in the archive is answered out of turn.
// Appends to other timelines pass one that waits for overdue timers.
func (s *Service) AppendStream(ctx context.Context, client AppendClient) error {
	if err := s.admitOnLeader(ctx, anybody); err != nil {
		return err
	}
	a := &appendStream{
		service: s, client: client, ctx: ctx, pipeline: s.node.NewPipeline(),
		items: semaphore.NewWeighted(int64(s.limits.StreamItems)),
		bytes: semaphore.NewWeighted(s.limits.StreamBytes),
		queue: make(chan *appendGroup, s.limits.StreamItems),
		next:  &appendGroup{},
		late:  newLateRetries(ctx, s),
	}
	a.held.stream = a
	return a.run()
}

// appendStream runs one stream. One goroutine receives, validates and proposes. The caller's own
// waits for the outcomes in the order of the proposals, which is that of the log, and answers.
// The semaphores bound what is in flight: when it is too much, the client is not read, and its
// connection holds it back.
type appendStream struct {
	service  *Service
	client   AppendClient
	ctx      context.Context
	pipeline raftlog.Pipeline

	items, bytes *semaphore.Weighted
	queue        chan *appendGroup
	// next is the group that the receiver puts together.
	next *appendGroup
	// room is what the receiver has acquired for the present request.
	room room
	late *lateRetries
	held heldAppends

	// turn lets held propose while the receiver waits for the client. It guards held and ended, and keeps the queue in
	// the order of the proposals.
	turn sync.Mutex
	// ended says that nothing more may be proposed or queued.
	ended bool
}

// room is what a request takes of the limits.
type room struct{ items, bytes int64 }

func (a *appendStream) run() error {
	go a.receive()
	err := a.late.close(a.answer())
	if unsent := a.flush(); err == nil {
		err = unsent
	}
	// The receiver notices the end of the stream, and closes the queue.
	go func() {
		for group := range a.queue {
			a.release(group.room)
		}
	}()
	return err
}

// receive fills the queue until the client has sent everything, or the stream ends.
func (a *appendStream) receive() {
	a.turn.Lock()
	defer func() {
		a.ended = true
		a.held.drop()
		a.release(a.room)
		close(a.queue)
		a.turn.Unlock()
	}()
	defer a.service.faults.recovered("AppendStream", func(err error) { a.end(err) })
	for {
		received, err := a.awaitClient()
		switch {
		case a.ended, err == io.EOF:
			return
		case err != nil:
			a.end(check.GoneAway(a.ctx, err))
			return
		case !a.take(received):
			return
		}
	}
}

// awaitClient gives up the turn until the next append has come. It returns io.EOF only when none is held any more.
func (a *appendStream) awaitClient() (*StreamedAppend, error) {
	a.turn.Unlock()
	defer a.turn.Lock()
	received, err := a.client.Receive()
	if err == io.EOF {
		a.held.watching.Wait()
	}
	return received, err
}

// take waits for room for a request, adds the append to the next group, and proposes the group when
// it is complete. It reports false if the stream ends.
func (a *appendStream) take(received *StreamedAppend) bool {
	if received.Appends > 0 {
		if err := a.acquire(received.Appends, received.Bytes); err != nil {
			return a.end(err)
		}
		a.next.timelines = slices.Grow(a.next.timelines, int(received.Appends))
	}
	var id tidemark.TimelineID
	err := received.Err
	if err != nil && received.Last {
		return a.end(err)
	}
	if err == nil {
		id = received.Append.Draft.Timeline
		err = Within("append", validateAppend(received.Append))
	}
	if err == nil {
		err = Within("append", a.service.guard.authorizeAppend(a.ctx, received.Append))
		if err != nil && !IsFinal(err) {
			return a.endAfter(err)
		}
	}
	if err != nil {
		a.next.refuse(received.Tag, id, err)
		return received.More || a.propose(true)
	}
	if a.held.has(id) || a.service.slowTimed(received.Append) != nil {
		return a.hold(received)
	}
	a.held.passed = true
	if !received.Append.FanOut.None() || a.service.appender.reachesSet(received.Append) ||
		reachesFollowers(a.service.store, &received.Append.Draft) {
		return a.takeFanOut(received)
	}
	command := received.command()
	if !a.next.hasRoom(command) && !a.propose(false) {
		return false
	}
	a.next.add(received.Tag, id, command)
	return received.More || a.propose(true)
}

// hold sets an append aside, after those that were taken so far. It keeps none of its request's room.
func (a *appendStream) hold(received *StreamedAppend) bool {
	if !a.propose(!received.More) {
		return false
	}
	if !received.More {
		a.release(a.room)
		a.room = room{}
	}
	return a.held.add(received) || a.end(errTimersLag)
}

// takeFanOut proposes an append alone, because it may have to wait for the turn of its conversation.
func (a *appendStream) takeFanOut(received *StreamedAppend) bool {
	if !a.propose(false) {
		return false
	}
	a.next.add(received.Tag, received.Append.Draft.Timeline, received.command())
	return a.propose(!received.More)
}

func (r *StreamedAppend) command() []byte {
	if a := r.Append; r.Command != nil && !a.Participant && !a.BoundCursors && !a.AsUser { // authorization sets those
		return r.Command
	}
	return r.Append.Encode()
}

// propose proposes the next group, if there is one, and passes it to the answering goroutine. whole
// says that it is the last one of its request. It reports false if the stream ends.
func (a *appendStream) propose(whole bool) bool {
	group := a.next
	switch {
	case group.count == 0:
		return true
	case a.service.isStopping():
		return a.end(tidemark.ErrStopping)
	}
	a.next = &appendGroup{}
	if whole {
		group.room, a.room = a.room, room{}
	}
	group.proposed = time.Now()
	if len(group.commands) > 0 {
		group.pending = a.pipeline.ProposeAsync(group.commands...)
	}
	return a.pass(group)
}

// end has the answering goroutine end the stream with err. What was not proposed is not answered. It
// returns false.
func (a *appendStream) end(err error) bool {
	a.ended = true
	a.pass(&appendGroup{end: err})
	return false
}

// endAfter is end after the appends that were taken so far.
func (a *appendStream) endAfter(err error) bool { return a.propose(false) && a.end(err) }

// pass passes the group to the answering goroutine. It reports false if that is gone.
func (a *appendStream) pass(group *appendGroup) bool {
	select {
	case a.queue <- group:
		return true
	case <-a.ctx.Done():
		a.release(group.room)
		return false
	}
}

// acquire waits for room for a request.
func (a *appendStream) acquire(items, bytes int64) error {
	wanted := room{min(items, int64(a.service.limits.StreamItems)), bytes}
	if err := a.items.Acquire(a.ctx, wanted.items); err != nil {
		return err
	}
	if err := a.bytes.Acquire(a.ctx, a.clamp(bytes)); err != nil {
		a.items.Release(wanted.items)
		return err
	}
	if err := a.service.admission.waitBytes(a.ctx, items, bytes); err != nil {
		a.items.Release(wanted.items)
		a.bytes.Release(a.clamp(bytes))
		return err
	}
	a.room = wanted
	return nil
}

func (a *appendStream) release(r room) {
	if r.items > 0 {
		a.service.admission.bytes.release(a.ctx, r.bytes)
		a.bytes.Release(a.clamp(r.bytes))
		a.items.Release(r.items)
	}
}

// clamp admits a single request that is larger than all the room when it is alone.
func (a *appendStream) clamp(bytes int64) int64 { return min(bytes, a.service.limits.StreamBytes) }

// answer replies to each group of the queue until the client has sent everything and has all
// answers (nil), or the stream has to end.
func (a *appendStream) answer() error {
	patience := time.NewTimer(a.service.limits.CallTimeout)
	defer patience.Stop()
	for queue, recheck := a.queue, a.service.guard.rechecks(); queue != nil || len(a.late.waiting) > 0; {
		if len(a.queue) == 0 {
			if err := a.flush(); err != nil {
				return err
			}
		}
		select {
		case group, more := <-queue:
			if !more {
				queue = nil
			} else if err := a.reply(group, patience); err != nil {
				return err
			}
		case outcome := <-a.late.outcomes:
			if err := a.late.settle(&outcome, a.client); err != nil {
				return err
			}
		case <-recheck:
			// The receiver ends a busy stream in its place. Here, it may have proposed more.
			if _, err := a.service.guard.permissions(a.ctx); err != nil && len(a.queue) == 0 {
				return errors.Join(tidemark.ErrOutcomeUnknown, err)
			}
		case <-a.service.stopping:
			// What is queued is answered. The receiver, which may wait for a client that sends
			// nothing, adds at most a group that says the same.
			for len(a.queue) > 0 {
				if err := a.reply(<-a.queue, patience); err != nil {
					return err
				}
			}
			return tidemark.ErrStopping
		}
	}
	return nil
}

// reply answers the appends of a group; an error ends the stream.
func (a *appendStream) reply(group *appendGroup, patience *time.Timer) error {
	defer a.release(group.room)
	var proposal raftlog.Proposal
	var failure error
	if group.pending != nil {
		proposal, failure = a.outcome(group, patience)
	}
	took := time.Since(group.proposed)
	a.service.CountLoad(a.ctx, busiest.Call{Written: group.timelines, Took: took})
	if failure != nil && !IsFinal(failure) {
		return a.service.admission.countRefusal(failure)
	}
	a.traceGroup(group, &proposal)
	refused, results := group.refused, proposal.Results
	var w Written[fsm.AppendResult]
	for i := range group.count {
		err := failure
		switch {
		case len(refused) > 0 && refused[0].at == i:
			err, refused = refused[0].err, refused[1:]
		case failure == nil:
			w.Position = proposal.Position
			w.Result, err = a.service.appender.appended(a.ctx, results[0], took)
			command := group.commands[len(group.commands)-len(results)]
			if results = results[1:]; neededRun(err) != nil {
				a.late.add(lateRetry{group.tag + uint64(i), command, group.proposed})
				continue
			}
		}
		if err != nil && !IsFinal(err) {
			return err
		}
		if err := a.client.Reply(group.tag+uint64(i), &w, err); err != nil {
			return unheard(err)
		}
	}
	return group.end
}

// unheard is the error of a reply that did not reach the client: its append may be applied.
func unheard(err error) error {
	if err == nil {
		return nil
	}
	return errors.Join(tidemark.ErrOutcomeUnknown, err)
}

func (a *appendStream) flush() error { return unheard(a.client.Flush()) }

// outcome waits for a group that was proposed, at most CallTimeout after that. Meanwhile the client
// gets the answers before it.
func (a *appendStream) outcome(group *appendGroup, patience *time.Timer) (p raftlog.Proposal, _ error) {
	select {
	case <-group.pending.Done():
	default:
		if err := a.flush(); err != nil {
			return p, err
		}
		limit := a.service.limits.CallTimeout
		patience.Reset(time.Until(group.proposed.Add(limit)))
		select {
		case <-group.pending.Done():
		case <-patience.C:
			return p, fmt.Errorf("%w: no answer within %v", tidemark.ErrOutcomeUnknown, limit)
		case <-a.ctx.Done():
			return p, fmt.Errorf("%w: %w", tidemark.ErrOutcomeUnknown, a.ctx.Err())
		}
	}
	return group.pending.Wait(context.Background())
}
