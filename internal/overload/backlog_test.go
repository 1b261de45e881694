package overload

import (
	"errors"
	"io"
	"net"
	"net/netip"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// callers is a listener that a test calls. Call it within synctest.Test.
type callers struct {
	net.Listener
	calls  chan net.Conn
	errors chan error
	closed chan struct{}

	backlog *Backlog
	mu      sync.Mutex // guards the fields below
	begun   []string
	failed  []error
	dropped int
}

func (c *callers) Accept() (net.Conn, error) {
	select {
	case conn := <-c.calls:
		return conn, nil
	case err := <-c.errors:
		return nil, err
	case <-c.closed:
		return nil, net.ErrClosed
	}
}

func (c *callers) Close() error {
	close(c.closed)
	return nil
}

func (c *callers) locked(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f()
}

// serveBacklog accepts until the backlog is closed.
func serveBacklog(o BacklogOptions) *callers {
	c := &callers{calls: make(chan net.Conn), errors: make(chan error), closed: make(chan struct{})}
	o.Dropped = func() { c.locked(func() { c.dropped++ }) }
	c.backlog = NewBacklog(c, o)
	go func() {
		for {
			switch conn, err := c.backlog.Accept(); {
			case errors.Is(err, net.ErrClosed):
				return
			case err != nil:
				c.locked(func() { c.failed = append(c.failed, err) })
			default:
				c.locked(func() { c.begun = append(c.begun, conn.RemoteAddr().String()) })
			}
		}
	}()
	return c
}

// call connects from each address in turn, and returns the client's end of the last connection.
func (c *callers) call(from ...string) (theirs net.Conn) {
	for _, address := range from {
		var ours net.Conn
		ours, theirs = net.Pipe()
		c.calls <- addressed{ours, net.TCPAddrFromAddrPort(netip.MustParseAddrPort(address))}
		synctest.Wait()
	}
	return theirs
}

// expect checks the handshakes that have begun since the last call.
func (c *callers) expect(t *testing.T, want ...string) {
	t.Helper()
	synctest.Wait()
	c.mu.Lock()
	defer c.mu.Unlock()
	if !slices.Equal(c.begun, want) {
		t.Errorf("%v have begun, not %v", c.begun, want)
	}
	c.begun = nil
}

func TestHandshakesAreBoundedAndTheNewestGoesFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := serveBacklog(BacklogOptions{Handshakes: 2, Lapse: time.Second, Patience: time.Minute})
		defer c.backlog.Close()
		c.call("10.0.0.1:1", "10.0.0.1:2", "10.0.0.1:3", "10.0.0.1:4", "10.0.0.1:5")
		c.expect(t, "10.0.0.1:1", "10.0.0.1:2")
		time.Sleep(time.Second / 2)
		if n, longest := c.backlog.Waiting(); n != 3 || longest != time.Second/2 {
			t.Errorf("%d wait, for %v", n, longest)
		}
		c.backlog.Done("10.0.0.1:1")
		c.backlog.Done("10.0.0.1:1") // the next request of the same connection
		c.expect(t, "10.0.0.1:5")
		time.Sleep(time.Second / 2) // the second one never ends its handshake
		c.expect(t, "10.0.0.1:4")
	})
}

func TestOneNetworkCannotTakeAllHandshakes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := serveBacklog(BacklogOptions{Handshakes: 2, PerNetwork: 1, Lapse: time.Second, Patience: time.Minute})
		defer c.backlog.Close()
		c.call("10.0.0.1:1", "10.0.0.2:1", "10.0.1.1:1", "10.0.2.1:1", "10.0.0.3:1")
		c.expect(t, "10.0.0.1:1", "10.0.1.1:1")
		c.backlog.Done("10.0.1.1:1")
		c.expect(t, "10.0.2.1:1")
		c.backlog.Done("10.0.0.1:1")
		c.expect(t, "10.0.0.3:1")
	})
}

func TestBacklogClosesWhatItDoesNotServe(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := serveBacklog(BacklogOptions{Handshakes: 1, Lapse: 2 * time.Second, Patience: time.Second})
		if _, err := c.call("10.0.0.1:1", "10.0.0.1:2").Read(make([]byte, 1)); err != io.EOF {
			t.Errorf("one that has waited too long reads %v", err)
		}
		c.errors <- errors.New("too many open files")
		last := c.call("10.0.0.1:3", "10.0.0.1:4")
		c.backlog.Close()
		if _, err := last.Read(make([]byte, 1)); err != io.EOF {
			t.Errorf("one that waits at the end reads %v", err)
		}
		c.expect(t, "10.0.0.1:1", "10.0.0.1:3")
		if c.dropped != 1 || len(c.failed) != 1 {
			t.Errorf("%d were dropped, and the errors are %v", c.dropped, c.failed)
		}
	})
}
