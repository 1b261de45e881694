package experiments

import (
	"bytes"
	"cmp"
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"tidemark/bench/internal/suite"
	"tidemark/bench/process"
	"tidemark/messenger/hooks/signature"
	"tidemark/testbed/child"
	"tidemark/testbed/load"
	"tidemark/testbed/localcluster"
	"tidemark/testbed/measure"
)

// Full load is so many callers, with messages to so many timelines.
const hookCallers, hookTimelines = 1024, 1000

type hookConfig struct {
	round   time.Duration
	prefix  string
	backlog int
}

// Hooks measures what a hook costs the cluster, whether it keeps up, and how it works off a backlog.
func Hooks(set *flag.FlagSet) func() ([]suite.Experiment, error) {
	c := &hookConfig{}
	set.DurationVar(&c.round, "round", 10*time.Second, "how long each load lasts")
	set.StringVar(&c.prefix, "prefix", "", "--prefix of the hook, such as conv/")
	set.IntVar(&c.backlog, "backlog", 1_000_000, "events that are appended while the endpoint is down")
	return func() ([]suite.Experiment, error) {
		cluster := suite.Cluster{Nodes: 3, Secure: true}
		atFullLoad := suite.Experiment{
			Name: "hooks",
			Method: fmt.Sprintf("%s callers append to three new nodes with TLS for %v. The hook server and its "+
				"endpoint, which only counts, run on the same machine.", count(hookCallers), c.round),
			Cluster: cluster,
			Variants: []suite.Variant{
				{Name: "no hook", Load: c.on((*hook).without)}, {Name: "a hook", Load: c.on((*hook).with)},
			},
			Reference: "no hook", Rounds: 3,
		}
		backlog := suite.Experiment{
			Name: "hooks-backlog",
			Method: fmt.Sprintf("%s messages are appended while the endpoint of a hook is down. Then the hook server "+
				"sends their events.", count(c.backlog)),
			Cluster:  cluster,
			Variants: []suite.Variant{{Name: "after an outage", Load: c.on((*hook).outage)}},
		}
		return []suite.Experiment{atFullLoad, backlog}, cmp.Or(
			suite.Within("round", c.round, time.Second, time.Hour),
			suite.Within("backlog", c.backlog, 1, most))
	}
}

// hook is an endpoint that only counts, and the hook server that calls it.
type hook struct {
	*hookConfig
	*suite.Turn
	url              string
	down             atomic.Bool
	appended, events atomic.Int64
	server           *child.Process
	admin            string
}

func (c *hookConfig) on(work func(*hook, context.Context) error) suite.Work {
	return func(ctx context.Context, t *suite.Turn) error {
		h := &hook{hookConfig: c, Turn: t}
		endpoint := httptest.NewServer(h)
		defer endpoint.Close()
		h.url = endpoint.URL
		return cmp.Or(work(h, ctx), h.server.Kill())
	}
}

var bodies = sync.Pool{New: func() any { return new(bytes.Buffer) }}

func (h *hook) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body := bodies.Get().(*bytes.Buffer)
	defer bodies.Put(body)
	body.Reset()
	if _, err := body.ReadFrom(r.Body); err != nil || h.down.Load() {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	h.events.Add(int64(bytes.Count(body.Bytes(), []byte(`{"id":"`))))
}

func (h *hook) serve(ctx context.Context) error {
	secret := filepath.Join(h.Dir, "secret")
	if err := os.WriteFile(secret, []byte(signature.NewSecret()), 0o600); err != nil {
		return err
	}
	addresses, err := localcluster.FreeAddresses(1)
	if err != nil {
		return err
	}
	h.admin = addresses[0]
	cmd := exec.Command(h.Build.Path, slices.Concat([]string{
		"hooks", "serve", "--name", "bench", "--url", h.url, "--secret-file", secret,
		"--hooks-admin-listen", h.admin, "--max-backoff", "1s", "--prefix", h.prefix,
	}, h.ClientFlags())...)
	if h.server, err = child.Start("hooks", filepath.Join(h.Dir, "hooks.log"), cmd, nil); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, suite.Patience)
	defer cancel()
	return h.server.WaitReady(ctx, func(ctx context.Context) error {
		return localcluster.Ready(ctx, http.DefaultClient, h.admin)
	})
}

func (h *hook) metric(ctx context.Context, name string) (float64, error) {
	metrics, err := new(measure.Target).ReadMetrics(ctx, h.admin)
	if err != nil {
		return 0, err
	}
	return metrics.Value(name)
}

// awaitEvents returns the time until the endpoint has so many events.
func (h *hook) awaitEvents(ctx context.Context, events int64) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, suite.Patience)
	defer cancel()
	return suite.Until(ctx, fmt.Sprint("the endpoint has ", events, " events"), func(context.Context) (bool, error) {
		return h.events.Load() >= events, nil
	})
}

func (h *hook) append(ctx context.Context, _ int) error {
	_, err := h.SDK.Append(ctx, measure.Draft(group(rand.IntN(hookTimelines)), messageBytes))
	h.appended.Add(1)
	return err
}

// fullLoad records the rate of appends, and returns the events that came for each of them meanwhile.
func (h *hook) fullLoad(ctx context.Context) (keepingUp float64, err error) {
	var events int64
	note := func() error {
		events = h.events.Load() - events
		return nil
	}
	full := load.Load{Callers: hookCallers, Warmup: 2 * time.Second, Duration: h.round}
	appends, err := full.Run(ctx, h.append, note, note)
	if err != nil {
		return 0, err
	}
	h.Record("appends/s", suite.Number, appends.PerSecond)
	return float64(events) / float64(appends.Calls), nil
}

func (h *hook) without(ctx context.Context) error {
	_, err := h.fullLoad(ctx)
	return err
}

func (h *hook) with(ctx context.Context) error {
	if err := h.serve(ctx); err != nil {
		return err
	}
	keepingUp, err := h.fullLoad(ctx)
	if err != nil {
		return err
	}
	late, err := h.awaitEvents(ctx, h.appended.Load())
	if err != nil {
		return err
	}
	cpu, err := h.metric(ctx, "process_cpu_seconds_total")
	if err != nil {
		return err
	}
	h.Record("events/s ÷ appends/s", suite.Number, keepingUp)
	h.RecordTime("from the last append to the last event", late)
	h.Record("CPU of the hook server for an event", suite.Nanoseconds, cpu*1e9/float64(h.appended.Load()))
	return nil
}

func (h *hook) outage(ctx context.Context) error {
	if err := h.serve(ctx); err != nil {
		return err
	}
	recordPeak := func(when string) {
		h.Record("peak memory of the hook server "+when, suite.Bytes, float64(process.PeakMemory(h.server.PID())))
	}
	recordPeak("before the outage")
	h.down.Store(true)
	if err := suite.Each(ctx, h.backlog, hookCallers, h.append); err != nil {
		return err
	}
	recordPeak("until its end")
	h.down.Store(false)
	// The time of the last backoff does not count.
	if _, err := h.awaitEvents(ctx, 1); err != nil {
		return err
	}
	rest := h.appended.Load() - h.events.Load()
	took, err := h.awaitEvents(ctx, h.appended.Load())
	if err != nil {
		return err
	}
	recordPeak("until the last event")
	if rest > 0 {
		h.Record("events/s of the backlog", suite.Number, float64(rest)/took.Seconds())
	}
	return nil
}
