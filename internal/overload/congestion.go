package overload

import (
	"sync"
	"time"
)

// congestionWindow is how often a Congestion changes its pool.
const congestionWindow = 100 * time.Millisecond

// Congestion sizes a client's pool of calls in flight by what the server can do. More calls would wait in sockets and
// among goroutines, where nothing has priority and nothing is ever refused. With a limit they wait in the pool.
//
// The sign of too many is that of CoDel: even the quickest call stays slow. The pool then shrinks by a fifth in each
// window, and otherwise grows again. If calls are slow with no more than Least in flight, the cause is no queue but
// a slower disk or a more distant server, and the longer time becomes the usual one.
//
// Set the exported fields before the first use. The methods are safe for concurrent use.
type Congestion struct {
	// Pool has a size from Least to Most.
	Pool        *Pool
	Least, Most int64
	// Standing is by how much the quickest call of a window may be slower than the usual one.
	Standing time.Duration

	mu sync.Mutex
	// usual is the time of a call without a queue, and quickest the shortest one since began. Each is 0 if there was
	// none.
	usual, quickest time.Duration
	began           time.Time
	// slow says that the window before had a standing queue. One such window may be an election.
	slow bool
}

// Ended is called after each call. took is its time, or 0 if that says nothing about the server.
func (c *Congestion) Ended(now time.Time, took time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if took > 0 && (c.quickest == 0 || took < c.quickest) {
		c.quickest = took
	}
	if now.Sub(c.began) < congestionWindow {
		return
	}
	if c.quickest > 0 && (c.usual == 0 || c.quickest < c.usual) {
		c.usual = c.quickest
	}
	slow := c.quickest > c.usual+c.Standing
	switch size, used := c.Pool.Size(), c.Pool.Used(); {
	case !slow:
		c.Pool.Resize(min(size+1+size/8, c.Most))
	case !c.slow:
	case min(size, used) <= c.Least:
		c.usual = c.quickest
	default:
		c.Pool.Resize(max(min(size, used)*4/5, c.Least))
	}
	c.slow = slow
	c.quickest = 0
	c.began = now
}
