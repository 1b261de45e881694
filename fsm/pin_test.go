package fsm

import (
	"fmt"
	"testing"

	"tidemark/internal/raftlog"
	"tidemark/testbed/crashfs"
)

// The state at a log index is the same on all replicas, whether its entry was applied alone or
// together with others, as on a follower that catches up. Comparisons of replicas rely on it.
func TestPinAmidEntriesThatAreAppliedTogether(t *testing.T) {
	t.Parallel()
	const at = 3
	var entries []raftlog.Entry
	for index := uint64(1); index <= 2*at; index++ {
		entries = append(entries, entryOf(index, appendOf("a", fmt.Sprint("m", index), "x")))
	}
	pinned := func(together int) [32]byte {
		b := newBench(t, crashfs.New())
		if err := b.store.ArmPin("comparison", at); err != nil {
			t.Fatal(err)
		}
		defer b.store.Unpin("comparison")
		for rest := entries; len(rest) > 0; rest = rest[together:] {
			b.mustApply(rest[:together]...)
		}
		part, err := b.store.PinnedPart(t.Context(), "comparison", nil, 1000)
		if err != nil {
			t.Fatal(err)
		}
		return part.Digest
	}
	if alone, together := pinned(1), pinned(len(entries)); alone != together {
		t.Errorf("the state at index %d is %x, or %x if later entries are applied with it", at, alone, together)
	}
}
