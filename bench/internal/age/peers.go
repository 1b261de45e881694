package age

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"time"

	"tidemark/bench/internal/suite"
	"tidemark/bench/result"
	"tidemark/bench/run"
	"tidemark/bench/system"
	"tidemark/bench/tidemark"
	"tidemark/internal/testbed/load"
)

// workNamed returns a work of the comparison with other systems.
func workNamed(name string, d time.Duration) system.Work {
	works := system.Works()
	work := works[slices.IndexFunc(works, func(w system.Work) bool { return w.Name == name })]
	work.Duration = d
	return work
}

func (c *cluster) measureDay(ctx context.Context, work system.Work) error {
	l := load.Load{Callers: work.Callers, Warmup: system.Warmup, Duration: work.Duration}
	day, err := tidemark.Day(ctx, c.Driver, c.Cluster, work.Users, l)
	if err != nil {
		return err
	}
	c.Record("operations/s", suite.Number, day.PerSecond)
	c.RecordTime("p99", day.Latency.P99)
	return nil
}

// built is a Tidemark from a file, which is not called a baseline.
type built struct{ *tidemark.Baseline }

// Describe implements system.System.
func (b built) Describe() system.Description { return b.System.Describe() }

// peer is the variant in which another system does a work. rate names the figure of its speed.
func peer(name, rate string, s system.System, work system.Work) suite.Variant {
	return suite.Variant{Name: name, Standalone: true, Load: func(ctx context.Context, t *suite.Turn) error {
		module, err := os.Getwd()
		if err != nil {
			return err
		}
		if _, err := s.Prepare(ctx, system.Env{Module: module, Build: filepath.Join(module, "build")}); err != nil {
			return err
		}
		report := &result.Report{Settings: result.Settings{Scale: 1}}
		runner := run.Runner{
			Data: t.Dir, Report: report, Progress: func(text string) { t.Say("%s", text) },
			Save: func(*result.Report) error { return nil },
		}
		if err := runner.Run(ctx, []run.Step{{Round: 1, Work: work, System: s}}); err != nil {
			return err
		}
		measured := report.Runs[0]
		if measured.Failed != "" {
			return errors.New(measured.Failed)
		}
		t.Record(rate, suite.Number, measured.Rate)
		t.RecordTime("p99", measured.Latency.P99)
		return nil
	}}
}
