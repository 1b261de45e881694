package pebblestore_test

import (
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/pebblestore/storetest"
)

// Each timeline gets a second message after a start. The check at the end of the test finds a head that was stale.
func TestHeadsAreReadInOrderAfterAStart(t *testing.T) {
	t.Parallel()
	const timelines, batch = 10_000, 100
	options := storetest.Options(t, vfs.NewMem())
	options.ResidentBytes = 64 << 20
	for round := range 2 {
		t.Run(fmt.Sprint("round ", round), func(t *testing.T) {
			s := storetest.OpenAt(t, storetest.Dir, options)
			for first := 0; first < timelines; first += batch {
				var drafts []tidemark.Draft
				for i := first; i < first+batch; i++ {
					timeline := tidemark.TimelineID(fmt.Sprint("conv/", i*7919%timelines))
					drafts = append(drafts, draft(timeline, fmt.Sprint("m", round), "hello"))
				}
				commit(t, s, s.Applied().Index+1, drafts...)
			}
			if _, lookups, _ := s.HeadLoads(); lookups > timelines/4 {
				t.Errorf("%d of %d heads were looked up one by one", lookups, timelines)
			}
		})
	}
}
