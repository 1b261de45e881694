package hooks

import (
	"net/http"
	"slices"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/messenger/hooks/hook"
	"tidemark/testbed/bare"
	"tidemark/testbed/bubble"
	"tidemark/testbed/wait"
)

// newChannel is newQuickChat with the channel conv/news.
func newChannel(t *testing.T, mode string, members ...tidemark.Principal) *world {
	w := newQuickChat(t)
	w.options.ChannelPosts = mode
	change := tidemark.ParticipantChange{FanOut: new(false), Add: []tidemark.Join{{User: "alice"}}}
	must(w.SetParticipants(w.ctx, "conv/news", bare.Change(change)))
	w.join("conv/news", members...)
	return w
}

func (w *world) post(text string, tags ...string) {
	draft := client.Draft{Timeline: "conv/news", Sender: "alice", Payload: []byte(text)}
	must(w.Append(w.ctx, must(draft.Tagged(tags...))))
}

func TestPostNotifiesTheUnmuted(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newChannel(t, hook.ChannelsMembers, "bob", "dee")
		w.mute("dee", "conv/news", "true")
		w.serve()
		w.post("one")
		w.expect("undelivered bob conv/news from 1 1 one 1/1")
		w.post("two", "@dee")
		w.expect("undelivered dee conv/news from 2 2 two [@dee] 2/0 mention @1/1/1",
			"undelivered bob conv/news from 2 2 two [@dee] 2/2")
		w.read("bob", "conv/news", 2)
		w.expect("withdrawn bob conv/news read 2 0/0")
		w.say("conv/1", "alice", "no fan-out in a group")
		w.expect("badge bob 1")
	})
}

func TestPostHasOneEventForATopic(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newChannel(t, hook.ChannelsTopic, "bob", "dee")
		w.options.Workers = 3
		w.serve()
		w.post("one")
		w.expect("posted conv/news 1 one")
		must(w.Redact(w.ctx, "conv/news", 1))
		w.expect("retracted conv/news 1")
		w.chat("conv/1", "direct")
		w.expect("undelivered bob conv/1 from 1 1 direct 1/1")
		w.post("two")
		w.expect("posted conv/news 3 two", "badge bob 2")
	})
}

func TestPostIsPacedAndSurvivesACrash(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		const members, rate = 100, 10
		w := newChannel(t, hook.ChannelsMembers, someUsers(members)...)
		w.options.ChannelRate = rate
		w.options.Workers = 2
		s := w.serve()
		w.post("news")
		w.awaitEvents(rate)
		w.chat("conv/1", "direct")
		w.awaitTold("direct", 1)
		w.awaitEvents(members / 2)
		if at := slices.IndexFunc(w.backend.events(), func(e hook.Event) bool { return e.User == "bob" }); at > 3*rate {
			t.Errorf("the direct message came after %d events", at)
		}
		s.crash()
		if n := len(w.told("news")); n > members/2+2*rate {
			t.Fatalf("%d members were notified at once", n)
		}
		s = w.serve()
		w.awaitTold("news", members)
		if n, again := len(w.backend.events()), s.metric("inbox_due_total"); n > members+2*rate || again > 0 {
			t.Errorf("there are %d events, and %v direct messages were judged again", n, again)
		}
		w.eventually("the post is done", func() bool { return s.metric("channel_posts") == 0 })
	})
}

func TestWhatChangesNoCountListsNoMembers(t *testing.T) {
	for _, mode := range hook.ChannelModes() {
		bubble.Subtest(t, mode, func(t *testing.T) {
			w := newChannel(t, mode, "bob", "dee")
			w.post("one")
			count := w.countCalls()
			w.serve()
			w.chat("conv/1", "direct")
			w.expect("undelivered bob conv/1 from 1 1 direct 1/2")
			_, calls := count(func() {
				must(w.React(w.ctx, "conv/news", "dee", tidemark.Reaction{Target: 1, Key: "like"}))
				must(w.React(w.ctx, "conv/news", "dee", tidemark.Reaction{Target: 1, Key: "like", Removed: true}))
				must(w.Append(w.ctx, client.Draft{Timeline: "conv/news", Sender: "alice"}.Silently()))
				w.join("conv/news", "eve")
				w.expect()
			})
			if calls["ListCursors"]+calls["GetUnread"] > 0 {
				t.Errorf("the calls are %v", calls)
			}
		})
	}
}

func TestReplyInAChannelNotifiesItsFollowers(t *testing.T) {
	for _, mode := range []string{hook.ChannelsTopic, hook.ChannelsMembers} {
		bubble.Subtest(t, mode, func(t *testing.T) {
			w := newChannel(t, mode, "bob", "dee")
			must(w.SetParticipants(w.ctx, "conv/news", tidemark.ParticipantChange{CollapsedThreads: new(true)}))
			w.say("conv/news", "bob", "root")
			w.post("another root")
			w.read("bob", "conv/news", 2)
			w.serve()
			w.post("reply", "thread/1")
			for range 20 {
				w.post("a busy thread displaces no other", "thread/2")
			}
			w.expect("undelivered bob conv/news from 3 3 in 1 reply [thread/1] 1/1")
			must(w.UpdateDialogs(w.ctx, "bob", tidemark.DialogUpdate{
				Timeline: "conv/news", ReadTags: []tidemark.TagMark{{Tag: "thread/1", Read: 3}},
			}))
			w.expect("withdrawn bob conv/news read 3 in 1 0/0")
		})
	}
}

func (w *world) editPost(seq tidemark.SeqID, tags ...string) {
	must(w.Revise(w.ctx, "conv/news", seq, must(client.Content{Payload: []byte("new")}.Tagged(tags...))))
}

func TestEditDecidesBeforeAPostIsDue(t *testing.T) {
	for _, tag := range []string{"@all", "@dee"} {
		bubble.Subtest(t, tag, func(t *testing.T) {
			w := newChannel(t, hook.ChannelsMembers, "dee")
			w.mute("dee", "conv/news", "true")
			w.options.UndeliveredAfter = 10 * time.Second
			w.serve()
			w.post("one")
			time.Sleep(w.options.UndeliveredAfter / 2)
			w.editPost(1, tag)
			w.expect("undelivered dee conv/news from 1 1 new [" + tag + "] 1/0 mention @1/1/1")
		})
	}
}

func TestEditCorrectsAPost(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newChannel(t, hook.ChannelsMembers, "dee")
		w.options.Events = append(w.options.Events, hook.TypeCorrected)
		w.serve()
		w.post("one")
		w.expect("undelivered dee conv/news from 1 1 one 1/1")
		w.editPost(1)
		w.expect("corrected dee conv/news 1 newest new 1/1")
	})
}

func TestRevisionKeepsThePaceUnlessItEndsANotification(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		const members, rate = 30, 3
		w := newChannel(t, hook.ChannelsMembers, someUsers(members)...)
		w.options.ChannelRate = rate
		w.serve()
		w.post("news")
		w.awaitEvents(members)
		began := time.Now()
		w.editPost(1, "@all")
		w.awaitEvents(2 * members)
		if took := time.Since(began); took < members/rate*time.Second/2 {
			t.Errorf("all badges have followed an edit within %v", took)
		}
		began = time.Now()
		must(w.Redact(w.ctx, "conv/news", 1))
		w.eventually("the text is withdrawn", func() bool {
			isOther := func(e hook.Event) bool { return e.Reason != "recalled" }
			return len(slices.DeleteFunc(w.backend.events(), isOther)) == members
		})
		if took := time.Since(began); took > members/rate*time.Second/2 {
			t.Errorf("the withdrawals have taken %v", took)
		}
		wait.UntilNil(t, patience, w.compareBadges)
	})
}

// The feed has the tags of the edit, and the inboxes of the append.
func TestPostThatWasEditedBeforeTheServerReadsIt(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newChannel(t, hook.ChannelsMembers, "bob", "dee", "eve")
		w.serve().stop()
		w.post("one", "@bob")
		w.editPost(1, "@dee")
		w.serve()
		w.expect("undelivered bob conv/news from 1 1 new [@dee] 1/1",
			"undelivered dee conv/news from 1 1 new [@dee] 1/1 mention @1/1/0",
			"undelivered eve conv/news from 1 1 new [@dee] 1/1")
	})
}

func TestWithdrawalDoesNotWaitForAPassAtASlowEndpoint(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		const members = 600
		w := newChannel(t, hook.ChannelsMembers, someUsers(members)...)
		w.options.Batch = 50
		w.serve()
		w.chat("conv/1", "secret")
		w.expect("undelivered bob conv/1 from 1 1 secret 1/1")
		w.backend.answerBy(func(_ http.ResponseWriter, _ *http.Request, events []hook.Event) int {
			time.Sleep(time.Duration(len(events)) * 10 * time.Millisecond)
			return http.StatusNoContent
		})
		w.post("news")
		w.awaitEvents(1)
		must(w.Redact(w.ctx, "conv/1", 1))
		w.awaitEvents(members + 1)
		if at := slices.IndexFunc(w.backend.events(), func(e hook.Event) bool { return e.User == "bob" }); at > members/2 {
			t.Errorf("the withdrawal came after %d events", at)
		}
	})
}
