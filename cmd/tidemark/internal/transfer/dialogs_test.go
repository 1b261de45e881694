package transfer_test

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/transfer"
	"tidemark/internal/exchange"
	"tidemark/internal/exchange/staging"
	"tidemark/testbed/bare"
	"tidemark/testbed/bubble"
	"tidemark/testbed/wait"
)

// messengerFixture is what messengerExport has returned at feature level 20.
const messengerFixture = "testdata/export-level-20.jsonl"

var writeFixture = flag.Bool("write-level-20", false, "write "+messengerFixture+" if it is missing")

const halfACentury = tidemark.MaxLifetime / 2

func (s *site) update(user tidemark.Principal, u tidemark.DialogUpdate) {
	s.Helper()
	u.Timeline = room
	s.must(s.c.UpdateDialogs(s.Context(), user, u))
}

func (s *site) exportDialogs(prefix string) string {
	s.Helper()
	var file strings.Builder
	w := exchange.NewWriter(&file)
	_, err := (&transfer.Export{Prefix: prefix, Dialogs: true}).Run(s.Context(), s.c, w)
	s.must(nil, errors.Join(err, w.Close()))
	return file.String()
}

// messengerExport begins with entries that only an import of history keeps, so all others shift the SeqIDs.
func messengerExport(t *testing.T) string {
	s, ctx := newSite(t), t.Context()
	s.must(s.c.SetParticipants(ctx, room, tidemark.ParticipantChange{
		Add: []tidemark.Join{{User: "bob"}, {User: "cy"}, {User: "dee"}}, Messenger: true,
	}))
	s.must(s.c.Append(ctx, client.Draft{Timeline: room, Timer: tidemark.Timer{Given: true, Seconds: 1}}))
	wait.Until(t, time.Minute, "the expiry", func() bool {
		head, err := s.c.Timeline(ctx, room)
		return err == nil && head.Last == 2
	})
	s.say("cleared", "@bob")
	s.say("root")
	s.update("bob", tidemark.DialogUpdate{Floor: 4, FollowThreads: []tidemark.SeqID{4}})
	s.must(s.c.SetTimer(ctx, room, halfACentury))
	s.say("seen", "thread/4", "@dee")
	s.say("recalled", "thread/4")
	s.say("unseen", "thread/4")
	s.say("news")
	s.must(s.c.Redact(ctx, room, 6))
	s.update("bob", tidemark.DialogUpdate{
		MainRead: 7, ReadTags: []tidemark.TagMark{{Tag: "thread/4", Read: 6}}, Pinned: new(true),
		Notify: tidemark.NotifyNothing, MutedUntil: tidemark.Time(time.Now().Add(halfACentury).UnixNano()),
		SetAttributes: tidemark.Attributes{{Key: "folder", Value: "work"}},
	})
	s.update("cy", tidemark.DialogUpdate{HideBefore: 10})
	s.update("dee", tidemark.DialogUpdate{MainRead: 9, LeaveThreads: []tidemark.SeqID{4}, MarkedUnread: new(true)})
	s.must(s.c.Ack(ctx, "guest", client.AckItem{Timeline: room, Read: 3}))
	s.hasMessengerDialogs("")
	// Conversations usually come before the settings, which have the mutes too.
	return s.exportDialogs(room) + s.exportDialogs(tidemark.SettingsPrefix)
}

// sees checks the texts that a user can read, and its dialog.
func (s *site) sees(user, want string) {
	s.Helper()
	var texts []string
	for m, err := range s.c.Messages(s.Context(), room, client.As(tidemark.ReaderID(user))) {
		if s.must(m, err); len(m.Payload) > 0 {
			texts = append(texts, string(m.Payload))
		}
	}
	d, err := transfer.FindDialog(s.Context(), s.c, tidemark.Principal(user), room)
	if s.must(d, err); d == nil || d.Threads == nil {
		s.Fatalf("%s has the dialog %+v", user, d)
	}
	got := fmt.Sprintf("%v %d unread, %d in threads", texts, d.Unread, d.Threads.Unread)
	note := func(set bool, word any) {
		if set {
			got += fmt.Sprint(", ", word)
		}
	}
	note(d.Hidden, "hidden")
	note(d.Pinned, "pinned")
	note(d.MarkedUnread, "marked")
	note(d.MutedUntil != 0, d.Notify)
	note(len(d.Attributes) > 0, d.Attributes.Value("folder"))
	if got != want {
		s.Errorf("%s sees\n%s\nwant\n%s", user, got, want)
	}
}

func (s *site) hasMessengerDialogs(prefix string) {
	s.Helper()
	s.sees(prefix+"bob", "[root seen unseen news] 2 unread, 1 in threads, pinned, nothing, work")
	s.sees(prefix+"cy", "[] 0 unread, 0 in threads, hidden")
	s.sees(prefix+"dee", "[cleared root seen unseen news] 0 unread, 0 in threads, marked")
	s.sees(prefix+"guest", "[cleared root seen unseen news] 2 unread, 0 in threads")
}

func TestAHistoryWithDialogsIsExportedAsItCame(t *testing.T) {
	t.Parallel()
	file := messengerExport(t)
	wantTexts(t, file, "", `"expired":true`, `"thread_seq_id":"4"`, `"left":true`, `"private_deletions":true`)
	s := newSite(t)
	if _, err := os.Stat(messengerFixture); os.IsNotExist(err) && *writeFixture {
		s.must(nil, os.WriteFile(messengerFixture, []byte(file), 0o644))
	}
	wantTexts(t, s.load("history", file), "", "0 rejected, <nil> map[] []")
	if again := s.exportDialogs(room) + s.exportDialogs(tidemark.SettingsPrefix); again != file {
		t.Errorf("the export was\n%s\nand is now\n%s", file, again)
	}
}

func TestLevel20FixtureOfExports(t *testing.T) {
	eachWay(t, func(s *site, way string) {
		file, err := os.ReadFile(messengerFixture)
		s.must(file, err)
		prefix := ""
		if way == "kept" {
			prefix = "user:"
			s.users = staging.Users{Prefix: prefix}
		}
		wantTexts(s.T, s.load(way, string(file)), "", "0 rejected, <nil>")
		s.hasMessengerDialogs(prefix)
		s.hasTimer(halfACentury)

		s.update(tidemark.Principal(prefix+"bob"), tidemark.DialogUpdate{
			Pinned: new(false), Muted: new(false), LeaveThreads: []tidemark.SeqID{s.message("root").SeqID},
		})
		dee := tidemark.Principal(prefix + "dee")
		s.must(s.c.SetParticipants(s.Context(), room, tidemark.ParticipantChange{Remove: []tidemark.Principal{dee}}))
		s.must(s.c.SetTimer(s.Context(), room, 0))
		wantTexts(s.T, s.load(way, string(file)), "0 new, 0 reactions, 0 rejected, <nil>", "may not see:1")
		s.sees(prefix+"bob", "[root seen unseen news] 1 unread, 0 in threads, work")
		s.hasTimer(0)
	})
}

func TestManyThreadsTakeSeveralLines(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	change := tidemark.ParticipantChange{Add: []tidemark.Join{{User: "bob"}}, Messenger: true, Direct: new(true)}
	s.must(s.c.SetParticipants(t.Context(), room, change))
	const threads = exchange.MaxDialogThreads + 1
	for i := range threads {
		s.say(fmt.Sprint("root", i))
		s.say(fmt.Sprint("reply", i), fmt.Sprint("thread/", 2*i+1), "@bob")
	}
	other := newSite(t)
	wantTexts(t, other.load("kept", s.exportDialogs(room)), "34 new", "<nil>")
	d, err := transfer.FindDialog(t.Context(), other.c, "bob", room)
	if s.must(d, err); d.Threads.Count != threads || d.Unread != 2*threads || !d.Direct {
		t.Errorf("%+v with %+v", d.Dialog, d.Threads)
	}
}

func TestRepliesStayReadAfterCollapsingAgain(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	collapse := func(on bool) {
		change := tidemark.ParticipantChange{Add: []tidemark.Join{{User: "bob"}}, CollapsedThreads: &on}
		s.must(s.c.SetParticipants(t.Context(), room, change))
	}
	collapse(true)
	s.say("root")
	s.say("reply", "thread/1", "@bob")
	collapse(false)
	collapse(true)
	other := newSite(t)
	wantTexts(t, other.load("history", s.exportDialogs(room)), "2 new", "<nil>")
	for _, each := range []*site{s, other} {
		each.sees("bob", "[root reply] 1 unread, 0 in threads")
	}
}

func TestMarksOfThreadsThatAreNotCollapsed(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.must(s.c.SetParticipants(t.Context(), room, bare.Change(tidemark.ParticipantChange{Add: []tidemark.Join{{User: "bob"}}})))
	s.say("root")
	s.say("seen", "thread/1")
	s.say("unseen", "thread/1")
	s.update("bob", tidemark.DialogUpdate{Read: 2, ReadTags: []tidemark.TagMark{{Tag: "thread/1", Read: 2}}})
	other := newSite(t)
	wantTexts(t, other.load("plain", s.exportDialogs(room)), "3 new", "<nil>")
	other.unread(1)
}

func TestARecalledNoticeStaysSilent(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.must(s.c.SetParticipants(t.Context(), room, tidemark.ParticipantChange{Add: []tidemark.Join{{User: "bob"}}}))
	s.say("deleted")
	s.update("bob", tidemark.DialogUpdate{HideBefore: 2})
	s.must(s.c.Append(t.Context(), client.Draft{Timeline: room, ID: "notice", Sender: "ann"}.Silently()))
	s.must(s.c.Redact(t.Context(), room, 2))
	other := newSite(t)
	wantTexts(t, other.load("history", s.exportDialogs(room)), "3 new", "<nil>")
	d, err := transfer.FindDialog(t.Context(), other.c, "bob", room)
	if s.must(d, err); !d.Hidden || d.Unread != 0 || !other.message("notice").Silent {
		t.Errorf("bob has %+v after %+v", d.Dialog, other.message("notice"))
	}
}

func TestADialogStaysHiddenBehindTrimmedNotices(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.joinFrom(1, "bob")
	s.say("deleted")
	s.update("bob", tidemark.DialogUpdate{HideBefore: 2})
	s.must(s.c.Append(t.Context(), client.Draft{Timeline: room, Sender: "ann"}.Silently()))
	s.must(s.c.Trim(t.Context(), room, 3))
	other := newSite(t)
	wantTexts(t, other.load("history", s.exportDialogs(room)), "0 new", "<nil>")
	for _, each := range []*site{s, other} {
		each.sees("bob", "[] 0 unread, 0 in threads, hidden")
	}
}

func TestANoticeThatExpiresInItsFileStaysSilent(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	line := lineOf(1, "notice", `,"attributes":{"tidemark.silent":""},"expires_at":"2020-01-02T00:00:00Z"`)
	wantTexts(t, s.load("history", line), "1 new", "<nil>")
	if m := s.message("notice"); !m.Silent || len(m.Payload) > 0 {
		t.Errorf("got %+v", m)
	}
	wantTexts(t, s.load("history", lineOf(2, "m", `,"silent":true`)), "0 new", "only for a redacted message")
}

func TestBadTermsAndDialogsAreRefused(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	for fields, cause := range map[string]string{
		`"conversation":{"timer":"0"}`:                     "conversation.timer",
		`"dialog":{}`:                                      "dialog.user",
		`"dialog":{"user":"bob"},"body":"x"`:               "line of its own",
		`"dialog":{"user":"bob","notification_level":"x"}`: "dialog.notification_level",
		`"dialog":{"user":"bob","threads":[{}]}`:           "root_seq_id",
	} {
		wantTexts(t, s.load("history", `{"timeline":"t/c",`+fields+"}"), "0 new", "line 1", cause)
	}
	wantTexts(t, s.load("history", lineOf(1, "m", `,"expires_at":"1970-01-01T00:00:00Z"`)), "0 new", "expires_at")
	if file := s.exportDialogs(""); file != "" {
		t.Error(file)
	}
}

// The reaction is older than the limits, which would refuse it.
func TestSettingsOfReactionsAreImported(t *testing.T) {
	eachWay(t, func(s *site, way string) {
		from := newSite(s.T)
		from.must(from.c.SetParticipants(s.Context(), room, tidemark.ParticipantChange{
			Add: []tidemark.Join{{User: "bob"}}, Messenger: true,
		}))
		from.say("post")
		from.say("like", "react/1/old")
		from.say("next")
		set, err := from.c.SetParticipants(s.Context(), room, tidemark.ParticipantChange{
			ReactionLimits: &tidemark.ReactionLimits{Keys: "up\ndown", PerUser: 1}, ChannelAbove: new(uint64(7)),
		})
		s.must(set, err)
		wantTexts(s.T, s.load(way, from.exportDialogs(room)), "", "0 rejected, <nil>")
		got, err := s.c.Conversation(s.Context(), room)
		if got.Version = set.Version; got != set.Conversation {
			s.Errorf("got %+v, %v, want %+v", got, err, set.Conversation)
		}
	})
}

func TestAnImportThatMakesAChannelCanBeRepeated(t *testing.T) {
	eachWay(t, func(s *site, way string) {
		from := newSite(s.T)
		from.must(from.c.SetParticipants(s.Context(), room, tidemark.ParticipantChange{
			Add: []tidemark.Join{{User: "ann"}, {User: "bob"}},
		}))
		from.say("post")
		from.must(from.c.SetParticipants(s.Context(), room, tidemark.ParticipantChange{ChannelAbove: new(uint64(1))}))
		for range 2 {
			wantTexts(s.T, s.load(way, from.exportDialogs(room)), "", "0 rejected, <nil>")
		}
	})
}

func TestAnImportLooksUpManyDialogsAtOnce(t *testing.T) {
	bubble.Run(t, testAnImportLooksUpManyDialogsAtOnce)
}

func testAnImportLooksUpManyDialogsAtOnce(t *testing.T) {
	const users = 1100
	file := lineOf(1, "first", "") + lineOf(2, "second", "")
	var dialogs string
	for i := range users {
		file += fmt.Sprintf(`{"timeline":"t/c","participant":{"user":"u%d","first_seq_id":"1"}}`+"\n", i)
		dialogs += fmt.Sprintf(`{"timeline":"t/c","dialog":{"user":"u%d","read_seq_id":"1"}}`+"\n", i)
	}
	s := newSite(t)
	wantTexts(t, s.load("history", file+dialogs), "2 new", "<nil> map[] []")
	if n := s.calls.Load(); n > users+50 {
		t.Errorf("%d dialogs took %d calls", users, n)
	}
	for _, user := range []tidemark.Principal{"u0", "u999", "u1099"} {
		d, err := transfer.FindDialog(t.Context(), s.c, user, room)
		if s.must(d, err); d.Read != 1 {
			t.Errorf("%s has %+v", user, d)
		}
	}
}
