package hooks

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/messenger/hooks/hook"
	"tidemark/testbed/bubble"
)

// tag has Alice write to conv/1.
func (w *world) tag(text string, tags ...string) {
	draft := client.Draft{Timeline: "conv/1", Sender: "alice", Payload: []byte(text)}
	must(w.Append(w.ctx, must(draft.Tagged(tags...)), client.FanOut()))
}

func (w *world) retag(seq tidemark.SeqID, tags ...string) {
	must(w.Revise(w.ctx, "conv/1", seq, must(client.Content{Payload: []byte("new")}.Tagged(tags...))))
}

func newMutedChat(t *testing.T) *world {
	w := newChat(t)
	w.options.Prefix = "conv/"
	w.options.UndeliveredAfter = time.Second
	w.mute("bob", "conv/1", "true")
	return w
}

func TestEventsListTags(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newMutedChat(t)
		w.options.Events = []string{hook.TypeMessage, hook.TypeRevision, hook.TypeUndelivered}
		s := w.serve()
		w.tag("one", "link", "@carol")
		w.expect("message conv/1 1 one [link @carol]")
		w.retag(1, "media")
		must(w.React(w.ctx, "conv/1", "bob", tidemark.Reaction{Target: 1, Key: "+"}))
		w.expect("revision conv/1 2 of 1 new [media]", "message conv/1 3 [react/1/+]")
		s.stop()
		w.options.WithoutContent = true
		w.serve()
		w.tag("secret", "@bob")
		w.expect("message conv/1 4", "undelivered bob conv/1 from 4 4 2/0 mention @1/1/1")
	})
}

func TestMentionThroughAMuteFollowsTheState(t *testing.T) {
	for want, do := range map[string]func(*world){
		"withdrawn bob conv/1 read 2 1/0":            func(w *world) { w.read("bob", "conv/1", 2) },
		"withdrawn bob conv/1 trimmed 2 1/0":         func(w *world) { must(w.Trim(w.ctx, "conv/1", 3)) },
		"withdrawn bob conv/1 recalled 2 2/0 @1/1/1": func(w *world) { must(w.Redact(w.ctx, "conv/1", 2)) },
		"withdrawn bob conv/1 edited 2 3/0 @1/1/1":   func(w *world) { w.retag(2, "@carol") },
		"badge bob 0 @0/1/1":                         func(w *world) { w.retag(1) },
		"badge bob 0 @0/3/3":                         func(w *world) { w.retag(3, "@bob") },
		"badge bob 3 @0/2/0":                         func(w *world) { w.mute("bob", "conv/1", "false") },
	} {
		for _, takeover := range []bool{false, true} {
			bubble.Subtest(t, fmt.Sprint(want, " takeover=", takeover), func(t *testing.T) {
				w := newMutedChat(t)
				w.options.Lease = 3 * time.Second
				s := w.serve()
				w.tag("one", "@bob")
				w.tag("two", "@all")
				w.tag("muted", "@carol")
				w.expect("undelivered bob conv/1 from 1 2 two [@all] 3/0 mention @2/2/2")
				if takeover {
					s.crash()
					w.serve()
				}
				w.retag(2, "@bob")
				w.expect()
				do(w)
				w.expect(want)
			})
		}
	}
}

func TestEditDecidesBeforeAMentionIsDue(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newMutedChat(t)
		w.options.UndeliveredAfter = 10 * time.Second
		w.serve()
		w.tag("one")
		w.tag("two", "@bob")
		time.Sleep(w.options.UndeliveredAfter / 2)
		w.retag(1, "@bob")
		w.retag(2)
		w.expect("undelivered bob conv/1 from 1 1 new [@bob] 2/0 mention @1/1/1")
	})
}

func TestMuteLeavesALaterMention(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newChat(t)
		w.notified()
		w.tag("three", "@bob")
		w.tag("four", "@bob")
		w.expect("undelivered bob conv/1 from 3 4 four [@bob] 4/4 mention @2/2/0")
		w.mute("bob", "conv/1", "true")
		w.expect("withdrawn bob conv/1 muted 2 4/0 @2/2/2")
		w.retag(4)
		w.expect("withdrawn bob conv/1 edited 4 4/0 @1/1/1")
		w.read("bob", "conv/1", 3) // an app may still show the count
		w.expect("withdrawn bob conv/1 muted 5 1/0")
	})
}

func TestMentionThatIsEditedBetweenAttemptsCanBeWithdrawn(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newChat(t)
		w.serve()
		w.backend.answerAll(http.StatusTooManyRequests)
		w.tag("one", "@bob")
		w.eventually("an attempt has failed", func() bool { return len(w.backend.tried()) > 0 })
		w.retag(1)
		w.backend.answerBy(nil)
		w.expect("withdrawn bob conv/1 edited 1 1/1", "undelivered bob conv/1 from 1 1 new 1/1")
		w.say("conv/1", "backend", "no fan-out")
		w.expect("badge bob 2")
		must(w.Trim(w.ctx, "conv/1", 2))
		w.expect("withdrawn bob conv/1 trimmed 1 1/1")
	})
}

func TestKeptEventPassesAMuteOnlyAsAMention(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newMutedChat(t)
		w.serve()
		w.backend.answerAll(http.StatusUnprocessableEntity)
		for i := range 2 {
			w.tag("text", "@bob")
			w.eventually("it is refused", func() bool { return w.status().Refused == i+1 })
		}
		w.backend.answerBy(nil)
		w.retag(2)
		w.expect("withdrawn bob conv/1 edited 2 2/0 @1/1/1")
		must(Resend(w.ctx, w.Client, "test"))
		w.expect("undelivered bob conv/1 from 1 1 text [@bob] 2/0 mention @1/1/1", "badge bob 0 @0/1/1")
	})
}
