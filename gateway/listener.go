package gateway

import (
	"crypto/tls"
	"net"
	"os"

	"tidemark/internal/overload"
)

// acceptPercent of the session rate leaves room for POSTs, and for those who are told to come later. With less, the
// kernel's queue overflows, and devices come in the waves of their SYNs. With more, refusals take the processors.
const acceptPercent, leastAccepts = 300, 200

// Listener returns a listener that keeps to the gateway's bounds on connections, and paces their beginning. Put TLS
// on top of it, so that handshakes are paced too. A connection beyond a bound is closed at once.
func (g *Gateway) Listener(l net.Listener) net.Listener {
	bounded := overload.Listener(l, g.connections, func(why error) {
		limit := refusedConnections
		if why == overload.ErrNetworkShare {
			limit = refusedAddress
		}
		g.metrics.refused.WithLabelValues(limit).Inc()
	})
	perSecond := max(leastAccepts, g.options.SessionRate*acceptPercent/100)
	perNetwork := 0
	if g.options.MaxPerAddress > 0 {
		perNetwork = perSecond / 2
	}
	return idleListener{overload.Paced(bounded, perSecond, perNetwork)}
}

type idleListener struct{ net.Listener }

func (l idleListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &idleConn{Conn: conn}, nil
}

// idleConn is a connection that can be waited for below its TLS, which would need a larger stack. One goroutine at a
// time reads it.
type idleConn struct {
	net.Conn
	// ahead was read into small, which has room for a ping, and is not taken yet.
	ahead []byte
	small [39]byte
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
	return c.Conn.Read(p)
}

// CloseWrite is that of a TCP connection.
func (c *idleConn) CloseWrite() error { return c.Conn.(interface{ CloseWrite() error }).CloseWrite() }
