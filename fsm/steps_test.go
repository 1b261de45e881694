//go:build !race

package fsm

// With the race detector, Pebble checks itself at each step, and this test would take minutes.

import (
	"fmt"
	"testing"

	"tidemark"
	"tidemark/testbed/crashfs"
)

// Below LevelCleanUp a deletion marks a limited number of references as gone, and Tidy marks the others. A trim stops
// at the limit.
func TestReferencesAreCountedOutInSteps(t *testing.T) {
	t.Parallel()
	b := newBench(t, crashfs.New())
	b.makeRoom()
	b.next(RaiseLevel{Level: LevelCleanUp - 1}.Encode())
	var inboxes []tidemark.TimelineID
	for i := range 1000 {
		inboxes = append(inboxes, tidemark.TimelineID(fmt.Sprintf("inbox/%03d", i)))
	}
	const messages = rule9GoneReferences/1000 + 5
	for _, timeline := range []string{"conv/trimmed", "conv/deleted"} {
		for i := range messages {
			b.next(Append{Draft: draft(timeline, fmt.Sprint("m", i), ""), FanOut: tidemark.FanOut{Inboxes: inboxes}}.Encode())
		}
	}
	left := func(want uint64) {
		t.Helper()
		if head, err := b.store.Head(inboxes[0]); err != nil || head.Count() != want {
			t.Errorf("%d messages are left (%+v), %v, want %d", head.Count(), head, err, want)
		}
	}
	left(2 * messages)
	if result := b.next(Trim{Timeline: "conv/trimmed", First: messages + 1}.Encode())[0].(TrimResult); result.Trimmed != messages-5 {
		t.Errorf("%+v", result)
	}
	left(messages + 5)
	if result := b.next(DeleteTimeline{Timeline: "conv/deleted"}.Encode())[0].(DeleteTimelineResult); !result.Left {
		t.Errorf("%+v", result)
	}
	left(5 + 5)
	first, last, next, err := b.store.Unmarked(inboxes[0], 0)
	if err != nil || first != 2*messages-4 || last != 2*messages || next != 0 {
		t.Errorf("%d to %d are to be counted out, then %d, %v", first, last, next, err)
	}
	b.next(Tidy{Timeline: inboxes[0], First: first, Last: last}.Encode())
	left(5)
	if first, _, _, err := b.store.Unmarked(inboxes[0], 0); first != 0 || err != nil {
		t.Errorf("%d is still to be counted out, %v", first, err)
	}
	if result := b.next(DeleteTimeline{Timeline: "conv/trimmed"}.Encode())[0].(DeleteTimelineResult); result.Left {
		t.Errorf("%+v", result)
	}
	left(0)
}
