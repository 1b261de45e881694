//go:build !race

package fsm

import (
	"fmt"
	"runtime"
	"testing"
	"testing/synctest"

	"tidemark"
	"tidemark/internal/query"
)

// It counts the allocations of the whole process, so it is not parallel, and waits until flushes and merges have ended.
func TestATrimOfTagsCostsTheSameForManySenders(t *testing.T) {
	allocated := func(t *testing.T, senders int) uint64 {
		b := newDialogBench(t, Level)
		var appends [][]byte
		for id := range 1024 {
			appends = append(appends, Append{Draft: taggedDraft(fmt.Sprint("user", id%senders), id, false, "a", "b")}.Encode())
		}
		b.next(appends...)
		synctest.Wait()
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		b.next(Trim{tagged, 1001}.Encode())
		runtime.ReadMemStats(&after)
		b.wantTags("[{a 24 1024 0 0 0}] []", "", "a")
		b.check()
		return after.TotalAlloc - before.TotalAlloc
	}
	synctest.Test(t, func(t *testing.T) {
		one, many := allocated(t, 1), allocated(t, 1024)
		t.Logf("a trim allocates %d kB with one sender, and %d kB with many", one>>10, many>>10)
		if many > one+10<<20 {
			t.Error("the senders cost more than 10 MB")
		}
	})
}

func TestAReadMarkTellsNothingOfTagsBeforeTheJoin(t *testing.T) {
	t.Parallel()
	for _, hidden := range [][]string{nil, {"secret"}} {
		b := newDialogBench(t, Level)
		join := tidemark.ParticipantChange{Add: []tidemark.Join{{User: "late", MarkRead: true}}}
		b.next(channel(false), taggedBy("ann", 1, hidden...).Encode(),
			SetParticipants{Timeline: tagged, Change: join}.Encode(), taggedBy("ann", 2, "a").Encode())
		b.wantTags("[{a 1 2 0 2 1}] []", "late", "a")
	}
}

func TestSummariesLeaveThePreviousDigestOfAnEmptyPage(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, Level)
	b.next(channel(false), taggedBy("ann", 1).Encode(), taggedBy("ann", 2).Encode(), Trim{tagged, 2}.Encode())
	for seq, direction := range map[tidemark.SeqID]query.Direction{1: query.Backward, 3: query.Forward} {
		r := query.Range{Timeline: tagged, Start: query.StartSeq, Seq: seq, Direction: direction, Limit: 1, MaxBytes: 1}
		plain, err := b.store.Read(r)
		b.succeed(err)
		r.Tags = &tidemark.TagOptions{WithSummaries: true}
		page, err := b.store.Read(r)
		b.succeed(err)
		if page.PreviousDigest != plain.PreviousDigest {
			t.Errorf("from %d: got %v, want %v", seq, page.PreviousDigest, plain.PreviousDigest)
		}
	}
}
