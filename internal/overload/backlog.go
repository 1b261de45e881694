package overload

import (
	"errors"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"
)

// BacklogOptions are the bounds of a Backlog. All but PerNetwork must be positive.
type BacklogOptions struct {
	// Handshakes is the most that are under way.
	Handshakes int
	// PerNetwork is how many of them one network can take, or 0 for all. Its further connections wait.
	PerNetwork int
	// Lapse is how long a handshake counts at most. So slow clients leave at least Handshakes per Lapse.
	Lapse time.Duration
	// Patience is how long a connection may wait. Then it is closed, and Dropped is called.
	Patience time.Duration
	Dropped  func()
}

// Backlog is a listener that bounds the handshakes under way. A server that begins more of them than it can end
// makes each slower, until all time out and begin again. Here the others wait, which costs no processor time.
//
// The newest connection goes first, because its client is the least likely to have given up. The kernel's queue
// is no place to wait: it is short, and a client that finds it full tries again after ever longer pauses.
//
// A handshake lasts from Accept until Done, or for Lapse. Only one goroutine may accept.
type Backlog struct {
	net.Listener
	options BacklogOptions
	// changed holds a token when Accept should look again.
	changed chan struct{}
	// failed passes an error of the listener below to Accept.
	failed chan error
	closed chan struct{}
	close  sync.Once

	mu sync.Mutex // guards the fields below
	// waiting has the oldest first.
	waiting []arrival
	// handshakes are those under way by remote address, and networks counts them.
	handshakes map[string]*handshake
	networks   map[netip.Prefix]int
}

type arrival struct {
	net.Conn
	network netip.Prefix
	at      time.Time
}

type handshake struct {
	network netip.Prefix
	lapse   *time.Timer
}

// NewBacklog accepts from l until it is closed. l must bound the number of its connections.
func NewBacklog(l net.Listener, o BacklogOptions) *Backlog {
	b := &Backlog{
		Listener: l, options: o, changed: make(chan struct{}, 1), failed: make(chan error), closed: make(chan struct{}),
		handshakes: map[string]*handshake{}, networks: map[netip.Prefix]int{},
	}
	go b.fill()
	return b
}

func (b *Backlog) fill() {
	defer b.closeWaiting()
	for {
		conn, err := b.Listener.Accept()
		if err == nil {
			b.mu.Lock()
			b.waiting = append(b.waiting, arrival{conn, NetworkOfAddr(conn.RemoteAddr()), time.Now()})
			b.mu.Unlock()
			b.wake()
			continue
		}
		select {
		case b.failed <- err: // the server decides whether to go on, and when
			if errors.Is(err, net.ErrClosed) {
				return
			}
		case <-b.closed:
			return
		}
	}
}

func (b *Backlog) closeWaiting() {
	b.mu.Lock()
	waiting := b.waiting
	b.waiting = nil
	b.mu.Unlock()
	for _, a := range waiting {
		a.Close()
	}
}

func (b *Backlog) wake() {
	select {
	case b.changed <- struct{}{}:
	default:
	}
}

// Accept implements net.Listener.
func (b *Backlog) Accept() (net.Conn, error) {
	for {
		next, stale := b.next()
		for _, a := range stale {
			a.Close()
			b.options.Dropped()
		}
		if next != nil {
			return next, nil
		}
		select {
		case <-b.changed:
		case err := <-b.failed:
			return nil, err
		case <-b.closed:
			return nil, net.ErrClosed
		}
	}
}

// next takes the connections that have waited too long, and the newest one whose handshake may begin.
func (b *Backlog) next() (next net.Conn, stale []arrival) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for len(b.waiting) > 0 && time.Since(b.waiting[0].at) > b.options.Patience {
		stale = append(stale, b.waiting[0])
		b.waiting[0], b.waiting = arrival{}, b.waiting[1:]
	}
	if len(b.handshakes) >= b.options.Handshakes {
		return nil, stale
	}
	for i, a := range slices.Backward(b.waiting) {
		if b.options.PerNetwork == 0 || b.networks[a.network] < b.options.PerNetwork {
			b.waiting = slices.Delete(b.waiting, i, i+1)
			b.begin(a)
			return a.Conn, stale
		}
	}
	return nil, stale
}

// begin is called with mu held.
func (b *Backlog) begin(a arrival) {
	remote, h := a.RemoteAddr().String(), &handshake{network: a.network}
	if b.handshakes[remote] != nil { // the address may be connected to another one of this machine
		return
	}
	b.handshakes[remote] = h
	b.networks[h.network]++
	h.lapse = time.AfterFunc(b.options.Lapse, func() { b.Done(remote) })
}

// Done ends the handshake of the connection with this remote address, if it has one.
func (b *Backlog) Done(remote string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	h := b.handshakes[remote]
	if h == nil {
		return
	}
	h.lapse.Stop()
	delete(b.handshakes, remote)
	if b.networks[h.network]--; b.networks[h.network] == 0 {
		delete(b.networks, h.network)
	}
	b.wake()
}

// Waiting returns how many connections wait, and for how long the oldest one has.
func (b *Backlog) Waiting() (connections int, longest time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.waiting) == 0 {
		return 0, 0
	}
	return len(b.waiting), time.Since(b.waiting[0].at)
}

// Close implements net.Listener. The connections that wait are closed soon after.
func (b *Backlog) Close() error {
	b.close.Do(func() { close(b.closed) })
	return b.Listener.Close()
}
