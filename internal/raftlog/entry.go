package raftlog

import (
	"io"
	"time"

	"tidemark"
)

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
	// ArchiveGrace is how long the leader keeps objects of the archive that the cluster no longer needs; 0 if that is
	// not known. It is here so that the header of a backup has it.
	ArchiveGrace time.Duration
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
