package gateway

import (
	"net"

	"golang.org/x/time/rate"

	"tidemark/internal/overload"
)

// acceptsPerSession leaves room beside the new sessions for those who are told to come later, and for POSTs.
const acceptsPerSession = 4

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
	perSecond := acceptsPerSession * g.options.SessionRate
	return &pacedListener{bounded, g, rate.NewLimiter(rate.Limit(perSecond), max(1, perSecond/10))}
}

type pacedListener struct {
	net.Listener
	gateway *Gateway
	pace    *rate.Limiter
}

func (l *pacedListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err == nil {
		_ = l.pace.Wait(l.gateway.ctx) // a gateway that is closed need not pace its refusals
	}
	return conn, err
}
