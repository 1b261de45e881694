package roundtrip

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestEstimateFollowsDistanceAndIgnoresPauses(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const ms = time.Millisecond
		var table Table
		table.Add("near", time.Now().Add(-ms))
		for i, step := range []struct{ took, want time.Duration }{
			{5, 5}, {2000, 5}, {6, 5}, {600, 6}, {610, 6}, {620, 600}, {7, 7},
		} {
			table.Add("far", time.Now().Add(-step.took*ms))
			if got, longest := table.Of("far"), table.Longest(); got != step.want*ms || longest != got {
				t.Errorf("after sample %d: %v, the longest %v; want %v", i, got, longest, step.want*ms)
			}
		}
		time.Sleep(lasts + ms)
		if table.Of("far") != 0 || table.Of("unknown") != 0 || table.Longest() != 0 {
			t.Error("a peer that has left still counts")
		}
	})
}
