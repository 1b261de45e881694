//go:build !race

package fsm

import (
	"testing"

	"tidemark"
	"tidemark/internal/query"
)

const termsFixture = "testdata/level-20-terms.snapshot"

// withAllTerms returns a cluster with each record of timers, collapsed threads, levels, kept deletions and blocks.
func withAllTerms(t *testing.T) *bench {
	b := newDialogBench(t, LevelTerms)
	update := func(user tidemark.Principal, u tidemark.DialogUpdate) []byte {
		u.Timeline = tagged
		return UpdateDialogs{User: user, Items: []DialogItem{{DialogUpdate: u}}}.Encode()
	}
	change := func(c tidemark.ParticipantChange) []byte {
		return SetParticipants{Timeline: tagged, Change: c}.Encode()
	}
	b.next(joinOf(tagged, "ann", "bob", "cy"), change(tidemark.ParticipantChange{Messenger: true}),
		taggedBy("ann", 1).Encode(), timedBy("bob", 2, "thread/1").Encode(), timedBy("bob", 3, "thread/1", "@ann").Encode(),
		taggedBy("bob", 4, "thread/1").Encode(), taggedBy("bob", 5).Encode(),
		Revise{SeqID: 4, Redact: true, Draft: taggedDraft("bob", 6, false)}.Encode())
	b.runOut(2)
	b.next(update("ann", tidemark.DialogUpdate{MainRead: 5, Notify: tidemark.NotifyNamedMentions}),
		update("bob", tidemark.DialogUpdate{LeaveThreads: []tidemark.SeqID{1}}),
		readUpTo("bob", tagged, 2), rewindOf("bob", tagged, 0),
		update("cy", tidemark.DialogUpdate{HideBefore: 8}),
		change(tidemark.ParticipantChange{Remove: []tidemark.Principal{"cy"}, Direct: new(true)}),
		UpdateTimeline{Timeline: tagged, Set: tidemark.Attributes{{Key: tidemark.TimerAttribute, Value: "60"}}}.Encode(),
		blockOf("ann", "bob").Encode())
	return b
}

// What was stored opens and goes on, and the same log still makes the same records.
func TestLevel20FixtureOfTerms(t *testing.T) {
	t.Parallel()
	today := withAllTerms(t)
	b := storedIn(t, termsFixture, *writeLevel20, today)
	if !sameButApplied(b.dump(), today.dump()) {
		t.Error("the stored records differ from today's")
	}
	dialogOf := func(user tidemark.Principal) tidemark.Dialog {
		scope := query.DialogScope{User: user}
		page, err := b.store.Dialogs(&query.DialogQuery{DialogScope: scope, Limit: 1}, nil, true)
		b.succeed(err)
		return page.Dialogs[0]
	}
	b.wantPage(tidemark.TagOptions{WithoutExpired: true}, "1 3/1 4/1 5 6/1")
	if d := dialogOf("ann"); d.Threads.Unread != 1 || d.Threads.UnreadMentions != 0 {
		t.Errorf("a follower who has blocked the sender has %+v", d.Threads)
	}
	b.wantOutcome(taggedBy("bob", 8), tidemark.ErrPermissionDenied)
	b.next(UpdateBlocks{"ann", tidemark.BlockChange{Unblock: []tidemark.Principal{"bob"}}}.Encode())
	if d := dialogOf("ann"); d.Read != 5 || d.Threads.UnreadMentions != 1 || d.Notify != tidemark.NotifyNamedMentions {
		t.Errorf("a follower has %+v with %+v", d, d.Threads)
	}
	b.wantOutcome(taggedBy("ann", 8, "thread/1"), nil)
	if d := dialogOf("bob"); d.Threads.Unread != 0 {
		t.Errorf("one who has left the thread has %+v", d.Threads)
	}
	b.runOut(3, 8)
	b.wantPage(tidemark.TagOptions{WithoutExpired: true}, "1 4/1 5 6/1")
	rejoin := tidemark.ParticipantChange{Add: []tidemark.Join{{User: "cy", First: 1}}, Direct: new(false)}
	b.wantOutcome(SetParticipants{Timeline: tagged, Change: rejoin}, nil)
	if d := dialogOf("cy"); d.Floor != 8 || !d.Hidden {
		t.Errorf("one who had deleted the conversation comes back to %+v", d)
	}
	b.check()
}
