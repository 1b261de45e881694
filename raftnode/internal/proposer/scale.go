package proposer

import (
	"hash/maphash"
	"sync/atomic"

	"tidemark"
	"tidemark/internal/raftlog"
)

// scale weighs commands, and keeps their weights true while they wait. A command is weighed by the applied state, but
// commands before it in the log may add members or messages to its conversation. The scale therefore counts that growth
// twice for each conversation: when it goes into an entry, and when it is applied.
type scale struct {
	weigh func(command []byte) raftlog.Load
	seed  maphash.Seed
	// Conversations share the counters by a hash, which can only make a command seem heavier. The first has the joins
	// of all, and the writes of commands without a single conversation. The proposer's lock guards taken.
	taken   [counters]growth
	applied [counters]struct{ joins, writes atomic.Int64 }
}

const counters = 1024

// growth is what commands add to a conversation.
type growth struct{ joins, writes int }

// weighed is the load of a command.
type weighed struct {
	raftlog.Load
	counter int
	// seen is what was applied before the command was weighed.
	seen growth
	// writes is what the command has added to the counter.
	writes int
}

func newScale(weigh func([]byte) raftlog.Load) *scale {
	if weigh == nil {
		weigh = func([]byte) raftlog.Load { return raftlog.Load{Weight: 1} }
	}
	return &scale{weigh: weigh, seed: maphash.MakeSeed()}
}

// measure weighs a command. It is safe for concurrent use.
func (s *scale) measure(command []byte) weighed {
	joins := s.applied[0].joins.Load()
	w := weighed{Load: s.weigh(command)}
	w.counter = s.counterOf(w.Timeline)
	applied := &s.applied[w.counter]
	w.seen = growth{int(applied.joins.Load()), int(applied.writes.Load() + s.applied[0].writes.Load())}
	if w.Undoes > 0 || s.applied[0].joins.Load() != joins { // seen may count what the weight lacks
		w.Load = s.weigh(command)
	}
	return w
}

func (s *scale) counterOf(id tidemark.TimelineID) int {
	if id == "" {
		return 0
	}
	return 1 + int(maphash.String(s.seed, string(id))%(counters-1))
}

// now returns the weight of a command that goes into the log next.
func (s *scale) now(w *weighed) int {
	written := s.taken[w.counter].writes + s.taken[0].writes - w.seen.writes
	weight := s.withJoins(w) + w.Undoes*written
	if w.Alone {
		return max(weight, entryWeight+1)
	}
	return weight
}

func (s *scale) withJoins(w *weighed) int {
	return w.After(s.taken[w.counter].joins - w.seen.joins)
}

// take notes that a command has gone into an entry.
func (s *scale) take(w *weighed) {
	w.writes = s.withJoins(w)
	s.taken[w.counter].writes += w.writes
	s.taken[0].joins += w.Joins
	if w.counter != 0 {
		s.taken[w.counter].joins += w.Joins
	}
}

// completed notes that the entry of a command is no longer in flight.
func (s *scale) completed(w *weighed) {
	s.applied[w.counter].writes.Add(int64(w.writes))
	if w.Joins == 0 {
		return
	}
	s.applied[0].joins.Add(int64(w.Joins))
	if w.counter != 0 {
		s.applied[w.counter].joins.Add(int64(w.Joins))
	}
}
