package simnet

import (
	"errors"
	"io"
	"net"
	"net/netip"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// conn is one end of a connection.
type conn struct {
	network         *Network
	local, remote   *host
	remoteBoot      int
	out, in         *pipe
	readBy, writeBy *deadline
	once            sync.Once
	// dead says that the process has ended. Its goroutines go on for a moment, with a disk that is no
	// longer the node's, so nobody may hear them.
	dead atomic.Bool
}

func (c *conn) Read(b []byte) (int, error) {
	n, err := c.in.read(b, c.readBy)
	return n, c.wrap("read", err)
}

func (c *conn) Write(b []byte) (int, error) {
	if c.dead.Load() {
		return 0, c.wrap("write", net.ErrClosed)
	}
	// A write that is larger than the window must wait for its reader too.
	written := 0
	for part := range slices.Chunk(b, window) {
		n, err := c.out.write(part, c.writeBy)
		written += n
		if err != nil {
			return written, c.wrap("write", err)
		}
	}
	return written, nil
}

// wrap returns an error as a net.TCPConn does.
func (c *conn) wrap(op string, err error) error {
	if err == nil || err == io.EOF {
		return err
	}
	var number syscall.Errno
	if errors.As(err, &number) {
		err = os.NewSyscallError(op, err)
	}
	return &net.OpError{Op: op, Net: "tcp", Source: c.LocalAddr(), Addr: c.RemoteAddr(), Err: err}
}

// isCut reports whether bytes do not get through in one direction at least.
func (c *conn) isCut() bool { return c.in.link.isCut() || c.out.link.isCut() }

func (c *conn) Close() error {
	c.once.Do(func() {
		c.forget()
		if c.in.leave() {
			c.out.end(syscall.ECONNRESET)
		} else {
			c.out.end(io.EOF)
		}
	})
	return nil
}

// CloseWrite ends the stream to the other end, which can still answer.
func (c *conn) CloseWrite() error {
	c.out.end(io.EOF)
	return nil
}

func (c *conn) forget() {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	delete(c.network.conns, c)
}

// reset is the answer of a kernel that has no such connection. It ends both directions.
func (c *conn) reset() { c.breakOff(syscall.ECONNRESET) }

// breakOff ends both directions at once, for a reason of the kernel.
func (c *conn) breakOff(reason syscall.Errno) {
	c.out.breakOff(reason)
	c.in.breakOff(reason)
}

// die ends this end of the connection with its process. What the process has sent
// gets there, and behind it the end of the stream, or a reset if the process had not read all that
// came. Without power the other end learns nothing until it gives up.
func (c *conn) die(power bool) {
	c.dead.Store(true)
	c.forget()
	unread := c.in.leave()
	switch {
	case power:
		time.AfterFunc(GiveUpAfter, func() { c.breakOff(syscall.ETIMEDOUT) })
	case unread:
		c.out.end(syscall.ECONNRESET)
	default:
		c.out.end(io.EOF)
	}
}

func (c *conn) LocalAddr() net.Addr                { return addrOf(c.local.address) }
func (c *conn) RemoteAddr() net.Addr               { return addrOf(c.remote.address) }
func (c *conn) SetReadDeadline(t time.Time) error  { c.readBy.set(t); return nil }
func (c *conn) SetWriteDeadline(t time.Time) error { c.writeBy.set(t); return nil }
func (c *conn) SetDeadline(t time.Time) error {
	c.readBy.set(t)
	c.writeBy.set(t)
	return nil
}

// addrOf returns a *net.TCPAddr for an IP address with a port, because callers read the IP address from it.
func addrOf(text string) net.Addr {
	if parsed, err := netip.ParseAddrPort(text); err == nil {
		return net.TCPAddrFromAddrPort(parsed)
	}
	return address(text)
}

type address string

func (address) Network() string  { return "tcp" }
func (a address) String() string { return string(a) }

// listener is the port of one process.
type listener struct {
	address address
	backlog chan net.Conn
	closed  chan struct{}
	// mu keeps a connection from entering the backlog of a closed listener.
	mu sync.Mutex
}

func newListener(at string, backlog int) *listener {
	return &listener{address: address(at), backlog: make(chan net.Conn, backlog), closed: make(chan struct{})}
}

// offer queues a connection for Accept. It returns false if the listener is closed or its backlog is full.
func (l *listener) offer(c net.Conn) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.isClosed() {
		return false
	}
	select {
	case l.backlog <- c:
		return true
	default:
		return false
	}
}

func (l *listener) isClosed() bool {
	select {
	case <-l.closed:
		return true
	default:
		return false
	}
}

func (l *listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.backlog:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *listener) Close() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.isClosed() {
		close(l.closed)
	}
	return nil
}

func (l *listener) Addr() net.Addr { return addrOf(string(l.address)) }
