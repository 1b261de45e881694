package sim

import (
	"fmt"
	"testing"
	"time"

	"tidemark/testbed/depth"
)

// A follower that falls behind the log needs one snapshot, however long it takes, while clients write.
func TestTransfers(t *testing.T) {
	depth.Only(t)
	t.Parallel()
	for seed := *first; seed < *first+uint64(*transfers); seed++ {
		t.Run(fmt.Sprintf("seed=%d", seed), func(t *testing.T) {
			t.Parallel()
			result, verdict := judge(t, Options{Seed: seed, Transfers: true, Duration: 100 * time.Second})
			for _, err := range result.Failures {
				t.Error(err)
			}
			for _, a := range verdict.Anomalies {
				t.Errorf("%s: %s: %s", a.Checker, a.Timeline, a.Summary)
			}
			did := result.Transfers
			if did.Followers == 0 || did.Snapshots == 0 || did.Longest < time.Minute {
				t.Errorf("followers caught up: %+v; the run shows nothing", did)
			}
			t.Logf("%+v, %v virtual", did, result.Virtual)
		})
	}
}
