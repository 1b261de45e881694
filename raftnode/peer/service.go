package peer

import (
	"context"
	"errors"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/raftnode/peer/peerpb"
)

// Service answers the calls of other nodes. An error that wraps one of wireErrors wraps the same
// error on the calling node.
type Service interface {
	// Term returns the current Raft term, never a cached one.
	Term(ctx context.Context) (uint64, error)
	// ReadIndex returns an index that covers every write acknowledged before the call, and the
	// leader's term. The follower asks, and was in its term then; 0 says that its version does not
	// report it. A node that does not lead returns tidemark.ErrNotLeader. It never forwards the
	// call, so calls cannot loop.
	ReadIndex(ctx context.Context, follower string, itsTerm uint64) (index, term uint64, err error)
	// Info returns the status of the node.
	Info(ctx context.Context) (Info, error)
	// Canvass reports whether this node supports an election with the candidate now, and if not,
	// why. It is asked before terms and votes, and the answer binds nobody.
	Canvass(ctx context.Context, c Candidate) (granted bool, reason string, err error)
	// Resign is called when the leader of a term asks for the election of another one.
	Resign(ctx context.Context, leader string, term uint64) error
	// Introduce receives the Introduction of a node that wants to form a cluster, and returns this
	// node's.
	Introduce(ctx context.Context, i Introduction) (Introduction, error)
	// Clock returns the time that the node's clocks show.
	Clock(ctx context.Context) (Clocks, error)
}

// Clocks holds the time on the clocks of a node at one moment.
type Clocks struct {
	// Wall is the machine's wall clock.
	Wall tidemark.Time
	// Cluster is the node's copy of the cluster clock, or NoTime if it has none yet.
	Cluster tidemark.Time
}

// Introduction describes a node to the others with which it wants to form a cluster.
type Introduction struct {
	NodeID, Incarnation string
	// Members are the nodes with which it wants to form a cluster, including itself, sorted by id.
	// If the node has a cluster and was one of its first members, they are the first members, with
	// their incarnations.
	Members []FirstMember
	// Cluster is the cluster of the node, or the one that it would form, from what it knows about
	// the others.
	Cluster tidemark.ClusterID
	// Formed says that the node has a cluster, or data.
	Formed bool
	// Restored identifies the state that a backup left on the node, with the same text on all
	// nodes. It is empty if the node was not restored.
	Restored string
}

// FirstMember is one of the nodes that form a cluster.
type FirstMember struct {
	ID          string `json:"node_id"`
	RaftAddress string `json:"raft_address"`
	// Incarnation identifies its data directory.
	Incarnation string `json:"incarnation,omitempty"`
}

func (i Introduction) toProto() *peerpb.Introduction {
	p := &peerpb.Introduction{
		NodeId: i.NodeID, Incarnation: i.Incarnation, Formed: i.Formed, Restored: i.Restored,
	}
	if !i.Cluster.IsZero() {
		p.ClusterId = i.Cluster[:]
	}
	for _, m := range i.Members {
		p.Members = append(p.Members, &peerpb.FirstMember{
			NodeId: m.ID, RaftAddress: m.RaftAddress, Incarnation: m.Incarnation,
		})
	}
	return p
}

func introduction(p *peerpb.Introduction) Introduction {
	i := Introduction{
		NodeID: p.GetNodeId(), Incarnation: p.GetIncarnation(), Formed: p.GetFormed(), Restored: p.GetRestored(),
	}
	if len(p.GetClusterId()) == len(i.Cluster) {
		copy(i.Cluster[:], p.GetClusterId())
	}
	for _, m := range p.GetMembers() {
		i.Members = append(i.Members, FirstMember{
			ID: m.GetNodeId(), RaftAddress: m.GetRaftAddress(), Incarnation: m.GetIncarnation(),
		})
	}
	return i
}

// Candidate is a node that wants to stand for election.
type Candidate struct {
	ID string
	// LastTerm and LastIndex describe the last entry of its log.
	LastTerm, LastIndex uint64
	// Leader is the leader that it believes to have failed, or empty if it knows no leader. Cause
	// is the reason for this belief.
	Leader, Cause string
	// Stands says that a quorum supports the candidate, and that it now stands for election.
	Stands bool
	// Poll says that the candidate only asks whether the voter would support it. The voter remains
	// free to support another one.
	Poll bool
}

// Info describes a node at one moment.
type Info struct {
	NodeID, ClientAddress, HTTPAddress, Version string
	Term, AppliedIndex, CommitIndex, LastIndex  uint64
	// Role is leader, follower, candidate or stopped.
	Role string
	// LeaderID is empty if the node knows no leader.
	LeaderID string
	// NotServingReason is empty if the node can serve.
	NotServingReason string
	// Level is the highest feature level that the node understands.
	Level uint32
	// DiskLow says that its disk is nearly full. It should not lead if another node can.
	DiskLow bool
	// Drained says that an operator has drained it. It should not lead either.
	Drained bool
	// Standby says that it is a standby, which must not get a vote.
	Standby bool
	// Members is the node's latest configuration. A node that was down during a membership change
	// learns from it which nodes to accept.
	Members []Member
	// MembershipIndex is the index of the last membership change that the node has applied.
	MembershipIndex uint64
	// CommitStall says why the node has seen no commit for seconds although one is due. It is empty
	// otherwise.
	CommitStall string
	// ReceivesSnapshot says that a snapshot is arriving. SnapshotBytes is how much the node has kept of
	// one whose transfer broke, and SnapshotSum the CRC-32C of that.
	ReceivesSnapshot bool
	SnapshotBytes    uint64
	SnapshotSum      uint32
	// Transfer is the snapshot that is on its way to the node; zero if there is none.
	Transfer Transfer
	// RefusesSnapshot says that the last snapshot does not fit on its disk, or that it pauses after failed snapshots.
	RefusesSnapshot bool
	// PostponedSnapshots says, by member, why this leader sends no snapshot for now.
	PostponedSnapshots map[string]string
	// Behind says why the node does not keep up, and is empty if it does.
	Behind string
	// Staleness is how old its data may be; 0 if that is unknown.
	Staleness time.Duration
	// BacklogBytes is the size of the committed entries that it has not applied. From BacklogLimit on it wants no more
	// log; 0 means no limit.
	BacklogBytes, BacklogLimit uint64
	// Delay is the time that it adds to an answer; 0 if that is unknown. Distance is the round trip in which it reaches
	// a majority that needs no other leader.
	Delay, Distance time.Duration
}

// Member is one server of a configuration.
type Member struct {
	ID, RaftAddress string
	Voter           bool
	// Incarnation is set in an Info only: the data directory with which that node knows the member.
	Incarnation string
}

const (
	// maxPeerMessageBytes bounds one message of the peer service. An Info with all members fits.
	maxPeerMessageBytes = 1 << 20
	// maxPeerCalls bounds the concurrent calls of one peer.
	maxPeerCalls = 1024
	// callWorkers is how many goroutines are kept for calls, with the stacks that they have grown. Each of up
	// to four followers asks for one read index at a time. Further calls get goroutines of their own.
	callWorkers = 4
	// windowBytes is the flow-control window, larger than all bytes in flight. Without a fixed
	// window, gRPC measures the bandwidth with a ping for each single message: a call would take
	// six messages, not two.
	windowBytes = maxPeerMessageBytes
	// clientPing is the interval of keepalive pings on an idle connection, the shortest that gRPC
	// allows. pingTimeout is how long to wait for the answer.
	clientPing  = 10 * time.Second
	pingTimeout = 3 * time.Second
)

// NewServer starts a gRPC server for svc on m's connections of KindGRPC. Stop it before you close
// m.
func NewServer(m *Mux, svc Service) *grpc.Server {
	s := grpc.NewServer(
		grpc.MaxRecvMsgSize(maxPeerMessageBytes),
		grpc.MaxSendMsgSize(maxPeerMessageBytes),
		grpc.MaxConcurrentStreams(maxPeerCalls),
		grpc.NumStreamWorkers(callWorkers),
		grpc.StaticStreamWindowSize(windowBytes),
		grpc.StaticConnWindowSize(windowBytes),
		grpc.ConnectionTimeout(m.cfg.HandshakeTimeout),
		grpc.KeepaliveParams(keepalive.ServerParameters{Time: clientPing, Timeout: pingTimeout}),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{
			MinTime: clientPing / 2, PermitWithoutStream: true,
		}),
	)
	peerpb.RegisterPeerServiceServer(s, server{svc: svc})
	m.wg.Go(func() {
		err := s.Serve(m.GRPCListener())
		if err != nil && !errors.Is(err, grpc.ErrServerStopped) && m.ctx.Err() == nil {
			m.cfg.Logger.Error("the service for other nodes has ended", "error", err)
		}
	})
	return s
}

// server implements the gRPC service with a Service.
type server struct {
	peerpb.UnimplementedPeerServiceServer
	svc Service
}

func (s server) Term(ctx context.Context, _ *peerpb.TermRequest) (*peerpb.TermResponse, error) {
	term, err := s.svc.Term(ctx)
	if err != nil {
		return nil, toStatus(err)
	}
	return &peerpb.TermResponse{Term: term}, nil
}

func (s server) ReadIndex(ctx context.Context, r *peerpb.ReadIndexRequest) (*peerpb.ReadIndexResponse, error) {
	index, term, err := s.svc.ReadIndex(ctx, r.GetNodeId(), r.GetTerm())
	if err != nil {
		return nil, toStatus(err)
	}
	return &peerpb.ReadIndexResponse{Index: index, Term: term}, nil
}

func (s server) Info(ctx context.Context, _ *peerpb.InfoRequest) (*peerpb.InfoResponse, error) {
	i, err := s.svc.Info(ctx)
	if err != nil {
		return nil, toStatus(err)
	}
	return i.toProto(), nil
}

func (s server) Canvass(ctx context.Context, r *peerpb.CanvassRequest) (*peerpb.CanvassResponse, error) {
	granted, reason, err := s.svc.Canvass(ctx, Candidate{
		ID: r.GetNodeId(), LastTerm: r.GetLastLogTerm(), LastIndex: r.GetLastLogIndex(),
		Leader: r.GetLeaderId(), Cause: r.GetCause(), Stands: r.GetStands(), Poll: r.GetPoll(),
	})
	if err != nil {
		return nil, toStatus(err)
	}
	return &peerpb.CanvassResponse{Granted: granted, Reason: reason}, nil
}

func (s server) Resign(ctx context.Context, r *peerpb.ResignRequest) (*peerpb.ResignResponse, error) {
	if err := s.svc.Resign(ctx, r.GetNodeId(), r.GetTerm()); err != nil {
		return nil, toStatus(err)
	}
	return &peerpb.ResignResponse{}, nil
}

func (s server) Introduce(ctx context.Context, r *peerpb.IntroduceRequest) (*peerpb.IntroduceResponse, error) {
	i, err := s.svc.Introduce(ctx, introduction(r.GetIntroduction()))
	if err != nil {
		return nil, toStatus(err)
	}
	return &peerpb.IntroduceResponse{Introduction: i.toProto()}, nil
}

func (s server) Clock(ctx context.Context, _ *peerpb.ClockRequest) (*peerpb.ClockResponse, error) {
	clocks, err := s.svc.Clock(ctx)
	if err != nil {
		return nil, toStatus(err)
	}
	r := &peerpb.ClockResponse{WallNanos: int64(clocks.Wall)}
	if clocks.Cluster != tidemark.NoTime {
		r.ClusterNanos = proto.Int64(int64(clocks.Cluster))
	}
	return r, nil
}
