package sim

import (
	"flag"
	"fmt"
	"strings"
	"testing"
	"time"

	"tidemark/testbed/depth"
)

var silences = flag.Int("sim.silences", 0, "how many seeds of each mix to judge by their silence; 0 follows the depth")

// Virtual time is a host without other load. A silence that is too long here is the product's.
func TestSilence(t *testing.T) {
	t.Parallel()
	cases := []struct {
		mix   string
		nodes int
	}{{"kill+partition", 3}, {"kill+partition", 5}, {"kill", 5}, {"partition", 5}}
	seeds, duration := *silences, time.Minute
	if seeds == 0 {
		cases = cases[:depth.Pick(1, len(cases))]
		seeds, duration = depth.Pick(1, 3), depth.Pick(15*time.Second, duration)
	}
	for _, c := range cases {
		for seed := *first; seed < *first+uint64(seeds); seed++ {
			t.Run(fmt.Sprintf("%s/%d/seed=%d", c.mix, c.nodes, seed), func(t *testing.T) {
				t.Parallel()
				result, verdict := judge(t, Options{
					Seed: seed, Nodes: c.nodes, Clients: c.nodes, Duration: duration,
					silence:          strings.ReplaceAll(c.mix, "+", " "),
					SnapshotInterval: 5 * time.Second, TrailingTime: 2 * time.Second,
				})
				for _, err := range result.Failures {
					t.Error(err)
				}
				for _, a := range verdict.Anomalies {
					t.Errorf("%s: %s", a.Checker, a.Summary)
				}
				if verdict.Silence.Judged <= afterwards {
					t.Errorf("only %v were judged, which is no more than the time after the faults", verdict.Silence.Judged)
				}
				t.Logf("longest silence: %v from %v on", verdict.Silence, verdict.Silence.From)
				for _, f := range result.History.Faults {
					if t.Failed() {
						t.Logf("%v to %v: %s %s", f.From, f.To, f.Name, f.Target)
					}
				}
			})
		}
	}
}
