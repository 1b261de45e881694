package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"tidemark/bench/process"
	"tidemark/bench/result"
	"tidemark/bench/system"
	"tidemark/internal/testbed/load"
)

// Step is one system's work in one round. The system starts without data, and no other one runs.
type Step struct {
	Round  int
	Work   system.Work
	System system.System
}

// rounds is the usual number of rounds. Long works take part in the first one.
const rounds = 3

// Schedule returns the steps: in each round all works, and for each work the systems that do it in
// turn. Each system does each work pairs times, or as often as usual if pairs is 0.
func Schedule(works []system.Work, systems []system.System, pairs int) []Step {
	var steps []Step
	for round := 1; round <= cmp.Or(pairs, rounds); round++ {
		for _, work := range works {
			if work.Long && pairs == 0 && round > 1 {
				continue
			}
			for _, s := range systems {
				d := s.Describe()
				if len(work.WaysOf(&d)) > 0 {
					steps = append(steps, Step{round, work, s})
				}
			}
		}
	}
	return steps
}

// Runner runs steps, and measures them.
type Runner struct {
	// Data is a directory on the disk to be measured.
	Data string
	// Report receives the runs. Save is called after each step.
	Report *result.Report
	Save   func(*result.Report) error
	// Progress receives a line about each thing that is done.
	Progress func(string)
}

// Run runs the steps that the report lacks. A failure of a measured system is part of the report.
// Run returns the first other error, such as that of ctx.
func (r *Runner) Run(ctx context.Context, steps []Step) error {
	for i, step := range steps {
		name := step.System.Describe().Name
		if r.Report.Done(step.Round, step.Work.Name, name) {
			continue
		}
		runs := r.step(ctx, step)
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		for _, run := range runs {
			r.Progress(fmt.Sprintf("%d of %d: round %d, %s, %s", i+1, len(steps), run.Round, run.Work, summary(&run)))
		}
		r.Report.Runs = append(r.Report.Runs, runs...)
		if err := r.Save(r.Report); err != nil {
			return err
		}
	}
	return nil
}

func summary(run *result.Run) string {
	if run.Failed != "" {
		return fmt.Sprintf("%s, %s: %s", run.System, run.Way, run.Failed)
	}
	latency := ""
	if l := run.Latency; l.Count > 0 {
		latency = fmt.Sprintf("p50 %v, p99 %v, p99.9 %v, max %v, ", l.P50, l.P99, l.P999, l.Max)
	}
	if run.Behind {
		latency = "fell behind, "
	}
	return fmt.Sprintf("%s, %s: %.0f/s, %s%v of processors, %d MiB, %.0f bytes written",
		run.System, run.Way, run.Rate, latency, run.Processor, run.Memory>>20, run.Written)
}

// startTimeout bounds starting a system and filling its timelines.
const startTimeout = 5 * time.Minute

// step measures all ways in which a system does a work. Each of them begins without data, because the
// servers would still merge what an earlier one has written. Ways that only read follow one another.
func (r *Runner) step(ctx context.Context, step Step) []result.Run {
	d := step.System.Describe()
	var runs []result.Run
	for _, way := range step.Work.WaysOf(&d) {
		runs = append(runs, result.Run{Round: step.Round, Work: step.Work.Name, System: d.Name, Way: way})
	}
	together := 1
	if step.Work.Kind.OnlyReads() {
		together = len(runs)
	}
	for of := range slices.Chunk(runs, together) {
		r.measure(ctx, step, of)
	}
	return runs
}

// measure starts the system, and measures runs one after the other. If it does not start, all have failed.
func (r *Runner) measure(ctx context.Context, step Step, runs []result.Run) {
	name := step.System.Describe().Name
	for i := range runs {
		runs[i].Begun = time.Now()
	}
	fail := func(err error) {
		for i := range runs {
			runs[i] = failed(&runs[i], err)
		}
	}
	// An error of the cleanup does not change the measurement.
	tidy := func(err error) {
		if err != nil {
			r.Progress(fmt.Sprintf("after %s of %s: %v", step.Work.Name, name, err))
		}
	}
	dir, err := os.MkdirTemp(r.Data, name+"-")
	if err != nil {
		fail(err)
		return
	}
	defer func() { tidy(os.RemoveAll(dir)) }()
	if err := r.settle(dir); err != nil {
		fail(err)
		return
	}
	cluster, err := r.start(ctx, step, dir)
	if err != nil {
		fail(err)
		return
	}
	defer func() { tidy(cluster.Stop()) }()
	for i := range runs {
		m := measurement{Run: &runs[i], work: &step.Work, cluster: cluster}
		m.load = load.Load{
			Callers: step.Work.Callers, Rate: step.Work.Rate, GiveUp: giveUp,
			Warmup: system.Warmup, Duration: r.Report.Measured(&step.Work),
		}
		if err := m.measure(ctx); err != nil {
			runs[i] = failed(&runs[i], err)
		}
	}
}

// settle makes the directory accessible to the servers' users, and waits until the writes of
// earlier runs are on the disk, where they would slow down this one.
func (r *Runner) settle(dir string) error {
	if err := os.Chmod(dir, 0o755); err != nil {
		return err
	}
	disk, err := os.Open(dir)
	if err != nil {
		return err
	}
	defer disk.Close()
	return unix.Syncfs(int(disk.Fd()))
}

func (r *Runner) start(ctx context.Context, step Step, dir string) (system.Cluster, error) {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	cluster, err := step.System.Start(ctx, dir)
	if err != nil {
		return nil, err
	}
	if step.Work.Backlog > 0 {
		err := cluster.Fill(ctx, &step.Work)
		if err == nil {
			err = rest(ctx, cluster)
		}
		if err != nil {
			return nil, errors.Join(err, cluster.Stop())
		}
	}
	return cluster, nil
}

const (
	// restInterval is the time between two looks at the servers. They are idle when they use less
	// than restShare of a processor. restTimeout bounds the wait.
	restInterval = 500 * time.Millisecond
	restShare    = 0.1
	restTimeout  = 15 * time.Second
)

// rest waits until the servers are idle: filling the timelines leaves them work such as
// compactions.
func rest(ctx context.Context, cluster system.Cluster) error {
	before, err := process.ReadUsage(cluster.PIDs())
	for deadline := time.Now().Add(restTimeout); err == nil && time.Now().Before(deadline); {
		if err = load.SleepUntil(ctx, time.Now().Add(restInterval)); err != nil {
			return err
		}
		var now process.Usage
		now, err = process.ReadUsage(cluster.PIDs())
		if now.Since(before).Processor.Seconds() < restShare*restInterval.Seconds() {
			break
		}
		before = now
	}
	return err
}

// failed returns the run without figures.
func failed(run *result.Run, err error) result.Run {
	f := result.Run{
		Round: run.Round, Work: run.Work, System: run.System, Way: run.Way, Begun: run.Begun, Failed: err.Error(),
	}
	if calls := (*load.FailedError)(nil); errors.As(err, &calls) {
		f.FailedShare = float64(calls.Failed) / float64(calls.Calls)
	}
	return f
}
