package client

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"google.golang.org/grpc"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// Cluster has the operations on a cluster and its members. They return messages of the generated
// API, which command line tools can print as they are.
//
// Changes of membership and leadership are repeated only after an attempt that certainly changed
// nothing. After any other failed attempt the error wraps [tidemark.ErrOutcomeUnknown], and
// [Cluster.Status] shows whether the change took effect.
type Cluster struct {
	c *Client
	// endpoint is the only address to ask, or empty for any.
	endpoint string
	// member is the only node that may answer, or nil for any.
	member *member
}

// Cluster returns the operations on the cluster. Any node may answer them.
func (c *Client) Cluster() *Cluster { return &Cluster{c: c} }

// At returns the operations on the node at the endpoint. It need not be one of those passed to
// [New]. At the address of a balancer that is any node; see [Cluster.AtMember].
func (s *Cluster) At(endpoint string) *Cluster { return &Cluster{c: s.c, endpoint: endpoint} }

// Endpoints returns the endpoints that were passed to [New], without duplicates.
func (c *Client) Endpoints() []string {
	out := make([]string, len(c.nodes.given))
	for i, node := range c.nodes.given {
		out[i] = node.address
	}
	return out
}

// Status returns the status of the node that answers and what it knows about the cluster. The
// client also learns the members from it.
func (s *Cluster) Status(ctx context.Context) (*pb.StatusResponse, error) {
	return doAt(ctx, s, call{name: "Status"}, func(ctx context.Context, node *endpoint) (*pb.StatusResponse, error) {
		status, err := node.cluster.Status(ctx, &pb.StatusRequest{})
		if err == nil && s.endpoint == "" && s.member == nil {
			s.c.nodes.believe(answer{node, status})
		}
		return status, err
	})
}

// ErrNoCluster is returned when the node that answered does not belong to a cluster yet.
var ErrNoCluster = errors.New("the node that answered belongs to no cluster")

// leaderPatience is how long Members waits for the leader's answer.
const leaderPatience = time.Second

// Members returns all members as the leader knows them. If the leader does not answer, it returns
// them as the node that was asked knows them. The error wraps [ErrNoCluster] if that node knows no
// members.
func (s *Cluster) Members(ctx context.Context) ([]*pb.Member, error) {
	status, err := s.Status(ctx)
	if err != nil {
		return nil, err
	}
	if len(status.GetMembers()) == 0 {
		return nil, fmt.Errorf("%w: add node %s to one first", ErrNoCluster, status.GetNodeId())
	}
	if leader := status.GetLeaderId(); leader != "" && leader != status.GetNodeId() {
		ctx, cancel := context.WithTimeout(ctx, leaderPatience)
		defer cancel()
		fromLeader, err := s.atMember(leader, status.GetMembers()).Status(ctx)
		if err == nil && len(fromLeader.GetMembers()) > 0 {
			status = fromLeader
		}
	}
	return status.GetMembers(), nil
}

// AddMember adds a non-voter, which then receives the log. It returns all members.
func (s *Cluster) AddMember(ctx context.Context, nodeID, raftAddress string) ([]*pb.Member, error) {
	request := &pb.AddMemberRequest{NodeId: nodeID, RaftAddress: raftAddress}
	kind := call{name: "AddMember", write: true, slow: true}
	reply, err := operate(ctx, s, kind, pb.ClusterServiceClient.AddMember, request)
	return reply.GetMembers(), err
}

// RemoveMember removes a member for good. It returns the remaining members.
func (s *Cluster) RemoveMember(ctx context.Context, nodeID string) ([]*pb.Member, error) {
	request := &pb.RemoveMemberRequest{NodeId: nodeID}
	kind := call{name: "RemoveMember", write: true, slow: true}
	reply, err := operate(ctx, s, kind, pb.ClusterServiceClient.RemoveMember, request)
	return reply.GetMembers(), err
}

// PromoteMember turns a non-voter that has caught up into a voter. It returns all members.
func (s *Cluster) PromoteMember(ctx context.Context, nodeID string) ([]*pb.Member, error) {
	request := &pb.PromoteMemberRequest{NodeId: nodeID}
	kind := call{name: "PromoteMember", write: true, slow: true}
	reply, err := operate(ctx, s, kind, pb.ClusterServiceClient.PromoteMember, request)
	return reply.GetMembers(), err
}

// TransferLeadership transfers leadership to the voter nodeID, or to the most up-to-date voter if
// nodeID is empty. It returns the id of the new leader.
func (s *Cluster) TransferLeadership(ctx context.Context, nodeID string) (string, error) {
	request := &pb.TransferLeadershipRequest{NodeId: nodeID}
	kind := call{name: "TransferLeadership", write: true, slow: true}
	reply, err := operate(ctx, s, kind, pb.ClusterServiceClient.TransferLeadership, request)
	return reply.GetLeaderId(), err
}

// Drain has a member give up leadership and send its clients to other nodes, until Resume or a restart. It returns
// how many streams the member has ended.
func (s *Cluster) Drain(ctx context.Context, nodeID string) (streams int, err error) {
	reply, err := s.drain(ctx, &pb.DrainRequest{NodeId: nodeID})
	return int(reply.GetStreams()), err
}

// Resume undoes Drain.
func (s *Cluster) Resume(ctx context.Context, nodeID string) error {
	_, err := s.drain(ctx, &pb.DrainRequest{NodeId: nodeID, Resume: true})
	return err
}

func (s *Cluster) drain(ctx context.Context, request *pb.DrainRequest) (*pb.DrainResponse, error) {
	members, err := s.Members(ctx)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(members, func(m *pb.Member) bool { return m.GetNodeId() == request.GetNodeId() })
	switch {
	case i < 0:
		return nil, fmt.Errorf("%w: %s", tidemark.ErrMemberNotFound, request.GetNodeId())
	case !members[i].GetReachable():
		return nil, fmt.Errorf("%w: %s does not answer", tidemark.ErrMemberNotReady, request.GetNodeId())
	}
	kind := call{name: "Drain", write: true, repeatable: true}
	return operate(ctx, s.atMember(request.GetNodeId(), members), kind, pb.ClusterServiceClient.Drain, request)
}

// ResetClock sets the cluster clock to the median of the members' clocks at once. Make sure that
// those clocks are right: retention policies may trim messages that are old by the new time.
func (s *Cluster) ResetClock(ctx context.Context) (*pb.ResetClockResponse, error) {
	kind := call{name: "ResetClock", write: true, repeatable: true}
	return operate(ctx, s, kind, pb.ClusterServiceClient.ResetClock, &pb.ResetClockRequest{})
}

// UserErasures yields the erasures of users that have not ended, the oldest first. It needs the verb audit.
func (s *Cluster) UserErasures(ctx context.Context) iter.Seq2[*pb.RunningUserErasure, error] {
	return paged(Linearizable(), func(token string, _ Consistency) (listPage[*pb.RunningUserErasure], error) {
		kind, request := call{name: "ListUserErasures"}, &pb.ListUserErasuresRequest{PageToken: token}
		reply, err := operate(ctx, s, kind, pb.ClusterServiceClient.ListUserErasures, request)
		return listPage[*pb.RunningUserErasure]{items: reply.GetErasures(), next: reply.GetNextPageToken()}, err
	})
}

// TakeSnapshot makes the state of the node that answers durable and truncates its log. It returns
// the index and the term of the snapshot.
func (s *Cluster) TakeSnapshot(ctx context.Context) (index, term uint64, err error) {
	// A second snapshot does no harm.
	kind := call{name: "TakeSnapshot", write: true, repeatable: true}
	reply, err := operate(ctx, s, kind, pb.ClusterServiceClient.TakeSnapshot, &pb.TakeSnapshotRequest{})
	return reply.GetIndex(), reply.GetTerm(), err
}

// clusterMethod is a method of the ClusterService, such as pb.ClusterServiceClient.AddMember.
type clusterMethod[Q, R any] func(pb.ClusterServiceClient, context.Context, Q, ...grpc.CallOption) (R, error)

// operate calls a method on the node that s is bound to.
func operate[Q, R any](ctx context.Context, s *Cluster, call call, method clusterMethod[Q, R], request Q) (R, error) {
	return doAt(ctx, s, call, func(ctx context.Context, node *endpoint) (R, error) {
		return method(node.cluster, ctx, request)
	})
}

// doAt is do for the node that s is bound to.
func doAt[T any](
	ctx context.Context, s *Cluster, call call, attempt func(context.Context, *endpoint) (T, error),
) (result T, err error) {
	if s.member != nil {
		return doAtMember(ctx, s, call, attempt)
	}
	node, done, err := s.node()
	if err != nil {
		return result, err
	}
	defer done()
	call.node = node
	return do(ctx, s.c, call, attempt)
}

// node returns the node to ask, or nil for any, and a function to call afterwards.
func (s *Cluster) node() (*endpoint, func(), error) {
	if s.endpoint == "" {
		return nil, func() {}, nil
	}
	s.c.nodes.mu.Lock()
	defer s.c.nodes.mu.Unlock()
	if node := s.c.nodes.find(s.endpoint); node != nil {
		return node, func() {}, nil
	}
	node, err := s.c.nodes.connect(s.endpoint)
	if err != nil {
		return nil, nil, fmt.Errorf("endpoint %q: %w", s.endpoint, err)
	}
	return node, func() { _ = node.conn.Close() }, nil
}
