package fsm

import (
	"errors"
	"fmt"
	"testing"

	"tidemark"
	"tidemark/testbed/crashfs"
)

// anImport returns an import of n messages from first on, one second apart.
func anImport(timeline string, first tidemark.SeqID, n int) Import {
	c := Import{Timeline: tidemark.TimelineID(timeline), First: first}
	for i := range n {
		seq := int64(first) + int64(i)
		c.Items = append(c.Items, ImportItem{
			Draft:      tidemark.Draft{ID: tidemark.MessageID(fmt.Sprint("m", seq)), ClientTime: tidemark.NoTime},
			ServerTime: tidemark.Time(1e18 + seq%1000*1e9),
		})
	}
	return c
}

// The highest SeqID that can be imported leaves room for appends. A higher one is refused.
func TestImportOfTheHighestSeqIDs(t *testing.T) {
	t.Parallel()
	b := newBench(t, crashfs.New())
	for _, first := range []tidemark.SeqID{0, rule6ImportSeqID, rule6ImportSeqID + 1, 1<<64 - 2, 1<<64 - 1} {
		result := b.next(anImport("conv/1", first, 1).Encode())[0].(ImportResult)
		if !errors.Is(result.Err, tidemark.ErrInvalid) {
			t.Errorf("first %d: %+v", first, result)
		}
	}
	results := b.next(
		anImport("conv/1", rule6ImportSeqID-2, 2).Encode(), Append{Draft: draft("conv/1", "next", "")}.Encode(),
		DeleteTimeline{Timeline: "conv/1"}.Encode(), Append{Draft: draft("conv/1", "later", "")}.Encode(),
	)
	if got := results[0].(ImportResult); got.Err != nil || got.Head.Last != rule6ImportSeqID-1 {
		t.Errorf("import: %+v", got)
	}
	if got := results[1].(AppendResult); got.Err != nil || got.SeqID != rule6ImportSeqID {
		t.Errorf("append: %+v", got)
	}
	b.reopen()
	if head, err := b.store.Head("conv/1"); err != nil || head.First != rule6ImportSeqID+1 || head.Count() != 1 {
		t.Errorf("head: %+v, %v", head, err)
	}
}

// A repeated import skips messages that were trimmed since. Another history is refused if its
// digests show the difference.
func TestImportAgainBehindATrim(t *testing.T) {
	t.Parallel()
	b := newBench(t, crashfs.New())
	whole := anImport("conv/1", 1, 6)
	first := b.next(whole.Encode(), Trim{Timeline: "conv/1", First: 5}.Encode())[0].(ImportResult)
	if first.Err != nil || first.Duplicates != 0 {
		t.Fatalf("%+v", first)
	}
	head, err := b.store.Head("conv/1")
	if err != nil {
		t.Fatal(err)
	}
	whole.Items = append(whole.Items, anImport("conv/1", 7, 1).Items...)
	whole.Items[3].Digest = head.TrimmedDigest
	again := b.next(whole.Encode())[0].(ImportResult)
	if again.Err != nil || again.Duplicates != 6 || again.Head.First != 5 || again.Head.Last != 7 {
		t.Errorf("again: %+v", again)
	}
	whole.Items[3].Digest[0]++
	other := anImport("conv/1", 8, 1)
	other.Previous = head.Digest
	middle := anImport("conv/1", 5, 1)
	middle.Previous = tidemark.Digest{1}
	for i, result := range b.next(whole.Encode(), other.Encode(), middle.Encode()) {
		if got := result.(ImportResult); !errors.Is(got.Err, tidemark.ErrInvalid) {
			t.Errorf("another history %d: %+v", i, got)
		}
	}
	b.next(DeleteTimeline{Timeline: "conv/1"}.Encode())
	if got := b.next(anImport("conv/1", 1, 2).Encode())[0].(ImportResult); !errors.Is(got.Err, tidemark.ErrSequenceConflict) {
		t.Errorf("into one that was deleted: %+v", got)
	}
}

// A timeline that was created for its settings has no message yet, even after a deletion.
func TestImportIntoATimelineWithSettings(t *testing.T) {
	t.Parallel()
	for _, deleted := range []bool{false, true} {
		b := newBench(t, crashfs.New())
		b.next(UpdateTimeline{Timeline: "conv/1", Set: tidemark.Attributes{{Key: "a", Value: "b"}}}.Encode())
		if deleted {
			b.next(DeleteTimeline{Timeline: "conv/1"}.Encode())
		}
		c := anImport("conv/1", 41, 3)
		c.Previous = tidemark.Digest{7}
		result := b.next(c.Encode())[0].(ImportResult)
		if result.Err != nil || result.Head.First != 41 || result.Head.Last != 43 || result.Head.TrimmedDigest != c.Previous {
			t.Errorf("deleted %t: %+v", deleted, result)
		}
		b.reopen()
		if head, err := b.store.Head("conv/1"); err != nil || head != result.Head || head.CreatedTime > c.Items[0].ServerTime {
			t.Errorf("deleted %t: %+v, %v", deleted, head, err)
		}
	}
}

// An import may continue after a gap if the timeline holds no messages: the source has trimmed the
// gap since the last import. If the timeline holds messages, the import is refused.
func TestImportBehindWhatWasTrimmedElsewhere(t *testing.T) {
	t.Parallel()
	b := newBench(t, crashfs.New())
	b.next(RaiseLevel{Level: LevelRevisedImports}.Encode())
	later := anImport("conv/1", 10, 2)
	later.Previous = tidemark.Digest{9}
	results := b.next(
		anImport("conv/1", 1, 3).Encode(), later.Encode(), Trim{Timeline: "conv/1", First: 4}.Encode(), later.Encode(),
		Append{Draft: draft("conv/1", "next", "")}.Encode(),
	)
	var conflict *tidemark.SequenceConflictError
	if held := results[1].(ImportResult); !errors.As(held.Err, &conflict) || conflict.Last != 3 {
		t.Errorf("with messages before: %+v", held)
	}
	if got := results[3].(ImportResult); got.Err != nil || got.Head.First != 10 || got.Head.Last != 11 || got.Head.TrimmedDigest != later.Previous {
		t.Errorf("without: %+v", got)
	}
	if got := results[4].(AppendResult); got.SeqID != 12 {
		t.Errorf("append: %+v", got)
	}
	emptied := Import{Timeline: "conv/1", First: 21, Previous: tidemark.Digest{8}, PreviousTime: 2e18}
	if got := b.next(Trim{Timeline: "conv/1", First: 13}.Encode(), emptied.Encode())[1].(ImportResult); got.Err != nil || got.Head.First != 21 || got.Head.Last != 20 {
		t.Errorf("of nothing but SeqIDs: %+v", got)
	}
	b.reopen()
	if head, err := b.store.Head("conv/1"); err != nil || head.Last != 20 || head.Count() != 0 {
		t.Errorf("head: %+v, %v", head, err)
	}
}
