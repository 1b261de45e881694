package growth

import (
	"context"
	"errors"
	"fmt"
	"iter"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/testbed/localcluster"
)

// tailed is the i-th timeline that a tail follows.
func (g *growing) tailed(i int) tidemark.TimelineID {
	return tidemark.TimelineID(fmt.Sprintf("%s/tailed/%d", g.Prefix, i))
}

// missingTailed yields the first n timelines for tails, without those that exist.
func (g *growing) missingTailed(n int) iter.Seq[tidemark.TimelineID] {
	return func(yield func(tidemark.TimelineID) bool) {
		for ; g.followed < n; g.followed++ {
			if !yield(g.tailed(g.followed)) {
				return
			}
		}
	}
}

// openTails subscribes to as many timelines as the size says, at the node. Nothing is appended to
// them. The subscriptions end with closeAll.
func (g *growing) openTails(ctx context.Context, node *localcluster.Node, s size) (closeAll func(), err error) {
	if s.tails == 0 {
		return func() {}, nil
	}
	if err := g.add(ctx, g.missingTailed(s.tails), s.payload); err != nil {
		return nil, err
	}
	c, err := client.New([]string{node.Listen}, client.WithoutDiscovery())
	if err != nil {
		return nil, err
	}
	tail, err := c.Tail()
	if err == nil {
		err = g.follow(ctx, tail, s.tails)
	}
	if err != nil {
		return nil, errors.Join(err, c.Close())
	}
	ctx, cancel := context.WithCancel(ctx)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for err := error(nil); err == nil; _, err = tail.Next(ctx) {
		}
	}()
	return func() {
		cancel()
		<-ended
		tail.Close()
		c.Close()
	}, nil
}

// follow subscribes to the first n timelines for tails, and waits until all have caught up.
func (g *growing) follow(ctx context.Context, tail *client.Tail, n int) error {
	g.Say("opening %d subscriptions", n)
	followed := make(chan error, 1)
	go func() {
		for i := range n {
			if _, err := tail.Follow(g.tailed(i), client.FromNow()); err != nil {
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
