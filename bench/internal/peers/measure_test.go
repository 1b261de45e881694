package peers

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"tidemark/bench/internal/suite"
	"tidemark/bench/system"
	"tidemark/testbed/load"
	testbed "tidemark/testbed/measure"
)

// fake is a system that answers a call in 10 ms, and catches up in a second. It notes what happens to it.
type fake struct {
	diary   []string
	dir     string
	callErr error
}

func (f *fake) Describe() system.Description { return system.Description{Title: "Fake (one node)"} }

func (f *fake) Prepare(context.Context, system.Env) (string, error) { return "v1", nil }

func (f *fake) Start(_ context.Context, dir string) (system.Cluster, error) {
	f.dir, f.diary = dir, append(f.diary, "start")
	return f, os.WriteFile(dir+"/data", nil, 0o600)
}

func (f *fake) PIDs() []int { return []int{os.Getpid()} }

func (f *fake) Fill(context.Context, *system.Work) error {
	f.diary = append(f.diary, "fill")
	return nil
}

func (f *fake) Open(_ context.Context, _ *system.Work, way string) (*system.Driver, error) {
	f.diary = append(f.diary, way)
	return &system.Driver{
		Call: func(context.Context, int) error {
			time.Sleep(10 * time.Millisecond)
			return f.callErr
		},
		CatchUp: func(context.Context) error {
			time.Sleep(time.Second)
			return nil
		},
		Simulate: func(_ context.Context, l load.Load) (m testbed.Run, err error) {
			m.PerSecond, m.Servers = float64(l.Callers), testbed.ServerUse{Processor: time.Microsecond, Written: 3}
			return m, nil
		},
		Close: func() {},
	}, nil
}

func (f *fake) Stop() error {
	f.diary = append(f.diary, "stop")
	return nil
}

func TestRatesCountTheUnitsOfTheWorkload(t *testing.T) {
	for kind, want := range map[system.Kind]float64{
		system.Append: 100, system.Read: 100 * system.Page, system.Tail: 10 * 200, system.Day: 1,
	} {
		synctest.Test(t, func(t *testing.T) {
			work := system.Work{Kind: kind, Callers: 1, Timelines: 10, Backlog: 200, Duration: 2 * time.Second}
			m, err := measure(t.Context(), &fake{}, &work, "")
			if err != nil || m.PerSecond < 0.98*want || m.PerSecond > 1.02*want || m.Memory == 0 {
				t.Errorf("%s: %+v, %v; want %v a second", kind, m, err, want)
			}
			if kind == system.Day && (m.CPU != time.Microsecond || m.Written != 3) {
				t.Errorf("the day lacks what its nodes reported: %+v", m)
			}
		})
	}
}

// runOn runs the experiment of a workload on the fake, and returns its page.
func runOn(t *testing.T, f *fake, work system.Work) (string, error) {
	e := experiment(work, nil)
	e.Variants = []suite.Variant{Other("fake", f, work, "way", record(work))}
	e.Rounds, e.Unpublished = 2, false
	r := &suite.Runner{
		Builds: []suite.Build{{Name: suite.Current}}, Dir: t.TempDir(), Page: filepath.Join(t.TempDir(), "page.md"),
		Out: io.Discard, Progress: io.Discard,
	}
	if err := r.Run(t.Context(), []suite.Experiment{e}); err != nil {
		return "", err
	}
	page, err := os.ReadFile(r.Page)
	return string(page), err
}

// A system that cannot keep the rate has no latency, but the rate that it reached. Its load ends early.
func TestSteadyLoad(t *testing.T) {
	for rate, want := range map[float64]string{
		90:  "| fake | 90 | no | 10ms | 10ms | 10ms | 10ms |",
		200: "| messages/s | gave up | CPU/message |",
	} {
		synctest.Test(t, func(t *testing.T) {
			begun := time.Now()
			page, err := runOn(t, &fake{}, system.Work{Kind: system.Steady, Callers: 1, Rate: rate, Duration: time.Minute})
			if err != nil || !strings.Contains(page, want) || !strings.Contains(page, ", Fake v1;") {
				t.Errorf("no %q, or no version: %v\n%s", want, err, page)
			}
			if took := time.Since(begun); rate == 200 && (took > time.Minute || !strings.Contains(page, " | yes | ")) {
				t.Errorf("after %v:\n%s", took, page)
			}
		})
	}
}

func TestEachTurnHasNewServersAndLeavesNoData(t *testing.T) {
	for failure, want := range map[error][]string{
		nil:                     {"start", "fill", "way", "stop", "start", "fill", "way", "stop"},
		errors.New("no leader"): {"start", "fill", "way", "stop"},
	} {
		synctest.Test(t, func(t *testing.T) {
			f := &fake{callErr: failure}
			_, err := runOn(t, f, system.Work{Kind: system.Read, Callers: 1, Backlog: 1, Duration: time.Second})
			if (err == nil) != (failure == nil) || !slices.Equal(f.diary, want) {
				t.Errorf("calls return %v: got %q, %v", failure, f.diary, err)
			}
			if _, err := os.Stat(f.dir); err == nil {
				t.Errorf("calls return %v: %s is left", failure, f.dir)
			}
		})
	}
}

func TestGoalsNameVariantsAndFiguresThatExist(t *testing.T) {
	systems := []string{"tidemark"}
	for _, s := range others() {
		systems = append(systems, s.Describe().Name)
	}
	found := 0
	for _, work := range system.Works() {
		e := experiment(work, systems)
		has := func(name string) bool {
			return slices.ContainsFunc(e.Variants, func(v suite.Variant) bool { return v.Name == name })
		}
		for _, g := range e.Goals {
			found++
			if !has(g.Variant) || (g.Over != "" && !has(g.Over)) || !slices.Contains(e.Tables[0].Figures, g.Figure) {
				t.Errorf("%s cannot measure %+v", e.Name, g)
			}
		}
	}
	if found != 22 {
		t.Errorf("the workloads have %d goals", found)
	}
}
