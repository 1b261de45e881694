package overload

import (
	"context"
	"sync"
	"time"
)

const (
	// congestionWindow is how often a Congestion changes its pool.
	congestionWindow = 100 * time.Millisecond
	// measurementCalls bounds a measurement, as a multiple of the time of a slow call. The calls in flight and the
	// measured one each take up to twice that time. Only other calls, which hold the pool for long, make it longer.
	measurementCalls = 6
)

// Congestion sizes a client's pool of calls in flight by what the server can do. More calls would wait in sockets and
// among goroutines, where nothing has priority and nothing is ever refused. With a limit they wait in the pool.
//
// The sign of too many is that of CoDel: even the quickest call stays slow. A slower disk or a more distant server
// looks the same, and needs more calls in flight, not fewer. So before the pool shrinks from Most, Congestion measures
// the time of a call with no more than Least in flight, as BBR does. If that is slow too, it becomes the usual time,
// and the pool is whole again. Otherwise the pool shrinks by a fifth in each slow window, and grows in the others.
//
// Set the exported fields before the first use. The methods are safe for concurrent use.
type Congestion struct {
	// Pool has a size from Least to Most.
	Pool        *Pool
	Least, Most int64
	// Standing is by how much the quickest call of a window may exceed twice the usual time. Without any queue, a
	// call may wait for one round of replication before its own begins.
	Standing time.Duration

	mu sync.Mutex
	// usual is the time of a call without a queue, and quickest the shortest one since began. Each is 0 if there was
	// none.
	usual, quickest time.Duration
	began           time.Time
	// slow says that the window before had a standing queue. One such window may be an election.
	slow bool
	// shrunk is when the pool last shrank.
	shrunk time.Time
	// measurement is nil unless one is in progress.
	measurement *measurement
}

// measurement finds out whether slow calls wait in a queue of the client's own making.
type measurement struct {
	ctx context.Context
	end context.CancelFunc
	// used is the number of calls in flight at began. drained is when Least were left, or zero.
	used           int64
	began, drained time.Time
	// slow is the longest time that the quickest call of a window took.
	slow time.Duration
}

// Measuring returns a context that ends with the measurement in progress, or nil. A call that waits for the pool
// meanwhile is no sign of overload, and should not be refused.
func (c *Congestion) Measuring() context.Context {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.measurement == nil {
		return nil
	}
	return c.measurement.ctx
}

// Ended is called after each call, before it releases the pool. took is its time, or 0 if that says nothing about the
// server.
func (c *Congestion) Ended(now time.Time, took time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.measurement != nil {
		c.measure(now, took)
	}
	if took > 0 && (c.quickest == 0 || took < c.quickest) {
		c.quickest = took
	}
	if now.Sub(c.began) < congestionWindow {
		return
	}
	if c.quickest > 0 && (c.usual == 0 || c.quickest < c.usual) {
		c.usual = c.quickest
	}
	slow := c.isSlow(c.quickest, c.usual)
	switch size, used := c.Pool.Size(), c.Pool.Used(); {
	case c.measurement != nil:
		c.measurement.slow = max(c.measurement.slow, c.quickest)
	case !slow:
		c.Pool.Resize(min(size+1+size/8, c.Most))
	case !c.slow:
	case min(size, used) <= c.Least:
		c.usual = c.quickest
	case size == c.Most:
		ctx, end := context.WithCancel(context.Background())
		c.measurement = &measurement{ctx: ctx, end: end, used: used, began: now, slow: c.quickest}
		c.Pool.Resize(c.Least)
	case now.Sub(c.shrunk) >= c.usual: // no call can show the effect of the last step earlier
		c.shrink(now, min(size, used))
	}
	c.slow = slow
	c.quickest = 0
	c.began = now
}

func (c *Congestion) isSlow(took, usual time.Duration) bool { return took > 2*usual+c.Standing }

func (c *Congestion) shrink(now time.Time, from int64) {
	c.Pool.Resize(max(from*4/5, c.Least))
	c.shrunk = now
}

// measure ends the measurement with the first call that began after the pool had drained.
func (c *Congestion) measure(now time.Time, took time.Duration) {
	m := c.measurement
	if m.drained.IsZero() && c.Pool.Used() <= c.Least {
		m.drained = now
	}
	measured := took > 0 && !m.drained.IsZero() && !now.Add(-took).Before(m.drained)
	switch {
	case measured && !c.isSlow(m.slow, took):
		c.usual = took
		c.Pool.Resize(c.Most)
	case measured || now.Sub(m.began) > measurementCalls*max(m.slow, took, congestionWindow):
		c.shrink(now, m.used)
	default:
		return
	}
	m.end()
	c.measurement = nil
	c.slow = false
	c.quickest = 0
	c.began = now
}
