package multiplex

import (
	"cmp"
	"context"
	"errors"
	"io"
	"maps"
	"math"
	"reflect"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"tidemark/internal/api/multiplex/multiplexpb"
)

// stream is the client's end of one stream.
type stream struct {
	upstream multiplexpb.MultiplexService_MultiplexClient
	// stop ends upstream.
	stop context.CancelFunc
	// confirms says that the node has announced questions, unconfirmed reads and traces. node is its name in views.
	confirms bool
	node     string
	wake     chan struct{}
	// sessions belongs to the sender, and lastView to the receiver.
	sessions sessionNumbers
	lastView *multiplexpb.View
	// leads is what the node has last said. plan is how its reads are confirmed.
	leads atomic.Bool
	plan  atomic.Pointer[plan]

	mu    sync.Mutex // guards the fields below
	queue queue
	// sent has the calls without an answer, by their ids.
	sent   map[uint64]*call
	lastID uint64
	// cancelled has the ids for the next frame.
	cancelled []uint64
	questions questions
	// busyAt is when the node last said that it is busy, and aloneAt when a read of a shape last had to go alone.
	busyAt  time.Time
	aloneAt map[shape]time.Time
	// watcher is not nil while watch is due.
	watcher *time.Timer
	// closed says that no further call or question leaves.
	closed bool
}

// do returns the outcome of a call.
func (s *stream) do(ctx context.Context, c *call) outcome {
	c.ctx, c.result = ctx, make(chan outcome, 1)
	if !s.change(func(q *queue) { q.add(c, false, time.Time{}) }) {
		return outcome{err: ErrNotBegun}
	}
	select {
	case ended := <-c.result:
		return ended
	case <-ctx.Done():
		s.cancel(c)
		return outcome{err: status.FromContextError(ctx.Err()).Err()}
	}
}

// shape is what the reads have in common that tend to have equally large answers, and the same headers.
type shape struct {
	request reflect.Type
	limit   uint32
}

func shapeOf(request any) shape {
	s := shape{request: reflect.TypeOf(request)}
	if page, ok := request.(interface{ GetLimit() uint32 }); ok {
		s.limit = page.GetLimit()
	}
	return s
}

// spell is how long the client goes by a busy leader, and by a read that the stream could not carry.
const spell = time.Second

// errTooLarge is the outcome of a read whose answer the node has withheld.
var errTooLarge = errors.New("the answer is too large for the stream")

// avoid has reads like a request go the usual way for a while. Otherwise an export would read each page twice, and
// the leader would get reads that do not count for its load.
func (s *stream) avoid(request any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.aloneAt, func(_ shape, at time.Time) bool { return time.Since(at) >= spell })
	s.aloneAt[shapeOf(request)] = time.Now()
}

func (s *stream) avoids(request any) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	at, alone := s.aloneAt[shapeOf(request)]
	return alone && time.Since(at) < spell
}

func (s *stream) isBusy() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return !s.busyAt.IsZero() && time.Since(s.busyAt) < spell
}

// cancel tells the node. The call's place at the client is free now, so its work must not go on.
func (s *stream) cancel(c *call) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.sent[c.Id] != nil {
		s.cancelled = append(s.cancelled, c.Id)
		signal(s.wake)
		s.stopIfIdle()
	}
}

// change changes the queue, unless the stream is closed. It reports whether it did.
func (s *stream) change(how func(*queue)) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.closed {
		s.changeLocked(how)
	}
	return !s.closed
}

// changeLocked wakes the sender if a change makes the next frame due earlier.
func (s *stream) changeLocked(how func(*queue)) {
	before, waited := s.queue.due(len(s.sent))
	how(&s.queue)
	if after, waits := s.queue.due(len(s.sent)); waits && (!waited || after.Before(before)) {
		signal(s.wake)
	}
}

// send sends frames until ctx ends. The receiver learns why that fails.
func (s *stream) send(ctx context.Context) {
	timer := time.NewTimer(math.MaxInt64)
	defer timer.Stop()
	for {
		frame, confirming, wait := s.nextFrame()
		if confirming != nil {
			confirming.ask()
		}
		if frame != nil {
			if s.upstream.Send(frame) != nil {
				return
			}
			continue
		}
		var due <-chan time.Time
		if wait > 0 {
			timer.Reset(wait)
			due = timer.C
		}
		select {
		case <-s.wake:
		case <-due:
		case <-ctx.Done():
			return
		}
	}
}

// nextFrame returns a frame, and the round for its unconfirmed reads if it has any. Otherwise it returns how long to
// wait for a frame, or 0 if no call waits.
func (s *stream) nextFrame() (frame *multiplexpb.MultiplexRequest, confirming *round, wait time.Duration) {
	var refused outcomes
	defer refused.deliver()
	s.mu.Lock()
	defer s.mu.Unlock()
	if question := s.questions.next(); question > 0 || s.cancelled != nil {
		frame, s.cancelled = &multiplexpb.MultiplexRequest{Cancelled: s.cancelled, Question: question}, nil
		return frame, nil, 0
	}
	at, waits := s.queue.due(len(s.sent))
	if !waits {
		return nil, nil, 0
	}
	now := time.Now()
	if at.After(now) {
		return nil, nil, at.Sub(now)
	}
	calls := s.queue.take(now)
	frame = &multiplexpb.MultiplexRequest{Calls: make([]*multiplexpb.Call, 0, len(calls))}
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
			refused.add(outcome{of: c, err: ErrNotBegun})
			continue
		}
		s.lastID++
		s.sent[s.lastID] = c
		c.Id = s.lastID
		c.sentAt = now
		if !c.ByCertificate {
			c.Session, c.Token = s.sessions.numberOf(c.token, now)
		}
		if c.plan != nil {
			if confirming == nil {
				confirming = &round{plan: c.plan, began: now}
			}
			c.round = confirming
		}
		frame.Calls = append(frame.Calls, &c.Call)
	}
	return frame, confirming, 0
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
		s.mu.Lock()
		s.changeLocked(func(q *queue) {
			s.noteRole(frame.GetRole(), now)
			if s.questions.answer(s, frame.GetQuestion(), frame.GetView(), now) {
				signal(s.wake)
			}
			for _, answer := range frame.GetAnswers() {
				s.lastView = cmp.Or(answer.GetView(), s.lastView)
				if c := s.sent[answer.GetId()]; c != nil {
					delete(s.sent, answer.GetId())
					q.answered(now.Sub(c.sentAt))
					answered.add(s.outcomeOf(c, answer))
				}
			}
		})
		s.stopIfIdle()
		s.mu.Unlock()
		answered.deliver()
	}
}

// noteRole is called with mu held.
func (s *stream) noteRole(role multiplexpb.Role, now time.Time) {
	s.leads.Store(role != multiplexpb.Role_ROLE_UNSPECIFIED)
	if role == multiplexpb.Role_ROLE_BUSY_LEADER {
		s.busyAt = now
	}
}

func (s *stream) outcomeOf(c *call, answer *multiplexpb.Answer) outcome {
	if answer.GetTooLarge() {
		return outcome{of: c, err: errTooLarge}
	}
	return outcome{c, answer.GetResponse(), ErrorOf(answer), answer.GetUnconfirmed(), s.lastView}
}

// close has all further calls go the usual way. The stream ends once nobody waits for a call that it has sent.
func (s *stream) close() {
	var unsent outcomes
	defer unsent.deliver()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closed = true
	s.questions.answer(s, math.MaxUint64, nil, time.Now())
	for _, c := range s.queue.takeAll() {
		unsent.add(outcome{of: c, err: ErrNotBegun})
	}
	s.stopIfIdle()
}

// stopIfIdle is called with mu held.
func (s *stream) stopIfIdle() {
	if !s.closed {
		return
	}
	for _, c := range s.sent {
		if !c.ended && (c.ctx == nil || c.ctx.Err() == nil) {
			return
		}
	}
	s.stop()
}

func (s *stream) end(why error) {
	s.close()
	// The stream's own reason is left out: the SDK would conclude from it that a call was not applied.
	ofSent := status.Errorf(codes.Unavailable, "the shared stream has ended: %s", status.Convert(why).Message())
	if why == io.EOF {
		ofSent = ErrNotBegun
	}
	var ended outcomes
	defer ended.deliver()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range s.sent {
		ended.add(outcome{of: c, err: ofSent})
	}
	s.sent = nil
}
