//go:build linux

package run

import (
	"testing"

	"tidemark/jepsen/history"
)

func TestShortcutsAreCountedAcrossRestarts(t *testing.T) {
	got := describeShortcuts([]history.Sample{
		{Node: "n1", SmallQuestions: 10, CommitsLearned: 1},
		{Node: "n2", SmallQuestions: 5, UnconfirmedReads: 9, RepeatedReads: 2},
		{Node: "n1"}, // its metrics were out of reach
		{Node: "n1", SmallQuestions: 30, CommitsLearned: 4},
		{Node: "n1", SmallQuestions: 2, CommitsLearned: 2}, // a new process
	})
	if want := "; reads: 9 left to clients to confirm, 2 of them repeated, 37 small questions, 6 commits learned early"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
