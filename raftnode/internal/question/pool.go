package question

import (
	"context"
	"net"
	"sync"
	"time"

	"tidemark/raftnode/peer"
)

// Dialer is the part of *peer.Mux that makes connections. Closing the Mux ends them.
type Dialer interface {
	Dial(ctx context.Context, kind peer.Kind, id, address string) (net.Conn, error)
}

// RedialPause is the time between a failed dial and the next one.
const RedialPause = 200 * time.Millisecond

// Pool keeps one connection to each node that this one asks. It is safe for concurrent use.
type Pool struct {
	ctx      context.Context
	dialer   Dialer
	patience func() time.Duration

	mu    sync.Mutex
	links map[string]*link
}

// link is the state of the connection to one node at one address.
type link struct {
	address string
	conn    *Conn
	dialing bool
	failed  time.Time
}

// NewPool returns a pool that dials until ctx ends. patience is that of NewConn.
func NewPool(ctx context.Context, dialer Dialer, patience func() time.Duration) *Pool {
	return &Pool{ctx: ctx, dialer: dialer, patience: patience, links: map[string]*link{}}
}

// Get returns the connection to a node. It never waits: without a connection it returns nil, and dials in the
// background.
//
// A new address ends the connection to the former one. This node may have missed that the member was replaced, and
// the term of a removed process must not count for the new member.
func (p *Pool) Get(id, address string) *Conn {
	p.mu.Lock()
	defer p.mu.Unlock()
	l := p.links[id]
	if l == nil || l.address != address {
		if l != nil && l.conn != nil {
			go l.conn.Close() // TLS may wait for the other end
		}
		l = &link{address: address}
		p.links[id] = l
	}
	if l.conn != nil && !l.conn.Broken() {
		return l.conn
	}
	if !l.dialing && time.Since(l.failed) >= RedialPause {
		l.dialing = true
		go p.dial(l, id)
	}
	return nil
}

func (p *Pool) dial(l *link, id string) {
	conn, err := p.dialer.Dial(p.ctx, peer.KindQuestions, id, l.address)
	p.mu.Lock()
	defer p.mu.Unlock()
	l.dialing = false
	switch {
	case err != nil: // the Mux reports it
		l.failed = time.Now()
	case p.links[id] != l: // the address has changed meanwhile
		go conn.Close()
	default:
		l.conn = NewConn(conn, p.patience)
	}
}
