package rpc_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/housekeeping"
	"tidemark/testbed/bubble"
	"tidemark/testbed/longstop"
	"tidemark/testbed/rpctest"
)

// lateCluster has been down for longer than the lifetime of conv/1, whose entries are a message, an edited message, its
// edit, and a message from after the stop. conv/2 has no lifetime.
type lateCluster struct {
	*secureCluster
	accepting *client.Client
}

func startLate(t *testing.T) lateCluster {
	var clock longstop.Clock
	c, ctx := startSecureWith(t, 1, clock.Options()), within(t)
	say := func(id tidemark.TimelineID, text string) {
		draft := client.Draft{Timeline: id, Sender: "ann", Type: "text", Payload: []byte(text)}
		must(c.admin.Append(ctx, must(draft.Tagged("topic"))(t), client.FanOut()))(t)
	}
	for _, id := range []tidemark.TimelineID{"conv/1", "conv/2", "conv/3"} {
		must(c.admin.SetParticipants(ctx, id, tidemark.ParticipantChange{Add: []tidemark.Join{{User: "bob"}}}))(t)
	}
	must(c.admin.SetLifetime(ctx, "conv/1", time.Hour))(t)
	must(c.admin.SetLifetime(ctx, "conv/3", time.Hour))(t)
	say("conv/2", "lasting")
	say("conv/3", "secret")
	say("conv/1", "secret")
	say("conv/1", "typo")
	clock.Pass(c.Cluster)
	must(c.admin.Revise(ctx, "conv/1", 2, client.Content{Payload: []byte("secret")}))(t)
	say("conv/1", "new")
	return lateCluster{c, c.client(c.Certificates.AsAdmin, client.WithWithheld())}
}

// shownOf describes the messages, without the news of participations.
func shownOf(messages ...client.Message) (shown []string) {
	for _, m := range messages {
		switch {
		case m.Withheld != nil && m.Type == "" && len(m.Payload)+len(m.Attributes) == 0:
			shown = append(shown, "withheld")
		case m.Type != tidemark.ParticipationType:
			shown = append(shown, string(m.Payload))
		}
	}
	return shown
}

func wantTexts(t *testing.T, route string, messages []client.Message, want ...string) {
	t.Helper()
	if got := shownOf(messages...); !slices.Equal(got, want) {
		t.Errorf("%s has %q; want %q", route, got, want)
	}
}

func briefly(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
	t.Cleanup(cancel)
	return ctx
}

// followed returns what a tail sends within a few seconds.
func followed(t *testing.T, c *client.Client, id tidemark.TimelineID) (messages []client.Message) {
	for m, err := range c.Follow(briefly(t), id) {
		if err != nil {
			break
		}
		messages = append(messages, m)
	}
	return messages
}

// fed returns what the change feed sends within a few seconds, and its last error.
func fed(t *testing.T, c *client.Client) (messages []client.Message, err error) {
	feed, ctx := must(c.Changes(client.ChangesOf("conv/")))(t), briefly(t)
	defer feed.Close()
	for {
		batch, err := feed.Next(ctx)
		if err != nil {
			return messages, err
		}
		for _, change := range batch.Changes {
			if change.Message != nil {
				messages = append(messages, *change.Message)
			}
		}
	}
}

func TestExpiredTextIsWithheldOnEveryRoute(t *testing.T) { bubble.Run(t, testWithheldOnEveryRoute) }
func testWithheldOnEveryRoute(t *testing.T) {
	late, ctx := startLate(t), within(t)
	c := late.accepting
	conversation := []string{"withheld", "withheld", "withheld", "new"}
	all := append([]string{"lasting", "withheld"}, conversation...)
	for id, want := range map[tidemark.TimelineID][]string{"conv/1": conversation, "inbox/bob": all} {
		page := must(c.Read(ctx, id))(t)
		wantTexts(t, "a page", page.Messages, want...)
		if verified := must(c.Verify(ctx, page.PreviousDigest, page.Messages))(t); !verified.Equal {
			t.Errorf("the digests of %s differ: %+v", id, verified)
		}
		drawn := slices.DeleteFunc(slices.Clone(want), func(text string) bool { return text == "withheld" })
		wantTexts(t, "a backward page", must(c.Read(ctx, id, client.Newest(50)))(t).Messages, drawn...)
		wantTexts(t, "a tail", followed(t, c, id), want...)
		synced := must(c.Sync(ctx, client.SyncRequest{Have: []client.Have{{Timeline: id}}}))(t)
		wantTexts(t, "a sync", synced.Timelines[0].Messages, want...)
	}
	changes, _ := fed(t, c)
	wantTexts(t, "the change feed", changes, all...)
	wantTexts(t, "a tag", must(c.Read(ctx, "conv/1", client.Tagged("topic")))(t).Messages, "withheld", "withheld", "new")
	one := must(c.Get(ctx, "conv/1", 1))(t)
	singles := []client.Message{one, must(c.GetByID(ctx, "conv/1", one.ID))(t), must(c.Explain(ctx, "conv/1", 1))(t).Message}
	wantTexts(t, "a single message", singles, "withheld", "withheld", "withheld")
	for _, c := range []*client.Client{c, late.admin} {
		var previews []client.Message
		for dialog, err := range c.Dialogs(ctx, "bob", client.DialogPreviews()) {
			if newest := must(dialog, err)(t).Preview.Newest; newest != nil {
				previews = append(previews, *newest)
			}
		}
		wantTexts(t, "the previews", previews, "new", "lasting")
	}
	_, err := c.Import(ctx, "conv/copy", tidemark.Digest{}, []client.Message{one})
	wantError(t, "an import of a withheld message", err, tidemark.ErrInvalid)

	must(c.Cluster().ResetClock(ctx))(t)
	for head := (client.Timeline{}); head.First < 3; <-time.After(50 * time.Millisecond) {
		page := must(c.Read(ctx, "conv/1"))(t)
		if head = page.Timeline; slices.Contains(shownOf(page.Messages...), "secret") {
			t.Fatal("the text has returned between the end of the wait and the trim")
		}
	}
}

func TestOtherReadersWaitBeforeWithheldText(t *testing.T) { bubble.Run(t, testOtherReadersWait) }
func testOtherReadersWait(t *testing.T) {
	c, ctx := startLate(t).admin, within(t)
	_, err := c.Read(briefly(t), "conv/1")
	wantError(t, "a page", err, tidemark.ErrWithheld)
	_, err = c.Get(briefly(t), "conv/1", 3)
	wantError(t, "a revision entry", err, tidemark.ErrWithheld)
	_, err = c.Read(briefly(t), "conv/1", client.AckPrevious("bob", 1, 0))
	if !errors.Is(err, tidemark.ErrWithheld) || errors.Is(err, tidemark.ErrOutcomeUnknown) {
		t.Errorf("a page with an acknowledgement fails with %v", err)
	}
	wantTexts(t, "an inbox", must(c.Read(ctx, "inbox/bob"))(t).Messages, "lasting")
	wantTexts(t, "a backward page", must(c.Read(ctx, "conv/1", client.Newest(50)))(t).Messages, "new")
	var synced []client.Message
	have := []client.Have{{Timeline: "conv/1"}, {Timeline: "conv/2"}}
	for _, part := range must(c.Sync(ctx, client.SyncRequest{Have: have}))(t).Timelines {
		synced = append(synced, part.Messages...)
	}
	wantTexts(t, "a sync", synced, "lasting")
	changes, err := fed(t, c)
	wantTexts(t, "the change feed", changes, "lasting")
	wantError(t, "the change feed", err, tidemark.ErrWithheld)

	var tailed []client.Message
	for m, err := range c.Follow(ctx, "inbox/bob") {
		if tailed = append(tailed, must(m, err)(t)); string(m.Payload) == "new" {
			break
		}
		if string(m.Payload) == "lasting" {
			wantTexts(t, "a tail", followed(t, c, "inbox/bob"), "lasting")
			must(c.SetLifetime(ctx, "conv/1", 0))(t)
			must(c.SetLifetime(ctx, "conv/3", 0))(t)
		}
	}
	wantTexts(t, "a tail after the end of the lifetimes", tailed, "lasting", "secret", "secret", "secret", "secret", "new")
}

// distrustful is a leader that deletes nothing by age, while its reads trust the clock as those of a follower may.
type distrustful struct{ housekeeping.Node }

func (distrustful) AgreedTime() (time.Time, error) { return time.Time{}, errors.New("no trust") }

func TestANodeThatTrustsItsClockWithholdsOnlyIfTheTrimIsLate(t *testing.T) {
	for _, late := range []bool{false, true} {
		bubble.Subtest(t, fmt.Sprint("late=", late), func(t *testing.T) {
			c := startSecureWith(t, 1, rpctest.Options{Housekeeping: func(_ string, o *housekeeping.Options) {
				if late {
					o.Node = distrustful{o.Node}
				}
			}})
			ctx, accepting := within(t), c.client(c.Certificates.AsAdmin, client.WithWithheld())
			must(c.admin.Append(ctx, client.Draft{Timeline: "conv/1", Payload: []byte("secret")}))(t)
			<-time.After(10*time.Second + 300*time.Millisecond)
			must(c.admin.SetLifetime(ctx, "conv/1", time.Second))(t)
			var seen []string
			for end := time.Now().Add(7 * time.Second); time.Now().Before(end); <-time.After(100 * time.Millisecond) {
				seen = append(seen, shownOf(must(accepting.Read(ctx, "conv/1"))(t).Messages...)...)
			}
			if slices.Contains(seen, "withheld") != late || late && seen[len(seen)-1] != "withheld" {
				t.Errorf("reads have shown %q", slices.Compact(seen))
			}
		})
	}
}
