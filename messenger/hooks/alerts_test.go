package hooks

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/messenger/hooks/hook"
	"tidemark/testbed/bubble"
)

// newQuickChat is newChat with short delays, and with further types of events.
func newQuickChat(t *testing.T, events ...string) *world {
	w := newChat(t)
	w.options.Prefix = "conv/"
	w.options.UndeliveredAfter = time.Second
	w.options.Lease = 3 * time.Second
	w.options.Events = append(w.options.Events, events...)
	return w
}

// withTakeovers runs a test twice. The first call of next starts a server. In one run, each later call replaces it.
func withTakeovers(t *testing.T, events []string, test func(w *world, next func())) {
	for _, takeover := range []bool{false, true} {
		bubble.Subtest(t, fmt.Sprint("takeover=", takeover), func(t *testing.T) {
			w := newQuickChat(t, events...)
			var s *running
			test(w, func() {
				if s != nil && takeover {
					s.crash()
				}
				if s == nil || takeover {
					s = w.serve()
				}
			})
		})
	}
}

// update changes Bob's dialog of conv/1.
func (w *world) update(u tidemark.DialogUpdate) {
	u.Timeline = "conv/1"
	must(w.UpdateDialogs(w.ctx, "bob", u))
}

func (w *world) react(sender string, r tidemark.Reaction) { must(w.React(w.ctx, "conv/1", sender, r)) }

// refuse has the endpoint refuse the one event that something causes.
func (w *world) refuse(cause func()) {
	before := w.status().Refused
	w.backend.answerAll(http.StatusUnprocessableEntity)
	cause()
	w.eventually("it is refused", func() bool { return w.status().Refused > before })
	w.backend.answerBy(nil)
}

func TestMentionHasItsOwnEvent(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newQuickChat(t)
		w.serve()
		w.tag("one")
		w.tag("two", "@bob")
		w.tag("three")
		w.tag("four")
		w.expect("undelivered bob conv/1 from 1 2 two [@bob] 4/4 mention @1/1/0",
			"undelivered bob conv/1 from 3 4 four 4/4 @1/1/0")
	})
}

func TestEditCorrectsANotification(t *testing.T) {
	withTakeovers(t, []string{hook.TypeCorrected}, func(w *world, next func()) {
		next()
		w.tag("one")
		w.expect("undelivered bob conv/1 from 1 1 one 1/1")
		w.tag("two", "@bob")
		w.expect("undelivered bob conv/1 from 2 2 two [@bob] 2/2 mention @1/1/0")
		next()
		w.retag(1)
		w.retag(2, "@bob")
		w.expect("corrected bob conv/1 1 new 2/2 @1/1/0", "corrected bob conv/1 2 newest new [@bob] 2/2 mention @1/1/0")
		w.retag(2)
		w.expect("withdrawn bob conv/1 edited 2 2/2")
		w.read("bob", "conv/1", 2)
		w.retag(1)
		w.expect("withdrawn bob conv/1 read 1 0/0")
	})
}

func TestBadgeFollowsACorrectionThatAnEndpointMaySkip(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newQuickChat(t, hook.TypeCorrected)
		w.serve()
		w.tag("one")
		w.expect("undelivered bob conv/1 from 1 1 one 1/1")
		w.tag("two")
		w.expect("undelivered bob conv/1 from 2 2 two 2/2")
		w.retag(1, "@bob")
		w.expect("corrected bob conv/1 1 new [@bob] 2/2 mention @1/1/0", "badge bob 2 @0/1/0")
	})
}

func TestRetryOfACorrectionHasAnotherIDForAnotherText(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newQuickChat(t, hook.TypeCorrected)
		w.notified()
		w.backend.answerAll(http.StatusTooManyRequests)
		w.retag(2)
		w.eventually("two attempts have failed", func() bool { return len(w.backend.tried()) > 2 })
		w.retag(2, "link")
		w.eventually("an attempt has the new text", func() bool {
			tried := w.backend.tried()
			return strings.Contains(tried[len(tried)-1].body, "link")
		})
		if tried := w.backend.tried(); tried[1].id != tried[2].id || tried[1].id == tried[len(tried)-1].id {
			t.Errorf("the attempts are %v", tried)
		}
	})
}

func TestEditsAndReactionsNeedTheirTypes(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newQuickChat(t)
		w.notified()
		w.retag(2)
		w.react("bob", tidemark.Reaction{Target: 1, Key: "+"})
		w.expect()
	})
}

func TestReactionNotifiesTheAuthor(t *testing.T) {
	like, unlike := tidemark.Reaction{Target: 1, Key: "+"}, tidemark.Reaction{Target: 1, Key: "+", Removed: true}
	for _, end := range []struct {
		reason string
		do     func(*world)
	}{
		{"recalled", func(w *world) { w.react("alice#laptop", unlike) }},
		{"recalled", func(w *world) { must(w.Redact(w.ctx, "conv/1", 1)) }},
		{"trimmed", func(w *world) { must(w.Trim(w.ctx, "conv/1", 2)) }},
		{"read", func(w *world) { w.read("bob", "conv/1", 3) }},
		{"muted", func(w *world) { w.mute("bob", "conv/1", "true") }},
	} {
		withTakeovers(t, []string{hook.TypeReacted}, func(w *world, next func()) {
			w.join("conv/1", "carol")
			w.say("conv/1", "bob#phone", "mine")
			next()
			w.react("bob", like)
			w.react("alice#phone", like)
			w.expect("reacted bob conv/1 from 3 3 + to 1 [react/1/+] 0/0")
			w.react("carol", like)
			w.react("carol", unlike)
			w.expect()
			next()
			end.do(w)
			w.expect("withdrawn bob conv/1 " + end.reason + " 3 to 1 0/0")
		})
	}
}

func TestMarkOfAThreadReadsTheReactionsToItsReplies(t *testing.T) {
	withTakeovers(t, []string{hook.TypeReacted}, func(w *world, next func()) {
		must(w.SetParticipants(w.ctx, "conv/1", tidemark.ParticipantChange{CollapsedThreads: new(true)}))
		reply := func() {
			must(w.Append(w.ctx, must(client.Draft{Timeline: "conv/1", Sender: "bob"}.Tagged("thread/1"))))
		}
		readThread := func(seq tidemark.SeqID) {
			w.update(tidemark.DialogUpdate{ReadTags: []tidemark.TagMark{{Tag: "thread/1", Read: seq}}})
		}
		w.say("conv/1", "bob", "root")
		reply()
		next()
		w.react("alice", tidemark.Reaction{Target: 1, Key: "+"})
		w.expect("reacted bob conv/1 from 3 3 + to 1 [react/1/+] 0/0")
		w.react("alice", tidemark.Reaction{Target: 2, Key: "+"})
		w.expect("reacted bob conv/1 from 4 4 + to 2 [react/2/+] 0/0")
		readThread(2)
		w.expect()
		next()
		reply()
		readThread(5)
		w.expect("withdrawn bob conv/1 read 4 to 2 0/0")
	})
}

func TestKeptReactionHasNoKey(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newQuickChat(t, hook.TypeReacted)
		w.say("conv/1", "bob", "mine")
		w.serve()
		w.refuse(func() { w.react("alice", tidemark.Reaction{Target: 1, Key: "secret"}) })
		if kept := must(w.Get(w.ctx, hook.RefusedOf("test"), 1)).Payload; strings.Contains(string(kept), "secret") {
			t.Errorf("the hook keeps %s", kept)
		}
		must(Resend(w.ctx, w.Client, "test"))
		w.expect("reacted bob conv/1 from 2 2 secret to 1 [react/1/secret] 0/0", "badge bob 0")
	})
}
