package rpc

import (
	"context"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/experimental"
	"google.golang.org/grpc/keepalive"

	"tidemark"
	"tidemark/internal/api/requests"
	"tidemark/internal/api/wire"
	"tidemark/internal/raftlog/cluster"
)

// leaderConnections keeps one connection to whoever leads. When another node leads, or the leader has
// moved, a new one is made, and the old one closed after its last call.
type leaderConnections struct {
	// dial connects to a leader; see Options.DialLeader.
	dial    func(context.Context, cluster.Leader) (net.Conn, error)
	options []grpc.DialOption

	mu      sync.Mutex
	current *leaderConnection
	// former are those before it on which calls still run.
	former map[*leaderConnection]bool
	closed bool
}

// leaderAddress is who leads, and where the other members reach it.
type leaderAddress struct{ id, address string }

func addressOf(leader cluster.Leader) leaderAddress {
	return leaderAddress{leader.ID, leader.RaftAddress}
}

// leaderConnection is a connection to the leader's server.
type leaderConnection struct {
	address leaderAddress
	conn    *grpc.ClientConn
	// dialTime is the duration of the last dial, which takes two or three round trips.
	dialTime *atomic.Int64

	// users are the calls that run on it, and 1 while it is current; guarded by
	// leaderConnections.mu. The last one closes conn.
	users int
}

func newLeaderConnections(dial func(context.Context, cluster.Leader) (net.Conn, error)) *leaderConnections {
	return &leaderConnections{dial: dial, former: map[*leaderConnection]bool{}, options: []grpc.DialOption{
		// TLS, if there is any, is that of the port between members.
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		// A node that restarts is back within a second or two; the default backoff
		// would keep away from it for up to two minutes.
		grpc.WithConnectParams(grpc.ConnectParams{
			Backoff: backoff.Config{
				BaseDelay: 50 * time.Millisecond, Multiplier: 1.6, Jitter: 0.2, MaxDelay: time.Second,
			},
			// The dial has its own deadlines, which follow the round trip.
			MinConnectTimeout: 10 * time.Second,
		}),
		// A leader that vanished without a word is noticed within the time of an election or two.
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 3 * time.Second}),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(requests.MaxBytes), grpc.ForceCodecV2(newPooledCodec())),
		experimental.WithBufferPool(wire.Buffers),
		grpc.WithStaticStreamWindowSize(streamWindow),
		grpc.WithStaticConnWindowSize(connectionWindow),
		// Nodes reach each other directly, whatever proxy the environment names.
		grpc.WithNoProxy(),
	}}
}

// acquire returns a connection for one call. It connects in the background; a call on it fails
// at once while the address cannot be reached. release must follow.
func (l *leaderConnections) acquire(leader cluster.Leader) (*leaderConnection, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return nil, tidemark.ErrStopping
	}
	if address := addressOf(leader); l.current == nil || l.current.address != address {
		dialTime := new(atomic.Int64)
		conn, err := grpc.NewClient("passthrough:///leader", append([]grpc.DialOption{
			grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) {
				began := time.Now()
				conn, err := l.dial(ctx, leader)
				if err == nil {
					dialTime.Store(int64(time.Since(began)))
				}
				return conn, err
			}),
		}, l.options...)...)
		if err != nil {
			return nil, fmt.Errorf("%w: no client of %q can be made: %w", tidemark.ErrNoLeader, leader.ID, err)
		}
		// Its calls go on: this caller may have looked before the last change of leader.
		l.drop()
		l.current = &leaderConnection{address: address, conn: conn, dialTime: dialTime, users: 1}
	}
	l.current.users++
	return l.current, nil
}

func (l *leaderConnections) release(c *leaderConnection) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.leave(c)
}

// leave is called with mu held.
func (l *leaderConnections) leave(c *leaderConnection) {
	if c.users--; c.users == 0 {
		delete(l.former, c)
		c.conn.Close()
	}
}

// drop lets go of the current connection; called with mu held.
func (l *leaderConnections) drop() {
	if c := l.current; c != nil {
		l.current, l.former[c] = nil, true
		l.leave(c)
	}
}

// formerLeaderGrace is how long a call may still wait for a leader that leads no more: one that is
// well says so at once.
const formerLeaderGrace = 500 * time.Millisecond

// follow lets go of the connections to leaders but the one at that address. What
// still waits for one, because it is cut off or was stopped, ends with an unknown outcome
// after formerLeaderGrace and the round trips of a dial.
func (l *leaderConnections) follow(address leaderAddress) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.current != nil && l.current.address != address {
		l.drop()
	}
	for c := range l.former {
		if c.address != address {
			delete(l.former, c)
			// Closing fails only if it is closed already.
			time.AfterFunc(formerLeaderGrace+time.Duration(c.dialTime.Load()), func() { _ = c.conn.Close() })
		}
	}
}

// close makes acquire fail from now on. Calls that run keep their connection.
func (l *leaderConnections) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.closed = true
	l.drop()
}
