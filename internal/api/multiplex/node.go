package multiplex

import (
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// maxIdleWorkers is how many goroutines wait for calls. A call needs a stack that a new goroutine has to grow to,
	// in several steps.
	maxIdleWorkers = 128
	// A node is busy if it had more than busyReads reads in progress for each processor, on average over loadWindow.
	// Reads hardly wait for anything but a processor, so that is the length of their queue. Unlike CPU time, it also
	// shows a quota, and other processes on the machine.
	loadWindow = 100 * time.Millisecond
	busyReads  = 5
)

// Node is what the streams of one node share. The zero value is ready for use.
type Node struct {
	start sync.Once
	calls chan *Call
	idle  atomic.Int32

	mu sync.Mutex // guards the fields below
	// spent is the sum of the times of the reads that have ended after since.
	since time.Time
	spent time.Duration
	// busyUntil is nil unless the last window was busy.
	busyUntil atomic.Pointer[time.Time]
}

// run does a call on another goroutine.
func (n *Node) run(c *Call) {
	n.start.Do(func() { n.calls = make(chan *Call) })
	select {
	case n.calls <- c:
	default:
		go n.work(c)
	}
}

func (n *Node) work(c *Call) {
	for stopped := c.server.Stopped; c != nil; c = n.next(stopped) {
		c.server.doAlone(c)
	}
}

// next waits for a call. It returns nil if the worker is not needed.
func (n *Node) next(stopped <-chan struct{}) (c *Call) {
	defer n.idle.Add(-1)
	if n.idle.Add(1) <= maxIdleWorkers {
		select {
		case c = <-n.calls:
		case <-stopped:
		}
	}
	return c
}

// noteRead counts a read that ends now.
func (n *Node) noteRead(received time.Time) {
	n.mu.Lock()
	defer n.mu.Unlock()
	now := time.Now()
	n.spent += now.Sub(received)
	if window := now.Sub(n.since); window >= loadWindow {
		var until *time.Time
		if int64(n.spent/window) >= busyReads*int64(runtime.GOMAXPROCS(0)) {
			until = new(now.Add(2 * loadWindow))
		}
		n.busyUntil.Store(until)
		n.since, n.spent = now, 0
	}
}

func (n *Node) isBusy() bool {
	until := n.busyUntil.Load()
	return until != nil && time.Now().Before(*until)
}
