package gateway

import (
	"errors"
	"net"
	"net/netip"
	"sync"

	"golang.org/x/time/rate"
)

// acceptsPerSession leaves room beside the new sessions for those who are told to come later, and for POSTs.
const acceptsPerSession = 4

// Listener returns a listener that keeps to the gateway's bounds on connections, and paces their beginning. Put TLS
// on top of it, so that handshakes are paced too. A connection beyond a bound is closed at once.
func (g *Gateway) Listener(l net.Listener) net.Listener {
	perSecond := acceptsPerSession * g.options.SessionRate
	return &listener{
		Listener: l, gateway: g, byNetwork: map[netip.Prefix]int{},
		pace: rate.NewLimiter(rate.Limit(perSecond), max(1, perSecond/10)),
	}
}

type listener struct {
	net.Listener
	gateway *Gateway
	pace    *rate.Limiter

	mu        sync.Mutex
	open      int
	byNetwork map[netip.Prefix]int
}

func (l *listener) Accept() (net.Conn, error) {
	for {
		conn, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		network := networkOf(conn.RemoteAddr())
		refused := l.enter(network)
		if refused == "" {
			_ = l.pace.Wait(l.gateway.ctx) // a gateway that is closed need not pace its refusals
			return &countedConn{Conn: conn, listener: l, network: network}, nil
		}
		l.gateway.metrics.refused.WithLabelValues(refused).Inc()
		conn.Close()
	}
}

// networkOf returns what one customer of a provider commonly has to itself, or shares with its neighbours.
func networkOf(address net.Addr) netip.Prefix {
	parsed, _ := netip.ParseAddrPort(address.String())
	ip, bits := parsed.Addr().Unmap(), 48
	if ip.Is4() {
		bits = 24
	}
	network, _ := ip.Prefix(bits)
	return network
}

// enter counts a connection, or returns the bound that it is beyond.
func (l *listener) enter(network netip.Prefix) (refused string) {
	o := &l.gateway.options
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case l.open >= o.MaxConnections:
		return refusedConnections
	case o.MaxPerAddress > 0 && l.byNetwork[network] >= o.MaxPerAddress:
		return refusedAddress
	}
	l.open++
	l.byNetwork[network]++
	l.gateway.metrics.connections.Inc()
	return ""
}

func (l *listener) leave(network netip.Prefix) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.open--
	if l.byNetwork[network]--; l.byNetwork[network] == 0 {
		delete(l.byNetwork, network)
	}
	l.gateway.metrics.connections.Dec()
}

type countedConn struct {
	net.Conn
	listener *listener
	network  netip.Prefix
	left     sync.Once
}

func (c *countedConn) Close() error {
	c.left.Do(func() { c.listener.leave(c.network) })
	return c.Conn.Close()
}

// CloseWrite is that of a TCP connection.
func (c *countedConn) CloseWrite() error {
	if half, ok := c.Conn.(*net.TCPConn); ok {
		return half.CloseWrite()
	}
	return errors.ErrUnsupported
}
