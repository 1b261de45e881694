package election

import (
	"context"
	"log/slog"
	"time"

	"github.com/hashicorp/raft"
	"github.com/prometheus/client_golang/prometheus"

	"tidemark/internal/raftlog"
	"tidemark/raftnode/peer"
)

// Config holds the settings of Elections. All but Metrics are those of raftnode.Config.
type Config struct {
	NodeID                                         string
	HeartbeatTimeout, ElectionTimeout, PeerTimeout time.Duration
	OnCampaign                                     func(Campaign)
	Logger                                         *slog.Logger
	Metrics                                        Metrics
}

// Metrics are what Elections counts.
type Metrics struct {
	// Campaigns has a cause as its label, and Canvasses whether a majority agreed.
	Campaigns, Canvasses *prometheus.CounterVec
	Resignations         prometheus.Counter
}

// Node is all that Elections knows of its node.
type Node struct {
	// Context ends when the node stops. Go starts a goroutine that the shutdown waits for.
	Context context.Context
	Go      func(func())

	Raft       Raft
	Transport  Transport
	Log        Log
	Leadership Leadership
	Clients    *peer.Clients
	// Refused is peer.Mux.Refused.
	Refused func(ctx context.Context, id, address string) bool
	// Members returns the latest configuration, and Applied the state machine's record.
	Members func() raft.Configuration
	Applied func() raftlog.Applied
	// TakesPart reports whether the node belongs to a cluster and is not stopping.
	TakesPart func() bool
	// Standstill returns an error while the node makes no progress.
	Standstill func() error
	// Applying returns for how long the node has been applying its present batch, or 0.
	Applying func() time.Duration
}

// Raft is the part of *raft.Raft that does not wait for its main loop, which may be what hangs.
type Raft interface {
	State() raft.RaftState
	CurrentTerm() uint64
	LeaderWithID() (raft.ServerAddress, raft.ServerID)
	LastIndex() uint64
	LastContact() time.Time
	ReloadableConfig() raft.ReloadableConfig
	ReloadConfig(raft.ReloadableConfig) error
}

// Transport is a part of *peer.Transport, which documents each method.
type Transport interface {
	Heard(id string) peer.Heard
	VotePending() bool
	Campaign(ctx context.Context) error
	StepDown(ctx context.Context, term uint64)
	Disconnect(id string)
}

// Log is a part of *logstore.Store, which documents each method.
type Log interface {
	Term(index uint64) (term uint64, ok bool, err error)
	Busy() time.Duration
}

// Leadership is what a leader that resigns needs of its own leading.
type Leadership interface {
	// Leads reports whether Raft leads in term.
	Leads(term uint64) bool
	// Yield refuses the proposals of term with reason, and Resume accepts proposals again.
	Yield(term uint64, reason error)
	Resume()
	// UnlessTransferring calls do unless a leadership transfer is in flight, and lets none begin meanwhile.
	UnlessTransferring(do func())
}
