package rpc_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/bubble"
	"tidemark/testbed/depth"
)

// startMessenger is startSecure with the two grants of a messenger.
func startMessenger(t *testing.T) *secureCluster {
	c, everyone := startSecure(t), tidemark.Everyone.Subject()
	c.grant(tidemark.Grant{Subject: everyone, Verbs: tidemark.Reader.Verbs(), Scope: "inbox/{sub}"})
	c.grant(tidemark.Grant{Subject: everyone, Verbs: tidemark.ParticipantVerbs, Scope: "conv/", Participants: true})
	return c
}

func joining(users ...tidemark.Principal) (change tidemark.ParticipantChange) {
	for _, user := range users {
		change.Add = append(change.Add, tidemark.Join{User: user})
	}
	return change
}

func (c *secureCluster) join(id tidemark.TimelineID, users ...tidemark.Principal) {
	c.t.Helper()
	must(c.admin.SetParticipants(within(c.t), id, joining(users...)))(c.t)
}

func (c *secureCluster) say(id tidemark.TimelineID, sender, text string, options ...client.AppendOption) {
	c.t.Helper()
	draft := client.Draft{Timeline: id, Sender: sender, Payload: []byte(text)}
	must(c.admin.Append(within(c.t), draft, options...))(c.t)
}

// wantTexts compares what a timeline shows: the payloads, "-" for none, and the events of participation.
func (c *secureCluster) wantTexts(id tidemark.TimelineID, want string) {
	c.t.Helper()
	var texts []string
	for _, m := range must(c.admin.Read(within(c.t), id))(c.t).Messages {
		text := string(m.Payload) + m.Attributes["event"]
		if text == "" {
			text = "-"
		}
		texts = append(texts, text)
	}
	if got := strings.Join(texts, " "); got != want {
		c.t.Errorf("%s has %q, want %q", id, got, want)
	}
}

func wantError(t *testing.T, what string, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

func saying(text string) client.Content { return client.Content{Payload: []byte(text)} }

// This holds for a plain recipient set, without participants.
func TestRevisionsGoToThoseWhoAreRecipientsNow(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startSecure(t), within(t)
		recipients := func(add, remove tidemark.TimelineID) {
			change := tidemark.RecipientChange{Add: []tidemark.TimelineID{add}, Remove: []tidemark.TimelineID{remove}}
			must(c.admin.SetRecipients(ctx, "conv/1", change))(t)
		}
		recipients("inbox/bob", "inbox/nobody")
		c.say("conv/1", "alice", "1111", client.FanOut(), client.FanOutTo("inbox/listed"))
		c.say("conv/1", "alice", "password", client.FanOut())
		recipients("inbox/zoe", "inbox/bob")
		must(c.admin.Revise(ctx, "conv/1", 1, saying("2222")))(t)
		c.wantTexts("inbox/bob", "- password")
		must(c.admin.Redact(ctx, "conv/1", 2))(t)
		c.wantTexts("inbox/bob", "- - -")
		c.wantTexts("inbox/zoe", "2222 -")
		c.wantTexts("inbox/listed", "2222 2222")
	})
}

func TestAFanOutIsNoWayAroundTheRulesOfAConversation(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startSecure(t), within(t)
		const member = tidemark.VerbAppend | tidemark.VerbRevise
		mal := c.client(c.signIn("mal", tidemark.Grant{Verbs: member, Scope: "conv/2"},
			tidemark.Grant{Verbs: member | tidemark.VerbAppendAs | tidemark.VerbRecipients, Scope: "own/"}))
		_, err := mal.Append(ctx, client.Draft{Timeline: "own/1", Sender: "alice"}, client.FanOutTo("conv/2"))
		wantError(t, "a forged sender by a list", err, tidemark.ErrPermissionDenied)
		_, err = mal.SetRecipients(ctx, "own/1", tidemark.RecipientChange{Add: []tidemark.TimelineID{"conv/2"}})
		wantError(t, "a forged sender by a set", err, tidemark.ErrPermissionDenied)

		must(mal.Append(ctx, client.Draft{Timeline: "own/1", Sender: "mal"}, client.FanOutTo("conv/2")))(t)
		must(mal.Revise(ctx, "own/1", 1, saying("member"), client.RevisedBy("mal")))(t)
		must(c.admin.Access().Revoke(ctx, tidemark.Grant{Subject: "mal", Verbs: member, Scope: "conv/2"}))(t)
		_, err = mal.Revise(ctx, "own/1", 1, saying("still here"), client.RevisedBy("mal"))
		wantError(t, "an edit after the revocation", err, tidemark.ErrPermissionDenied)
		c.wantTexts("conv/2", "member member")
		must(mal.Redact(ctx, "own/1", 1, client.RevisedBy("mal")))(t)
	})
}

func TestAChangeOfParticipantsHappensOnceOrNotAtAll(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startMessenger(t), within(t)
		feed := must(c.admin.Changes(client.ChangesOf("conv/"), client.ChangesWithParticipants()))(t)
		defer feed.Close()
		notice := client.Announce(client.Draft{ID: "n1", Payload: []byte("founded")}.Silently())
		for range 2 {
			set := must(c.admin.SetParticipants(ctx, "conv/1", joining("alice", "bob"), notice))(t)
			if set.Version != 1 || set.Count != 2 || set.Message != 1 {
				t.Errorf("got %+v", set)
			}
		}
		change := tidemark.ParticipantChange{Remove: []tidemark.Principal{"bob"}, ExpectedVersion: new(uint64(7))}
		_, err := c.admin.SetParticipants(ctx, "conv/1", change, client.Announce(client.Draft{ID: "n2"}))
		wantError(t, "another version", err, tidemark.ErrRecipientsConflict)
		*change.ExpectedVersion = 1
		_, err = c.admin.SetParticipants(ctx, "conv/1", change, client.Announce(client.Draft{ID: "n1"}))
		wantError(t, "a message id that is taken", err, tidemark.ErrMessageIDConflict)
		for name, bad := range map[string]tidemark.ParticipantChange{
			"a user twice":       joining("carol", "carol"),
			"a slash":            joining("carol", "bob/phone"),
			"a future first one": {Add: []tidemark.Join{{User: "carol"}, {User: "dora", First: 3}}},
		} {
			_, err = c.admin.SetParticipants(ctx, "conv/1", bad)
			wantError(t, name, err, tidemark.ErrInvalid)
		}
		must(c.admin.SetParticipants(ctx, "conv/1", change, client.Announce(client.Draft{Payload: []byte("left")})))(t)
		c.wantTexts("inbox/alice", "joined founded left")
		c.wantTexts("inbox/bob", "joined founded removed")

		var changes []string
		for len(changes) < 5 {
			for _, change := range must(feed.Next(ctx))(t).Changes {
				if p := change.Participant; p != nil {
					changes = append(changes, fmt.Sprint(p.User, ":", p.Role))
				} else {
					changes = append(changes, string(change.Message.Payload))
				}
			}
		}
		if want := []string{"alice:writer", "bob:writer", "founded", "bob:", "left"}; !slices.Equal(changes, want) {
			t.Errorf("the feed has %q, want %q", changes, want)
		}
	})
}

func TestADenialWinsOverAParticipation(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startMessenger(t), within(t)
		c.join("conv/1", "bob")
		bob := c.client(c.signIn("bob"))
		draft := client.Draft{Timeline: "conv/1", Sender: "bob"}
		must(bob.Append(ctx, draft))(t)
		_, err := bob.Append(ctx, draft, client.FanOutTo("inbox/bob"))
		wantError(t, "a list of inboxes", err, tidemark.ErrPermissionDenied)
		_, err = bob.Append(ctx, client.Draft{Timeline: "conv/1", Sender: "alice"})
		wantError(t, "another sender", err, tidemark.ErrPermissionDenied)
		_, err = bob.SetParticipants(ctx, "conv/1", joining("eve"))
		wantError(t, "an invitation", err, tidemark.ErrPermissionDenied)
		c.grant(tidemark.Grant{Subject: "bob", Verbs: tidemark.VerbAppend, Scope: "conv/", Deny: true})
		_, err = bob.Append(ctx, draft)
		wantError(t, "a denied append", err, tidemark.ErrPermissionDenied)
		must(bob.Read(ctx, "conv/1"))(t)
	})
}

func TestSilentMessagesStaySilent(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startMessenger(t), within(t)
		c.join("conv/1", "bob")
		c.join("conv/2", "bob")
		c.say("conv/1", "alice", "older", client.FanOut())
		c.say("conv/2", "alice", "newer", client.FanOut())
		must(c.admin.UpdateTimeline(ctx, "conv/1", map[string]string{"title": "Tides"}))(t)
		reaction := client.Draft{Timeline: "conv/1", Sender: "alice", Payload: []byte("+1")}.Silently()
		must(c.admin.Append(ctx, reaction, client.FanOut()))(t)
		_, err := c.admin.Revise(ctx, "conv/1", 2, saying("loud"), client.ReplaceContent())
		wantError(t, "an edit that ends the silence", err, tidemark.ErrInvalid)
		_, err = c.admin.Revise(ctx, "conv/1", 1, client.Content{Attributes: reaction.Attributes})
		wantError(t, "an edit that begins it", err, tidemark.ErrInvalid)
		for range 2 {
			var list []string
			for cursor, err := range c.admin.Conversations(ctx, "bob", client.WithPreviews()) {
				p := must(cursor, err)(t).Preview
				list = append(list, fmt.Sprint(cursor.Unread, " ", string(p.Newest.Payload), p.Attributes["title"]))
			}
			if want := []string{"1 newer", "1 olderTides"}; !slices.Equal(list, want) {
				t.Errorf("the list is %q, want %q", list, want)
			}
			must(c.admin.Redact(ctx, "conv/1", 2, client.RevisionID("recall")))(t)
		}
		if m := must(c.admin.Get(ctx, "conv/1", 2))(t); !m.Silent {
			t.Errorf("after its redaction the message is %+v", m)
		}
	})
}

func TestAConversationWithoutFanOutGrowsBeyondARecipientSet(t *testing.T) {
	depth.Only(t)
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startMessenger(t), within(t)
		thousand := func(n int) (change tidemark.ParticipantChange) {
			for i := range tidemark.MaxParticipantChanges {
				change.Add = append(change.Add, tidemark.Join{User: tidemark.Principal(fmt.Sprint("u", n, "-", i))})
			}
			return change
		}
		for n := range tidemark.MaxRecipients / tidemark.MaxParticipantChanges {
			change := thousand(n)
			change.ChannelAbove = new(uint64) // or it would become a channel by itself
			must(c.admin.SetParticipants(ctx, "conv/1", change))(t)
		}
		change := joining("bob")
		_, err := c.admin.SetParticipants(ctx, "conv/1", change)
		wantError(t, "one more with fan-out", err, tidemark.ErrInvalid)
		change.FanOut = new(false)
		must(c.admin.SetParticipants(ctx, "conv/1", change))(t)
		bob := c.client(c.signIn("bob"))
		if sent := must(bob.Append(ctx, client.Draft{Timeline: "conv/1", Sender: "bob"}))(t); sent.Inboxes != 0 {
			t.Errorf("the message has reached %d inboxes", sent.Inboxes)
		}
		listed := 0
		for p, err := range bob.Participants(ctx, "conv/1") {
			must(p, err)(t)
			listed++
		}
		if listed != tidemark.MaxRecipients+1 {
			t.Errorf("%d are listed", listed)
		}
		_, err = c.admin.DeleteTimeline(ctx, "conv/1")
		wantError(t, "a deletion that cannot tell everybody", err, tidemark.ErrInvalid)
	})
}
