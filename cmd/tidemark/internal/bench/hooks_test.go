//go:build e2e

package bench

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/time/rate"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/hooks/signature"
	"tidemark/internal/testbed/child"
	"tidemark/internal/testbed/localcluster"
	"tidemark/internal/testbed/measure"
)

var (
	hookRound   = flag.Duration("round", 10*time.Second, "how long each load of BenchmarkHooks lasts")
	hookPrefix  = flag.String("prefix", "", "--prefix of the hooks of BenchmarkHooks, such as conv/")
	hookBacklog = flag.Int("backlog", 1_000_000, "how many events BenchmarkHooks appends while the endpoint is down")
)

// Full load is so many callers, with messages of so many bytes to so many timelines.
const hookCallers, hookPayload, hookTimelines = 1024, 256, 1000

// hookBench is a cluster and an endpoint that only counts.
type hookBench struct {
	*messengerCluster
	endpoint *httptest.Server
	down     atomic.Bool
	events   atomic.Int64
	started  int
}

// BenchmarkHooks measures what a hook costs the cluster, whether it keeps up, and its memory through an outage.
func BenchmarkHooks(b *testing.B) {
	for _, part := range []struct {
		name string
		run  func(*hookBench)
	}{{"load", (*hookBench).load}, {"outage", (*hookBench).outage}, {"undelivered", (*hookBench).undelivered}} {
		b.Run(part.name, func(b *testing.B) {
			h := &hookBench{messengerCluster: startMessenger(b, b.TempDir(), 3)}
			h.endpoint = httptest.NewServer(h)
			defer h.endpoint.Close()
			part.run(h)
		})
	}
}

var bodies = sync.Pool{New: func() any { return new(bytes.Buffer) }}

func (h *hookBench) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body := bodies.Get().(*bytes.Buffer)
	defer bodies.Put(body)
	body.Reset()
	if _, err := body.ReadFrom(r.Body); err != nil || h.down.Load() {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	h.events.Add(int64(bytes.Count(body.Bytes(), []byte(`{"id":"`))))
}

// hookServer is the process of a new hook.
type hookServer struct {
	*child.Process
	admin string
}

func (h *hookBench) startHook(args ...string) hookServer {
	dir := h.b.TempDir()
	secret := filepath.Join(dir, "secret")
	h.check(os.WriteFile(secret, []byte(signature.NewSecret()), 0o600))
	addresses, err := localcluster.FreeAddresses(1)
	h.check(err)
	h.started++
	h.events.Store(0)
	s := hookServer{admin: addresses[0]}
	cmd := exec.Command(h.binary, "hooks", "serve", "--name", fmt.Sprint("bench", h.started), "--url", h.endpoint.URL,
		"--secret-file", secret, "--hooks-admin-listen", s.admin, "--max-backoff", "1s", "--prefix", *hookPrefix,
		"--endpoints", strings.Join(h.Endpoints(), ","), "--ca", h.Certificates.Files().CA,
		"--token-file", h.Certificates.KeyFile())
	cmd.Args = append(cmd.Args, args...)
	s.Process, err = child.Start("hooks", filepath.Join(dir, "log"), cmd, nil)
	h.check(err)
	h.check(s.WaitReady(h.b.Context(), func(ctx context.Context) error {
		return localcluster.Ready(ctx, http.DefaultClient, s.admin)
	}))
	return s
}

func (h *hookBench) metric(s hookServer, name string) float64 {
	_, page, err := localcluster.Get(h.b.Context(), http.DefaultClient, s.admin, "/metrics")
	h.check(err)
	found := regexp.MustCompile(`(?m)^` + name + `\S* (\S+)$`).FindStringSubmatch(string(page))
	if found == nil {
		h.b.Fatal("there is no metric ", name)
	}
	value, err := strconv.ParseFloat(found[1], 64)
	h.check(err)
	return value
}

// await polls until a condition holds, and returns how long that took.
func (h *hookBench) await(what string, holds func() bool) time.Duration {
	began := time.Now()
	for tick := time.Tick(50 * time.Millisecond); !holds(); <-tick {
		if time.Since(began) > 10*time.Minute {
			h.b.Fatal("waited in vain for ", what)
		}
	}
	return time.Since(began)
}

// appendWhile appends at full load, and counts the appends.
func (h *hookBench) appendWhile(appended *atomic.Int64, more func() bool) {
	h.each(hookCallers, hookCallers, func(ctx context.Context, _ int) error {
		for more() {
			draft := measure.Draft(churnGroup(rand.IntN(hookTimelines)), hookPayload)
			if _, err := h.sdk.Append(ctx, draft); err != nil {
				return err
			}
			appended.Add(1)
		}
		return nil
	})
}

// round returns the appends and the events of a second, after a second of warming up, and all appends. It
// makes at most limit appends a second.
func (h *hookBench) round(limit rate.Limit) (appends, events float64, total int64) {
	var appended atomic.Int64
	var ended atomic.Bool
	go func() {
		defer ended.Store(true)
		time.Sleep(time.Second)
		began, appendsBefore, eventsBefore := time.Now(), appended.Load(), h.events.Load()
		time.Sleep(*hookRound)
		appends = float64(appended.Load()-appendsBefore) / time.Since(began).Seconds()
		events = float64(h.events.Load()-eventsBefore) / time.Since(began).Seconds()
	}()
	pace := rate.NewLimiter(limit, 1)
	h.appendWhile(&appended, func() bool { return pace.Wait(h.b.Context()) == nil && !ended.Load() })
	return appends, events, appended.Load()
}

// roundWithHook returns the appends of a second, and the events for each of them.
func (h *hookBench) roundWithHook(limit rate.Limit) (appends, keepingUp float64) {
	s := h.startHook()
	appends, events, total := h.round(limit)
	late := h.await("the last event", func() bool { return h.events.Load() >= total })
	cpu := h.metric(s, "process_cpu_seconds_total") / float64(total) * 1e6
	h.b.Logf("events/s ÷ appends/s: %.0f ÷ %.0f = %.3f; the last event came %v after the load; %.1f µs of the "+
		"server's CPU an event", events, appends, events/appends, late.Round(time.Millisecond), cpu)
	h.check(s.Stop(h.b.Context()))
	return appends, events / appends
}

func (h *hookBench) load() {
	var keepingUp, full []float64
	without := func() float64 {
		appends, _, _ := h.round(rate.Inf)
		full = append(full, appends)
		return appends
	}
	with := func() float64 {
		appends, ratio := h.roundWithHook(rate.Inf)
		keepingUp = append(keepingUp, ratio)
		return appends
	}
	median := func(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }
	h.round(rate.Inf) // it warms up
	h.b.ReportMetric(medianRatio(h.b, "appends/s with ÷ without", 5, with, without), "with/without")
	h.b.ReportMetric(median(keepingUp), "events/appends")
	_, atHalf := h.roundWithHook(rate.Limit(median(full) / 2))
	h.b.ReportMetric(atHalf, "events/appends-at-half")
}

func (h *hookBench) outage() {
	const resident, mib = "process_resident_memory_bytes", 1 << 20
	s := h.startHook()
	time.Sleep(3 * time.Second)
	idle := h.metric(s, resident)
	h.down.Store(true)
	var appended atomic.Int64
	began := time.Now()
	h.appendWhile(&appended, func() bool { return appended.Load() < int64(*hookBacklog) })
	appends := float64(appended.Load()) / time.Since(began).Seconds()
	after := h.metric(s, resident)
	h.down.Store(false)
	h.await("the first event", func() bool { return h.events.Load() > 0 })
	peak, rest := after, appended.Load()-h.events.Load()
	took := h.await("the backlog", func() bool {
		peak = max(peak, h.metric(s, resident))
		return h.events.Load() >= appended.Load()
	})
	events := float64(rest) / took.Seconds()
	h.b.Logf("resident MiB: idle %.1f, after the outage %.1f, at most %.1f while catching up",
		idle/mib, after/mib, peak/mib)
	h.b.Logf("%d events were appended at %.0f/s, and sent at %.0f/s", appended.Load(), appends, events)
	h.b.ReportMetric(after/idle, "outage/idle")
	h.b.ReportMetric(peak/idle, "peak/idle")
	h.b.ReportMetric(events/appends, "catch-up/appends")
	h.check(s.Stop(h.b.Context()))
}

// undelivered measures how fast a backlog of direct messages is judged, if all or none of them were stored.
func (h *hookBench) undelivered() {
	const chats = 5000
	h.each(chats, 64, func(ctx context.Context, n int) error {
		_, err := h.sdk.SetParticipants(ctx, churnGroup(n), joins(2, func(i int) int { return 2*n + i }))
		return err
	})
	for _, stored := range []bool{true, false} {
		args := []string{"--events", "undelivered", "--undelivered-after", "0s"}
		h.check(h.startHook(args...).Stop(h.b.Context())) // this stores the position
		h.each(chats, 64, func(ctx context.Context, n int) error {
			draft := measure.Draft(churnGroup(n), hookPayload)
			draft.Sender = fmt.Sprint("u", 2*n)
			sent, err := h.sdk.Append(ctx, draft, client.FanOut())
			if err == nil && stored {
				_, err = h.sdk.Ack(ctx, tidemark.ReaderID(fmt.Sprint("u", 2*n+1, "#phone")),
					client.AckItem{Timeline: draft.Timeline, Delivered: sent.SeqID})
			}
			return err
		})
		h.started-- // the same hook again
		s := h.startHook(args...)
		took := h.await("all entries", func() bool { return h.metric(s, "tidemark_hooks_inbox_due_total") >= chats })
		if got := h.events.Load(); stored && got != 0 || !stored && got != chats {
			h.b.Fatalf("%d events have come", got)
		}
		h.b.ReportMetric(chats/took.Seconds(), map[bool]string{true: "stored/s", false: "undelivered/s"}[stored])
		h.check(s.Stop(h.b.Context()))
	}
}
