package raftnode

import (
	"context"
	"fmt"
	"log/slog"
	"math"
	"net"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/internal/diskbudget"
	"tidemark/internal/failstop/ending"
	"tidemark/internal/failstop/progress"
	"tidemark/internal/raftlog"
	"tidemark/raftnode/internal/election"
	"tidemark/raftnode/internal/raftlogger"
	"tidemark/raftnode/logstore"
	"tidemark/raftnode/peer"
)

// StateMachine is the replicated state machine that committed log entries are applied to. It is
// also the snapshot: after a restart the node continues from the index in Applied.
//
// ApplyBatch, InstallSnapshot and SetMembership are never called concurrently. All other methods
// may be called at any time, from any goroutine.
type StateMachine interface {
	// ApplyBatch applies committed entries in order and atomically. It returns one slice per entry
	// with one result per command. The slice is nil for EntryMembership and for entries at or below
	// Applied, which ApplyBatch skips. A failure has no return value: the machine stops the
	// process.
	ApplyBatch(entries []raftlog.Entry) [][]any
	// Applied returns the record of the last applied entry. It is cheap.
	Applied() raftlog.Applied
	// WaitApplied returns nil once Applied().Index has reached index. Its error wraps
	// tidemark.ErrNotCaughtUp and the error of ctx.
	WaitApplied(ctx context.Context, index uint64) error
	// Sync makes everything applied so far durable.
	Sync() error
	// DurableIndex returns an applied index that a crash cannot take back.
	DurableIndex() uint64
	// OpenSnapshot returns a consistent copy of the state. Several may be open at once.
	OpenSnapshot() (raftlog.SnapshotReader, error)
	// ReceiveSnapshot starts a new state next to the current one.
	ReceiveSnapshot() (raftlog.SnapshotWriter, error)
	// InstallSnapshot replaces the state with a finished snapshot, atomically even if the process
	// crashes, and sets Applied().InstalledIndex to the snapshot's index.
	InstallSnapshot(raftlog.SnapshotWriter) error
	// SetMembership durably replaces the Applied record. Only Recover and Restore call it.
	SetMembership(raftlog.Applied) error
}

// Config configures a node. DefaultConfig returns the numbers; the caller sets the rest.
type Config struct {
	// NodeID names this node permanently. It is written into the data directory, which then refuses
	// any other id.
	NodeID string
	// DataDir is the data directory. The node creates it if it does not exist.
	DataDir string
	// Directory is the claimed DataDir. A caller that opens anything else in DataDir before Open
	// must claim it first. If nil, Open claims DataDir itself.
	Directory *Directory

	// RaftListen is the address that this node listens on for its peers. RaftAdvertise is the
	// address that the peers dial; it defaults to RaftListen.
	RaftListen, RaftAdvertise string
	// The node sends ClientAddress, HTTPAddress and Version to its peers, for Leader and Status.
	ClientAddress, HTTPAddress, Version string
	// InitialCluster maps the ids of the first members to their Raft addresses. A node without
	// state forms a cluster with them once all of them answer, have no state either, and name the
	// same members. A node with state ignores InitialCluster. A node with neither waits for
	// AddMember.
	InitialCluster map[string]string
	// AwaitJoinOnly keeps a node that has no cluster from joining one before JoinOnly is called.
	AwaitJoinOnly bool
	// Standby makes a node without data a standby: a member that PromoteMember refuses. The data directory remembers
	// that until Recover, whatever later starts say.
	Standby bool
	// TLS returns what secures the connections between nodes; nil means plain TCP. Its argument
	// returns the Raft addresses of the members by their ids, for certificates that name hosts.
	// Unless the result also has the methods Sign and Signer, the node ignores notices of promotions.
	TLS func(members func() map[string]string) peer.TLS
	// Listener and DialContext, if set, replace RaftListen and a net.Dialer.
	Listener    net.Listener
	DialContext func(ctx context.Context, network, address string) (net.Conn, error)

	// BeforeListen, if set, is called just before the node listens. It can end a peer.Hold.
	BeforeListen func()

	// LogStore selects the log store. A data directory keeps the kind that it was created with.
	LogStore logstore.Kind
	// LogSegmentBytes is the size of a log segment, from 4 KiB to 1 GiB. 0 means
	// logstore.DefaultSegmentBytes. A log of kind BoltDB has no segments.
	LogSegmentBytes int
	// OpenLogs opens the log. If nil, the node uses package logstore.
	OpenLogs func(logstore.Options) (Logs, error)

	// Machine is the state machine that belongs to DataDir. The node never closes it.
	Machine StateMachine
	// AppendEntry appends the data of a log entry with encoded commands to b, and TimeOf returns the time in
	// such data. Noop is an encoded command without effect, which a new leader proposes first.
	AppendEntry func(b []byte, leaderTime time.Time, commands [][]byte) []byte
	TimeOf      func(entry []byte) (tidemark.Time, error)
	Noop        []byte
	// Weigh returns the work of an encoded command, by which the leader bounds entries and lets conversations take
	// turns. It is called concurrently. If nil, all commands are light.
	Weigh func(command []byte) raftlog.Load
	// Rehearse says what a command would do in the applied state, at a time. The leader answers a heavy command that
	// would change nothing without the log. It is called concurrently. If nil, all commands go to the log.
	Rehearse func(command []byte, now time.Time) raftlog.Rehearsal
	// Removes reports whether an entry's data takes text or access away. After a crash, Open returns only when
	// the node has applied the last such entry again. If nil, Open waits for nothing.
	Removes func(entry []byte) bool
	// Levels describes the feature levels of the state machine. The zero value means that it has
	// none.
	Levels Levels
	// Clock returns the machine's wall clock, which may be wrong and may be stepped. If nil, the
	// node uses time.Now.
	Clock func() time.Time
	// Elapsed returns the time since some fixed moment. It must never go back, and should include
	// the time that the machine is suspended. If nil, the node uses Go's monotonic clock.
	Elapsed func() time.Duration

	// HeartbeatTimeout is how long a follower waits for its leader, ElectionTimeout how long a
	// candidate waits for votes, and LeaderLeaseTimeout how long a leader continues without a
	// majority.
	HeartbeatTimeout, ElectionTimeout, LeaderLeaseTimeout time.Duration
	// CommitTimeout is how soon followers learn of a commit when no further entry follows, and no call waits for it.
	CommitTimeout time.Duration
	// SnapshotInterval is the shortest time between two snapshots. A node takes one when it wants to
	// cut its log, and looks at that after up to twice this time.
	SnapshotInterval time.Duration
	// SnapshotBytes is how many bytes of new entries are worth a snapshot; less than 16 MiB means that much. Until
	// then the log stays beyond a TrailingTime of a minute or more, but not beyond TrailingBytes.
	SnapshotBytes uint64
	// TrailingTime is how long the log keeps an entry that all members have. One that a member lacks
	// stays longer. TrailingBytes limits both.
	TrailingTime  time.Duration
	TrailingBytes uint64
	// Budget gets the node's holds on the log and on checkpoints, and says whether a snapshot fits. The caller
	// enforces it. If nil, no hold ends for lack of space.
	Budget *diskbudget.Budget
	// EraseAfter is the age from which an entry is erased from the files of the log, whatever
	// TrailingTime says. That happens before it is one and a half times as old. 0 means never.
	EraseAfter time.Duration
	// MaxInFlightEntries limits the entries that are proposed and not yet applied: 1 to 4.
	MaxInFlightEntries int
	// MaxQueuedBytes and MaxQueuedCommands limit the commands that wait to be proposed.
	MaxQueuedBytes, MaxQueuedCommands int
	// PromoteMaxLag is how many entries a member may lag behind and still become a voter.
	PromoteMaxLag uint64
	// PeerTimeout limits one request to a peer, beside the measured round trips.
	PeerTimeout time.Duration
	// ProbeInterval is how often the node measures the staleness of its data. It is the resolution
	// of Staleness.
	ProbeInterval time.Duration

	// StandstillWarning is how long work may wait without progress before the node reports a
	// standstill and gives up leadership. It is also the staleness from which a node does not keep up.
	// StandstillLimit is how long until a standstill ends the process.
	// Watched are the progress meters of the state machine. Steps returns a count that changes
	// while the machine applies a batch or installs a snapshot; nil means that it has none.
	StandstillWarning, StandstillLimit time.Duration
	Watched                            []progress.Meter
	Steps                              func() uint64

	// Answer answers Node.Consult of other members, concurrently and from the start of Open. It may be nil.
	Answer func(ctx context.Context, question []byte) ([]byte, error)

	// Logger defaults to slog.Default().
	Logger *slog.Logger
	// Fatal ends the process because continuing would do harm. It must not return. If nil, the node
	// logs the error and exits with status 1.
	Fatal func(error)
	// Metrics defaults to NewMetrics(nil).
	Metrics *Metrics
	// OnCampaign, if set, is called before each election that this node starts early. It must not
	// block.
	OnCampaign func(Campaign)

	// wrapLog, if set, lets a test wrap the log that Raft sees.
	wrapLog func(raft.LogStore) raft.LogStore
}

// DefaultConfig returns the default numbers of a node, each with its reason.
func DefaultConfig() Config {
	return Config{
		LogStore: logstore.WAL,
		// Heartbeats wait for fsyncs of the log, because the library's fast path around them is
		// unsafe (hashicorp/raft #695). Two seconds is longer than the pauses of an ordinary disk.
		// Followers replace a silent leader after three quarters of it; see election.New.
		HeartbeatTimeout:   2 * time.Second,
		ElectionTimeout:    2 * time.Second,
		LeaderLeaseTimeout: 2 * time.Second,
		// Unless a follower asks, it learns of the last commit only this much later. Local reads lag by that: 5
		// to 10 ms, instead of 50 to 100 with the library's default.
		// An idle leader does not repeat it that often; see peer.TransportConfig.Rest.
		CommitTimeout: 5 * time.Millisecond,
		// At full load, the log grows by some 100 MB beyond TrailingBytes in this time.
		SnapshotInterval: 10 * time.Second,
		// An incremental backup can follow the last one for this long.
		TrailingTime: 10 * time.Minute,
		// Ten minutes at 7 MB/s. A node that writes faster keeps less time.
		TrailingBytes: 4 << 30,
		// The node writes the second entry while the first is on its way to the followers.
		// Measurements showed no gain from more.
		MaxInFlightEntries: 2,
		// Half a second of work at full speed. A longer queue does not increase throughput.
		MaxQueuedBytes:    64 << 20,
		MaxQueuedCommands: 64 << 10,
		// A member this close has caught up before the change is committed.
		PromoteMaxLag: 1024,
		// A peer that does not answer within an election timeout counts as unreachable.
		PeerTimeout: 2 * time.Second,
		// Five small requests a second cost next to nothing.
		ProbeInterval: 200 * time.Millisecond,
		// Disks pause for up to two seconds, which is no reason to give up leadership.
		StandstillWarning: 5 * time.Second,
		// Longer than a disk may hang (10 s): the log store then ends the process first, and names
		// the file.
		StandstillLimit: 30 * time.Second,
	}
}

// check sets the defaults and returns an error for the first invalid field.
func (c *Config) check() error {
	switch {
	case c.NodeID == "":
		return tidemark.Invalid("node-id", "must not be empty")
	case c.DataDir == "":
		return tidemark.Invalid("data-dir", "must not be empty")
	case c.RaftListen == "" && c.Listener == nil:
		return tidemark.Invalid("raft-listen", "must not be empty")
	case c.Machine == nil || c.AppendEntry == nil || c.TimeOf == nil || len(c.Noop) == 0:
		return fmt.Errorf("raftnode: Config needs Machine, AppendEntry, TimeOf and Noop")
	case c.MaxInFlightEntries < 1 || c.MaxInFlightEntries > 4:
		return tidemark.Invalid("max-in-flight-entries", "is %d; limit is 1 to 4", c.MaxInFlightEntries)
	case c.MaxQueuedBytes < raftlog.MaxEntryBytes:
		return tidemark.Invalid("max-queued-bytes", "is %d; must hold one entry of %d bytes",
			c.MaxQueuedBytes, raftlog.MaxEntryBytes)
	case c.MaxQueuedCommands < 1:
		return tidemark.Invalid("max-queued-commands", "is %d; must be at least 1", c.MaxQueuedCommands)
	}
	if c.RaftListen == "" {
		c.RaftListen = c.Listener.Addr().String()
	}
	if c.RaftAdvertise == "" {
		c.RaftAdvertise = c.RaftListen
	}
	if err := c.checkTimes(); err != nil {
		return err
	}
	if c.OpenLogs == nil {
		c.OpenLogs = openLogStore
	}
	if c.Budget == nil {
		c.Budget = budgetOf(c.DataDir)
	}
	if c.Steps == nil {
		c.Steps = func() uint64 { return 0 }
	}
	if c.Clock == nil {
		c.Clock = time.Now
	}
	if c.Elapsed == nil {
		start := time.Now()
		c.Elapsed = func() time.Duration { return time.Since(start) }
	}
	if c.Logger == nil {
		c.Logger = slog.Default()
	}
	if c.Metrics == nil {
		c.Metrics = NewMetrics(nil)
	}
	if c.Fatal == nil {
		logger := c.Logger
		c.Fatal = func(err error) {
			ending.Exit(1, func() {
				logger.Error("stopping the process, because continuing would do harm", "error", err)
			})
		}
	}
	return nil
}

// checkInitial checks the first members of a cluster that this node is to form.
func (c *Config) checkInitial(members []peer.FirstMember) error {
	named := false
	for _, m := range members {
		switch {
		case m.ID == "" || len(m.ID) > peer.MaxNodeIDBytes || m.RaftAddress == "":
			return tidemark.Invalid("initial-cluster",
				"names %q at %q; a node id has 1 to %d bytes, and an address is not empty", m.ID, m.RaftAddress,
				peer.MaxNodeIDBytes)
		case m.ID == c.NodeID && m.RaftAddress != c.RaftAdvertise:
			return tidemark.Invalid("initial-cluster", "says that this node, %s, is at %s, but it advertises %s",
				c.NodeID, m.RaftAddress, c.RaftAdvertise)
		}
		named = named || m.ID == c.NodeID
	}
	if !named {
		return tidemark.Invalid("initial-cluster", "does not name this node, %s", c.NodeID)
	}
	return nil
}

func (c *Config) checkTimes() error {
	for name, d := range map[string]time.Duration{
		"heartbeat-timeout":    c.HeartbeatTimeout,
		"election-timeout":     c.ElectionTimeout,
		"leader-lease-timeout": c.LeaderLeaseTimeout,
		"commit-timeout":       c.CommitTimeout,
		"snapshot-interval":    c.SnapshotInterval,
		"peer-timeout":         c.PeerTimeout,
		"probe-interval":       c.ProbeInterval,
		"standstill-warning":   c.StandstillWarning,
	} {
		if d < 5*time.Millisecond {
			return tidemark.Invalid(name, "is %s; must be at least 5ms", d)
		}
	}
	if c.StandstillLimit <= c.StandstillWarning {
		return tidemark.Invalid("standstill-limit", "is %s; must be more than the standstill warning, %s",
			c.StandstillLimit, c.StandstillWarning)
	}
	if c.LeaderLeaseTimeout > c.HeartbeatTimeout || c.ElectionTimeout < c.HeartbeatTimeout {
		return tidemark.Invalid("heartbeat-timeout",
			"is %s; must be at least the leader lease timeout, %s, and at most the election timeout, %s",
			c.HeartbeatTimeout, c.LeaderLeaseTimeout, c.ElectionTimeout)
	}
	return nil
}

// maxAppendEntries of the largest size are 16 MiB: one message, which a slow link carries within the transport's
// timeout. The proposer has already batched the commands.
const maxAppendEntries = 32

// raftConfig returns the configuration of hashicorp/raft.
func (c *Config) raftConfig(notify chan<- bool) *raft.Config {
	rc := raft.DefaultConfig()
	rc.LocalID = raft.ServerID(c.NodeID)
	rc.HeartbeatTimeout = c.HeartbeatTimeout
	rc.ElectionTimeout = c.ElectionTimeout
	rc.LeaderLeaseTimeout = c.LeaderLeaseTimeout
	rc.CommitTimeout = c.CommitTimeout
	rc.MaxAppendEntries = maxAppendEntries
	// The proposer batches by itself, and with true a shutdown leaves futures hanging.
	rc.BatchApplyCh = false
	// A removed node stops voting but still answers. Its operator stops it.
	rc.ShutdownOnRemove = false
	// retention decides how much of the log is kept, through retainingLog.
	rc.TrailingLogs = trailingEntries
	// Raft takes no snapshot; see fsmAdapter.Snapshot. It waits for up to twice the interval.
	rc.SnapshotThreshold = math.MaxUint64
	rc.SnapshotInterval = math.MaxInt64 / 4
	rc.NotifyCh = notify
	rc.Logger = raftlogger.New(c.Logger)
	// The state machine is the snapshot, and it is complete when the node starts.
	rc.NoSnapshotRestoreOnStart = true
	// With true, a restart loses the membership.
	rc.RestoreCommittedLogs = false
	rc.NoLegacyTelemetry = true
	return rc
}

// Campaign describes an election that this node starts early: Node starts it because Leader, the leader of Term, is
// gone. Leader is empty if none was known. Cause is "dead", "resigned", "silent" or "leaderless".
type Campaign = election.Campaign
