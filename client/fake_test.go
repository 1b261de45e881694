package client_test

import (
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/health"
	"google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/protoadapt"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

// cluster is a scripted stand-in for a cluster. Its nodes share one state, keep the contract of the
// API, and fail where a test wants them to.
type cluster struct {
	nodes []*node

	mu     sync.Mutex
	leader int
	// frames makes the nodes understand frames of appends.
	frames bool
	// reportsRoles makes the nodes report over the health protocol whether they lead.
	reportsRoles bool
	index        uint64
	history      tidemark.History
	timelines    map[string]*timeline
	cursors      map[[2]string]*pb.Cursor
	// absent are further members that the nodes name.
	absent []*pb.Member
}

type timeline struct {
	messages []*pb.Message
	byID     map[string]int
}

// fault is what happens to one call, or to one append of a stream.
type fault struct {
	// delay comes before everything else.
	delay time.Duration
	// skip does not apply the call.
	skip bool
	// late applies it only after this time.
	late time.Duration
	// cut closes the connection instead of replying, and err is returned instead of a reply.
	cut bool
	err error
	// mute sends no reply.
	mute bool
}

// node is one server of the cluster.
type node struct {
	pb.UnimplementedTimelineServiceServer
	pb.UnimplementedClusterServiceServer
	cluster *cluster
	id      int
	address string
	server  *grpc.Server
	health  *health.Server
	gate    *gate
	// background are appends that are applied late.
	background sync.WaitGroup

	mu      sync.Mutex
	scripts map[string][]fault
	// random, if set, generates faults for the appends of streams.
	random func() *fault
	calls  map[string]int
	// carried counts the appends of each stream, and frames those of each frame.
	carried, frames []int
	// levels are the consistencies of the reads so far.
	levels []*pb.Consistency
	// deny is the answer to every call.
	deny error
	// belief is what the node reports about the leader and the term, if that is not the truth.
	belief *pb.StatusResponse
	// advertised is the address that the nodes report for this one. cluster.mu guards it.
	advertised string
}

// tb is the part of testing.TB that the cluster needs, so that examples can provide it too.
type tb interface {
	Helper()
	Fatal(args ...any)
	Cleanup(func())
}

func newCluster(t tb, size int) *cluster {
	t.Helper()
	c := &cluster{timelines: make(map[string]*timeline), cursors: make(map[[2]string]*pb.Cursor)}
	for i := range size {
		c.nodes = append(c.nodes, c.newNode(t, i, "127.0.0.1:0"))
	}
	return c
}

func (c *cluster) newNode(t tb, id int, address string) *node {
	t.Helper()
	listener, err := bubble.ListenAt(t, address)
	if err != nil {
		t.Fatal(err)
	}
	n := &node{
		cluster: c, id: id, address: listener.Addr().String(),
		gate:    &gate{Listener: listener, conns: make(map[string]net.Conn)},
		scripts: make(map[string][]fault), calls: make(map[string]int), health: health.NewServer(),
	}
	n.gate.opened.L = &n.gate.mu
	n.advertised = n.address
	n.server = grpc.NewServer(grpc.UnaryInterceptor(n.intercept))
	pb.RegisterTimelineServiceServer(n.server, n)
	pb.RegisterClusterServiceServer(n.server, n)
	grpc_health_v1.RegisterHealthServer(n.server, n.health)
	served := make(chan struct{})
	go func() {
		defer close(served)
		_ = n.server.Serve(n.gate)
	}()
	t.Cleanup(func() {
		n.gate.thaw()
		n.server.Stop()
		<-served
		n.background.Wait()
	})
	return n
}

// endpoints returns the addresses of all nodes.
func (c *cluster) endpoints() []string {
	var out []string
	for _, n := range c.nodes {
		out = append(out, n.address)
	}
	return out
}

func (c *cluster) lead(id int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.leader = id
	c.reportRolesLocked()
}

// ids returns the message ids of a timeline, in order.
func (c *cluster) ids(name string) []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	var out []string
	if t := c.timelines[name]; t != nil {
		for _, m := range t.messages {
			out = append(out, m.GetMessageId())
		}
	}
	return out
}

// script makes the next calls of a method meet these faults, one each.
func (n *node) script(method string, faults ...fault) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.scripts[method] = append(n.scripts[method], faults...)
}

func (n *node) setRandom(random func() *fault) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.random = random
}

func (n *node) setDeny(err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.deny = err
}

func (n *node) count(method string) int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.calls[method]
}

// next returns the scripted fault for this call, or nil.
func (n *node) next(method string) *fault {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.calls[method]++
	if n.deny != nil && method != "Status" {
		return &fault{skip: true, err: n.deny}
	}
	if script := n.scripts[method]; len(script) > 0 {
		n.scripts[method] = script[1:]
		return &script[0]
	}
	if method == "AppendStream" && n.random != nil {
		return n.random()
	}
	return nil
}

// cut closes the connection of a call.
func (n *node) cut(ctx context.Context) {
	if p, ok := peer.FromContext(ctx); ok {
		n.gate.cut(p.Addr.String())
	}
}

func (n *node) intercept(ctx context.Context, request any, info *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
	method := info.FullMethod[strings.LastIndex(info.FullMethod, "/")+1:]
	f := n.next(method)
	if f == nil {
		return handle(ctx, request)
	}
	delay(ctx, f.delay)
	var reply any
	var err error
	switch {
	case f.skip:
	case f.late > 0:
		n.background.Go(func() {
			time.Sleep(f.late)
			_, _ = handle(context.Background(), request)
		})
	default:
		reply, err = handle(ctx, request)
	}
	if f.mute {
		<-ctx.Done()
	}
	if ctx.Err() != nil {
		return nil, status.FromContextError(ctx.Err()).Err()
	}
	if f.cut {
		n.cut(ctx)
	}
	if f.err != nil {
		return nil, f.err
	}
	return reply, err
}

func (c *cluster) position() []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	return tidemark.Position{History: c.history, Index: c.index}.Token()
}

// restore turns it into another cluster with the same data.
func (c *cluster) restore(id byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.history = tidemark.History{Cluster: tidemark.ClusterID{id}, Epoch: 1}
}

// append keeps the contract: no gaps, exactly once, and the check for a duplicate before all
// others.
func (c *cluster) append(request *pb.AppendRequest) (*pb.AppendResponse, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.index++
	name, id := request.GetTimeline(), request.GetMessageId()
	t := c.timelines[name]
	last := uint64(0)
	if t != nil {
		last = uint64(len(t.messages))
		if at, ok := t.byID[id]; ok {
			first := t.messages[at]
			if string(first.GetPayload()) != string(request.GetPayload()) || !first.GetClientTime().AsTime().Equal(request.GetClientTime().AsTime()) {
				return nil, reasoned(codes.AlreadyExists, "MESSAGE_ID_CONFLICT", 0)
			}
			return c.appended(first, true), nil
		}
	}
	if request.ExpectedLastSeqId != nil && request.GetExpectedLastSeqId() != last {
		return nil, conflict(request.GetExpectedLastSeqId(), last)
	}
	if t == nil {
		t = &timeline{byID: make(map[string]int)}
		c.timelines[name] = t
	}
	m := &pb.Message{
		Timeline: name, SeqId: last + 1, MessageId: id, Sender: request.GetSender(), Type: request.GetType(),
		Payload: slices.Clone(request.GetPayload()), Attributes: request.GetAttributes(), ClientTime: request.GetClientTime(),
		ServerTime: timestamppb.New(time.Unix(1700000000+int64(last), 0)), Digest: []byte(fmt.Sprintf("%016d", last+1)),
	}
	t.byID[id] = len(t.messages)
	t.messages = append(t.messages, m)
	return c.appended(m, false), nil
}

func (c *cluster) appended(m *pb.Message, duplicate bool) *pb.AppendResponse {
	return &pb.AppendResponse{
		SeqId: m.GetSeqId(), ServerTime: m.GetServerTime(), Digest: m.GetDigest(), Duplicate: duplicate,
		Position: tidemark.Position{History: c.history, Index: c.index}.Token(),
	}
}

// reasoned returns a status as the API sends it.
func reasoned(code codes.Code, reason string, retry time.Duration, metadata ...string) error {
	info := &errdetails.ErrorInfo{Domain: "tidemark", Reason: reason, Metadata: make(map[string]string)}
	for i := 0; i+1 < len(metadata); i += 2 {
		info.Metadata[metadata[i]] = metadata[i+1]
	}
	details := []protoadapt.MessageV1{info}
	if retry > 0 {
		details = append(details, &errdetails.RetryInfo{RetryDelay: durationpb.New(retry)})
	}
	st, err := status.New(code, strings.ToLower(reason)).WithDetails(details...)
	if err != nil {
		panic(err)
	}
	return st.Err()
}

func conflict(expected, last uint64) error {
	return reasoned(codes.Aborted, "SEQUENCE_CONFLICT", 0, "expected_last_seq_id", fmt.Sprint(expected), "last_seq_id", fmt.Sprint(last))
}

// setBelief makes the node name its own leader, in its own term.
func (n *node) setBelief(leader int, term uint64) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.belief = &pb.StatusResponse{LeaderId: nodeID(leader), LeaderClientAddress: n.cluster.nodes[leader].address, Term: term}
}

// advertise makes the nodes report this address for the node.
func (n *node) advertise(address string) {
	n.cluster.mu.Lock()
	defer n.cluster.mu.Unlock()
	n.advertised = address
}

func nodeID(i int) string { return fmt.Sprintf("n%d", i+1) }

func (n *node) Status(context.Context, *pb.StatusRequest) (*pb.StatusResponse, error) {
	c := n.cluster
	c.mu.Lock()
	defer c.mu.Unlock()
	reply := &pb.StatusResponse{NodeId: nodeID(n.id), Role: "follower", Term: 1}
	for i, other := range c.nodes {
		reply.Members = append(reply.Members, &pb.Member{NodeId: nodeID(i), ClientAddress: other.advertised, Leader: i == c.leader})
	}
	reply.Members = append(reply.Members, c.absent...)
	if c.leader >= 0 && c.leader < len(c.nodes) {
		reply.LeaderId, reply.LeaderClientAddress = nodeID(c.leader), c.nodes[c.leader].advertised
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.belief != nil {
		reply.LeaderId, reply.LeaderClientAddress, reply.Term = n.belief.GetLeaderId(), n.belief.GetLeaderClientAddress(), n.belief.GetTerm()
	}
	return reply, nil
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
