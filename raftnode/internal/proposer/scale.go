package proposer

import (
	"hash/maphash"
	"sync/atomic"

	"tidemark"
	"tidemark/internal/raftlog"
)

// scale weighs commands, and keeps their weights true while they wait. A command is weighed by the applied state, but
// commands before it in the log may add members to its conversation. The scale therefore counts the joins of each
// conversation twice: when they go into an entry, and when they are applied.
type scale struct {
	weigh func(command []byte) raftlog.Load
	seed  maphash.Seed
	// Conversations share the counters by a hash, which can only make a command seem heavier. The first is for all.
	// The proposer's lock guards taken.
	taken   [joinCounters]int
	applied [joinCounters]atomic.Int64
}

const joinCounters = 1024

// weighed is the load of a command.
type weighed struct {
	raftlog.Load
	counter int
	// seen is how many joins were applied before the command was weighed.
	seen int
}

func newScale(weigh func([]byte) raftlog.Load) *scale {
	if weigh == nil {
		weigh = func([]byte) raftlog.Load { return raftlog.Load{Weight: 1} }
	}
	return &scale{weigh: weigh, seed: maphash.MakeSeed()}
}

// measure weighs a command. It is safe for concurrent use.
func (s *scale) measure(command []byte) weighed {
	all := s.applied[0].Load()
	w := weighed{Load: s.weigh(command)}
	w.counter = s.counterOf(w.Timeline)
	w.seen = int(s.applied[w.counter].Load())
	if s.applied[0].Load() != all { // seen may count joins that the weight lacks
		w.Load = s.weigh(command)
	}
	return w
}

func (s *scale) counterOf(id tidemark.TimelineID) int {
	if id == "" {
		return 0
	}
	return 1 + int(maphash.String(s.seed, string(id))%(joinCounters-1))
}

// now returns the weight of a command that goes into the log next.
func (s *scale) now(w *weighed) int {
	weight := w.Weight + w.Reach*(s.taken[w.counter]-w.seen)
	if w.Alone {
		return max(weight, entryWeight+1)
	}
	return weight
}

// take notes that a command has gone into an entry.
func (s *scale) take(w *weighed) {
	s.taken[0] += w.Joins
	if w.counter != 0 {
		s.taken[w.counter] += w.Joins
	}
}

// completed notes that the entry of a command is no longer in flight.
func (s *scale) completed(w *weighed) {
	if w.Joins == 0 {
		return
	}
	s.applied[0].Add(int64(w.Joins))
	if w.counter != 0 {
		s.applied[w.counter].Add(int64(w.Joins))
	}
}
