package hooks

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/housekeeping"
	"tidemark/messenger/hooks/hook"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

func TestEachChangeHasItsEvent(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		w.options.Prefix = "conv/"
		w.say("conv/0", "alice", "before the hook")
		w.serve()
		w.join("conv/1", "alice")
		w.say("conv/1", "alice", "hello")
		w.say("other", "alice", "beyond the prefix")
		w.expect("participants alice conv/1 writer from 1", "message conv/1 1 hello")
		must(w.Revise(w.ctx, "conv/1", 1, client.Content{Payload: []byte("hi")}))
		w.expect("revision conv/1 2 of 1 hi")
		must(w.Redact(w.ctx, "conv/1", 1))
		w.expect("revision conv/1 3 of 1 redacted")
		must(w.Trim(w.ctx, "conv/1", 2))
		must(w.SetParticipants(w.ctx, "conv/1", tidemark.ParticipantChange{Remove: []tidemark.Principal{"alice"}}))
		must(w.DeleteTimeline(w.ctx, "conv/1"))
		w.expect("participants alice conv/1 removed", "deleted conv/1 3")
	})
}

func TestBodyOfARequest(t *testing.T) {
	varying := regexp.MustCompile(`"(id|server_time)":"[^"]+"`)
	for content, want := range map[bool]string{
		true:  `"type":"text","body":"<\"ü\">\n","attributes":{"k":"v"},X}},{X,@"payload":"/wA=",X}}]}`,
		false: `"type":"text",X}},{X,@X}}]}`,
	} {
		bubble.Subtest(t, fmt.Sprint("content ", content), func(t *testing.T) {
			w := newWorld(t, 1, rpctest.Options{})
			w.options.WithoutContent = !content
			w.serve()
			must(w.AppendBatch(w.ctx, []client.Draft{
				{Timeline: "c", ID: "m1", Sender: "al", Type: "text", Payload: []byte("<\"ü\">\n"),
					Attributes: map[string]string{"k": "v"}},
				{Timeline: "c", ID: "m2", Payload: []byte{0xff, 0}},
			}, client.Atomic()))
			w.eventually("both have come", func() bool { return len(w.backend.events()) == 2 })
			want := `{"hook":"test","events":[{X,"type":"message","timeline":"c","seq_id":"1",` +
				`"message":{"message_id":"m1","sender":"al",` +
				strings.Replace(want, "@",
					`"type":"message","timeline":"c","seq_id":"2","message":{"message_id":"m2",`, 1)
			if got := varying.ReplaceAllString(w.backend.tried()[0].body, "X"); got != want {
				t.Errorf("got  %s\nwant %s", got, want)
			}
		})
	}
}

func TestSelection(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		w.say("conv/1", "alice", "live")
		old := client.Message{SeqID: 1, ServerTime: time.Now().Add(-time.Hour)}
		old.Draft = client.Draft{Timeline: "conv/2", ID: "old", Payload: []byte("history")}
		must(w.Import(w.ctx, "conv/2", tidemark.Digest{}, []client.Message{old}))
		w.join("conv/3", "bob")
		w.options.Events = []string{hook.TypeMessage}
		w.options.Prefix = "conv/"
		w.options.FromStart = true
		w.serve()
		w.expect("message conv/1 1 live")
		w.options.Name = "all"
		w.options.Imported = true
		w.serve()
		w.expect("message conv/1 1 live", "message conv/2 1 history")
	})
}

// A retry has the same ids, and no text that was redacted or trimmed meanwhile.
func TestRetryReadsAgain(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		s := w.serve()
		w.backend.answerAll(http.StatusServiceUnavailable)
		w.say("conv/1", "alice", "secret")
		w.say("conv/2", "alice", "old")
		time.Sleep(20 * time.Second)
		status := w.status()
		if lag := status.Streams[hook.StreamChanges].LagSeconds; status.Status != "failing" || lag < 18 || lag > 21 ||
			status.LastError != "the endpoint answered 503 Service Unavailable" {
			t.Errorf("the status is %+v", status)
		}
		if s.metric("failing") != 1 || s.metric("lag_seconds") < 19 || s.Ready() != nil {
			t.Errorf("failing %v, lag %v, ready %v", s.metric("failing"), s.metric("lag_seconds"), s.Ready())
		}
		tried := w.backend.tried()
		if n := len(tried); n < 10 || n > 24 || tried[n-1].id != tried[n-2].id {
			t.Errorf("want a backoff of 1 to 2 seconds, and one id; there were %d attempts", n)
		}
		must(w.Redact(w.ctx, "conv/1", 1))
		must(w.Trim(w.ctx, "conv/2", 2))
		w.backend.answerBy(nil)
		w.eventually("it has come", func() bool { return len(w.backend.events()) > 0 })
		if first, last := tried[0].events[0].ID, w.backend.events()[0].ID; first != last {
			t.Errorf("the id was %s, and is %s", first, last)
		}
		w.expect("message conv/1 1 redacted", "message conv/2 1 gone", "revision conv/1 2 of 1 redacted")
		if status := w.status(); status.Status != "active" || status.Streams[hook.StreamChanges].LagSeconds > 3 {
			t.Errorf("the status is %+v", status)
		}
	})
}

func TestBacklogBehindASlowRequestIsReadAgain(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		w.say("conv/1", "alice", "first")
		w.say("conv/1", "alice", "secret")
		w.backend.answerBy(func(http.ResponseWriter, *http.Request, []hook.Event) int {
			w.backend.answerBy(nil)
			must(w.Redact(w.ctx, "conv/1", 2))
			time.Sleep(2 * maxContentAge)
			return http.StatusOK
		})
		w.options.FromStart = true
		w.options.Batch = 1
		w.serve()
		w.expect("message conv/1 1 first", "message conv/1 2 redacted", "revision conv/1 3 of 2 redacted")
	})
}

func TestLargeMessagesEndARequest(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		for range 8 {
			w.say("conv/1", "alice", strings.Repeat("\x01", 30_000)) // six bytes each in JSON
		}
		w.options.FromStart = true
		w.serve()
		w.eventually("all have come", func() bool { return len(w.backend.events()) == 8 })
		for _, a := range w.backend.tried() {
			if len(a.body) > maxRequestBytes+2 {
				t.Errorf("a request has %d bytes", len(a.body))
			}
		}
	})
}

func TestTrimmedFeedSendsAGap(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{Housekeeping: func(_ string, o *housekeeping.Options) {
			o.Interval = time.Second
			o.ChangesMaxAge = 20 * time.Second
		}})
		s := w.serve()
		w.backend.answerAll(http.StatusBadGateway)
		w.say("conv/1", "alice", "lost")
		w.eventually("the alarm is raised", func() bool { return s.metric("gaps_total") == 1 })
		time.Sleep(5 * time.Second)
		w.say("conv/1", "alice", "kept")
		w.backend.answerBy(nil)
		w.expect("gap trimmed", "message conv/1 2 kept")
		// An idle hook keeps its position within the feed.
		time.Sleep(time.Minute)
		w.say("conv/1", "alice", "later")
		w.expect("message conv/1 3 later")
		if status := w.status(); status.Gaps != 1 || status.LastGapAt.IsZero() || s.metric("gaps_total") != 1 {
			t.Errorf("the status is %+v", status)
		}
	})
}

func TestPositionOfAnotherHistorySendsAGap(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		w.say("conv/1", "alice", "hello")
		state := fmt.Sprintf(`{"streams":{"changes":{"position":"%s"}}}`, tidemark.ChangePosition{Feed: 7, Index: 99})
		must(w.UpdateTimeline(w.ctx, "hooks/test", map[string]string{hook.StateAttribute: state}))
		w.serve()
		w.expect("gap history_changed", "message conv/1 1 hello")
	})
}

func TestParticipantsHaveTimeAndActor(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{Secure: true})
		w.options.Events = []string{hook.TypeParticipants}
		w.serve().stop()
		joined := time.Now()
		w.join("conv/1", "bob")
		time.Sleep(5 * time.Second)
		w.serve()
		w.awaitEvents(1)
		me := must(w.Access().WhoAmI(w.ctx)).GetPrincipal()
		if e := w.backend.events()[0]; e.Actor != me || e.ChangedAt.Sub(joined).Abs() > time.Second {
			t.Errorf("%s added Bob at %v, and the event is %+v", me, joined, e)
		}
	})
}
