package raftnode

import (
	"context"
	"time"

	"tidemark/internal/raftlog"
	"tidemark/raftnode/internal/reads"
)

// ReadIndex returns an index that covers every write that was acknowledged, and every linearizable
// read that was answered, before the call. A follower asks the leader for it. Calls that arrive
// during a round share the next one. The error wraps tidemark.ErrNoLeader if no leader is known or
// the leader does not answer, and tidemark.ErrStopping if the node stops.
func (n *Node) ReadIndex(ctx context.Context) (uint64, error) { return n.reads.Index(ctx) }

// awaitReadIndex returns when this node has applied every write that was acknowledged before the call.
func (n *Node) awaitReadIndex(ctx context.Context) error {
	index, err := n.ReadIndex(ctx)
	if err != nil {
		return err
	}
	return n.WaitApplied(ctx, index)
}

// SeekCommit says that a caller is about to wait for an index that it has seen elsewhere. A follower that does not know
// of that commit asks the leader for it, and otherwise would learn of it after CommitTimeout. SeekCommit does not wait.
func (n *Node) SeekCommit(index uint64) {
	if n.raft.CommitIndex() < index && !n.learner.Knows(index, n.raft.CurrentTerm()) {
		n.reads.Refresh()
	}
}

// FollowCommits says that a stream waits for new entries, until end is called once. Meanwhile the leader announces each
// commit to this node at once, unless another entry follows. That costs one small exchange for each commit.
func (n *Node) FollowCommits() (end func()) { return n.watcher.Watch() }

var _ raftlog.CommitSeeker = (*Node)(nil)

// Never is the staleness of a node that has not caught up since it started.
const Never = reads.Never

// Staleness returns how old the data of this node may be. The node has everything that was
// acknowledged, or shown by a linearizable read, longer ago than that. The result is 0 on a leader
// that has applied everything committed, as long as a majority of the voters will not elect another
// leader. It is Never if the node has not caught up since it started.
//
// The result 0 assumes that HeartbeatTimeout is the same on all nodes, and that monotonic clocks run equally fast.
// internal/reads/staleness.go has the proof, with all its assumptions. A linearizable read assumes none of that.
func (n *Node) Staleness() time.Duration { return n.reads.Staleness() }
