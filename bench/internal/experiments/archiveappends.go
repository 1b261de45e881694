package experiments

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
	"golang.org/x/sync/errgroup"

	"tidemark"
	"tidemark/bench/internal/suite"
	"tidemark/client"
	"tidemark/housekeeping/archive/bucket/buckettest"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/load"
)

const (
	fullLoadCallers, openLoopCallers = 256, 1024
	// roundWarmup is also the time that the mover has for its start.
	roundWarmup = time.Second
	// In each load, coldReads of old pages begin each second. Each is retried for coldPatience.
	coldReads, coldPatience = 50, 2 * time.Second

	archivedOverAppended = "archived ÷ appended"
)

// appendRounds appends at a steady rate, whatever the archive does.
type appendRounds struct {
	*archive
	// live takes the appends, cold is archived, and waiting is the backlog.
	live, cold, waiting *history
	rate                float64
	readers             *client.Client
	// refused counts the reads of a load that the archive could not serve.
	refused atomic.Int64
	// appended counts the appends since the last status that steady has noted, and between has those before it.
	appended atomic.Int64
	between  int64
}

// appends compares appends at half load while a backlog is archived, and while the bucket hangs, with those while the
// archive has no work.
func (a *archive) appends() suite.Experiment {
	// No policy has the live timelines: housekeeping would visit them 240 times as often as by default.
	r := &appendRounds{archive: a, live: &history{prefix: "live/", last: make([]tidemark.SeqID, 1000)}}
	return suite.Experiment{
		Name: "archive-appends",
		Method: fmt.Sprintf("For %v, an open loop makes half of the appends that %d callers reach, and begins %d "+
			"reads a second. The appends go to timelines without a policy. Meanwhile the archive is idle, or moves "+
			"a backlog of %s messages, or its bucket hangs and the reads need it.",
			a.round, fullLoadCallers, coldReads, count(a.backlog)),
		Cluster: a.cluster("--archive-cache", "1MiB"),
		Fill:    suite.Fill{Work: r.fill},
		Variants: []suite.Variant{
			{Name: "idle", Load: r.idle}, {Name: "archiving", Load: r.archiving}, {Name: "hanging", Load: r.hanging},
		},
		Shared: true, Reference: "idle", Rounds: a.rounds,
		Goals: []suite.Goal{
			{Figure: archivedOverAppended, Variant: "archiving", AtLeast: 1},
			{Figure: "p99", Variant: "archiving", Over: "idle", AtMost: 1.3},
			{Figure: "p99", Variant: "hanging", Over: "idle", AtMost: 1.3},
		},
	}
}

func (r *appendRounds) fill(ctx context.Context, t *suite.Turn) (err error) {
	if r.readers, err = t.Client(""); err != nil {
		return err
	}
	if r.cold, err = r.importHistory(ctx, "cold/", r.backlog/10); err != nil {
		return err
	}
	if _, _, err := r.move(ctx, r.cold); err != nil {
		return err
	}
	if err := r.rest(ctx, r.cold); err != nil {
		return err
	}
	if r.waiting, err = r.importHistory(ctx, "conv/", r.backlog); err != nil {
		return err
	}
	if err := t.Settle(ctx); err != nil {
		return err
	}
	full := load.Load{Callers: fullLoadCallers, Warmup: 2 * roundWarmup, Duration: r.round}
	measured, err := full.Run(ctx, r.append, nil, nil)
	if err != nil {
		return err
	}
	r.rate = measured.PerSecond / 2
	return t.Settle(ctx)
}

// rest removes a policy, and waits until the mover has found that and the compactions have ended.
func (r *appendRounds) rest(ctx context.Context, h *history) error {
	if err := r.setPolicy(ctx, h, 0); err != nil {
		return err
	}
	_, err := suite.Until(ctx, "no timeline waits for the archive", func(ctx context.Context) (bool, error) {
		status, err := r.status(ctx)
		return status.GetNode().GetWaitingTimelines() == 0, err
	})
	if err != nil {
		return err
	}
	return r.Settle(ctx)
}

func (r *appendRounds) append(ctx context.Context, _ int) error {
	n := r.live.choose()
	_, err := r.SDK.Append(ctx, client.Draft{
		Timeline: r.live.timeline(n), ID: tidemark.MessageID(uuid.NewString()), Sender: sender(n), Type: "text",
		Payload: r.texts[rand.IntN(len(r.texts))], ClientTime: time.Now(),
	})
	r.appended.Add(1)
	return err
}

// steady records a load. It returns the messages that were archived meanwhile, and the timelines that wait at its end.
// All loads have readers, since a cluster without an archive would have to serve them too.
func (r *appendRounds) steady(ctx context.Context, read *history) (moved float64, waiting bool, err error) {
	var readers errgroup.Group
	reading, stop := context.WithCancel(ctx)
	r.refused.Store(0)
	readers.Go(func() error { return r.readOld(reading, read) })
	var begun, ended *pb.GetArchiveStatusResponse
	note := func(status **pb.GetArchiveStatusResponse) func() error {
		return func() (err error) {
			*status, err = r.status(ctx)
			r.between = r.appended.Swap(0)
			return err
		}
	}
	steady := load.Load{Callers: openLoopCallers, Rate: r.rate, Warmup: roundWarmup, Duration: r.round}
	measured, err := steady.Run(ctx, r.append, note(&begun), note(&ended))
	stop()
	if err := errors.Join(err, readers.Wait()); err != nil {
		return 0, false, err
	}
	r.Record("appends/s", suite.Number, measured.PerSecond)
	r.RecordTime("p50", measured.Latency.P50)
	r.RecordTime("p99", measured.Latency.P99)
	return float64(ended.GetEntries() - begun.GetEntries()), ended.GetNode().GetWaitingTimelines() > 0, nil
}

func (r *appendRounds) idle(ctx context.Context, t *suite.Turn) error {
	requests := r.requests.Load()
	if _, _, err := r.steady(ctx, r.live); err != nil {
		return err
	}
	if n := r.requests.Load() - requests; n > 0 {
		return fmt.Errorf("the bucket had %d requests for runs without any work", n)
	}
	return t.Settle(ctx)
}

func (r *appendRounds) archiving(ctx context.Context, t *suite.Turn) error {
	if err := r.setPolicy(ctx, r.waiting, month); err != nil {
		return err
	}
	moved, waiting, err := r.steady(ctx, r.live)
	if err != nil {
		return err
	}
	if moved == 0 || !waiting {
		return errors.New("the backlog has not lasted for the load; raise --archive-backlog")
	}
	t.Record("messages/s that are archived", suite.Number, moved/r.round.Seconds())
	t.Record(archivedOverAppended, suite.Number, moved/float64(r.between))
	return r.rest(ctx, r.waiting)
}

func (r *appendRounds) hanging(ctx context.Context, _ *suite.Turn) error {
	r.bucket.Set(buckettest.Hang)
	if err := r.setPolicy(ctx, r.waiting, month); err != nil {
		return err
	}
	moved, _, err := r.steady(ctx, r.cold)
	if err != nil {
		return err
	}
	if r.refused.Load() == 0 || moved > 0 {
		return errors.New("the mover and the readers were not stuck; raise --archive-round")
	}
	if err := r.setPolicy(ctx, r.waiting, 0); err != nil {
		return err
	}
	r.bucket.Set(buckettest.None)
	return r.rest(ctx, r.waiting)
}

// readOld reads old pages until ctx ends, and counts those that the archive could not give.
func (r *appendRounds) readOld(ctx context.Context, h *history) error {
	reads, going := errgroup.WithContext(ctx)
	for load.SleepUntil(going, time.Now().Add(rand.N(2*time.Second/coldReads))) == nil {
		reads.Go(func() error {
			patient, cancel := context.WithTimeout(going, coldPatience)
			defer cancel()
			n := h.choose()
			from := tidemark.SeqID(1)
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
