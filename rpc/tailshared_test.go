package rpc_test

import (
	"bytes"
	"fmt"
	"reflect"
	"testing"

	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/wire"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/depth"
)

func TestSharedMessagesAreThoseOfTheStore(t *testing.T) {
	for _, members := range []int{wire.CrowdedInboxes, wire.CrowdedInboxes + 1} {
		t.Run(fmt.Sprint(members), func(t *testing.T) {
			bubble.Run(t, func(t *testing.T) { testSharedMessages(t, members) })
		})
	}
}

func TestSharedMessagesOfTheLargestGroup(t *testing.T) {
	depth.Only(t)
	bubble.Run(t, func(t *testing.T) { testSharedMessages(t, 10_000) })
}

func testSharedMessages(t *testing.T, members int) {
	c, ctx := startMessenger(t), within(t)
	timelines := []tidemark.TimelineID{"conv/group"}
	var users []tidemark.Principal
	for i := range members {
		users = append(users, tidemark.Principal(fmt.Sprint("u", i)))
		timelines = append(timelines, tidemark.TimelineID(fmt.Sprint("inbox/u", i)))
		if len(users) == 1000 || i == members-1 {
			c.join("conv/group", users...)
			users = nil
		}
	}
	c.say("conv/group", "ann", "first", client.FanOut())
	grants := []tidemark.Grant{{Verbs: tidemark.VerbTail, Scope: "conv/"}, {Verbs: tidemark.VerbTail, Scope: "inbox/"}}
	sdk := c.client(c.signIn("gateway", grants...), client.WithEncodedTails(), client.WithTailOnLeader())
	live, stored := must(sdk.Tail())(t), must(sdk.Tail())(t)
	defer live.Close()
	defer stored.Close()
	for _, id := range timelines {
		must(live.Follow(id, client.FromNow()))(t)
	}
	for range timelines {
		must(live.Next(ctx))(t)
	}
	draft := client.Draft{
		Timeline: "conv/group", Sender: "ann", Type: "text", Payload: bytes.Repeat([]byte("x"), 1000),
		Attributes: map[string]string{"a": "b"},
	}
	must(c.admin.Append(ctx, draft, client.FanOut()))(t)
	events, copies := map[tidemark.TimelineID]client.TailEvent{}, map[*byte]bool{}
	for i := range timelines {
		event := must(live.Next(ctx))(t)
		m := &event.Messages[0]
		if (m.Source == nil) != (i == members) {
			t.Fatalf("event %d is of %s", i, m.Timeline)
		}
		events[m.Timeline], copies[&m.Payload[0]] = event, true
		must(stored.Follow(m.Timeline, client.After(m.SeqID-1)))(t)
	}
	if want := 1 + members/1024; len(copies) != want {
		t.Errorf("the content came %d times, want %d", len(copies), want)
	}
	for len(events) > 0 {
		want := must(stored.Next(ctx))(t)
		if want.CaughtUp {
			continue
		}
		got := events[want.Subscription.Timeline]
		delete(events, want.Subscription.Timeline)
		hint := must(proto.Marshal(&pb.TailMessages{Crowded: members > wire.CrowdedInboxes}))(t)
		if !reflect.DeepEqual(got.Messages, want.Messages) || string(got.Encoded) != string(want.Encoded)+string(hint) {
			t.Fatalf("got %+v\nwant %+v", got, want)
		}
	}
}

func TestDialogHasTheDigestOfItsLastEntry(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startMessenger(t), within(t)
		c.say("conv/a", "ann", "before the join")
		c.join("conv/a", "bob")
		credentials := c.signIn("bob")
		bob, api := c.client(credentials), pb.NewTimelineServiceClient(c.Leader().Dial(credentials))
		wantDigest := func(previews, has bool) {
			t.Helper()
			var want []byte
			if page := must(bob.Read(ctx, "conv/a"))(t); has {
				want = page.Messages[len(page.Messages)-1].Digest[:]
			}
			listed := must(api.ListDialogs(ctx, &pb.ListDialogsRequest{User: "bob", WithPreviews: previews}))(t)
			synced := must(api.SyncDialogs(ctx, &pb.SyncDialogsRequest{User: "bob", WithPreviews: previews}))(t)
			for _, d := range []*pb.Dialog{listed.GetDialogs()[0], synced.GetDialogs()[0]} {
				if !bytes.Equal(d.GetDigest(), want) {
					t.Errorf("the digest is %x, want %x", d.GetDigest(), want)
				}
			}
		}
		c.say("conv/a", "ann", "hello")
		wantDigest(true, false)
		silent := client.Draft{Timeline: "conv/a", Attributes: map[string]string{tidemark.SilentAttribute: "true"}}
		must(c.admin.Append(ctx, silent))(t)
		wantDigest(true, true)
		wantDigest(false, false)
	})
}
