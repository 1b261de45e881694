package sim

import (
	"testing"
	"time"

	"tidemark/testbed/depth"
)

// The planted bugs commit-of-other-term and old-answer are found by these runs.
func deposalOptions(seed uint64) Options {
	return Options{Seed: seed, Nodes: 3 + 2*int(seed/2%2), Duration: depth.Pick(20*time.Second, time.Minute), deposals: true}
}

// A leader that was replaced serves no stale read, and applies none of the entries that only it has.
func TestDeposals(t *testing.T) {
	t.Parallel()
	var taken shortcuts
	for seed := *first; seed < *first+uint64(depth.Pick(1, 8)); seed++ {
		result, verdict := judge(t, deposalOptions(seed))
		for _, err := range result.Failures {
			t.Errorf("seed %d: %v", seed, err)
		}
		for _, a := range verdict.Anomalies {
			t.Errorf("seed %d: %s: %s", seed, a.Checker, a.Summary)
		}
		if result.Terms < 3 {
			t.Errorf("seed %d: no leader was replaced; the last term is %d", seed, result.Terms)
		}
		taken.add(result.shortcuts)
	}
	if taken.questions == 0 || taken.fromReads == 0 || taken.announced == 0 {
		t.Errorf("the runs leave out a quick way of reads: %+v", taken)
	}
}
