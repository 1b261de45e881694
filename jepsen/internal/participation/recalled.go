package participation

import (
	"slices"

	"tidemark/jepsen/history"
)

// Recalled returns the ids of the messages and edits whose texts an acknowledged recall has removed, in order.
func (r *Record) Recalled() (ids []string) {
	type place struct {
		room string
		seq  uint64
	}
	recalled := map[place]bool{}
	for _, w := range r.Writes {
		if log := r.Rooms[w.Room].IDs; w.Kind == Recall && w.Outcome == history.OK && w.Target <= uint64(len(log)) {
			recalled[place{w.Room, w.Target}] = true
			ids = append(ids, log[w.Target-1])
		}
	}
	for _, w := range r.Writes {
		if w.Kind == Edit && recalled[place{w.Room, w.Target}] {
			ids = append(ids, w.ID)
		}
	}
	slices.Sort(ids)
	return ids
}
