package hooks

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/testbed/bubble"
	"tidemark/rpc/rpctest"
)

// newChat returns a world whose hook sends undelivered events only, with alice and bob in conv/1 and conv/2.
func newChat(t *testing.T) *world {
	w := newWorld(t, 1, rpctest.Options{})
	w.options.Events = []string{TypeUndelivered}
	w.join("conv/1", "alice", "bob")
	w.join("conv/2", "alice", "bob")
	return w
}

func (w *world) chat(timeline tidemark.TimelineID, text string) {
	w.say(timeline, "alice#phone", text, client.FanOut())
}

func (w *world) mute(user, timeline, value string) {
	must(w.Append(w.ctx, client.Draft{
		Timeline: tidemark.TimelineID("settings/" + user), Sender: "backend", Type: "mute/" + timeline,
		Payload: []byte(value),
	}))
}

func (w *world) ack(reader tidemark.ReaderID, item client.AckItem) { must(w.Ack(w.ctx, reader, item)) }

func TestUndeliveredComesOnceWithTheNewestMessage(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newChat(t)
		s := w.serve()
		sent := time.Now()
		w.chat("conv/1", "one")
		time.Sleep(4 * time.Second)
		w.chat("conv/1", "two")
		w.chat("conv/2", "elsewhere")
		w.expect("undelivered bob conv/1 from 1 2 two 2/3", "undelivered bob conv/2 from 1 1 elsewhere 1/3")
		if after := w.backend.tried()[0].at.Sub(sent); after < 10*time.Second || after > 11*time.Second {
			t.Errorf("it came after %v", after)
		}
		w.chat("conv/1", "three")
		w.expect("undelivered bob conv/1 from 3 3 three 3/4")
		w.chat("conv/1", "four")
		w.ack("bob#phone", client.AckItem{Timeline: "conv/1", Delivered: 4})
		w.expect()
		if due, stored := s.metric("inbox_due_total"), s.metric("inbox_stored_total"); due != 5 || stored != 1 ||
			s.metric("lag_seconds") != 0 {
			t.Errorf("%v were due, and %v stored; the lag is %v", due, stored, s.metric("lag_seconds"))
		}
	})
}

func TestWhatIsUndelivered(t *testing.T) {
	const hello = "undelivered bob conv/1 from 1 1 hello 1/1"
	// The inbox begins with the two joins.
	inInbox := client.AckItem{Timeline: "inbox/bob", Delivered: 3}
	inConversation := client.AckItem{Timeline: "conv/1", Delivered: 1}
	read := client.AckItem{Timeline: "conv/1", Read: 1}
	cleared := client.AckItem{Timeline: "conv/1", Floor: 2}
	for name, c := range map[string]struct {
		then   func(*world)
		want   string
		stored float64
	}{
		"stored in the conversation": {func(w *world) { w.ack("bob#phone", inConversation) }, "", 1},
		"stored in the inbox":        {func(w *world) { w.ack("bob#laptop", inInbox) }, "", 1},
		"read":                       {func(w *world) { w.ack("bob", read) }, "", 1},
		"cleared":                    {func(w *world) { w.ack("bob", cleared) }, "", 0},
		"muted":                      {func(w *world) { w.mute("bob", "conv/1", "true") }, "", 0},
		"recalled":                   {func(w *world) { must(w.Redact(w.ctx, "conv/1", 1)) }, "", 0},
		"deleted":                    {func(w *world) { must(w.DeleteTimeline(w.ctx, "conv/1")) }, "", 0},
		"stored up to the entry before": {func(w *world) {
			w.ack("bob#phone", client.AckItem{Timeline: "inbox/bob", Delivered: 2})
		}, hello, 0},
		"stored by others": {func(w *world) {
			w.ack("bobby#phone", inConversation)
			w.ack("archiver", inInbox)
		}, hello, 0},
		"the hide cursor is no device": {func(w *world) {
			w.ack("bob#tidemark.hidden", inConversation)
			w.ack("bob#tidemark.hidden", inInbox)
		}, hello, 0},
		"no longer muted": {func(w *world) {
			w.mute("bob", "conv/1", "true")
			w.mute("bob", "conv/1", "false")
		}, hello, 0},
		"a muted one is not in the badge": {func(w *world) {
			w.mute("bob", "conv/2", "true")
			w.chat("conv/2", "noise")
		}, hello, 0},
		"silent, own and recalled ones are not the newest": {func(w *world) {
			must(w.Append(w.ctx, client.Draft{Timeline: "conv/1", Sender: "alice"}.Silently(), client.FanOut()))
			w.say("conv/1", "bob#watch", "mine", client.FanOutTo("inbox/bob"))
			w.chat("conv/1", "oops")
			must(w.Redact(w.ctx, "conv/1", 4))
		}, hello, 0},
		"nothing after a removal": {func(w *world) {
			must(w.SetParticipants(w.ctx, "conv/1", tidemark.ParticipantChange{Remove: []tidemark.Principal{"bob"}}))
			w.chat("conv/1", "behind his back")
		}, "undelivered bob conv/1 from 1 1 hello 0/0", 0},
	} {
		bubble.Subtest(t, name, func(t *testing.T) {
			w := newChat(t)
			s := w.serve()
			w.chat("conv/1", "hello")
			time.Sleep(9 * time.Second)
			c.then(w)
			if c.want == "" {
				w.expect()
			} else {
				w.expect(c.want)
			}
			if stored := s.metric("inbox_stored_total"); stored != c.stored {
				t.Errorf("%v were stored", stored)
			}
		})
	}
}

func TestUndeliveredPushes(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newChat(t)
		w.serve()
		w.say("inbox/dave", "shop", "direct")
		w.say("push", "shop", "for bob", client.FanOutTo("inbox/bob", "archive", "inbox/"))
		w.say("push", "shop", "for carol", client.FanOutTo("inbox/carol/phone"))
		w.say("conv/1", "alice", "without fan-out")
		w.expect("undelivered dave inbox/dave from 1 1 direct 0/0",
			"undelivered bob push from 1 1 for bob 0/1", "undelivered carol phone push from 2 2 for carol 0/0")
		w.ack("dave", client.AckItem{Timeline: "inbox/dave", Read: 1})
		w.expect("withdrawn dave inbox/dave read 1 0/0")
		w.ack("bob", client.AckItem{Timeline: "inbox/bob", Read: 3})
		w.expect("withdrawn bob push read 1 0/1")
	})
}

// Explain lists 1,000 inboxes by default.
func TestUndeliveredInALargeConversation(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newChat(t)
		var inboxes []tidemark.TimelineID
		for i := range 1000 {
			inboxes = append(inboxes, tidemark.TimelineID(fmt.Sprint("inbox/user", i)))
		}
		s := w.serve()
		w.say("conv/1", "alice", "hello", client.FanOut(), client.FanOutTo(inboxes...))
		w.eventually("all have come", func() bool { return s.metric("inbox_due_total") == 1001 })
		if n := len(w.backend.events()); n != 1001 || s.metric("notices") != 1001 {
			t.Errorf("%d events have come, and %v can be withdrawn", n, s.metric("notices"))
		}
	})
}

func TestWithdrawals(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newChat(t)
		s := w.serve()
		for i, text := range []string{"one", "two", "three"} {
			w.chat("conv/1", text)
			w.expect(fmt.Sprintf("undelivered bob conv/1 from %[1]d %[1]d %s %[1]d/%[1]d", i+1, text))
		}
		w.ack("bob#phone", client.AckItem{Timeline: "conv/1", Delivered: 3})
		must(w.Redact(w.ctx, "conv/1", 2))
		w.expect("withdrawn bob conv/1 recalled 2 2/2")
		w.ack("bob", client.AckItem{Timeline: "conv/1", Read: 2})
		w.expect("withdrawn bob conv/1 read 1 1/1")
		must(w.DeleteTimeline(w.ctx, "conv/1"))
		w.expect("withdrawn bob conv/1 deleted 3 0/0")
		time.Sleep(trimInterval)
		if journal := must(w.Timeline(w.ctx, "hooks/test/notices")); journal.Count > 0 || s.metric("notices") > 0 {
			t.Errorf("%d records and %v notices are left", journal.Count, s.metric("notices"))
		}
	})
}

func TestUndeliveredSurvivesACrash(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newChat(t)
		w.options.Lease = time.Second
		s := w.serve()
		w.chat("conv/1", "one")
		time.Sleep(8 * time.Second)
		w.chat("conv/1", "covered")
		w.chat("conv/2", "pending")
		w.eventually("the first has come", func() bool { return len(w.backend.events()) == 1 })
		time.Sleep(time.Second)
		s.crash()
		w.serve()
		w.expect("undelivered bob conv/1 from 1 2 covered 2/3", "undelivered bob conv/2 from 1 1 pending 1/3")
		w.ack("bob", client.AckItem{Timeline: "conv/1", Read: 2})
		w.expect("withdrawn bob conv/1 read 2 0/1")
	})
}

// An endpoint that fails may have acted on the request, so it gets the withdrawal although it never took the event.
func TestUndeliveredIsJudgedAgainAfterAFailure(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newChat(t)
		s := w.serve()
		w.backend.answerAll(http.StatusBadGateway)
		w.chat("conv/1", "read meanwhile")
		w.chat("conv/2", "still waiting")
		time.Sleep(30 * time.Second)
		if lag := s.metric("lag_seconds"); lag < 19 || lag > 21 || s.metric("failing") != 1 {
			t.Errorf("the lag is %v, and failing %v", lag, s.metric("failing"))
		}
		first := w.backend.tried()[0].events[1]
		w.ack("bob", client.AckItem{Timeline: "conv/1", Read: 1})
		w.backend.answerBy(nil)
		w.eventually("it has come", func() bool { return len(w.backend.events()) > 0 })
		if last := w.backend.events()[0]; last.ID != first.ID {
			t.Errorf("%s became %s", first.ID, last.ID)
		}
		w.expect("undelivered bob conv/2 from 1 1 still waiting 1/1", "withdrawn bob conv/1 read 1 0/1")
		if due := s.metric("inbox_due_total"); due != 2 {
			t.Errorf("%v were due", due)
		}
	})
}

func TestNoticesAreBounded(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s := newChat(t).serve()
		all := &notices{server: s.Server, byPlace: map[place]notice{}, trimmedAt: time.Now()}
		put := func(inbox tidemark.TimelineID, record tidemark.SeqID, age time.Duration) {
			shownAt := time.Now().Add(-age)
			all.put(notice{place: place{Inbox: inbox}, Shown: []entry{{}}, ShownAt: shownAt, record: record})
		}
		put("displaced", 1, 0)
		put("kept", 2, noticeLife)
		put("old", maxRecords+1, noticeLife+time.Second)
		check(all.expire(t.Context()))
		if _, kept := all.byPlace[place{Inbox: "kept"}]; !kept || len(all.byPlace) != 1 ||
			s.metric("notices_forgotten_total") != 1 {
			t.Errorf("left are %v", all.byPlace)
		}
		var n notice
		for seq := range tidemark.SeqID(100) {
			n.show(&Event{SeqID: seq + 1})
		}
		if len(n.Shown) != maxShown || n.Shown[maxShown-1].Seq != 100 {
			t.Errorf("a notice has %v", n.Shown)
		}
	})
}
