package overload

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"tidemark/internal/socket"
)

// maxTurnedAway bounds the connections of a Listener that are open only to be told of the limit.
const maxTurnedAway = 64

// Listener returns a listener whose connections each take 1 of a pool. If one gets nothing, refused is called with the
// reason. The connection is still returned, so that its server can name the limit (see RefusalAt), and is closed after
// refusalTime. Beyond maxTurnedAway of those, it is closed at once.
func Listener(l net.Listener, connections *Pool, refused func(error)) net.Listener {
	return &listener{Listener: l, connections: connections, refused: refused}
}

type listener struct {
	net.Listener
	connections *Pool
	refused     func(error)
	turnedAway  atomic.Int32
}

func (l *listener) Accept() (net.Conn, error) {
	for {
		accepted, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		c := &conn{Conn: socket.Wrap(accepted), connections: l.connections}
		c.holder.Network = NetworkOfAddr(accepted.RemoteAddr())
		if err = l.connections.TryTake(c.holder, 1); err == nil {
			return c, nil
		}
		l.refused(err)
		if l.turnedAway.Load() < maxTurnedAway {
			return l.turnAway(c, err), nil
		}
		accepted.Close()
	}
}

func (l *listener) turnAway(c *conn, why error) net.Conn {
	full := fmt.Errorf("too many connections are open: the limit of this port is %d", l.connections.Size())
	if why == ErrNetworkShare {
		most := l.connections.networks.most
		full = fmt.Errorf("too many connections are open from this network: its limit is %d", most)
	}
	c.closed = true // it holds nothing of the pool
	l.turnedAway.Add(1)
	leave := sync.OnceFunc(func() { l.turnedAway.Add(-1) })
	away := &turnedAway{conn: c, local: fullAddr{c.LocalAddr(), full}, leave: leave}
	time.AfterFunc(refusalTime, func() { away.Close() })
	return away
}

// turnedAway is a connection beyond the limit. Its local address has the reason, because that passes through TLS, gRPC
// and net/http to each handler.
type turnedAway struct {
	*conn
	local fullAddr
	leave func()
}

type fullAddr struct {
	net.Addr
	why error
}

func (c *turnedAway) LocalAddr() net.Addr { return c.local }

func (c *turnedAway) Close() error {
	c.leave()
	return c.conn.Close()
}

// RefusalAt returns an error that names the limit, if local is the address of a connection that a Listener has no room
// for. Otherwise it returns nil.
func RefusalAt(local net.Addr) error {
	full, _ := local.(fullAddr)
	return full.why
}

// Paced returns a listener that accepts up to a number of connections in a second, and a tenth of them at once. The
// others wait in the kernel's queue. One network gets at most perNetwork in a second, unless that is 0. Its further
// connections are closed, and take nobody's turn. Only one goroutine may accept.
func Paced(l net.Listener, perSecond, perNetwork int) net.Listener {
	pace := rate.NewLimiter(rate.Limit(perSecond), max(1, perSecond/10))
	return &pacedListener{Listener: l, pace: pace, perNetwork: perNetwork}
}

type pacedListener struct {
	net.Listener
	pace       *rate.Limiter
	perNetwork int
	// accepted counts by network, since the beginning of a second.
	accepted map[netip.Prefix]int
	second   time.Time
}

func (l *pacedListener) Accept() (net.Conn, error) {
	for {
		accepted, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		if l.perNetwork == 0 || l.count(NetworkOfAddr(accepted.RemoteAddr())) <= l.perNetwork {
			time.Sleep(l.pace.Reserve().Delay())
			return accepted, nil
		}
		accepted.Close()
	}
}

func (l *pacedListener) count(network netip.Prefix) int {
	if time.Since(l.second) >= time.Second {
		l.accepted, l.second = map[netip.Prefix]int{}, time.Now()
	}
	l.accepted[network]++
	return l.accepted[network]
}

type conn struct {
	net.Conn
	connections *Pool

	mu sync.Mutex // guards the fields below
	// holder is whom the pool counts the connection for.
	holder Client
	// refused says that the connection will be closed unless it gets a principal.
	refused, closed bool
}

// refusalTime is how long a connection stays open for its refusal to arrive.
const refusalTime = time.Second

// ClaimOf returns a function that counts a connection for the first principal that it is called with. If that one has
// its share, the result is ErrPrincipalShare, and the connection is closed soon. ClaimOf looks below connections that
// have a method NetConn. For one that is not from a Listener, the function does nothing.
func ClaimOf(c net.Conn) func(principal string) error {
	switch c := c.(type) {
	case *conn:
		return c.claim
	case interface{ NetConn() net.Conn }:
		return ClaimOf(c.NetConn())
	}
	return func(string) error { return nil }
}

func (c *conn) claim(principal string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed || c.holder.Principal != "" {
		return nil
	}
	if c.connections.assign(principal, 1) {
		c.holder.Principal = principal
		return nil
	}
	if !c.refused {
		c.refused = true
		time.AfterFunc(refusalTime, c.closeIfUnclaimed)
	}
	return ErrPrincipalShare
}

func (c *conn) closeIfUnclaimed() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.holder.Principal == "" {
		c.closeLocked()
	}
}

func (c *conn) Close() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.closeLocked()
}

func (c *conn) closeLocked() error {
	if !c.closed {
		c.closed = true
		c.connections.Release(c.holder, 1)
	}
	return c.Conn.Close()
}

// NetConn returns the connection that was accepted.
func (c *conn) NetConn() net.Conn { return c.Conn }

// CloseWrite is that of a TCP connection.
func (c *conn) CloseWrite() error {
	if half, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return errors.ErrUnsupported
}
