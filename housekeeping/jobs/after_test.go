package jobs

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"tidemark"
)

// Retention would count references that the clean-up is about to mark. A bucket that hangs must not stop it for good.
func TestAFollowerWaitsForItemsButNotForEver(t *testing.T) {
	for _, c := range []struct{ fetch, want time.Duration }{
		{time.Second, time.Minute + time.Second},
		{time.Hour, 2 * time.Minute},
	} {
		synctest.Test(t, func(t *testing.T) {
			w, began, followed := newWorld(100), time.Now(), make(chan time.Duration, 100)
			var fetched atomic.Bool
			var first *Worker
			fetch := func(ctx context.Context) error {
				defer Waiting(ctx)()
				select {
				case <-time.After(c.fetch):
				case <-ctx.Done():
				}
				fetched.Store(true)
				return nil
			}
			first = w.Add(Job{
				Name: "first", Every: time.Minute, MaxWaiting: 1, Pending: always,
				Step: func(ctx context.Context, _ tidemark.Time) (bool, error) {
					return !fetched.Load() && first.Do(ctx, "run", fetch), nil
				},
			})
			w.Add(Job{
				Name: "second", Every: time.Minute, After: first, Pending: always,
				Step: func(context.Context, tidemark.Time) (bool, error) {
					followed <- time.Since(began)
					return false, nil
				},
			})
			w.start(t)
			if got := <-followed; got != c.want {
				t.Errorf("with a fetch of %v, the follower ran after %v, want %v", c.fetch, got, c.want)
			}
		})
	}
}
