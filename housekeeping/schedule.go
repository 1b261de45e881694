package housekeeping

import (
	"container/heap"

	"tidemark"
)

// schedule says when to look at each timeline again. It is in the leader's memory: a new leader, and one whose
// policies have changed, looks at all timelines once.
type schedule struct {
	// now are the timelines that have not been looked at since they were written to or became due, each with the
	// time of that.
	now map[uint64]tidemark.Time
	// at has the first time of each timeline in later. Its other times there no longer count.
	at    map[uint64]tidemark.Time
	later dueHeap
}

func newSchedule() *schedule {
	return &schedule{now: make(map[uint64]tidemark.Time), at: make(map[uint64]tidemark.Time)}
}

// add has a timeline looked at by a time. It keeps an earlier one: a look that finds nothing does no harm.
func (s *schedule) add(number uint64, due tidemark.Time) {
	if at, found := s.at[number]; !found || due < at {
		s.at[number] = due
		heap.Push(&s.later, dueTimeline{due, number})
	}
}

// addNow has a timeline looked at in the next round. It keeps the earlier time.
func (s *schedule) addNow(number uint64, since tidemark.Time) {
	if before, found := s.now[number]; !found || since < before {
		s.now[number] = since
	}
}

// advance moves what is due before a time to now.
func (s *schedule) advance(to tidemark.Time) {
	for len(s.later) > 0 && s.later[0].due < to {
		next := heap.Pop(&s.later).(dueTimeline)
		if at, found := s.at[next.number]; found && at == next.due {
			delete(s.at, next.number)
			s.addNow(next.number, to)
		}
	}
}

type dueTimeline struct {
	due    tidemark.Time
	number uint64
}

// dueHeap implements heap.Interface.
type dueHeap []dueTimeline

func (h dueHeap) Len() int           { return len(h) }
func (h dueHeap) Less(i, j int) bool { return h[i].due < h[j].due }
func (h dueHeap) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *dueHeap) Push(x any)        { *h = append(*h, x.(dueTimeline)) }

func (h *dueHeap) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}
