package gateway

import (
	"time"

	"tidemark"
	"tidemark/messenger/gateway/internal/crew"
)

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

// caughtUpTime lets the subscriptions of one request say together that they have nothing new. A device waits for that
// before it counts as caught up. Of an open conversation, its dialog tells the same.
const caughtUpTime = 100 * time.Millisecond

// caughtUp tells the device that a subscription is live after a SeqId. The caller holds the lock of its shard.
func (s *session) caughtUp(sub *subscription, last tidemark.SeqID) {
	f := caughtUpFrame(sub.timeline, last)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.out.endCatchUp(sub)
	s.out.lineup.drop(sub)
	if s.protocol == version1 || sub.isInbox || sub.newest || last != sub.from.seq {
		s.enqueue(f) // the writer's next turn starts the next subscription
		return
	}
	patience := rideTime
	if sub.screen == nil {
		patience = caughtUpTime
	}
	if s.enqueueWithin(patience, f); len(s.out.waiting)+len(s.out.lineup.held) > 0 {
		s.startWriter()
	}
}

// offerPresence queues a frame. If there is no room, only the newest one about each user is kept.
func (s *session) offerPresence(f *frame) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.closed && s.out.addPresence(f) {
		s.flush()
	}
}

// enqueue is called with mu held. While anything is due, the writer or the checker runs, or the queue is corked.
func (s *session) enqueue(f *frame) {
	if !s.closed {
		s.out.add(f)
		s.flush()
	}
}

// enqueueWithin is enqueue for a frame that may wait for another one.
func (s *session) enqueueWithin(patience time.Duration, f *frame) {
	if !s.closed {
		s.out.add(f)
		s.flushWithin(patience)
	}
}

// flush has all that is queued leave. The caller holds mu.
func (s *session) flush() {
	s.out.due = true
	s.settle()
	s.startWriter()
}

// flushWithin is flush after a time at the latest. Frames that wait must not make a device look slow.
func (s *session) flushWithin(patience time.Duration) {
	if s.out.unsent+s.out.backlog >= maxEnvelopeBytes {
		s.flush()
	} else {
		s.alarm.set(patience, s.ring)
	}
}

// ring sends what has waited long enough.
func (s *session) ring() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.alarm.stop()
	answers, next := s.echoes.takeLate(time.Now())
	for _, answer := range answers {
		s.enqueue(answer)
	}
	if next > 0 {
		s.alarm.set(next, s.ring)
	}
	s.flush()
}

// cork holds the writer back while the worker queues frames that leave together.
func (s *session) cork(corked bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.out.corked = corked; !corked {
		s.flush()
	}
}

func (s *session) startWriter() {
	if !s.writing && (!s.out.corked || s.closed) {
		s.writing = true
		s.gateway.writers.Go(s.write)
	}
}

// write sends what waits until nothing does. After close it finishes the session, and no writer follows.
func (s *session) write(w *crew.Worker) {
	g, outlet, written, failed := s.gateway, outletOf(s.link), 0, false
	for taken := 0; ; taken++ {
		next := s.takeTurn(written)
		if next.mayTakeLong() || taken > quickTurns {
			w.StepAside()
		}
		for _, sub := range next.start {
			g.hub.start(sub)
		}
		if next.resume != nil {
			g.hub.resume(next.resume)
		}
		if written = next.size; len(next.frames) > 0 {
			// After a failure nothing may follow, because the device would take it for the next.
			outlet.Attend(w)
			failed = failed || s.writeAll(next.frames) != nil
			outlet.Leave()
			if failed {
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

// writeAll sends frames, and the reactions for which those with a gap stand.
func (s *session) writeAll(frames []*frame) error {
	from := 0
	for i, f := range frames {
		if f.gap == nil {
			continue
		}
		if err := s.writeFrames(frames[from:i]); err != nil {
			return err
		}
		if err := s.writeGap(*f.gap); err != nil {
			return err
		}
		from = i + 1
	}
	return s.writeFrames(frames[from:])
}

func (s *session) writeFrames(frames []*frame) error {
	if len(frames) == 0 {
		return nil
	}
	packed, write := s.protocol.pack(frames), link.write
	if s.announces.Load() {
		write = writeAnnounced
	}
	n, err := write(s.link, packed)
	s.gateway.metrics.written(s.version.Load(), packed, n)
	return err
}

// turn is what the writer does next. Without frames it ends.
type turn struct {
	frames []*frame
	size   int
	start  []*subscription
	resume *subscription
	last   bool
}

// A writer that has more turns than quickTurns, or more bytes in one than quickBytes, gets a goroutine of its own.
const quickTurns, quickBytes = 2, 32 << 10

// mayTakeLong reports whether the turn waits for the hub, the cluster or a goodbye, or has much to encode.
func (t *turn) mayTakeLong() bool {
	size := 0
	for _, f := range t.frames {
		if size += f.size; size > quickBytes || f.gap != nil {
			return true
		}
	}
	return len(t.start) > 0 || t.resume != nil || t.last
}

func (s *session) takeTurn(written int) (next turn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.out.written(written)
	s.settle()
	if s.out.corked && !s.closed {
		s.writing = false
		return next
	}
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
	if _, isSocket := s.link.(*socket); !isSocket || len(next.frames) > 1 {
		s.out.inWrite += next.size // the link joins the frames in memory of its own
	}
	s.settle()
	if len(s.out.frames)+len(s.echoes) == 0 {
		s.alarm.stop()
	}
	if !s.closed {
		next.start = s.out.nextToCatchUp()
		next.resume = s.nextToResume()
	}
	s.startWorker()
	next.last, s.writing = s.closed, s.closed || len(next.frames) > 0
	return next
}
