// Package cluster defines what a node reports about its cluster: the leader, the members and their
// status. The package imports only the root package.
package cluster

import (
	"time"

	"tidemark"
)

// MaxNodeIDBytes bounds a node id.
const MaxNodeIDBytes = 128

// Leader identifies the leader.
type Leader struct {
	ID, RaftAddress string
	// ClientAddress is empty until this node has asked the leader for it.
	ClientAddress string
	// Term is this node's term at the time of the answer.
	Term uint64
}

// Member is one member of the cluster as this node sees it.
type Member struct {
	ID, RaftAddress string
	// Voter is false for a non-voter, which only receives the log.
	Voter, Leader bool
	// Standby says that it is a non-voter that serves no clients. StandbyLag is then how old its data may be, or 0 if
	// that is unknown.
	Standby    bool
	StandbyLag time.Duration
	// Reachable reports whether the member answered just now. The fields below are set only then.
	Reachable                           bool
	ClientAddress, HTTPAddress, Version string
	AppliedIndex, LastLogIndex          uint64
	// Drained says that an operator has drained it.
	Drained bool
	// Unreachable is why it did not answer, and LastHeard when it last did; zero if it has not since this
	// node started. Both are set only if it is not Reachable.
	Unreachable string
	LastHeard   time.Time
	// Stalled says that it answers, but has seen no commit for seconds although one is due.
	Stalled bool
	// Behind says why the member does not keep up; empty if it does.
	Behind string
	// Transfer is the snapshot that it receives; zero if there is none.
	Transfer Transfer
	// Lag is the number of entries between AppliedIndex and the commit index that this node knows.
	Lag uint64
	// ClockKnown reports whether the member's time is known. Its wall clock is then ahead of the
	// cluster clock by ClockOffset, with an error of at most ClockError.
	ClockKnown              bool
	ClockOffset, ClockError time.Duration
}

// Transfer is the progress of a snapshot on its way to a member.
type Transfer struct {
	// DoneBytes of about TotalBytes have arrived.
	DoneBytes, TotalBytes uint64
	// Started is when the first byte arrived.
	Started time.Time
}

// Status is the status of a node, and of the cluster as the node sees it.
type Status struct {
	NodeID, Version string
	// Role is leader, follower, candidate or stopped.
	Role   string
	Leader Leader
	Term   uint64
	// CommitIndex is the last index known to be committed, and AppliedIndex the last one that the
	// state machine has applied. The state machine does not see no-op entries, so AppliedIndex can
	// stay one below CommitIndex for a moment after an election.
	CommitIndex, AppliedIndex   uint64
	FirstLogIndex, LastLogIndex uint64
	// SnapshotIndex is the applied index of the state that survives a crash.
	SnapshotIndex uint64
	Members       []Member
	StartedAt     time.Time
	// NotServing is the reason why the node cannot serve; nil if it can.
	NotServing error
	LogStore   string
	// ClusterTime is the cluster clock. ClockDoubt is the reason why nothing may be deleted by it;
	// nil if it is trusted.
	ClusterTime time.Time
	ClockDoubt  error
	// History is the history of the node's data. On a node without data, its Cluster comes from the
	// data directory.
	History tidemark.History
	// Parent is the position in another cluster's history from which this cluster was restored;
	// zero if it was not restored.
	Parent tidemark.Position
	// Standby says that this node is one.
	Standby bool
	// UpgradeHeld says which members keep the cluster below this node's feature level; empty if none does.
	UpgradeHeld string
	// Warnings name the members that are slow, and what this node does about that.
	Warnings []string
}
