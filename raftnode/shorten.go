package raftnode

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/internal/failstop/pause"
	"tidemark/raftnode/internal/proposer"
)

// The log can only be cut as far as the state is durable, and a snapshot makes it so. But each snapshot leaves the
// store a table that spans all keys, and sixteen of them start a merge of hundreds of megabytes, however small they
// are. So the node takes a snapshot only when entries are to go that are not durable, and cuts the log in between
// without one. Neither waits for a new entry, and Raft takes no part in either.

const (
	// trailingEntries is how many entries stay whatever their age, until they are erased.
	trailingEntries = 64
	// worthBytes is the least Config.SnapshotBytes. Fewer would hardly ever free a segment.
	worthBytes = 16 << 20
	// A Config.TrailingTime below shortTrailing asks for a short log, which is then cut whatever that frees.
	shortTrailing = time.Minute
)

// compactor cuts the front of the log: as far as retention allows, and from Config.EraseAfter on (erase.go).
type compactor struct {
	*environment
	proposer  *proposer.Proposer
	logs      Logs
	retention *retention

	// erasureDue has the entries that should have been erased; nil if there are none.
	erasureDue atomic.Pointer[dueErasure]
}

// shortenLog runs until the node stops.
func (c *compactor) shortenLog() {
	worth := min(max(worthBytes, c.cfg.SnapshotBytes), c.cfg.TrailingBytes)
	if c.cfg.TrailingTime < shortTrailing {
		worth = 0
	}
	// atSnapshot is retention.appliedBytes at the last one. An install counts anew, which makes the difference large.
	var atSnapshot uint64
	// A random wait keeps the nodes from flushing at the same moment.
	for pause.For(c.ctx, c.cfg.SnapshotInterval+rand.N(c.cfg.SnapshotInterval)) {
		c.retention.forgetBefore(c.logs.FirstIndex())
		cut := c.cut
		if c.expired() > c.machine.DurableIndex() && c.retention.appliedBytes()-atSnapshot >= worth {
			atSnapshot, cut = c.retention.appliedBytes(), c.snapshot
		}
		if err := cut(); err != nil && c.ctx.Err() == nil {
			c.failures.Warn(c.logger, "shorten", "cannot shorten the log; trying again later", "error", err)
		}
	}
}

// expired returns the last entry that may go once the state is durable.
func (c *compactor) expired() uint64 { return c.retention.deletable(cuttable(c.logs, c.machine)) }

// cuttable returns the last entry that this node does not need itself once its state is durable.
func cuttable(logs Logs, machine StateMachine) uint64 {
	last := logs.LastIndex()
	return min(machine.Applied().Index, last-min(last, trailingEntries))
}

// cut deletes the expired entries that are durable.
func (c *compactor) cut() error {
	upTo := min(c.expired(), c.machine.DurableIndex())
	if first := c.logs.FirstIndex(); first != 0 && first <= upTo {
		return c.logs.Log().DeleteRange(first, upTo)
	}
	return nil
}

// snapshot makes the applied state durable, and cuts the log.
func (c *compactor) snapshot() error {
	if err := c.machine.Sync(); err != nil {
		return fmt.Errorf("make the state machine durable: %w", err)
	}
	c.metrics.snapshotsTaken.Inc()
	return c.cut()
}

// TakeSnapshot makes the state durable and shortens the log. It returns an index and a term up to
// which the state is durable.
func (n *Node) TakeSnapshot(ctx context.Context) (index, term uint64, err error) {
	if n.stopping.Load() {
		return 0, 0, tidemark.ErrStopping
	}
	a, done := n.machine.Applied(), make(chan error, 1)
	n.tasks.Go(func() { done <- n.compactor.snapshot() })
	select {
	case err = <-done:
	case <-ctx.Done():
		err = context.Cause(ctx)
	}
	if err != nil {
		return 0, 0, fmt.Errorf("take a snapshot: %w", err)
	}
	return a.Index, a.Term, nil
}
