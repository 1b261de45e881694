// Package reads tells a node when it may answer a read from its own state: at which index a read is linearizable, and
// how stale its state may be. index.go, unconfirmed.go and staleness.go each have their proof.
package reads

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	"github.com/prometheus/client_golang/prometheus"

	"tidemark"
	"tidemark/internal/raftlog"
	"tidemark/internal/raftlog/cluster"
	"tidemark/raftnode/internal/question"
	"tidemark/raftnode/peer"
)

// Config is all that Reads knows of its node.
type Config struct {
	// NodeID and the times are those of raftnode.Config.
	NodeID                     string
	PeerTimeout, ProbeInterval time.Duration
	Metrics                    Metrics
	// Context ends when the node stops. Stopping reports whether its shutdown has begun.
	Context  context.Context
	Stopping func() bool

	Raft       Raft
	Leadership Leadership
	Clients    *peer.Clients
	Questions  *question.Pool
	// Synced returns index, or the last entry on this node's disk if that is lower.
	Synced func(index uint64) uint64
	// Learn takes an entry that the leader of its term has committed and synced. It must not block.
	Learn func(index, term uint64)
	// Members returns the latest configuration.
	Members func() raft.Configuration
	// History is that of the handshake between nodes. Incarnation identifies this node's data directory, and Known
	// returns that of another member.
	History     func() tidemark.History
	Incarnation string
	Known       func(id string) (incarnation string, ok bool)
	// LeaderChanged returns a channel that is closed when the leader changes.
	LeaderChanged func() <-chan struct{}

	// Applied and WaitApplied are those of the state machine. Progress returns a channel that is closed when it has
	// applied more entries.
	Applied     func() raftlog.Applied
	WaitApplied func(ctx context.Context, index uint64) error
	Progress    func() <-chan struct{}
}

// Raft is the part of *raft.Raft that reads need. VerifyLeader is missing on purpose.
type Raft interface {
	State() raft.RaftState
	CurrentTerm() uint64
	CommitIndex() uint64
	LeaderWithID() (raft.ServerAddress, raft.ServerID)
}

// Leadership is what this node knows of its own leading.
type Leadership interface {
	// Leads reports whether Raft leads in term.
	Leads(term uint64) bool
}

// Metrics are what Reads measures.
type Metrics struct {
	// Rounds has the role of this node as its label, or "failed". Seconds is the time of the rounds that succeed.
	Rounds  *prometheus.CounterVec
	Seconds prometheus.Histogram
	// SmallQuestions and GRPCQuestions count what the rounds ask other nodes, by the way that it takes.
	SmallQuestions, GRPCQuestions prometheus.Counter
}

// Reads serves the reads of one node. All methods are safe for concurrent use.
type Reads struct {
	cfg Config
	// name is that of this node in views, and lastView is the last result of Unconfirmed.
	name     string
	lastView atomic.Pointer[cluster.View]

	leaderReads, followerReads sharedRounds[readPoint]
	// lastMajority has the ids of the voters that confirmed the last round of this node as the leader.
	lastMajority atomic.Pointer[[]string]
	// fresh is the last moment up to which this node is known to have everything.
	fresh atomic.Pointer[time.Time]
	// answerTime is how long the last probe waited for its read index.
	answerTime atomic.Int64
	// plantedLease and plantedAnswers stay empty outside test builds; see planted.go.
	plantedLease   atomic.Pointer[plantedLease]
	plantedAnswers sync.Map
}

// New starts nothing. Staleness needs a goroutine that runs Probe.
func New(cfg Config) *Reads {
	r := &Reads{cfg: cfg, name: voterName(cfg.NodeID, cfg.Incarnation)}
	r.leaderReads = sharedRounds[readPoint]{run: r.leaderRound, lifetime: cfg.Context}
	r.followerReads = sharedRounds[readPoint]{run: r.followerRound, lifetime: cfg.Context}
	r.lastMajority.Store(new([]string))
	return r
}
