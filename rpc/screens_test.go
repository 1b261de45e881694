package rpc_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/bubble"
	"tidemark/testbed/depth"
	"tidemark/testbed/rpctest"
	"tidemark/testbed/wait"
)

const screenRoom = "conv/1"

func seqsOf(messages []client.Message) (seqs []tidemark.SeqID) {
	for _, m := range messages {
		seqs = append(seqs, m.SeqID)
	}
	return seqs
}

func readAllOf(t *testing.T, c *client.Client, id tidemark.TimelineID, opts ...client.ReadOption) (all []client.Message) {
	t.Helper()
	for m, err := range c.Messages(within(t), id, opts...) {
		all = append(all, must(m, err)(t))
	}
	return all
}

// fillScreenRoom writes every kind of entry, and waits until the timed ones have expired.
func fillScreenRoom(t *testing.T, c *client.Client, r *rand.Rand) {
	ctx, senders := within(t), []string{"ann", "ann#phone", "bob", "a-user-with-a-very-long-name", ""}
	var posts []tidemark.SeqID
	for range 150 {
		d := client.Draft{Timeline: screenRoom, Sender: senders[r.IntN(len(senders))], Payload: []byte("text")}
		kind, target := 9, 0
		if len(posts) > 0 {
			kind, target = r.IntN(12), r.IntN(len(posts))
		}
		switch kind {
		case 0, 1:
			must(c.Revise(ctx, screenRoom, posts[target], client.Content{Payload: []byte("new")}, client.RevisedBy(d.Sender)))(t)
			continue
		case 2:
			must(c.Redact(ctx, screenRoom, posts[target], client.RevisedBy(d.Sender)))(t)
			posts = slices.Delete(posts, target, target+1)
			continue
		case 3, 4:
			d.Sender = senders[r.IntN(4)]
			d = must(d.Silently().Tagged(fmt.Sprint("react/", posts[target], "/x")))(t)
		case 5:
			d = d.Silently()
		case 6:
			d = must(d.Tagged("topic", tidemark.ThreadTag(posts[target])))(t)
		case 7:
			d = must(d.Tagged("topic"))(t)
			d.Timer = tidemark.Timer{Given: true, Seconds: 3}
		}
		seq := must(c.Append(ctx, d, client.FanOut()))(t).SeqID
		switch {
		case kind == 3 && r.IntN(3) == 0:
			must(c.Redact(ctx, screenRoom, seq))(t)
		case kind == 6 || kind > 7:
			posts = append(posts, seq)
		}
	}
	wait.Until(t, time.Minute, "the timed messages have expired", func() bool {
		return !slices.ContainsFunc(readAllOf(t, c, screenRoom), func(m client.Message) bool {
			return m.Revises == nil && !m.ExpiresAt.IsZero() && m.Revision == nil
		})
	})
}

// isDrawn is what the manual says of messages_only, in a room whose expired messages have no replies.
func isDrawn(m client.Message) bool {
	redacted := m.Revision != nil && m.Revision.Redacted
	return m.Revises == nil && !tidemark.TagsOf(m.Attributes).IsReaction() &&
		!(redacted && (m.Silent || m.Revision.Expired)) && (m.Source == nil || !m.Source.Gone)
}

// Each mix of options gives what a caller would pick from all entries, in a conversation and in an inbox.
func TestPagesSelectAsTheCallerWould(t *testing.T) {
	for seed := range uint64(depth.Pick(1, 10)) {
		bubble.Subtest(t, fmt.Sprint(seed), func(t *testing.T) {
			c, r := startMessenger(t), rand.New(rand.NewPCG(seed, 1))
			c.join(screenRoom, "ann", "bob")
			fillScreenRoom(t, c.admin, r)
			must(c.admin.Trim(within(t), screenRoom, 10))(t)
			for _, id := range []tidemark.TimelineID{screenRoom, "inbox/bob"} {
				all := readAllOf(t, c.admin, id)
				for range 100 {
					compareSomeSelection(t, c.admin, id, slices.Clone(all), r)
				}
			}
		})
	}
}

func compareSomeSelection(t *testing.T, c *client.Client, id tidemark.TimelineID, want []client.Message, r *rand.Rand) {
	opts, backward := []client.ReadOption{client.PageSize([]int{1, 7, 1000}[r.IntN(3)])}, r.IntN(2) == 0
	if backward {
		slices.Reverse(want)
		opts = append(opts, client.Newest(0))
	}
	asked := fmt.Sprint(id, " backward=", backward)
	add := func(what string, option client.ReadOption, keeps func(client.Message) bool) {
		asked += " " + what
		opts = append(opts, option)
		want = slices.DeleteFunc(want, func(m client.Message) bool { return !keeps(m) })
	}
	reaches := func(order int) bool { return order == 0 || order > 0 == backward }
	switch end := want[r.IntN(len(want))]; r.IntN(3) {
	case 0:
		add(fmt.Sprint("to ", end.SeqID), client.To(end.SeqID), func(m client.Message) bool {
			return reaches(int(m.SeqID) - int(end.SeqID))
		})
	case 1:
		at := end.ServerTime.Add(time.Duration(r.IntN(3) - 1))
		add(fmt.Sprint("to ", at), client.ToTime(at), func(m client.Message) bool { return reaches(m.ServerTime.Compare(at)) })
	}
	if r.IntN(2) == 0 {
		add("messages only", client.MessagesOnly(), isDrawn)
	}
	if r.IntN(2) == 0 {
		sender := []string{"ann", "ann#phone", "bob", "a-user-with-a-very-long-name", "an", "#phone"}[r.IntN(6)]
		add("of "+sender, client.SentBy(sender), func(m client.Message) bool {
			return m.Sender == sender || strings.HasPrefix(m.Sender, sender+"#")
		})
	}
	if id == screenRoom && r.IntN(4) == 0 {
		add("tagged", client.Tagged("topic"), func(m client.Message) bool { return m.Revises == nil && tidemark.TagsOf(m.Attributes).Has("topic") })
	} else if backward {
		want = slices.DeleteFunc(want, func(m client.Message) bool { return !isDrawn(m) })
	}
	if got := seqsOf(readAllOf(t, c, id, opts...)); !slices.Equal(got, seqsOf(want)) {
		t.Fatalf("%s has\n%v, want\n%v", asked, got, seqsOf(want))
	}
}

// editAndReact gives each of the first messages of a timeline an edit and five reactions, or nothing.
func editAndReact(ctx context.Context, c *client.Client, id tidemark.TimelineID, messages int, busy bool) error {
	for range messages {
		sent, err := c.Append(ctx, client.Draft{Timeline: id, Sender: "ann", Payload: make([]byte, 200)})
		if err != nil {
			return err
		}
		if !busy {
			continue
		}
		var reactions []client.Draft
		for i := range 5 {
			d, _ := client.Draft{Timeline: id, Sender: fmt.Sprint("u", i)}.Silently().Tagged(fmt.Sprint("react/", sent.SeqID, "/x"))
			reactions = append(reactions, d)
		}
		_, edit := c.Revise(ctx, id, sent.SeqID, client.Content{Payload: make([]byte, 200)})
		if _, err = c.AppendBatch(ctx, reactions); err != nil || edit != nil {
			return errors.Join(err, edit)
		}
	}
	return nil
}

func TestOnePageFillsAScreen(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startMessenger(t).admin, within(t)
		must(0, editAndReact(ctx, c, screenRoom, 11, true))(t)
		for limit, more := range map[int]bool{10: true, 11: false} {
			page := must(c.Read(ctx, screenRoom, client.Newest(limit), client.MessagesOnly(), client.WithSummaries()))(t)
			newest := page.Messages[len(page.Messages)-1]
			if len(page.Messages) != limit || page.More != more || newest.SeqID != 71 || newest.Summary.Reactions[0].Count != 5 {
				t.Errorf("the newest %d are %v, more %v, the last with %+v", limit, seqsOf(page.Messages), page.More, newest.Summary)
			}
		}
		if page := must(c.Read(ctx, screenRoom, client.From(71), client.Limit(1), client.MessagesOnly()))(t); page.More {
			t.Errorf("only an edit and reactions follow, and the page promises more from %d", page.Next)
		}
	})
}

// The index does not know who has sent a silent message, so the page must stop reading them.
func TestASelectionDoesBoundedWork(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startMessenger(t).admin, within(t)
		must(c.Append(ctx, client.Draft{Timeline: screenRoom, Sender: "ann"}))(t)
		for range 40 {
			must(c.Append(ctx, client.Draft{Timeline: screenRoom, Sender: "bob", Payload: make([]byte, 250<<10)}.Silently()))(t)
		}
		page := must(c.Read(ctx, screenRoom, client.Newest(1), client.SentBy("ann")))(t)
		if len(page.Messages) != 0 || !page.More || page.Next < 2 || page.Next > 40 {
			t.Errorf("the page has %v, more %v, and goes on at %d", seqsOf(page.Messages), page.More, page.Next)
		}
		if got := seqsOf(readAllOf(t, c, screenRoom, client.Newest(1), client.SentBy("ann"))); fmt.Sprint(got) != "[1]" {
			t.Errorf("all pages have %v", got)
		}
	})
}

func TestRefusedEndsAndSenders(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx, now := startMessenger(t).admin, within(t), time.Now()
		must(0, editAndReact(ctx, c, screenRoom, 9, false))(t)
		for i, call := range []struct {
			field string
			opts  []client.ReadOption
		}{
			{"to_seq_id", []client.ReadOption{client.To(0)}},
			{"to_seq_id", []client.ReadOption{client.From(5), client.To(3)}},
			{"", []client.ReadOption{client.From(5), client.To(4)}},
			{"to_seq_id", []client.ReadOption{client.From(5), client.Backward(), client.To(7)}},
			{"", []client.ReadOption{client.From(5), client.Backward(), client.To(6)}},
			{"to_seq_id", []client.ReadOption{client.Before(5), client.To(6)}},
			{"", []client.ReadOption{client.Before(5), client.To(5)}},
			{"", []client.ReadOption{client.Newest(0), client.To(50)}},
			{"to_time", []client.ReadOption{client.FromTime(now), client.ToTime(now.Add(-1))}},
			{"to_time", []client.ReadOption{client.FromTime(now), client.Backward(), client.ToTime(now.Add(1))}},
			{"to_time", []client.ReadOption{client.ToTime(time.Time{})}},
			{"sender", []client.ReadOption{client.SentBy("")}},
			{"sender", []client.ReadOption{client.SentBy(strings.Repeat("a", 256))}},
		} {
			page, err := c.Read(ctx, screenRoom, call.opts...)
			invalid, refused := errors.AsType[*tidemark.InvalidError](err)
			if refused && invalid.Field != call.field || !refused && (call.field != "" || len(page.Messages) > 0 || page.More) {
				t.Errorf("read %d gets %+v, %v; want a refusal of %q, or else an empty page", i, page, err, call.field)
			}
		}
	})
}

func TestADeletedTimelineTellsWhereItContinues(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startMessenger(t), within(t)
		c.join(screenRoom, "ann")
		must(0, editAndReact(ctx, c.admin, screenRoom, 3, false))(t)
		must(c.admin.DeleteTimeline(ctx, screenRoom))(t)
		_, ofHead := c.admin.Timeline(ctx, screenRoom)
		_, ofRead := c.admin.Read(ctx, screenRoom)
		for _, err := range []error{ofHead, ofRead} {
			deleted, ok := errors.AsType[*tidemark.TimelineDeletedError](err)
			if !ok || deleted.Last != 3 || !errors.Is(err, tidemark.ErrTimelineNotFound) {
				t.Errorf("got %v", err)
			}
		}
		_, ofNone := c.admin.Timeline(ctx, "conv/never")
		_, ofFormer := c.asUser("ann").Timeline(ctx, screenRoom)
		for _, err := range []error{ofNone, ofFormer} {
			if err == nil || strings.Contains(err.Error(), "deleted") {
				t.Errorf("got %v", err)
			}
		}
		if next := must(c.admin.Append(ctx, client.Draft{Timeline: screenRoom}))(t).SeqID; next != 4 {
			t.Errorf("the next message gets %d", next)
		}
	})
}

// BenchmarkPageForAScreen reads the newest 50 messages over gRPC, in turns in a room with an edit and five reactions
// for each message, and in a room with none. It reports the ratio of their times.
func BenchmarkPageForAScreen(b *testing.B) {
	ctx := b.Context()
	c, err := client.New([]string{rpctest.Start(b, 1, rpctest.Options{}).Leader().Address})
	if err != nil {
		b.Fatal(err)
	}
	defer c.Close()
	if err := errors.Join(editAndReact(ctx, c, "busy", 500, true), editAndReact(ctx, c, "plain", 500, false)); err != nil {
		b.Fatal(err)
	}
	took := map[tidemark.TimelineID]time.Duration{}
	for b.Loop() {
		for _, id := range []tidemark.TimelineID{"busy", "plain"} {
			start := time.Now()
			if page, err := c.Read(ctx, id, client.Newest(50), client.MessagesOnly()); err != nil || len(page.Messages) != 50 {
				b.Fatal(page, err)
			}
			took[id] += time.Since(start)
		}
	}
	b.ReportMetric(float64(took["busy"])/float64(took["plain"]), "busy/plain")
}
