package sim

import (
	"flag"
	"fmt"
	"slices"
	"testing"
	"time"

	"tidemark/testbed/depth"
)

var backlogs = flag.Int("sim.backlogs", 0, "how many seeds to simulate of each kind of backlog; 0 follows the depth")

// backlogOptions has one round of one of backlogFaults, and no other fault.
func backlogOptions(name string, seed uint64) Options {
	o := Options{
		Seed: seed, backlog: name, Duration: oneInstall, Nodes: 5 - 2*int(seed%2), LogStore: seed/2%2 == 1,
		TrailingTime: 10 * time.Minute, fewFlushes: true,
	}
	if name == "slow-install" {
		o.TrailingTime = transferTrailing
	}
	return o
}

// A majority serves although it needs a node with a backlog, and that node shows its clients nothing stale or removed.
func TestBacklogs(t *testing.T) {
	t.Parallel()
	for _, f := range backlogFaults {
		seeds := uint64(*backlogs)
		if seeds == 0 && (depth.Deep() || slices.Contains([]string{"slow-winner", "slow-replay-twice"}, f.name)) {
			seeds = depth.Seeds(4)
		}
		for seed := *first; seed < *first+seeds; seed++ {
			t.Run(fmt.Sprintf("%s/seed=%d", f.name, seed), func(t *testing.T) {
				t.Parallel()
				result, verdict := judge(t, backlogOptions(f.name, seed))
				for _, err := range result.Failures {
					t.Error(err)
				}
				for _, a := range verdict.Anomalies {
					t.Errorf("%s: %s: %s", a.Checker, a.Timeline, a.Summary)
				}
				// A leader takes new entries only as fast as it applies them.
				if s := result.serving; s.Judged <= afterwards || (s.Backlog < time.Second && f.name != "slow-leader") {
					t.Errorf("the run shows nothing: %v were judged, and the longest backlog was %v", s.Judged, s.Backlog)
				}
				t.Logf("a backlog of %v, %v judged of %v; %s", result.serving.Backlog, result.serving.Judged, result.Virtual,
					faultsOf(result))
			})
		}
	}
}

// faultsOf lists the faults of a run with their times, to which the findings refer.
func faultsOf(result *Result) (list string) {
	for _, f := range result.History.Faults {
		list += fmt.Sprintf("\n%v to %v: %s %s", f.From.Round(time.Millisecond), f.To.Round(time.Millisecond), f.Name, f.Target)
	}
	return list
}
