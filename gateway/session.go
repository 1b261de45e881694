package gateway

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// goodbyeTime bounds the last writes and reads of a session.
const goodbyeTime = 2 * time.Second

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

// session is one connection of one device. Its parts keep the state, and know nothing of each other. The session
// joins them, and runs up to three goroutines while they have work: the writer, the worker and the checker.
type session struct {
	gateway *Gateway
	link    link
	// These are set once, before the session is one of a user or has a subscription. began is since Gateway.began.
	id           uint64
	began        time.Duration
	user, device string
	version      atomic.Pointer[version]
	// unnamed says that the device has not said which one it is.
	unnamed bool
	// watches is sorted. Gateway.mu guards it. wish is what the device has asked to watch.
	watches []string
	wish    atomic.Pointer[pb.Watch]
	// removals counts how often the user has left a timeline during the session.
	removals atomic.Uint64

	credentials credentials
	acks        waitingAcks
	// These belong to the worker. choseBroadcast says that the device has subscribed or unsubscribed there itself.
	postponement   postponement
	permits        permits
	choseBroadcast bool

	mu            sync.Mutex // guards the fields below
	subscriptions []*subscription
	out           sendQueue
	in            requestQueue
	doubts        doubts
	notices       notices
	retries       retries
	// writing, working and checking say that the goroutine runs.
	writing, working, checking bool
	// closed never turns false again. goodbye is set with it.
	closed  bool
	goodbye *goodbye
}

func (g *Gateway) newSession(l link, token string) *session {
	return &session{gateway: g, link: l, credentials: credentials{token: token}}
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
	if s.out.hasRoom() {
		s.enqueue(f)
	}
}

// offerBacklog queues a frame of a subscription that catches up, or else has the subscription wait and returns false.
func (s *session) offerBacklog(sub *subscription, f *frame) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed || !s.out.addBacklog(sub, f) {
		s.out.await(sub)
		return false
	}
	s.startWriter()
	return true
}

// caughtUp tells the device that a subscription is live after a SeqId.
func (s *session) caughtUp(sub *subscription, last tidemark.SeqID) {
	f := caughtUpFrame(sub.timeline, last)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.out.endCatchUp(sub) // the writer's next turn starts the next subscription
	s.enqueue(f)
}

// offerLive queues a frame that reaches up to a SeqId. If there is no room, the device is only told that SeqId later.
func (s *session) offerLive(sub *subscription, f *frame, last tidemark.SeqID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.closed && s.out.addLive(sub, f, last) {
		s.startWriter()
	}
}

// offerPresence queues a frame. If there is no room, only the newest one about each user is kept.
func (s *session) offerPresence(f *frame) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.closed && s.out.addPresence(f) {
		s.startWriter()
	}
}

// enqueue is called with mu held. While anything is unsent, the writer or the checker runs.
func (s *session) enqueue(f *frame) {
	if !s.closed {
		s.out.add(f)
		s.startWriter()
	}
}

func (s *session) startWriter() {
	if !s.writing {
		s.writing = true
		s.gateway.workers.Go(s.write)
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
	s.out.written(written)
	if s.isHeld() {
		if !s.closed { // the checker starts the next writer
			s.startChecker()
			s.writing = false
			return next
		}
		s.out.remove((*frame).isNews)
	}
	var heads int
	if next.frames, next.size, heads = s.out.take(); heads > 0 {
		s.gateway.metrics.heads.Add(float64(heads))
	}
	if !s.closed {
		next.start = s.out.nextToCatchUp()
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
	s.closed, s.goodbye, s.subscriptions, s.in = true, bye, nil, requestQueue{}
	s.out.stop()
	s.credentials.end()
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
		s.subscriptions = slices.Delete(s.subscriptions, at, at+1)
		s.out.forget(sub)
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
