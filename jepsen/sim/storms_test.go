package sim

import (
	"testing"
	"time"

	"tidemark/internal/raftlog"
	"tidemark/testbed/depth"
)

// Each run checks the bound on the work of an entry. These runs fill entries up to it, while processes end.
func TestStorms(t *testing.T) {
	t.Parallel()
	var done storms
	heaviest := 0
	seeds := uint64(depth.Pick(1, 4))
	for seed := *first; seed < *first+seeds || seed < *first+seeds+spareSeeds && done.trims == 0; seed++ {
		duration := depth.Pick(8*time.Second, 40*time.Second)
		result, verdict := judge(t, Options{Seed: seed, Clients: 1, Duration: duration, storms: true})
		for _, err := range result.Failures {
			t.Errorf("seed %d: %v", seed, err)
		}
		for _, a := range verdict.Anomalies {
			t.Errorf("seed %d: %s: %s", seed, a.Checker, a.Summary)
		}
		done.fanOuts += result.storms.fanOuts
		done.recalls += result.storms.recalls
		done.trims += result.storms.trims
		heaviest = max(heaviest, result.heaviest)
	}
	t.Logf("waves: %+v; the heaviest entry of several commands wrote %d records", done, heaviest)
	if done.fanOuts == 0 || done.recalls == 0 || done.trims == 0 || heaviest < raftlog.MaxEntryWeight*3/4 {
		t.Error("the runs did not come near the bound with each kind of command")
	}
}
