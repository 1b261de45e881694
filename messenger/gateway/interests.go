package gateway

import (
	"sync"
	"time"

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
	untold map[string]untold
}

// untold is a change of the interest in one timeline.
type untold struct {
	since time.Time
	// known says that the leader knows of an earlier interest.
	known bool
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
	switch last, waits := n.untold[timeline]; {
	case n.untold == nil || before != 0 && before+delta != 0:
	case waits && !last.known:
		delete(n.untold, timeline)
	default: // an interest that ends and begins again is told too, because the leader answers it with the presence
		n.untold[timeline] = untold{since: time.Now(), known: waits || before != 0}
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

// restart makes all interests untold since a time if a new leader listens, and otherwise stops keeping changes.
func (n *interests) restart(listens bool, since time.Time) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.untold = nil; !listens {
		return
	}
	n.untold = map[string]untold{}
	for timeline := range n.counts {
		n.untold[timeline] = untold{since: since}
	}
}

// take returns up to limit changes. zero is that of the leader's clock.
func (n *interests) take(limit int, zero time.Time) (changes []*pb.WatchChange) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for timeline, last := range n.untold {
		if len(changes) == limit {
			n.changed()
			break
		}
		c := &pb.WatchChange{Timeline: timeline, Ended: n.counts[timeline] == 0}
		if !c.Ended {
			c.SinceMicros = new(last.since.Sub(zero).Microseconds())
		}
		changes = append(changes, c)
		delete(n.untold, timeline)
	}
	return changes
}
