//go:build !race

package fsm

import (
	"flag"
	"fmt"
	"testing"

	"tidemark"
)

const deliveryFixture = "testdata/level-22-sets.snapshot"

var writeDelivery = flag.Bool("write-delivery", false, "write "+deliveryFixture+" if it is missing")

func inboxesAdded(id tidemark.TimelineID, inboxes ...tidemark.TimelineID) []byte {
	return SetRecipients{Timeline: id, Change: tidemark.RecipientChange{Add: inboxes}}.Encode()
}

func (b *bench) settingsAfterChange(id tidemark.TimelineID, change tidemark.ParticipantChange) tidemark.Conversation {
	b.t.Helper()
	result := b.next(SetParticipants{Timeline: id, Change: change}.Encode())[0].(SetParticipantsResult)
	b.succeed(result.Err)
	return result.Conversation
}

// wantDelivered applies an append with a new id, whose weight must cover its inboxes.
func (b *bench) wantDelivered(id string, a Append, want int) {
	b.t.Helper()
	a.Draft = draft(id, fmt.Sprint("m", b.store.Applied().Index), "text")
	load := b.machine.Weigh(a.Encode())
	result := b.next(a.Encode())[0].(AppendResult)
	if result.Err != nil || result.Inboxes != want || load.Weight <= want {
		b.t.Errorf("an append to %s weighs %d, and gives %+v; want %d inboxes", id, load.Weight, result, want)
	}
}

func TestANewConversationHasTheSettingsOfAMessenger(t *testing.T) {
	t.Parallel()
	type change = tidemark.ParticipantChange
	b, ann := newDialogBench(t, LevelDelivery-1), []tidemark.Join{{User: "ann"}}
	old := b.settingsAfterChange("conv/old", change{Add: ann})
	want := b.settingsAfterChange("conv/messenger", change{Add: ann, Messenger: true})
	channel := b.settingsAfterChange("conv/posts", change{Add: ann, Messenger: true, FanOut: new(false)})
	b.next(RaiseLevel{Level: LevelDelivery}.Encode())

	if got := b.settingsAfterChange("conv/old", change{Add: ann}); got != old || got.AlwaysFanOut {
		t.Errorf("an older conversation has become %+v", got)
	}
	b.wantDelivered("conv/old", Append{}, 0)
	b.next(DeleteTimeline{Timeline: "conv/old"}.Encode())
	for _, id := range []tidemark.TimelineID{"conv/new", "conv/old"} {
		if got := b.settingsAfterChange(id, change{Add: ann}); got != want {
			t.Errorf("%s is %+v; want %+v", id, got, want)
		}
		b.wantDelivered(string(id), Append{}, 1)
		b.wantDelivered(string(id), Append{FanOut: tidemark.FanOut{Inboxes: []tidemark.TimelineID{"other"}}}, 2)
	}

	channel.ReadersReact = false
	if got := b.settingsAfterChange("conv/channel", change{Add: ann, FanOut: new(false)}); got != channel {
		t.Errorf("a channel is %+v; want %+v", got, channel)
	}
	b.wantDelivered("conv/channel", Append{}, 0)
	b.settingsAfterChange("conv/channel", change{FanOut: new(true)})
	b.wantDelivered("conv/channel", Append{}, 1)

	if got := b.settingsAfterChange("conv/none", change{Remove: []tidemark.Principal{"ann"}}); got.Version != 0 {
		t.Errorf("a removal has made the conversation %+v", got)
	}
	off := new(false)
	b.settingsAfterChange("conv/off", change{
		AlwaysFanOut: off, ReadersReact: off, CollapsedThreads: off, PrivateDeletions: off, QuietReactions: off,
		ReactionLimits: new(tidemark.ReactionLimits), ChannelAbove: new(uint64),
	})
	if got := b.settingsAfterChange("conv/off", change{Add: ann}); got != (tidemark.Conversation{Version: 2, Count: 1}) {
		t.Errorf("the first join has turned settings on: %+v", got)
	}
	for _, on := range []bool{false, true, false} {
		if got := b.settingsAfterChange("conv/off", change{FanOut: &on}); got.AlwaysFanOut != on {
			t.Errorf("fan_out %v has left %+v", on, got)
		}
	}
	b.check()
}

func TestAPlainAppendReachesASetThatHasChanged(t *testing.T) {
	t.Parallel()
	today := newDialogBench(t, LevelDelivery-1)
	early := appendOf("changed", "early", "text")
	today.next(inboxesAdded("old", "inbox/ann"), inboxesAdded("changed", "inbox/ann"), joinOf("conv/old", "ann"), early)
	today.next(RaiseLevel{Level: LevelDelivery}.Encode())
	today.next(inboxesAdded("old", "inbox/ann"), inboxesAdded("changed", "inbox/bob"), inboxesAdded("conv/old", "bot"),
		inboxesAdded("new", "inbox/ann", "inbox/bob"), inboxesAdded("used", "inbox/ann", "inbox/bob"),
		appendOf("used", "m", "text"))
	listed := []tidemark.TimelineID{"inbox/cat"}
	for _, b := range []*bench{storedIn(t, deliveryFixture, *writeDelivery, today), today} {
		if retry := b.next(early)[0].(AppendResult); !retry.Duplicate || retry.Inboxes != 0 {
			t.Errorf("a retry across the upgrade gives %+v", retry)
		}
		b.wantDelivered("old", Append{}, 0)
		b.wantDelivered("conv/old", Append{}, 0)
		for _, id := range []string{"changed", "new", "used"} {
			b.wantDelivered(id, Append{SkipSet: true}, 0)
			b.wantDelivered(id, Append{FanOut: tidemark.FanOut{Inboxes: listed}}, 1)
			b.wantDelivered(id, Append{FanOut: tidemark.FanOut{Inboxes: listed, Recipients: true}}, 3)
			b.wantDelivered(id, Append{}, 2)
		}
		change := inboxesAdded("old", "inbox/bob")
		if load := b.machine.Weigh(change); load.Joins != 2 {
			t.Errorf("a change after which appends reach two inboxes has %d joins", load.Joins)
		}
		b.next(change)
		b.wantDelivered("old", Append{}, 2)

		b.settingsAfterChange("new", tidemark.ParticipantChange{AlwaysFanOut: new(false)})
		b.wantDelivered("new", Append{}, 0)
		b.next(DeleteTimeline{Timeline: "used"}.Encode())
		b.wantDelivered("used", Append{}, 0)
		b.reopen()
		b.wantDelivered("changed", Append{}, 2)
		b.check()
	}
}
