package workload

import (
	"context"
	"fmt"
	"time"

	"tidemark"
	"tidemark/client"
)

const (
	// loadThreads is how many appends of loads are under way at most.
	loadThreads = 48
	// loadTimelines is how many timelines they share.
	loadTimelines = 16
)

// loads append to timelines of their own and record nothing but a count, so that a run
// under load for an hour fits into memory. They run only when asked for by name. What
// they wrote is compared by audits, and not read back.
func loads(ctx context.Context, t *Thread) {
	t.enterAny(isFree)
	next := time.Now()
	for ctx.Err() == nil && !t.Stopped() {
		if rate := t.LoadRate.Load(); rate > 0 {
			// An open loop: what was late does not delay what comes after it.
			next = next.Add(loadThreads * time.Second / time.Duration(rate))
			select {
			case <-time.After(time.Until(next)):
			case <-t.Stop:
				return
			case <-ctx.Done():
				return
			}
		} else {
			next = time.Now()
		}
		t.load(ctx)
	}
}

// load makes one append that is not recorded.
func (t *Thread) load(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, t.Patience)
	defer cancel()
	_, err := t.door.SDK.Append(ctx, client.Draft{
		Timeline: tidemark.TimelineID(fmt.Sprintf("load/%d", t.rand.IntN(loadTimelines))),
		Sender:   t.door.Name, Payload: t.payload(),
	})
	if err == nil {
		t.Tally.Acknowledged.Add(1)
		t.Tally.Loaded.Add(1)
	}
}
