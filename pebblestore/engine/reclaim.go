package engine

import (
	"bytes"
	"context"
	"sync"
)

// The space of deleted keys comes back when compactions merge the tables that have them with the
// tables that delete them. That needs several fresh tables, which a node with a full disk does not
// write any more. Such a node calls Reclaim.

// maxReclaimed is how many ranges are remembered. The space of more comes back by itself, later.
const maxReclaimed = 128

// reclaimer remembers the ranges of Batch.Free since the last Reclaim.
type reclaimer struct {
	mu     sync.Mutex
	ranges []Range
	// interrupt ends the Reclaim that runs.
	interrupt context.CancelFunc
}

// add remembers ranges. It joins those that continue each other.
func (r *reclaimer) add(ranges []Range) {
	if len(ranges) == 0 {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, next := range ranges {
		if n := len(r.ranges); n > 0 && bytes.Equal(r.ranges[n-1].End, next.Start) {
			r.ranges[n-1].End = next.End
		} else if n < maxReclaimed {
			r.ranges = append(r.ranges, next)
		}
	}
}

// take returns the ranges, and makes forget call interrupt.
func (r *reclaimer) take(interrupt context.CancelFunc) []Range {
	r.mu.Lock()
	defer r.mu.Unlock()
	ranges := r.ranges
	r.ranges, r.interrupt = nil, interrupt
	return ranges
}

// forget drops the ranges and ends a Reclaim that runs. Install and Close call it before they wait for
// readers, because Reclaim counts as one while it merges tables.
func (r *reclaimer) forget() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.ranges = nil
	if r.interrupt != nil {
		r.interrupt()
	}
}

// Reclaim returns the space of what Batch.Free has deleted since the last call to the file system. It
// needs room for what is left of the tables that it merges: all fresh ones, and those below them that
// have the deleted keys.
func (db *DB) Reclaim(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	ranges := db.reclaimer.take(cancel)
	if len(ranges) == 0 {
		return nil
	}
	g, err := db.acquire()
	if err != nil {
		return err
	}
	defer g.release()
	defer g.events.pace.hurry()() // a node without room refuses writes meanwhile
	g.flushAll(&g.writer)
	for i, r := range ranges {
		if err := g.compact(ctx, r); err != nil {
			db.reclaimer.add(ranges[i:])
			return err
		}
	}
	return nil
}
