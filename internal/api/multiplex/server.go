package multiplex

import (
	"context"
	"io"
	"runtime"
	"sync"
	"time"

	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/internal/api/multiplex/multiplexpb"
	"tidemark/internal/raftlog"
	"tidemark/internal/workers"
)

// Session does a call for one user, and returns the encoded response or a status. It is called concurrently.
type Session func(ctx context.Context, method string, request []byte) ([]byte, error)

// Handler is what a node serves a stream with.
type Handler struct {
	// Context is that of all calls, and must end with the stream.
	Context context.Context
	// Introduce returns the session of a token. It holds up all other users, so it must not verify the token.
	Introduce func(token string) Session
	// Leave ends the stream in order: calls that have begun are answered, and no others begin.
	Leave <-chan struct{}
}

// server is the node's end of one stream.
type server struct {
	Handler
	downstream multiplexpb.MultiplexService_MultiplexServer
	workers    workers.Pool
	running    sync.WaitGroup
	// places has a token for each call whose answer has not been sent.
	places chan struct{}
	wake   chan struct{}

	mu      sync.Mutex // guards the fields below
	answers []*multiplexpb.Answer
	// open cancels the calls that have no answer yet, by their ids. After closed, none begins.
	open   map[uint64]context.CancelFunc
	closed bool
}

// Serve serves a stream until it fails, or until the gateway or the node leaves. No call runs afterwards.
func Serve(downstream multiplexpb.MultiplexService_MultiplexServer, h Handler) error {
	s := &server{
		Handler: h, downstream: downstream, places: make(chan struct{}, maxCalls), wake: make(chan struct{}, 1),
		open: map[uint64]context.CancelFunc{},
	}
	var cancel context.CancelFunc
	s.Context, cancel = context.WithCancel(h.Context)
	defer func() {
		s.close()
		cancel()
		s.running.Wait()
		s.workers.Close()
	}()
	if err := downstream.Send(&multiplexpb.MultiplexResponse{}); err != nil {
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
		ofWrites := raftlog.WithCompany(s.Context, countWrites(frame))
		for _, c := range frame.GetCalls() {
			session, err := sessions.of(c)
			if err != nil {
				return err
			}
			ctx := s.Context
			if isWrite(c.GetMethod()) {
				ctx = ofWrites
			}
			if ctx, err = s.admit(ctx, c); err != nil {
				return err
			}
			s.workers.Go(func() { s.answer(do(ctx, session, c)) })
		}
	}
}

func countWrites(frame *multiplexpb.MultiplexRequest) (n int) {
	for _, c := range frame.GetCalls() {
		if isWrite(c.GetMethod()) {
			n++
		}
	}
	return n
}

// maxTimeout keeps a number of the gateway from overflowing.
const maxTimeout = time.Hour

// admit waits for a place, and returns the context of the call. answer must then follow. io.EOF says that no call may
// begin any more.
func (s *server) admit(ctx context.Context, c *multiplexpb.Call) (context.Context, error) {
	select {
	case s.places <- struct{}{}:
	case <-s.Context.Done():
		return nil, io.EOF
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch micros := min(c.GetTimeoutMicros(), uint64(maxTimeout.Microseconds())); {
	case s.closed:
		return nil, io.EOF
	case s.open[c.GetId()] != nil:
		return nil, tidemark.Invalid("id", "is that of a call without an answer")
	case micros > 0:
		ctx, s.open[c.GetId()] = context.WithTimeout(ctx, time.Duration(micros)*time.Microsecond)
	default:
		ctx, s.open[c.GetId()] = context.WithCancel(ctx)
	}
	s.running.Add(1)
	return ctx, nil
}

func (s *server) cancel(ids []uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, id := range ids {
		if cancel := s.open[id]; cancel != nil {
			cancel()
		}
	}
}

func do(ctx context.Context, session Session, c *multiplexpb.Call) *multiplexpb.Answer {
	response, err := session(ctx, c.GetMethod(), c.GetRequest())
	if err == nil {
		return &multiplexpb.Answer{Id: c.GetId(), Response: response}
	}
	failure := status.Convert(err)
	encoded, err := proto.Marshal(failure.Proto())
	if err != nil { // its text is not UTF-8
		encoded, _ = proto.Marshal(status.New(failure.Code(), "").Proto())
	}
	return &multiplexpb.Answer{Id: c.GetId(), Status: encoded}
}

func (s *server) answer(a *multiplexpb.Answer) {
	defer s.running.Done()
	s.mu.Lock()
	s.answers = append(s.answers, a)
	cancel := s.open[a.GetId()]
	delete(s.open, a.GetId())
	s.mu.Unlock()
	cancel()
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
