package measure

import (
	"cmp"
	"context"

	"tidemark"
	"tidemark/client"
)

// FollowAll subscribes to timelines 0 to n-1 from their ends on, and waits until each has caught up.
func FollowAll(ctx context.Context, tail *client.Tail, n int, timeline func(int) tidemark.TimelineID) error {
	followed := make(chan error, 1)
	go func() {
		for i := range n {
			if _, err := tail.Follow(timeline(i), client.FromNow()); err != nil {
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
		if err = cmp.Or(err, event.Err); err != nil {
			return err
		}
		if event.CaughtUp {
			caughtUp[event.Subscription] = true
		}
	}
	return <-followed
}
