package archive_test

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"testing"
	"time"

	"tidemark"
	"tidemark/housekeeping"
	"tidemark/housekeeping/archive"
	"tidemark/housekeeping/archive/bucket"
	"tidemark/testbed/must"
)

// busyNode makes each plan take time, which the store's work does not in a bubble.
type busyNode struct{ *node }

func (busyNode) AgreedTime() (time.Time, error) {
	time.Sleep(2 * time.Millisecond)
	return time.Now(), nil
}

type distantBucket struct {
	bucket.Bucket
	delay time.Duration
}

func (b distantBucket) Put(ctx context.Context, name string, content io.Reader, size int64) error {
	time.Sleep(b.delay)
	return b.Bucket.Put(ctx, name, content, size)
}

// A run of 20 entries takes two plans, so the default share of the time moves about 240 entries a second.
func TestArchivingKeepsUpWithTheAppends(t *testing.T) {
	for name, c := range map[string]struct {
		share int
		// gap is the time between two bursts of requests.
		delay, gap time.Duration
		// All three are messages a second.
		appends, least, most uint64
	}{
		"by default":             {appends: 1600, least: 1600, most: 2100},
		"with a distant bucket":  {appends: 1600, least: 1600, most: 2100, delay: 125 * time.Millisecond},
		"with appends in bursts": {appends: 1600, least: 1600, most: 2100, gap: 100 * time.Millisecond},
		"with half the share":    {appends: 1600, least: 800, most: 1100, share: 10},
		"beside reads alone":     {least: 100, most: 300},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, n *node) {
				n.stop()
				for i := range 600 {
					n.fill(tidemark.TimelineID(fmt.Sprint("conv/", i)), 1, 22)
				}
				pass(ripe)
				cfg := archive.Config{Grace: grace, Bucket: distantBucket{n.bucket, c.delay}}
				a := archive.New(cfg, n.store, n, slog.New(slog.DiscardHandler))
				begun := time.Now()
				millis := func() uint64 { return uint64(time.Since(begun).Truncate(c.gap).Milliseconds()) }
				ended := housekeeping.New(housekeeping.Options{
					Node: busyNode{n}, Store: n.store, Archive: a, Share: c.share,
					Interval: 2 * time.Minute, // the next round of retention would take the share of the measured second
					Asked:    millis, Appended: func() uint64 { return millis() * c.appends / 1000 },
				}).Start(t.Context())
				t.Cleanup(func() {
					<-ended
					a.Close()
				})
				archived := func() uint64 { return must.Get(n.store.Archive().State()).Entries }
				// The appends before the round pay for its first entries at once.
				for archived() < 8000 && time.Since(begun) < round {
					pass(100 * time.Millisecond)
				}
				before := archived()
				pass(time.Second)
				if rate := archived() - before; rate < c.least || rate > c.most {
					t.Errorf("%d entries are archived in a second; want %d to %d", rate, c.least, c.most)
				}
			})
		})
	}
}
