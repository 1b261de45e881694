package suite

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"tidemark/bench/system"
	"tidemark/client"
	"tidemark/internal/auth/signin"
	"tidemark/testbed/load"
	"tidemark/testbed/localcluster"
	"tidemark/testbed/measure"
)

// Turn is a running cluster, and what a load records on it. It is not safe for concurrent use.
type Turn struct {
	*localcluster.Cluster
	// Build runs the servers. Driver is the path of the current build, which can make the same load for all builds.
	Build  Build
	Driver string
	// Dir is removed with the cluster. Results stays, and is set only for a load.
	Dir, Results string
	// SDK and Plan have the rights of the admin. They are not set if there are no nodes.
	SDK  *client.Client
	Plan measure.Plan
	// Part counts from 0. See Experiment.Parts.
	Part int

	runner     *Runner
	other      system.Servers
	serveFlags []string
	cleanups   []func() error
	measured   measured
}

// Say reports progress.
func (t *Turn) Say(format string, args ...any) { t.runner.say("  "+format, args...) }

// Defer has cleanup called after the nodes have exited.
func (t *Turn) Defer(cleanup func() error) { t.cleanups = append(t.cleanups, cleanup) }

// Record adds a figure. Figures of the same name share a row.
func (t *Turn) Record(name string, unit Unit, value float64) {
	t.Say("  %s: %s", name, unit.text(value))
	t.measured.Figures = append(t.measured.Figures, Figure{name, unit, value})
}

// RecordTime is Record for a duration.
func (t *Turn) RecordTime(name string, d time.Duration) { t.Record(name, Nanoseconds, float64(d)) }

// RecordChoice is Record for one of two words.
func (t *Turn) RecordChoice(name, yes, no string, isYes bool) {
	value := 0.0
	if isYes {
		value = 1
	}
	t.Record(name, Unit(no+"|"+yes), value)
}

// Draw adds curves.
func (t *Turn) Draw(curves ...Curve) { t.measured.Curves = append(t.measured.Curves, curves...) }

// Client returns another client of the cluster, which is closed with it. token is empty in a cluster without
// certificates.
func (t *Turn) Client(token string) (*client.Client, error) {
	sdk, err := signin.Credentials{TLS: t.Plan.Credentials.TLS, Token: token}.Client(t.Endpoints())
	if err == nil {
		t.Defer(sdk.Close)
	}
	return sdk, err
}

// Measure makes calls, and returns what the nodes used meanwhile. A call that fails is an error.
func (t *Turn) Measure(
	ctx context.Context, l load.Load, call func(context.Context) error,
) (load.Measured, measure.Usage, error) {
	plan := t.Plan
	plan.Load = l
	return plan.Measure(ctx, func(ctx context.Context, _ int) error { return call(ctx) })
}

// MeasureCalls is Measure for n calls in a closed loop. Use it before a figure of size: in a fixed time, a faster build
// writes more.
func (t *Turn) MeasureCalls(
	ctx context.Context, n, callers int, call func(context.Context) error,
) (m load.Measured, used measure.Usage, err error) {
	before, err := t.Plan.Sample(ctx)
	if err != nil {
		return m, used, err
	}
	var mu sync.Mutex
	var started atomic.Int64
	begin, latency := time.Now(), load.NewHistogram()
	// Each would hand out the calls through a channel, which takes CPU time from the nodes.
	group, calling := errgroup.WithContext(ctx)
	for range callers {
		group.Go(func() (err error) {
			for err == nil && started.Add(1) <= int64(n) {
				ctx, cancel := context.WithTimeout(calling, Patience)
				begun := time.Now()
				err = call(ctx)
				took := time.Since(begun)
				cancel()
				mu.Lock()
				latency.Record(took)
				mu.Unlock()
			}
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return m, used, err
	}
	m = load.Measured{Calls: int64(n), Lasted: time.Since(begin), Latency: latency.Latency()}
	m.PerSecond = float64(n) / m.Lasted.Seconds()
	after, err := t.Plan.Sample(ctx)
	return m, after.Since(before), err
}

// Each calls do for 0 to n-1, with so many calls in flight. It returns the first error.
func Each(ctx context.Context, n, callers int, do func(ctx context.Context, i int) error) error {
	numbers := func(pass func(int) bool) {
		for i := range n {
			if !pass(i) {
				return
			}
		}
	}
	return measure.InParallel(ctx, callers, numbers, func(ctx context.Context, i int) error {
		ctx, cancel := context.WithTimeout(ctx, Patience)
		defer cancel()
		return do(ctx, i)
	})
}

// ClientFlags returns the flags by which a command of tidemark reaches the cluster as its admin.
func (t *Turn) ClientFlags() []string {
	flags := []string{"--endpoints", strings.Join(t.Endpoints(), ",")}
	if t.Certificates != nil {
		flags = append(flags, "--ca", t.Certificates.Files().CA, "--token-file", t.Certificates.KeyFile())
	}
	return flags
}

// Output runs a command in the root of the repository, and returns its standard output, also after an error.
func (t *Turn) Output(ctx context.Context, words ...string) ([]byte, error) {
	var out bytes.Buffer
	err := t.runner.execute(ctx, &out, words)
	return out.Bytes(), err
}

// Bench runs "tidemark bench" on the cluster, and decodes its JSON into report. The binary is Driver, or Build.Path
// for a command that runs servers of its own.
func (t *Turn) Bench(ctx context.Context, binary string, report any, args ...string) error {
	own := []string{"--output", "json", "--http", strings.Join(t.Plan.HTTP, ",")}
	out, err := t.Output(ctx, slices.Concat([]string{binary, "bench"}, args, own, t.ClientFlags())...)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(out, report); err != nil {
		return fmt.Errorf("the report of tidemark bench %s: %w", args[0], err)
	}
	return nil
}

// DiskUse returns the bytes below a part of a data directory, such as "store", as the mean of the nodes.
func (t *Turn) DiskUse(part string) (mean float64, err error) {
	add := func(_ string, entry fs.DirEntry, err error) error {
		var info fs.FileInfo
		if err == nil {
			info, err = entry.Info()
		}
		if err == nil && info.Mode().IsRegular() {
			mean += float64(info.Size()) / float64(len(t.Nodes))
		}
		if errors.Is(err, fs.ErrNotExist) { // the node has just removed it
			return nil
		}
		return err
	}
	for _, node := range t.Nodes {
		if err := filepath.WalkDir(filepath.Join(node.DataDir, part), add); err != nil {
			return 0, err
		}
	}
	return mean, nil
}
