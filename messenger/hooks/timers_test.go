package hooks

import (
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"tidemark/messenger/hooks/hook"
	"tidemark/testbed/bubble"
)

func TestEventsHaveTheTermsAndTheExpiry(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newQuickChat(t, hook.TypeMessage, hook.TypeRevision)
		w.options.WithoutContent = true
		w.tag("root")
		must(w.SetTimer(w.ctx, "conv/1", 20*time.Second))
		w.serve()
		w.tag("secret", "thread/1")
		expiry := must(w.Get(w.ctx, "conv/1", 2)).ServerTime.Add(20 * time.Second)
		w.awaitEvents(4)
		want := []string{
			"message conv/1 2", "revision conv/1 3 of 2 redacted expired", "undelivered bob conv/1 from 2 2 2/2",
			"withdrawn bob conv/1 recalled 2 expired 1/1",
		}
		if got := slices.Sorted(slices.Values(w.backend.summaries())); !slices.Equal(got, want) {
			t.Errorf("the endpoint has %q", got)
		}
		for _, e := range w.backend.events() {
			if m := e.Message; m != nil && (m.Thread != 1 || !m.ExpiresAt.Equal(expiry)) {
				t.Errorf("%s has %+v", e.Type, m)
			}
		}
	})
}

func TestNoRequestHasATextAfterItsExpiry(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newQuickChat(t, hook.TypeMessage)
		w.options.UndeliveredAfter = 0
		w.options.MaxBackoff = 50 * time.Millisecond
		must(w.SetTimer(w.ctx, "conv/1", 2*time.Second))
		w.serve()
		w.backend.answerAll(http.StatusTooManyRequests)
		for range 3 { // at least one expires long before the leader's next round
			w.tag("secret")
			time.Sleep(time.Second / 3)
		}
		w.eventually("all have expired", func() bool { return must(w.Timeline(w.ctx, "conv/1")).Last == 6 })
		texts := 0
		for _, a := range w.backend.tried() {
			for _, e := range a.events {
				if m := e.Message; m != nil && m.Body != "" {
					if texts++; a.at.Sub(m.ExpiresAt) > 20*time.Millisecond {
						t.Fatalf("at %v, the request is %s", a.at, a.body)
					}
				}
			}
		}
		if texts == 0 {
			t.Error("no request has had a text")
		}
	})
}

func TestKeptNotificationEndsWithItsTimer(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newQuickChat(t)
		w.tag("lasting")
		must(w.SetTimer(w.ctx, "conv/1", 20*time.Second))
		w.serve()
		w.refuse(func() { w.tag("secret") })
		w.expect("withdrawn bob conv/1 recalled 2 expired 1/1")
		must(Resend(w.ctx, w.Client, "test"))
		w.expect("badge bob 1")
	})
}

func TestTimerWithdrawsADisplacedNotification(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newQuickChat(t)
		w.options.UndeliveredAfter = 0
		w.serve()
		must(w.SetTimer(w.ctx, "conv/1", time.Minute))
		for n := range maxShown + 1 {
			w.tag("text")
			must(w.SetTimer(w.ctx, "conv/1", 0))
			w.awaitEvents(n + 1)
		}
		want := fmt.Sprintf("withdrawn bob conv/1 recalled 1 expired %d/%[1]d", maxShown)
		w.eventually(want, func() bool { return slices.Contains(w.backend.summaries(), want) })
	})
}
