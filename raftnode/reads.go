package raftnode

import (
	"context"
	"time"

	"tidemark/internal/raftlog"
	"tidemark/internal/raftlog/cluster"
	"tidemark/raftnode/internal/reads"
)

// ReadIndex returns an index that covers every write that was acknowledged, and every linearizable
// read that was answered, before the call. A follower asks the leader for it. Calls that arrive
// during a round share the next one. The error wraps tidemark.ErrNoLeader if no leader is known or
// the leader does not answer, and tidemark.ErrStopping if the node stops.
func (n *Node) ReadIndex(ctx context.Context) (uint64, error) { return n.reads.Index(ctx) }

// UnconfirmedIndex is ReadIndex without a round, for a client that has a majority confirm the view. It does not wait.
// The view is nil unless this node is an established leader.
func (n *Node) UnconfirmedIndex() (uint64, *cluster.View) { return n.reads.Unconfirmed() }

// View is this node's part of such a majority.
func (n *Node) View() cluster.View { return n.reads.View() }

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

// Staleness returns how old the data of this node may be, also if it leads. The node has everything that was
// acknowledged, or shown by a linearizable read, longer ago than that. It is Never if the node has not caught up since
// it started.
func (n *Node) Staleness() time.Duration { return n.reads.Staleness() }
