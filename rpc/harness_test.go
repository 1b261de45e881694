package rpc

import (
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/test/bufconn"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/fsm"
	"tidemark/fsm/fsmpb"
	"tidemark/internal/raftlog"
	"tidemark/internal/raftlog/cluster"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
	"tidemark/testbed/wait"
)

// fakeNode is a Node whose outcomes the test decides. It counts what it is asked.
type fakeNode struct {
	mu sync.Mutex
	// outcome answers the n-th proposal, counted from 1; nil succeeds with SeqID n.
	outcome func(n int, command *fsmpb.Command) (any, error)
	// hold keeps proposals without an outcome until it is closed; nil holds nothing.
	hold     chan struct{}
	proposed []*fsmpb.Command
	// groups has the number of commands in each group.
	groups []int

	leader    cluster.Leader
	known     bool
	leads     bool
	changed   chan struct{}
	ready     error
	staleness time.Duration
	// waitApplied and readIndex answer reads; nil succeeds.
	waitApplied func(context.Context, uint64) error
	readIndex   func(context.Context) (uint64, error)
	waited      []uint64
	members     []string
	memberErr   error
}

// leadingNode leads as "n1".
func leadingNode() *fakeNode {
	return &fakeNode{
		leads: true, known: true, leader: cluster.Leader{ID: "n1", ClientAddress: "n1:1", Term: 1},
		changed: make(chan struct{}),
	}
}

// followingNode follows the leader.
func followingNode(leader string) *fakeNode {
	n := leadingNode()
	n.follow(leader)
	return n
}

func (n *fakeNode) follow(leader string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.leads, n.known = false, leader != ""
	n.leader = cluster.Leader{ID: leader, ClientAddress: leader + ":1"}
	close(n.changed)
	n.changed = make(chan struct{})
}

// lead makes the node lead as id.
func (n *fakeNode) lead(id string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.leads, n.known = true, true
	n.leader = cluster.Leader{ID: id, ClientAddress: id + ":1", Term: 2}
	close(n.changed)
	n.changed = make(chan struct{})
}

func (n *fakeNode) setReady(err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.ready = err
	close(n.changed)
	n.changed = make(chan struct{})
}

type fakePending struct {
	done     chan struct{}
	proposal raftlog.Proposal
	err      error
}

func (p *fakePending) Done() <-chan struct{} { return p.done }
func (p *fakePending) Wait(ctx context.Context) (raftlog.Proposal, error) {
	select {
	case <-p.done:
		return p.proposal, p.err
	case <-ctx.Done():
		return raftlog.Proposal{}, errors.Join(tidemark.ErrOutcomeUnknown, ctx.Err())
	}
}

// propose gives the group the position of its last command.
func (n *fakeNode) propose(group ...[]byte) *fakePending {
	n.mu.Lock()
	defer n.mu.Unlock()
	before, outcome, hold := len(n.proposed), n.outcome, n.hold
	for _, data := range group {
		command := &fsmpb.Command{}
		if err := proto.Unmarshal(data, command); err != nil {
			panic(err)
		}
		n.proposed = append(n.proposed, command)
	}
	commands := n.proposed[before:]
	n.groups = append(n.groups, len(group))
	if outcome == nil {
		outcome = succeed
	}
	p := &fakePending{done: make(chan struct{})}
	finish := func() {
		defer close(p.done)
		for i, command := range commands {
			result, err := outcome(before+i+1, command)
			if err != nil {
				p.proposal, p.err = raftlog.Proposal{}, err
				return
			}
			p.proposal.Results = append(p.proposal.Results, result)
		}
		p.proposal.Position = tidemark.Position{Index: uint64(before + len(commands))}
	}
	if hold == nil {
		finish()
	} else {
		go func() { <-hold; finish() }()
	}
	return p
}

// succeed is the outcome of a first append, batch or acknowledgement.
func succeed(n int, command *fsmpb.Command) (any, error) {
	one := fsm.AppendResult{SeqID: tidemark.SeqID(n), ServerTime: 1}
	switch {
	case command.GetAppendBatch() != nil:
		result := fsm.AppendBatchResult{}
		for range command.GetAppendBatch().GetItems() {
			result.Results = append(result.Results, one)
		}
		return result, nil
	case command.GetTrim() != nil:
		head := fakeHead
		head.First = tidemark.SeqID(command.GetTrim().GetFirstSeqId())
		return fsm.TrimResult{Head: head, Trimmed: 1}, nil
	case command.GetDeleteTimeline() != nil:
		return fsm.DeleteTimelineResult{Head: fakeHead}, nil
	case command.GetUpdateTimeline() != nil:
		return fsm.UpdateTimelineResult{Head: fakeHead}, nil
	case command.GetImport() != nil:
		return fsm.ImportResult{Head: fakeHead}, nil
	case command.GetSetPolicy() != nil:
		return fsm.SetPolicyResult{}, nil
	case command.GetDeleteCursors() != nil:
		return fsm.DeleteCursorsResult{Deleted: 1}, nil
	case command.GetSetRecipients() != nil:
		return fsm.SetRecipientsResult{Version: uint64(n), Count: 1}, nil
	case command.GetRevise() != nil:
		return fsm.ReviseResult{Revision: 1, SeqID: tidemark.SeqID(n)}, nil
	case command.GetAck() != nil:
		result := fsm.AckResult{}
		for _, item := range command.GetAck().GetItems() {
			result.Cursors = append(result.Cursors, tidemark.Cursor{Timeline: tidemark.TimelineID(item.GetTimeline())})
			result.Heads = append(result.Heads, tidemark.Head{Last: 9})
		}
		return result, nil
	}
	return one, nil
}

func (n *fakeNode) count() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return len(n.proposed)
}

func (n *fakeNode) Propose(ctx context.Context, command []byte) (raftlog.Proposal, error) {
	return n.propose(command).Wait(ctx)
}
func (n *fakeNode) NewPipeline() raftlog.Pipeline { return &fakePipeline{node: n} }

// fakePipeline refuses what follows a refusal, as the real one does.
type fakePipeline struct {
	node   *fakeNode
	broken error
}

func (p *fakePipeline) ProposeAsync(group ...[]byte) raftlog.Pending {
	if p.broken != nil {
		refused := &fakePending{done: make(chan struct{}), err: p.broken}
		close(refused.done)
		return refused
	}
	pending := p.node.propose(group...)
	select {
	case <-pending.done:
		p.broken = pending.err
	default:
	}
	return pending
}

func (n *fakeNode) OpenIncrement(_ context.Context, after tidemark.Position) (io.ReadCloser, error) {
	return io.NopCloser(strings.NewReader(after.String())), nil
}

func (n *fakeNode) ReadIndex(ctx context.Context) (uint64, error) {
	if n.readIndex != nil {
		return n.readIndex(ctx)
	}
	return 7, ctx.Err()
}
func (n *fakeNode) WaitApplied(ctx context.Context, index uint64) error {
	n.mu.Lock()
	n.waited = append(n.waited, index)
	wait := n.waitApplied
	n.mu.Unlock()
	if wait != nil {
		return wait(ctx, index)
	}
	return nil
}
func (n *fakeNode) Staleness() time.Duration       { return n.staleness }
func (n *fakeNode) Now() time.Time                 { return time.Now() }
func (n *fakeNode) AgreedTime() (time.Time, error) { return time.Now(), nil }
func (n *fakeNode) Leader() (cluster.Leader, bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.leader, n.known
}
func (n *fakeNode) IsLeader() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.leads
}
func (n *fakeNode) LeaderChanged() <-chan struct{} {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.changed
}
func (n *fakeNode) Ready() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.ready
}
func (n *fakeNode) Status(context.Context) cluster.Status {
	n.mu.Lock()
	defer n.mu.Unlock()
	s := cluster.Status{NodeID: "n1", Role: "leader", Leader: n.leader, NotServing: n.ready}
	for _, id := range n.members {
		s.Members = append(s.Members, cluster.Member{ID: id, Voter: id == "n1"})
	}
	return s
}
func (n *fakeNode) change(verb, id string) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.memberErr == nil {
		n.members = append(n.members, verb+" "+id)
	}
	return n.memberErr
}
func (n *fakeNode) AddMember(_ context.Context, id, address string) error {
	return n.change("add", id+" "+address)
}
func (n *fakeNode) RemoveMember(_ context.Context, id string) error  { return n.change("remove", id) }
func (n *fakeNode) PromoteMember(_ context.Context, id string) error { return n.change("promote", id) }
func (n *fakeNode) TransferLeadership(_ context.Context, id string) (string, error) {
	return "n2", n.change("transfer", id)
}
func (n *fakeNode) SetDrained(bool) {}
func (n *fakeNode) ResetClock(context.Context) (time.Duration, error) {
	return time.Hour, n.change("reset", "clock")
}
func (n *fakeNode) TakeSnapshot(context.Context) (uint64, uint64, error) { return 5, 2, nil }

// network connects servers by name without sockets.
type network struct {
	mu        sync.Mutex
	listeners map[string]*bufconn.Listener
	dials     atomic.Int64
}

func newNetwork() *network { return &network{listeners: make(map[string]*bufconn.Listener)} }

func (w *network) listen(address string) net.Listener {
	w.mu.Lock()
	defer w.mu.Unlock()
	l := bufconn.Listen(1 << 20)
	w.listeners[address] = l
	return l
}

func (w *network) dial(ctx context.Context, address string) (net.Conn, error) {
	w.dials.Add(1)
	w.mu.Lock()
	l := w.listeners[address]
	w.mu.Unlock()
	if l == nil {
		return nil, errors.New("no such address: " + address)
	}
	return l.DialContext(ctx)
}

func (w *network) dialLeader(ctx context.Context, leader cluster.Leader) (net.Conn, error) {
	return w.dial(ctx, leader.ID+":1")
}

// door is one server with clients of it.
type door struct {
	*Server
	timelines tidemarkv1.TimelineServiceClient
	cluster   tidemarkv1.ClusterServiceClient
	conn      *grpc.ClientConn
}

// open starts a server as "n1" at n1:1 unless change says otherwise, and a client.
func open(t *testing.T, w *network, node service.Node, change func(*Options)) *door {
	t.Helper()
	o := Options{Options: service.Options{NodeID: "n1", Node: node, Store: &fakeStore{}}, DialLeader: w.dialLeader}
	if change != nil {
		change(&o)
	}
	s, err := New(o)
	if err != nil {
		t.Fatal(err)
	}
	served := make(chan error, 1)
	l := w.listen(o.NodeID + ":1")
	go func() { served <- s.Serve(l) }()
	d := &door{Server: s, conn: dial(t, w, o.NodeID+":1")}
	d.timelines, d.cluster = tidemarkv1.NewTimelineServiceClient(d.conn), tidemarkv1.NewClusterServiceClient(d.conn)
	t.Cleanup(func() {
		d.conn.Close()
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		defer cancel()
		if err := s.Shutdown(ctx); err != nil {
			t.Errorf("Shutdown: %v", err)
		}
		if err := <-served; err != nil {
			t.Errorf("Serve: %v", err)
		}
		// What a stream had received and not answered is released soon after its handler has returned.
		eventually(t, "nothing is in flight after Shutdown", func() bool {
			calls, streams, bytes := s.service.InFlight()
			return calls == 0 && streams == 0 && bytes == 0
		})
	})
	return d
}

// inFlight is how many calls, streams or bytes the service has admitted.
func (d *door) inFlight(what string) int64 {
	calls, streams, bytes := d.service.InFlight()
	return map[string]int64{"calls": calls, "streams": streams, "bytes": bytes}[what]
}

func dial(t *testing.T, w *network, address string) *grpc.ClientConn {
	t.Helper()
	conn, err := grpc.NewClient("passthrough:///"+address,
		grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithContextDialer(w.dial),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(16<<20)))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	return conn
}

func testContext(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	t.Cleanup(cancel)
	return ctx
}

// wantReason asserts the code and the ErrorInfo of err, and returns its details.
func wantReason(t *testing.T, err error, code codes.Code, reason string) (*errdetails.ErrorInfo, []any) {
	t.Helper()
	s := status.Convert(err)
	if s.Code() != code {
		t.Fatalf("code is %v, want %v: %v", s.Code(), code, err)
	}
	for _, detail := range s.Details() {
		if info, ok := detail.(*errdetails.ErrorInfo); ok {
			if info.GetDomain() != "tidemark" || info.GetReason() != reason {
				t.Fatalf("ErrorInfo is %v, want reason %s", info, reason)
			}
			return info, s.Details()
		}
	}
	t.Fatalf("no ErrorInfo in %v", err)
	return nil, nil
}

// eventually waits for a condition that something else brings about.
func eventually(t *testing.T, what string, condition func() bool) {
	t.Helper()
	wait.Until(t, 10*time.Second, what, condition)
}

// drain reads a stream to its end.
func drain(
	t *testing.T, stream tidemarkv1.TimelineService_AppendStreamClient,
) (replies []*tidemarkv1.AppendStreamResponse, err error) {
	t.Helper()
	for {
		reply, err := stream.Recv()
		if err == io.EOF {
			return replies, nil
		}
		if err != nil {
			return replies, err
		}
		replies = append(replies, reply)
	}
}
