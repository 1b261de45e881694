package gateway

import (
	"net"
	"time"

	"tidemark/messenger/gateway/internal/slowlink"
)

// life decides whether a WebSocket may go on that has brought no whole message in time. It belongs to the reader.
type life struct {
	patience time.Duration
	// received counts the bytes since the deadline was set.
	received int64
}

// more returns the time that the connection has earned by progress in either direction. That may be none.
func (l *life) more(conn net.Conn) time.Duration {
	earned := min(slowlink.TimeFor(l.received), l.patience)
	l.received = 0
	if stalled, pending := slowlink.Sending(conn); pending {
		return max(earned, l.patience-stalled)
	}
	return earned
}

// countReceived adds what a read has taken from the network. Below TLS that includes the beginning of a record.
func (l *life) countReceived(conn net.Conn, returned int) {
	if idle := idleConnOf(conn); idle != nil {
		returned = idle.takeReceived()
	}
	l.received += int64(returned)
}
