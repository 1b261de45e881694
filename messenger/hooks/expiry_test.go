package hooks

import (
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"tidemark"
	"tidemark/messenger/hooks/hook"
	"tidemark/testbed/bubble"
	"tidemark/testbed/longstop"
)

func TestTrimOfSomeUnreadMessagesWithdrawsThem(t *testing.T) {
	for name, c := range map[string]struct{ messages, maxNotices int }{
		"remembered": {3, 100}, "forgotten user": {3, 1}, "forgotten messages": {maxShown + 2, 100},
	} {
		bubble.Subtest(t, name, func(t *testing.T) {
			w := newChat(t)
			w.options.UndeliveredAfter = time.Second
			w.options.MaxNotices = c.maxNotices
			w.leave("conv/1", "alice")
			w.serve()
			for n := 1; n <= c.messages; n++ {
				w.chat("conv/1", "text")
				want := []string{fmt.Sprintf("undelivered bob conv/1 from %d %[1]d text %[1]d/%[1]d", n)}
				if n > c.maxNotices { // to a forgotten user it may be a repeat
					want = append(want, fmt.Sprint("badge bob ", n))
				}
				w.expect(want...)
			}
			for n := 1; n <= 3; n++ {
				must(w.Trim(w.ctx, "conv/1", tidemark.SeqID(n+1)))
				w.expect(fmt.Sprintf("withdrawn bob conv/1 trimmed %d %d/%[2]d", n, c.messages-n))
			}
		})
	}
}

func TestExpiredTextIsNotSentLate(t *testing.T) {
	for name, status := range map[string]int{"retried": 429, "refused": 422, "held": 500} {
		bubble.Subtest(t, name, func(t *testing.T) {
			w := newChat(t)
			w.options.Prefix = "conv/"
			w.options.Events = []string{hook.TypeMessage, hook.TypeUndelivered}
			w.serve()
			w.backend.answerBy(func(answer http.ResponseWriter, _ *http.Request, _ []hook.Event) int {
				if status == http.StatusTooManyRequests {
					answer.Header().Set("Retry-After", "100")
				}
				return status
			})
			w.chat("conv/1", "secret")
			time.Sleep(90 * time.Second)
			must(w.SetLifetime(w.ctx, "conv/1", time.Minute))
			w.eventually("it has expired", func() bool { return must(w.Timeline(w.ctx, "conv/1")).Count == 0 })
			w.backend.answerBy(nil)
			w.eventually("the events have come", func() bool {
				// Once is not enough: the refusal of the withdrawal may still be on its way.
				must(Resend(w.ctx, w.Client, "test"))
				server := w.status()
				return server.Held+server.Refused == 0 && !server.Failing &&
					slices.Contains(w.backend.summaries(), "message conv/1 1 gone")
			})
			if slices.ContainsFunc(w.backend.events(), func(e hook.Event) bool { return e.Message != nil }) {
				t.Errorf("the endpoint has %q", w.backend.summaries())
			}
		})
	}
}

func TestExpiryWithdrawsEachNotification(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newMutedChat(t)
		must(w.SetLifetime(w.ctx, "conv/1", time.Minute))
		w.serve()
		w.tag("one", "@bob")
		w.expect("undelivered bob conv/1 from 1 1 one [@bob] 1/0 mention @1/1/1")
		w.tag("two", "@all")
		w.expect("undelivered bob conv/1 from 2 2 two [@all] 2/0 mention @2/2/2")
		w.expect("withdrawn bob conv/1 trimmed 1 1/0 @1/1/1", "withdrawn bob conv/1 trimmed 2 0/0")
	})
}

func TestAWithheldMessageHoldsUpItsEventAndNoNotification(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		var clock longstop.Clock
		w := newWorld(t, 1, clock.Options())
		w.options.Prefix = "conv/"
		w.options.Events = []string{hook.TypeMessage, hook.TypeUndelivered}
		w.options.UndeliveredAfter = time.Second
		w.join("conv/1", "alice", "bob")
		w.join("conv/2", "alice", "bob")
		must(w.SetLifetime(w.ctx, "conv/1", time.Hour))
		server := w.serve()
		w.expect()
		server.crash()
		w.chat("conv/1", "secret")
		w.chat("conv/2", "lasting")
		clock.Pass(w.cluster)
		w.serve()
		has := func(kind, text string) bool {
			return slices.ContainsFunc(w.backend.events(), func(e hook.Event) bool {
				return e.Type == kind && e.Message != nil && e.Message.Body == text
			})
		}
		<-time.After(longstop.Length / 100)
		w.eventually("the other notification has come", func() bool { return has(hook.TypeUndelivered, "lasting") })
		if slices.ContainsFunc(w.backend.events(), func(e hook.Event) bool { return e.Timeline == "conv/1" }) {
			t.Errorf("the endpoint has %q", w.backend.summaries())
		}
		must(w.SetLifetime(w.ctx, "conv/1", 0))
		w.eventually("the event has its text", func() bool { return has(hook.TypeMessage, "secret") })
	})
}
