package multiplex

import (
	"context"
	"io"
	"math"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"tidemark/internal/api/multiplex/multiplexpb"
)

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
	// watcher is not nil while watch is due.
	watcher *time.Timer
	ended   bool
}

func newStream(upstream multiplexpb.MultiplexService_MultiplexClient) *stream {
	return &stream{upstream: upstream, wake: make(chan struct{}, 1), sent: map[uint64]*call{}}
}

// do returns the response to a call.
func (s *stream) do(ctx context.Context, c *call) ([]byte, error) {
	done := make(chan outcome, 1)
	c.ctx = ctx
	c.done = func(response []byte, err error) { done <- outcome{response: response, err: err} }
	if !s.change(func(q *queue) { q.add(c, false, time.Now()) }) {
		return nil, ErrNotBegun
	}
	select {
	case ended := <-done:
		return ended.response, ended.err
	case <-ctx.Done():
		s.cancel(c)
		return nil, status.FromContextError(ctx.Err()).Err()
	}
}

// cancel tells the node. The call's place at the gateway is free now, so its work must not go on.
func (s *stream) cancel(c *call) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.sent[c.Id] != nil {
		s.cancelled = append(s.cancelled, c.Id)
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
	var refused outcomes
	defer refused.deliver()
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
	frame := &multiplexpb.MultiplexRequest{Calls: make([]*multiplexpb.Call, 0, len(calls))}
	for _, c := range calls {
		if c.ctx != nil {
			if c.ctx.Err() != nil {
				continue
			}
			if deadline, bounded := c.ctx.Deadline(); bounded {
				c.TimeoutMicros = uint64(max(1, deadline.Sub(now).Microseconds()))
			}
		}
		if len(s.sent) >= maxCalls { // the node would stop reading, also the ids of cancelled calls
			refused.add(c, nil, ErrNotBegun)
			continue
		}
		s.lastID++
		s.sent[s.lastID] = c
		c.Id = s.lastID
		c.sentAt = now
		c.Session, c.Token = s.sessions.numberOf(c.token, now)
		frame.Calls = append(frame.Calls, &c.Call)
	}
	return frame, 0
}

// receive passes answers on until the stream ends. It then ends all calls, and returns the reason.
func (s *stream) receive() error {
	var answered outcomes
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
					answered.add(c, answer.GetResponse(), ErrorOf(answer))
				}
			}
		})
		answered.deliver()
	}
}

func (s *stream) end(why error) {
	// The stream's own reason is left out: the SDK would conclude from it that a call was not applied.
	ofSent := status.Errorf(codes.Unavailable, "the shared stream has ended: %s", status.Convert(why).Message())
	if why == io.EOF {
		ofSent = ErrNotBegun
	}
	var ended outcomes
	defer ended.deliver()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ended = true
	for _, c := range s.sent {
		ended.add(c, nil, ofSent)
	}
	for _, c := range s.queue.takeAll() {
		ended.add(c, nil, ErrNotBegun)
	}
	s.sent = nil
}
