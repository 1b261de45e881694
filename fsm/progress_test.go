package fsm

import (
	"fmt"
	"testing"

	"tidemark"
	"tidemark/testbed/crashfs"
)

// After a start, each of these commands reads rows of a thousand timelines from the disk. On a slow disk
// that takes seconds, which a watchdog must not take for a stall.
func TestLongCommandsShowProgress(t *testing.T) {
	t.Parallel()
	var inboxes []tidemark.TimelineID
	var appends [][]byte
	for i := range 1000 {
		inboxes = append(inboxes, tidemark.TimelineID(fmt.Sprintf("inbox/%03d", i)))
		appends = append(appends, Append{Draft: draft(string(inboxes[i]), "own", "")}.Encode())
	}
	fanOut := func(id string) []byte {
		return Append{Draft: draft("group", id, ""), FanOut: tidemark.FanOut{Inboxes: inboxes}}.Encode()
	}
	for name, commands := range map[string][][]byte{
		"fan-out":       {fanOut("second")},
		"many commands": appends,
		"trim":          {Trim{Timeline: "group", First: 2}.Encode()},
		"deletion":      {DeleteTimeline{Timeline: "group"}.Encode()},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newBench(t, crashfs.New())
			b.next(RaiseLevel{Level: Level}.Encode())
			b.next(fanOut("first"))
			b.reopen()
			before := b.machine.Steps()
			b.next(commands...)
			if steps := b.machine.Steps() - before; steps < uint64(len(inboxes))/32 {
				t.Errorf("%d steps for %d timelines", steps, len(inboxes))
			}
		})
	}
}
