package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/metadata"

	"tidemark"
	"tidemark/internal/api/wire"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// frameBytes and frameAppends are how much the sender takes from the queue at a time, and so the
	// size of a frame. A larger append is a frame of its own.
	frameBytes   = 64 << 10
	frameAppends = 512
	// watchesPerStall is how often watch checks a stream within one stall timeout.
	watchesPerStall = 4
	// lostReplyFactor is how many stall timeouts one append may stay unanswered while newer ones
	// are answered.
	lostReplyFactor = 4
	// acceptPatience is how long appends wait for a node to accept their stream. The oldest nodes never say so.
	acceptPatience = time.Second
)

var (
	errStalled   = errors.New("node has sent no answer")
	errLostReply = errors.New("node left an append unanswered")
)

// stream is one AppendStream to a node.
type stream struct {
	p      *pipeline
	node   *endpoint
	ctx    context.Context
	cancel context.CancelCauseFunc
	calls  pb.TimelineService_AppendStreamClient
	// received is closed when the receiver has ended. ended is then why, or nil if the stream ended
	// as intended.
	received chan struct{}
	ended    error
	// accepted is closed when the node has sent the header by which it accepts the stream.
	accepted chan struct{}
	// watchers are the goroutines other than the sender and the receiver.
	watchers sync.WaitGroup

	// pipeline.mu guards the fields below.

	// owed holds the appends that were sent and not answered, even if their callers have given up.
	owed     owed
	answered int
	// framed reports whether the node understands frames.
	framed bool
	// unanswered is how many appends were owed when the stream ended.
	unanswered int
	// draining stops the sender, so that the client can switch to another node.
	draining bool
}

// attempt sends the queue over one stream to the node. It returns a nil failure if the stream ended
// as intended: because everything is answered, or to switch to another node.
func (p *pipeline) attempt(node *endpoint) (*stream, *failure) {
	begin := time.Now()
	s := &stream{p: p, node: node, received: make(chan struct{}), accepted: make(chan struct{})}
	s.ctx, s.cancel = context.WithCancelCause(p.c.ctx)
	link := node.conn.link()
	f := s.serve()
	if f != nil && f.verdict == unknown && link.isRetired() {
		f.err = fmt.Errorf("%s: %w", node.address, errMoved)
	}
	s.cancel(context.Canceled)
	s.watchers.Wait()
	s.takeBack(f)
	if p.c.options.observer != nil {
		p.c.options.observer(Attempt{
			Operation:  "AppendStream",
			Endpoint:   node.address,
			Duration:   time.Since(begin),
			Answered:   s.answered,
			Unanswered: s.unanswered,
			Err:        f.observed(s.unanswered > 0),
		})
	}
	return s, f
}

// takeBack returns all unanswered appends to the unsent part of the queue. Appends that the node
// has certainly not applied no longer count as sent.
func (s *stream) takeBack(f *failure) {
	s.p.mu.Lock()
	defer s.p.mu.Unlock()
	s.unanswered = s.owed.count
	if f.refusedRest(s.answered) {
		for _, pending := range s.owed.appends {
			if pending != nil {
				pending.streams--
			}
		}
	}
	s.p.unsent = s.p.head
}

func (s *stream) serve() *failure {
	s.p.c.nodes.watchLeader()
	s.watchers.Go(s.follow)
	if err := s.p.c.connect(s.ctx, s.node); err != nil {
		return unreachable(s.node.address, err)
	}
	s.watchers.Go(s.watch)
	ctx := metadata.AppendToOutgoingContext(s.ctx, wire.FramesKey, wire.FramesVersion)
	calls, err := s.node.timelines.AppendStream(ctx, withMessages...)
	if err != nil {
		return s.failure(err)
	}
	s.calls = calls
	go s.receive()
	if s.awaitAccepted() {
		err = s.send()
	}
	if err != nil && !errors.Is(err, io.EOF) {
		// This error is on our side, so the stream does not end by itself.
		s.cancel(err)
	}
	<-s.received
	if s.ended != nil {
		return s.failure(s.ended)
	}
	return nil
}

// awaitAccepted holds appends back while the cluster refuses streams. An append that is on its way when its caller
// gives up has an unknown outcome, although the node is about to refuse it. It reports false if the stream has ended.
func (s *stream) awaitAccepted() bool {
	if !s.p.shutOut || s.p.unframed {
		return true
	}
	patience := time.NewTimer(acceptPatience)
	defer patience.Stop()
	select {
	case <-s.received:
		return false
	case <-s.accepted:
	case <-patience.C:
	}
	return true
}

// failure returns why the stream failed: the reason for which the client gave it up, if there is
// one, and err otherwise.
func (s *stream) failure(err error) *failure {
	switch cause := context.Cause(s.ctx); {
	case cause == nil, errors.Is(cause, context.Canceled):
		return understand(s.node.address, err)
	case errors.Is(cause, errSuperseded):
		return &failure{verdict: unknown, err: fmt.Errorf("%s: %w", s.node.address, cause)}
	default:
		s.p.c.options.logger.Warn("append stream given up", "endpoint", s.node.address, "error", cause)
		return &failure{verdict: unknown, err: fmt.Errorf("%s: %w", s.node.address, cause)}
	}
}

// send sends appends until the stream ends, drains, or everything is done.
func (s *stream) send() error {
	var batch batchToSend
	for {
		if !s.take(&batch) {
			return s.finish()
		}
		if len(batch.commands) == 0 {
			if !s.rest() {
				return nil
			}
			continue
		}
		if err := s.pass(&batch); err != nil {
			return err
		}
	}
}

// finish ends the stream as intended. A draining stream first receives the remaining answers. If
// everything is done, it ends at once.
func (s *stream) finish() error {
	s.p.mu.Lock()
	draining := s.draining
	s.p.mu.Unlock()
	if !draining {
		s.cancel(context.Canceled)
	}
	return s.calls.CloseSend()
}

// batchToSend is some appends with consecutive tags.
type batchToSend struct {
	tag      uint64
	commands [][]byte
	framed   bool
}

// take moves unsent appends to the stream, as many as the allowance permits and a frame holds. It
// reports false when there will be no more.
func (s *stream) take(batch *batchToSend) bool {
	p := s.p
	p.mu.Lock()
	defer p.mu.Unlock()
	clear(batch.commands)
	*batch = batchToSend{tag: s.owed.next(), commands: batch.commands[:0], framed: s.framed}
	if s.draining || p.closing && p.head == nil {
		return false
	}
	for size := 0; p.unsent != nil && s.owed.count < p.allowance && len(batch.commands) < frameAppends; {
		pending := p.unsent
		if size += len(pending.command); size > frameBytes && len(batch.commands) > 0 {
			break
		}
		p.unsent = pending.next
		pending.streams++
		s.owed.add(pending)
		batch.commands = append(batch.commands, pending.command)
	}
	p.asleep = len(batch.commands) == 0
	return true
}

// pass passes the appends to gRPC: as one frame, or one by one to a node that does not understand
// frames, or has not said so yet.
func (s *stream) pass(batch *batchToSend) error {
	if batch.framed {
		return s.calls.SendMsg(&wire.AppendStreamRequest{Tag: batch.tag, Frame: batch.commands})
	}
	for i, command := range batch.commands {
		tag := batch.tag + uint64(i)
		var a wire.Append
		_, err := a.DecodeCommand(command)
		if err == nil {
			err = s.calls.SendMsg(&wire.AppendStreamRequest{Tag: tag, Append: requestOf(&a)})
		}
		if err != nil {
			s.notSent(tag+1, batch.commands[i+1:])
			return err
		}
	}
	return nil
}

// rest waits until there is something to do. It reports false when the stream has ended.
func (s *stream) rest() bool {
	select {
	case <-s.p.wake:
		// Other callers are about to append too, mostly those that the last answers have woken. Let
		// them run first, so that their appends go into the same frame.
		runtime.Gosched()
		return true
	case <-s.received:
		s.p.stayAwake()
		return false
	}
}

// notSent undoes take for appends that were never passed to gRPC. The first one has the tag.
func (s *stream) notSent(tag uint64, commands [][]byte) {
	s.p.mu.Lock()
	defer s.p.mu.Unlock()
	for i := range commands {
		if pending := s.owed.take(tag + uint64(i)); pending != nil {
			pending.streams--
		}
	}
}

// receive settles the appends that the node answers.
func (s *stream) receive() {
	defer close(s.received)
	// The header comes at once from a node that understands frames, and with the first reply from
	// others. An error comes again from RecvMsg.
	if header, err := s.calls.Header(); err == nil && slices.Contains(header.Get(wire.FramesKey), wire.FramesVersion) {
		s.p.mu.Lock()
		s.framed = true
		s.p.mu.Unlock()
		close(s.accepted)
	}
	var reply appendReply
	for {
		err := s.calls.RecvMsg(&reply)
		if err == nil {
			if err = s.settle(&reply); err != nil {
				// The sender may be blocked on a node that no longer reads.
				s.cancel(err)
			}
		}
		if err != nil {
			if !s.isDone(err) {
				s.ended = err
			}
			return
		}
	}
}

// isDone reports whether err is the intended end of the stream.
func (s *stream) isDone(err error) bool {
	s.p.mu.Lock()
	defer s.p.mu.Unlock()
	return s.draining && err == io.EOF || s.p.closing && s.p.head == nil
}

// settle records the outcomes in a reply. An error means that the stream must end: the node does not
// follow the API, or an append must be sent again.
func (s *stream) settle(reply *appendReply) error {
	position, err := s.p.c.observeToken(reply.Position)
	if err != nil {
		return err
	}
	p := s.p
	p.mu.Lock()
	settled := reply.settled[:0]
	for i := range reply.Outcomes {
		var pending *Pending
		if pending, err = s.settleOne(reply.Tag+uint64(i), &reply.Outcomes[i], position); err != nil {
			break
		}
		if pending != nil {
			settled = append(settled, pending)
		}
	}
	p.admit()
	if p.unsent != nil || p.closing && p.head == nil {
		p.signal()
	}
	p.mu.Unlock()
	for _, pending := range settled {
		pending.announce()
	}
	clear(settled)
	reply.settled = settled
	return err
}

// settleOne records one outcome. It returns the append if somebody may still wait for it. The caller
// holds pipeline.mu.
func (s *stream) settleOne(tag uint64, o *wire.AppendOutcome, position tidemark.Position) (*Pending, error) {
	var outcome *failure
	if o.Error != nil {
		if outcome = understandItem(s.node.address, o.Error); outcome.verdict != final {
			// A retry on the same stream would come after newer appends, so the stream ends
			// instead.
			return nil, outcome.err
		}
	}
	pending := s.owed.take(tag)
	if pending == nil {
		return nil, fmt.Errorf("node answered tag %d, which is not owed", tag)
	}
	s.answered++
	s.p.allowance = min(s.p.allowance+1, s.p.c.options.inFlightMessages)
	if outcome != nil {
		if !s.p.settle(pending, pending.failed(outcome)) {
			return nil, nil
		}
		return pending, nil
	}
	if !s.p.settle(pending, nil) {
		return nil, nil
	}
	pending.result = AppendResult{
		Timeline: pending.draft.Timeline, ID: pending.draft.ID, SeqID: o.SeqID, ServerTime: o.ServerTime.Go(),
		Digest: o.Digest, Duplicate: o.Duplicate, Position: position,
		Inboxes: o.Inboxes, RecipientsVersion: o.RecipientsVersion,
	}
	if o.Digest == (tidemark.Digest{}) { // the retry of a trimmed message
		pending.result.ServerTime = time.Time{}
	}
	return pending, nil
}

// failed returns the error of an append that a node refused for good. If an earlier stream carried
// the append too, that attempt may still be applied.
func (pending *Pending) failed(f *failure) error {
	if pending.streams > 1 && !settles(f.err) && !errors.Is(f.err, tidemark.ErrInvalid) {
		return &UnknownOutcomeError{Draft: pending.draft, cause: errors.New(f.err.Error())}
	}
	return fmt.Errorf("append of %q to %q: %w", pending.draft.ID, pending.draft.Timeline, f.err)
}

// watch gives up the stream if the node owes answers and sends none, and drains it if another node
// leads.
func (s *stream) watch() {
	ticker := time.NewTicker(s.p.c.options.stallTimeout / watchesPerStall)
	defer ticker.Stop()
	var w watched
	refreshed := time.Now()
	for {
		select {
		case <-s.ctx.Done():
			return
		case now := <-ticker.C:
			progress, err := s.look(&w)
			if w.idle > 1 {
				s.node.suspect()
			}
			if err != nil {
				s.cancel(err)
				return
			}
			if progress && now.Sub(refreshed) >= s.p.c.options.leaderRefresh {
				refreshed = now
				s.watchers.Go(s.followLeader)
			}
		}
	}
}

// watched is what watch found in its previous check.
type watched struct {
	answered int
	// idle counts consecutive checks without an answer while the node owed some.
	idle int
	// oldest is the first append in the queue, and looks is for how many checks it has been.
	oldest *Pending
	looks  int
}

// look updates w. It returns an error if the stream stalls, and reports whether there were new
// answers.
func (s *stream) look(w *watched) (progress bool, err error) {
	s.p.mu.Lock()
	defer s.p.mu.Unlock()
	progress = s.answered > w.answered
	w.answered = s.answered
	switch {
	case progress || s.owed.count == 0:
		w.idle = 0
	default:
		w.idle++
	}
	if oldest := s.p.head; oldest != nil && oldest == w.oldest && oldest != s.p.unsent {
		w.looks++
	} else {
		w.oldest, w.looks = oldest, 0
	}
	switch {
	case w.idle > watchesPerStall:
		return progress, fmt.Errorf("%w for %v", errStalled, s.p.c.options.stallTimeout)
	case w.looks > watchesPerStall*lostReplyFactor:
		return progress, fmt.Errorf("%w for %v", errLostReply, lostReplyFactor*s.p.c.options.stallTimeout)
	}
	return progress, nil
}

// followLeader drains the stream if another node leads: the client sends no more appends on it,
// receives the remaining answers, and opens the next stream to the leader.
func (s *stream) followLeader() {
	leader := s.p.c.nodes.discover(s.ctx, discoveryTimeout)
	if leader == nil || leader == s.node {
		return
	}
	s.p.mu.Lock()
	s.draining = true
	s.p.signal()
	s.p.mu.Unlock()
	s.p.c.options.logger.Debug("append stream follows the leader", "from", s.node.address, "to", leader.address)
}
