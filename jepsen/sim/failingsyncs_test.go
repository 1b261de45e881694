package sim

import (
	"testing"
	"time"

	"tidemark/testbed/depth"
)

// The faults that find the planted bug SettleLate do no harm without it.
func TestFailingSyncs(t *testing.T) {
	t.Parallel()
	result, verdict := judge(t, Options{Seed: *first, LogStore: true, FailingSyncs: true, Duration: depth.Pick(30*time.Second, 3*time.Minute)})
	for _, err := range result.Failures {
		t.Error(err)
	}
	for _, a := range verdict.Anomalies {
		t.Errorf("%s: %s: %s", a.Checker, a.Timeline, a.Summary)
	}
	if result.SelfEnded == 0 {
		t.Error("no sync failed; the run shows nothing")
	}
}
