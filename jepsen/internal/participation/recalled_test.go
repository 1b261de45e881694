package participation

import (
	"slices"
	"testing"

	"tidemark"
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

func TestARecallIsDueToThoseWhoCouldReadTheMessage(t *testing.T) {
	r := &room{seqs: map[string]uint64{}, revisions: map[uint64][]uint64{}, guests: map[string]*guest{}}
	for _, w := range []Write{
		{Kind: Append},
		{Kind: Join, Subject: "with history", Role: tidemark.Reader, History: true},
		{Kind: Join, Subject: "without", Role: tidemark.Reader},
		{Kind: Remove, Subject: "with history"},
		{Kind: Remove, Subject: "without"},
		{Kind: Recall, Target: 1},
		{Kind: Recall, Target: 4},
	} {
		r.apply(&w)
	}
	for user, want := range map[string][2]bool{"with history": {true, false}, "without": {false, true}} {
		if got := [2]bool{r.guest(user).delivered[6], r.guest(user).delivered[7]}; got != want {
			t.Errorf("the recalls are due to the user %s: %v; want %v", user, got, want)
		}
	}
}
