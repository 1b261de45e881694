package multiplex

import (
	"context"
	"errors"
	"io"
	"math"
	"sync"
	"sync/atomic"
	"time"

	statuspb "google.golang.org/genproto/googleapis/rpc/status"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"tidemark/internal/api/multiplex/multiplexpb"
)

// errNotBegun says that the stream has ended or is full, and that the node has done nothing of the call.
var errNotBegun = errors.New("the call was not begun")

// call is one call on a stream.
type call struct {
	ctx           context.Context
	token, method string
	request       []byte
	// missing, if not nil, counts the calls of Together that have not come.
	missing *atomic.Int64
	// id is 0 until the call is sent.
	id     uint64
	sentAt time.Time
	// response or err is set before done is closed.
	response []byte
	err      error
	done     chan struct{}
}

func (c *call) end(response []byte, err error) {
	c.response = response
	c.err = err
	close(c.done)
}

// stream is the gateway's end of one stream.
type stream struct {
	upstream multiplexpb.MultiplexService_MultiplexClient
	wake     chan struct{}
	// sessions belongs to the sender.
	sessions sessionNumbers

	mu    sync.Mutex // guards the fields below
	queue queue
	// sent has the calls without an answer, by their ids.
	sent   map[uint64]*call
	lastID uint64
	// cancelled has the ids for the next frame.
	cancelled []uint64
	ended     bool
}

func newStream(upstream multiplexpb.MultiplexService_MultiplexClient) *stream {
	return &stream{upstream: upstream, wake: make(chan struct{}, 1), sent: map[uint64]*call{}}
}

// do returns the response to a call. hurry is that of Options.
func (s *stream) do(ctx context.Context, c *call, hurry <-chan struct{}) ([]byte, error) {
	if !s.change(func(q *queue) { q.add(c, hurry != nil, time.Now()) }) {
		return nil, errNotBegun
	}
	for {
		select {
		case <-c.done:
			return c.response, c.err
		case <-hurry:
			hurry = nil
			s.change(func(q *queue) { q.hurry(c) })
		case <-ctx.Done():
			s.cancel(c)
			return nil, status.FromContextError(ctx.Err()).Err()
		}
	}
}

// cancel tells the node. The call's place at the gateway is free now, so its work must not go on.
func (s *stream) cancel(c *call) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.sent[c.id] != nil {
		s.cancelled = append(s.cancelled, c.id)
		signal(s.wake)
	}
}

// change changes the queue, and wakes the sender if the next frame is then due earlier. It reports false after the end.
func (s *stream) change(how func(*queue)) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ended {
		return false
	}
	before, waited := s.queue.due(len(s.sent))
	how(&s.queue)
	if after, waits := s.queue.due(len(s.sent)); waits && (!waited || after.Before(before)) {
		signal(s.wake)
	}
	return true
}

// send sends frames until ctx ends. The receiver learns why that fails.
func (s *stream) send(ctx context.Context) {
	timer := time.NewTimer(math.MaxInt64)
	defer timer.Stop()
	for {
		frame, wait := s.nextFrame()
		if frame != nil {
			if s.upstream.Send(frame) != nil {
				return
			}
			continue
		}
		timer.Reset(wait)
		select {
		case <-s.wake:
		case <-timer.C:
		case <-ctx.Done():
			return
		}
	}
}

// nextFrame returns a frame, or else how long to wait for one.
func (s *stream) nextFrame() (*multiplexpb.MultiplexRequest, time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if cancelled := s.cancelled; cancelled != nil {
		s.cancelled = nil
		return &multiplexpb.MultiplexRequest{Cancelled: cancelled}, 0
	}
	now := time.Now()
	switch at, waits := s.queue.due(len(s.sent)); {
	case !waits:
		return nil, math.MaxInt64
	case at.After(now):
		return nil, at.Sub(now)
	}
	calls := s.queue.take(now)
	items := make([]multiplexpb.Call, len(calls))
	frame := &multiplexpb.MultiplexRequest{Calls: make([]*multiplexpb.Call, 0, len(calls))}
	for i, c := range calls {
		if c.ctx.Err() != nil {
			continue
		}
		if len(s.sent) >= maxCalls { // the node would stop reading, also the ids of cancelled calls
			c.end(nil, errNotBegun)
			continue
		}
		s.lastID++
		s.sent[s.lastID] = c
		c.id = s.lastID
		c.sentAt = now
		item := &items[i]
		item.Id = s.lastID
		item.Method = c.method
		item.Request = c.request
		item.Session, item.Token = s.sessions.numberOf(c.token, now)
		if deadline, bounded := c.ctx.Deadline(); bounded {
			item.TimeoutMicros = uint64(max(1, deadline.Sub(now).Microseconds()))
		}
		frame.Calls = append(frame.Calls, item)
	}
	return frame, 0
}

// receive passes answers on until the stream ends. It then ends all calls, and returns the reason.
func (s *stream) receive() error {
	for {
		frame, err := s.upstream.Recv()
		if err != nil {
			s.end(err)
			return err
		}
		now := time.Now()
		s.change(func(q *queue) {
			for _, answer := range frame.GetAnswers() {
				if c := s.sent[answer.GetId()]; c != nil {
					delete(s.sent, answer.GetId())
					q.answered(now.Sub(c.sentAt))
					c.end(answer.GetResponse(), errorOf(answer))
				}
			}
		})
	}
}

func errorOf(answer *multiplexpb.Answer) error {
	if len(answer.GetStatus()) == 0 {
		return nil
	}
	failure := &statuspb.Status{}
	if proto.Unmarshal(answer.GetStatus(), failure) != nil || failure.GetCode() == int32(codes.OK) {
		return status.Error(codes.Internal, "the node's status cannot be decoded")
	}
	return status.ErrorProto(failure)
}

func (s *stream) end(why error) {
	// The stream's own reason is left out: the SDK would conclude from it that a call was not applied.
	outcome := status.Errorf(codes.Unavailable, "the shared stream has ended: %s", status.Convert(why).Message())
	if why == io.EOF {
		outcome = errNotBegun
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ended = true
	for _, c := range s.sent {
		c.end(nil, outcome)
	}
	for _, c := range s.queue.takeAll() {
		c.end(nil, errNotBegun)
	}
	s.sent = nil
}
