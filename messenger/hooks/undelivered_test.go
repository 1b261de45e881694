package hooks

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"

	"tidemark"
	"tidemark/client"
	"tidemark/messenger/hooks/hook"
	"tidemark/rpc"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// newChat returns a world whose hook sends undelivered events only, with alice and bob in conv/1 and conv/2.
func newChat(t *testing.T) *world {
	w := newWorld(t, 1, rpctest.Options{})
	w.options.Events = []string{hook.TypeUndelivered}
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

func (w *world) read(user tidemark.ReaderID, timeline tidemark.TimelineID, seq tidemark.SeqID) {
	w.ack(user, client.AckItem{Timeline: timeline, Read: seq})
}

func (w *world) leave(timeline tidemark.TimelineID, users ...tidemark.Principal) {
	must(w.SetParticipants(w.ctx, timeline, tidemark.ParticipantChange{Remove: users}))
}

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
		w.expect("badge bob 5")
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
		}, "", 0},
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
		if n := s.metric("notices"); n > 0 {
			t.Errorf("%v notices are left", n)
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
		w.expect("withdrawn bob conv/1 read 1 0/1", "undelivered bob conv/2 from 1 1 still waiting 1/1")
		tried := w.backend.tried()
		if last := tried[len(tried)-1].events; last[len(last)-1].ID != first.ID {
			t.Errorf("%s became %s", first.ID, last[len(last)-1].ID)
		}
		if due := s.metric("inbox_due_total"); due != 2 {
			t.Errorf("%v were due", due)
		}
	})
}

func TestNotifyUnread(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newChat(t)
		w.options.NotifyUnread = true
		s := w.serve()
		w.chat("conv/1", "only stored")
		w.chat("conv/2", "read")
		w.ack("bob#laptop", client.AckItem{Timeline: "inbox/bob", Delivered: 4})
		w.read("bob", "conv/2", 1)
		w.expect("undelivered bob conv/1 from 1 1 only stored 1/1")
		if stored := s.metric("inbox_stored_total"); stored != 2 {
			t.Errorf("%v were stored", stored)
		}
	})
}

// Without participants nobody leaves, so only the inbox knows that the edit is not for Bob.
func TestEditReachesOnlyItsRecipients(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newChat(t)
		w.serve()
		inboxes := []tidemark.TimelineID{"inbox/bob", "inbox/carol"}
		must(w.SetRecipients(w.ctx, "room", tidemark.RecipientChange{Add: inboxes}))
		w.chat("room", "one")
		w.chat("room", "two")
		must(w.SetRecipients(w.ctx, "room", tidemark.RecipientChange{Remove: inboxes[:1]}))
		must(w.Revise(w.ctx, "room", 2, client.Content{Payload: []byte("secret")}))
		w.expect("undelivered bob room from 1 1 one 0/0", "undelivered carol room from 1 2 secret 0/0")
	})
}

func TestGuestIsNotifiedAndHasNotLeft(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newChat(t)
		w.serve()
		w.say("conv/1", "alice", "hello", client.FanOutTo("inbox/guest"))
		w.join("conv/2", "guest")
		w.leave("conv/2", "guest")
		w.expect("undelivered guest conv/1 from 1 1 hello 0/0")
		w.say("conv/1", "alice", "again", client.FanOutTo("inbox/guest"))
		w.expect("undelivered guest conv/1 from 2 2 again 0/0")
	})
}

func TestNotificationsWaitForDialogs(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		var built atomic.Bool
		refuse := func(ctx context.Context, r any, _ *grpc.UnaryServerInfo, next grpc.UnaryHandler) (any, error) {
			if _, asks := r.(*pb.GetUnreadRequest); asks && !built.Load() {
				return nil, tidemark.ErrUpgradeIncomplete
			}
			return next(ctx, r)
		}
		w := newWorld(t, 1, rpctest.Options{Server: func(_ string, o *rpc.Options) {
			o.ServerOptions = append(o.ServerOptions, grpc.ChainUnaryInterceptor(refuse))
		}})
		w.options.Events = []string{hook.TypeMessage, hook.TypeUndelivered}
		w.join("conv/1", "alice", "bob")
		s := w.serve()
		w.chat("conv/1", "hello")
		w.expect("message conv/1 1 hello")
		if h := w.status(); !h.Failing || !strings.Contains(h.LastError, "has built its dialogs") {
			t.Errorf("the status is %+v", h)
		}
		s.stop()
		w.serve()
		w.expect()
		built.Store(true)
		w.expect("undelivered bob conv/1 from 1 1 hello 1/1")
	})
}
