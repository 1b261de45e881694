// Command peers does the same work with Tidemark and with other systems, all of them real servers on
// loopback that it starts and stops, and writes docs/reference/benchmarks.md.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"tidemark/bench/ceiling"
	"tidemark/bench/cmd/internal/tool"
	"tidemark/bench/etcd"
	"tidemark/bench/internal/suite"
	"tidemark/bench/nats"
	"tidemark/bench/postgres"
	"tidemark/bench/redis"
	"tidemark/bench/report"
	"tidemark/bench/result"
	"tidemark/bench/run"
	"tidemark/bench/system"
	"tidemark/bench/tidemark"
)

func main() { tool.Main(command()) }

// systems returns all systems, in the order in which they are measured.
func systems(commit string) []system.System {
	return []system.System{
		tidemark.New(commit),
		&ceiling.System{},
		&nats.System{SyncAlways: true},
		&nats.System{},
		&etcd.System{},
		&redis.System{},
		&redis.System{Replicated: true},
		&postgres.System{},
		&postgres.System{Standbys: true},
	}
}

// options are the flags.
type options struct {
	systems, works  []string
	pairs           int
	scale           float64
	out, json       string
	baseline        string
	resume, rewrite bool
}

// The limits of the flags.
const (
	maxPairs = 100
	minScale = 0.05
	maxScale = 10
)

func command() *cobra.Command {
	var o options
	allSystems, allWorks := names()
	cmd := &cobra.Command{
		Use:   "peers",
		Short: "Compare Tidemark with other systems that do the same work",
		Long: `Measure each system with each work in turn, with fresh servers for each run, and write a report.
The measurements are kept in the file of --json after each step, and --resume continues there.

Each work is measured for as long as flushes and compactions need to show, which is from six seconds to
minutes. For a trial, --scale shortens that.`,
		Example: `  go run -C bench ./cmd/peers
  go run -C bench ./cmd/peers --systems tidemark,etcd --works append-64 --pairs 3 --out build/some.md
  go run -C bench ./cmd/peers --systems tidemark --baseline /usr/bin/tidemark --out build/some.md`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := o.validate(); err != nil {
				return err
			}
			if o.rewrite {
				return report.Rewrite(o.out)
			}
			return measure(cmd.Context(), o, tool.CommandLine(cmd))
		},
	}
	flags := cmd.Flags()
	flags.StringSliceVar(&o.systems, "systems", allSystems, "`systems` to measure")
	flags.StringSliceVar(&o.works, "works", allWorks, "`works` to do")
	flags.StringVar(&o.baseline, "baseline", "", "`file` of another tidemark, such as a release, that takes turns too")
	flags.IntVar(&o.pairs, "pairs", 0,
		"how many times each system does each work, in turn; by default three times, and once if it takes minutes")
	flags.Float64Var(&o.scale, "scale", 1, "`factor` for the duration of each work")
	flags.StringVar(&o.out, "out", "../docs/reference/benchmarks.md",
		"`file` for the report; its charts go into a directory beside it")
	flags.StringVar(&o.json, "json", "build/benchmarks.json", "`file` for the measurements, written after each step")
	flags.BoolVar(&o.resume, "resume", false, "continue with the measurements in the file of --json")
	flags.BoolVar(&o.rewrite, "rewrite", false, "measure nothing, and write the report again from its measurements")
	return cmd
}

// names returns the names of all systems and works.
func names() (allSystems, allWorks []string) {
	for _, s := range systems("") {
		allSystems = append(allSystems, s.Describe().Name)
	}
	for _, work := range system.Works() {
		allWorks = append(allWorks, work.Name)
	}
	return allSystems, allWorks
}

// validate returns an error that names the first flag that is out of range.
func (o *options) validate() error {
	allSystems, allWorks := names()
	for _, of := range []struct {
		flag         string
		asked, known []string
	}{{"systems", o.systems, allSystems}, {"works", o.works, allWorks}} {
		for _, name := range of.asked {
			if !slices.Contains(of.known, name) {
				return fmt.Errorf("--%s: %q is none of %s", of.flag, name, strings.Join(of.known, ","))
			}
		}
	}
	switch {
	case o.pairs < 0 || o.pairs > maxPairs:
		return fmt.Errorf("--pairs must be 0 to %d", maxPairs)
	case !(o.scale >= minScale && o.scale <= maxScale): // also not a number
		return fmt.Errorf("--scale must be %v to %v", minScale, maxScale)
	}
	return nil
}

// measure measures all systems that are installed, and writes the report.
func measure(ctx context.Context, o options, commandLine string) error {
	env, data, err := directories()
	if err != nil {
		return err
	}
	defer os.RemoveAll(data)
	commit, err := suite.TreeVersion(ctx, "..")
	if err != nil {
		return err
	}
	r := &result.Report{
		Settings: result.Settings{Commit: commit, Scale: o.scale},
		Command:  commandLine,
		Date:     time.Now().UTC(),
	}
	if r.Machine, err = result.ThisMachine(data); err != nil {
		return err
	}
	if r.Machine.FileSystem == "tmpfs" {
		return errors.New("bench/build is in memory, where an fsync costs nothing")
	}
	prepared, err := prepare(ctx, o, env, r)
	if err != nil {
		return err
	}
	if o.resume {
		earlier, err := result.Load(o.json)
		if err != nil {
			return err
		}
		if earlier != nil {
			if err := r.Resume(earlier); err != nil {
				return err
			}
		}
	}
	runner := run.Runner{
		Data: data, Report: r, Progress: say,
		Save: func(r *result.Report) error { return r.Save(o.json) },
	}
	if err := runner.Run(ctx, run.Schedule(worksOf(o), prepared, o.pairs)); err != nil {
		return err
	}
	fmt.Print(report.Goals(r))
	return report.Write(r, o.out)
}

func say(text string) { fmt.Fprintln(os.Stderr, text) }

// directories returns where to build, and a new directory for the servers' data.
func directories() (env system.Env, data string, err error) {
	if env.Module, err = os.Getwd(); err != nil {
		return env, "", err
	}
	env.Build = filepath.Join(env.Module, "build")
	if _, err := os.Stat(filepath.Join(env.Module, "servers", "go.mod")); err != nil {
		return env, "", fmt.Errorf("run it in the directory bench: %w", err)
	}
	if err := os.MkdirAll(env.Build, 0o755); err != nil {
		return env, "", err
	}
	if data, err = os.MkdirTemp(env.Build, "data-"); err != nil {
		return env, "", err
	}
	// A server may run as another user.
	return env, data, os.Chmod(data, 0o755)
}

// prepare builds or finds the selected servers, and returns the systems that are installed.
func prepare(ctx context.Context, o options, env system.Env, r *result.Report) ([]system.System, error) {
	var prepared []system.System
	for _, s := range systemsOf(o, r.Commit) {
		d := s.Describe()
		say("preparing " + d.Name)
		version, err := s.Prepare(ctx, env)
		described := result.System{Description: d, Version: version}
		switch {
		case errors.Is(err, system.ErrNotInstalled):
			described.Missing = system.ErrNotInstalled.Error()
			say(fmt.Sprintf("%s is left out: %v", d.Name, err))
		case err != nil:
			return nil, fmt.Errorf("%s: %w", d.Name, err)
		default:
			prepared = append(prepared, s)
		}
		r.Systems = append(r.Systems, described)
	}
	return prepared, nil
}

// systemsOf returns the selected systems, and last the baseline.
func systemsOf(o options, commit string) []system.System {
	selected := slices.DeleteFunc(systems(commit),
		func(s system.System) bool { return !slices.Contains(o.systems, s.Describe().Name) })
	if o.baseline != "" {
		selected = append(selected, tidemark.NewBaseline(o.baseline))
	}
	return selected
}

// worksOf returns the selected works, in the order in which all are measured.
func worksOf(o options) []system.Work {
	return slices.DeleteFunc(system.Works(),
		func(work system.Work) bool { return !slices.Contains(o.works, work.Name) })
}
