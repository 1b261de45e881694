package hooks

import (
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"tidemark/client"
	"tidemark/messenger/hooks/hook"
	"tidemark/messenger/hooks/signature"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

func TestAnswersThatAreRetried(t *testing.T) {
	with := func(status int, key string, value func() string) func(http.ResponseWriter, *http.Request) int {
		return func(w http.ResponseWriter, _ *http.Request) int {
			w.Header().Set(key, value())
			return status
		}
	}
	text := func(value string) func() string { return func() string { return value } }
	inHalfAMinute := func() string { return time.Now().Add(31 * time.Second).UTC().Format(http.TimeFormat) }
	for name, c := range map[string]struct {
		answer func(http.ResponseWriter, *http.Request) int
		// The second attempt comes within two seconds after this pause.
		pause     time.Duration
		lastError string
	}{
		"bad request":     {with(400, "X", text("")), 0, "400 Bad Request"},
		"redirect":        {with(307, "Location", text("/elsewhere")), 0, "307 Temporary Redirect"},
		"seconds":         {with(429, "Retry-After", text("30")), 30 * time.Second, "pause of 30s"},
		"date":            {with(503, "Retry-After", inHalfAMinute), 30 * time.Second, "503"},
		"no time":         {with(503, "Retry-After", text("-5")), 0, "503"},
		"too large today": {with(413, "Retry-After", text("5")), 5 * time.Second, "413"},
		"hangs": {func(_ http.ResponseWriter, r *http.Request) int {
			<-r.Context().Done()
			return 500
		}, 15 * time.Second, "no answer from the endpoint"},
	} {
		bubble.Subtest(t, name, func(t *testing.T) {
			w := newWorld(t, 1, rpctest.Options{})
			w.serve()
			w.backend.answerBy(func(rw http.ResponseWriter, r *http.Request, _ []hook.Event) int {
				w.backend.answerBy(nil)
				return c.answer(rw, r)
			})
			w.say("conv/1", "alice", "hello")
			w.expect("message conv/1 1 hello")
			tried := w.backend.tried()
			pause := tried[1].at.Sub(tried[0].at)
			if pause <= c.pause-time.Millisecond || pause > c.pause+2*time.Second {
				t.Errorf("the second attempt came after %v", pause)
			}
			if s := w.status(); !strings.Contains(s.LastError, c.lastError) || s.Refused > 0 ||
				strings.Contains(s.LastError+s.Endpoint, "hunter2") {
				t.Errorf("the status is %+v", s)
			}
		})
	}
}

func TestEndlessAnswerIsCutOff(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		s := w.serve()
		w.backend.answerBy(func(rw http.ResponseWriter, _ *http.Request, _ []hook.Event) int {
			for kilobytes := 0; ; kilobytes++ {
				if _, err := rw.Write(make([]byte, 1024)); err != nil {
					return http.StatusOK
				}
				if kilobytes == 64<<10 {
					t.Error("the server has read 64 MiB")
					return http.StatusOK
				}
			}
		})
		w.say("conv/1", "alice", "hello")
		w.expect("message conv/1 1 hello")
		if n := s.metric("events_total"); n != 1 {
			t.Errorf("%v events were taken", n)
		}
	})
}

func TestSecretsOverlap(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		file := filepath.Join(t.TempDir(), "secret")
		old, next := signature.NewSecret(), signature.NewSecret()
		check(os.WriteFile(file, []byte(old), 0o600))
		w.options.Signer = must(signature.Open(file))
		w.serve()
		for i, step := range []struct{ file, receiver string }{
			{old, old}, {old + "\n" + next, old}, {old + "\n" + next, next}, {next, next},
		} {
			check(os.WriteFile(file, []byte(step.file), 0o600))
			w.backend.mu.Lock()
			w.backend.verifier = must(standardwebhooks.NewWebhook(step.receiver))
			w.backend.mu.Unlock()
			w.say("conv/1", "alice", "hello")
			w.eventually("it has come", func() bool { return len(w.backend.events()) > i })
		}
	})
}

func TestRefusedEventsAreKeptAndSentAgain(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		refuse := func(texts ...string) {
			w.backend.answerBy(func(_ http.ResponseWriter, _ *http.Request, events []hook.Event) int {
				if slices.ContainsFunc(events, func(e hook.Event) bool { return slices.Contains(texts, e.Message.Body) }) {
					return http.StatusUnprocessableEntity
				}
				return http.StatusOK
			})
		}
		refuse("bad", "worse", "secret")
		for _, text := range []string{"a", "bad", "b", "c", "worse", "secret", "d"} {
			w.say("conv/1", "alice", text)
		}
		w.options.FromStart = true
		w.options.Events = []string{hook.TypeMessage}
		s := w.serve()
		w.expect("message conv/1 1 a", "message conv/1 3 b", "message conv/1 4 c", "message conv/1 7 d")
		kept := must(w.Read(w.ctx, "hooks/test/refused")).Messages
		if len(kept) != 3 || strings.Contains(string(kept[2].Payload), "secret") || w.status().Refused != 3 ||
			kept[0].Attributes["answer"] != "422 Unprocessable Entity" || s.metric("refused_events") != 3 {
			t.Fatalf("kept are %+v; the status is %+v", kept, w.status())
		}

		s.stop()
		refuse("worse")
		must(w.Redact(w.ctx, "conv/1", 6))
		s = w.serve()
		w.expect("revision conv/1 8 of 6 redacted")
		s.stop()
		if n := must(Resend(w.ctx, w.Client, "test")); n != 3 {
			t.Errorf("%d are to be sent again", n)
		}
		w.serve()
		w.expect("message conv/1 2 bad", "message conv/1 6 redacted")
		if status := w.status(); status.Refused != 1 {
			t.Errorf("the status is %+v", status)
		}
		refuse()
		must(Resend(w.ctx, w.Client, "test"))
		w.expect("message conv/1 5 worse")
		if _, err := Resend(w.ctx, w.Client, "tes"); err == nil || w.status().Refused != 0 {
			t.Errorf("an unknown hook: %v; the status is %+v", err, w.status())
		}
	})
}

func TestEndpointWithASmallLimitGetsEverything(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		w.backend.answerBy(func(_ http.ResponseWriter, _ *http.Request, events []hook.Event) int {
			if len(events) > 10 {
				return http.StatusRequestEntityTooLarge
			}
			return http.StatusOK
		})
		must(w.AppendBatch(w.ctx, slices.Repeat([]client.Draft{{Timeline: "conv/1"}}, 200)))
		w.options.FromStart = true
		s := w.serve()
		w.eventually("all have come", func() bool { return len(w.backend.events()) == 200 })
		if n := s.metric("refused_total"); n != 0 {
			t.Errorf("%v were refused", n)
		}
	})
}
