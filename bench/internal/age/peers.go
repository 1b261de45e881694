package age

import (
	"context"
	"slices"
	"time"

	"tidemark/bench/nats"
	"tidemark/bench/postgres"
	"tidemark/bench/result"
	steps "tidemark/bench/run"
	"tidemark/bench/system"
	"tidemark/bench/tidemark"
	"tidemark/internal/testbed/load"
)

// NATS gets natsShare of the sustained load's time: four of thirty minutes.
const natsShare = 4.0 / 30

// Day is a messenger's day in a closed loop, on the aged store.
type Day struct {
	load.Measured
	// Postgres has a synchronous standby, and only the day's own history.
	Postgres result.Run
}

// workNamed returns a work of the comparison with other systems.
func workNamed(name string, d time.Duration) system.Work {
	works := system.Works()
	work := works[slices.IndexFunc(works, func(w system.Work) bool { return w.Name == name })]
	work.Duration = d
	return work
}

// day lets the compactions end before it is PostgreSQL's turn, since the nodes stay up.
func (c *cluster) day(ctx context.Context) (*Day, error) {
	c.say("%s store, a messenger's day", Aged)
	work := workNamed("day-closed", c.Duration)
	l := load.Load{Callers: work.Callers, Warmup: system.Warmup, Duration: work.Duration}
	ours, err := tidemark.Day(ctx, c.Binary, c.nodes, work.Users, l)
	if err != nil {
		return nil, err
	}
	c.say("  %.0f operations/s, p99 %v", ours.PerSecond, ours.Latency.P99)
	if err := c.settle(ctx); err != nil {
		return nil, err
	}
	theirs, err := c.peer(ctx, &postgres.System{Standbys: true}, work)
	return &Day{Measured: ours.Measured, Postgres: theirs}, err
}

// nats appends to a million subjects, with an fsync before each acknowledgement.
func (r *run) nats(ctx context.Context) (result.Run, error) {
	work := workNamed("append-1m", time.Duration(natsShare*float64(r.Sustained)))
	work.Timelines = r.Conversations
	work.Callers = r.Callers
	return r.peer(ctx, &nats.System{SyncAlways: true}, work)
}

// peer has another system do a work. If that fails, the run says why: hours of other figures must not be lost.
func (r *run) peer(ctx context.Context, s system.System, work system.Work) (result.Run, error) {
	if _, err := s.Prepare(ctx, *r.Peers); err != nil {
		return result.Run{Failed: err.Error()}, context.Cause(ctx)
	}
	report := &result.Report{Settings: result.Settings{Scale: 1}}
	runner := steps.Runner{
		Data: r.Dir, Report: report, Progress: r.Progress, Save: func(*result.Report) error { return nil },
	}
	if err := runner.Run(ctx, []steps.Step{{Round: 1, Work: work, System: s}}); err != nil {
		return result.Run{}, err
	}
	return report.Runs[0], nil
}
