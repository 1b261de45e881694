package bench

import (
	"context"
	"time"

	"golang.org/x/sync/errgroup"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/load"
	"tidemark/testbed/measure"
)

// bystanderRate is that of the appends to another timeline beside acknowledged broadcasts.
const bystanderRate = 50

// acknowledgedBroadcast sends the next message when the cluster has stored each device's acknowledgement of the last.
// A broadcast without them is a small part of the work that a post causes.
func (b *devicesBench) acknowledgedBroadcast(ctx context.Context) error {
	b.Progress("acknowledged broadcasts")
	s := b.sites[0]
	if err := s.fleet.call(ctx, "Acknowledge", true, nil); err != nil {
		return err
	}
	var beside load.Measured
	var both errgroup.Group
	both.Go(func() (err error) {
		l := load.Load{Callers: deviceCallers, Rate: bystanderRate, Duration: b.Duration}
		beside, err = l.Run(ctx, func(ctx context.Context, _ int) error {
			_, err := b.sdk.Append(ctx, measure.Draft(tidemark.TimelineID(b.Prefix+"/beside"), devicePayload))
			return err
		}, nil, nil)
		return err
	})
	both.Go(func() error { return b.broadcastUntilStored(ctx, s) })
	if err := both.Wait(); err != nil {
		return err
	}
	b.record("append beside those", beside.PerSecond, beside.Latency)
	return s.fleet.call(ctx, "Acknowledge", false, nil)
}

// broadcastUntilStored records one latency for each message: from its append until the last acknowledgement is stored.
func (b *devicesBench) broadcastUntilStored(ctx context.Context, s *site) error {
	began, sent, latencies := time.Now(), 0, load.NewHistogram()
	for time.Since(began) < b.Duration {
		draft := client.Draft{
			Timeline: broadcastTimeline, Payload: measure.Payload(devicePayload), ClientTime: time.Now(),
		}
		if _, err := b.sdk.Append(ctx, draft); err != nil {
			return err
		}
		sent++
		if err := s.fleet.call(ctx, "AwaitAcks", sent*s.devices, &b.report.RefusedAcks); err != nil {
			return err
		}
		latencies.Record(time.Since(draft.ClientTime))
	}
	b.record("acknowledged broadcast", float64(sent*s.devices)/time.Since(began).Seconds(), latencies.Latency())
	return s.fleet.call(ctx, "Take", sent*s.devices, new([]Arrival))
}
