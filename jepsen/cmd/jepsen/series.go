//go:build linux

package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sys/unix"

	"tidemark/jepsen/internal/jsonfile"
	"tidemark/jepsen/report"
	"tidemark/jepsen/run"
)

// series is several runs, of which some are under way at a time. It writes
// suite.json and index.html into its folder whenever one of them has ended.
type series struct {
	title    string
	out      string
	parallel int
	// untilFailure begins no further run after one that did not pass.
	untilFailure bool
	jobs         []job
	// perform does one run.
	perform func(context.Context, run.Options, *console) (*run.Result, error)

	// mu guards what follows.
	mu      sync.Mutex
	started time.Time
	done    []report.IndexRun
	// judging lets one run at a time be judged, and console prints one line at a time.
	judging, console sync.Mutex
}

// job is one run that is to be done.
type job struct {
	// name is short, and says what is special about it.
	name    string
	options run.Options
}

// memoryShare is the share of the machine's memory above which this process rather
// spends time than memory.
const memoryShare = 0.6

// run does all jobs. An error says that ctx ended before all were done.
func (s *series) run(ctx context.Context) (report.Index, error) {
	if _, set := os.LookupEnv("GOMEMLIMIT"); !set {
		var info unix.Sysinfo_t
		if err := unix.Sysinfo(&info); err == nil {
			debug.SetMemoryLimit(int64(memoryShare * float64(info.Totalram) * float64(info.Unit)))
		}
	}
	s.started = time.Now()
	var failed atomic.Bool
	var group errgroup.Group
	group.SetLimit(s.parallel)
	for _, j := range s.jobs {
		group.Go(func() error {
			if ctx.Err() == nil && !(s.untilFailure && failed.Load()) && !s.do(ctx, j) {
				failed.Store(true)
			}
			return nil
		})
	}
	_ = group.Wait() // no function of the group fails
	sum := s.sum()
	if ctx.Err() != nil {
		return sum, fmt.Errorf("interrupted when %d of %d runs were done: %w", len(sum.Runs), sum.Wanted, ctx.Err())
	}
	return sum, s.write(sum)
}

// do does one run, unless it was done before. It reports whether the run has passed.
func (s *series) do(ctx context.Context, j job) bool {
	console := newConsole(os.Stderr)
	if s.parallel > 1 {
		console = newSharedConsole(os.Stderr, j.name, &s.console)
	}
	o := j.options
	ended := report.IndexRun{Name: j.name, Folder: o.Out, Nodes: o.Nodes, Mix: o.Mix, Seed: o.Seed}
	if relative, err := filepath.Rel(s.out, o.Out); err == nil {
		ended.Folder = relative
	}
	begun := time.Now()
	result, err := passedBefore(o), error(nil)
	if ended.Earlier = result != nil; !ended.Earlier {
		o.Judging = &s.judging
		result, err = s.perform(ctx, o, console)
		ended.Took = time.Since(begun).Round(time.Millisecond)
	}
	switch {
	case ctx.Err() != nil && err != nil:
		return false
	case err != nil:
		ended.Reason = "no verdict: " + oneLine(err)
	default:
		ended.Pass, ended.Reason, ended.Silence = result.Pass, result.Reason, result.Verdict.Silence
		ended.Failure, ended.Summary, ended.Totals = result.Failure, result.Summary, report.TotalsOf(&result.Verdict)
	}
	console.name = j.name
	word := "FAIL"
	if ended.Pass {
		word = "PASS"
	}
	if ended.Earlier {
		word += " (earlier)"
	}
	s.mu.Lock()
	s.done = append(s.done, ended)
	count := len(s.done)
	s.mu.Unlock()
	console.say(fmt.Sprintf("%d of %d: %s %s: %s", count, len(s.jobs), j.name, word, ended.Why()))
	if err := s.write(s.sum()); err != nil {
		console.say(err.Error())
	}
	return ended.Pass
}

// passedBefore returns the result in a run's folder if it is of the same command and
// version, and passed. Otherwise it returns nil.
func passedBefore(o run.Options) *run.Result {
	result, err := jsonfile.Read[run.Result](filepath.Join(o.Out, "result.json"))
	if err != nil || !result.Pass || result.Meta.CommandLine != o.CommandLine || result.Meta.Version != o.Version {
		return nil
	}
	return result
}

// sum adds up what is done, in the order of the jobs.
func (s *series) sum() report.Index {
	s.mu.Lock()
	defer s.mu.Unlock()
	sum := report.Index{Title: s.title, Started: s.started, Wanted: len(s.jobs)}
	for _, j := range s.jobs {
		sum.Version = j.options.Version
		for _, f := range s.done {
			if f.Name != j.name {
				continue
			}
			sum.Runs = append(sum.Runs, f)
			if f.Pass {
				sum.Passed++
			}
			sum.Add(f.Totals)
		}
	}
	return sum
}

// write writes suite.json and index.html.
func (s *series) write(sum report.Index) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := jsonfile.Write(filepath.Join(s.out, "suite.json"), sum); err != nil {
		return err
	}
	return report.WriteIndex(filepath.Join(s.out, "index.html"), sum)
}

// tellAll prints the last line: what passed, or which did not.
func tellAll(s report.Index, what string) error {
	if s.Passed == s.Wanted {
		fmt.Printf("jepsen: PASS %s; %s, %d operations, %d acknowledged appends\n", report.Headline(s.Messages), what,
			s.Operations, s.AcknowledgedAppends)
		return nil
	}
	var failed []string
	for _, f := range s.Runs {
		if !f.Pass {
			failed = append(failed, fmt.Sprintf("%s (%s)", f.Name, f.Why()))
		}
	}
	fmt.Printf("jepsen: FAIL %s; %d of %d passed; %s\n", report.Headline(s.Messages), s.Passed, s.Wanted,
		strings.Join(failed, "; "))
	return errFail
}

// oneLine is an error's text without line breaks.
func oneLine(err error) string { return strings.ReplaceAll(err.Error(), "\n", "; ") }
