//go:build e2e

package bench

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"
	"golang.org/x/sync/errgroup"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/archive/bucket/buckettest"
	"tidemark/internal/testbed/load"
	"tidemark/internal/testbed/wait"
	pb "tidemark/rpc/tidemarkv1"
)

var (
	archiveBacklog = flag.Int("archive-backlog", 500_000, "how many messages BenchmarkArchiveLatency can move")
	archiveRounds  = flag.Int("archive-rounds", 5, "how many rounds of each kind BenchmarkArchiveLatency has")
	archiveRound   = flag.Duration("archive-round", 8*time.Second, "how long each of them is measured")
)

const (
	fullLoadCallers, openLoopCallers = 256, 1024
	// roundWarmup is also the time that the mover has for its start.
	roundWarmup = time.Second
	// In each round, coldReads of old pages begin each second. Each is retried for coldPatience.
	coldReads, coldPatience = 50, 2 * time.Second
)

// appendRounds appends at a steady rate, whatever the archive does.
type appendRounds struct {
	*archiveCluster
	// live takes the appends, cold is archived, and backlog waits for that.
	live, cold, backlog *history
	rate                float64
	readers             *client.Client
	// refused counts the reads of a round that the archive could not serve.
	refused atomic.Int64
}

// BenchmarkArchiveLatency compares the p99 of appends at half load while a backlog is archived, and while the bucket
// hangs, with that while the archive has no work.
func BenchmarkArchiveLatency(b *testing.B) {
	r := &appendRounds{archiveCluster: startArchive(b, "--archive-cache", "1MiB")}
	r.readers = r.client("")
	// No policy has these timelines: housekeeping would visit them 240 times as often as by default.
	r.live = &history{prefix: "live/", last: make([]tidemark.SeqID, 1000)}
	r.cold = r.importHistory("cold/", *archiveBacklog/10)
	r.archive(r.cold)
	r.setPolicy(r.cold, 0)
	r.backlog = r.importHistory("conv/", *archiveBacklog)
	r.settle()
	full := load.Load{Callers: fullLoadCallers, Warmup: 2 * roundWarmup, Duration: *archiveRound}
	measured, err := full.Run(b.Context(), r.append, nil, nil)
	r.check(err)
	r.rate = measured.PerSecond / 2
	b.Logf("full load is %.0f appends a second", measured.PerSecond)

	kinds := []func() float64{r.without, r.archiving, r.hanging}
	var archiving, hanging []float64
	for round := range *archiveRounds {
		p99 := make([]float64, len(kinds))
		for i := range kinds {
			kind := (round + i) % len(kinds) // each comes first in turn
			r.awaitMover()
			r.settle()
			p99[kind] = kinds[kind]()
		}
		archiving = append(archiving, p99[1]/p99[0])
		hanging = append(hanging, p99[2]/p99[0])
	}
	b.Logf("p99 while archiving ÷ without: %.2f", slices.Sorted(slices.Values(archiving)))
	b.Logf("p99 while the bucket hangs ÷ without: %.2f", slices.Sorted(slices.Values(hanging)))
	b.ReportMetric(median(archiving), "p99-archiving")
	b.ReportMetric(median(hanging), "p99-hanging")
}

// awaitMover waits until it has found that no policy is left.
func (r *appendRounds) awaitMover() {
	wait.UntilNil(r.b, archivePatience, func() error {
		if n := r.status().GetNode().GetWaitingTimelines(); n > 0 {
			return fmt.Errorf("%d timelines wait", n)
		}
		return nil
	})
}

func (r *appendRounds) append(ctx context.Context, _ int) error {
	n := r.live.choose()
	_, err := r.sdk.Append(ctx, client.Draft{
		Timeline: r.live.timeline(n), ID: tidemark.MessageID(uuid.NewString()), Sender: sender(n), Type: "text",
		Payload: r.texts[rand.IntN(len(r.texts))], ClientTime: time.Now(),
	})
	return err
}

// round returns the p99 in milliseconds, and the status at the beginning and at the end of the measured time. All
// rounds have readers, since a cluster without an archive would have to serve them too.
func (r *appendRounds) round(name string, read *history) (p99 float64, begun, ended *pb.GetArchiveStatusResponse) {
	var reading errgroup.Group
	ctx, stop := context.WithCancel(r.b.Context())
	r.refused.Store(0)
	reading.Go(func() error { return r.readOld(ctx, read) })
	note := func(status **pb.GetArchiveStatusResponse) func() error {
		return func() error {
			*status = r.status()
			return nil
		}
	}
	steady := load.Load{Callers: openLoopCallers, Rate: r.rate, Warmup: roundWarmup, Duration: *archiveRound}
	measured, err := steady.Run(r.b.Context(), r.append, note(&begun), note(&ended))
	stop()
	r.check(errors.Join(err, reading.Wait()))
	p99 = measured.Latency.P99.Seconds() * 1000
	r.b.Logf("%-9s p50 %5.1f ms, p99 %5.1f ms; %d runs with %d messages moved, %d timelines wait", name,
		measured.Latency.P50.Seconds()*1000, p99, ended.GetRuns()-begun.GetRuns(),
		ended.GetEntries()-begun.GetEntries(), ended.GetNode().GetWaitingTimelines())
	return p99, begun, ended
}

func (r *appendRounds) without() float64 {
	requests := r.bucket.Count()
	p99, _, _ := r.round("without", r.live)
	if n := r.bucket.Count() - requests; n > 0 {
		r.b.Fatalf("the bucket had %d requests in a round without any work", n)
	}
	return p99
}

func (r *appendRounds) archiving() float64 {
	r.setPolicy(r.backlog, month)
	p99, begun, ended := r.round("archiving", r.live)
	r.setPolicy(r.backlog, 0)
	if ended.GetRuns() == begun.GetRuns() || ended.GetNode().GetWaitingTimelines() == 0 {
		r.b.Fatal("the backlog has not lasted for the round; raise -archive-backlog")
	}
	return p99
}

func (r *appendRounds) hanging() float64 {
	r.bucket.Set(buckettest.Hang)
	puts, gets := r.bucket.Count(buckettest.Put), r.bucket.Count(buckettest.Get)
	r.setPolicy(r.backlog, month)
	p99, begun, ended := r.round("hanging", r.cold)
	puts, gets = r.bucket.Count(buckettest.Put)-puts, r.bucket.Count(buckettest.Get)-gets
	r.b.Logf("          %d puts and %d gets hung, %d cold reads failed", puts, gets, r.refused.Load())
	if puts == 0 || r.refused.Load() == 0 || ended.GetRuns() != begun.GetRuns() {
		r.b.Fatal("the mover and the readers were not stuck")
	}
	r.setPolicy(r.backlog, 0)
	r.bucket.Set(buckettest.None)
	return p99
}

// readOld reads old pages until ctx ends, and counts those that the archive could not give.
func (r *appendRounds) readOld(ctx context.Context, h *history) error {
	reads, going := errgroup.WithContext(ctx)
	for load.SleepUntil(going, time.Now().Add(rand.N(2*time.Second/coldReads))) == nil {
		reads.Go(func() error {
			patient, cancel := context.WithTimeout(going, coldPatience)
			defer cancel()
			n, from := h.choose(), tidemark.SeqID(1)
			if h == r.cold {
				from += rand.N(max(1, h.old[n]))
			}
			_, err := r.readers.Read(patient, h.timeline(n), client.From(from))
			switch {
			case errors.Is(err, tidemark.ErrArchiveUnavailable):
				r.refused.Add(1)
			case err != nil && patient.Err() == nil:
				return fmt.Errorf("a cold read: %w", err)
			}
			return nil
		})
	}
	return reads.Wait()
}
