package hooks

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/messenger/hooks/hook"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// failOnBad has the endpoint fail on each request with a message that begins with "bad". Status 0 hangs.
func (b *backend) failOnBad(status int) {
	b.answerBy(func(_ http.ResponseWriter, r *http.Request, events []hook.Event) int {
		isBad := func(e hook.Event) bool { return e.Message != nil && strings.HasPrefix(e.Message.Body, "bad") }
		switch {
		case !slices.ContainsFunc(events, isBad):
			return http.StatusOK
		case status == 0:
			<-r.Context().Done()
			return http.StatusInternalServerError
		}
		return status
	})
}

func (w *world) sayMany(timeline tidemark.TimelineID, n int) {
	must(w.AppendBatch(w.ctx, slices.Repeat([]client.Draft{{Timeline: timeline}}, n)))
}

// blockedEvent waits until the status names one event, and returns it.
func (w *world) blockedEvent(held bool) (b hook.Blocked) {
	w.t.Helper()
	w.eventually("the status names an event", func() bool {
		all := w.status().Blocked
		if len(all) == 1 {
			b = all[0]
		}
		return len(all) == 1 && b.Held == held
	})
	return b
}

func TestSlowEndpointGetsSmallerRequests(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		w.backend.answerBy(func(_ http.ResponseWriter, r *http.Request, events []hook.Event) int {
			select {
			case <-time.After(time.Duration(len(events)) * 40 * time.Millisecond):
				return http.StatusOK
			case <-r.Context().Done():
				return http.StatusInternalServerError
			}
		})
		w.sayMany("conv/1", 1000)
		w.sayMany("conv/1", 1000)
		w.options.FromStart = true
		w.serve()
		w.eventually("all have come", func() bool { return countInOrder(t, w.backend.events()) == 2000 })
		if n := len(w.backend.tried()); n > 10 {
			t.Errorf("want one timeout, and then requests of half the size; there were %d", n)
		}
	})
}

func TestBadEventHoldsUpOnlyItsTimeline(t *testing.T) {
	for _, status := range []int{400, 500, 503, 0} {
		bubble.Subtest(t, fmt.Sprint(status), func(t *testing.T) {
			w := newWorld(t, 1, rpctest.Options{})
			w.backend.failOnBad(status)
			w.say("conv/1", "alice", "before")
			w.say("conv/1", "alice", "bad")
			w.say("conv/1", "alice", "secret")
			w.say("conv/2", "alice", "other")
			w.options.FromStart = true
			s := w.serve()
			b := w.blockedEvent(true)
			if b.Timeline != "conv/1" || b.SeqID != 2 || s.metric("blocked_events") != 1 || s.metric("failing") != 1 {
				t.Errorf("the status names %+v", b)
			}
			w.expect("message conv/1 1 before", "message conv/2 1 other")

			s.crash()
			w.serve()
			must(w.Redact(w.ctx, "conv/1", 3))
			w.say("conv/2", "alice", "more")
			w.expect("message conv/2 2 more")
			for m := range w.Messages(w.ctx, "hooks/test/held/changes/conv/1") {
				if len(m.Payload) == 0 || strings.Contains(string(m.Payload), "secret") {
					t.Errorf("the queue has %q", m.Payload)
				}
			}

			w.backend.answerBy(nil)
			w.expect("message conv/1 2 bad", "message conv/1 3 redacted", "revision conv/1 4 of 3 redacted")
			if status := w.status(); status.Status != "active" || status.Held != 0 || status.Refused != 0 {
				t.Errorf("the status is %+v", status)
			}
		})
	}
}

func TestBadEventsInManyTimelines(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		w.backend.failOnBad(http.StatusInternalServerError)
		const many = 3 * maxBlocked
		for i := range many {
			w.say(tidemark.TimelineID(fmt.Sprint("conv/", i, strings.Repeat("<", 310))), "alice", "bad")
		}
		w.sayMany("good", 2*many)
		w.options.FromStart = true
		w.serve()
		w.eventually("the good ones have come", func() bool { return countInOrder(t, w.backend.events()) == 2*many })
		w.eventually("all are held", func() bool { s := w.status(); return s.Held == many && len(s.Blocked) > 0 })
		w.backend.answerBy(nil)
		w.eventually("all have come", func() bool { return countInOrder(t, w.backend.events()) == 3*many })
	})
}

// No probe finds the other timeline, because the bad one fills more than a page of the feed.
func TestBadEventBeforeALongBacklogOfItsTimeline(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		w.backend.failOnBad(http.StatusInternalServerError)
		w.say("conv/1", "alice", "bad")
		w.sayMany("conv/1", 1024)
		w.say("conv/2", "alice", "other")
		w.options.FromStart = true
		w.serve()
		w.expect("message conv/2 1 other")
		w.backend.answerBy(nil)
		w.eventually("all have come", func() bool { return countInOrder(t, w.backend.events()) == 1025 })
	})
}

func TestOutageStaysInTheFeed(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		w.options.MaxBackoff = time.Minute
		w.options.Lease = time.Minute
		w.backend.answerAll(http.StatusInternalServerError)
		for i := range 40 {
			w.say(tidemark.TimelineID(fmt.Sprint("conv/", i%20)), "alice", "hello")
		}
		w.options.FromStart = true
		w.serve()
		time.Sleep(15 * time.Minute)
		if held := w.status().Held; held != maxUnproven {
			t.Errorf("%d timelines are held", held)
		}
		w.backend.answerBy(nil)
		w.eventually("all have come", func() bool { return countInOrder(t, w.backend.events()) == 40 })
	})
}

func TestSkipGivesUpAnEvent(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{Secure: true})
		w.backend.failOnBad(http.StatusInternalServerError)
		w.serve()
		w.say("conv/1", "alice", "bad")
		w.say("conv/1", "alice", "next")
		b := w.blockedEvent(false)
		if _, err := Skip(w.ctx, w.Client, "test", []string{b.ID, "other"}); err == nil {
			t.Error("an event was given up that blocks nothing")
		}
		must(Skip(w.ctx, w.Client, "test", []string{b.ID}))
		w.expect("message conv/1 2 next")
		if status := w.status(); status.Status != "active" || status.Refused != 1 {
			t.Errorf("the status is %+v", status)
		}
		var records []string
		for m := range w.Messages(w.ctx, tidemark.AuditTrail) {
			if m.Type == "hook.skip" {
				records = append(records, string(m.Payload))
			}
		}
		if want := "the events " + b.ID + " of the hook test: done"; !slices.Equal(records, []string{want}) {
			t.Errorf("the audit trail has %q", records)
		}

		// Among the refused events, it holds up no other either.
		w.backend.answerAll(http.StatusUnprocessableEntity)
		w.say("conv/2", "alice", "refused")
		w.eventually("it is refused", func() bool { return w.status().Refused == 2 })
		w.backend.failOnBad(http.StatusInternalServerError)
		must(Resend(w.ctx, w.Client, "test"))
		w.expect("message conv/2 1 refused")
		w.backend.answerBy(nil)
		must(Resend(w.ctx, w.Client, "test"))
		w.expect("message conv/1 1 bad")
	})
}

func TestBadNotificationHoldsUpNoOtherConversation(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		w.options.Events = []string{hook.TypeUndelivered}
		w.backend.failOnBad(http.StatusInternalServerError)
		w.join("conv/1", "alice", "bob", "carol")
		w.join("conv/2", "alice", "dave")
		w.serve()
		w.say("conv/1", "alice", "bad", client.FanOut())
		w.say("conv/2", "alice", "other", client.FanOut())
		w.expect("undelivered dave conv/2 from 1 1 other 1/1")
		w.blockedEvent(true)
		must(w.Ack(w.ctx, "bob", client.AckItem{Timeline: "conv/1", Read: 1}))
		w.expect()
		must(Skip(w.ctx, w.Client, "test", nil))
		w.expect("withdrawn bob conv/1 read 1 0/0", "badge bob 0")
		if n := w.status().Refused; n != 2 {
			t.Errorf("want the notifications of both users given up; %d are", n)
		}
	})
}

// Each attempt shows a newer message, and so has another id.
func TestBadNotificationOfABusyConversationIsHeld(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newChat(t)
		w.options.UndeliveredAfter = time.Second
		w.backend.failOnBad(http.StatusInternalServerError)
		w.join("conv/3", "alice", "dave")
		w.serve()
		w.chat("conv/1", "bad")
		w.chat("conv/3", "other")
		for range 100 {
			w.chat("conv/1", "bad")
			time.Sleep(firstBackoff / 3)
		}
		if got := w.backend.summaries(); !slices.Contains(got, "undelivered dave conv/3 from 1 1 other 1/1") {
			t.Fatalf("the endpoint has only %q", got)
		}
		if b := w.blockedEvent(true); b.Timeline != "conv/1" {
			t.Errorf("the status names %+v", b)
		}
	})
}
