package rpc_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/bare"
	"tidemark/testbed/bubble"
)

func TestDialogsShowOnlyWhatTheCallerMayRead(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startMessenger(t), within(t)
		for _, id := range []tidemark.TimelineID{"conv/late", "conv/denied", "conv/other"} {
			c.say(id, "ann", "before the join")
		}
		c.join("conv/late", "bob")
		c.join("conv/denied", "bob")
		c.say("conv/denied", "ann", "hello", client.FanOut())
		must(c.admin.Ack(ctx, "bob", client.AckItem{Timeline: "conv/other", Delivered: 1}))(t)
		bob, token := c.client(c.signIn("bob")), ""
		wantSync := func(want string) {
			t.Helper()
			changes := must(bob.SyncDialogs(ctx, "bob", token, client.DialogPreviews()))(t)
			token = changes.Token
			got := fmt.Sprint(changes.FromStart, changes.Totals.Badge, changes.Removed)
			for _, d := range changes.Dialogs {
				got += fmt.Sprintf(" %s:%t", d.Timeline, d.Preview.Newest != nil)
			}
			if got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		}
		wantSync("true 1 [] conv/late:false conv/denied:true")
		c.say("conv/other", "ann", "secret")
		c.signIn("carol", tidemark.Grant{Verbs: tidemark.VerbRead, Scope: "conv/"})
		wantSync("false 1 []")
		c.grant(tidemark.Grant{Subject: "bob", Verbs: tidemark.VerbRead, Scope: "conv/denied", Deny: true})
		wantSync("true 0 [] conv/late:false")
		c.dismiss("conv/late", "bob")
		wantSync("false 0 [conv/late]")

		asked := []tidemark.UnreadQuery{{User: "bob", Timelines: []tidemark.TimelineID{"conv/other"}}}
		own, all := must(bob.GetUnread(ctx, asked))(t)[0], must(c.admin.GetUnread(ctx, asked))(t)[0]
		if own.Totals.Badge != 0 || !own.Timelines[0].Missing || all.Totals.Badge != 3 || all.Timelines[0].Unread != 2 {
			t.Errorf("bob sees %+v, and the admin %+v", own, all)
		}
		_, err := bob.UpdateDialogs(ctx, "bob", tidemark.DialogUpdate{Timeline: "conv/other", Pinned: new(true)})
		if !errors.Is(err, tidemark.ErrPermissionDenied) {
			t.Errorf("an update by a user who is no participant: %v", err)
		}
		for _, bad := range []string{"x", token[:len(token)-4], "B" + token[1:]} {
			if _, err := bob.SyncDialogs(ctx, "bob", bad); err == nil || !strings.Contains(err.Error(), "sync_token") {
				t.Errorf("the token %q: %v", bad, err)
			}
		}
	})
}

func TestTheFeedTellsOfJoinsDeliveriesAndTheEndOfAMute(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startMessenger(t), within(t)
		follower := c.client(c.signIn("hooks",
			tidemark.Grant{Verbs: tidemark.VerbRead | tidemark.VerbChanges | tidemark.VerbRecipients, Scope: "conv/"},
			tidemark.Grant{Verbs: tidemark.VerbRead, Scope: "inbox/bob"}))
		feed := must(follower.Changes(client.ChangesOf("conv/"), client.ChangesWithParticipants(),
			client.ChangesWithDialogs(), client.ChangesWithInboxes()))(t)
		defer feed.Close()
		c.say("conv/1", "ann", "history")
		must(follower.SetParticipants(ctx, "conv/1", bare.Change(tidemark.ParticipantChange{
			Add: []tidemark.Join{{User: "ann"}, {User: "bob", First: 1, MarkRead: true}}, AlwaysFanOut: new(true),
		})))(t)
		c.say("conv/1", "backend", "plain")
		until := time.Now().Add(3 * time.Second)
		must(c.admin.UpdateDialogs(ctx, "bob",
			tidemark.DialogUpdate{Timeline: "conv/1", Muted: new(true), MutedUntil: tidemark.Time(until.UnixNano())}))(t)
		totals := func() tidemark.UnreadTotals { return must(c.admin.ListDialogs(ctx, "bob", ""))(t).Totals }
		if got := totals(); got.Unread != 1 || got.Badge != 0 {
			t.Errorf("during the mute the totals are %+v", got)
		}
		var got []string
		for len(got) < 8 {
			for _, change := range must(feed.Next(ctx))(t).Changes {
				if change.Participant != nil {
					change.User = change.Participant.User
				}
				got = append(got, fmt.Sprintf("%s/%s/%d%v", change.User, change.Actor, change.InboxCount, change.Inboxes()))
			}
		}
		const want = "//0[] ann/hooks/0[] ann//0[] bob/hooks/0[] bob//0[] //2[{inbox/bob 2 false}] bob//0[] bob//0[]"
		if late := time.Since(until); strings.Join(got, " ") != want || late < 0 || late > 2*time.Second || totals().Badge != 1 {
			t.Errorf("%v after the end of the mute, the totals are %+v, and the changes %q", late, totals(), got)
		}
	})
}
