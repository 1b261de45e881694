package device

import (
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	pb "tidemark/rpc/tidemarkv1"
)

const (
	// A ping follows probeTime of silence while something is awaited, and any frame must follow within pongTime.
	probeTime, pongTime = 3 * time.Second, 5 * time.Second
	// welcomeTime bounds the wait for a welcome. A gateway in a stampede may leave a device in its queue that long.
	welcomeTime = 30 * time.Second
	// byteTime is what a deadline allows for each byte under way: 32 kbit/s.
	byteTime = time.Second / 4000
	// Deadlines double up to maxDoublings times, and halve after each calmTime without a slow answer.
	maxDoublings, calmTime = 5, time.Minute
	// maxWelcomeDoublings is lower, so that a gateway that hangs does not keep the device from the next one.
	maxWelcomeDoublings = 2
)

// patience stretches the deadlines of a link that is slower than they assume. It outlasts connections.
type patience struct {
	doublings int
	// neededAt is when an answer was last slow, or doublings has changed.
	neededAt time.Time
}

func (p *patience) grow() { *p = patience{min(p.doublings+1, maxDoublings), time.Now()} }

// note takes how long the device has waited for a frame.
func (p *patience) note(waited time.Duration) {
	if waited > probeTime {
		p.neededAt = time.Now()
	} else if time.Since(p.neededAt) >= calmTime {
		*p = patience{max(p.doublings-1, 0), time.Now()}
	}
}

// watchdog tells a dead connection from a slow one. Its timer runs only while the device awaits something.
type watchdog struct {
	// probe sends a ping, and giveUp ends the connection. Neither waits.
	probe, giveUp func()

	mu       sync.Mutex // guards the fields below
	patience patience
	timer    *time.Timer
	// unanswered has the sizes of requests by id. loose counts the other bytes that were sent since the last frame
	// came, and coming those that the gateway has announced.
	unanswered    map[uint64]int
	loose, coming int
	roundTrip     time.Duration
	// since is when the present wait began, and probedAt when its ping left, or zero.
	since, probedAt time.Time
	// Any frame answers a ping, because a gateway leaves pongs out while the device has much to read.
	pinged, welcomed bool
	// listening is false while the device itself keeps frames waiting.
	listening bool
}

func newWatchdog(p patience, probe, giveUp func()) *watchdog {
	p.neededAt = time.Now() // time without a connection says nothing of the link
	w := &watchdog{probe: probe, giveUp: giveUp, patience: p, unanswered: map[uint64]int{}}
	w.timer = time.AfterFunc(welcomeTime, func() { w.change(w.check) })
	w.change(func() { w.since, w.listening = time.Now(), true })
	return w
}

// change applies a change, and sets the timer.
func (w *watchdog) change(apply func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.awaits() {
		w.since = time.Now()
	}
	if apply(); w.awaits() {
		w.timer.Reset(time.Until(w.deadline()))
	} else {
		w.timer.Stop()
	}
}

func (w *watchdog) awaits() bool {
	return w.listening && (!w.welcomed || w.pinged || w.coming > 0 || len(w.unanswered) > 0)
}

func (w *watchdog) deadline() time.Time {
	if w.welcomed && w.probedAt.IsZero() {
		return w.since.Add(probeTime + 2*w.roundTrip)
	}
	bytes := w.loose + w.coming
	for _, size := range w.unanswered {
		bytes += size
	}
	transfer := (time.Duration(bytes) * byteTime) << w.patience.doublings
	if !w.welcomed {
		return w.since.Add(welcomeTime<<min(w.patience.doublings, maxWelcomeDoublings) + transfer)
	}
	return w.probedAt.Add((pongTime+2*w.roundTrip)<<w.patience.doublings + transfer)
}

func (w *watchdog) check() {
	switch late := time.Since(w.deadline()); {
	case !w.awaits() || late < 0:
	case w.welcomed && (w.probedAt.IsZero() || late > time.Second): // a process that stood still has not read either
		w.probedAt = time.Now()
		w.probe()
	default:
		if w.welcomed || len(w.unanswered) > 0 { // a dial that hangs has not tried the link
			w.patience.grow()
		}
		w.listening = false
		w.giveUp()
	}
}

// sending precedes the write of a frame.
func (w *watchdog) sending(f *pb.DeviceFrame) {
	w.change(func() { w.await(f) })
}

// await returns the size of a frame.
func (w *watchdog) await(f *pb.DeviceFrame) int {
	whole := proto.Size(f)
	size := whole
	for _, part := range f.GetFrames() {
		size -= w.await(part)
	}
	switch {
	case f.GetPing() != nil:
		w.pinged = true
	case f.GetId() == 0:
		w.loose += size
	default:
		w.unanswered[f.GetId()] = size
	}
	return whole
}

// listen precedes a read.
func (w *watchdog) listen() { w.change(func() { w.listening = true }) }

// stirred follows a part of a frame.
func (w *watchdog) stirred() {
	w.change(func() { w.since, w.probedAt = time.Now(), time.Time{} })
}

// heard follows a whole frame.
func (w *watchdog) heard(f *pb.GatewayFrame) {
	w.change(func() {
		w.patience.note(time.Since(w.since))
		w.listening, w.pinged, w.probedAt = false, false, time.Time{}
		w.loose, w.coming = 0, int(f.GetComingBytes())
		for _, part := range unpack(f) {
			delete(w.unanswered, part.GetId())
			w.welcomed = w.welcomed || part.GetWelcome() != nil
		}
	})
}

// measured takes the time of a ping. A very long one has waited behind other frames.
func (w *watchdog) measured(roundTrip time.Duration) {
	w.change(func() { w.roundTrip = min(roundTrip, probeTime) })
}

// stop follows the last read, and returns the patience for the next connection.
func (w *watchdog) stop() (p patience) {
	w.change(func() { w.listening, p = false, w.patience })
	return p
}
