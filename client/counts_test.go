package client_test

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/housekeeping"
	"tidemark/raftnode"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

const retentionRound = 20 * time.Millisecond

func unreadIn(t *testing.T, c *client.Client, reader tidemark.ReaderID, timeline tidemark.TimelineID) uint64 {
	t.Helper()
	for cursor, err := range c.ReaderCursors(testContext(t), reader) {
		if err != nil {
			t.Fatal(err)
		}
		if cursor.Timeline == timeline {
			return cursor.Unread
		}
	}
	t.Fatalf("%s has no cursor in %s", reader, timeline)
	return 0
}

// Policies, heads, trims and unread counts count messages. Neither revision entries nor references
// to messages that are gone are messages.
func TestRealMessagesCount(t *testing.T) { bubble.Run(t, testRealMessagesCount) }
func testRealMessagesCount(t *testing.T) {
	cluster := rpctest.Start(t, 1, rpctest.Options{Housekeeping: func(_ string, o *housekeeping.Options) { o.Interval = retentionRound }})
	ctx := testContext(t)
	c := dialReal(t, cluster.Addresses())
	for i := range 10 {
		mustAppendWith(t, c, client.Draft{Timeline: "conv/ai", ID: tidemark.MessageID(fmt.Sprint("m", i+1)), Sender: "bob", Payload: []byte("x")}, client.FanOutTo("inbox/alice"))
	}
	if err := c.SetPolicy(ctx, tidemark.Policy{Prefix: "conv/", MaxMessages: 50, KeepAtLeast: 20}); err != nil {
		t.Fatal(err)
	}
	for i := range 60 {
		if _, err := c.Revise(ctx, "conv/ai", 10, client.Content{Payload: fmt.Append(nil, "token ", i+1)}); err != nil {
			t.Fatal(err)
		}
	}
	for i := range 60 {
		mustAppendWith(t, c, client.Draft{Timeline: "conv/b", ID: tidemark.MessageID(fmt.Sprint("m", i+1))})
	}
	// Its turn comes after conv/ai, whose revision entries are all examined by then.
	eventually(t, "conv/b keeps its newest 50 messages", func() bool {
		head, err := c.Timeline(ctx, "conv/b")
		return err == nil && head.First == 11
	})
	head, err := c.Timeline(ctx, "conv/ai")
	if err != nil || head.First != 1 || head.Last != 70 || head.Count != 10 {
		t.Errorf("ten messages with sixty edits are %+v, %v", head, err)
	}
	if edited, err := c.Get(ctx, "conv/ai", 10); err != nil || string(edited.Payload) != "token 60" {
		t.Errorf("%+v, %v", edited, err)
	}

	if _, err := c.Ack(ctx, "alice", client.AckItem{Timeline: "inbox/alice", Read: 1}); err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		what   string
		change func() (client.Timeline, error)
		unread uint64
	}{
		{"nothing", func() (client.Timeline, error) { return client.Timeline{}, nil }, 9},
		{"a trim to the newest four messages", func() (client.Timeline, error) { return c.TrimToNewest(ctx, "conv/ai", 4) }, 4},
		{"a trim of all but two", func() (client.Timeline, error) { return c.Trim(ctx, "conv/ai", 9) }, 2},
		{"a deletion", func() (client.Timeline, error) { return c.DeleteTimeline(ctx, "conv/ai") }, 0},
	} {
		if _, err := step.change(); err != nil {
			t.Fatal(err)
		}
		if unread := unreadIn(t, c, "alice", "inbox/alice"); unread != step.unread {
			t.Errorf("after %s alice has %d unread, want %d", step.what, unread, step.unread)
		}
	}
	if inbox, err := c.Timeline(ctx, "inbox/alice"); err != nil || inbox.Count != 0 || inbox.Last != 70 {
		t.Errorf("an inbox whose messages are gone is %+v, %v", inbox, err)
	}
}

// Retention does not wait for readers that have left, whether they left themselves or a policy
// removed them.
func TestRealReadersLeave(t *testing.T) { bubble.Run(t, testRealReadersLeave) }
func testRealReadersLeave(t *testing.T) {
	var passed atomic.Int64 // how far the clocks have jumped ahead
	begun := time.Now()
	cluster := rpctest.Start(t, 1, rpctest.Options{
		Housekeeping: func(_ string, o *housekeeping.Options) { o.Interval = retentionRound },
		Raft: func(_ string, cfg *raftnode.Config) {
			cfg.Clock = func() time.Time { return time.Now().Add(time.Duration(passed.Load())) }
			cfg.Elapsed = func() time.Duration { return time.Since(begun) + time.Duration(passed.Load()) }
		},
	})
	ctx := testContext(t)
	c := dialReal(t, cluster.Addresses())
	for i := range 100 {
		mustAppendWith(t, c, client.Draft{Timeline: "lv/1", ID: tidemark.MessageID(fmt.Sprint("m", i+1))})
	}
	for reader, delivered := range map[tidemark.ReaderID]tidemark.SeqID{"ann": 100, "ben": 50, "carol": 1} {
		if _, err := c.Ack(ctx, reader, client.AckItem{Timeline: "lv/1", Delivered: delivered}); err != nil {
			t.Fatal(err)
		}
	}
	if err := c.SetPolicy(ctx, tidemark.Policy{Prefix: "lv/", AckedByAll: true, CursorMaxIdle: 30 * 24 * time.Hour}); err != nil {
		t.Fatal(err)
	}
	startsAt := func(first tidemark.SeqID) func() bool {
		return func() bool {
			head, err := c.Timeline(ctx, "lv/1")
			return err == nil && head.First == first
		}
	}
	eventually(t, "what all have is trimmed", startsAt(2))
	for _, want := range []int{1, 0} {
		if n, err := c.DeleteCursors(ctx, "carol", "lv/1", "nowhere"); err != nil || n != want {
			t.Errorf("carol leaves: %d, %v, want %d", n, err, want)
		}
	}
	eventually(t, "nobody waits for carol", startsAt(51))
	if cursors := collectAll(t, c.ReaderCursors(ctx, "carol")); len(cursors) != 0 {
		t.Errorf("carol has %+v", cursors)
	}
	passed.Store(int64(30 * 24 * time.Hour))
	if count, err := c.CountCursors(ctx, "lv/1"); err != nil || count != 2 {
		t.Errorf("%d cursors, %v: a reader may have been there a day later than its cursor says", count, err)
	}
	passed.Store(int64(32 * 24 * time.Hour))
	eventually(t, "a reader that left messages alone for a month is gone", func() bool {
		count, err := c.CountCursors(ctx, "lv/1")
		return err == nil && count == 1
	})
	// A reader who has read a quiet conversation to its end gets the next message in it, however
	// late it arrives.
	if cursors := collectAll(t, c.ReaderCursors(ctx, "ann")); len(cursors) != 1 {
		t.Errorf("ann has %+v", cursors)
	}
}

// Superseded revisions of a streamed answer are compacted, in the conversation and in inboxes.
// Readers see no gap: every SeqID is there with its digest, wherever they start.
func TestRealRevisionsAreCompacted(t *testing.T) { bubble.Run(t, testRealRevisionsAreCompacted) }
func testRealRevisionsAreCompacted(t *testing.T) {
	cluster := rpctest.Start(t, 3, rpctest.Options{Housekeeping: func(_ string, o *housekeeping.Options) { o.Interval = retentionRound }})
	ctx := testContext(t)
	c := dialReal(t, cluster.Addresses())
	timelines := []tidemark.TimelineID{"conv/ai", "inbox/alice"}
	const edits = 40
	say := func(id string) {
		mustAppendWith(t, c, client.Draft{Timeline: "conv/ai", ID: tidemark.MessageID(id), Sender: "bot"}, client.FanOutTo("inbox/alice"))
	}
	say("answer")
	for i := range edits {
		if i == edits/2 {
			say("between")
		}
		if _, err := c.Revise(ctx, "conv/ai", 1, client.Content{Payload: fmt.Append(nil, "token ", i+1)}); err != nil {
			t.Fatal(err)
		}
	}
	say("after")
	const last = edits + 3
	all := func(timeline tidemark.TimelineID) []client.Message {
		t.Helper()
		page, err := c.Read(ctx, timeline, client.Limit(1000))
		if err != nil || len(page.Messages) != last {
			t.Fatalf("%s has %d entries, %v", timeline, len(page.Messages), err)
		}
		return page.Messages
	}
	before := map[tidemark.TimelineID][]client.Message{}
	for _, timeline := range timelines {
		before[timeline] = all(timeline)
	}
	if err := c.SetPolicy(ctx, tidemark.Policy{CompactRevisionsAfter: time.Millisecond}); err != nil {
		t.Fatal(err)
	}
	compacted := func(m client.Message) bool { return m.Revises != nil && m.Revises.Compacted && m.Source == nil }
	for _, timeline := range timelines {
		eventually(t, "all edits but the last are compacted in "+string(timeline), func() bool {
			n := 0
			for _, m := range all(timeline) {
				if compacted(m) {
					n++
				}
			}
			return n == edits-1
		})
		now := all(timeline)
		for i, m := range now {
			if was := before[timeline][i]; m.SeqID != was.SeqID || m.Digest != was.Digest || !compacted(m) && m.ID != was.ID {
				t.Errorf("%s %d was %+v, and is %+v", timeline, i+1, was, m)
			}
		}
		if verified, err := c.Verify(ctx, tidemark.InitialDigest(timeline), now); err != nil || !verified.Equal {
			t.Errorf("%s: %+v, %v", timeline, verified, err)
		}
		for from := tidemark.SeqID(1); from <= last; from++ {
			page, err := c.Read(ctx, timeline, client.From(from), client.Limit(4))
			if err != nil {
				t.Fatal(err)
			}
			same := func(a, b client.Message) bool { return a.SeqID == b.SeqID && a.Digest == b.Digest }
			if !slices.EqualFunc(page.Messages, now[from-1:min(from+3, last)], same) ||
				(from > 1 && page.PreviousDigest != now[from-2].Digest) {
				t.Fatalf("%s from %d: %+v after %v", timeline, from, page.Messages, page.PreviousDigest)
			}
			// A page of history has the newest messages up to there, however many compacted edits lie between.
			messages := slices.DeleteFunc(slices.Clone(now[:from]), func(m client.Message) bool { return m.Revises != nil })
			for _, options := range [][]client.ReadOption{{client.From(from), client.Backward()}, {client.Before(from + 1)}} {
				page, err := c.Read(ctx, timeline, append(options, client.Limit(4))...)
				if err != nil || !slices.EqualFunc(page.Messages, messages[max(len(messages)-4, 0):], same) {
					t.Fatalf("%s back from %d: %+v, %v", timeline, from, page, err)
				}
			}
		}
		if head, err := c.Timeline(ctx, timeline); err != nil || head.Count != 3 || head.Last != last {
			t.Errorf("%s is %+v, %v", timeline, head, err)
		}
	}
	if answer, err := c.Get(ctx, "conv/ai", 1); err != nil || string(answer.Payload) != fmt.Sprint("token ", edits) {
		t.Errorf("the answer is %+v, %v", answer, err)
	}
	for news, err := range c.SyncAll(ctx, client.SyncRequest{Have: []client.Have{{Timeline: "inbox/alice", After: 7}}}) {
		if err != nil || len(news.Messages) != last-7 || news.PreviousDigest != before["inbox/alice"][6].Digest {
			t.Errorf("%+v, %v", news, err)
		}
	}
	// A trim may start in the middle of them.
	if head, err := c.Trim(ctx, "conv/ai", 10); err != nil || head.TrimmedDigest != before["conv/ai"][8].Digest || head.Count != 2 {
		t.Errorf("%+v, %v", head, err)
	}
}
