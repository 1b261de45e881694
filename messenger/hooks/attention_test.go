package hooks

import (
	"fmt"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/messenger/hooks/hook"
	"tidemark/testbed/bare"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

func TestLevelChoosesTheMessages(t *testing.T) {
	for level, want := range map[tidemark.NotificationLevel][]string{
		tidemark.NotifyMentions:      {"undelivered bob conv/1 from 1 2 two [@all] 3/0 mention @2/2/2"},
		tidemark.NotifyNamedMentions: {"undelivered bob conv/1 from 1 1 one [@bob] 3/0 mention @2/2/2"},
		tidemark.NotifyNothing:       nil,
	} {
		bubble.Subtest(t, level.String(), func(t *testing.T) {
			w := newQuickChat(t)
			w.update(tidemark.DialogUpdate{Notify: level})
			w.serve()
			w.tag("one", "@bob")
			w.tag("two", "@all")
			w.tag("three")
			w.expect(want...)
			for _, a := range w.backend.tried() {
				if a.events[0].Level != level.String() {
					t.Errorf("the request is %s", a.body)
				}
			}
		})
	}
}

func TestStricterLevelWithdraws(t *testing.T) {
	withTakeovers(t, nil, func(w *world, next func()) {
		w.mute("bob", "conv/1", "true")
		next()
		w.refuse(func() { w.tag("one", "@all") })
		w.tag("two", "@bob")
		w.expect("undelivered bob conv/1 from 2 2 two [@bob] 2/0 mention @2/2/2")
		next()
		w.update(tidemark.DialogUpdate{Notify: tidemark.NotifyNamedMentions})
		w.expect("withdrawn bob conv/1 muted 1 2/0 @2/2/2")
		must(Resend(w.ctx, w.Client, "test"))
		w.expect("badge bob 0 @0/2/2")
		w.update(tidemark.DialogUpdate{Notify: tidemark.NotifyNothing})
		w.expect("withdrawn bob conv/1 muted 2 2/0 @2/2/2")
	})
}

func TestEditLeavesOnlyAMentionOfAll(t *testing.T) {
	withTakeovers(t, nil, func(w *world, next func()) {
		w.mute("bob", "conv/1", "true")
		next()
		for n := 1; n <= 3; n++ {
			w.tag("text", "@bob")
			w.expect(fmt.Sprintf("undelivered bob conv/1 from %d %[1]d text [@bob] %[1]d/0 mention @%[1]d/%[1]d/%[1]d", n))
		}
		w.retag(1, "@all")
		w.expect()
		next()
		w.update(tidemark.DialogUpdate{Notify: tidemark.NotifyNamedMentions})
		w.expect("withdrawn bob conv/1 muted 1 3/0 @3/3/3")
		w.retag(3, "@all")
		w.expect("withdrawn bob conv/1 edited 3 3/0 @3/3/3")
	})
}

func TestCollapsedThreadHasItsOwnNotification(t *testing.T) {
	withTakeovers(t, nil, func(w *world, next func()) {
		must(w.SetParticipants(w.ctx, "conv/1", tidemark.ParticipantChange{CollapsedThreads: new(true)}))
		for _, author := range []string{"bob", "bob", "alice"} {
			w.say("conv/1", author, "root")
		}
		w.read("bob", "conv/1", 3)
		w.options.NotifyUnread = true // a read mark also says that the replies before it are stored
		next()
		w.tag("a", "thread/1")
		w.tag("b", "thread/2")
		w.tag("main")
		w.tag("not followed", "thread/3", "@all")
		w.expect("undelivered bob conv/1 from 4 4 in 1 a [thread/1] 3/3",
			"undelivered bob conv/1 from 5 5 in 2 b [thread/2] 3/3", "undelivered bob conv/1 from 6 6 main 3/3")
		next()
		w.update(tidemark.DialogUpdate{MainRead: 7})
		w.expect("withdrawn bob conv/1 read 6 2/2")
		w.update(tidemark.DialogUpdate{ReadTags: []tidemark.TagMark{{Tag: "thread/2", Read: 5}}})
		w.expect("withdrawn bob conv/1 read 5 in 2 1/1")
		w.update(tidemark.DialogUpdate{LeaveThreads: []tidemark.SeqID{1}})
		w.expect("withdrawn bob conv/1 unfollowed 4 in 1 0/0")
		w.tag("c", "thread/3", "@bob")
		w.update(tidemark.DialogUpdate{MainRead: 8})
		w.expect("badge bob 1 @0/1/0", "undelivered bob conv/1 from 8 8 in 3 c [thread/3 @bob] 1/1 mention @1/1/0")
		w.read("bob", "conv/1", 8)
		w.expect("withdrawn bob conv/1 read 8 in 3 0/0")
	})
}

func TestSwitchOfCollapsedThreadsWithdrawsReplies(t *testing.T) {
	withTakeovers(t, nil, func(w *world, next func()) {
		next()
		w.tag("root")
		w.expect("undelivered bob conv/1 from 1 1 root 1/1")
		w.tag("a", "thread/1")
		w.expect("undelivered bob conv/1 from 2 2 a [thread/1] 2/2")
		next()
		must(w.SetParticipants(w.ctx, "conv/1", tidemark.ParticipantChange{CollapsedThreads: new(true)}))
		w.expect("withdrawn bob conv/1 unfollowed 2 1/1")
		w.tag("b", "thread/1", "@bob")
		w.expect("undelivered bob conv/1 from 3 3 in 1 b [thread/1 @bob] 2/2 mention @1/1/0")
		must(w.SetParticipants(w.ctx, "conv/1", tidemark.ParticipantChange{CollapsedThreads: new(false)}))
		w.expect("withdrawn bob conv/1 read 3 in 1 1/1")
	})
}

// The server may have forgotten a part of the main line, and withdraws that up to the last trimmed entry: a reply.
func TestWithdrawalsOfTwoLinesHaveDifferentIDs(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newQuickChat(t)
		must(w.SetParticipants(w.ctx, "conv/1", tidemark.ParticipantChange{CollapsedThreads: new(true)}))
		w.mute("alice", "conv/1", "true")
		w.say("conv/1", "bob", "root")
		w.serve()
		w.tag("a", "thread/1")
		w.expect("undelivered bob conv/1 from 2 2 in 1 a [thread/1] 1/1")
		for n := range maxShown {
			w.tag("main")
			w.expect(fmt.Sprintf("undelivered bob conv/1 from %d %[1]d main %d/%[2]d", n+3, n+2))
		}
		must(w.Trim(w.ctx, "conv/1", 3))
		w.expect("withdrawn bob conv/1 trimmed 2 32/32", "withdrawn bob conv/1 trimmed 2 in 1 32/32")
		requests := w.backend.tried()
		if last := requests[len(requests)-1].events; last[0].ID == last[1].ID {
			t.Error("an endpoint would drop the second withdrawal as a repeat")
		}
	})
}

func (w *world) blockAlice() {
	must(w.UpdateBlocks(w.ctx, "bob", tidemark.BlockChange{Block: []tidemark.Principal{"alice"}}))
}

func TestBlockedSenderNeitherNotifiesNorHidesAnother(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newQuickChat(t, hook.TypeReacted)
		w.say("conv/1", "bob", "mine")
		w.mute("alice", "conv/1", "true")
		w.blockAlice()
		w.serve().stop()
		w.say("conv/1", "carol", "wanted", client.FanOut())
		for range 2 * askedPerPlace {
			w.tag("blocked")
		}
		w.tag("blocked", "@bob")
		w.react("alice", tidemark.Reaction{Target: 1, Key: "+"})
		w.serve()
		w.expect(fmt.Sprintf("undelivered bob conv/1 from 2 2 wanted %d/%[1]d", 2*askedPerPlace+2))
	})
}

func TestBlockStopsCorrectionsAndKeptEvents(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newQuickChat(t, hook.TypeCorrected)
		w.notified()
		w.refuse(func() { w.tag("three") })
		w.blockAlice()
		w.retag(2)
		must(Resend(w.ctx, w.Client, "test"))
		w.expect("badge bob 3")
	})
}

func TestNewsForAFormerParticipantNotifiesNobody(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newChat(t)
		w.tag("one")
		w.leave("conv/1", "bob")
		w.serve()
		before := must(w.Timeline(w.ctx, "inbox/bob")).Last
		w.update(tidemark.DialogUpdate{HideBefore: 2})
		must(w.SetLifetime(w.ctx, "conv/1", time.Hour))
		w.eventually("both are in the inbox", func() bool { return must(w.Timeline(w.ctx, "inbox/bob")).Last == before+2 })
		w.expect()
	})
}

func TestVerdictsCostNoCall(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		w.options.Events = []string{hook.TypeUndelivered}
		w.join("conv/1", "bob")
		count := w.countCalls()
		w.notified()
		costsTwoReads := func(n int) {
			_, calls := count(func() {
				w.say("conv/1", "carol", "text", client.FanOut())
				w.expect(fmt.Sprintf("undelivered bob conv/1 from %d %[1]d text %[1]d/%[1]d", n))
			})
			if calls["GetUnread"] != 1 || calls["Sync"] != 1 || calls["Status"] > 0 {
				t.Errorf("message %d takes %v", n, calls)
			}
		}
		costsTwoReads(3)
		w.blockAlice()
		w.tag("blocked")
		w.expect("badge bob 4")
		costsTwoReads(5)
	})
}

func TestMentionByNameNotifiesWithoutFanOut(t *testing.T) {
	withTakeovers(t, []string{hook.TypeCorrected}, func(w *world, next func()) {
		must(w.SetParticipants(w.ctx, "conv/big", bare.Change(tidemark.ParticipantChange{
			FanOut: new(false), Add: []tidemark.Join{{User: "bob"}, {User: "dee"}, {User: "eve"}},
		})))
		post := func(id tidemark.TimelineID, tags ...string) {
			must(w.Append(w.ctx, must(client.Draft{Timeline: id, Sender: "alice"}.Tagged(tags...))))
		}
		w.blockAlice()
		post("conv/open", "link")
		w.read("eve", "conv/open", 1)
		next()
		post("conv/open", "@eve")
		post("conv/big", "@dee", "@bob", "@out", "@dee/x")
		post("conv/big", "@all")
		w.expect("undelivered dee conv/big from 1 1 [@dee @bob @out @dee/x] 2/2 mention @2/2/0")
		next()
		must(w.Revise(w.ctx, "conv/big", 1, must(client.Content{Payload: []byte("new")}.Tagged("@dee"))))
		w.expect("corrected dee conv/big 1 newest new [@dee] 2/2 mention @2/2/0")
		w.read("dee", "conv/big", 1)
		w.expect("withdrawn dee conv/big read 1 1/1 @1/1/0")
		w.leave("conv/big", "dee")
		w.expect("withdrawn dee conv/big left 3 0/0")
		w.refuse(func() { post("conv/big", "@eve") })
		w.leave("conv/big", "eve")
		w.expect("withdrawn eve conv/big left 4 0/1 @0/1/0")
		must(Resend(w.ctx, w.Client, "test"))
		w.expect("badge eve 1 @0/1/0")
	})
}

func TestAppendThatAsksForNoFanOutNotifiesNobody(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newQuickChat(t)
		w.serve()
		must(w.Append(w.ctx, must(client.Draft{Timeline: "conv/1", Sender: "alice"}.Tagged("@bob"))))
		w.expect()
	})
}
