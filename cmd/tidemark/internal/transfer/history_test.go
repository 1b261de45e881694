package transfer_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/transfer"
	"tidemark/internal/exchange"
	"tidemark/testbed/bubble"
)

// A line without a timeline is an error, not one of the lines that are left out.
func TestHistoryOfNoTimelineIsRefused(t *testing.T) {
	t.Parallel()
	ctx, c := connect(t)
	const (
		message = `{"timeline":"a","message_id":"m1","seq_id":1,"server_time":"2024-01-01T00:00:00Z","body":"x"}` + "\n"
		entry   = `{"timeline":"inbox","seq_id":1,"server_time":"2024-01-01T00:00:00Z","source":{"timeline":"a","seq_id":1}}` + "\n"
		astray  = `{"message_id":"m2","seq_id":2,"server_time":"2024-01-01T00:00:00Z","body":"x"}` + "\n"
	)
	for _, before := range []string{"", message, entry, entry + message + entry} {
		reported := 0
		history := transfer.History{Imported: func(int) { reported++ }}
		summary, err := history.Run(ctx, c, exchange.NewReader(strings.NewReader(before+astray+message)))
		lines := strings.Count(before, "\n")
		if broken, ok := errors.AsType[*exchange.LineError](err); !ok || broken.Line != lines+1 || !strings.Contains(err.Error(), "timeline") {
			t.Errorf("after %d lines: got %v, want an error of line %d that names the timeline", lines, err, lines+1)
		}
		if summary.Messages+summary.InboxEntries != lines || reported != lines {
			t.Errorf("%d lines before were imported, %d left out, and %d reported, of %d", summary.Messages, summary.InboxEntries, reported, lines)
		}
		history.SkipInvalid = true
		if summary, err = history.Run(ctx, c, exchange.NewReader(strings.NewReader(before+astray+message))); err != nil || summary.Rejected != 1 {
			t.Errorf("after %d lines, skipping: %+v, %v", lines, summary, err)
		}
	}
}

// An import makes the same timelines in another cluster, for everything that a history can have:
// edits and redactions, even across the calls of an import, a trimmed start, and an end without
// messages. Inboxes are left out, and reported. An inbox's own messages arrive once, and are
// named in a warning. The import can be repeated, and continues when the source does.
func TestHistoryIsTheSame(t *testing.T) { bubble.Run(t, testHistoryIsTheSame) }

func testHistoryIsTheSame(t *testing.T) {
	ctx, from := connect(t)
	_, to := connect(t)
	time.Sleep(123 * time.Nanosecond) // A bubble begins at a full second.
	live(ctx, t, from)
	for round := range 2 {
		if round == 1 {
			revise(ctx, t, from, 3, "once more")
			redact(ctx, t, from, 650)
			mustAppend(ctx, t, from, client.Draft{Timeline: "d", Payload: []byte("behind those that are gone")})
		}
		file, total := exportAll(ctx, t, from), 0
		time.Sleep(time.Second) // The clock of a bubble would otherwise give the copy the times of the original.
		for again := range 2 {
			summary, err := (&transfer.History{}).Run(ctx, to, exchange.NewReader(bytes.NewReader(file)))
			if err != nil {
				t.Fatal(err)
			}
			if !slices.Equal(summary.Inboxes, []tidemark.TimelineID{"inbox/1"}) || summary.InboxEntries != 2 {
				t.Errorf("left out are the inboxes %v, with %d entries", summary.Inboxes, summary.InboxEntries)
			}
			if len(summary.Failed) > 0 || len(summary.Warnings) != 1 || !strings.HasPrefix(summary.Warnings[0], "inbox/2 has") {
				t.Errorf("failed are %v; the warnings are %q", summary.Failed, summary.Warnings)
			}
			if own := all(ctx, t, to, "inbox/2").Messages; len(own) != 1 || string(own[0].Payload) != "its own" {
				t.Errorf("inbox/2 has %+v", own)
			}
			if again == 1 && (summary.Messages != total || summary.Duplicates != total) {
				t.Errorf("repeated: %+v, want %d duplicates", summary, total)
			}
			total = summary.Messages
		}
		for _, timeline := range []tidemark.TimelineID{"a", "b", "c", "d"} {
			want, got := all(ctx, t, from, timeline), all(ctx, t, to, timeline)
			if !reflect.DeepEqual(got, want) {
				t.Errorf("round %d: %s holds other messages, or begins elsewhere: %d from %d on, want %d from %d on",
					round, timeline, len(got.Messages), got.Timeline.First, len(want.Messages), want.Timeline.First)
			}
		}
	}
}

// Compacted revision entries are imported as they are, and equal the original ones. Old revision
// entries are also compacted after an import. An inbox is recognized even if it begins with
// compacted entries.
func TestHistoryWithCompactedEntries(t *testing.T) {
	t.Parallel()
	ctx, from := connect(t)
	_, to := connect(t)
	_, late := connect(t)
	// compact waits until the first of two edits is compacted, in each timeline.
	compact := func(c *client.Client, timelines ...tidemark.TimelineID) {
		t.Helper()
		if err := c.SetPolicy(ctx, tidemark.Policy{CompactRevisionsAfter: time.Millisecond}); err != nil {
			t.Fatal(err)
		}
		for _, timeline := range timelines {
			for compacted := false; !compacted; time.Sleep(time.Millisecond) {
				message, err := c.Get(ctx, timeline, 2)
				if err != nil {
					t.Fatal(err)
				}
				compacted = message.Revises.Compacted && message.Source == nil
			}
		}
	}
	mustAppend(ctx, t, from, client.Draft{Timeline: "b", Sender: "bot"}, client.FanOutTo("inbox/1"))
	revise(ctx, t, from, 1, "once")
	revise(ctx, t, from, 1, "twice")
	mustAppend(ctx, t, to, client.Draft{Timeline: "b2", Sender: "bot"})
	for _, text := range []string{"once", "twice"} {
		if _, err := to.Revise(ctx, "b2", 1, client.Content{Payload: []byte(text)}); err != nil {
			t.Fatal(err)
		}
	}
	compact(to, "b2") // so that the edits above are older than what the leader looks at next
	run := func(c *client.Client, duplicates int) {
		t.Helper()
		summary, err := (&transfer.History{}).Run(ctx, c, exchange.NewReader(bytes.NewReader(exportAll(ctx, t, from))))
		if err != nil || summary.Messages != 3 || summary.Duplicates != duplicates || len(summary.Failed) > 0 || !slices.Equal(summary.Inboxes, []tidemark.TimelineID{"inbox/1"}) {
			t.Fatalf("%+v, %v; want 3 messages, %d of them there before, and one inbox left out", summary, err, duplicates)
		}
	}
	run(to, 0)
	compact(to, "b")
	run(to, 3)
	compact(from, "b", "inbox/1")
	if _, err := from.Trim(ctx, "inbox/1", 2); err != nil {
		t.Fatal(err)
	}
	run(to, 3)
	run(late, 0)
	want := all(ctx, t, from, "b")
	for name, c := range map[string]*client.Client{"compacted there, too": to, "imported as compacted": late} {
		if got := all(ctx, t, c, "b"); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v, want %+v", name, got, want)
		}
	}
}

// live writes a history to a cluster.
func live(ctx context.Context, t *testing.T, c *client.Client) {
	t.Helper()
	for _, timeline := range []tidemark.TimelineID{"a", "b", "c", "d"} {
		var last *client.Pending
		for n := range 700 {
			var err error
			if last, err = c.AppendAsync(ctx, client.Draft{Timeline: timeline, Sender: "alice", Payload: fmt.Append(nil, n)}); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := last.Wait(ctx); err != nil {
			t.Fatal(err)
		}
	}
	revise(ctx, t, c, 3, "once")
	revise(ctx, t, c, 3, "twice")
	revise(ctx, t, c, 650, "late")
	redact(ctx, t, c, 4)
	for timeline, first := range map[tidemark.TimelineID]tidemark.SeqID{"c": 100, "d": 701} {
		if _, err := c.Trim(ctx, timeline, first); err != nil {
			t.Fatal(err)
		}
	}
	mustAppend(ctx, t, c, client.Draft{Timeline: "a", Payload: []byte("to all")}, client.FanOutTo("inbox/1", "inbox/2"))
	mustAppend(ctx, t, c, client.Draft{Timeline: "inbox/2", Payload: []byte("its own")})
}

func mustAppend(ctx context.Context, t *testing.T, c *client.Client, draft client.Draft, options ...client.AppendOption) {
	t.Helper()
	if _, err := c.Append(ctx, draft, options...); err != nil {
		t.Fatal(err)
	}
}

// revise and redact change messages of b.
func revise(ctx context.Context, t *testing.T, c *client.Client, seq tidemark.SeqID, text string) {
	t.Helper()
	if _, err := c.Revise(ctx, "b", seq, client.Content{Payload: []byte(text)}); err != nil {
		t.Fatal(err)
	}
}

func redact(ctx context.Context, t *testing.T, c *client.Client, seq tidemark.SeqID) {
	t.Helper()
	if _, err := c.Redact(ctx, "b", seq); err != nil {
		t.Fatal(err)
	}
}

func exportAll(ctx context.Context, t *testing.T, c *client.Client) []byte {
	t.Helper()
	var file bytes.Buffer
	w := exchange.NewWriter(&file)
	_, err := (&transfer.Export{}).Run(ctx, c, w)
	if err := errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}

// all returns what a client sees of a timeline, except what differs between clusters.
func all(ctx context.Context, t *testing.T, c *client.Client, timeline tidemark.TimelineID) *client.Page {
	t.Helper()
	page, err := c.Read(ctx, timeline, client.Limit(1000))
	if err != nil {
		t.Fatal(err)
	}
	page.Timeline.CreatedTime = time.Time{}
	return &client.Page{Messages: page.Messages, PreviousDigest: page.PreviousDigest, Timeline: page.Timeline}
}

// An import without history says what it leaves out of an export.
func TestPlainImportOfAnExport(t *testing.T) {
	t.Parallel()
	ctx, from := connect(t)
	_, to := connect(t)
	live(ctx, t, from)
	summary, err := new(transfer.Import).Run(ctx, to, exchange.NewReader(bytes.NewReader(exportAll(ctx, t, from))))
	if err != nil {
		t.Fatal(err)
	}
	if want := (exchange.Omitted{InboxEntries: 2, RevisionEntries: 4, Redacted: 1, Edited: 2}); summary.Omitted != want {
		t.Errorf("got %+v, want %+v", summary.Omitted, want)
	}
}

// A notice can be the first entry of an inbox, and the import of participants has then taken its SeqID.
func TestHistoryOfAMessengerWithNotices(t *testing.T) {
	t.Parallel()
	ctx, from := connect(t)
	_, to := connect(t)
	mustAppend(ctx, t, from, client.Draft{Timeline: "inbox/ann", Payload: []byte("welcome")})
	if _, err := from.SetParticipants(ctx, "conv/1", tidemark.ParticipantChange{Add: []tidemark.Join{{User: "ann"}}}); err != nil {
		t.Fatal(err)
	}
	mustAppend(ctx, t, from, client.Draft{Timeline: "inbox/ann", Payload: []byte("recalled")})
	mustAppend(ctx, t, from, client.Draft{Timeline: "inbox/ann", Payload: []byte("a new sign-in")})
	if _, err := from.Redact(ctx, "inbox/ann", 3); err != nil {
		t.Fatal(err)
	}
	file := exportAll(ctx, t, from)
	for range 2 {
		summary, err := (&transfer.History{}).Run(ctx, to, exchange.NewReader(bytes.NewReader(file)))
		if err != nil || len(summary.Failed) > 0 || summary.Messages != 2 || summary.Redacted != 1 {
			t.Fatalf("%+v, %v", summary, err)
		}
		var notices []string
		for _, m := range all(ctx, t, to, "inbox/ann").Messages {
			if m.Type != tidemark.ParticipationType {
				notices = append(notices, string(m.Payload))
			}
		}
		if want := []string{"welcome", "a new sign-in"}; !slices.Equal(notices, want) {
			t.Errorf("the inbox has %q, want %q", notices, want)
		}
	}
}

func TestHistoryOfInboxesThatBeginWithoutAReference(t *testing.T) {
	t.Parallel()
	ctx, from := connect(t)
	_, to := connect(t)
	for range 501 { // more than one call takes
		mustAppend(ctx, t, from, client.Draft{Timeline: "inbox/ann", Payload: []byte("early")})
	}
	if _, err := from.SetParticipants(ctx, "conv/1", tidemark.ParticipantChange{Add: []tidemark.Join{{User: "ann"}, {User: "bob"}}}); err != nil {
		t.Fatal(err)
	}
	mustAppend(ctx, t, from, client.Draft{Timeline: "inbox/bob", ID: "n1", Payload: []byte("code 1234")})
	if _, err := from.Trim(ctx, "inbox/bob", 2); err != nil {
		t.Fatal(err)
	}
	importAll := func() {
		t.Helper()
		summary, err := (&transfer.History{}).Run(ctx, to, exchange.NewReader(bytes.NewReader(exportAll(ctx, t, from))))
		if err != nil || len(summary.Failed) > 0 {
			t.Fatalf("%+v, %v", summary, err)
		}
	}
	importAll()
	notice, err := to.GetByID(ctx, "inbox/bob", "n1")
	if n := len(all(ctx, t, to, "inbox/ann").Messages); err != nil || string(notice.Payload) != "code 1234" || n != 502 {
		t.Fatalf("bob has %+v, %v; ann has %d entries", notice, err, n)
	}
	if _, err := from.Redact(ctx, "inbox/bob", 2); err != nil {
		t.Fatal(err)
	}
	importAll()
	if notice, err = to.GetByID(ctx, "inbox/bob", "n1"); err != nil || len(notice.Payload) > 0 {
		t.Errorf("after its redaction, bob has %+v, %v", notice, err)
	}
}

// The first_seq_id of a participant means nothing once the messages have other SeqIDs.
func TestHistoryWithNewSeqIDsShowsNothingFromBeforeAJoin(t *testing.T) {
	t.Parallel()
	ctx, from := connect(t)
	_, to := connect(t)
	mustAppend(ctx, t, from, client.Draft{Timeline: "news"}, client.FanOutTo("room"))
	mustAppend(ctx, t, from, client.Draft{Timeline: "room", ID: "secret"})
	if _, err := from.SetParticipants(ctx, "room", tidemark.ParticipantChange{Add: []tidemark.Join{{User: "gus"}}}); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		mustAppend(ctx, t, to, client.Draft{Timeline: "room"})
	}
	summary, err := (&transfer.History{}).Run(ctx, to, exchange.NewReader(bytes.NewReader(exportAll(ctx, t, from))))
	if err != nil || summary.Narrowed != 1 {
		t.Fatalf("%+v, %v", summary, err)
	}
	secret, err := to.GetByID(ctx, "room", "secret")
	if err != nil {
		t.Fatal(err)
	}
	for gus, err := range to.Participants(ctx, "room") {
		if err != nil || gus.First <= secret.SeqID {
			t.Errorf("gus sees the room from %d, and the secret is %d: %v", gus.First, secret.SeqID, err)
		}
	}
}
