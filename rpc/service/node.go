package service

import (
	"context"
	"io"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/raftlog"
	"tidemark/internal/raftlog/cluster"
)

// Node is the Raft node behind the door. All methods are safe for concurrent use.
type Node interface {
	raftlog.Proposer
	Leadership
	Follower
	Clock
	Operator
	// Ready returns nil if the node can serve, or says why it cannot.
	Ready() error
}

// Leadership says who leads.
type Leadership interface {
	// Leader returns the leader that this node knows of, if any.
	Leader() (cluster.Leader, bool)
	IsLeader() bool
	// LeaderChanged returns a channel that is closed at the next change of Leader or IsLeader.
	LeaderChanged() <-chan struct{}
}

// Follower says how far this node has followed the log.
type Follower interface {
	// ReadIndex returns an index that covers every write acknowledged before the call.
	ReadIndex(ctx context.Context) (uint64, error)
	// WaitApplied returns when this node has applied index, or the error of ctx.
	WaitApplied(ctx context.Context, index uint64) error
	// Staleness returns how old this node's data may be.
	Staleness() time.Duration
}

// seekerOf returns the node as a raftlog.CommitSeeker. A node that waits for disk space is none.
func seekerOf(node Follower) raftlog.CommitSeeker {
	if seeker, ok := node.(raftlog.CommitSeeker); ok {
		return seeker
	}
	return noSeeker{}
}

// noSeeker leaves it to the log to tell of commits.
type noSeeker struct{}

func (noSeeker) SeekCommit(uint64)           {}
func (noSeeker) FollowCommits() (end func()) { return func() {} }

// Clock is the cluster clock.
type Clock interface {
	Now() time.Time
	// AgreedTime returns the same time for whatever deletes by age. An error says why nothing
	// may be deleted by age now.
	AgreedTime() (time.Time, error)
}

// Operator does what operators ask for. All but Status, SetDrained, OpenIncrement and TakeSnapshot run
// on the leader, and return tidemark.ErrNotLeader elsewhere.
type Operator interface {
	Status(ctx context.Context) cluster.Status
	AddMember(ctx context.Context, id, raftAddress string) error
	RemoveMember(ctx context.Context, id string) error
	PromoteMember(ctx context.Context, id string) error
	// TransferLeadership hands over to the voter with the id, or to the best one if the id is
	// empty, and returns who leads afterwards.
	TransferLeadership(ctx context.Context, id string) (string, error)
	// SetDrained has the members show this node as drained, and prefer other nodes as the next leader.
	SetDrained(bool)
	// ResetClock sets the cluster clock to the median of the voters' wall clocks, and returns
	// how far that moved it.
	ResetClock(ctx context.Context) (time.Duration, error)
	// OpenIncrement streams the log entries after a position, at which an earlier backup ends,
	// up to what this node has applied. Its error wraps tidemark.ErrInvalid, ErrLogTrimmed,
	// ErrNotCaughtUp or ErrUpgradeIncomplete.
	OpenIncrement(ctx context.Context, after tidemark.Position) (io.ReadCloser, error)
	// TakeSnapshot makes this node's state durable and shortens its log.
	TakeSnapshot(ctx context.Context) (index, term uint64, err error)
}

// Remote acknowledges on the leader, for reads on other nodes that carry an acknowledgement.
type Remote interface {
	// Ack does on the leader what Service.Ack does. Its errors say the same about the outcome.
	Ack(ctx context.Context, leader cluster.Leader, ack Ack) (Acked, error)
}

// Housekeeper learns from the leader's door what its next round has to look at.
type Housekeeper interface {
	// ErasureStarted says that a job to erase a user was started.
	ErasureStarted()
	// RevisionsImported says that there may be new revision entries with old times.
	RevisionsImported()
	// TimersLagFor reports whether an append would add to timers that have fallen behind.
	TimersLagFor(*fsm.Append) bool
}

// Meter counts what the service does. Its methods must not block.
type Meter interface {
	// Appended counts an append that was applied, and took so long since it was proposed.
	Appended(duplicate bool, took time.Duration)
	// Refused counts a refusal because a limit on what is in flight was reached.
	Refused(limit string)
	// BackupStalled counts a backup that was ended because it made no progress.
	BackupStalled()
}

// noMeter and noHousekeeper stand for what Options leaves out.
type (
	noMeter       struct{}
	noHousekeeper struct{}
)

func (noMeter) Appended(bool, time.Duration)        {}
func (noMeter) Refused(string)                      {}
func (noMeter) BackupStalled()                      {}
func (noHousekeeper) ErasureStarted()               {}
func (noHousekeeper) RevisionsImported()            {}
func (noHousekeeper) TimersLagFor(*fsm.Append) bool { return false }
