package pebblestore

import (
	"sync/atomic"

	"tidemark"
)

// feedIDs remembers the ids of timelines that the change feed has named lately. Within one feed a number keeps its id
// for good, also through a deletion. It is safe for concurrent use.
type feedIDs [1 << 13]atomic.Pointer[feedID]

type feedID struct {
	feed, number uint64
	id           tidemark.TimelineID
}

func (c *feedIDs) find(v *view, feed, number uint64) (tidemark.TimelineID, error) {
	slot := &c[number%uint64(len(c))]
	if known := slot.Load(); known != nil && known.feed == feed && known.number == number {
		return known.id, nil
	}
	id, err := v.timelineID(number)
	if err == nil {
		slot.Store(&feedID{feed, number, id})
	}
	return id, err
}
