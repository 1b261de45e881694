package raftnode

import (
	"math/rand/v2"
	"time"

	"tidemark/internal/failstop/pause"
)

// The log can only be cut as far as the state is durable, and a snapshot makes it so. But each snapshot leaves the
// store a table that spans all keys, and sixteen of them start a merge of hundreds of megabytes, however small they
// are. So the node takes a snapshot only when entries are to go that are not durable, and cuts the log in between
// without one. Neither waits for a new entry.

const (
	// trailingEntries is how many entries stay whatever their age, until they are erased.
	trailingEntries = 64
	// worthBytes of new entries are worth a snapshot. Fewer would hardly ever free a segment.
	worthBytes = 16 << 20
	// A Config.TrailingTime below shortTrailing asks for a short log, which is then cut whatever that frees.
	shortTrailing = time.Minute
)

// shortenLog runs until the node stops.
func (n *Node) shortenLog() {
	worth := min(worthBytes, n.cfg.TrailingBytes)
	if n.cfg.TrailingTime < shortTrailing {
		worth = 0
	}
	// atSnapshot is retention.appliedBytes at the last one. An install counts anew, which makes the difference large.
	var atSnapshot uint64
	// A random wait keeps the nodes from flushing at the same moment.
	for pause.For(n.ctx, n.cfg.SnapshotInterval+rand.N(n.cfg.SnapshotInterval)) {
		first, last := n.logs.FirstIndex(), n.logs.LastIndex()
		expired := n.retention.deletable(min(n.machine.Applied().Index, last-min(last, trailingEntries)))
		if first == 0 || expired < first {
			continue
		}
		var err error
		switch durable := n.machine.DurableIndex(); {
		case expired > durable && n.retention.appliedBytes()-atSnapshot >= worth:
			atSnapshot = n.retention.appliedBytes()
			err = n.snapshot(n.ctx)
		case durable >= first:
			err = n.logs.Log().DeleteRange(first, min(expired, durable))
		}
		if err != nil && n.ctx.Err() == nil {
			n.failures.Warn(n.logger, "shorten", "cannot shorten the log; trying again later", "error", err)
		}
	}
}
