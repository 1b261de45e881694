package raftnode

import (
	"context"
	"sync/atomic"

	"tidemark/internal/planted"
)

// Planted bugs of the log, snapshots and forming a cluster: faults that test builds contain on
// purpose. See package internal/planted.

// plantedHold returns the first log entry to keep for the receiver of a snapshot: index. The planted
// bug HoldOneShort keeps one entry less, the one whose term the sender needs. The check
// "snapshots-for-ever" finds it.
func plantedHold(index uint64) uint64 {
	if planted.Is(planted.HoldOneShort) {
		return index + 1
	}
	return index
}

// plantedForgetsSnapshot reports whether a follower compares a request with its log alone. The planted bug
// RepeatRefused does, and refuses a repeated request after a snapshot. The check "snapshots-for-ever" finds it.
func plantedForgetsSnapshot() bool { return planted.Is(planted.RepeatRefused) }

// plantedIncrementStart returns the first entry of an incremental backup: next. The planted bug
// IncrementOneShort leaves that entry out. The check "lost-append" finds it in a restored cluster.
func plantedIncrementStart(next, to uint64) uint64 {
	if planted.Is(planted.IncrementOneShort) && next < to {
		return next + 1
	}
	return next
}

// plantedForgetsRemoval reports whether a node applies a removal without recording its index. The planted bug
// CrashForgetsRemoval does, and shows the removed text again after a crash.
func plantedForgetsRemoval() bool { return planted.Is(planted.CrashForgetsRemoval) }

// plantedFormsAlone reports whether a node without data forms a cluster without asking the other
// first members. The planted bug FormsAlone does. The check "identity" finds it.
func plantedFormsAlone() bool { return planted.Is(planted.FormsAlone) }

// plantedTrustRaft gives a node the planted bugs that take Raft's applied index for the store's. Only a backlog
// separates the two.
func (n *Node) plantedTrustRaft() {
	if planted.Is(planted.ReadTrustsRaft) || planted.Is(planted.CutBeyondStore) {
		n.machine = &plantedMachine{StateMachine: n.machine, node: n}
		n.cfg.Machine = n.machine
	}
}

type plantedMachine struct {
	StateMachine
	node *Node
	// synced is Raft's applied index at the last Sync.
	synced atomic.Uint64
}

// WaitApplied does not wait for an entry that Raft has passed on, with ReadTrustsRaft. The check "stale-read" finds it.
func (m *plantedMachine) WaitApplied(ctx context.Context, index uint64) error {
	if planted.Is(planted.ReadTrustsRaft) && m.node.raft.AppliedIndex() >= index {
		return nil
	}
	return m.StateMachine.WaitApplied(ctx, index)
}

// Sync cuts the log as a snapshot of Raft's own would, with CutBeyondStore. The node cannot apply its backlog then, and
// the check "starts" finds that it does not start again.
func (m *plantedMachine) Sync() error {
	if err := m.StateMachine.Sync(); err != nil || !planted.Is(planted.CutBeyondStore) {
		return err
	}
	passedOn := m.node.raft.AppliedIndex()
	m.synced.Store(passedOn)
	return m.node.logs.Log().DeleteRange(1, passedOn-min(passedOn, trailingEntries))
}

// DurableIndex makes the log store allow that cut.
func (m *plantedMachine) DurableIndex() uint64 {
	return max(m.StateMachine.DurableIndex(), m.synced.Load())
}
