package crew

import (
	"net"
	"sync"
)

// TryWriter is a connection that can write without waiting, such as one of package socket.
type TryWriter interface {
	// TryWrite returns how many bytes the connection has taken at once. It leaves errors to Write.
	TryWrite(p []byte) int
}

// Outlet is the writing half of a connection, below its TLS. It has a worker step aside before a write waits. TLS
// cannot go on after a write that has failed, so a deadline would not do. Its methods are safe for concurrent use.
type Outlet struct {
	conn net.Conn
	// try is nil if any write may wait.
	try TryWriter

	mu     sync.Mutex // guards the fields below
	worker *Worker
	// waiting counts the writes that may be waiting.
	waiting int
}

// NewOutlet returns the outlet of a connection. It does not look below a wrapper, which might change the bytes.
func NewOutlet(conn net.Conn) *Outlet {
	try, _ := conn.(TryWriter)
	return &Outlet{conn: conn, try: try}
}

// Attend says that a worker is about to write through the outlet. Leave must follow within its task. The worker also
// steps aside for the write of another goroutine: the reader of TLS answers some records, and holds the lock of all
// writes meanwhile. The outlet is nil for a connection that has none.
func (o *Outlet) Attend(w *Worker) {
	if o == nil {
		w.StepAside()
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.worker = w
	if o.waiting > 0 {
		w.StepAside()
	}
}

// Leave undoes Attend.
func (o *Outlet) Leave() {
	if o == nil {
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.worker = nil
}

// Write is that of the connection.
func (o *Outlet) Write(p []byte) (int, error) {
	taken := 0
	if o.try != nil {
		if taken = o.try.TryWrite(p); taken == len(p) {
			return taken, nil
		}
	}
	o.countWaiting(1)
	defer o.countWaiting(-1)
	n, err := o.conn.Write(p[taken:])
	return taken + n, err
}

func (o *Outlet) countWaiting(change int) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.waiting += change
	if o.waiting > 0 && o.worker != nil {
		o.worker.StepAside()
	}
}
