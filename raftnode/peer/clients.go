package peer

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"

	"tidemark"
	"tidemark/raftnode/peer/peerpb"
)

// redial makes gRPC reconnect soon after a peer has restarted. Its own backoff grows to two
// minutes. A cluster has few nodes, so frequent attempts do no harm.
var redial = grpc.ConnectParams{
	Backoff: backoff.Config{
		BaseDelay: 50 * time.Millisecond, Multiplier: 1.6, Jitter: 0.2, MaxDelay: 200 * time.Millisecond,
	},
	// Mux.Dial has its own deadlines, which follow the round trip. This only bounds the wait for HTTP/2 to begin.
	MinConnectTimeout: 10 * time.Second,
}

// Clients holds one Client for each peer. Its methods are safe for concurrent use.
type Clients struct {
	mux *Mux

	mu      sync.Mutex
	closed  bool
	clients map[string]*Client
}

// NewClients returns an empty set that connects through m. Close it before m.
func NewClients(m *Mux) *Clients { return &Clients{mux: m, clients: map[string]*Client{}} }

// Client calls one peer. Its methods fail at once if the last attempt to connect has failed, and
// when ctx ends. Give ctx a deadline. They are safe for concurrent use.
type Client struct {
	mux         *Mux
	id, address string
	conn        *grpc.ClientConn
	api         peerpb.PeerServiceClient
}

// Get returns the Client for a node. It does not connect yet. If the address has changed, it closes
// the old connection and returns a new Client.
func (c *Clients) Get(id, address string) (*Client, error) {
	if id == c.mux.cfg.NodeID {
		// A node that gives up leadership is its own known leader for a moment. It would refuse the connection as one
		// of a second node with its id, and report itself as unreachable until it restarts.
		return nil, fmt.Errorf("client of node %q: that is this node", id)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return nil, fmt.Errorf("client of node %q: %w", id, tidemark.ErrStopping)
	}
	if old, ok := c.clients[id]; ok {
		if old.address == address {
			return old, nil
		}
		old.conn.Close()
		delete(c.clients, id)
	}
	conn, err := c.mux.newConn(id, address)
	if err != nil {
		return nil, err
	}
	client := &Client{mux: c.mux, id: id, address: address, conn: conn, api: peerpb.NewPeerServiceClient(conn)}
	c.clients[id] = client
	return client, nil
}

// newConn returns a gRPC connection to the peer service of a node. gRPC connects at the first call.
func (m *Mux) newConn(id, address string) (*grpc.ClientConn, error) {
	conn, err := grpc.NewClient("passthrough:///peer", // the dialer below knows the address
		grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) {
			return m.Dial(ctx, KindGRPC, id, address)
		}),
		// TLS, if there is any, is below the preface.
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithConnectParams(redial),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{
			Time: clientPing, Timeout: pingTimeout, PermitWithoutStream: true,
		}),
		grpc.WithDefaultCallOptions(
			grpc.MaxCallRecvMsgSize(maxPeerMessageBytes), grpc.MaxCallSendMsgSize(maxPeerMessageBytes)),
		grpc.WithStaticStreamWindowSize(windowBytes),
		grpc.WithStaticConnWindowSize(windowBytes),
		// If gRPC closed idle connections, the next read would wait for a handshake.
		grpc.WithIdleTimeout(0),
		grpc.WithDisableServiceConfig(),
		grpc.WithNoProxy(),
	)
	if err != nil {
		return nil, fmt.Errorf("client of node %q at %s: %w", id, address, err)
	}
	return conn, nil
}

// Remove closes the connection to a node that left the cluster.
func (c *Clients) Remove(id string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if old, ok := c.clients[id]; ok {
		old.conn.Close()
		delete(c.clients, id)
	}
}

// Close closes all connections. Get fails afterwards.
func (c *Clients) Close() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closed = true
	var errs []error
	for _, client := range c.clients {
		errs = append(errs, client.conn.Close())
	}
	c.clients = nil
	return errors.Join(errs...)
}

// Term returns the peer's current term.
func (c *Client) Term(ctx context.Context) (uint64, error) {
	r, err := c.api.Term(ctx, &peerpb.TermRequest{})
	if err != nil {
		return 0, fromStatus(c.id, err)
	}
	return r.GetTerm(), nil
}

// ReadIndex asks the peer, which should be the leader, for a read index and its term. The follower is this
// node, and itsTerm its term after the reads had arrived that wait for the index.
func (c *Client) ReadIndex(ctx context.Context, follower string, itsTerm uint64) (index, term uint64, err error) {
	r, err := c.api.ReadIndex(ctx, &peerpb.ReadIndexRequest{NodeId: follower, Term: itsTerm})
	if err != nil {
		return 0, 0, fromStatus(c.id, err)
	}
	return r.GetIndex(), r.GetTerm(), nil
}

// Info returns the status of the peer.
func (c *Client) Info(ctx context.Context) (Info, error) {
	r, err := c.api.Info(ctx, &peerpb.InfoRequest{})
	if err != nil {
		return Info{}, fromStatus(c.id, err)
	}
	return infoOf(r), nil
}

// canvassHedge is how long Canvass waits for an answer on the existing connection, beside two round trips,
// before it opens a second one.
const canvassHedge = 50 * time.Millisecond

// Canvass asks a voter whether it supports an election with this candidate now. If the existing
// connection brings no answer within canvassHedge, it also asks on a new one: after a partition,
// TCP may wait for seconds before it sends on the old one again, although the voter is reachable.
// While the first connection is still being made, it does not open a second: that would only burden
// a busy voter.
func (c *Client) Canvass(ctx context.Context, candidate Candidate) (granted bool, reason string, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var silent <-chan time.Time
	if c.conn.GetState() == connectivity.Ready {
		silent = time.After(canvassHedge + 2*c.mux.roundTrips.Of(c.id))
	}
	answers := make(chan canvassAnswer, 2)
	go func() { answers <- c.canvass(ctx, c.api, candidate) }()
	select {
	case a := <-answers:
		return a.granted, a.reason, a.err
	case <-silent:
	}
	conn, err := c.mux.newConn(c.id, c.address)
	if err != nil {
		return false, "", err
	}
	defer conn.Close()
	go func() { answers <- c.canvass(ctx, peerpb.NewPeerServiceClient(conn), candidate) }()
	first := <-answers
	if first.err != nil {
		first = <-answers
	}
	return first.granted, first.reason, first.err
}

type canvassAnswer struct {
	granted bool
	reason  string
	err     error
}

func (c *Client) canvass(ctx context.Context, api peerpb.PeerServiceClient, candidate Candidate) canvassAnswer {
	r, err := api.Canvass(ctx, &peerpb.CanvassRequest{
		NodeId: candidate.ID, LastLogTerm: candidate.LastTerm, LastLogIndex: candidate.LastIndex,
		LeaderId: candidate.Leader, Cause: candidate.Cause, Stands: candidate.Stands, Poll: candidate.Poll,
	})
	if err != nil {
		return canvassAnswer{err: fromStatus(c.id, err)}
	}
	return canvassAnswer{granted: r.GetGranted(), reason: r.GetReason()}
}

// Resign tells the peer that the leader of a term asks for the election of another one.
func (c *Client) Resign(ctx context.Context, leader string, term uint64) error {
	if _, err := c.api.Resign(ctx, &peerpb.ResignRequest{NodeId: leader, Term: term}); err != nil {
		return fromStatus(c.id, err)
	}
	return nil
}

// Introduce sends this node's Introduction to a peer with which it wants to form a cluster, and
// returns the peer's.
func (c *Client) Introduce(ctx context.Context, own Introduction) (Introduction, error) {
	r, err := c.api.Introduce(ctx, &peerpb.IntroduceRequest{Introduction: own.toProto()})
	if err != nil {
		return Introduction{}, fromStatus(c.id, err)
	}
	return introduction(r.GetIntroduction()), nil
}

// Clock returns the time that the peer's clocks show. The peer does no work for that, so the call also measures the
// round trip.
func (c *Client) Clock(ctx context.Context) (Clocks, error) {
	connected := c.conn.GetState() == connectivity.Ready
	asked := time.Now()
	r, err := c.api.Clock(ctx, &peerpb.ClockRequest{})
	if err != nil {
		return Clocks{}, fromStatus(c.id, err)
	}
	if connected {
		c.mux.roundTrips.Add(c.id, asked)
	}
	clocks := Clocks{Wall: tidemark.Time(r.GetWallNanos()), Cluster: tidemark.NoTime}
	if r.ClusterNanos != nil {
		clocks.Cluster = tidemark.Time(r.GetClusterNanos())
	}
	return clocks, nil
}
