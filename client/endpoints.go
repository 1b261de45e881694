package client

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	grpcbackoff "google.golang.org/grpc/backoff"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/experimental"
	"google.golang.org/grpc/keepalive"

	"tidemark"
	"tidemark/internal/api/affinity"
	"tidemark/internal/api/multiplex"
	"tidemark/internal/api/wire"
	"tidemark/internal/roundtrip"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// userAgent has a version, which tells nodes that this client marks the edits that replace the whole content.
	userAgent = "tidemark-go/3 " + wire.MovesItself
	// maxReplyBytes has room for a page of tidemark.MaxPageBytes and its encoding.
	maxReplyBytes = 4 * tidemark.MaxPageBytes
	// streamWindow and connectionWindow are how much unread data a node may send: enough for 40
	// MB/s over a link with a latency of 100 ms. Without them, gRPC would measure the link with a
	// ping for nearly every reply that arrives alone, and each ping wakes up both sides.
	streamWindow, connectionWindow = tidemark.MaxPageBytes, 4 * tidemark.MaxPageBytes
	// readBufferBytes allows one system call to read several pages.
	readBufferBytes = 128 << 10
	// maxDiscovered bounds the members that the client knows in addition to the given endpoints.
	maxDiscovered = 64
)

// endpoint is one address and the connection to a node there.
type endpoint struct {
	all       *endpoints
	address   string
	conn      *channel
	timelines pb.TimelineServiceClient
	cluster   pb.ClusterServiceClient
	access    pb.AccessServiceClient
	sessions  pb.SessionServiceClient
	archive   pb.ArchiveServiceClient
	// reached reports whether there ever was a connection. Members may advertise addresses that this client cannot
	// reach, as behind a balancer.
	reached atomic.Bool

	// endpoints.mu guards the fields below.

	// id is the id of the node, or empty if nobody has reported it yet.
	id string
	// bad reports whether the last contact with the node was a failure, which happened at badSince.
	// The client avoids the node until a probe succeeds.
	bad      bool
	badSince time.Time
	probed   bool
	// doubted reports whether doubt is waiting for an answer of the node.
	doubted bool
	// moving reports whether keepMoving runs, which it does until suspectedUntil.
	moving         bool
	suspectedUntil time.Time
	// forgotten reports whether the node is no longer an endpoint.
	forgotten bool
	// reportsRole reports whether the node sends each change of its role. leads is the last role
	// that it sent.
	reportsRole, leads bool
}

// endpoints are all nodes that the client knows, and which of them leads.
type endpoints struct {
	options *options
	dial    []grpc.DialOption
	shared  *multiplex.Client
	// ctx ends with Close of the client, and ends the probes.
	ctx    context.Context
	cancel context.CancelFunc
	probes sync.WaitGroup
	// statusTimes is how long each address takes to report its status. That includes a round trip between the nodes.
	statusTimes roundtrip.Table
	silence     silenceWatch

	mu    sync.Mutex
	given []*endpoint
	// discovered are the members that were not given.
	discovered []*endpoint
	next       int
	// leader is the last known leader, or nil, and term is its term.
	leader *endpoint
	term   uint64
	// changed is closed when leader changes.
	changed chan struct{}
	// elected is closed when a node reports that it leads.
	elected chan struct{}
	// watching reports whether the client watches the roles of the nodes.
	watching bool
	closed   bool
}

func newEndpoints(addresses []string, o *options) (*endpoints, error) {
	ctx, cancel := context.WithCancel(context.Background())
	e := &endpoints{
		options: o, shared: o.shared, ctx: ctx, cancel: cancel,
		changed: make(chan struct{}), elected: make(chan struct{}),
	}
	if e.shared == nil {
		e.shared = multiplex.New(streamCredentials{o})
	}
	e.shared.Nodes = e.working
	e.dial = append(dialOptions(o), grpc.WithChainUnaryInterceptor(e.shared.Intercept))
	for i, address := range addresses {
		if address == "" {
			e.close()
			return nil, tidemark.Invalid(fmt.Sprintf("endpoints[%d]", i), "must not be empty")
		}
		if e.find(address) != nil {
			continue
		}
		node, err := e.connect(address)
		if err != nil {
			e.close()
			return nil, tidemark.Invalid(fmt.Sprintf("endpoints[%d]", i), "%q: %v", address, err)
		}
		e.given = append(e.given, node)
	}
	if len(e.given) == 0 {
		return nil, tidemark.Invalid("endpoints", "must not be empty")
	}
	return e, nil
}

// dialTimeout bounds an attempt to connect, which takes three round trips. It continues after a call has turned to
// another node, or a distant node could never be reached.
func (o *options) dialTimeout() time.Duration { return 2 * min(o.connectTimeout, math.MaxInt64/2) }

func dialOptions(o *options) []grpc.DialOption {
	return slices.Concat(o.credentials(), []grpc.DialOption{
		grpc.WithUserAgent(userAgent),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(maxReplyBytes)),
		grpc.WithStaticStreamWindowSize(streamWindow),
		grpc.WithStaticConnWindowSize(connectionWindow),
		experimental.WithBufferPool(wire.Buffers),
		grpc.WithReadBufferSize(readBufferBytes),
		// A node that restarts should be found within a second, not after the two minutes that gRPC
		// waits by default.
		grpc.WithConnectParams(grpc.ConnectParams{
			Backoff: grpcbackoff.Config{
				BaseDelay: 50 * time.Millisecond, Multiplier: 1.6, Jitter: 0.2, MaxDelay: time.Second,
			},
			MinConnectTimeout: o.dialTimeout(),
		}),
		// Detects a dead node under an idle stream. Ten seconds is the shortest time that gRPC
		// allows.
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 5 * time.Second}),
	}, o.dialOptions, o.callerCredentials())
}

// connect creates an endpoint. gRPC connects when it is first used.
func (e *endpoints) connect(address string) (*endpoint, error) {
	first, err := newLink(address, e.dial)
	if err != nil {
		return nil, err
	}
	conn := &channel{current: first}
	return &endpoint{
		all:       e,
		address:   address,
		conn:      conn,
		timelines: pb.NewTimelineServiceClient(conn),
		cluster:   pb.NewClusterServiceClient(conn),
		access:    pb.NewAccessServiceClient(conn),
		sessions:  pb.NewSessionServiceClient(conn),
		archive:   pb.NewArchiveServiceClient(conn),
	}, nil
}

// target makes gRPC resolve the host name of a HOST:PORT at each dial, because a node may have
// moved. gRPC's own resolver repeats a lookup after 30 seconds at the earliest.
func target(address string) string {
	if _, port, err := net.SplitHostPort(address); err == nil {
		if _, err := strconv.ParseUint(port, 10, 16); err == nil && !strings.Contains(address, "/") {
			// The zone of an IPv6 address begins with %.
			return "passthrough:///" + strings.ReplaceAll(address, "%", "%25")
		}
	}
	return address
}

func (e *endpoints) close() {
	e.mu.Lock()
	e.closed = true
	nodes := slices.Concat(e.given, e.discovered)
	e.mu.Unlock()
	e.cancel()
	e.probes.Wait()
	e.shared.Close()
	for _, node := range nodes {
		// Close fails only if it is already closed.
		_ = node.conn.Close()
	}
}

// find returns the endpoint with the address, or nil. The caller holds mu, or e is not shared yet.
func (e *endpoints) find(address string) *endpoint {
	for _, nodes := range [][]*endpoint{e.given, e.discovered} {
		for _, node := range nodes {
			if node.address == address {
				return node
			}
		}
	}
	return nil
}

// any returns the next given endpoint that is not bad. If all are bad, it returns another member,
// and if all members are bad, the node that has been bad for the longest time. That is never a member that the
// client has not reached yet: its probe finds out when it can be reached.
func (e *endpoints) any() *endpoint {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.anyLocked()
}

// preferred returns the endpoint that ctx has an affinity for, unless it is bad, and otherwise any.
func (e *endpoints) preferred(ctx context.Context) *endpoint {
	e.mu.Lock()
	defer e.mu.Unlock()
	if i, ok := affinity.Choose(ctx, len(e.given)); ok && !e.given[i].bad {
		return e.given[i]
	}
	return e.anyLocked()
}

func (e *endpoints) anyLocked() *endpoint {
	var best *endpoint
	for i := range e.given {
		node := e.given[(e.next+i)%len(e.given)]
		if !node.bad {
			e.next = (e.next + i + 1) % len(e.given)
			return node
		}
		if best == nil || node.badSince.Before(best.badSince) {
			best = node
		}
	}
	for _, node := range e.discovered {
		if !node.bad || node.reached.Load() && node.badSince.Before(best.badSince) {
			best = node
		}
		if !node.bad {
			break
		}
	}
	return best
}

// reader returns the leader for a linearizable read, or nil if it is unknown or busy. The client prefers a leader only
// on a shared stream, because no other answer says that it is busy.
func (e *endpoints) reader(request any) *endpoint {
	if !e.shared.InUse() {
		return nil
	}
	e.watchLeader()
	e.mu.Lock()
	defer e.mu.Unlock()
	leader := e.knownLeaderLocked()
	if !e.options.discovery {
		leads := func(node *endpoint) bool { return !node.bad && e.shared.Leads(node.conn.link().ClientConn) }
		if i := slices.IndexFunc(e.given, leads); i >= 0 {
			leader = e.given[i]
		}
	}
	if leader == nil || !e.shared.HasRoom(leader.conn.link().ClientConn, request) {
		return nil
	}
	return leader
}

// working returns the connections of the endpoints that are not bad.
func (e *endpoints) working() (conns []*grpc.ClientConn) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, node := range slices.Concat(e.given, e.discovered) {
		if !node.bad {
			conns = append(conns, node.conn.link().ClientConn)
		}
	}
	return conns
}

// writer returns the leader if it is known, and any endpoint otherwise.
func (e *endpoints) writer() *endpoint {
	e.mu.Lock()
	defer e.mu.Unlock()
	if leader := e.knownLeaderLocked(); leader != nil {
		return leader
	}
	return e.anyLocked()
}

// knownLeader returns nil if no leader is known or the known one is bad.
func (e *endpoints) knownLeader() *endpoint {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.knownLeaderLocked()
}

// knownLeaderLocked looks for another node that has reported that it leads if the known leader is
// bad or unset. A node reports each change of its role only once.
func (e *endpoints) knownLeaderLocked() *endpoint {
	if e.leader != nil && !e.leader.bad {
		return e.leader
	}
	for _, nodes := range [][]*endpoint{e.given, e.discovered} {
		for _, node := range nodes {
			if node.leads && !node.bad {
				e.setLeader(node)
				return node
			}
		}
	}
	return nil
}

// succeeded records an answer of the node.
func (e *endpoints) succeeded(node *endpoint) {
	e.mu.Lock()
	node.bad = false
	e.mu.Unlock()
}

// failed records a failed attempt. It does not blame the node for an answer that any node would
// have given.
func (e *endpoints) failed(node *endpoint, f *failure) {
	if f.verdict == final || errors.Is(f.err, tidemark.ErrOverloaded) ||
		errors.Is(f.err, tidemark.ErrCredentialsEnded) || f.isOfArchive() {
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.leader == node {
		e.setLeader(nil)
	}
	if errors.Is(f.err, tidemark.ErrNotLeader) {
		if leader := e.learn(f.leaderID, f.leader); leader != nil && leader != node && !e.knowsBetter(leader) {
			e.setLeader(leader)
		}
		return
	}
	node.bad, node.badSince = true, time.Now()
	e.suspectLocked(node)
	if !node.probed && !e.closed {
		node.probed = true
		e.probes.Go(func() { e.probe(node) })
	}
}

// hasOther reports whether there is another endpoint to ask after node has failed.
func (e *endpoints) hasOther(node *endpoint) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	usable := func(other *endpoint) bool { return other != node && !other.bad }
	return slices.ContainsFunc(e.given, usable) || slices.ContainsFunc(e.discovered, usable)
}

// ready waits until there is a connection. It fails when an attempt to connect has failed or ctx
// ends. Until it succeeds nothing is sent: without a connection, a write is certainly not applied.
func (n *endpoint) ready(ctx context.Context) error {
	for {
		conn := n.conn.link()
		state := conn.GetState()
		switch state {
		case connectivity.Ready:
			n.reached.Store(true)
			return nil
		case connectivity.Shutdown:
			if conn.isRetired() {
				continue
			}
			return ErrClosed
		case connectivity.TransientFailure:
			// Status fails at once with the reason. If the connection is back by now, the call does
			// no harm.
			_, err := n.cluster.Status(ctx, &pb.StatusRequest{})
			if err == nil {
				continue
			}
			return err
		case connectivity.Idle:
			conn.Connect()
		}
		if !conn.WaitForStateChange(ctx, state) {
			return fmt.Errorf("while connecting: %w", context.Cause(ctx))
		}
	}
}

// connected reports whether ready would return at once.
func (n *endpoint) connected() bool { return n.conn.link().GetState() == connectivity.Ready }

// firstContact is how long a call waits for the first connection to a discovered member while a given endpoint is
// connected. gRPC continues to connect afterwards.
const firstContact = 300 * time.Millisecond

// connectPatience returns how long a call waits for a connection to the node.
func (e *endpoints) connectPatience(node *endpoint) time.Duration {
	e.mu.Lock()
	defer e.mu.Unlock()
	if !node.reached.Load() && slices.Contains(e.discovered, node) &&
		slices.ContainsFunc(e.given, (*endpoint).connected) {
		return min(firstContact, e.options.connectTimeout)
	}
	return e.options.connectTimeout
}
