//go:build sdk

package sdk

import (
	"bufio"
	"io"
	"net"
	"sync"
	"testing"
)

// flow is what a proxy does with a connection.
type flow int

const (
	passed flow = iota
	// muted passes requests, and withholds replies.
	muted
	// dark withholds both, as a broken network does.
	dark
	// shut closes the connection.
	shut
)

// proxy stands in front of one port of a node.
type proxy struct {
	address string
	// peers says that connections begin with the hello of package peer, without TLS.
	peers bool

	mu      sync.Mutex
	changed *sync.Cond
	target  string
	// rule gets the id of the node that has dialed, which is empty for a client.
	rule func(dialer string) flow
}

func startProxy(tb testing.TB, target string, peers bool) *proxy {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(tb, err)
	p := &proxy{address: listener.Addr().String(), target: target, peers: peers}
	p.changed = sync.NewCond(&p.mu)
	p.set(passed)
	tb.Cleanup(func() {
		listener.Close()
		p.set(shut)
	})
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go p.serve(conn)
		}
	}()
	return p
}

// setTarget applies to new connections only, as the choice of a balancer does.
func (p *proxy) setTarget(target string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.target = target
}

// set applies to all connections, also to those that are open.
func (p *proxy) set(f flow) { p.setRule(func(string) flow { return f }) }

// setFor applies to the connections of one node, and passes the others.
func (p *proxy) setFor(node string, f flow) {
	p.setRule(func(dialer string) flow {
		if dialer == node {
			return f
		}
		return passed
	})
}

func (p *proxy) setRule(rule func(string) flow) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.rule = rule
	p.changed.Broadcast()
}

// link is one connection through a proxy.
type link struct {
	*proxy
	dialer string
	// ended is guarded by mu.
	ended bool
}

func (p *proxy) serve(caller net.Conn) {
	defer caller.Close()
	requests := bufio.NewReader(caller)
	l := &link{proxy: p}
	if p.peers {
		l.dialer = dialerOf(requests)
	}
	p.mu.Lock()
	target := p.target
	p.mu.Unlock()
	node, err := net.Dial("tcp", target)
	if err != nil {
		return
	}
	defer node.Close()
	go l.carry(node, requests, func(f flow) bool { return f == passed || f == muted })
	go l.carry(caller, node, func(f flow) bool { return f == passed })
	l.await(func(flow) bool { return false })
}

// dialerOf returns the id in the hello of a node, and leaves the hello in r.
func dialerOf(r *bufio.Reader) string {
	const idOffset = 9
	head, err := r.Peek(idOffset)
	if err != nil {
		return ""
	}
	head, _ = r.Peek(idOffset + int(head[idOffset-1]))
	return string(head[idOffset:])
}

// await waits for a flow that passes. It reports false when the link is over.
func (l *link) await(passes func(flow) bool) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	for !l.ended && l.rule(l.dialer) != shut {
		if passes(l.rule(l.dialer)) {
			return true
		}
		l.changed.Wait()
	}
	return false
}

func (l *link) carry(to io.Writer, from io.Reader, passes func(flow) bool) {
	buffer := make([]byte, 32<<10)
	for {
		n, readErr := from.Read(buffer)
		if !l.await(passes) {
			break
		}
		if _, err := to.Write(buffer[:n]); err != nil || readErr != nil {
			break
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.ended = true
	l.changed.Broadcast()
}
