// Package balancer stands for a TCP balancer in tests of clients, also in virtual time.
package balancer

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync"

	"google.golang.org/grpc"

	"tidemark/testbed/bubble"
)

// Address is the address that clients of a Balancer dial.
const Address = "127.0.0.1:1"

// Balancer chooses a node for each new connection, and leaves open ones alone. Its clients reach no other address.
type Balancer struct {
	dial func(ctx context.Context, network, address string) (net.Conn, error)

	mu          sync.Mutex
	backends    []string
	connections int
}

// New returns a balancer whose new connections go to the addresses in turn.
func New(t bubble.Test, backends ...string) *Balancer {
	return &Balancer{dial: bubble.Dialer(t), backends: backends}
}

// Choose makes new connections go to the addresses in turn, as a health check does. Without any they are refused.
func (b *Balancer) Choose(backends ...string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.backends = backends
}

// Connections returns how many connections the balancer has forwarded.
func (b *Balancer) Connections() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.connections
}

// DialOption makes a client reach the balancer at Address. Other addresses do not answer.
func (b *Balancer) DialOption() grpc.DialOption {
	return grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) {
		if address != Address {
			<-ctx.Done()
			return nil, ctx.Err()
		}
		backend, ok := b.next()
		if !ok {
			return nil, errors.New("the balancer has no node")
		}
		return b.dial(ctx, "tcp", backend)
	})
}

func (b *Balancer) next() (backend string, ok bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.backends) == 0 {
		return "", false
	}
	b.connections++
	b.backends = slices.Concat(b.backends[1:], b.backends[:1])
	return b.backends[len(b.backends)-1], true
}
