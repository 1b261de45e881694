//go:build !race

package fsm

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/testbed/bare"
)

func redactionIn(id tidemark.TimelineID, seq tidemark.SeqID) []byte {
	d := tidemark.Draft{Timeline: id, ID: tidemark.MessageID(fmt.Sprint("recall", seq)), ClientTime: tidemark.NoTime}
	return Revise{Draft: d, SeqID: seq, Redact: true}.Encode()
}

func (b *bench) wantReach(command []byte, want int) {
	b.t.Helper()
	if got := b.next(command)[0].(ReviseResult); got.Err != nil || got.Inboxes != want {
		b.t.Errorf("the redaction has the result %+v, want %d inboxes", got, want)
	}
}

// Below LevelMoves, each mark is in the records of its block and of its sender. Those counts are the reference.
func TestMarksInHeadsCountAsMarksInRecords(t *testing.T) {
	t.Parallel()
	before, now := newDialogBench(t, LevelMoves-1), newDialogBench(t, LevelMoves)
	both := func(commands ...[]byte) {
		before.next(commands...)
		now.next(commands...)
	}
	const messages = 2300
	var posts [][]byte
	for i := range messages {
		post := deliveredTo("inbox/ann", sentBy([]string{"ann", "bob", "cy"}[i%3], "conv/1", i))
		if i%7 == 0 {
			post = silently(post)
		}
		posts = append(posts, post.Encode())
	}
	for ; len(posts) > 0; posts = posts[100:] {
		both(posts[:100]...)
	}
	random := rand.New(rand.NewPCG(1, 2))
	for round := range tidemark.SeqID(40) {
		for range 4 {
			seq := 1 + tidemark.SeqID(random.IntN(messages-1))
			both(redactionIn("conv/1", seq), redactionIn("conv/1", seq+1))
		}
		read := round * 50
		for _, reader := range []tidemark.ReaderID{"ann", "bob"} {
			both(Ack{Reader: reader, Items: []AckItem{{Timeline: "inbox/ann", Read: &read}}}.Encode())
			want, err := before.store.CursorsIn(reader, []tidemark.TimelineID{"inbox/ann"})
			before.succeed(err)
			got, err := now.store.CursorsIn(reader, []tidemark.TimelineID{"inbox/ann"})
			if now.succeed(err); round > 0 && (len(got.Unread) != 1 || got.Unread[0] != want.Unread[0]) {
				t.Fatalf("round %d: %s has %v unread, want %v", round, reader, got.Unread, want.Unread)
			}
		}
		if round%10 == 9 {
			both(Trim{Timeline: "inbox/ann", First: read - 100}.Encode(), Trim{Timeline: "conv/1", First: read / 2}.Encode())
			now.reopen()
			now.check()
		}
	}
}

// The writer remembers the participants from one redaction to the next.
func TestARedactionReachesThePresentParticipants(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, Level)
	var users []tidemark.Principal
	for i := range 40 {
		users = append(users, tidemark.Principal(fmt.Sprint("u", i)))
	}
	b.next(joinOf("conv/1", users...), fanOutTo("conv/1", "1"), fanOutTo("conv/1", "2"), fanOutTo("conv/1", "3"))
	b.wantReach(redactionIn("conv/1", 1), 40)
	b.next(joinOf("conv/1", "late"))
	b.wantReach(redactionIn("conv/1", 2), 40)
	history := tidemark.ParticipantChange{Add: []tidemark.Join{{User: "late", First: 1}}}
	b.next(SetParticipants{Timeline: "conv/1", Change: history}.Encode())
	b.wantReach(redactionIn("conv/1", 3), 41)
	b.check()
}

func TestAnErasedReactionReachesThoseWhomItReached(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name           string
		level          uint32
		quiet, erasure bool
		inboxes        int
		missed         string
	}{
		{"a quiet one", LevelMoves, true, true, 3, "3"}, // its sender, the author, and the one who has left
		{"a recall", LevelMoves, true, false, 5, ""},
		{"one that went to all", LevelMoves, false, true, 5, ""},
		{"an older log", LevelMoves - 1, true, true, 5, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			b := newDialogBench(t, test.level)
			settings := tidemark.ParticipantChange{Messenger: true, QuietReactions: &test.quiet}
			b.next(joinOf(tagged, "ann", "bob", "cy", "dan", "eve"), taggedSettings(settings).Encode(),
				taggedBy("ann", 1).Encode(), taggedBy("bob", 2, "react/1/x").Encode(), removalOf(tagged, "dan"))
			cy, woken := b.copyOf("cy"), false
			b.store.WatchDialogs(func([]query.DialogNews) { woken = true })
			command := redactionIn(tagged, 2)
			if test.erasure {
				command = CountErased{User: "bob", Command: command}.Encode()
			}
			b.wantReach(command, test.inboxes)
			if changed := cy.sync(b); changed != 1 || !woken && test.missed != "" {
				t.Errorf("another member gets %d dialogs, and is woken: %v", changed, woken)
			}
			b.next(removalOf(tagged, "eve"))
			if got := b.lastOf("inbox/eve").Attributes.Value("missed_seq_id"); got != test.missed {
				t.Errorf("a later removal says that %q was missed, want %q", got, test.missed)
			}
			b.check()
		})
	}
}

func crowdOf(prefix string, count int) (users []tidemark.Principal) {
	for i := range count {
		users = append(users, tidemark.Principal(fmt.Sprint(prefix, i)))
	}
	return users
}

// wantWeight applies a command, which must weigh at least what it writes, and at most slack more.
func (b *bench) wantWeight(what string, command []byte, slack int) {
	b.t.Helper()
	weight := b.machine.Weigh(command).Weight
	if writes := b.writesOf(command); weight < writes || weight > writes+slack {
		b.t.Errorf("%s weighs %d, and writes %d records", what, weight, writes)
	}
}

func TestARevisionWeighsEachInboxOnce(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, Level)
	var others []tidemark.TimelineID
	for _, user := range crowdOf("other", 70) {
		others = append(others, tidemark.InboxOf(user))
	}
	recipients := func(change tidemark.RecipientChange) []byte {
		return SetRecipients{Timeline: "conv/1", Change: change}.Encode()
	}
	withHistory := func(users []tidemark.Principal) []byte {
		var change tidemark.ParticipantChange
		for _, user := range users {
			change.Add = append(change.Add, tidemark.Join{User: user, First: 1})
		}
		return SetParticipants{Timeline: "conv/1", Change: change}.Encode()
	}
	b.next(SetParticipants{Timeline: "conv/1", Change: bare.Change(tidemark.ParticipantChange{})}.Encode())
	b.next(joinOf("conv/1", crowdOf("u", 100)...), fanOutTo("conv/1", "1"), fanOutTo("conv/1", "2"))
	b.wantWeight("an edit", Revise{Draft: draft("conv/1", "edit", "new"), SeqID: 1}.Encode(), 0)
	b.wantWeight("a recall", redactionIn("conv/1", 1), 0)
	b.next(withHistory(crowdOf("late", 20)))
	b.wantWeight("a recall after joins", redactionIn("conv/1", 2), 0)
	b.next(recipients(tidemark.RecipientChange{Add: others}), fanOutTo("conv/1", "3"), fanOutTo("conv/1", "4"))
	b.wantWeight("a recall with other recipients", redactionIn("conv/1", 6), 0)
	b.next(recipients(tidemark.RecipientChange{Remove: others}), withHistory(crowdOf("last", 70)))
	b.wantWeight("a recall after they were replaced", redactionIn("conv/1", 7), 0)
}

func TestAnErasedQuietReactionIsLight(t *testing.T) {
	t.Parallel()
	for _, quiet := range []bool{true, false} {
		b := newDialogBench(t, Level)
		settings := bare.Change(tidemark.ParticipantChange{AlwaysFanOut: new(true), QuietReactions: &quiet})
		b.next(joinOf(tagged, append(crowdOf("u", 100), "ann", "bob")...), taggedSettings(settings).Encode(),
			taggedBy("ann", 1).Encode(), taggedBy("bob", 2, "react/1/x").Encode(),
			taggedBy("bob", 3, "react/1/y").Encode(), removalOf(tagged, "u1"))
		b.wantWeight("the erasure", CountErased{User: "bob", Command: redactionIn(tagged, 2)}.Encode(), 2)
		b.wantWeight("a recall", redactionIn(tagged, 3), 110)
		b.wantWeight("an erased message", CountErased{User: "ann", Command: redactionIn(tagged, 1)}.Encode(), 2)
	}
}

const marksFixture = "testdata/level-21-marks.snapshot"

// The head of each inbox counts a mark, and that in the other user's inbox is a lone one.
func TestLevel21MarksFixture(t *testing.T) {
	t.Parallel()
	today := newDialogBench(t, LevelMoves)
	today.next(joinOf(tagged, "ann", "bob"), taggedSettings(tidemark.ParticipantChange{Messenger: true}).Encode(),
		taggedBy("ann", 1).Encode(), taggedBy("ann", 2).Encode(), redactionIn(tagged, 1))
	b := storedIn(t, marksFixture, *writeLevel21, today)
	if !sameButApplied(b.dump(), today.dump()) {
		t.Error("the stored records differ from today's")
	}
	b.check()
	b.wantReach(redactionIn(tagged, 2), 2)
	b.check()
}
