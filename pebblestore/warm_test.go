package pebblestore_test

import (
	"fmt"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/pebblestore"
	"tidemark/pebblestore/storetest"
	"tidemark/testbed/depth"
)

// Each timeline gets a second message after a start. The check at the end of the test finds a head that was stale.
func TestHeadsAreReadInOrderAfterAStart(t *testing.T) {
	depth.Only(t)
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

// The check at the end of the test finds a stale head that a read has given to the writer.
func TestReadsWarmTheHeadsBesideAppends(t *testing.T) {
	t.Parallel()
	const timelines = 3000
	name := func(i int) tidemark.TimelineID { return tidemark.TimelineID(fmt.Sprint("conv/", i*7919%timelines)) }
	disk := vfs.NewMem()
	s := storetest.Open(t, disk)
	raiseTo(t, s, pebblestore.LeanLevel)
	var drafts []tidemark.Draft
	for i := range timelines {
		drafts = append(drafts, draft(name(i), "first", "hello"))
	}
	commit(t, s, 2, drafts...)
	read := func(from, to int) {
		for i := from; i < to; i++ {
			if _, err := s.Head(name(i)); err != nil {
				t.Error(err)
			}
		}
	}
	for _, appends := range []int{0, 500} {
		mustClose(t, s)
		s = storetest.Open(t, disk)
		commit(t, s, s.Applied().Index+1)
		read(0, 1000)
		var readers sync.WaitGroup
		readers.Go(func() { read(1000, 2000) })
		for i := range appends {
			commit(t, s, s.Applied().Index+1, draft(name(i%100), fmt.Sprint(i), "hello"))
		}
		readers.Wait()
		before := s.Metrics()
		read(2000, timelines)
		after := s.Metrics()
		seeks := after.TableSeeks - before.TableSeeks
		if appends == 0 && seeks > 0 {
			t.Errorf("the last 1,000 heads have taken %d seeks", seeks)
		}
	}
}

// A replay has few batches. If each read as few heads as one that callers wait for, most would be looked up.
func TestAReplayReadsTheHeadsInLargeSteps(t *testing.T) {
	depth.Only(t)
	t.Parallel()
	const timelines, batch = 10_000, 2000
	options := storetest.Options(t, vfs.NewMem())
	options.ResidentBytes = 64 << 20
	options.MemtableBytes = 32 << 20
	options.BlockCacheBytes = 32 << 20
	options.DeferCompactions = true
	lookups := func(id string, replay bool) uint64 {
		s := storetest.OpenAt(t, storetest.Dir, options)
		defer mustClose(t, s)
		if !replay {
			s.StartCompactions()
		}
		for first := 0; first < timelines; first += batch {
			var drafts []tidemark.Draft
			for i := first; i < first+batch; i++ {
				drafts = append(drafts, draft(tidemark.TimelineID(fmt.Sprint("conv/", i*7919%timelines)), id, "hello"))
			}
			commit(t, s, s.Applied().Index+1, drafts...)
		}
		_, read, _ := s.HeadLoads()
		return read
	}
	lookups("created", false)
	if got := lookups("replayed", true); got > batch {
		t.Errorf("a replay has looked up %d heads, more than those of its first batch", got)
	}
	if got := lookups("served", false); got <= batch {
		t.Errorf("with %d lookups, one batch after the replay has waited for all heads", got)
	}
}
