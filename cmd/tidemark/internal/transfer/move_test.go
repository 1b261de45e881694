package transfer_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/transfer"
	"tidemark/internal/exchange/staging"
	"tidemark/testbed/bubble"
	"tidemark/testbed/depth"
)

var longAgo = time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)

// message returns message n of a timeline. Seven have the same time.
func message(timeline string, n int) staging.Entry {
	at := tidemark.Time(longAgo.Add(time.Duration(n/7) * time.Minute).UnixNano())
	place := staging.Place{File: "f", Line: n}
	return staging.Entry{Place: place, Kind: staging.Message, Time: at, Draft: tidemark.Draft{
		Timeline: tidemark.TimelineID(timeline), ID: tidemark.MessageID(fmt.Sprint(n)), Sender: "alice",
		Payload: fmt.Append(nil, "text ", n), ClientTime: at,
	}}
}

// messages returns those from first to last, newest first.
func messages(timeline string, first, last int) (entries []staging.Entry) {
	for n := last; n >= first; n-- {
		entries = append(entries, message(timeline, n))
	}
	return entries
}

func member(timeline tidemark.TimelineID, user string) staging.Entry {
	join := tidemark.Join{User: tidemark.Principal(user), First: 1}
	return staging.Entry{Kind: staging.Member, Draft: tidemark.Draft{Timeline: timeline}, Join: join}
}

func stageOf(t *testing.T, entries []staging.Entry) *staging.Stage {
	t.Helper()
	stage := staging.New(t.Context(),
		staging.Options{ByTime: true, Memory: 64 << 10, Bad: func(e *staging.Error) error { return e }})
	t.Cleanup(func() { stage.Close() })
	for _, e := range entries {
		if err := stage.Add(e); err != nil {
			t.Fatal(err)
		}
	}
	if err := stage.Sort(); err != nil {
		t.Fatal(err)
	}
	return stage
}

// move imports with the times, and returns its counts and complaints as text.
func move(ctx context.Context, t *testing.T, c *client.Client, entries ...staging.Entry) string {
	t.Helper()
	var complaints []any
	run := transfer.Move{KeepTimes: true, Progress: func(int) {}}
	run.Rejected = func(e *staging.Error) { complaints = append(complaints, e) }
	stage := stageOf(t, entries)
	s, err := run.Run(ctx, c, stage)
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("%d new, %d old, %d rejected %v %v %v",
		s.Messages-s.Duplicates, s.Duplicates, s.Rejected, s.Failed, stage.LeftOut, complaints)
}

func wantTexts(t *testing.T, got string, start string, texts ...string) {
	t.Helper()
	lacks := func(text string) bool { return !strings.Contains(got, text) }
	if !strings.HasPrefix(got, start) || slices.ContainsFunc(texts, lacks) {
		t.Errorf("got %.600s\nwant %q with %q", got, start, texts)
	}
}

// wantHistory checks that a timeline has the messages 1 to n, in order and with their times.
func wantHistory(ctx context.Context, t *testing.T, c *client.Client, timeline string, n int) {
	t.Helper()
	seen := 0
	for m, err := range c.Messages(ctx, tidemark.TimelineID(timeline)) {
		seen++
		want := message(timeline, seen)
		if err != nil || m.ID != want.ID || int(m.SeqID) != seen || !m.ServerTime.Equal(want.Time.Go()) {
			t.Fatalf("%s: message %d is %s of %v, %v", timeline, seen, m.ID, m.ServerTime, err)
		}
	}
	if seen != n {
		t.Errorf("%s has %d messages, want %d", timeline, seen, n)
	}
}

func wantUnread(ctx context.Context, t *testing.T, c *client.Client, reader tidemark.ReaderID, want string) {
	t.Helper()
	var got []string
	for cursor, err := range c.ReaderCursors(ctx, reader) {
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, fmt.Sprint(cursor.Timeline, ":", cursor.Unread))
	}
	if slices.Sort(got); strings.Join(got, " ") != want {
		t.Errorf("%s has the unread counts %v, want %s", reader, got, want)
	}
}

func TestMoveResumesWithoutDoubles(t *testing.T) {
	t.Parallel()
	ctx, c := connect(t)
	all := slices.Concat(messages("a", 1, 2600), messages("b", 1, 3), []staging.Entry{member("a", "bob")})
	for _, limit := range []int64{400, 1400} {
		ending, interrupt := context.WithCancel(ctx)
		var done atomic.Int64
		run := transfer.Move{KeepTimes: true, Progress: func(n int) {
			if done.Add(int64(n)) > limit {
				interrupt()
			}
		}}
		if s, err := run.Run(ending, c, stageOf(t, all)); !errors.Is(err, context.Canceled) || s.Messages >= 2600 {
			t.Fatalf("%+v, %v", s, err)
		}
		interrupt()
	}
	wantTexts(t, move(ctx, t, c, all...), "", " 0 rejected []")
	wantTexts(t, move(ctx, t, c, all...), "0 new, 2603 old, 0 rejected []")
	wantHistory(ctx, t, c, "a", 2600)
	wantHistory(ctx, t, c, "b", 3)
	wantUnread(ctx, t, c, "bob", "a:0")
}

// The second dump of a switch-over may lack old rows, and have changed or late ones.
func TestMoveContinuesAnEarlierOne(t *testing.T) {
	t.Parallel()
	ctx, c := connect(t)
	wantTexts(t, move(ctx, t, c, messages("a", 1, 10)...), "10 new")
	wantTexts(t, move(ctx, t, c, messages("a", 11, 20)...), "10 new, 0 old, 0 rejected")
	wantTexts(t, move(ctx, t, c, slices.Concat(messages("a", 1, 3), messages("a", 19, 30))...), "10 new, 5 old, 0 rej")

	edited, late, moved := message("a", 5), message("a", 6), message("a", 50)
	edited.Payload = []byte("edited")
	late.ID = "1000"
	moved.ID = "7"
	wantTexts(t, move(ctx, t, c, append(messages("a", 31, 40), edited, late, moved)...), "10 new, 0 old, 3 rejected []",
		`line 5: a has message "5" already, as number 5, with other content`,
		`line 6: message "1000" of 2020-01-01T00:00:00Z cannot go before the last one`,
		`line 50: a has message "7" already, with the time 2020-01-01T00:01:00Z`)
	wantHistory(ctx, t, c, "a", 40)

	if _, err := c.Trim(ctx, "a", 10); err != nil {
		t.Fatal(err)
	}
	wantTexts(t, move(ctx, t, c, messages("a", 1, 41)...), "1 new, 31 old, 0 rejected []", "trimmed timeline:9")
}

// A history does not go into a live or deleted conversation, its members do not join that, and others go on.
func TestMoveLeavesOtherTimelinesAlone(t *testing.T) {
	t.Parallel()
	ctx, c := connect(t)
	for _, timeline := range []tidemark.TimelineID{"live", "deleted"} {
		mustAppend(ctx, t, c, client.Draft{Timeline: timeline, Payload: []byte("secret")})
	}
	if _, err := c.DeleteTimeline(ctx, "deleted"); err != nil {
		t.Fatal(err)
	}
	for _, n := range []int{2, 1200} {
		got := move(ctx, t, c, slices.Concat(messages("live", 1, n), messages("deleted", 1, n), messages("new", 1, 2),
			[]staging.Entry{member("live", "bob"), member("deleted", "bob")})...)
		wantTexts(t, got, "", `timeline "live": it has other messages`, `timeline "deleted"`, "it was deleted")
		if strings.Contains(got, "trim") {
			t.Errorf("it speaks of a trim: %.600s", got)
		}
	}
	if head, err := c.Timeline(ctx, "live"); err != nil || head.Last != 1 || head.Participants != 0 {
		t.Errorf("%+v, %v", head, err)
	}
	wantUnread(ctx, t, c, "bob", "")
	wantHistory(ctx, t, c, "new", 2)
}

// Members may come before, with or after the messages. A repeat does not mark live messages as read.
func TestMovedHistoryIsNotUnread(t *testing.T) {
	t.Parallel()
	ctx, c := connect(t)
	members := []staging.Entry{member("before", "bob"), member("with", "bob"), member("after", "bob")}
	history := slices.Concat(messages("before", 1, 3), messages("with", 1, 3), messages("after", 1, 3))
	move(ctx, t, c, members[0])
	move(ctx, t, c, append(history, members[1])...)
	move(ctx, t, c, members[2])
	wantUnread(ctx, t, c, "bob", "after:0 before:0 with:0")
	mustAppend(ctx, t, c, client.Draft{Timeline: "with", Sender: "alice"})
	wantTexts(t, move(ctx, t, c, append(history, members...)...), "0 new, 9 old, 0 rejected []")
	wantUnread(ctx, t, c, "bob", "after:0 before:0 with:1")
}

func TestMoveOfALargeChannel(t *testing.T) {
	depth.Only(t)
	bubble.Run(t, testMoveOfALargeChannel)
}

func testMoveOfALargeChannel(t *testing.T) {
	ctx, c := connect(t)
	var members []staging.Entry
	for i := range tidemark.MaxRecipients + 1 {
		members = append(members, member("all", fmt.Sprint("u", i)))
	}
	wantTexts(t, move(ctx, t, c, members...), "0 new, 0 old, 0 rejected []")
	if got, err := c.Conversation(ctx, "all"); err != nil || !got.WithoutFanOut || int(got.Count) != len(members) {
		t.Errorf("%+v, %v", got, err)
	}
}
