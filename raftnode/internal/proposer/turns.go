package proposer

import (
	"cmp"
	"container/heap"

	"tidemark"
	"tidemark/internal/raftlog"
)

const (
	// maxWeightAhead is the most work that a heavy group may have to wait for: fifty posts to the largest group.
	maxWeightAhead = 50 * tidemark.MaxRecipients
	// maxHeavyCalls is the number of waiting calls from which only conversations below their part of it get more. Such
	// a call holds one of the 1,024 places that a node has for proposals, and light calls need the others.
	maxHeavyCalls = 512
	// mostHeavyCalls is the number from which none does.
	mostHeavyCalls = 768
)

// turns lets the conversations with heavy work take turns by weight. It is self-clocked fair queueing (Golestani,
// 1994): a group is due when its conversation has had as much work as the group and those before it weigh. A small
// post therefore passes the backlog of another conversation, and each conversation keeps its own order.
type turns struct {
	waiting byDue
	lanes   map[tidemark.TimelineID]lane
	// served is the due value of the last group that left. weight and calls are those of all lanes.
	served, weight, calls int
}

// lane is what waits in one conversation. due is that of its last group.
type lane struct{ due, weight, groups, calls int }

// jobsLane is no timeline's name. It has the leader's commands without a single conversation, such as the end of mutes,
// so that callers' batches across conversations neither delay them nor get them refused.
const jobsLane = "\x00jobs"

func laneOf(load *raftlog.Load) tidemark.TimelineID {
	if load.Timeline == "" && !load.Rehearsed {
		return jobsLane
	}
	return load.Timeline
}

// callsOf returns 0 for a group of a pipeline, which holds its caller back by itself.
func callsOf(p *Pending) int {
	if p.ordered {
		return 0
	}
	return 1
}

// admit returns an error if a heavy group would wait too long.
func (t *turns) admit(p *Pending) error {
	l := t.lanes[p.conversation]
	ahead := min(t.weight, len(t.lanes)*(l.weight+p.weight))
	crowds := t.calls >= mostHeavyCalls || t.calls >= maxHeavyCalls && 2*l.calls*len(t.lanes) >= maxHeavyCalls
	if ahead > maxWeightAhead || crowds && !p.ordered {
		return raftlog.ErrTooMuchWork // without numbers, which would tell the size of a conversation
	}
	return nil
}

// add queues a group. It stays behind after, which may be nil. A light group waits here only for that reason.
func (t *turns) add(p, after *Pending) {
	if p.heavy {
		if t.lanes == nil {
			t.lanes = map[tidemark.TimelineID]lane{}
		}
		l := t.lanes[p.conversation]
		p.due = max(l.due, t.served) + p.weight
		t.lanes[p.conversation] = lane{p.due, l.weight + p.weight, l.groups + 1, l.calls + callsOf(p)}
		t.calls += callsOf(p)
		t.weight += p.weight
	}
	if t.has(after) {
		p.due = max(p.due, after.due)
	}
	heap.Push(&t.waiting, p)
}

func (t *turns) has(p *Pending) bool {
	return p != nil && p.place < len(t.waiting) && t.waiting[p.place] == p
}

// next returns the group whose turn it is, or nil.
func (t *turns) next() *Pending {
	if len(t.waiting) == 0 {
		return nil
	}
	return t.waiting[0]
}

// serve removes a group that has had its turn.
func (t *turns) serve(p *Pending) {
	t.served = max(t.served, p.due)
	t.remove(p)
}

func (t *turns) remove(p *Pending) {
	heap.Remove(&t.waiting, p.place)
	if !p.heavy {
		return
	}
	t.weight -= p.weight
	t.calls -= callsOf(p)
	if l := t.lanes[p.conversation]; l.groups > 1 {
		t.lanes[p.conversation] = lane{l.due, l.weight - p.weight, l.groups - 1, l.calls - callsOf(p)}
	} else {
		delete(t.lanes, p.conversation)
	}
}

// byDue implements heap.Interface.
type byDue []*Pending

func (h byDue) Len() int { return len(h) }

func (h byDue) Less(i, j int) bool {
	return cmp.Or(cmp.Compare(h[i].due, h[j].due), cmp.Compare(h[i].arrival, h[j].arrival)) < 0
}

func (h byDue) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].place = i
	h[j].place = j
}

func (h *byDue) Push(x any) {
	p := x.(*Pending)
	p.place = len(*h)
	*h = append(*h, p)
}

func (h *byDue) Pop() any {
	last := len(*h) - 1
	p := (*h)[last]
	(*h)[last] = nil
	*h = (*h)[:last]
	return p
}
