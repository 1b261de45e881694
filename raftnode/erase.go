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
	return n.compactor.erase(ctx, before)
}

// ErasureDue returns about when the oldest entry was applied that the node has failed to erase, or zero.
func (n *Node) ErasureDue() time.Time {
	return n.compactor.erasureDueSince()
}

// erase is Node.EraseLog.
func (c *compactor) erase(ctx context.Context, before uint64) error {
	if err := c.waitApplied(ctx, before); err != nil || before == 0 {
		return err
	}
	upTo := c.retention.erasable(min(before, max(c.logs.LastIndex(), 1)) - 1)
	if first := c.logs.FirstIndex(); first != 0 && first <= upTo {
		if c.machine.DurableIndex() < upTo {
			if err := c.machine.Sync(); err != nil {
				return err
			}
		}
		if err := c.logs.Log().DeleteRange(first, upTo); err != nil {
			return err
		}
	}
	left := c.logs.FirstIndex()
	if logs, ok := c.logs.(scrubber); ok {
		var err error
		if left, err = logs.Scrub(); err != nil {
			return err
		}
	}
	if left != 0 && left < before {
		return ErrErasureHeld
	}
	if due := c.erasureDue.Load(); due != nil && due.before <= before {
		c.erasureDue.CompareAndSwap(due, nil)
	}
	return nil
}

// erasureDueSince is Node.ErasureDue.
func (c *compactor) erasureDueSince() time.Time {
	if due := c.erasureDue.Load(); due != nil {
		return due.since
	}
	return time.Time{}
}

// eraseOldEntries runs until the node stops.
func (c *compactor) eraseOldEntries() {
	if c.cfg.EraseAfter <= 0 {
		return
	}
	// seen has the applied index at each of the last checks. It holds whatever the leader's clock wrote into entries.
	var seen [eraseChecks]uint64
	period := c.cfg.EraseAfter / eraseChecks
	// The first check comes soon: a node that restarts often must get to it.
	for i, wait := 0, min(period, c.cfg.SnapshotInterval); pause.For(c.ctx, wait); i, wait = i+1, period {
		applied := c.machine.Applied().Index
		oldest := time.Now().Add(-c.cfg.EraseAfter)
		old := max(seen[i%eraseChecks], c.lastBefore(oldest, applied))
		if old == applied && applied > 0 && c.proposer.Accepts() {
			c.proposeNoop(period)
		}
		seen[i%eraseChecks] = applied
		due := &dueErasure{before: min(old+1, c.machine.Applied().Index), since: oldest}
		switch err := c.erase(c.ctx, due.before); {
		case err == nil:
			c.erasureDue.Store(nil)
		case c.erasureDue.CompareAndSwap(nil, due) || c.ctx.Err() != nil:
		default:
			c.failures.Warn(c.logger, "erase", "cannot erase old log entries; trying again later", "error", err)
		}
	}
}

// proposeNoop ignores a failure: a new leader proposes one too.
func (c *compactor) proposeNoop(timeout time.Duration) {
	ctx, cancel := context.WithTimeout(c.ctx, timeout)
	defer cancel()
	_, _ = c.proposer.Propose(ctx, c.cfg.Noop)
}

// lastBefore returns the last index, up to applied, that its leader appended before a time, or 0.
func (c *compactor) lastBefore(t time.Time, applied uint64) uint64 {
	first := c.logs.FirstIndex()
	if first == 0 || first > applied {
		return 0
	}
	young := sort.Search(int(applied-first+1), func(i int) bool {
		var entry raft.Log
		err := c.logs.Log().GetLog(first+uint64(i), &entry)
		return !errors.Is(err, raft.ErrLogNotFound) && (err != nil || !entry.AppendedAt.Before(t))
	})
	// Entry 1 is the first configuration, which has no time. It goes together with the entries after it.
	if young == 0 || first+uint64(young) == 2 {
		return 0
	}
	return first + uint64(young) - 1
}
