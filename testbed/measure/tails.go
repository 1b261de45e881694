package measure

import (
	"cmp"
	"context"

	"tidemark"
	"tidemark/client"
)

// FollowAll subscribes to timelines 0 to n-1 from their ends on, and waits until each has caught up.
func FollowAll(ctx context.Context, tail *client.Tail, n int, timeline func(int) tidemark.TimelineID) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go func() {
		for i := 0; i < n && ctx.Err() == nil; i++ {
			if _, err := tail.Follow(timeline(i), client.FromNow()); err != nil {
				cancel(err)
			}
		}
	}()
	// A subscription says so again after the stream was interrupted.
	caughtUp := make(map[*client.Subscription]bool, n)
	for len(caughtUp) < n {
		event, err := tail.Next(ctx)
		if err = cmp.Or(err, event.Err); err != nil {
			return cmp.Or(context.Cause(ctx), err)
		}
		if event.CaughtUp {
			caughtUp[event.Subscription] = true
		}
	}
	return nil
}
