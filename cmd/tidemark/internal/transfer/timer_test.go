package transfer_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/transfer"
	"tidemark/internal/exchange"
	"tidemark/internal/exchange/staging"
	"tidemark/internal/exchange/timetext"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
	"tidemark/testbed/wait"
)

func eachWay(t *testing.T, test func(s *site, way string)) {
	t.Parallel()
	for _, way := range []string{"history", "plain", "kept", "appended"} {
		t.Run(way, func(t *testing.T) { test(newSite(t), way) })
	}
}

func readRecords(stage *staging.Stage, in *staging.Input) error {
	return stage.ReadRecords(in, timetext.Parser{})
}

// lineOf returns the line of an exported message, with more fields after a comma.
func lineOf(seq int, text, more string) string {
	return fmt.Sprintf(`{"timeline":"t/c","message_id":%q,"body":%[1]q,"sender":"ann","seq_id":%d,`+
		`"server_time":"2020-01-01T00:00:00Z"%s}`+"\n", text, seq, more)
}

func (s *site) message(id tidemark.MessageID) client.Message {
	s.Helper()
	m, err := s.c.GetByID(s.Context(), room, id)
	s.must(m, err)
	return m
}

func (s *site) hasTimer(want time.Duration) {
	s.Helper()
	head, err := s.c.Timeline(s.Context(), room)
	if s.must(head, err); head.Timer() != want {
		s.Errorf("the attributes are %v, want the timer %v", head.Attributes, want)
	}
}

func TestMessagesKeepTheirExpiryWhateverTheTimer(t *testing.T) {
	secret := lineOf(2, "secret", `,"expires_at":"2100-01-01T00:00:00Z"`)
	file := lineOf(1, "lasting", "") + secret + lineOf(3, "late", `,"expires_at":"2020-01-02T00:00:00Z"`) +
		`{"timeline":"t/c","conversation":{"timer":"60"}}`
	eachWay(t, func(s *site, way string) {
		s.must(s.c.SetTimer(s.Context(), room, time.Hour))
		wantTexts(s.T, s.load(way, file), "", "0 rejected, <nil>", "does not get the timer")
		wantTexts(s.T, s.load(way, file), "0 new, 0 reactions, 0 rejected, <nil>")
		s.hasTimer(time.Hour)
		lasting, secret := s.message("lasting").ExpiresAt, s.message("secret").ExpiresAt
		if !lasting.IsZero() || !secret.Equal(time.Date(2100, 1, 1, 0, 0, 0, 0, time.UTC)) {
			s.Errorf("the messages expire at %v and %v", lasting, secret)
		}
		s.shows("lasting; secret")
	})
}

func TestAMessageThatExpiresDuringItsExportDoesNotStayUnread(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		connect := func() *site {
			cluster := rpctest.Start(t, 1, rpctest.Options{})
			c := must.Get(client.New(cluster.Addresses(), client.WithDialOptions(bubble.DialOption(t))))
			t.Cleanup(func() { c.Close() })
			return &site{T: t, c: c}
		}
		from, to, ctx := connect(), connect(), t.Context()
		must.Get(from.c.SetParticipants(ctx, room, tidemark.ParticipantChange{Add: []tidemark.Join{{User: "bob"}}}))
		must.Get(from.c.Append(ctx, client.Draft{Timeline: room, Timer: tidemark.Timer{Given: true, Seconds: 5}}))
		awaitExpiry := func(s *site) {
			wait.Until(t, 30*time.Second, "bob has nothing unread", func() bool {
				time.Sleep(time.Second) // The time is simulated, and each call costs real time.
				return must.Get(transfer.FindDialog(ctx, s.c, "bob", room)).Unread == 0
			})
		}
		var file strings.Builder
		w := exchange.NewWriter(&file)
		export := transfer.Export{Prefix: room, Dialogs: true, Total: func(uint64) { awaitExpiry(from) }}
		must.Get(export.Run(ctx, from.c, w))
		from.must(nil, w.Close())
		wantTexts(t, to.load("history", file.String()), "1 new")
		awaitExpiry(to)
	})
}

func TestAnUpdateKeepsTheThreadAndTheExpiry(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	file := lineOf(1, "one", "") + lineOf(2, "two", "") +
		lineOf(3, "reply", `,"expires_at":"2100-01-01T00:00:00Z","attributes":{"tidemark.tags":"thread/1"}`)
	wantTexts(t, s.load("kept", file), "3 new")
	file = strings.NewReplacer("thread/1", "thread/2", `"body":"reply"`, `"body":"edited"`).Replace(file)
	wantTexts(t, s.move(transfer.Move{KeepTimes: true, Update: true}, readRecords, file),
		"0 new, 0 reactions, 0 rejected, <nil>", "to other threads:1")
	s.shows("one; two; edited in:one")
	entry, err := s.c.Get(t.Context(), room, 4)
	if s.must(entry, err); slices.ContainsFunc([]client.Message{entry, s.message("reply")},
		func(m client.Message) bool { return m.Thread != 1 || m.ExpiresAt.IsZero() }) {
		t.Errorf("%+v\n%+v", entry, s.message("reply"))
	}
}

func TestAHistoryBringsNoTextThatHasExpiredSinceItsExport(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	wantTexts(t, s.load("history", lineOf(1, "root", "")+
		lineOf(2, "reply", `,"expires_at":"2100-01-01T00:00:00Z","attributes":{"tidemark.tags":"thread/1"}`)), "2 new")
	s.must(s.c.Revise(t.Context(), room, 2, client.Content{Payload: []byte("edited")}))
	file := strings.ReplaceAll(string(exportAll(t.Context(), t, s.c)), "2100-01-01", "2021-01-01")

	s = newSite(t)
	wantTexts(t, s.load("history", file), "3 new, 0 reactions, 0 rejected, <nil>")
	if m := s.message("reply"); m.Revision == nil || !m.Revision.Redacted || m.Thread != 1 {
		t.Errorf("%+v", m)
	}
	wantTexts(t, s.load("history", file), "0 new, 0 reactions, 0 rejected, <nil>")
	if again := string(exportAll(t.Context(), t, s.c)); strings.Contains(again, "edited") {
		t.Error(again)
	}
}
