// Package simnet is a network in memory whose connections behave like TCP. It waits only on channels and
// timers, so it works inside a testing/synctest bubble.
//
// Network joins hosts by links that delay, lose and cut. Loopback is one host with any number of ports.
package simnet

import (
	"context"
	"errors"
	"math/rand/v2"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"tidemark/internal/failstop/pause"
)

// Link says how one direction between two hosts behaves.
type Link struct {
	// Delay and Jitter make up the time of transit: Delay and up to Jitter more.
	Delay, Jitter time.Duration
	// Loss is the share of packets that are lost and sent again after resendAfter.
	Loss float64
	// Rate is how many bytes a second each connection gets; 0 is no limit.
	Rate int
	// Cut holds everything back, until connections break. Paused does so as well, but connections
	// stand and can be made, as with a process that is stopped: its kernel answers.
	Cut, Paused bool
	// Unruly is the share of Raft's calls that are lost, doubled or late as a whole, or whose answer is lost.
	Unruly float64
}

const (
	// resendAfter is the shortest time after which TCP sends a lost packet again.
	resendAfter = 200 * time.Millisecond
	// GiveUpAfter is when a connection breaks whose bytes do not get through.
	GiveUpAfter = 30 * time.Second
	// redialAfter is when a dial that got no answer tries again.
	redialAfter = time.Second
)

// UsualLink is that of a quiet network within one site.
var UsualLink = Link{Delay: 100 * time.Microsecond, Jitter: 400 * time.Microsecond}

// link is one direction between two hosts.
type link struct {
	traffic *Traffic
	// calls counts Raft's.
	calls atomic.Int64

	mu    sync.Mutex
	state Link
	// changed is when state became another one.
	changed time.Time
	rng     *rand.Rand
}

func (l *link) isCut() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.state.Cut
}

// holds reports whether nothing gets through.
func (l *link) holds() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.state.Cut || l.state.Paused
}

// transit is how long one packet takes.
func (l *link) transit() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	d := l.state.Delay
	if l.state.Jitter > 0 {
		d += time.Duration(l.rng.Int64N(int64(l.state.Jitter)))
	}
	for resend := resendAfter; l.state.Loss > 0 && l.rng.Float64() < l.state.Loss && resend < GiveUpAfter; resend *= 2 {
		d += resend
	}
	l.traffic.Packets.Add(1)
	if d > UsualLink.Delay+UsualLink.Jitter {
		l.traffic.Delayed.Add(1)
	}
	return d
}

// sending is how long the bytes of one packet take until the next one can follow on its connection.
func (l *link) sending(bytes int) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.state.Rate == 0 {
		return 0
	}
	return time.Duration(bytes) * time.Second / time.Duration(l.state.Rate)
}

// Network joins hosts, by connections that behave like TCP. All methods may be
// called at the same time.
type Network struct {
	// Traffic may be read at any time.
	Traffic Traffic

	mu    sync.Mutex
	rng   *rand.Rand
	hosts map[string]*host
	links map[[2]string]*link
	conns map[*conn]struct{}
}

// host is one machine. boots counts the processes that it had.
type host struct {
	id, address string
	boots       int
	listener    *listener
	// silent says that it has no power: it does not even refuse.
	silent bool
}

// NewNetwork returns a network without hosts.
func NewNetwork(rng *rand.Rand) *Network {
	return &Network{rng: rng, hosts: map[string]*host{}, links: map[[2]string]*link{}, conns: map[*conn]struct{}{}}
}

// AddHost adds a machine and its links to all others.
func (n *Network) AddHost(id, address string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for other := range n.hosts {
		for _, pair := range [][2]string{{id, other}, {other, id}} {
			n.links[pair] = &link{traffic: &n.Traffic, state: UsualLink, rng: rand.New(rand.NewPCG(n.rng.Uint64(), 1))}
		}
	}
	n.hosts[id] = &host{id: id, address: address}
}

// IsCut says whether nothing gets from one host to another.
func (n *Network) IsCut(from, to string) bool {
	n.mu.Lock()
	l := n.links[[2]string{from, to}]
	n.mu.Unlock()
	return l != nil && l.isCut()
}

// CalmSince reports whether a link has been a usual one since a time.
func (n *Network) CalmSince(from, to string, since time.Time) bool {
	n.mu.Lock()
	l := n.links[[2]string{from, to}]
	n.mu.Unlock()
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.state == UsualLink && !l.changed.After(since)
}

// SetLink changes how one direction behaves.
func (n *Network) SetLink(from, to string, state Link) {
	n.mu.Lock()
	l := n.links[[2]string{from, to}]
	l.mu.Lock()
	was := l.state.Cut
	if l.state != state {
		l.state, l.changed = state, time.Now()
	}
	l.mu.Unlock()
	through := n.through(func(c *conn) bool {
		return c.local.id == from && c.remote.id == to || c.local.id == to && c.remote.id == from
	})
	n.mu.Unlock()
	if state.Cut && !was {
		time.AfterFunc(GiveUpAfter, func() {
			if l.isCut() {
				for _, c := range through {
					c.breakOff(syscall.ETIMEDOUT)
				}
			}
		})
		return
	}
	for _, c := range through {
		c.out.poke()
		c.in.poke()
	}
}

// Heal makes all links usual ones.
func (n *Network) Heal() {
	n.mu.Lock()
	var pairs [][2]string
	for pair := range n.links {
		pairs = append(pairs, pair)
	}
	n.mu.Unlock()
	for _, pair := range pairs {
		n.SetLink(pair[0], pair[1], UsualLink)
	}
}

// Reset breaks all connections of a host, with the bytes in transit. New ones can be made.
func (n *Network) Reset(id string) {
	n.mu.Lock()
	own := n.through(func(c *conn) bool { return c.local.id == id })
	n.mu.Unlock()
	for _, c := range own {
		c.reset()
	}
}

// through are the ends of connections that match. The caller holds mu.
func (n *Network) through(match func(*conn) bool) []*conn {
	var found []*conn
	for c := range n.conns {
		if match(c) {
			found = append(found, c)
		}
	}
	return found
}

// Boot starts a process on a host: it returns where the process listens, and how it
// dials. Both are its own, and dead after the next Down.
func (n *Network) Boot(id string) (net.Listener, func(context.Context, string, string) (net.Conn, error)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	h := n.hosts[id]
	h.boots++
	h.silent = false
	h.listener = newListener(h.address, 64)
	boot := h.boots
	// The kernel refuses what comes for an earlier process, and what other hosts wait for: their
	// keep-alive packets ask. Through a cut nothing is asked or answered, so that their kernels give up.
	for _, c := range n.through(func(c *conn) bool { return c.remote == h && c.remoteBoot < boot }) {
		if !c.isCut() {
			time.AfterFunc(c.in.link.transit(), c.reset)
		}
	}
	return h.listener, func(ctx context.Context, _, to string) (net.Conn, error) {
		c, err := n.dial(ctx, h, boot, to)
		if err != nil {
			return nil, err
		}
		return &callConn{conn: c, boot: boot}, nil
	}
}

// Down ends the process on a host. The kernel tells the others, unless the power
// is lost.
func (n *Network) Down(id string, power bool) {
	n.mu.Lock()
	h := n.hosts[id]
	h.boots++
	h.silent = power
	l := h.listener
	own := n.through(func(c *conn) bool { return c.local == h })
	n.mu.Unlock()
	if l != nil {
		l.Close()
	}
	for _, c := range own {
		c.die(power)
	}
}

func (n *Network) dial(ctx context.Context, from *host, boot int, to string) (*conn, error) {
	for {
		if !pause.For(ctx, 2*n.linkOf(from, to).transit()) {
			return nil, dialError(from, to, ctx.Err())
		}
		c, retry, err := n.connect(from, boot, to)
		switch {
		case err != nil:
			return nil, dialError(from, to, err)
		case !retry:
			return c, nil
		}
		if !pause.For(ctx, redialAfter) {
			return nil, dialError(from, to, ctx.Err())
		}
	}
}

// dialError is what a net.Dialer returns. A process that does not run refuses at once; a host that is
// cut off or has no power says nothing, so that the dialer's time passes.
func dialError(from *host, to string, err error) error {
	var number syscall.Errno
	if errors.As(err, &number) {
		err = os.NewSyscallError("connect", err)
	}
	return &net.OpError{Op: "dial", Net: "tcp", Source: address(from.address), Addr: address(to), Err: err}
}

func (n *Network) linkOf(from *host, to string) *link {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, h := range n.hosts {
		if h.address == to && h != from {
			return n.links[[2]string{from.id, h.id}]
		}
	}
	return &link{traffic: &n.Traffic, state: UsualLink}
}

// connect makes a connection, or says that there was no answer.
func (n *Network) connect(from *host, boot int, to string) (c *conn, retry bool, err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if from.boots != boot {
		return nil, false, net.ErrClosed
	}
	var h *host
	for _, other := range n.hosts {
		if other.address == to {
			h = other
		}
	}
	if h == nil || h == from {
		return nil, false, syscall.EHOSTUNREACH
	}
	there, back := n.links[[2]string{from.id, h.id}], n.links[[2]string{h.id, from.id}]
	if h.silent || there.isCut() || back.isCut() {
		return nil, true, nil
	}
	if h.listener == nil || h.listener.isClosed() {
		return nil, false, syscall.ECONNREFUSED
	}
	dialed, accepted := n.pair(from, h, there, back)
	if !h.listener.offer(accepted) {
		return nil, true, nil
	}
	n.conns[dialed], n.conns[accepted] = struct{}{}, struct{}{}
	return dialed, false, nil
}

// pair returns the two ends of a new connection.
func (n *Network) pair(from, to *host, there, back *link) (dialed, accepted *conn) {
	out, in := newPipe(there), newPipe(back)
	dialed = &conn{
		network: n, local: from, remote: to, remoteBoot: to.boots, out: out, in: in, readBy: newDeadline(),
		writeBy: newDeadline(),
	}
	accepted = &conn{
		network: n, local: to, remote: from, remoteBoot: from.boots, out: in, in: out, readBy: newDeadline(),
		writeBy: newDeadline(),
	}
	out.reset, in.reset = dialed.reset, dialed.reset
	return dialed, accepted
}
