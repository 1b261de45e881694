package multiplex

import (
	"context"
	"errors"
	"io"
	"runtime"
	"slices"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/internal/api/multiplex/multiplexpb"
	"tidemark/internal/overload"
	pb "tidemark/rpc/tidemarkv1"
)

// Session does calls for one user, concurrently.
type Session interface {
	// Do returns the answer, without its id. ctx has the call's deadline and headers. Equal views are one pointer.
	Do(ctx context.Context, call *multiplexpb.Call) *multiplexpb.Answer
}

// Call is a call at the node's end of a stream.
type Call struct {
	*multiplexpb.Call
	Session Session

	server   *server
	received time.Time
	// charge is what the call holds of the account until it has an answer.
	charge int64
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
	c.server.node.run(c)
}

// IsOpen reports whether neither Answer nor Alone was called.
func (c *Call) IsOpen() bool { return !c.alone && c.answer == nil }

// Handler is what a node serves a stream with.
type Handler struct {
	// Context is that of all calls, and must end with the stream.
	Context context.Context
	// Introduce returns the session of a token. It holds up all other users, so it must not verify the token.
	Introduce func(token string) Session
	// Certified makes the calls without a token. It is nil on the stream of a gateway.
	Certified Session
	// Write does the appends and acknowledgements of one frame of a gateway, and is nil on any other stream. It calls
	// Answer or Alone of each, and the answers leave when it returns. It is called concurrently, always with the same
	// context.
	Write func(context.Context, []*Call)
	// View answers a question, and Leads reports whether the node leads. Neither may block.
	View  func() *multiplexpb.View
	Leads func() bool
	// Account is that of the connection. If it has no room for a large answer, NoRoom returns the status that replaces
	// the answer, or nil if the client must get it.
	Account *overload.Account
	NoRoom  func(method string) error
	// Leave ends the stream in order: calls that have begun are answered, and no others begin.
	Leave <-chan struct{}
	// Stopped is closed when the node serves no further streams.
	Stopped <-chan struct{}
}

// server is the node's end of one stream.
type server struct {
	Handler
	node       *Node
	downstream multiplexpb.MultiplexService_MultiplexServer
	// fail ends Context, with the error of the stream.
	fail context.CancelCauseFunc
	// running counts the calls and questions until they have left their answer to a sender, or have sent it.
	running sync.WaitGroup
	// places has a token for each call whose answer has not been sent.
	places chan struct{}
	// lastView belongs to the sender.
	lastView *multiplexpb.View

	mu sync.Mutex // guards the fields below
	// answers wait for a frame, and so does view, which answers question. sending says that a goroutine sends them.
	answers  []*multiplexpb.Answer
	question uint64
	view     *multiplexpb.View
	sending  bool
	// open has the calls that have no answer yet, by their ids. After closed, none begins.
	open   map[uint64]*Call
	closed bool
}

// Serve serves a stream until it fails, or until the client or the node leaves. No call runs afterwards.
func (n *Node) Serve(downstream multiplexpb.MultiplexService_MultiplexServer, h Handler) error {
	s := &server{
		Handler: h, node: n, downstream: downstream, places: make(chan struct{}, maxCalls), open: map[uint64]*Call{},
	}
	s.Context, s.fail = context.WithCancelCause(h.Context)
	defer s.fail(nil)
	first := &multiplexpb.MultiplexResponse{Extended: true, Role: s.role(), View: h.View()}
	if err := downstream.Send(first); err != nil {
		return err
	}
	received := make(chan struct{})
	go func() { // it ends when the stream does
		defer close(received)
		// Without room for the next frame, the stream ends in order too. So the client knows what never began.
		if err := s.receive(); err != io.EOF && !errors.Is(err, tidemark.ErrOverloaded) {
			s.fail(err)
		}
	}()
	select {
	case <-received:
	case <-h.Leave:
	case <-s.Context.Done():
	}
	s.mu.Lock()
	s.closed = true
	s.mu.Unlock()
	s.running.Wait()
	return context.Cause(s.Context)
}

func (s *server) role() multiplexpb.Role {
	switch {
	case !s.Leads():
		return multiplexpb.Role_ROLE_UNSPECIFIED
	case s.node.isBusy():
		return multiplexpb.Role_ROLE_BUSY_LEADER
	}
	return multiplexpb.Role_ROLE_LEADER
}

// receive begins calls, and returns io.EOF if no more may begin.
func (s *server) receive() error {
	sessions := sessionTable{most: limitsOf(s.Write != nil), introduce: s.Introduce, certified: s.Certified}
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
		if question := frame.GetQuestion(); question > 0 {
			s.testify(question)
		}
	}
}

// testify answers a question with a view that it takes now.
func (s *server) testify(question uint64) {
	view := s.View()
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.closed {
		s.running.Add(1)
		defer s.running.Done()
		s.question, s.view = question, view
		s.flush()
	}
}

// begin begins calls of one frame, up to the first error.
func (s *server) begin(frame []*multiplexpb.Call, sessions *sessionTable) (err error) {
	var writes []*Call
	now := time.Now()
	for _, sent := range frame {
		c := &Call{Call: sent, server: s, received: now} // in one array, a slow call would keep all requests
		if c.Session, err = sessions.of(c.Call); err != nil {
			break
		}
		if err = s.admit(c); err != nil {
			break
		}
		isSmallWrite := c.GetMethod() == pb.TimelineService_Append_FullMethodName ||
			c.GetMethod() == pb.TimelineService_Ack_FullMethodName
		if isSmallWrite && s.Write != nil && c.GetTraceparent() == "" {
			writes = append(writes, c)
		} else {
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
	if s.Write == nil { // the service charges no headers, and nothing before it knows the caller
		c.charge = int64(proto.Size(c.Call))
		s.Account.Add(overload.Unread, c.charge)
	}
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
			s.running.Done()
		}
	}
	s.flush()
}

func (s *server) doAlone(c *Call) {
	defer s.running.Done()
	answer := c.Session.Do(withHeaders(s.contextOf(c), c.Call), c.Call)
	if c.GetRead() != multiplexpb.Read_READ_UNSPECIFIED {
		s.node.noteRead(c.received)
		if s.Write == nil && len(answer.GetResponse()) > maxResponseBytes {
			answer = &multiplexpb.Answer{TooLarge: true}
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	c.cancel()
	s.answer(c, answer)
	s.flush()
}

// maxTimeout keeps a number of the client from overflowing.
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

func sizeOf(a *multiplexpb.Answer) int { return len(a.GetResponse()) + len(a.GetStatus()) }

// answer is called with mu held. flush must follow.
func (s *server) answer(c *Call, a *multiplexpb.Answer) {
	s.Account.Add(overload.Unread, -c.charge)
	a = s.charged(c.GetMethod(), a)
	a.Id = c.GetId()
	s.answers = append(s.answers, a)
	delete(s.open, a.Id)
}

// charged returns the answer to send, which is charged until it leaves.
func (s *server) charged(method string, a *multiplexpb.Answer) *multiplexpb.Answer {
	if size := int64(sizeOf(a)); size > overload.Allowance {
		if s.Account.Take(overload.Unsent, size) {
			return a
		}
		if err := s.NoRoom(method); err != nil {
			a = AnswerOf(nil, err)
		}
	}
	s.Account.Add(overload.Unsent, int64(sizeOf(a)))
	return a
}

// flush sends what waits, unless another goroutine does. It is called with mu held, and releases it meanwhile.
func (s *server) flush() {
	if s.sending {
		return
	}
	s.sending = true
	if len(s.open) > 0 {
		s.mu.Unlock()
		runtime.Gosched() // the other calls of the same frame, entry or read index are about to end too
		s.mu.Lock()
	}
	for len(s.answers) > 0 || s.view != nil {
		n, size := 0, 0
		for ; n < len(s.answers) && size < frameBytes; n++ {
			size += sizeOf(s.answers[n])
		}
		frame := &multiplexpb.MultiplexResponse{Answers: s.answers[:n:n], Question: s.question, View: s.view}
		if s.answers, s.question, s.view = s.answers[n:], 0, nil; len(s.answers) == 0 {
			s.answers = nil
		}
		s.mu.Unlock()
		s.Account.Add(overload.Unsent, -int64(size))
		s.send(frame)
		s.mu.Lock()
	}
	s.sending = false
}

func (s *server) send(frame *multiplexpb.MultiplexResponse) {
	frame.Role = s.role()
	for _, a := range frame.Answers {
		if a.View == s.lastView {
			a.View = nil
		} else if a.View != nil {
			s.lastView = a.View
		}
	}
	if err := s.downstream.Send(frame); err != nil {
		s.fail(err)
	}
	for range frame.Answers {
		<-s.places
	}
}
