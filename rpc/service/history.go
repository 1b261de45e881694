package service

import (
	"context"
	"fmt"

	"tidemark"
)

// This file keeps histories apart: what a client has seen of another cluster, or of this one
// before it was recovered, says nothing about this one. See docs/build/after-a-restore.md.

// refuseHistory refuses a read that is bound to another history than that of this node's state.
// In a later epoch of the same cluster, others are ahead of this node. A node that does not know
// the cluster's name yet refuses nothing.
func (g *readGate) refuseHistory(c *Consistency) error {
	present := g.store.Applied().History
	for _, given := range [...]tidemark.History{c.Position.History, c.listed} {
		switch {
		case given.IsZero() || present.IsZero() || given == present:
		case given.Cluster == present.Cluster && given.Epoch > present.Epoch:
			return fmt.Errorf("%w: the cluster is in epoch %d, and this node in %d", tidemark.ErrNotCaughtUp,
				given.Epoch, present.Epoch)
		default:
			return &tidemark.HistoryError{Given: given, Present: present}
		}
	}
	return nil
}

// refuseOtherHistory refuses a call that is bound to another history (Call.IfHistoryOf).
func (g *readGate) refuseOtherHistory(ctx context.Context, bound tidemark.Position) error {
	if bound == (tidemark.Position{}) || g.store == nil {
		return nil
	}
	if g.store.Applied().History.IsZero() {
		if _, err := g.await(ctx, &Consistency{}); err != nil { // what this node has not applied may name the cluster
			return err
		}
	}
	if present := g.store.Applied().History; present != bound.History {
		return &tidemark.HistoryError{Given: bound.History, Present: present}
	}
	return nil
}

// refuseBeyond refuses a position that is not known to be of this node's history, and is after
// everything that the cluster has: nobody here can have seen it, and no node would ever reach it.
func (g *readGate) refuseBeyond(ctx context.Context, position tidemark.Position) error {
	applied := g.store.Applied()
	if position.Index <= applied.Index || !position.History.IsZero() && position.History == applied.History {
		return nil
	}
	if g.isBeyond(ctx, position.Index) {
		return &tidemark.HistoryError{Given: position.History, Present: applied.History}
	}
	return nil
}

// refuseChangesBeyond is refuseBeyond for a position in the change feed, for which a stream would
// wait for ever.
func (g *readGate) refuseChangesBeyond(ctx context.Context, from tidemark.ChangePosition) error {
	applied := g.store.Applied()
	if from.Index > applied.Index+1 && g.isBeyond(ctx, from.Index-1) {
		return &tidemark.HistoryError{Present: applied.History}
	}
	return nil
}

// isBeyond reports whether the cluster has nothing with the index yet. Without a leader, only
// time can tell.
func (g *readGate) isBeyond(ctx context.Context, index uint64) bool {
	end, err := g.node.ReadIndex(ctx)
	return err == nil && index > end
}
