package hooks

import (
	"context"
	"time"

	"tidemark/client"
	"tidemark/internal/api/requests"
	"tidemark/internal/overload"
)

const (
	// leastCalls and concurrentCalls bound the calls that StreamUndelivered has in flight.
	leastCalls, concurrentCalls = 2, 64
	// standingQueue is by how much a hook that is behind may slow down its quickest read, and so the calls of others.
	standingQueue = 3 * time.Millisecond
)

// pace keeps no more reads in flight than the nodes can do at once. A node runs what it has admitted in the order of
// arrival, so each further one would delay the messages of users.
type pace struct{ congestion overload.Congestion }

func newPace() *pace {
	return &pace{overload.Congestion{
		Pool:  overload.NewPool(concurrentCalls, overload.Caps{}),
		Least: leastCalls, Most: concurrentCalls, Standing: standingQueue,
	}}
}

// do runs work that makes one read after the other.
func (p *pace) do(ctx context.Context, work func() error) error {
	if err := p.congestion.Pool.Await(ctx, overload.Client{}, 1); err != nil {
		return err
	}
	defer p.congestion.Pool.Release(overload.Client{}, 1)
	return work()
}

func (p *pace) observe(attempt client.Attempt) {
	if attempt.Err == nil && requests.ClassByMethod[attempt.Operation] == overload.History {
		p.congestion.Ended(time.Now(), attempt.Duration)
	}
}
