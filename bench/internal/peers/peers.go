// Package peers has the experiments in which Tidemark and other systems do the same work: one for each workload.
package peers

import (
	"context"
	"flag"
	"fmt"
	"slices"
	"strings"
	"time"

	domain "tidemark"
	"tidemark/bench/etcd"
	"tidemark/bench/internal/suite"
	"tidemark/bench/nats"
	"tidemark/bench/postgres"
	"tidemark/bench/redis"
	"tidemark/bench/system"
	"tidemark/bench/tidemark"
	"tidemark/testbed/load"
)

// others returns the systems beside Tidemark, whose nodes the runner starts.
func others() []system.System {
	return []system.System{
		&nats.System{SyncAlways: true}, &nats.System{}, &etcd.System{},
		&redis.System{}, &redis.System{Replicated: true}, &postgres.System{}, &postgres.System{Standbys: true},
	}
}

// published are the workloads that have a place in the page.
var published = []string{"append-1", "append-256", "fanout", "read"}

// Group is a suite.Group.
func Group(set *flag.FlagSet) func() ([]suite.Experiment, error) {
	known := []string{tidemark.Description.Name}
	for _, s := range others() {
		known = append(known, s.Describe().Name)
	}
	names := set.String("systems", strings.Join(known, ","), "`systems` to measure")
	scale := set.Float64("peers-scale", 1, "`factor` for the duration of each workload")
	return func() (all []suite.Experiment, err error) {
		systems := strings.Split(*names, ",")
		for _, name := range systems {
			if !slices.Contains(known, name) {
				return nil, domain.Invalid("systems", "must be of %s; %q is not", strings.Join(known, ","), name)
			}
		}
		for _, work := range system.Works() {
			work.Duration = time.Duration(*scale * float64(work.Duration))
			if e := experiment(work, systems); len(e.Variants) > 0 {
				all = append(all, e)
			}
		}
		return all, suite.Within("peers-scale", *scale, 0.05, 10)
	}
}

// The figures whose names are the same in each workload.
const (
	p50, p99, p999, longest = "p50", "p99", "p99.9", "max"
	memory, gaveUp          = "memory", "gave up"
)

// figuresOf names the figures that count the units of a workload.
func figuresOf(kind system.Kind) (rate, cpu, written string) {
	one, many := kind.Units()
	return many + "/s", "CPU/" + one, "written/" + one
}

func experiment(work system.Work, systems []string) suite.Experiment {
	rate, cpu, written := figuresOf(work.Kind)
	table := suite.Table{RankBy: rate, Figures: []string{rate, gaveUp, p50, p99, p999, longest, cpu, memory, written}}
	if work.Rate > 0 {
		table.RankBy = p99
	}
	e := suite.Experiment{
		Name:    "peers-" + work.Name,
		Method:  fmt.Sprintf("A round lasts %v, after a warm-up of %v.", work.Duration, work.Warmup()),
		Cluster: suite.Cluster{Nodes: tidemark.Description.Nodes},
		Rounds:  3, Goals: goals(work), UnpublishedBaseline: true, Unpublished: !slices.Contains(published, work.Name),
	}
	if e.Unpublished { // the page has the title as a heading
		e.Method = work.Title + ". " + e.Method
	}
	if work.Long {
		e.Rounds = 1
	}
	ways := func(d system.Description) []string {
		if !slices.Contains(systems, d.Name) {
			return nil
		}
		return work.WaysOf(&d)
	}
	for _, way := range ways(tidemark.Description) {
		v := Ours("Tidemark "+way, work, way, record(work))
		e.Variants = append(e.Variants, v)
		table.Ours = append(table.Ours, v.Name)
	}
	for _, s := range others() {
		d := s.Describe()
		for _, way := range ways(d) {
			name := d.Title
			if len(d.Ways[work.Kind]) > 1 {
				name += ", " + way
			}
			e.Variants = append(e.Variants, Other(name, s, work, way, record(work)))
		}
	}
	e.Tables = []suite.Table{table}
	return e
}

func record(work system.Work) Recorder {
	rate, cpu, written := figuresOf(work.Kind)
	return func(t *suite.Turn, m Measured) {
		t.Record(rate, suite.Rate, m.PerSecond)
		t.RecordTime(cpu, m.CPU)
		t.Record(written, suite.Bytes, m.Written)
		t.Record(memory, suite.Bytes, float64(m.Memory))
		if work.Rate > 0 {
			t.RecordChoice(gaveUp, "yes", "no", m.GaveUp)
		}
		// A tail has no latency. That of a system that fell behind would grow for as long as the load lasts.
		if m.GaveUp || m.Latency.Count == 0 {
			return
		}
		t.RecordTime(p50, m.Latency.P50)
		t.RecordTime(p99, m.Latency.P99)
		if work.Rate > 0 {
			t.RecordTime(p999, m.Latency.P999)
			t.RecordTime(longest, m.Latency.Max)
		}
		if work.Kind == system.Steady || (work.Kind == system.Append && work.Callers > 1) {
			t.Draw(curve(m.Latency))
		}
	}
}

// curve leaves out the percentile 100, which is the latency of a single call.
func curve(l load.Latency) suite.Curve {
	c := suite.Curve{Title: "Latency of a call", X: suite.Percentile, Y: suite.Nanoseconds}
	for i, latency := range l.Curve[:len(l.Curve)-1] {
		c.Add(load.CurvePercentiles()[i], float64(latency))
	}
	return c
}

func goals(work system.Work) []suite.Goal {
	const ms, µs = float64(time.Millisecond), float64(time.Microsecond)
	rate, cpu, written := figuresOf(work.Kind)
	synced := (&nats.System{SyncAlways: true}).Describe().Title
	oneRedis := new(redis.System).Describe().Title
	all := map[string][]suite.Goal{
		"append-1":  {{Figure: p50, Over: synced, AtMost: 0.85}},
		"append-64": {{Figure: rate, Over: synced, AtLeast: 2}, {Figure: p99, Over: synced, AtMost: 0.7}},
		"append-256": {
			{Figure: rate, Over: synced, AtLeast: 2}, {Figure: p99, Over: synced, AtMost: 0.8},
			{Figure: cpu, Over: synced, AtMost: 0.6}, {Figure: memory, Over: synced, AtMost: 1},
			{Figure: written, AtMost: 2600},
			{Figure: rate, Over: (&redis.System{Replicated: true}).Describe().Title, AtLeast: 1.3},
			{Figure: rate, Variant: "Tidemark unary gRPC", Over: synced, AtLeast: 0.8},
		},
		"pipelined":   {{Figure: rate, Over: synced, AtLeast: 2}},
		"append-200k": {{Figure: rate, Over: synced, AtLeast: 1.8}},
		"steady-1k":   {{Figure: p99, Over: synced, AtMost: 0.6}},
		"steady-100k": {{Figure: p99, Over: synced, AtMost: 1}, {Figure: longest, AtMost: 250 * ms}},
		"fanout":      {{Figure: rate, AtLeast: 350_000}},
		"read":        {{Figure: rate, Variant: "Tidemark local", Over: oneRedis, AtLeast: 1}},
		"tail":        {{Figure: rate, Over: synced, AtLeast: 3}},
		"day":         {{Figure: p99, AtMost: 20 * ms}, {Figure: cpu, AtMost: 250 * µs}},
		"day-closed":  {{Figure: rate, AtLeast: 12_000}, {Figure: p99, AtMost: 15 * ms}},
	}[work.Name]
	for i := range all {
		if all[i].Variant == "" {
			all[i].Variant = "Tidemark SDK"
		}
	}
	return all
}

// Recorder takes the figures of a turn from its measurement.
type Recorder func(*suite.Turn, Measured)

// Ours is the variant in which the nodes of the turn do a workload.
func Ours(name string, work system.Work, way string, record Recorder) suite.Variant {
	return suite.Variant{Name: name, Load: func(ctx context.Context, t *suite.Turn) error {
		m, err := measure(ctx, &tidemark.Servers{Cluster: t.Cluster, Driver: t.Driver}, &work, way)
		if err == nil {
			record(t, m)
		}
		return err
	}}
}

// Other is the variant in which another system does a workload.
func Other(name string, s system.System, work system.Work, way string, record Recorder) suite.Variant {
	return suite.Variant{Name: name, Standalone: true, Load: func(ctx context.Context, t *suite.Turn) error {
		servers, err := t.StartOther(ctx, s)
		if err != nil {
			return err
		}
		m, err := measure(ctx, servers, &work, way)
		if err == nil {
			record(t, m)
		}
		return err
	}}
}
