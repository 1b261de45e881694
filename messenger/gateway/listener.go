package gateway

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"os"
	"strings"
	"time"

	"tidemark/internal/overload"
	"tidemark/messenger/gateway/internal/crew"
	"tidemark/messenger/gateway/internal/slowlink"
)

// acceptPercent of the session rate leaves room for POSTs, and for those who are told to come later. With less, the
// kernel's queue overflows, and devices come in the waves of their SYNs.
const acceptPercent, leastAccepts = 300, 200

const (
	// A handshake lasts until its session has begun, or until another request has come. As many may be under way as
	// sessions begin in handshakeTime, which has room for the round trip of a mobile network.
	handshakeTime, leastHandshakes = 500 * time.Millisecond, 64
	// handshakeLapse is how long one counts at most. Silent clients can slow sessions to a third of their rate.
	handshakeLapse = 3 * handshakeTime
	// turnTime is how long a session waits for its turn. A refusal would cost a second handshake.
	turnTime = 2 * handshakeTime
	// backlogPatience is how long a connection may wait for its handshake. The SDKs have given up by then.
	// A backlog that would take longer than backlogTime leaves them too little for the rest.
	backlogPatience, backlogTime = 30 * time.Second, 25 * time.Second
)

// Listener returns a listener that keeps to the gateway's bounds on connections, and paces their beginning. Put TLS
// on top of it, so that handshakes are paced too. A connection beyond a bound is told so, and closed.
// A gateway has one.
func (g *Gateway) Listener(l net.Listener) net.Listener {
	bounded := overload.Listener(l, g.connections, func(why error) {
		limit := refusedConnections
		if why == overload.ErrNetworkShare {
			limit = refusedAddress
		}
		g.metrics.refused.WithLabelValues(limit).Inc()
	})
	perSecond := max(leastAccepts, g.options.SessionRate*acceptPercent/100)
	o := overload.BacklogOptions{
		Handshakes: max(leastHandshakes, int(float64(g.options.SessionRate)*handshakeTime.Seconds())),
		Lapse:      handshakeLapse, Patience: backlogPatience,
		Dropped: g.metrics.refused.WithLabelValues(refusedBacklog).Inc,
	}
	perNetwork := 0
	if g.options.MaxPerAddress > 0 {
		perNetwork, o.PerNetwork = perSecond/2, o.Handshakes/2
	}
	backlog := overload.NewBacklog(overload.Paced(bounded, perSecond, perNetwork), o)
	g.backlog.Store(backlog)
	return idleListener{backlog}
}

// asksForSession reports whether a request is one for a WebSocket or for Server-Sent Events.
func asksForSession(r *http.Request) bool {
	return r.URL.Path == connectPath || strings.HasSuffix(r.URL.Path, "/events")
}

// endHandshake makes room for the next connection.
func (g *Gateway) endHandshake(r *http.Request) {
	if backlog := g.backlog.Load(); backlog != nil {
		backlog.Done(r.RemoteAddr)
	}
}

// waiting is that of overload.Backlog.
func (g *Gateway) waiting() (connections int, longest time.Duration) {
	if backlog := g.backlog.Load(); backlog != nil {
		return backlog.Waiting()
	}
	return 0, 0
}

// awaitTurn reports whether a session may begin. Its handshake counts while it waits, so the backlog goes at the
// session rate. One that is too long for that goes faster: sessions beyond the rate are told when to come again.
func (g *Gateway) awaitTurn(r *http.Request) bool {
	defer g.endHandshake(r)
	if errors.Is(g.Ready(), errDraining) {
		return false
	}
	if g.begins.Allow() {
		return true
	}
	connections, longest := g.waiting()
	if longest+time.Duration(connections)*time.Second/time.Duration(g.options.SessionRate) > backlogTime {
		return false
	}
	ctx, cancel := context.WithTimeout(g.ctx, turnTime)
	defer cancel()
	return g.begins.Wait(ctx) == nil
}

type idleListener struct{ *overload.Backlog }

func (l idleListener) Accept() (net.Conn, error) {
	conn, err := l.Backlog.Accept()
	if err != nil {
		return nil, err
	}
	slowlink.StopProbes(conn) // heartbeats and the timeouts of HTTP find the dead ones

	accepted := conn.(interface{ NetConn() net.Conn }).NetConn() // overload.Listener only counts it
	return &idleConn{Conn: conn, backlog: l.Backlog, outlet: crew.NewOutlet(accepted)}, nil
}

// idleConn is a connection that can be waited for below its TLS, which would need a larger stack. One goroutine at a
// time reads it.
type idleConn struct {
	net.Conn
	backlog *overload.Backlog
	outlet  *crew.Outlet
	// ahead was read into small, which has room for a ping or an acknowledgement, and is not taken yet.
	ahead []byte
	// received counts the bytes since takeReceived.
	received uint32
	small    [195]byte
	// hasty has Read fail instead of waiting.
	hasty bool
}

// idleConnOf returns nil unless the connection is from a Listener.
func idleConnOf(conn net.Conn) *idleConn {
	if encrypted, ok := conn.(*tls.Conn); ok {
		conn = encrypted.NetConn()
	}
	idle, _ := conn.(*idleConn)
	return idle
}

// await returns when Read would not wait. An error comes again with that.
func (c *idleConn) await() {
	if len(c.ahead) == 0 {
		n, _ := c.Conn.Read(c.small[:])
		c.ahead = c.small[:n]
		c.received += uint32(n)
	}
}

func (c *idleConn) Read(p []byte) (int, error) {
	switch {
	case len(c.ahead) > 0:
		n := copy(p, c.ahead)
		c.ahead = c.ahead[n:]
		return n, nil
	case c.hasty:
		return 0, os.ErrDeadlineExceeded // TLS goes on after this error, and after no other
	}
	n, err := c.Conn.Read(p)
	c.received += uint32(n)
	return n, err
}

func (c *idleConn) Write(p []byte) (int, error) { return c.outlet.Write(p) }

// outletOf returns nil unless the link is a WebSocket from a Listener.
func outletOf(l link) *crew.Outlet {
	if c, isSocket := l.(*socket); isSocket {
		if idle := idleConnOf(c.conn); idle != nil {
			return idle.outlet
		}
	}
	return nil
}

func (c *idleConn) takeReceived() int {
	n := c.received
	c.received = 0
	return int(n)
}

// NetConn returns the connection below.
func (c *idleConn) NetConn() net.Conn { return c.Conn }

// Close also ends a handshake that has failed, or that of a probe of the port.
func (c *idleConn) Close() error {
	c.backlog.Done(c.RemoteAddr().String())
	return c.Conn.Close()
}

// CloseWrite is that of a TCP connection.
func (c *idleConn) CloseWrite() error { return c.Conn.(interface{ CloseWrite() error }).CloseWrite() }
