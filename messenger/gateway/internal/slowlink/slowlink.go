// Package slowlink tells a slow connection from a dead one. Deadlines move with the bytes that pass, so a frame of any
// size arrives. A client that only trickles bytes to hold a connection (Slowloris) earns less time than it takes.
package slowlink

import (
	"net"
	"time"
)

// LeastRate is how many bytes in a second count as progress.
const LeastRate = 250

// TimeFor returns how long some bytes may take.
func TimeFor(bytes int64) time.Duration { return time.Duration(bytes) * (time.Second / LeastRate) }

// below returns the first connection of a type among c and those that it wraps.
func below[T any](c net.Conn) (found T, ok bool) {
	if found, ok = c.(T); ok {
		return found, true
	}
	if wrapper, wraps := c.(interface{ NetConn() net.Conn }); wraps {
		return below[T](wrapper.NetConn())
	}
	return found, false
}

// StopProbes turns TCP keep-alive off. Its probes would wake the radio of a phone between heartbeats.
func StopProbes(c net.Conn) {
	if tcp, ok := below[interface{ SetKeepAlive(bool) error }](c); ok {
		_ = tcp.SetKeepAlive(false) // fails only if the next read does
	}
}

// Sender is a connection that answers Sending itself, such as a simulated one.
type Sender interface {
	Sending() (stalled time.Duration, pending bool)
}

// Sending reports whether written bytes have yet to reach the peer, and for how long it has taken none. Only the
// kernel knows that: a write succeeds as long as its buffer has room.
func Sending(c net.Conn) (stalled time.Duration, pending bool) {
	if sender, ok := below[Sender](c); ok {
		return sender.Sending()
	}
	if tcp, ok := below[*net.TCPConn](c); ok {
		return sending(tcp)
	}
	return 0, false
}
