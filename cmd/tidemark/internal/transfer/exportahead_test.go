package transfer

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// Later parts are ready first here. The one in the middle is large, and the last one that finishes fails.
func TestPartsRunTogetherAndFinishInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const parts, large, failing = 200, 50, 100
		var finished []int
		started, broken := 0, errors.New("broken")
		together := map[int]int{}
		err := runParts(t.Context(), func(yield func(exportPart, uint64) bool) {
			for i := range parts {
				part := func(ctx context.Context, _ *spool) func() error {
					if i > failing {
						<-ctx.Done()
					}
					<-time.After(time.Duration(parts - i))
					return func() error {
						finished, together[i] = append(finished, i), started-i
						return map[int]error{failing: broken}[i]
					}
				}
				if !yield(part, map[int]uint64{large: spoolMemory + 1}[i]) {
					return
				}
				started++
			}
		})
		if !errors.Is(err, broken) || len(finished) != failing+1 || !slices.IsSorted(finished) {
			t.Errorf("%v have finished: %v", finished, err)
		}
		if together[0] != partsAtOnce || together[large-1] != 1 || together[large] != 1 || started != failing+partsAtOnce {
			t.Errorf("%d have started, and these have run together: %v", started, together)
		}
	})
}
