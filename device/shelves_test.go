package device

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"tidemark/device/internal/record"
)

func TestAPostWritesAsMuchAfterManyGaps(t *testing.T) {
	written := func(posts int) (bytes int) {
		w := newWorld(script{})
		w.recording = false
		w.withManyGaps(posts)
		w.like(hall, 1, 7)
		w.post(hall, "bob")
		w.roundTrip()
		for _, value := range w.ledger.Batch.Puts {
			bytes += len(value)
		}
		w.do(input{Do: "forget", Timeline: hall})
		for key := range recordsOf(&w.store) {
			w.require(!strings.Contains(key, hall), "the store still has %q", key)
		}
		return bytes
	}
	// Both end at the same place of a shelf.
	if few, many := written(40), written(40+4*128); few == 0 || many > few*3/2 {
		t.Errorf("a post writes %d bytes after many gaps, and %d after few", many, few)
	}
}

func TestABudgetEvictsAcrossGaps(t *testing.T) {
	w := newWorld(script{})
	w.withManyGaps(100)
	stored := w.ledger.Timelines[hall]
	w.ledger.Config.MaxStoreBytes = stored.Bytes / 2
	w.do(input{Do: "tick"})
	if kept, gaps := len(stored.Intervals), len(stored.Selections[0].Gaps); kept > 55 || gaps != kept {
		t.Errorf("one step has left %d posts and %d gaps", kept, gaps)
	}
}

func TestDifference(t *testing.T) {
	dice := rand.New(rand.NewPCG(1, 1))
	some := func() (s Intervals) {
		for range dice.IntN(8) {
			first := 1 + dice.Uint64N(40)
			s = s.With(record.Span(first, first+dice.Uint64N(6)))
		}
		return s
	}
	for range 1000 {
		from, removed := some(), some()
		want := from
		for _, i := range removed {
			want = want.Without(i)
		}
		if got := record.Difference(from, removed); !slices.Equal(got, want) {
			t.Fatalf("%v without %v is %v, want %v", from, removed, got, want)
		}
	}
}
