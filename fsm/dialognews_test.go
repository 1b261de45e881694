//go:build !race

package fsm

import (
	"slices"
	"testing"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/pebblestore"
)

// Each of these commands changes walt's dialog, and delivers nothing to his inbox. It must tell the dialogs by itself:
// the gateways by news, and a device that was away by its next sync.
func TestDialogsHearOfWhatNoInboxShows(t *testing.T) {
	t.Parallel()
	type change = tidemark.ParticipantChange
	timed := varied(postBy("hugo", "m5"), func(a *Append) { a.Draft.Timer.At = sceneTime + 1 })
	expiry := Expire{sceneRoom, 5, sceneTime + 1}
	inChannel := inGroup.then(roomChange(change{FanOut: new(false)}))
	ids := numbered[string]("n", rule4TrimMessages)
	long := inGroup.then(repeated(len(ids), func(i int) encoder { return postBy("hugo", ids[i]) })...)
	for _, c := range []struct {
		name    string
		in      scene
		command encoder
		news    query.NewsKind
	}{
		{"an append without fan-out", inGroup, postBy("hugo", "m5"), query.NewsPosted},
		{"a silent append without fan-out", inGroup, silently(postBy("hugo", "m5")), query.NewsPosted},
		{"an append to a channel", inChannel, varied(postBy("hugo", "m5"), func(a *Append) { a.FanOut.Recipients = true }), query.NewsPosted},
		{"an edit in a channel", inChannel, editBy("lars", "r", 4), query.NewsPosted},
		{"an edit that misses a late joiner", inGroup.then(roomRemoval("walt"), roomJoin("walt", 0)), editBy("lars", "r", 4), query.NewsPosted},
		{"an expiry in a channel", inChannel.then(timed), expiry, query.NewsPosted},
		{"the expiry of a recalled message", inGroup.then(timed, redactionBy("hugo", "r", 5)), expiry, query.NewsChanged},
		{"a reference", inGroup, deliveredTo(sceneRoom, plainPost("other", "m")), query.NewsChanged},
		{"an import", inGroup, oldHistory(5, oldItem("m5")), query.NewsChanged},
		{"an attribute", inGroup, UpdateTimeline{Timeline: sceneRoom, Set: attributesOfSize("title", 9)}, query.NewsChanged},
		{"a trim", inGroup, Trim{sceneRoom, 3}, query.NewsChanged},
		{"a step of a trim", long, Trim{sceneRoom, rule4TrimMessages + 2}, query.NewsTrimming},
		{"collapsed threads", inGroup, roomChange(change{CollapsedThreads: new(true)}), query.NewsChanged},
		{"a direct conversation", inDirect, roomChange(change{Direct: new(false)}), query.NewsChanged},
		{"quiet reactions", inGroup, roomChange(change{QuietReactions: new(true)}), query.NewsChanged},
		{"limits of reactions", inGroup, roomChange(change{ReactionLimits: &tidemark.ReactionLimits{PerUser: 1}}), query.NewsChanged},
		{"a group becomes a channel", inGroup, roomChange(change{FanOut: new(false)}), query.NewsChanged},
		{
			"public read marks", inGroup.then(roomChange(change{PrivateReadMarks: new(true)})),
			roomChange(change{PrivateReadMarks: new(false)}), query.NewsChanged,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			b := benchIn(t, Level, c.in)
			device := b.copyOf("walt")
			news := b.newsOf(t, c.command)
			if !slices.ContainsFunc(news, func(n query.DialogNews) bool { return n.Timeline == sceneRoom && n.User == "" && n.Kind == c.news }) {
				t.Errorf("no news of kind %d is for all dialogs of the timeline: %+v", c.news, news)
			}
			if changes := device.agrees(b); changes != 1 {
				t.Errorf("the next sync has %d dialogs, want 1", changes)
			}
		})
	}
}

// newsOf applies a command that must pass, and returns what the watcher of dialogs hears.
func (b *bench) newsOf(t *testing.T, command encoder) (heard []query.DialogNews) {
	t.Helper()
	b.store.WatchDialogs(func(news []query.DialogNews) { heard = append(heard, news...) })
	defer b.store.WatchDialogs(nil)
	b.play(t, command)
	return heard
}

// A gateway counts the commands in the news, so one that is about a dialog must be there even if it changes nothing.
func TestDialogsHearOfACommandThatChangesNothing(t *testing.T) {
	t.Parallel()
	marks := func(item AckItem) Ack {
		item.Timeline = sceneRoom
		return Ack{Reader: "walt", Items: []AckItem{item}}
	}
	for name, command := range map[string]encoder{
		"a read mark":             marks(AckItem{Read: new(tidemark.SeqID(2))}),
		"a mark of the main line": marks(AckItem{MainRead: 2}),
		"a floor":                 marks(AckItem{Floor: new(tidemark.SeqID(2))}),
		"a pin":                   dialogChange("walt", tidemark.DialogUpdate{Pinned: new(true)}),
	} {
		t.Run(name, func(t *testing.T) {
			news := benchIn(t, Level, inGroup.then(command)).newsOf(t, command)
			if len(news) != 1 || news[0].Timeline != sceneRoom || news[0].User != "walt" {
				t.Errorf("the news of the repeated command is %+v", news)
			}
		})
	}
}

func TestADialogHasItsParticipantsNewRole(t *testing.T) {
	t.Parallel()
	b := benchIn(t, Level, inGroup)
	device := b.copyOf("walt")
	news := b.newsOf(t, roomJoin("walt", tidemark.Moderator))
	if !slices.ContainsFunc(news, func(n query.DialogNews) bool { return n.Timeline == sceneRoom && n.User == "walt" }) {
		t.Errorf("no news is about the dialog: %+v", news)
	}
	if device.agrees(b); device.dialogs[sceneRoom].Dialog.Role != tidemark.Moderator {
		t.Errorf("the device has %+v", device.dialogs[sceneRoom].Dialog)
	}
}

// The participants of a conversation that is too large for journals poll it, also those who have joined before.
func TestDialogsArePolledWhileTheirConversationIsLarge(t *testing.T) {
	t.Parallel()
	others := joinsOf(manyUsers(pebblestore.MaxJournaledParticipants - 1)...)
	b := benchIn(t, Level, scene{roomJoin("walt", 0), roomChange(tidemark.ParticipantChange{Add: others})})
	for i, step := range []struct {
		command encoder
		polled  int
	}{{Noop{}, 0}, {roomJoin("otto", 0), 1}, {roomRemoval("otto"), 0}} {
		b.play(t, step.command)
		if polled, err := b.store.PolledTimelines("walt"); err != nil || len(polled) != step.polled {
			t.Errorf("after step %d walt polls %v, %v; want %d timelines", i, polled, err, step.polled)
		}
	}
}

// A new command may write without a word to the dialogs. They hear of it all the same, and once.
func TestTheBatchTellsDialogsByItself(t *testing.T) {
	t.Parallel()
	for name, write := range map[string]func(*pebblestore.Batch, *tidemark.Head) error{
		"a message": func(batch *pebblestore.Batch, h *tidemark.Head) error {
			m := tidemark.Message{Draft: postBy("hugo", "m5").Draft, SeqID: h.Last + 1, ServerTime: h.LastTime}
			content := m.Hash(tidemark.HashPayload(m.Payload))
			m.Digest = tidemark.NextDigest(h.Digest, m.SeqID, m.ServerTime, m.ID, content)
			batch.PutMessage(h.Number, &m, content)
			h.Last, h.Digest, h.Bytes = m.SeqID, m.Digest, h.Bytes+uint64(m.Size())
			return nil
		},
		"a replaced message": func(batch *pebblestore.Batch, h *tidemark.Head) error {
			m, err := batch.Message(h.Number, h.Last)
			batch.ReplaceMessage(h.Number, &m)
			return err
		},
		"a trim": func(batch *pebblestore.Batch, h *tidemark.Head) error {
			_, err := batch.Trim(h, 3, rule9GoneReferences)
			return err
		},
		"attributes": func(batch *pebblestore.Batch, h *tidemark.Head) error {
			return batch.SetAttributes(h.Number, attributesOfSize("title", 9))
		},
	} {
		t.Run(name, func(t *testing.T) {
			b := benchIn(t, Level, inGroup)
			device := b.copyOf("walt")
			var heard []query.DialogNews
			b.store.WatchDialogs(func(news []query.DialogNews) { heard = append(heard, news...) })
			b.writeDirectly(t, write)
			if len(heard) != 1 || heard[0].Timeline != sceneRoom || heard[0].Kind != query.NewsChanged || heard[0].Command != 0 {
				t.Errorf("the news is %+v, want one change of the timeline by the first command", heard)
			}
			if changes := device.agrees(b); changes != 1 {
				t.Errorf("the next sync has %d dialogs, want 1", changes)
			}
		})
	}
}

// writeDirectly commits a log entry whose first command is a write to sceneRoom, and whose second one does nothing.
func (b *bench) writeDirectly(t *testing.T, write func(*pebblestore.Batch, *tidemark.Head) error) {
	t.Helper()
	applied := b.store.Applied()
	applied.Index++
	batch := b.store.NewBatch()
	defer batch.Discard()
	batch.BeginCommand(applied.Index, 0)
	head, _, err := batch.Head(sceneRoom)
	if err == nil {
		err = write(batch, &head)
	}
	if err != nil {
		t.Fatal(err)
	}
	batch.PutHead(head)
	batch.BeginCommand(applied.Index, 1)
	batch.EndEntry(applied.Index, applied.Time, true)
	batch.SetApplied(applied)
	if err := batch.Commit(); err != nil {
		t.Fatal(err)
	}
}
