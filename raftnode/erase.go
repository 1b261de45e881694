package raftnode

import (
	"context"
	"errors"
	"sort"
	"time"

	"github.com/hashicorp/raft"

	"tidemark/internal/failstop/pause"
)

// The log has the text of every message that its entries appended, also if a later one has redacted it. The node does
// not know which entries those are, so it erases all from Config.EraseAfter on. It keeps the last applied one, whose
// term Raft needs; an idle leader proposes a no-op to take that place.

// eraseChecks is how often the node looks at its log within Config.EraseAfter.
const eraseChecks = 4

// ErrErasureHeld says that entries cannot be erased yet: a snapshot or a backup that is being read needs them, or
// they were stored together with the last entry of the log.
var ErrErasureHeld = errors.New("log entries are still in use")

// dueErasure says that the entries before an index could not be erased. since is about when the oldest was applied.
type dueErasure struct {
	before uint64
	since  time.Time
}

// scrubber is a Logs whose files keep deleted entries until Scrub; see logstore.Store.Scrub.
type scrubber interface {
	Scrub() (before uint64, err error)
}

// EraseLog removes the entries before an index from all files of the log. It waits until the node has applied that
// index. A member that lacks any of them needs a snapshot afterwards. The error may be ErrErasureHeld.
func (n *Node) EraseLog(ctx context.Context, before uint64) error {
	if err := n.waitApplied(ctx, before); err != nil || before == 0 {
		return err
	}
	upTo := n.retention.erasable(min(before, max(n.logs.LastIndex(), 1)) - 1)
	if first := n.logs.FirstIndex(); first != 0 && first <= upTo {
		if n.machine.DurableIndex() < upTo {
			if err := n.machine.Sync(); err != nil {
				return err
			}
		}
		if err := n.logs.Log().DeleteRange(first, upTo); err != nil {
			return err
		}
	}
	left := n.logs.FirstIndex()
	if logs, ok := n.logs.(scrubber); ok {
		var err error
		if left, err = logs.Scrub(); err != nil {
			return err
		}
	}
	if left != 0 && left < before {
		return ErrErasureHeld
	}
	if due := n.erasureDue.Load(); due != nil && due.before <= before {
		n.erasureDue.CompareAndSwap(due, nil)
	}
	return nil
}

// ErasureDue returns about when the oldest entry was applied that the node has failed to erase, or zero.
func (n *Node) ErasureDue() time.Time {
	if due := n.erasureDue.Load(); due != nil {
		return due.since
	}
	return time.Time{}
}

// eraseOldEntries runs until the node stops.
func (n *Node) eraseOldEntries() {
	if n.cfg.EraseAfter <= 0 {
		return
	}
	// seen has the applied index at each of the last checks. It holds whatever the leader's clock wrote into entries.
	var seen [eraseChecks]uint64
	period := n.cfg.EraseAfter / eraseChecks
	// The first check comes soon: a node that restarts often must get to it.
	for i, wait := 0, min(period, n.cfg.SnapshotInterval); pause.For(n.ctx, wait); i, wait = i+1, period {
		applied := n.machine.Applied().Index
		oldest := time.Now().Add(-n.cfg.EraseAfter)
		old := max(seen[i%eraseChecks], n.lastBefore(oldest, applied))
		if old == applied && applied > 0 && n.IsLeader() {
			n.proposeNoop(period)
		}
		seen[i%eraseChecks] = applied
		due := &dueErasure{before: min(old+1, n.machine.Applied().Index), since: oldest}
		switch err := n.EraseLog(n.ctx, due.before); {
		case err == nil:
			n.erasureDue.Store(nil)
		case n.erasureDue.CompareAndSwap(nil, due) || n.ctx.Err() != nil:
		default:
			n.failures.Warn(n.logger, "erase", "cannot erase old log entries; trying again later", "error", err)
		}
	}
}

// proposeNoop ignores a failure: a new leader proposes one too.
func (n *Node) proposeNoop(timeout time.Duration) {
	ctx, cancel := context.WithTimeout(n.ctx, timeout)
	defer cancel()
	_, _ = n.Propose(ctx, n.cfg.Noop)
}

// lastBefore returns the last index, up to applied, that its leader appended before a time, or 0.
func (n *Node) lastBefore(t time.Time, applied uint64) uint64 {
	first := n.logs.FirstIndex()
	if first == 0 || first > applied {
		return 0
	}
	young := sort.Search(int(applied-first+1), func(i int) bool {
		var entry raft.Log
		err := n.logs.Log().GetLog(first+uint64(i), &entry)
		return !errors.Is(err, raft.ErrLogNotFound) && (err != nil || !entry.AppendedAt.Before(t))
	})
	if young == 0 {
		return 0
	}
	return first + uint64(young) - 1
}
