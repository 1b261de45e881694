package jobs

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"tidemark"
)

// Each item takes a second, and the job's own timer comes once.
func TestItemsBesideAJobRunTogetherAndWakeIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(1)
		var job *Worker
		var left [4]atomic.Int64
		for i := range left {
			left[i].Store(3)
		}
		step := func(ctx context.Context, _ tidemark.Time) (bool, error) {
			time.Sleep(2 * Slice) // a job with a share would rest for MaxRest
			for i := range left {
				if left[i].Load() > 0 {
					job.Go(ctx, i, func(context.Context) (bool, error) {
						time.Sleep(time.Second)
						return left[i].Add(-1) > 0, nil
					})
				}
			}
			if unfinished := job.Unfinished(); unfinished > 2 {
				t.Errorf("%d items are in flight", unfinished)
			}
			return false, nil
		}
		job = w.Add(Job{Name: "a", Unshared: true, Every: time.Hour, MaxWaiting: 2, Pending: always, Step: step})
		w.start(t)
		time.Sleep(time.Hour + 8*time.Second)
		for i := range left {
			if n := left[i].Load(); n != 0 {
				t.Errorf("item %d has %d turns left", i, n)
			}
		}
		if !w.share.paid.IsZero() {
			t.Error("the job has used the share of the others")
		}
	})
}
