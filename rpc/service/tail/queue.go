package tail

import (
	"sync/atomic"

	"tidemark"
	"tidemark/internal/query"
)

// subscription is what one stream knows of one timeline that it follows. There may be 100,000 of
// them on a stream, nearly all of which are idle: it must stay small.
type subscription struct {
	stream *tailStream
	topic  *topic
	tag    uint64
	reader tidemark.ReaderID
	// position is the SeqID that was sent last. It belongs to the sender.
	position tidemark.SeqID
	// newest is the last entry of the timeline when the subscription was last live. It belongs to the sender.
	newest query.Point
	// topicIndex is the subscription's index in its topic, guarded by Tails.topicsMu.
	topicIndex int32
	priority   Priority
	// fromNewest says that position is to be taken from the head first.
	fromNewest bool
	notifyOnly bool
	// begun says that the timeline has what the client has; until then, known are digests of that.
	// Both belong to the sender.
	begun bool
	known []query.Point
	// live says that the client was told that it has caught up. It belongs to the sender.
	live bool
	// deleted says that the client was told of the timeline's deletion. It belongs to the sender.
	deleted bool
	// parked says that it is in the queue of the stream's parking. It belongs to the sender.
	parked bool
	// queued says that it is in the ready queue, and ended that the client has unsubscribed. Both
	// are guarded by tailStream.mu.
	queued, ended bool
	// catchUp is guarded by tailStream.mu, too.
	catchUp catchUpState
	// retrying says that a timer will queue it.
	retrying atomic.Bool
	// due is its news in the present round, and waiting that for the next one. inbox says that its timeline has got
	// references. tailStream.mu guards them.
	due, waiting []news
	inbox        bool
}

// catchUpState is about a subscription whose client has more than this node.
type catchUpState uint8

const (
	// notCompared is the state of any other subscription, or of one that was not looked at yet.
	notCompared catchUpState = iota
	// catchingUp waits until the node has caught up with the cluster; caughtUp no longer does.
	catchingUp
	caughtUp
)

// Priority says how many turns a subscription gets when others of the stream have something to send.
type Priority uint8

// The priorities. The zero value is the usual one.
const (
	NormalPriority Priority = iota
	HighPriority
	LowPriority
	priorities
)

// order is the order in which priorities are served, and turns how many of a round each gets, if all
// have something to send.
var (
	order = [priorities]Priority{HighPriority, NormalPriority, LowPriority}
	turns = [priorities]int{HighPriority: 16, NormalPriority: 4, LowPriority: 1}
)

// readyQueue holds the subscriptions of a stream that may have something to send, each at most once.
// Those of one priority take turns; the priorities share rounds.
type readyQueue struct {
	queues [priorities]fifo
	left   [priorities]int
}

func (q *readyQueue) push(s *subscription) { q.queues[s.priority].push(s) }

func (q *readyQueue) len() (n int) {
	for p := range q.queues {
		n += q.queues[p].len()
	}
	return n
}

// pop returns the next one, or nil.
func (q *readyQueue) pop() *subscription {
	for range 2 {
		for _, p := range order {
			if q.left[p] > 0 && q.queues[p].len() > 0 {
				q.left[p]--
				return q.queues[p].pop()
			}
		}
		// The round is over: priorities with turns left have nothing to send.
		q.left = turns
	}
	return nil
}

// fifo is a queue in a ring, which grows as needed.
type fifo struct {
	ring  []*subscription
	first int
	count int
}

func (f *fifo) len() int { return f.count }

func (f *fifo) push(s *subscription) {
	if f.count == len(f.ring) {
		grown := make([]*subscription, max(16, 2*len(f.ring)))
		n := copy(grown, f.ring[f.first:])
		copy(grown[n:], f.ring[:f.first])
		f.ring, f.first = grown, 0
	}
	f.ring[(f.first+f.count)%len(f.ring)] = s
	f.count++
}

func (f *fifo) pop() *subscription {
	s := f.ring[f.first]
	f.ring[f.first] = nil
	f.first = (f.first + 1) % len(f.ring)
	f.count--
	return s
}
