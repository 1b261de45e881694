//go:build !race

package fsm

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/pebblestore"
)

func (c *dialogCopy) wantChanges(b *bench, what string, items, starts int) {
	b.t.Helper()
	if got := c.agrees(b); got != items || c.starts != starts {
		b.t.Errorf("after %s: %d changes and %d whole lists, want %d and %d", what, got, c.starts, items, starts)
	}
}

func TestASyncBringsOnlyWhatHasChanged(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, LevelDialogs)
	b.next(inEach(200, func(id tidemark.TimelineID) []byte { return joinOf(id, "bob") })...)
	bob := b.copyOf("bob")
	bob.wantChanges(b, "nothing", 0, 1)
	b.next(inEach(120, func(id tidemark.TimelineID) []byte { return fanOutTo(id, "m") })...)
	bob.wantChanges(b, "messages", 120, 1)
	b.next(readUpTo("bob#phone", "conv/1", 1))
	bob.wantChanges(b, "the mark of a device", 0, 1)
	b.next(inEach(70, func(id tidemark.TimelineID) []byte { return readUpTo("bob", id, 1) })...)
	bob.wantChanges(b, "more marks than a journal has room for", 70, 1)
	b.next(fanOutTo("conv/7", "n"), Trim{"inbox/bob", 322}.Encode())
	bob.wantChanges(b, "a trim of the inbox", 1, 1)
	b.next(removalOf("conv/199", "bob"), DeleteTimeline{Timeline: "conv/198"}.Encode())
	bob.wantChanges(b, "a removal and a deletion", 2, 1)
	b.next(inEach(70, func(id tidemark.TimelineID) []byte { return removalOf(id, "bob") })...)
	bob.wantChanges(b, "more removals than a journal has room for", 128, 2)
}

// A store that has to look at a dialog asks the scope about it.
func TestQuietDialogsCostNothing(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, LevelDialogs)
	b.next(inEach(300, func(id tidemark.TimelineID) []byte { return joinOf(id, "bob") })...)
	b.next(inEach(300, func(id tidemark.TimelineID) []byte { return fanOutTo(id, "m") })...)
	bob, looks, q := b.copyOf("bob"), 0, dialogsOf("bob", 5)
	q.Binding = func(tidemark.TimelineID) query.Binding {
		looks++
		return query.Whole
	}
	b.reopen()
	if page, err := b.store.SyncDialogs(q, bob.has); err != nil || looks > 0 || page.Totals.Badge != 300 {
		t.Errorf("a cold sync has looked at %d dialogs for %+v, %v", looks, page, err)
	}
	bob.agrees(b)
	version := bob.dialogs["conv/3"].Version
	b.next(fanOutTo("conv/3", "n"))
	page, err := b.store.Dialogs(q, nil, false)
	if err != nil || looks > 5+2 || page.Totals.Badge != 301 || page.Dialogs[0].Timeline != "conv/3" {
		t.Errorf("a warm list has looked at %d dialogs for %+v, %v", looks, page, err)
	}
	if page.Dialogs[0].Version != version {
		t.Error("a message has written a dialog")
	}
}

func TestChangesOfLargeConversationsShow(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, LevelDialogs)
	users := manyUsers(pebblestore.MaxJournaledParticipants)
	b.next(inEach(102, func(id tidemark.TimelineID) []byte { return joinOf(id, users...) })...)
	one := b.copyOf("u7")
	b.next(joinOf("conv/late", "zoe"))
	zoe := b.copyOf("zoe")
	b.next(append(inEach(102, func(id tidemark.TimelineID) []byte { return titleOf(id, "a") }), titleOf("conv/late", "a"))...)
	one.wantChanges(b, "more titles than one entry writes to journals", 102, 1)
	zoe.wantChanges(b, "the last of those", 1, 1)
	for i, change := range [][]byte{joinOf("conv/0", "one more"), removalOf("conv/0", "u0")} {
		b.next(change)
		one.agrees(b)
		b.next(titleOf("conv/0", fmt.Sprint(i)))
		one.wantChanges(b, "a title", 1, 1)
	}
}

func TestDialogsAmongTheRemainsOfADeletionAreGone(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, LevelDialogs)
	commands := [][]byte{appendOf("news", "m", ""), readUpTo("yan", "news", 1), readUpTo("zoe", "news", 1)}
	for i := range 10_000 {
		commands = append(commands, readUpTo(fmt.Sprint("u#", i), "news", 1))
	}
	b.next(commands...)
	yan, zoe := b.copyOf("yan"), b.copyOf("zoe")
	b.next(DeleteTimeline{Timeline: "news"}.Encode(), joinOf("news", "zoe"))
	b.next(updateOf("zoe", tidemark.DialogUpdate{Timeline: "news", Pinned: new(true)}))
	for range 2 {
		yan.agrees(b)
		if zoe.agrees(b); len(yan.dialogs) != 0 || !zoe.dialogs["news"].Pinned {
			t.Errorf("yan has %+v, and zoe %+v", yan.dialogs, zoe.dialogs)
		}
		b.check()
		b.cleanUp()
	}
}

func TestADialogInATimelineOfReferencesFollowsTheirMessages(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, LevelDialogs)
	b.next(Append{Draft: draft("posts", "m", ""), FanOut: tidemark.FanOut{Inboxes: []tidemark.TimelineID{"feed"}}}.Encode())
	b.next(floorOf("bob", "feed", 1), joinOf("feed", "ann"), floorOf("ann", "feed", 1))
	b.next(SetParticipants{Timeline: "feed", Change: tidemark.ParticipantChange{Add: []tidemark.Join{{User: "cy", First: 1}}}}.Encode())
	copies := []*dialogCopy{b.copyOf("bob"), b.copyOf("cy")}
	b.next(Trim{"posts", 2}.Encode())
	for _, c := range copies {
		c.wantChanges(b, "a trim of the source", 1, 1)
	}
}

func (b *bench) inboxesOf(id tidemark.TimelineID) string {
	page, err := b.store.Recipients(id, "", 10)
	b.succeed(err)
	return fmt.Sprint(page.Inboxes)
}

func TestOnlyARemovalEndsAParticipation(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, LevelDialogs)
	stray := tidemark.RecipientChange{Add: []tidemark.TimelineID{"inbox/dan"}}
	b.next(joinOf("conv/1", "bob"), SetRecipients{"conv/1", stray}.Encode(), SetRecipients{"plain", stray}.Encode(),
		fanOutTo("conv/1", "m"), readUpTo("dan", "conv/1", 1))
	results := b.next(
		SetRecipients{"conv/1", tidemark.RecipientChange{Remove: []tidemark.TimelineID{"inbox/bob"}}}.Encode(),
		SetRecipients{"conv/1", tidemark.RecipientChange{Replace: true}}.Encode(),
		leaveOf("bob", "conv/1"),
		DeleteCursors{Cursors: []CursorName{{"conv/1", "bob"}}, IdleSince: 1e18}.Encode(),
		removalOf("conv/1", "dan"),
		SetParticipants{Timeline: "plain", Actor: "dan", Change: tidemark.ParticipantChange{Remove: []tidemark.Principal{"dan"}}}.Encode(),
	)
	for _, err := range []error{
		results[0].(SetRecipientsResult).Err, results[1].(SetRecipientsResult).Err, results[2].(DeleteCursorsResult).Err,
	} {
		if !errors.Is(err, tidemark.ErrInvalid) || !strings.Contains(err.Error(), "remove the participant") {
			t.Errorf("got %v, want a refusal", err)
		}
	}
	if got := b.inboxesOf("conv/1") + b.inboxesOf("plain"); got != "[inbox/bob][inbox/dan]" {
		t.Errorf("the sets are %s", got)
	}
	if bob, dan := b.listOf("bob"), b.listOf("dan"); len(bob) != 1 || len(dan) != 0 {
		t.Errorf("bob has the list %q, and dan %q", bob, dan)
	}
}

// Without fan-out, an inbox is in the set only because somebody has put it there.
func TestAConversationWithoutFanOutKeepsNoInbox(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, LevelDialogs)
	inbox := []tidemark.TimelineID{"inbox/bob"}
	b.play(t, roomChange(tidemark.ParticipantChange{Add: joinsOf("bob"), FanOut: new(false)}),
		SetRecipients{sceneRoom, tidemark.RecipientChange{Add: inbox}},
		SetRecipients{sceneRoom, tidemark.RecipientChange{Remove: inbox}})
	if got := b.inboxesOf(sceneRoom); got != "[]" {
		t.Errorf("the set is %s", got)
	}
}

// Below the level, the result must be the one that stored logs had when they were written.
func TestTheRemovalOfANonParticipantTakesItsInboxOnlyFromLevelDialogsOn(t *testing.T) {
	t.Parallel()
	for level, want := range map[uint32]string{LevelDialogs - 1: "[inbox/bob inbox/dan]", LevelDialogs: "[inbox/bob]"} {
		b := benchIn(t, level, scene{
			roomJoin("bob", 0),
			SetRecipients{sceneRoom, tidemark.RecipientChange{Add: []tidemark.TimelineID{"inbox/dan"}}},
			roomRemoval("dan"),
		})
		if got := b.inboxesOf(sceneRoom); got != want {
			t.Errorf("at level %d the set is %s, want %s", level, got, want)
		}
	}
}

func TestRetentionKnowsParticipants(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, LevelDialogs)
	b.next(joinOf("conv/1", "ann"), fanOutTo("conv/1", "1"), fanOutTo("conv/1", "2"), joinOf("conv/1", "bob"),
		fanOutTo("conv/1", "3"), readUpTo("ann", "conv/1", 3), floorOf("ann#tidemark.hidden", "conv/1", 1),
		floorOf("bob#phone", "conv/1", 1))
	const late = tidemark.Time(100 * 24 * time.Hour)
	idle, err := b.store.IdleCursors("conv/1", late, 10)
	if err != nil || fmt.Sprint(idle) != "[bob#phone]" {
		t.Errorf("the idle readers are %q, %v", idle, err)
	}
	b.next(leaveOf("bob#phone", "conv/1"))
	for now, want := range map[tidemark.Time]tidemark.SeqID{9e9: 3, late: 4} {
		point, err := b.store.TrimPoint("conv/1", &tidemark.Policy{AckedByAll: true, CursorMaxIdle: 48 * time.Hour}, now)
		if err != nil || point.First != want {
			t.Errorf("at %v a trim keeps from %d, want %d; %v", time.Duration(now), point.First, want, err)
		}
	}
}

func TestMutesAreSettings(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, LevelDialogs)
	long := tidemark.TimelineID(strings.Repeat("c", tidemark.MaxTimelineIDBytes))
	mute := func(until tidemark.Time) []byte {
		return updateOf("bob", tidemark.DialogUpdate{Timeline: "conv/1", Muted: new(true), MutedUntil: until})
	}
	b.next(settingOf("bob", "conv/1", "early", true))
	bob := b.copyOf("bob")
	for i, step := range []struct {
		command []byte
		muted   bool
		// settings is their last SeqID.
		settings tidemark.SeqID
	}{
		{joinOf("conv/1", "bob"), true, 1},
		{mute(0), true, 1},
		{settingOf("bob", "conv/1", "off", false), false, 2},
		{mute(100e9), true, 3},
		{mute(200e9), true, 4},
		{TendDialogs{EndMutes: 199e9}.Encode(), true, 4},
		{TendDialogs{EndMutes: 200e9}.Encode(), false, 5},
		{mute(0), true, 6},
		{mute(1), false, 7},
		{mute(300e9), true, 8},
	} {
		b.next(step.command)
		bob.agrees(b)
		m := b.lastOf("settings/bob")
		if bob.dialogs["conv/1"].Muted != step.muted || m.SeqID != step.settings || m.Type != "mute/conv/1" ||
			string(m.Payload) != fmt.Sprint(step.muted) {
			t.Fatalf("step %d: the dialog is %+v, and the setting %+v", i, bob.dialogs["conv/1"].Dialog, m)
		}
	}
	b.next(Revise{Draft: draft("settings/bob", "r", ""), SeqID: 8, Redact: true}.Encode(), joinOf(long, "bob"),
		updateOf("bob", tidemark.DialogUpdate{Timeline: long, Muted: new(true)}), Trim{"settings/bob", 11}.Encode())
	if bob.agrees(b); bob.dialogs["conv/1"].Muted || !bob.dialogs[long].Muted {
		t.Errorf("a redaction ends a mute, and a trim does not; the dialogs are %+v", bob.dialogs)
	}
}

func TestABadUpdateChangesNothing(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, LevelDialogs)
	half := strings.Repeat("v", 600)
	b.next(joinOf("good", "bob"), joinOf("conv/1", "bob"), joinOf("other", "ann"),
		updateOf("bob", tidemark.DialogUpdate{Timeline: "conv/1", SetAttributes: tidemark.Attributes{{Key: "a", Value: half}}}))
	bob := b.copyOf("bob")
	good := DialogItem{DialogUpdate: tidemark.DialogUpdate{Timeline: "good", Muted: new(true)}}
	for want, bad := range map[string]tidemark.DialogUpdate{
		"hide_before_seq_id": {Timeline: "conv/1", HideBefore: 2},
		"read_seq_id":        {Timeline: "conv/1", Read: 1},
		"limit is 1024":      {Timeline: "conv/1", SetAttributes: tidemark.Attributes{{Key: "b", Value: half}}},
		"has no dialog":      {Timeline: "other"},
		"missing":            {Timeline: "missing"},
		"twice":              {Timeline: "good"},
	} {
		err := b.next(UpdateDialogs{User: "bob", Items: []DialogItem{good, {DialogUpdate: bad}}}.Encode())[0].(AckResult).Err
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
		bob.wantChanges(b, want, 0, 1)
	}
}

func TestAcknowledgementsTakeNoRoomInTheFeed(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, 15)
	var entries []uint64
	for i := range 6 {
		b.next(fanOutTo("conv/1", fmt.Sprint(i)), RaiseLevel{Level: 15 + uint32(min(i, 1))}.Encode())
		entries = append(entries, b.store.Applied().Index)
		for _, user := range manyUsers(10) {
			b.next(readUpTo(string(user), "conv/1", tidemark.SeqID(i+1)))
		}
	}
	keep, _, err := b.store.ChangesTrimPoint(3, 0)
	if err != nil || keep != entries[3] {
		t.Errorf("three entries begin at %d, want %d; %v", keep, entries[3], err)
	}
	for with, want := range map[bool]int{false: 6, true: 6 + 50} {
		page, err := b.store.Changes(query.ChangesQuery{MaxChanges: 100, MaxBytes: 1 << 20, WithDialogs: with})
		told := slices.ContainsFunc(page.Changes, func(c query.Change) bool { return c.User == "u3" && c.Time > 0 })
		if err != nil || len(page.Changes) != want || told != with {
			t.Errorf("with dialogs %t: %d changes, want %d; %v", with, len(page.Changes), want, err)
		}
	}
	// They still have a bound.
	for _, user := range manyUsers(40) {
		b.next(floorOf(user, "conv/1", 2))
	}
	if keep, _, err := b.store.ChangesTrimPoint(1, 0); err != nil || keep != b.store.Applied().Index-31 {
		t.Errorf("the feed keeps from %d; %v", keep, err)
	}
}

func TestAHiddenDialogStaysOutOfTheListAndTheTotals(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, LevelDialogs)
	history := tidemark.ParticipantChange{Add: []tidemark.Join{{User: "bob", First: 1}}}
	b.next(fanOutTo("conv/1", "m"), joinOf("conv/1", "bob"))
	for _, command := range [][]byte{
		updateOf("bob", tidemark.DialogUpdate{Timeline: "conv/1", HideBefore: 2, MarkedUnread: new(true)}),
		SetParticipants{Timeline: "conv/1", Change: history}.Encode(),
	} {
		if b.next(command); b.totalsOf("bob") != (tidemark.UnreadTotals{}) || b.listOf("bob") != nil {
			t.Errorf("bob has the totals %+v, and the list %q", b.totalsOf("bob"), b.listOf("bob"))
		}
	}
}

func TestRetentionKeepsWhatNobodyHasReceived(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, LevelDialogs)
	b.next(fanOutTo("conv/1", "m"), joinOf("conv/1", "late"))
	for _, policy := range []tidemark.Policy{{AckedByAll: true}, {AckedBy: []tidemark.ReaderID{"late"}}} {
		if point, err := b.store.TrimPoint("conv/1", &policy, 0); err != nil || point.First != 1 {
			t.Errorf("%+v keeps from %d; %v", policy, point.First, err)
		}
	}
}

func TestAnEditOfASettingTakesEffect(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, LevelDialogs)
	b.next(joinOf("conv/1", "bob"), settingOf("bob", "conv/1", "1", false))
	edit := Revise{Draft: draft("settings/bob", "r", "true"), SeqID: 1}
	edit.Draft.Type = "mute/conv/1"
	b.play(t, edit)
	if d := b.copyOf("bob").dialogs["conv/1"]; !d.Muted {
		t.Errorf("the dialog is %+v, want it muted", d.Dialog)
	}
}

func TestAnUnmuteIsWrittenAgainAfterItsRedaction(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, LevelDialogs)
	b.next(joinOf("conv/1", "bob"), settingOf("bob", "conv/1", "1", true), settingOf("bob", "conv/1", "2", false),
		Revise{Draft: draft("settings/bob", "r", ""), SeqID: 2, Redact: true}.Encode(),
		updateOf("bob", tidemark.DialogUpdate{Timeline: "conv/1", Muted: new(false)}))
	if m := b.lastOf("settings/bob"); string(m.Payload) != "false" {
		t.Errorf("the settings end with %+v", m)
	}
}
