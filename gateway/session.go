package gateway

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// maxUnsentBytes is how much may wait for one device. With less than that waiting, one more frame is taken.
	maxUnsentBytes = 256 << 10
	// Backlogs have their own room, so that they neither starve nor crowd out the rest: maxBacklogBytes in the
	// queue, and as much again that is being written. Only maxCatchingUp subscriptions fetch one at a time, because
	// what the cluster sends beyond the room is thrown away.
	maxBacklogBytes = 128 << 10
	maxCatchingUp   = 4
	// goodbyeTime bounds the last writes and reads of a session.
	goodbyeTime = 2 * time.Second
)

// link is the connection of a session.
type link interface {
	// name is that of the transport, for metrics.
	name() string
	// write sends frames, and returns the number of bytes. It waits as long as the device takes.
	write([]*frame) (int, error)
	// hurry makes all reads and writes end within goodbyeTime. It is called concurrently, and does not wait.
	hurry()
	// finish follows the last write. The goodbye is nil if the device is gone.
	finish(*goodbye)
}

// session is one connection of one device.
type session struct {
	gateway *Gateway
	link    link
	// These are set once, before the session is one of a user or has a subscription. began is since Gateway.began.
	id           uint64
	began        time.Duration
	user, device string
	version      atomic.Pointer[version]
	// watches is sorted. Gateway.mu guards it.
	watches []string
	// unnamed says that the device has not said which one it is.
	unnamed bool
	// Only the worker changes token, and holds mu for that once the session is signed in. wish is what the device has
	// asked to watch.
	token string
	wish  atomic.Pointer[pb.Watch]
	// Only the worker uses these. arrived is that of the request which it does.
	arrived      time.Duration
	postponement *postponement
	// removals counts how often the user has left a timeline during the session.
	removals atomic.Uint64

	mu            sync.Mutex // guards the fields below
	subscriptions []*subscription
	// queue waits for the writer. backlog is the size of the backlogs in it. unsent is that of the rest, and of the
	// rest of what is being written.
	queue           []*frame
	backlog, unsent int
	// behind are the subscriptions with a head to tell. waiting are those that are new or paused, in their order.
	behind, waiting []*subscription
	catchingUp      int
	// presence has, by user, what has found no room.
	presence map[string]*frame
	// requests wait for the worker. asked is their size.
	requests []request
	asked    int
	// doubts wait for the checker.
	doubts doubts
	// writing, working and checking say that the goroutine runs.
	writing, working, checking bool
	// key is the name of the API key, if the token is one. expiry ends the session with the token.
	key    string
	expiry *time.Timer
	// signedIn and closed never turn false again. goodbye is set with closed.
	signedIn, closed bool
	goodbye          *goodbye
}

// send queues a frame, whatever waits. Callers bound how often they do.
func (s *session) send(f *frame) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.enqueue(f)
}

// sendIfRoom drops a frame that is of no use to a device with much to read.
func (s *session) sendIfRoom(f *frame) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.hasRoom() {
		s.enqueue(f)
	}
}

// offerBacklog queues a frame of a subscription that catches up, or else has the subscription wait and returns false.
func (s *session) offerBacklog(sub *subscription, f *frame) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed || s.backlog >= maxBacklogBytes {
		s.endCatchUp(sub)
		s.waiting = append(s.waiting, sub)
		return false
	}
	s.queue, s.backlog = append(s.queue, f), s.backlog+f.size
	sub.progress.queued(f)
	s.startWriter()
	return true
}

// caughtUp tells the device that a subscription is live after a SeqId.
func (s *session) caughtUp(sub *subscription, last tidemark.SeqID) {
	f := caughtUpFrame(sub.timeline, last)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.endCatchUp(sub)
	s.enqueue(f)
}

// endCatchUp is called with mu held. The writer's next turn starts the next subscription.
func (s *session) endCatchUp(sub *subscription) {
	if sub.catchingUp {
		sub.catchingUp = false
		s.catchingUp--
	}
}

// offerLive queues a frame that reaches up to a SeqId. If there is no room, the device is only told that SeqId later.
func (s *session) offerLive(sub *subscription, f *frame, last tidemark.SeqID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case sub.head != 0:
		sub.head = last
	case s.hasRoom():
		s.enqueue(f)
		sub.progress.queued(f)
	default:
		sub.head, s.behind = last, append(s.behind, sub)
	}
}

// hasRoom and enqueue are called with mu held. While anything is unsent, the writer or the checker runs.
func (s *session) hasRoom() bool { return s.unsent < maxUnsentBytes }

func (s *session) enqueue(f *frame) {
	if !s.closed {
		s.queue, s.unsent = append(s.queue, f), s.unsent+f.size
		s.startWriter()
	}
}

func (s *session) startWriter() {
	if !s.writing {
		s.writing = true
		go s.write()
	}
}

// write sends what waits until nothing does. After close it finishes the session, and no writer follows.
func (s *session) write() {
	g, written := s.gateway, 0
	for {
		next := s.takeTurn(written)
		for _, sub := range next.start {
			g.hub.start(sub)
		}
		if written = next.size; len(next.frames) > 0 {
			n, err := s.link.write(next.frames)
			g.metrics.written(s.version.Load(), next.frames, n)
			if err != nil {
				s.close(nil)
			}
			continue
		}
		if next.last {
			s.link.finish(s.goodbye)
			g.release(s)
		}
		return
	}
}

// turn is what the writer does next. Without frames it ends.
type turn struct {
	frames []*frame
	size   int
	start  []*subscription
	last   bool
}

func (s *session) takeTurn(written int) (next turn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unsent -= written
	if s.isHeld() {
		if !s.closed { // the checker starts the next writer
			s.startChecker()
			s.writing = false
			return next
		}
		s.queue = slices.DeleteFunc(s.queue, (*frame).isNews)
	}
	if len(s.queue) == 0 {
		s.unsent = 0 // the checker may have removed frames
	}
	// Heads follow what was queued before the gap, and precede what will be.
	for _, sub := range s.behind {
		if sub.head != 0 {
			s.enqueue(headFrame(sub.timeline, sub.head))
			s.gateway.metrics.heads.Inc()
		}
		sub.head = 0
	}
	for _, f := range s.presence {
		s.enqueue(f)
	}
	next.frames, next.size = s.queue, s.unsent
	s.queue, s.behind, s.presence, s.backlog = nil, nil, nil, 0
	for ; len(s.waiting) > 0 && s.catchingUp < maxCatchingUp && !s.closed; s.waiting = s.waiting[1:] {
		s.waiting[0].catchingUp = true
		s.catchingUp++
		next.start = append(next.start, s.waiting[0])
	}
	s.startWorker()
	next.last, s.writing = s.closed, s.closed || len(next.frames) > 0
	return next
}

// close ends the session after what is queued, or within goodbyeTime. Only the first call counts. The caller must
// hold no lock.
func (s *session) close(bye *goodbye) {
	s.mu.Lock()
	if s.closed {
		s.mu.Unlock()
		return
	}
	subscriptions := s.subscriptions
	s.closed, s.goodbye, s.subscriptions, s.requests = true, bye, nil, nil
	if s.expiry != nil {
		s.expiry.Stop()
	}
	s.link.hurry()
	s.startWriter()
	s.mu.Unlock()
	s.gateway.metrics.closed(bye)
	for _, sub := range subscriptions {
		s.gateway.hub.end(sub)
	}
}

// forget takes a subscription out of the session, and reports whether it was in there. The caller holds mu.
func (s *session) forget(sub *subscription) bool {
	at := slices.Index(s.subscriptions, sub)
	if at >= 0 {
		s.subscriptions, sub.head = slices.Delete(s.subscriptions, at, at+1), 0
		s.waiting = slices.DeleteFunc(s.waiting, func(other *subscription) bool { return other == sub })
		s.endCatchUp(sub)
	}
	return at >= 0
}

// ended tells the device why a subscription that the hub serves no longer has ended.
func (s *session) ended(sub *subscription, err error) {
	f := s.endedFrame(string(sub.timeline), err)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.forget(sub) {
		s.enqueue(f)
	}
}

func (s *session) endedFrame(timeline string, err error) *frame {
	p := s.gateway.door.Problem(err)
	if p.Metadata == nil {
		p.Metadata = map[string]string{}
	}
	p.Metadata["timeline"] = timeline
	return newFrame(&pb.GatewayFrame{Content: &pb.GatewayFrame_Ended{Ended: p}})
}
