package sim

import (
	"testing"
	"time"

	"tidemark/testbed/bubble"
	"tidemark/testbed/depth"
)

// removalOptions leaves it to the nemesis when a store is flushed.
func removalOptions(seed uint64) Options {
	return Options{
		Seed: seed, removals: true, LogStore: seed%2 == 0, SnapshotInterval: time.Hour,
		Duration: depth.Pick(30*time.Second, 3*time.Minute),
	}
}

// A node that is back alone shows no text and accepts no access that it had shown as removed, and still answers.
func TestCrashBringsNothingBack(t *testing.T) {
	t.Parallel()
	for seed := *first; seed < *first+uint64(depth.Pick(1, 8)); seed++ {
		dir := t.TempDir()
		var result *Result
		bubble.RunBare(t, func(*testing.T) { result = Run(removalOptions(seed), dir) })
		for _, err := range result.Failures {
			t.Errorf("seed %d: %v", seed, err)
		}
		c := result.scenarios
		if c.Removals == 0 || c.Refusals == 0 || c.Alone == 0 {
			t.Errorf("seed %d shows too little: %v", seed, c)
		}
		t.Logf("seed %d: %d crashes of all nodes, %v", seed, len(result.History.Faults), c)
	}
}
