package growth

import (
	"context"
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
	if err := measure.FollowAll(ctx, tail, g.tails, tailed); err != nil {
		return err
	}
	go func() {
		for err := error(nil); err == nil; _, err = tail.Next(ctx) {
		}
	}()
	return nil
}
