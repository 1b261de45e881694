package multiplex

import (
	"context"
	"io"
	"runtime"
	"slices"
	"sync"
	"time"

	"tidemark"
	"tidemark/internal/api/multiplex/multiplexpb"
	pb "tidemark/rpc/tidemarkv1"
)

// Session does calls for one user, concurrently.
type Session interface {
	// Do returns the encoded response or a status. ctx has the call's deadline and headers.
	Do(ctx context.Context, call *multiplexpb.Call) ([]byte, error)
}

// Call is a call at the node's end of a stream.
type Call struct {
	*multiplexpb.Call
	Session Session

	server *server
	// answer and alone belong to the goroutine of Handler.Write.
	answer *multiplexpb.Answer
	alone  bool
	// server.mu guards these. cancel is nil unless the call runs alone.
	cancel    context.CancelFunc
	cancelled bool
}

// Answer sets the encoded response or the status.
func (c *Call) Answer(response []byte, err error) { c.answer = AnswerOf(response, err) }

// Alone has the session do the call, at once and on another goroutine.
func (c *Call) Alone() {
	c.alone = true
	go c.server.doAlone(c)
}

// IsOpen reports whether neither Answer nor Alone was called.
func (c *Call) IsOpen() bool { return !c.alone && c.answer == nil }

// Handler is what a node serves a stream with.
type Handler struct {
	// Context is that of all calls, and must end with the stream.
	Context context.Context
	// Introduce returns the session of a token. It holds up all other users, so it must not verify the token.
	Introduce func(token string) Session
	// Write does the appends and acknowledgements of one frame. It calls Answer or Alone of each, and the answers
	// leave when it returns. It is called concurrently, always with the same context.
	Write func(context.Context, []*Call)
	// Leave ends the stream in order: calls that have begun are answered, and no others begin.
	Leave <-chan struct{}
}

// server is the node's end of one stream.
type server struct {
	Handler
	downstream multiplexpb.MultiplexService_MultiplexServer
	running    sync.WaitGroup
	// places has a token for each call whose answer has not been sent.
	places chan struct{}
	wake   chan struct{}

	mu      sync.Mutex // guards the fields below
	answers []*multiplexpb.Answer
	// open has the calls that have no answer yet, by their ids. After closed, none begins.
	open   map[uint64]*Call
	closed bool
}

// Serve serves a stream until it fails, or until the gateway or the node leaves. No call runs afterwards.
func Serve(downstream multiplexpb.MultiplexService_MultiplexServer, h Handler) error {
	s := &server{
		Handler: h, downstream: downstream, places: make(chan struct{}, maxCalls), wake: make(chan struct{}, 1),
		open: map[uint64]*Call{},
	}
	var cancel context.CancelFunc
	s.Context, cancel = context.WithCancel(h.Context)
	defer func() {
		s.close()
		cancel()
		s.running.Wait()
	}()
	if err := downstream.Send(&multiplexpb.MultiplexResponse{Extended: true}); err != nil {
		return err
	}
	received := make(chan error, 1)
	go func() { received <- s.receive() }() // it ends when the stream does
	for leave := h.Leave; ; {
		select {
		case <-s.wake:
			runtime.Gosched() // the other calls of the same entry or read index are about to end too
		case <-leave:
			leave = nil
			s.close()
		case err := <-received:
			if err != io.EOF {
				return err
			}
			s.close()
		case <-s.Context.Done():
			return s.Context.Err()
		}
		if more, err := s.sendAnswers(); err != nil || !more {
			return err
		}
	}
}

func (s *server) close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closed = true
}

// receive begins calls, and returns io.EOF if no more may begin.
func (s *server) receive() error {
	sessions := sessionTable{introduce: s.Introduce}
	for {
		frame, err := s.downstream.Recv()
		if err != nil {
			return err
		}
		s.cancel(frame.GetCancelled())
		for calls := range slices.Chunk(frame.GetCalls(), frameCalls) {
			if err := s.begin(calls, &sessions); err != nil {
				return err
			}
		}
	}
}

// begin begins calls of one frame, up to the first error.
func (s *server) begin(frame []*multiplexpb.Call, sessions *sessionTable) (err error) {
	var writes []*Call
	calls := make([]Call, len(frame))
	for i := range calls {
		c := &calls[i]
		*c = Call{Call: frame[i], server: s}
		if c.Session, err = sessions.of(c.Call); err != nil {
			break
		}
		if err = s.admit(c); err != nil {
			break
		}
		switch c.GetMethod() {
		case pb.TimelineService_Append_FullMethodName, pb.TimelineService_Ack_FullMethodName:
			writes = append(writes, c)
		default:
			c.Alone()
		}
	}
	if len(writes) > 0 {
		s.running.Add(1) // the writes keep the count above 0
		go s.write(writes)
	}
	return err
}

// admit waits for a place. answer must then follow. io.EOF says that no call may begin any more.
func (s *server) admit(c *Call) error {
	select {
	case s.places <- struct{}{}:
	case <-s.Context.Done():
		return io.EOF
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.closed:
		return io.EOF
	case s.open[c.GetId()] != nil:
		return tidemark.Invalid("id", "is that of a call without an answer")
	}
	s.open[c.GetId()] = c
	s.running.Add(1)
	return nil
}

func (s *server) cancel(ids []uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, id := range ids {
		if c := s.open[id]; c != nil {
			if c.cancelled = true; c.cancel != nil {
				c.cancel()
			}
		}
	}
}

func (s *server) write(calls []*Call) {
	defer s.running.Done()
	s.Write(s.Context, calls)
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range calls {
		if !c.alone {
			s.answer(c, c.answer)
		}
	}
}

func (s *server) doAlone(c *Call) {
	ctx := s.contextOf(c)
	answer := AnswerOf(c.Session.Do(withHeaders(ctx, c.Call), c.Call))
	s.mu.Lock()
	defer s.mu.Unlock()
	c.cancel()
	s.answer(c, answer)
}

// maxTimeout keeps a number of the gateway from overflowing.
const maxTimeout = time.Hour

// contextOf sets the cancel of a call.
func (s *server) contextOf(c *Call) (ctx context.Context) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if micros := min(c.GetTimeoutMicros(), uint64(maxTimeout.Microseconds())); micros > 0 {
		ctx, c.cancel = context.WithTimeout(s.Context, time.Duration(micros)*time.Microsecond)
	} else {
		ctx, c.cancel = context.WithCancel(s.Context)
	}
	if c.cancelled {
		c.cancel()
	}
	return ctx
}

// answer is called with mu held.
func (s *server) answer(c *Call, a *multiplexpb.Answer) {
	a.Id = c.GetId()
	s.answers = append(s.answers, a)
	delete(s.open, a.Id)
	s.running.Done()
	signal(s.wake)
}

// sendAnswers sends those that wait, and reports whether more may come.
func (s *server) sendAnswers() (more bool, err error) {
	s.mu.Lock()
	answers := s.answers
	s.answers = nil
	more = !s.closed || len(s.open) > 0
	s.mu.Unlock()
	for len(answers) > 0 {
		n := 0
		for size := 0; n < len(answers) && size < frameBytes; n++ {
			size += len(answers[n].GetResponse()) + len(answers[n].GetStatus())
		}
		if err := s.downstream.Send(&multiplexpb.MultiplexResponse{Answers: answers[:n:n]}); err != nil {
			return false, err
		}
		for range n {
			<-s.places
		}
		answers = answers[n:]
	}
	return more, nil
}
