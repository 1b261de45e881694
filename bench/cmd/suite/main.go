// Command suite runs the experiments that docs/reference/benchmarks.md shows.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"tidemark/bench/internal/age"
	"tidemark/bench/internal/experiments"
	"tidemark/bench/internal/growth"
	"tidemark/bench/internal/peers"
	"tidemark/bench/internal/suite"
	"tidemark/bench/internal/zones"
)

// groups are in the order of measurement.
var groups = []suite.Group{
	experiments.Failover, growth.Group, experiments.Targets, experiments.Commands, experiments.Device,
	experiments.Hooks, experiments.Archive, experiments.Participants, experiments.Tags, experiments.Rush, age.Group,
	experiments.Mix, peers.Group,
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, os.Args[1:], os.Stdout, os.Stderr)
	stop()
	if err != nil && !errors.Is(err, flag.ErrHelp) {
		fmt.Fprintln(os.Stderr, "suite:", err)
		os.Exit(1)
	}
}

// options are the flags of the runner. They are of package flag, since the targets of make take one hyphen or two.
type options struct {
	suite.Runner
	binary, baseline, release, serveFlags string
	fillOnly, rewrite                     bool
}

func (o *options) register(set *flag.FlagSet) {
	set.StringVar(&o.binary, "binary", "", "`file or commit` of the tidemark to measure (default: the working tree)")
	set.StringVar(&o.baseline, "baseline", "", "`file or commit` of another tidemark that takes turns with it")
	set.StringVar(&o.serveFlags, "serve-flags", "", "more `flags` of \"tidemark serve\", separated by commas")
	set.IntVar(&o.Rounds, "rounds", 0, "how often each variant is measured (default: as each experiment says)")
	set.BoolVar(&o.Resume, "resume", false, "keep what an earlier run has measured with the same builds and flags")
	set.BoolVar(&o.fillOnly, "fill-only", false, "write the stores that are kept, and measure nothing")
	set.StringVar(&o.Page, "page", "", "Markdown `file` that gets the tables once all are measured")
	set.BoolVar(&o.rewrite, "rewrite", false, "write --page again from the results beside it, and measure nothing")
	set.StringVar(&o.Dir, "dir", "build/suite", "`directory` for builds, results and the nodes' data")
	set.StringVar(&o.Stores, "store", "", "`directory` for the filled stores (default: stores in --dir)")
	set.StringVar(&o.release, "release", "", "`name` under which later builds find the stores of the measured one")
}

func run(ctx context.Context, args []string, out, progress io.Writer) error {
	o := &options{Runner: suite.Runner{Out: out, Progress: progress}}
	selected, err := o.parse(args)
	if err != nil {
		return err
	}
	if o.rewrite {
		return o.Rewrite(selected)
	}
	if err := o.findDirectories(); err != nil {
		return err
	}
	if name := os.Getenv(zonedExperiment); name != "" { // the parent has the lock, and writes the page
		selected = slices.DeleteFunc(selected, func(e suite.Experiment) bool { return e.Name != name })
		o.Page = ""
	} else {
		lock, err := o.lock()
		if err != nil {
			return err
		}
		defer lock.Close()
		o.InZones = func(ctx context.Context, name string) error { return o.runInZones(ctx, name, args) }
	}
	if err := o.findBuilds(ctx); err != nil {
		return err
	}
	if o.Machine, err = suite.ThisMachine(o.Dir); err != nil {
		return err
	}
	if o.serveFlags != "" {
		o.ServeFlags = strings.Split(o.serveFlags, ",")
	}
	if o.fillOnly {
		return o.FillStores(ctx, selected)
	}
	return o.Run(ctx, selected)
}

// zonedExperiment is the variable that names the only experiment of a process that runInZones has started.
const zonedExperiment = "SUITE_ZONED_EXPERIMENT"

// runInZones runs this program again with the same arguments, so that the loads in its own process have the delays too.
func (o *options) runInZones(ctx context.Context, experiment string, args []string) error {
	cmd := exec.CommandContext(ctx, "/proc/self/exe", args...)
	cmd.Env = append(os.Environ(), zonedExperiment+"="+experiment)
	cmd.Stdout, cmd.Stderr = o.Out, o.Progress
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	return zones.Run(cmd)
}

func (o *options) findDirectories() (err error) {
	if _, err := os.Stat("../cmd/tidemark"); err != nil {
		return errors.New("run it in the directory bench")
	}
	o.Repository = ".."
	o.Stores = cmp.Or(o.Stores, filepath.Join(o.Dir, "stores"))
	for _, dir := range []*string{&o.Repository, &o.Dir, &o.Stores} {
		if *dir, err = filepath.Abs(*dir); err != nil {
			return err
		}
	}
	return os.MkdirAll(o.Dir, 0o755)
}

// lock keeps a second run out of Dir until the file is closed. It would remove the first one's data.
func (o *options) lock() (lock *os.File, err error) {
	if lock, err = os.Open(o.Dir); err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		return nil, errors.Join(fmt.Errorf("another run uses %s: %w", o.Dir, err), lock.Close())
	}
	return lock, nil
}

func (o *options) findBuilds(ctx context.Context) error {
	for _, b := range [][2]string{{suite.Current, o.binary}, {suite.Baseline, o.baseline}} {
		name, source := b[0], b[1]
		if name == suite.Baseline && source == "" {
			break
		}
		fmt.Fprintf(o.Progress, "preparing the %s build\n", name)
		build, err := suite.FindBuild(ctx, name, source, o.Repository, o.Dir)
		if err != nil {
			return err
		}
		o.Builds = append(o.Builds, build)
	}
	o.Builds[0].Stores = o.release
	return nil
}
