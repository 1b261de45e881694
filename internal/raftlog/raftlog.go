// Package raftlog defines what the Raft node and the state machine exchange: committed entries, the
// applied state, the outcome of a proposal, and streams of a whole state. The package imports only
// the root package.
package raftlog

import (
	"context"

	"tidemark"
)

const (
	// MaxEntryBytes bounds one log entry, and thereby what can be atomic. An entry is fsynced and sent as a whole, and
	// the entries after it wait for it.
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

// Proposer has the cluster commit and apply commands. All methods are safe for concurrent use.
type Proposer interface {
	// Propose commits and applies one command. Its error wraps tidemark.ErrNotLeader,
	// ErrNoLeader, ErrOverloaded or ErrStopping (not applied), or ErrOutcomeUnknown.
	Propose(ctx context.Context, command []byte) (Proposal, error)
	// NewPipeline returns a pipeline for proposals that must not overtake each other. It
	// needs no closing.
	NewPipeline() Pipeline
}

// CommitSeeker is a node that, as a follower, can learn of commits sooner than the log tells it. Its methods change
// only how long calls wait. They do not block, and are safe for concurrent use.
type CommitSeeker interface {
	// SeekCommit says that a caller is about to wait for an index that it has seen on another node.
	SeekCommit(index uint64)
	// FollowCommits says that a stream waits for new entries, until end is called once.
	FollowCommits() (end func())
}

// Pipeline proposes the commands of one caller in order. After a command that is not applied,
// no later one is, so a caller that retries what failed keeps its order.
type Pipeline interface {
	// ProposeAsync queues a group of commands. It waits only while the earlier groups of the pipeline
	// have more work left than two of the largest fan-outs. The commands are applied in their order, or none
	// of them is; only after ErrOutcomeUnknown may the first ones alone be applied. A group of several
	// commands has at most MaxGroupCommands and MaxGroupBytes.
	// The commands must not be changed until the group is Done. A group that is refused at once is Done
	// when ProposeAsync returns, unless a heavy command of the pipeline waits outside the queue.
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
