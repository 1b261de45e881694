package rpc_test

import (
	"context"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/bubble"
)

// Each attempt is interrupted one step later than the one before it.
func TestEraseUserResumes(t *testing.T) {
	bubble.Run(t, func(t *testing.T) { testEraseUserResumes(t, startMessenger(t)) })
}

func testEraseUserResumes(t *testing.T, c *secureCluster) {
	ctx := within(t)
	c.join("conv/1", "bob", "bobby")
	c.join("conv/2", "bob")
	must(c.admin.SetRecipients(ctx, "plain", tidemark.RecipientChange{Add: []tidemark.TimelineID{"inbox/bob"}}))(t)
	c.say("conv/1", "bob#phone", "first", client.FanOut(), client.AdvanceSenderCursor())
	c.say("conv/1", "bobby", "kept", client.FanOut())
	must(c.admin.Revise(ctx, "conv/1", 1, saying("edited")))(t)
	c.say("plain", "bob#laptop", "second", client.AdvanceSenderCursor())
	c.say("inbox/bob/phone", "", "push")
	c.say("settings/bob/own", "bob", "made", client.FanOutTo("settings/bob/listed"))
	c.say("settings/bob/plan", "backend", "stays")
	c.join("settings/bob/family", "bob", "carol")
	c.say("settings/bobby/own", "bobby", "stays")

	_, err := c.client(c.signIn("backend", tidemark.Grant{Verbs: tidemark.AllVerbs &^ tidemark.VerbAdmin})).
		EraseUser(ctx, "bob", nil)
	wantError(t, "without admin", err, tidemark.ErrPermissionDenied)
	if n := must(c.admin.Conversation(ctx, "conv/1"))(t).Count; n != 2 {
		t.Errorf("after the refusal %d participants are left", n)
	}

	attempts := 0
	for err != nil {
		if attempts++; attempts > 20 {
			t.Fatal(err)
		}
		attempt, interrupt := context.WithCancel(ctx)
		steps := 0
		_, err = c.admin.EraseUser(attempt, "bob", func(client.UserErased) {
			if steps++; steps == attempts {
				interrupt()
			}
		})
		interrupt()
	}
	if attempts < 2 {
		t.Error("it was never interrupted")
	}
	c.wantTexts("conv/1", "- kept - -")
	c.wantTexts("inbox/bobby", "joined - kept - -")
	c.wantTexts("plain", "- -")
	c.wantTexts("settings/bob/plan", "stays")
	c.wantTexts("settings/bobby/own", "stays")
	if family, err := c.admin.Conversation(ctx, "settings/bob/family"); err != nil || family.Count != 1 {
		t.Errorf("carol has lost her conversation: %+v, %v", family, err)
	}
	for _, inbox := range []tidemark.TimelineID{
		"inbox/bob", "inbox/bob/phone", "settings/bob/own", "settings/bob/listed",
	} {
		_, err := c.admin.Timeline(ctx, inbox)
		wantError(t, string(inbox), err, tidemark.ErrTimelineNotFound)
	}
	for _, reader := range []tidemark.ReaderID{"bob", "bob#phone", "bob#laptop"} {
		for cursor, err := range c.admin.ReaderCursors(ctx, reader) {
			t.Errorf("a cursor is left: %+v, %v", cursor, err)
		}
	}
	for p, err := range c.admin.Participations(ctx, "bob") {
		t.Errorf("a participation is left: %+v, %v", p, err)
	}
	for inbox, err := range c.admin.Recipients(ctx, "plain") {
		t.Errorf("a recipient is left: %v, %v", inbox, err)
	}
}
