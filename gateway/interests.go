package gateway

import (
	"sync"

	pb "tidemark/rpc/tidemarkv1"
)

// interests counts the reasons for which a gateway wants to hear of timelines, and keeps what the leader does not know
// yet. Its methods are safe for concurrent use, and take no other lock.
type interests struct {
	// changed is called when there is something to take.
	changed func()

	mu     sync.Mutex
	counts map[string]int
	// untold is nil while no leader listens. However fast devices change their minds, it has a timeline once.
	untold map[string]struct{}
}

func newInterests(changed func()) *interests {
	return &interests{changed: changed, counts: map[string]int{}}
}

// add adds 1 or -1 to the count of a timeline.
func (n *interests) add(timeline string, delta int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	before := n.counts[timeline]
	if n.counts[timeline] = before + delta; before+delta == 0 {
		delete(n.counts, timeline)
	}
	switch _, undone := n.untold[timeline]; {
	case n.untold == nil || before != 0 && before+delta != 0:
	case undone:
		delete(n.untold, timeline)
	default:
		n.untold[timeline] = struct{}{}
		n.changed()
	}
}

func (n *interests) count(timeline string) int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.counts[timeline]
}

// timelines returns the number of those that have a reason.
func (n *interests) timelines() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return len(n.counts)
}

// restart makes all interests untold if a new leader listens, and otherwise stops keeping changes.
func (n *interests) restart(listens bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.untold = nil; !listens {
		return
	}
	n.untold = map[string]struct{}{}
	for timeline := range n.counts {
		n.untold[timeline] = struct{}{}
	}
}

// take returns up to limit changes.
func (n *interests) take(limit int) (changes []*pb.WatchChange) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for timeline := range n.untold {
		if len(changes) == limit {
			n.changed()
			break
		}
		changes = append(changes, &pb.WatchChange{Timeline: timeline, Ended: n.counts[timeline] == 0})
		delete(n.untold, timeline)
	}
	return changes
}
