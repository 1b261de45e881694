package gateway

import (
	"context"
	"slices"
	"sync"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// maxRequests and maxAskedBytes bound the requests of a session that wait for its worker.
	maxRequests   = 32
	maxAskedBytes = 1 << 20
	// maxWaitingAcks is more than a device sends at a time: one for its read marks, and one for what it has stored.
	maxWaitingAcks = 4
)

// request is a frame of a device, with the size in which it came.
type request struct {
	*pb.DeviceFrame
	size int
	// arrived is since Gateway.began.
	arrived time.Duration
}

// requestQueue has the requests of a device that have not begun. It is not safe for concurrent use.
type requestQueue struct {
	waiting []request
	bytes   int
	// appending says that the request which was taken last is an append.
	appending bool
	// message, if not nil, ends when an append is added.
	message     context.Context
	messageCame context.CancelFunc
}

func (q *requestQueue) empty() bool { return len(q.waiting) == 0 }

func (q *requestQueue) add(r request) error {
	if len(q.waiting) >= maxRequests || q.bytes+r.size > maxAskedBytes {
		return tidemark.Invalid("frame", "must wait: %d requests or %d bytes are unanswered",
			maxRequests, maxAskedBytes)
	}
	q.waiting = append(q.waiting, r)
	q.bytes += r.size
	if r.GetAppend() != nil && q.message != nil {
		q.messageCame()
		q.message = nil
	}
	return nil
}

// messageWaits returns a context that ends once an append is in the queue, or is being done.
func (q *requestQueue) messageWaits() context.Context {
	if q.message == nil {
		q.message, q.messageCame = context.WithCancel(context.Background())
	}
	message := q.message
	if q.appending || slices.ContainsFunc(q.waiting, func(r request) bool { return r.GetAppend() != nil }) {
		q.messageCame()
		q.message = nil
	}
	return message
}

// take returns the first request. There must be one.
func (q *requestQueue) take() request {
	first := q.waiting[0]
	q.bytes -= first.size
	q.appending = first.GetAppend() != nil
	if q.waiting = slices.Delete(q.waiting, 0, 1); q.empty() {
		q.waiting = nil // an idle session keeps no memory for it
	}
	return first
}

// waitingAcks are the acknowledgements of a session that have begun, and may wait for company. The worker goes on
// meanwhile. This keeps the answers in the order of the requests.
type waitingAcks struct {
	mu    sync.Mutex
	count int
	// hurry ends the wait of all, and last is closed when the newest is answered. Both are nil while none waits.
	hurry, last chan struct{}
}

// ackTurn is the place of one acknowledgement among them.
type ackTurn struct {
	hurry <-chan struct{}
	// before is nil for the first.
	before <-chan struct{}
	done   chan struct{}
}

// add is called by the worker. answer must follow.
func (w *waitingAcks) add() ackTurn {
	w.mu.Lock()
	full := w.count >= maxWaitingAcks
	w.mu.Unlock()
	if full {
		w.finish()
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.hurry == nil {
		w.hurry = make(chan struct{})
	}
	turn := ackTurn{hurry: w.hurry, before: w.last, done: make(chan struct{})}
	w.last = turn.done
	w.count++
	return turn
}

// answer calls send after the earlier acknowledgements were answered.
func (w *waitingAcks) answer(turn ackTurn, send func()) {
	if turn.before != nil {
		<-turn.before
	}
	send()
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.count--; w.count == 0 {
		w.hurry = nil
		w.last = nil
	}
	close(turn.done)
}

// finish is called by the worker. It ends the wait of all, and returns when they are answered.
func (w *waitingAcks) finish() {
	w.mu.Lock()
	last := w.last
	if w.hurry != nil {
		close(w.hurry)
		w.hurry = nil
	}
	w.mu.Unlock()
	if last != nil {
		<-last
	}
}
