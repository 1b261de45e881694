package raftnode

import (
	"context"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"time"
)

// lossyLinks drops what one node sends to another, as a firewall does: the sender gets no error. All else arrives
// after a random delay.
type lossyLinks struct {
	mu       sync.Mutex
	drops    map[[2]string]bool // by the addresses of sender and receiver
	random   *rand.Rand
	maxDelay time.Duration
}

func newLossyLinks(seed uint64) *lossyLinks {
	return &lossyLinks{drops: map[[2]string]bool{}, random: rand.New(rand.NewPCG(seed, 2))}
}

func (l *lossyLinks) drop(from, to *testNode) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.drops[[2]string{from.address, to.address}] = true
}

func (l *lossyLinks) dropBothWays(node *testNode, others ...*testNode) {
	for _, other := range others {
		l.drop(node, other)
		l.drop(other, node)
	}
}

func (l *lossyLinks) delayUpTo(limit time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.maxDelay = limit
}

// fate returns what becomes of bytes that from sends now.
func (l *lossyLinks) fate(from, to string) (delay time.Duration, dropped bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return time.Duration(l.random.Int64N(int64(l.maxDelay) + 1)), l.drops[[2]string{from, to}]
}

// attach routes the connections of a node through l.
func (l *lossyLinks) attach(cfg *Config) {
	dial, from := cfg.DialContext, cfg.RaftAdvertise
	cfg.DialContext = func(ctx context.Context, network, to string) (net.Conn, error) {
		conn, err := dial(ctx, network, to)
		if err != nil {
			return nil, err
		}
		c := &lossyConn{Conn: conn, links: l, from: from, to: to, sent: make(chan packet, 1024)}
		c.open, c.close = context.WithCancel(context.Background())
		go c.deliver()
		return c, nil
	}
}

// lossyConn delays bytes in a goroutine of its own. A writer that slept could hold a mutex, and stop the clock of
// the bubble.
type lossyConn struct {
	net.Conn
	links    *lossyLinks
	from, to string
	sent     chan packet
	open     context.Context
	close    context.CancelFunc
}

type packet struct {
	bytes   []byte
	arrives time.Time
}

func (c *lossyConn) Write(b []byte) (int, error) {
	delay, dropped := c.links.fate(c.from, c.to)
	if dropped {
		return len(b), nil
	}
	select {
	case c.sent <- packet{slices.Clone(b), time.Now().Add(delay)}:
		return len(b), nil
	case <-c.open.Done():
		return 0, net.ErrClosed
	}
}

func (c *lossyConn) deliver() {
	defer c.close()
	for {
		select {
		case p := <-c.sent:
			time.Sleep(time.Until(p.arrives))
			if _, err := c.Conn.Write(p.bytes); err != nil {
				return
			}
		case <-c.open.Done():
			return
		}
	}
}

func (c *lossyConn) Close() error {
	c.close()
	return c.Conn.Close()
}

func (c *lossyConn) Read(b []byte) (int, error) {
	for {
		n, err := c.Conn.Read(b)
		if _, dropped := c.links.fate(c.to, c.from); !dropped || err != nil {
			return n, err
		}
	}
}
