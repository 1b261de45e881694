package multiplex

import (
	"maps"
	"slices"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"tidemark/internal/api/forwarding"
)

// watchInterval is how often a stream with writes looks for those that have waited too long.
const watchInterval = 100 * time.Millisecond

var errSilent = status.Error(codes.DeadlineExceeded, "the node has not answered on the shared stream")

// Write is one attempt of a write for which no goroutine waits.
type Write struct {
	Token, Method string
	Request       proto.Message
	// IfHistoryOf and Lean are those of multiplexpb.Call.
	IfHistoryOf []byte
	Lean        bool
	// Patient has the write wait up to Patience for one that is not. Both then share an entry of the log.
	Patient bool
	// Done gets the encoded response, ErrNotBegun, or the error that a gRPC call would have. It is called once, with
	// no lock held, and holds up the stream while it runs.
	Done func(response []byte, err error)
}

// Start puts a write on the stream of a route, and never blocks. If it reports false, the write needs a call of its
// own, and Done is not called.
func (c *Client) Start(route forwarding.Route, w Write) bool {
	s := c.streamOf(route.Conn())
	if s == nil {
		return false
	}
	pending := newCall(&w.Token, w.Method, w.Request)
	if pending == nil {
		return false
	}
	pending.IfHistoryOf = w.IfHistoryOf
	pending.Lean = w.Lean
	pending.TimeoutMicros = uint64(route.Timeout().Microseconds())
	pending.route = route
	pending.done = w.Done
	pending.began = time.Now()
	return s.change(func(q *queue) {
		q.add(pending, w.Patient, pending.began)
		s.watchSoon()
	})
}

// Hurry ends the wait of all patient writes.
func (c *Client) Hurry() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, s := range c.streams {
		if s != nil {
			s.change((*queue).release)
		}
	}
}

// watchSoon is called with mu held.
func (s *stream) watchSoon() {
	if s.watcher == nil {
		s.watcher = time.AfterFunc(watchInterval, s.watch)
	}
}

// watch ends the writes that their routes give up. The sender cannot: a silent node may block it.
func (s *stream) watch() {
	// A route takes a lock of the SDK, under which that asks for the state of streams. So mu must be free meanwhile.
	now, givenUp := time.Now(), map[*call]bool{}
	for _, c := range s.openWrites() {
		givenUp[c] = c.route.GivesUp(now.Sub(c.began))
	}
	var ended outcomes
	defer ended.deliver()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.watcher = nil
	giveUp := func(c *call, err error) bool {
		if !c.isOpenWrite() {
			return false
		}
		if !givenUp[c] {
			s.watchSoon()
			return false
		}
		ended.add(outcome{of: c, err: err})
		return true
	}
	for id, c := range s.sent {
		if giveUp(c, errSilent) {
			s.cancelled = append(s.cancelled, id)
			signal(s.wake)
		}
	}
	unsent := func(c *call) bool { return giveUp(c, ErrNotBegun) }
	s.queue.ready = slices.DeleteFunc(s.queue.ready, unsent)
	s.queue.patient = slices.DeleteFunc(s.queue.patient, unsent)
	s.stopIfIdle()
}

func (s *stream) openWrites() []*call {
	s.mu.Lock()
	defer s.mu.Unlock()
	calls := slices.AppendSeq(slices.Concat(s.queue.ready, s.queue.patient), maps.Values(s.sent))
	return slices.DeleteFunc(calls, func(c *call) bool { return !c.isOpenWrite() })
}

// isOpenWrite reports whether a call is a Write without an outcome. The caller holds the stream's mu.
func (c *call) isOpenWrite() bool { return c.route != nil && !c.ended }
