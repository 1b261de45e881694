package experiments

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"slices"
	"strings"
	"time"

	"tidemark/bench/internal/suite"
	"tidemark/testbed/load"
)

// Rush measures a whole messenger, from one user's device to another's.
func Rush(set *flag.FlagSet) func() ([]suite.Experiment, error) {
	more := set.String("rush-flags", "", "more `flags` of tidemark bench rush")
	measure := func(ctx context.Context, t *suite.Turn) error {
		words := []string{t.Driver, "bench", "rush", "--local=3", "--binary", t.Build.Path, "--output=json"}
		out, err := t.Output(ctx, slices.Concat(words, strings.Fields(*more))...)
		if err != nil {
			return err
		}
		var report struct {
			Shape struct{ Users, Online float64 }
			Pace  struct {
				Duration time.Duration `json:"duration_ns"`
			}
			Results []rushResult
		}
		if err := json.Unmarshal(out, &report); err != nil {
			return fmt.Errorf("the report of tidemark bench rush: %w", err)
		}
		if len(report.Results) != 1 {
			return fmt.Errorf("tidemark bench rush has %d results; compare builds by --baseline", len(report.Results))
		}
		t.Record("users", suite.Number, report.Shape.Users)
		t.Record("those who are online", suite.Number, report.Shape.Online)
		t.RecordTime("time at each rate", report.Pace.Duration)
		report.Results[0].record(t)
		return nil
	}
	return func() ([]suite.Experiment, error) {
		return []suite.Experiment{{
			Name: "rush",
			Method: "`tidemark bench rush` searches for the sustained rate of three nodes and a gateway. The mode " +
				"full adds webhooks, notifications and search.",
			Variants: []suite.Variant{{Name: "messenger", Load: measure}},
			Goals:    []suite.Goal{{Figure: fullOverPlain, Variant: "messenger", AtLeast: 0.6}},
		}}, nil
	}
}

const fullOverPlain = "sustained rate, full ÷ plain"

type rushResult struct {
	FullOverPlain float64       `json:"full_over_plain_rate"`
	BareAppend    time.Duration `json:"bare_append_cpu_ns"`
	Idle          time.Duration `json:"idle_cpu_per_second_ns"`
	DeviceMemory  float64       `json:"gateway_bytes_per_idle_device"`
	LargePost     time.Duration `json:"large_post_ns"`
	Modes         []struct {
		Name      string
		Sustained int `json:"sustained_rate"`
		Steps     []struct {
			Rate      int
			Latency   load.Latency
			Direct    load.Latency  `json:"direct_latency"`
			CPU       time.Duration `json:"cpu_per_message_ns"`
			LagGrowth time.Duration `json:"lag_growth_ns"`
			Inboxes   float64       `json:"inboxes_per_message"`
		}
	}
}

func (r *rushResult) record(t *suite.Turn) {
	for _, m := range r.Modes {
		if state, large := strings.CutPrefix(m.Name, "large-"); large {
			t.RecordTime("p99 of direct messages beside "+state+" large conversations", m.Steps[0].Direct.P99)
			continue
		}
		t.Record(m.Name+": sustained messages/s", suite.Number, float64(m.Sustained))
		for _, step := range m.Steps {
			if step.Rate == m.Sustained {
				t.RecordTime(m.Name+": p50 at that rate", step.Latency.P50)
				t.RecordTime(m.Name+": p99 at that rate", step.Latency.P99)
				t.RecordTime(m.Name+": CPU of all servers for a message", step.CPU)
				t.Record(m.Name+": inboxes of a message", suite.Number, step.Inboxes)
				t.RecordTime(m.Name+": most that any lag grew", step.LagGrowth)
			}
		}
	}
	if r.LargePost > 0 {
		t.RecordTime("a post to the large group, with no other load", r.LargePost)
	}
	if r.FullOverPlain > 0 {
		t.Record(fullOverPlain, suite.Number, r.FullOverPlain)
	}
	t.RecordTime("CPU of all nodes for a bare append", r.BareAppend)
	t.RecordTime("CPU of all servers in an idle second", r.Idle)
	t.Record("live memory of the gateway for an idle device", suite.Bytes, r.DeviceMemory)
}
