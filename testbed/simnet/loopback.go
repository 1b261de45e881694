package simnet

import (
	"context"
	"net"
	"os"
	"strconv"
	"sync"
	"syscall"
)

// firstEphemeralPort is where Linux begins to hand out ports.
const firstEphemeralPort = 32768

// Loopback stands in for net.Listen and net.Dial. It is safe for concurrent use.
//
// Bytes arrive without delay. The clock of a bubble stands still while a goroutine waits for a mutex, so a
// delay would deadlock any code that holds a mutex during a round trip.
type Loopback struct {
	network *Network
	link    *link

	mu        sync.Mutex
	listeners map[string]*listener
	lastPort  int
}

// NewLoopback returns a host on which nothing listens.
func NewLoopback() *Loopback {
	network := NewNetwork(nil)
	return &Loopback{
		network:   network,
		link:      &link{traffic: &network.Traffic},
		listeners: map[string]*listener{},
		lastPort:  firstEphemeralPort,
	}
}

// Listen is like net.Listen. Port 0 selects a port that was never used.
func (l *Loopback) Listen(_, at string) (net.Listener, error) {
	name, port, err := net.SplitHostPort(at)
	if err != nil {
		return nil, &net.OpError{Op: "listen", Net: "tcp", Err: err}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if port == "0" {
		at = l.ephemeral(name)
	}
	if old := l.listeners[at]; old != nil && !old.isClosed() {
		err := os.NewSyscallError("bind", syscall.EADDRINUSE)
		return nil, &net.OpError{Op: "listen", Net: "tcp", Addr: address(at), Err: err}
	}
	l.listeners[at] = newListener(at, 4096)
	return resettingListener{l.listeners[at]}, nil
}

// resettingListener resets the connections that nobody accepted when it is closed, as a kernel does.
type resettingListener struct{ *listener }

func (l resettingListener) Close() error {
	err := l.listener.Close()
	for {
		select {
		case c := <-l.backlog:
			c.(*conn).reset()
		default:
			return err
		}
	}
}

// ephemeral returns an address with a new port. The caller holds mu.
func (l *Loopback) ephemeral(name string) string {
	l.lastPort++
	return net.JoinHostPort(name, strconv.Itoa(l.lastPort))
}

// Dial is like net.Dialer.DialContext. It fails with ECONNREFUSED if nothing listens at the address.
func (l *Loopback) Dial(ctx context.Context, _, to string) (net.Conn, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	from := &host{address: l.ephemeral("127.0.0.1")}
	if err := ctx.Err(); err != nil {
		return nil, dialError(from, to, err)
	}
	dialed, accepted := l.network.pair(from, &host{address: to}, l.link, l.link)
	if port := l.listeners[to]; port == nil || !port.offer(accepted) {
		return nil, dialError(from, to, syscall.ECONNREFUSED)
	}
	return dialed, nil
}
