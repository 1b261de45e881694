package suite

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"tidemark/bench/system"
	"tidemark/testbed/child"
)

// Runner runs experiments.
type Runner struct {
	// Builds has the current build, and after it the baseline if there is one.
	Builds  []Build
	Machine Machine
	// Repository is the root of the source. Dir gets the results and the nodes' data, and Stores the kept stores.
	// All three are absolute.
	Repository, Dir, Stores string
	// ServeFlags follow all other flags of each node.
	ServeFlags []string
	// Rounds replaces that of each experiment, unless it is 0.
	Rounds int
	// Resume keeps the turns of an earlier run with the same builds, flags and machine.
	Resume bool
	// Page, if not empty, is a Markdown file that gets the reports once all experiments are complete.
	Page string
	// InZones has another process run an experiment with Zones. It is nil in that process.
	InZones func(ctx context.Context, experiment string) error
	// Out gets the reports and the goals, and Progress a line about each thing that is done.
	Out, Progress io.Writer
}

func (r *Runner) say(format string, args ...any) { fmt.Fprintf(r.Progress, format+"\n", args...) }

// Run goes on after an experiment has failed, and returns the errors of all. It then leaves the page as it is, so a
// page never has a part of a run.
func (r *Runner) Run(ctx context.Context, experiments []Experiment) error {
	if r.Page != "" {
		if _, err := os.Stat(filepath.Dir(r.Page)); err != nil {
			return err
		}
	}
	var folders []string
	var failures []error
	for i := range experiments {
		e := &experiments[i]
		r.say("experiment %d of %d: %s", i+1, len(experiments), e.Name)
		folder, err := r.run(ctx, e)
		if ctx.Err() != nil {
			return errors.Join(append(failures, context.Cause(ctx))...)
		}
		if err != nil {
			r.say("%s has failed: %v", e.Name, err)
			failures = append(failures, fmt.Errorf("%s: %w", e.Name, err))
		}
		if !e.Unpublished {
			folders = append(folders, folder)
		}
	}
	if len(failures) > 0 || r.Page == "" {
		return errors.Join(failures...)
	}
	return publish(folders, r.Page)
}

// Rewrite writes the sections and charts of Page again, from the results that are published beside it.
func (r *Runner) Rewrite(experiments []Experiment) error {
	for _, e := range experiments {
		if e.Command != nil || e.Unpublished {
			continue
		}
		file := filepath.Join(filepath.Dir(r.Page), chartsDir, e.Name+".json")
		saved := new(results)
		if err := saved.load(file); err != nil {
			return err
		}
		if len(saved.Turns) == 0 {
			return fmt.Errorf("%s has no results; measure %s first", file, e.Name)
		}
		saved.dropBaseline(&e)
		if err := (report{&e, saved}).write(r.Page); err != nil {
			return err
		}
	}
	return nil
}

// FillStores writes the kept stores that experiments lack, and measures nothing.
func (r *Runner) FillStores(ctx context.Context, experiments []Experiment) error {
	for _, e := range experiments {
		if e.Command != nil {
			continue
		}
		for _, s := range schedule(&e, r.buildsOf(&e), 1) {
			cluster, fill := s.needs(&e)
			if _, err := r.store(ctx, e.Name, s.build, cluster, fill); err != nil {
				return fmt.Errorf("%s: %w", e.Name, err)
			}
		}
	}
	return nil
}

func (r *Runner) buildsOf(e *Experiment) []Build {
	if e.WithoutBaseline {
		return r.Builds[:1]
	}
	return r.Builds
}

// run returns the folder with the experiment's own page. Each setup has its own, so a short trial does not replace
// the results of hours.
func (r *Runner) run(ctx context.Context, e *Experiment) (folder string, err error) {
	all := &results{
		setup:   setup{Experiment: e.Name, Method: e.Method, Flags: e.Flags, Builds: r.buildsOf(e), Machine: r.Machine},
		Started: time.Now().UTC(),
	}
	folder = filepath.Join(r.Dir, "results", e.Name+"-"+fingerprint(all.setup))
	if !r.Resume {
		if err := os.RemoveAll(folder); err != nil {
			return "", err
		}
	}
	if err := os.MkdirAll(filepath.Join(folder, chartsDir), 0o755); err != nil {
		return "", err
	}
	if e.Command != nil {
		return folder, r.command(ctx, e, folder)
	}
	if e.Zones && r.InZones != nil {
		return folder, r.InZones(ctx, e.Name)
	}
	if err := r.measure(ctx, e, all, folder); err != nil {
		return "", err
	}
	report := report{e, all}
	fmt.Fprintf(r.Out, "## %s\n\n%s%s\n", e.Name, report.tables(), report.goals())
	r.say("the report, its chart and the results are in %s", folder)
	all.dropBaseline(e)
	return folder, report.write(filepath.Join(folder, pageFile))
}

// measure takes the steps that the results lack, and saves after each.
func (r *Runner) measure(ctx context.Context, e *Experiment, all *results, folder string) error {
	file := filepath.Join(folder, chartsDir, e.Name+".json")
	if err := all.load(file); err != nil {
		return err
	}
	// A missing system may be installed by now.
	all.Turns = slices.DeleteFunc(all.Turns, func(m measured) bool { return m.Missing })
	rounds := cmp.Or(r.Rounds, e.Rounds, 1)
	steps, together := schedule(e, r.buildsOf(e), rounds), 1
	if e.Parts > 0 {
		together = len(steps) / rounds
	}
	lacks := func(s step) bool { return !all.has(s.round, contender{s.variants[0].Name, s.build.Name}) }
	for some := range slices.Chunk(steps, together) {
		if !slices.ContainsFunc(some, lacks) {
			continue
		}
		r.say("%s, round %d of %d", e.Name, some[0].round, rounds)
		turns, err := r.take(ctx, e, some, nil, folder)
		if err != nil {
			return err
		}
		all.Turns = append(all.Turns, turns...)
		if err := all.save(file); err != nil {
			return err
		}
	}
	return nil
}

// step is the life of one cluster.
type step struct {
	round    int
	build    Build
	variants []Variant
}

// schedule lets each variant and each build come first in turn, so none always finds the machine in the same state.
func schedule(e *Experiment, builds []Build, rounds int) (steps []step) {
	together := 1
	if e.Shared {
		together = len(e.Variants)
	}
	for round := range rounds {
		for variants := range slices.Chunk(rotated(e.Variants, round), together) {
			for _, build := range rotated(builds, round) {
				if build.Name == Current || !variants[0].Standalone {
					steps = append(steps, step{round + 1, build, variants})
				}
			}
		}
	}
	return steps
}

func rotated[T any](items []T, by int) []T {
	by %= len(items)
	return slices.Concat(items[by:], items[:by])
}

// needs returns the cluster and the fill of a step.
func (s step) needs(e *Experiment) (Cluster, Fill) {
	switch first := s.variants[0]; {
	case first.Standalone:
		return Cluster{}, Fill{}
	case !e.Shared:
		return *cmp.Or(first.Cluster, &e.Cluster), *cmp.Or(first.Fill, &e.Fill)
	}
	return e.Cluster, e.Fill
}

// take starts the cluster of each step beyond those that are started, and then runs the loads.
func (r *Runner) take(
	ctx context.Context, e *Experiment, steps []step, started []*Turn, folder string,
) (turns []measured, err error) {
	if len(started) == len(steps) {
		return loads(ctx, steps, started, max(e.Parts, 1))
	}
	s := steps[len(started)]
	cluster, fill := s.needs(e)
	name := fmt.Sprint(e.Name, "-", len(started)+1)
	err = r.onCluster(ctx, name, s.build, cluster, fill, func(ctx context.Context, t *Turn) (err error) {
		t.Results = folder
		turns, err = r.take(ctx, e, steps, append(started, t), folder)
		return err
	})
	return turns, err
}

// loads lets the clusters take turns at each part of a load.
func loads(ctx context.Context, steps []step, clusters []*Turn, parts int) (turns []measured, err error) {
	for n := range steps[0].variants {
		for part := range parts {
			for i, s := range steps {
				t, v := clusters[i], s.variants[n]
				if t.Part = part; part == 0 {
					t.measured = measured{contender: contender{v.Name, s.build.Name}, Round: s.round}
				}
				t.Say("%s, %s build", v.Name, s.build.Name)
				if err := t.load(ctx, v); err != nil {
					return nil, fmt.Errorf("round %d, %s, %s build: %w", s.round, v.Name, s.build.Name, err)
				}
			}
		}
		for _, t := range clusters {
			turns = append(turns, t.measured)
		}
	}
	return turns, nil
}

func (t *Turn) load(ctx context.Context, v Variant) error {
	err := v.Load(ctx, t)
	if errors.Is(err, system.ErrNotInstalled) {
		t.Say("%v", err)
		t.measured.Missing = true
		return nil
	}
	// A load that was cut short may have recorded what it had.
	if err := cmp.Or(err, ctx.Err()); err != nil {
		return err
	}
	for _, f := range t.measured.Figures {
		if math.IsNaN(f.Value) || math.IsInf(f.Value, 0) {
			return fmt.Errorf("%s is %v; the load may be too short", f.Name, f.Value)
		}
	}
	if len(t.measured.Figures) == 0 {
		return errors.New("the load has recorded no figure")
	}
	return nil
}

// command runs the program of an experiment, unless it has succeeded in this folder before.
func (r *Runner) command(ctx context.Context, e *Experiment, folder string) error {
	done := filepath.Join(folder, "done")
	if _, err := os.Stat(done); err == nil {
		return nil
	}
	if err := r.execute(ctx, r.Out, e.Command(filepath.Join(folder, pageFile))); err != nil {
		return err
	}
	r.say("the report is in %s", folder)
	return os.WriteFile(done, nil, 0o644)
}

// execute stops the whole process group when ctx ends: make and go run do not forward a signal to all their children.
func (r *Runner) execute(ctx context.Context, out io.Writer, words []string) error {
	cmd := exec.CommandContext(ctx, words[0], words[1:]...)
	cmd.Dir = r.Repository
	cmd.Stdout = out
	cmd.Stderr = r.Progress
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGTERM) }
	err := child.StartBound(cmd, nil)
	if err == nil {
		err = cmd.Wait()
	}
	if err != nil {
		return fmt.Errorf("%q: %w", words, err)
	}
	return nil
}
