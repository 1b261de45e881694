// Package raftlog defines what the Raft node and the state machine exchange: committed entries, the
// applied state, the outcome of a proposal, and streams of a whole state. The package imports only
// the root package.
package raftlog

import (
	"context"
	"io"

	"tidemark"
)

const (
	// MaxEntryBytes bounds one log entry, and thereby what can be atomic. An entry is fsynced and
	// sent as a whole, and the entries after it wait for it.
	MaxEntryBytes = 512 << 10
	// MaxEntryCommands bounds the commands of one log entry.
	MaxEntryCommands = 1024
	// MaxGroupBytes and MaxGroupCommands bound a group of several commands; see Pipeline. One entry
	// holds a group as a whole, so groups must be small enough to fill entries well.
	MaxGroupBytes    = MaxEntryBytes / 8
	MaxGroupCommands = MaxEntryCommands / 8
	// MaxTrimMessages bounds the messages that one command trims, and MaxTidyEntries the entries
	// that one command tidies, because appends wait while a command is applied.
	MaxTrimMessages = 1000
	MaxTidyEntries  = 1000
)

// A message of the largest size, with all fields at their limits, fits into one entry, with room
// for the encoding.
const _ uint = MaxEntryBytes - (tidemark.MaxPayloadBytes + tidemark.MaxAttributesBytes + tidemark.MaxTimelineIDBytes +
	tidemark.MaxMessageIDBytes + tidemark.MaxSenderBytes + tidemark.MaxTypeBytes + 64<<10)

// EntryKind is the kind of a committed log entry.
type EntryKind uint8

const (
	// EntryCommands holds commands for the state machine.
	EntryCommands EntryKind = iota + 1
	// EntryMembership holds the cluster's members in an encoding that only raftnode reads.
	EntryMembership
)

// Entry is one committed entry of the Raft log.
type Entry struct {
	// Index is the entry's index in the log, from 1, and Term the term of the leader that proposed
	// it.
	Index, Term uint64
	Kind        EntryKind
	Data        []byte
	// Cluster names the cluster. It is set only in the first entry, which forms the cluster.
	Cluster tidemark.ClusterID
}

// Applied records how far a state machine has applied the log. It is written in the same batch as
// the data that it describes, so it always matches the data.
type Applied struct {
	// Index and Term belong to the last applied entry that reached the state machine.
	Index, Term uint64
	// Membership is the Data of the last applied EntryMembership, and MembershipIndex its index.
	Membership      []byte
	MembershipIndex uint64
	// InstalledIndex is the index of the snapshot that this state was installed from, or 0 if it
	// was not installed from one. It explains a log that ends before Index.
	InstalledIndex uint64
	// History is the history that the state belongs to. It is zero in a cluster that has no name
	// yet.
	History tidemark.History
	// Time is the latest time that a leader stamped on an applied entry since the cluster has a
	// name; 0 before that.
	Time tidemark.Time
	// Parent is the position in another cluster's history from which this cluster was restored;
	// zero if it was not restored.
	Parent tidemark.Position
}

// Position returns the position of the state in the log of its cluster.
func (a *Applied) Position() tidemark.Position {
	return tidemark.Position{History: a.History, Index: a.Index}
}

// Proposal is the outcome of a group of commands that was committed and applied.
type Proposal struct {
	// Position is the position of the entry that held the group.
	Position tidemark.Position
	// Results are what the state machine answered to the commands, in their order.
	Results []any
	// Sent is when the entry left the queue for the log. Committed and Applied are when the state machine began
	// and finished the batch that held it. All three are of this node's wall clock, and are for traces only.
	Sent, Committed, Applied tidemark.Time
}

// Result returns the result of a command that was proposed alone, or nil if it has none.
func (p *Proposal) Result() any {
	if len(p.Results) == 0 {
		return nil
	}
	return p.Results[0]
}

// SnapshotReader streams a consistent copy of a state machine as of Applied. The stream has its own
// checksums. Close releases the copy.
type SnapshotReader interface {
	io.ReadCloser
	Applied() Applied
	// Size returns the exact number of bytes in the whole stream.
	Size() int64
}

// SnapshotWriter receives the stream of a SnapshotReader and builds a new state from it. It does
// not touch the current state.
type SnapshotWriter interface {
	io.Writer
	// Finish verifies and syncs everything written. An error means that the stream was damaged or
	// incomplete; the caller must then call Abort.
	Finish() (Applied, error)
	// Abort removes everything written. It has no effect after a successful install.
	Abort() error
}

// Proposer has the cluster commit and apply commands. All methods are safe for concurrent use.
type Proposer interface {
	// Propose commits and applies one command. Its error wraps tidemark.ErrNotLeader,
	// ErrOverloaded or ErrStopping (not applied), or ErrOutcomeUnknown.
	Propose(ctx context.Context, command []byte) (Proposal, error)
	// NewPipeline returns a pipeline for proposals that must not overtake each other. It
	// needs no closing.
	NewPipeline() Pipeline
}

// Pipeline proposes the commands of one caller in order. After a command that is not applied,
// no later one is, so a caller that retries what failed keeps its order.
type Pipeline interface {
	// ProposeAsync queues a group of commands and does not wait. One log entry holds the whole
	// group, so its commands are applied in their order, or none of them is. A group of several
	// commands has at most MaxGroupCommands and MaxGroupBytes. The commands must not be changed
	// until the group is Done. A group that is refused at once is Done when ProposeAsync returns.
	ProposeAsync(group ...[]byte) Pending
}

// Pending is a group of commands that is under way.
type Pending interface {
	// Done is closed when the outcome is known.
	Done() <-chan struct{}
	// Wait returns the outcome. Its errors are those of Proposer.Propose. If ctx ends first,
	// the error wraps tidemark.ErrOutcomeUnknown and the error of ctx.
	Wait(ctx context.Context) (Proposal, error)
}
