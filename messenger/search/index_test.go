package search

import (
	"testing"

	pb "tidemark/rpc/tidemarkv1"
)

func TestSmallBatchesLeaveALargeSegmentAlone(t *testing.T) {
	t.Parallel()
	x := newIndex(t.TempDir())
	check(x.open())
	defer x.close()
	var seq uint64
	for _, size := range []int{1500, 20, 20, 20, 20} {
		b := x.newBatch()
		for range size {
			seq++
			b.put(&pb.SearchHit{Timeline: "c", SeqId: seq})
		}
		check(b.write(nil))
		eventually(t, "the merger has seen the batch", func() bool {
			stats := x.engine.StatsMap()
			return stats["LastMergedEpoch"] == stats["CurRootEpoch"]
		})
	}
	check(x.view(func(reader *snapshot) error {
		if size := reader.segments[0].FullSize(); size != 1500 {
			t.Errorf("the first segment was rewritten, and has %d documents", size)
		}
		return nil
	}))
}
