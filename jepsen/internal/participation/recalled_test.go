package participation

import (
	"slices"
	"testing"

	"tidemark/jepsen/history"
)

func TestRecalledHasEachTextOfAnAcknowledgedRecall(t *testing.T) {
	a, b := Call{Room: "a"}, Call{Room: "b"}
	r := Record{
		Rooms: map[string]Log{"a": {IDs: []string{"m1", "m2"}}, "b": {IDs: []string{"m3"}}},
		Writes: []Write{
			{Call: a, ID: "e1", Kind: Edit, Target: 1, Outcome: history.Unknown},
			{Call: b, ID: "e3", Kind: Edit, Target: 1, Outcome: history.OK},
			{Call: a, ID: "r1", Kind: Recall, Target: 1, Outcome: history.OK},
			{Call: a, ID: "r2", Kind: Recall, Target: 2, Outcome: history.Unknown},
		},
	}
	if got, want := r.Recalled(), []string{"e1", "m1"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
