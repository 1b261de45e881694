package rpc_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/bubble"
)

var moderating = tidemark.Grant{Verbs: tidemark.VerbModerate, Scope: "conv/"}

func errorOf(_ any, err error) error { return err }

// wantRefusal compares the kind of an error, and a part of its text.
func wantRefusal(t *testing.T, got, want error, text string) {
	t.Helper()
	if !errors.Is(got, want) || !strings.Contains(got.Error(), text) {
		t.Errorf("got %v, want %v with %q", got, want, text)
	}
}

// wantRecords compares those records of the audit trail that have a text.
func (c *secureCluster) wantRecords(text string, want ...string) {
	c.t.Helper()
	got := slices.DeleteFunc(c.trail(), func(act string) bool { return !strings.Contains(act, text) })
	if !slices.Equal(got, want) {
		c.t.Errorf("the trail has %q, want %q", got, want)
	}
}

func TestATakedownIsRecordedOnce(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startMessenger(t), within(t)
		mod := c.client(c.signIn("mod", moderating))
		c.join("conv/1", "ann", "bob")
		c.say("conv/1", "bob", "spam", client.FanOut())
		must(mod.Redact(ctx, "conv/1", 1, client.RevisionID("report-7")))(t)
		c.Leader().Crash()
		if !must(mod.Redact(ctx, "conv/1", 1, client.RevisionID("report-7")))(t).Duplicate {
			t.Error("the retry is no duplicate")
		}
		wantError(t, "another id", errorOf(mod.Redact(ctx, "conv/1", 1)), tidemark.ErrRedacted)
		wantError(t, "no message", errorOf(mod.Redact(ctx, "conv/1", 9)), tidemark.ErrMessageNotFound)
		wantError(t, "no timeline", errorOf(mod.Redact(ctx, "conv/2", 1)), tidemark.ErrTimelineNotFound)
		c.wantTexts("inbox/ann", "joined - -")
		if sender := must(c.admin.Read(ctx, "conv/1"))(t).Messages[1].Sender; sender != "mod" {
			t.Errorf("the revision entry is by %q", sender)
		}
		c.wantRecords("key moderate", "mod key moderate SeqId 1 of conv/1: done")
	})
}

func TestATakedownReachesTheArchive(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startOperatedArchive(t, 1), within(t)
		must(c.client(c.signIn("mod", moderating)).Redact(ctx, "conv/00", 1))(t)
		if r := must(c.admin.Read(ctx, "conv/00"))(t).Messages[0].Revision; r == nil || !r.Redacted {
			t.Errorf("the revision is %+v", r)
		}
		c.wantRecords("key moderate", "mod key moderate SeqId 1 of conv/00: done")
	})
}

func TestModerateAllowsNothingElse(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startSecure(t), within(t)
		mod := c.client(c.signIn("mod", moderating, tidemark.Grant{Verbs: tidemark.VerbRevise, Scope: "conv/held", Deny: true}))
		for _, id := range []tidemark.TimelineID{"conv/1", "conv/held", "other/1"} {
			c.say(id, "bob", "text")
			defer c.wantTexts(id, "text")
		}
		denied := tidemark.ErrPermissionDenied
		wantRefusal(t, errorOf(mod.Revise(ctx, "conv/1", 1, saying("x"), client.RevisedBy("mod"))), denied, "needs revise")
		wantRefusal(t, errorOf(mod.Redact(ctx, "conv/1", 1, client.RevisedBy("bob"))), denied, "needs append-as")
		wantRefusal(t, errorOf(mod.Redact(ctx, "other/1", 1)), denied, "needs moderate")
		wantRefusal(t, errorOf(mod.Redact(ctx, "conv/held", 1)), denied, "needs moderate")

		everywhere := c.client(c.signIn("all", tidemark.Grant{Verbs: tidemark.VerbModerate}))
		wantError(t, "the trail", errorOf(everywhere.Redact(ctx, tidemark.AuditTrail, 1)), tidemark.ErrInvalid)
		forParticipants := tidemark.Grant{Subject: "ann", Verbs: tidemark.VerbModerate, Participants: true}
		wantRefusal(t, errorOf(c.admin.Access().Grant(ctx, forParticipants)), tidemark.ErrInvalid, "moderate")
	})
}

func TestAnAdminModeratesOnlyByAGrant(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startSecure(t), within(t)
		root := c.client(c.signIn("root", tidemark.Grant{Verbs: tidemark.VerbAdmin}))
		if verbs := must(root.Access().WhoAmI(ctx))(t).GetVerbs(); !slices.Equal(verbs, tidemark.AllVerbs.Names()) {
			t.Errorf("an admin has %q", verbs)
		}
		c.append("conv/1", "bob")
		c.append("conv/1", "bob")
		must(root.Redact(ctx, "conv/1", 1))(t)
		c.grant(tidemark.Grant{Subject: "root", Verbs: tidemark.VerbModerate})
		must(root.Redact(ctx, "conv/1", 2, client.RevisedBy("bob")))(t)
		c.wantRecords("key moderate", "root key moderate SeqId 2 of conv/1: done")
	})
}

// A grant for participants applies to a backend too, which must still learn what grant it lacks.
func TestARefusalNamesTheMissingVerb(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startMessenger(t), within(t)
		c.join("conv/1", "ann", "bob")
		c.say("conv/1", "bob", "text")
		c.say("conv/1", "shop", "order")
		shop, ann := c.client(c.signIn("shop")), c.asUser("ann")
		own, asShop := client.Draft{Timeline: "conv/1", Sender: "shop"}, client.RevisedBy("shop")
		names := func(text string, err error) {
			t.Helper()
			wantRefusal(t, err, tidemark.ErrPermissionDenied, text)
		}
		names("needs read", errorOf(shop.Read(ctx, "conv/1")))
		for _, err := range shop.Follow(ctx, "conv/1") {
			names("tail", err)
			break
		}
		names("needs ack", errorOf(shop.Ack(ctx, "shop", client.AckItem{Timeline: "conv/1", Read: 1})))
		names("needs ack", errorOf(shop.UpdateDialogs(ctx, "shop", tidemark.DialogUpdate{Timeline: "conv/1", Read: 1})))
		names("needs append", errorOf(shop.Append(ctx, own)))
		names("needs append", errorOf(shop.Append(ctx, own, client.FanOutTo("inbox/ann"))))
		names("needs append,append-as", errorOf(ann.Append(ctx, own)))
		names("needs revise", errorOf(shop.Revise(ctx, "conv/1", 2, saying("paid"), asShop)))
		names("needs moderate", errorOf(shop.Redact(ctx, "conv/1", 1, asShop)))
		names("needs moderate", errorOf(ann.Redact(ctx, "conv/1", 1, client.RevisedBy("ann"))))
		names("append-as", errorOf(ann.Revise(ctx, "conv/1", 1, saying("x"), client.RevisedBy("ann"))))

		c.grant(tidemark.Grant{Subject: "shop", Verbs: tidemark.VerbAppend | tidemark.VerbRevise})
		c.say("other/1", "bob", "text")
		names("ack to advance", errorOf(shop.Append(ctx, own, client.AdvanceSenderCursor())))
		names("needs moderate", errorOf(shop.Redact(ctx, "conv/1", 1, asShop)))
		names("needs moderate", errorOf(shop.Redact(ctx, "other/1", 1, asShop)))
		names("needs append-as", errorOf(shop.Revise(ctx, "conv/1", 1, saying("x"), asShop)))
		must(shop.Revise(ctx, "conv/1", 2, saying("paid"), asShop))(t)
	})
}
