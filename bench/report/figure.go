package report

import (
	"time"

	"tidemark/bench/result"
	"tidemark/bench/system"
	"tidemark/internal/testbed/load"
)

// figure is something that is measured in each run.
type figure struct {
	// name returns the name for a kind of work.
	name func(system.Kind) string
	// of returns the value in a run, and whether the run has one.
	of func(*result.Run) (value float64, ok bool)
	// text writes a value with its unit.
	text func(float64) string
	// less says that less is better.
	less bool
}

// The figures.
var (
	perSecond = figure{
		name: func(kind system.Kind) string {
			_, many := kind.Units()
			return many + "/s"
		},
		of: func(run *result.Run) (float64, bool) { return run.Rate, true }, text: rate,
	}
	p50       = latency("p50", func(l *load.Latency) time.Duration { return l.P50 })
	p99       = latency("p99", func(l *load.Latency) time.Duration { return l.P99 })
	p999      = latency("p99.9", func(l *load.Latency) time.Duration { return l.P999 })
	longest   = latency("max", func(l *load.Latency) time.Duration { return l.Max })
	processor = figure{
		name: each("CPU"), less: true, text: duration,
		of: func(run *result.Run) (float64, bool) { return float64(run.Processor), true },
	}
	memory = figure{
		name: named("memory"), less: true, text: mebibytes,
		of: func(run *result.Run) (float64, bool) { return float64(run.Memory), true },
	}
	written = figure{
		name: each("written"), less: true, text: func(bytes float64) string { return count(bytes) + " B" },
		of: func(run *result.Run) (float64, bool) { return run.Written, true },
	}
)

// latency is a figure that runs without latencies lack.
func latency(name string, of func(*load.Latency) time.Duration) figure {
	return figure{
		name: named(name), less: true, text: duration,
		of: func(run *result.Run) (float64, bool) {
			if run.Latency.Count == 0 {
				return 0, false
			}
			return float64(of(&run.Latency)), true
		},
	}
}

func named(name string) func(system.Kind) string {
	return func(system.Kind) string { return name }
}

// each names a figure for each unit of the work.
func each(name string) func(system.Kind) string {
	return func(kind system.Kind) string {
		one, _ := kind.Units()
		return name + "/" + one
	}
}

// figuresOf returns the figures that the table of a work has.
func figuresOf(work *system.Work) []figure {
	figures := []figure{perSecond, p50, p99}
	if work.Rate > 0 {
		figures = append(figures, p999, longest)
	}
	return append(figures, processor, memory, written)
}

// decisive returns the figure by which the systems are compared. Under a load with a rate it is not
// the rate.
func decisive(work *system.Work) figure {
	if work.Rate > 0 {
		return p99
	}
	return perSecond
}
