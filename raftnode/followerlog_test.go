package raftnode

import (
	"maps"
	"slices"
	"testing"

	"github.com/hashicorp/raft"

	"tidemark/internal/raftlog"
	"tidemark/raftnode/peer"
)

func TestSkipApplied(t *testing.T) {
	t.Parallel()
	applied := raftlog.Applied{Index: 10, Term: 3}
	for name, c := range map[string]struct {
		previous uint64
		// terms are those of the previous entry and of the entries.
		terms []uint64
		// unchanged says that the library decides. Otherwise left are the indexes that remain.
		unchanged bool
		left      []uint64
	}{
		"after the state":             {previous: 10, terms: []uint64{3, 3, 4}, left: []uint64{11, 12}},
		"across its end":              {previous: 8, terms: []uint64{2, 2, 3, 4}, left: []uint64{11}},
		"within it":                   {previous: 4, terms: []uint64{1, 2, 2}},
		"from the beginning":          {previous: 0, terms: []uint64{0, 1, 1}},
		"without entries":             {previous: 10, terms: []uint64{3}},
		"beyond it":                   {previous: 11, terms: []uint64{3, 3}, unchanged: true},
		"an earlier term at its end":  {previous: 9, terms: []uint64{2, 2, 4}, unchanged: true},
		"a later term at its end":     {previous: 10, terms: []uint64{4, 4}, unchanged: true},
		"a later term before its end": {previous: 4, terms: []uint64{2, 4}, unchanged: true},
	} {
		request := raft.AppendEntriesRequest{PrevLogEntry: c.previous, PrevLogTerm: c.terms[0]}
		var all, left []uint64
		for i, term := range c.terms[1:] {
			all = append(all, c.previous+1+uint64(i))
			request.Entries = append(request.Entries, &raft.Log{Index: all[i], Term: term})
		}
		wantPrevious, want := uint64(0), c.left
		if c.unchanged {
			wantPrevious = c.previous
			want = all
		}
		skipApplied(&request, applied)
		for _, entry := range request.Entries {
			left = append(left, entry.Index)
		}
		if request.PrevLogEntry != wantPrevious || !slices.Equal(left, want) {
			t.Errorf("%s: got %v after %d, want %v after %d", name, left, request.PrevLogEntry, want, wantPrevious)
		}
	}
}

func TestRequestThatAnInstallOvertookLeavesNoGap(t *testing.T) {
	t.Parallel()
	machine := newFakeMachine()
	machine.state.Applied = raftlog.Applied{Index: 100, InstalledIndex: 100}
	log := gaplessLog{raft.NewInmemStore(), machine}
	if err := log.StoreLogs([]*raft.Log{{Index: 1}, {Index: 2}}); err == nil {
		t.Error("an empty log took entries from before the snapshot")
	}
	if err := log.StoreLogs([]*raft.Log{{Index: 101}}); err != nil {
		t.Error(err)
	}
}

// This node has applied the membership at 5, and its log ends at 20.
func TestOnlyAMissedChangeVouchesForAnotherDataDirectory(t *testing.T) {
	t.Parallel()
	says := func(membership, applied uint64, incarnation string) peer.Info {
		members := []peer.Member{{ID: "n3", Voter: true, Incarnation: incarnation}}
		return peer.Info{MembershipIndex: membership, AppliedIndex: applied, Members: members}
	}
	joining := says(30, 40, "new")
	joining.Members[0].Voter = false
	for name, c := range map[string]struct {
		a, b peer.Info
		want map[string]string
	}{
		"replaced":            {says(30, 40, "new"), says(30, 40, ""), map[string]string{"n3": "new"}},
		"one witness is late": {says(30, 40, "new"), says(5, 25, "old"), map[string]string{"n3": "new"}},
		"not promoted yet":    {joining, joining, nil},
		"only a lost disk":    {says(5, 40, "new"), says(5, 40, "new"), nil},
		"witnesses disagree":  {says(30, 40, "new"), says(30, 40, "old"), nil},
		"behind this node":    {says(10, 15, "new"), says(10, 15, "new"), nil},
		"no index":            {says(0, 40, ""), says(0, 40, ""), nil},
	} {
		if got := reportedIncarnations(map[string]peer.Info{"a": c.a, "b": c.b}, 5, 20); !maps.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
