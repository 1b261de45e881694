//go:build !race

package fsm

import (
	"errors"
	"fmt"
	"reflect"
	"testing"

	"tidemark"
	"tidemark/internal/query"
)

// lastEvent returns what the newest entry of a user's inbox says of a deletion.
func (b teamBench) lastEvent(user tidemark.Principal) string {
	inbox, err := b.store.Head(tidemark.InboxOf(user))
	b.succeed(err)
	m, _, err := b.store.Get(inbox.Timeline, inbox.Last)
	b.succeed(err)
	a := m.Attributes
	return fmt.Sprintf("%s %s/%s", a.Value("event"), a.Value("floor_seq_id"), a.Value("hidden_before_seq_id"))
}

func rejoinOf(user tidemark.Principal) []byte {
	return teamChange(tidemark.ParticipantChange{Add: []tidemark.Join{{User: user, First: 1}}})
}

func TestOnlyAMessageBringsAHiddenDialogBack(t *testing.T) {
	t.Parallel()
	b := newTeamBench(t)
	b.say("ann")
	b.update("bob", tidemark.DialogUpdate{HideBefore: 2})
	b.do(joinOf(team, "late"))
	active, joined := b.dialog("bob").ActiveTime, b.dialog("late").ActiveTime
	for i, command := range [][]byte{
		Append{Draft: (&said{sender: "ann", silent: true, mentions: []string{"react/1/x"}}).draft(2)}.Encode(),
		Revise{Draft: teamDraft("ann", "edit"), SeqID: 1}.Encode(),
		Append{Draft: teamDraft("ann", "reply", "thread/1")}.Encode(),
		Revise{Draft: draft(team, "recall", ""), SeqID: 4, Redact: true}.Encode(),
		Trim{team, 3}.Encode(),
		floorOf("bob", team, 4),
		Trim{team, 6}.Encode(),
	} {
		b.do(command)
		if d := b.dialog("bob"); !d.Hidden || d.ActiveTime != active || b.dialog("late").ActiveTime != joined {
			t.Fatalf("step %d gives %+v and %+v", i, d.Dialog, b.dialog("late").Dialog)
		}
	}
	for _, tags := range [][]string{nil, {"thread/1", "@bob"}} {
		seq := b.say("ann", tags...)
		b.update("bob", tidemark.DialogUpdate{Read: seq})
		if b.do(Trim{team, seq + 1}.Encode()); b.dialog("bob").Hidden {
			t.Errorf("a message with the tags %q has not brought the dialog back for good", tags)
		}
		if b.update("bob", tidemark.DialogUpdate{HideBefore: seq + 1}); !b.dialog("bob").Hidden {
			t.Error("the dialog cannot be hidden again")
		}
	}
}

func TestADeletionOutlastsARemoval(t *testing.T) {
	t.Parallel()
	b := newTeamBench(t)
	b.update("bob", tidemark.DialogUpdate{HideBefore: b.say("ann") + 1})
	if b.do(removalOf(team, "bob")); b.lastEvent("bob") != "removed 2/2" {
		t.Errorf("the event is %q", b.lastEvent("bob"))
	}
	if b.do(rejoinOf("bob")); !b.dialog("bob").Hidden || b.dialog("bob").Floor != 2 {
		t.Errorf("a rejoin gives %+v", b.dialog("bob").Dialog)
	}
	b.say("ann")
	b.do(removalOf(team, "bob"))
	b.say("ann")
	result := b.update("bob", tidemark.DialogUpdate{Floor: 99})
	if !reflect.DeepEqual(result, AckResult{}) || b.lastEvent("bob") != "cleared 3/2" {
		t.Errorf("a former participant gets %+v and %q", result, b.lastEvent("bob"))
	}
	if p := b.unreadOf("bob", 1).Timelines[0]; p.Visible != 3 {
		t.Errorf("a search would go by %+v", p)
	}
	if err := b.update("eve", tidemark.DialogUpdate{Floor: 1}).Err; !errors.Is(err, tidemark.ErrPermissionDenied) {
		t.Errorf("a user who never took part gets %v", err)
	}
	if b.do(joinOf(team, "bob"), rejoinOf("bob")); b.dialog("bob").Floor != 3 {
		t.Errorf("more history gives %+v", b.dialog("bob").Dialog)
	}
	b.do(removalOf(team, "bob"), DeleteTimeline{Timeline: "inbox/bob"}.Encode(), joinOf("conv/other", "bob"))
	if b.do(rejoinOf("bob")); b.dialog("bob").Floor != 0 {
		t.Errorf("a new user with the name of an erased one has %+v", b.dialog("bob").Dialog)
	}
}

func TestAUserWhoLeftBeforeTheUpgradeCanDelete(t *testing.T) {
	t.Parallel()
	b := teamBench{newArchiveBench(t)}
	b.do(RaiseLevel{LevelTags}.Encode(), joinOf(team, "bob"), fanOutTo(team, "m"), removalOf(team, "bob"))
	b.raise()
	if err := b.update("bob", tidemark.DialogUpdate{HideBefore: 2}).Err; b.lastEvent("bob") != "cleared 2/2" {
		t.Errorf("the event is %q, after %v", b.lastEvent("bob"), err)
	}
}

func TestAPrivateDeletionShowsToNobodyElse(t *testing.T) {
	t.Parallel()
	for _, private := range []bool{true, false} {
		b := newTeamBench(t)
		b.do(teamChange(tidemark.ParticipantChange{PrivateDeletions: &private}))
		b.update("bob", tidemark.DialogUpdate{Read: b.say("ann")})
		seenBy := func(user tidemark.Principal) string {
			sight := b.store.SeenBy(query.Viewer{User: user, Binding: query.AsParticipant.In})
			page, err := sight.CursorsByTimeline(team, 0, "", 10)
			b.succeed(err)
			explained, err := sight.Explain(team, 1, "", 10)
			b.succeed(err)
			return fmt.Sprint(page.Cursors, explained.Cursors, explained.CursorCount)
		}
		before := seenBy("ann")
		result := b.update("bob", tidemark.DialogUpdate{HideBefore: 2})
		b.do(floorOf("bob#phone", team, 2))
		if after := seenBy("ann"); (after == before) != private || seenBy("bob") == before {
			t.Errorf("private %t: ann has seen %s, and sees %s", private, before, after)
		}
		if reflect.DeepEqual(result.Private, map[int]bool{0: false, 1: false}) != private {
			t.Errorf("private %t: receipts would go by %v", private, result.Private)
		}
	}
}
