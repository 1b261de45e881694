package growth

import (
	"context"
	"errors"
	"fmt"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/measure"
)

// tailed is the i-th timeline that a tail follows.
func tailed(i int) tidemark.TimelineID { return tidemark.TimelineID(fmt.Sprint("growth/tailed/", i)) }

// openTails subscribes to as many timelines as the size says, at the follower. Nothing is appended to them afterwards.
// The subscriptions end with the turn.
func (g *step) openTails(ctx context.Context) error {
	if g.tails == 0 {
		return nil
	}
	if err := g.add(ctx, measure.RoundRobin(g.tails, 1, tailed)); err != nil {
		return err
	}
	c, err := client.New([]string{g.follower.Listen}, client.WithoutDiscovery())
	if err != nil {
		return err
	}
	g.Defer(c.Close)
	tail, err := c.Tail()
	if err != nil {
		return err
	}
	g.Defer(tail.Close)
	if err := follow(ctx, tail, g.tails); err != nil {
		return err
	}
	go func() {
		for err := error(nil); err == nil; _, err = tail.Next(ctx) {
		}
	}()
	return nil
}

// follow subscribes to the first n timelines for tails, and waits until all have caught up.
func follow(ctx context.Context, tail *client.Tail, n int) error {
	followed := make(chan error, 1)
	go func() {
		for i := range n {
			if _, err := tail.Follow(tailed(i), client.FromNow()); err != nil {
				followed <- err
				return
			}
		}
		followed <- nil
	}()
	// A subscription says so again after the stream was interrupted.
	caughtUp := make(map[*client.Subscription]bool, n)
	for len(caughtUp) < n {
		event, err := tail.Next(ctx)
		if err = errors.Join(err, event.Err); err != nil {
			return err
		}
		if event.CaughtUp {
			caughtUp[event.Subscription] = true
		}
	}
	return <-followed
}
