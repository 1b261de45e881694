package rpc_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/bare"
	"tidemark/testbed/bubble"
	"tidemark/testbed/depth"
	"tidemark/testbed/rpctest"
)

func TestTagsTellOnlyOfTheCallersParticipation(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startMessenger(t), within(t)
		say := func(tags ...string) {
			must(c.admin.Append(ctx, must(client.Draft{Timeline: "conv/1", Sender: "ann"}.Tagged(tags...))(t), client.FanOut()))(t)
		}
		say("@bob")
		say("thread/1")
		must(c.admin.SetParticipants(ctx, "conv/1", bare.Change(joining("bob"))))(t)
		say("thread/1", "@bob", "@all")
		bob := c.client(c.signIn("bob"))
		must(c.admin.React(ctx, "conv/1", "ann", tidemark.Reaction{Target: 1, Key: "x"}))(t)
		must(bob.React(ctx, "conv/1", "bob#phone", tidemark.Reaction{Target: 3, Key: "y"}))(t)
		must(bob.UpdateDialogs(ctx, "bob", tidemark.DialogUpdate{Timeline: "conv/1", Muted: new(true)}))(t)

		q := client.TagQuery{Tags: []string{"thread/1"}, SeqIDs: []tidemark.SeqID{1, 3}}
		counts := must(bob.CountTags(ctx, "conv/1", q))(t)
		if got := fmt.Sprint(counts.Counts, counts.Summaries); got != "[{thread/1 1 3 0 3 1}] [{3 [{y 1 true}] { 0 0 0 0 0} false}]" {
			t.Errorf("the counts are %s", got)
		}
		page := must(bob.Read(ctx, "conv/1", client.Tagged("@bob"), client.Newest(1), client.WithSummaries()))(t)
		if page.More || len(page.Messages) != 1 || !page.Messages[0].Summary.Reactions[0].Own {
			t.Errorf("the page is %+v", page)
		}
		first := must(bob.SyncDialogs(ctx, "bob", ""))(t)
		totals := must(bob.SyncDialogs(ctx, "bob", first.Token))(t).Totals
		if m := first.Dialogs[0].Mentions; m.Unread != 1 || m.Next != 3 || totals.MutedMentions != 1 || totals.Badge != 0 {
			t.Errorf("the mentions are %+v, and the totals %+v", m, totals)
		}

		_, foreign := bob.CountTags(ctx, "conv/1", client.TagQuery{Tags: q.Tags, Reader: "ann"})
		_, setting := bob.SetParticipants(ctx, "conv/1",
			tidemark.ParticipantChange{Remove: []tidemark.Principal{"bob"}, ReadersReact: new(true)})
		c.dismiss("conv/1", "bob")
		_, counting := bob.CountTags(ctx, "conv/1", q)
		_, reading := bob.Read(ctx, "conv/1", client.Tagged("thread/1"))
		for i, err := range []error{foreign, setting, counting, reading} {
			if !errors.Is(err, tidemark.ErrPermissionDenied) {
				t.Errorf("call %d: %v", i, err)
			}
		}
	})
}

func TestAReadGoesOnAfterAPageOfLeftOutEntries(t *testing.T) {
	depth.Only(t)
	bubble.Run(t, func(t *testing.T) {
		sdk, ctx := must(client.New(rpctest.Start(t, 1, rpctest.Options{}).Addresses(), network(t)))(t), within(t)
		defer sdk.Close()
		root := client.Draft{Timeline: "conv/1"}
		must(sdk.Append(ctx, root))(t)
		// A page would leap over blocks that have nothing but replies.
		reaction := client.Draft{Timeline: "conv/1", Sender: "ann"}
		batch := append(slices.Repeat([]client.Draft{must(root.Tagged("thread/1"))(t)}, 1000),
			must(reaction.Tagged("react/1/x"))(t))
		for range 50 {
			must(sdk.AppendBatch(ctx, batch))(t)
		}
		// Of its 50,000 steps, the page spends eight on a seek.
		options := []client.ReadOption{client.Newest(5), client.WithoutReplies(), client.WithSummaries()}
		if page := must(sdk.Read(ctx, "conv/1", options...))(t); len(page.Messages) > 0 || !page.More || page.Next != 59 {
			t.Errorf("the first page is %+v", page)
		}
		var replies []uint64
		for m, err := range sdk.Messages(ctx, "conv/1", options...) {
			replies = append(replies, must(m, err)(t).Summary.Replies.Count)
		}
		if !slices.Equal(replies, []uint64{50_000}) {
			t.Errorf("the main line has messages with %v replies", replies)
		}
	})
}
