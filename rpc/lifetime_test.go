package rpc_test

import (
	"slices"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/bubble"
)

func TestWhoSetsALifetime(t *testing.T) { bubble.Run(t, testWhoSetsALifetime) }
func testWhoSetsALifetime(t *testing.T) {
	c, ctx := startSecure(t), within(t)
	const both = tidemark.VerbRecipients | tidemark.VerbTrim
	titles := c.client(c.signIn("titles", tidemark.Grant{Verbs: tidemark.VerbRecipients, Scope: "conv/"}))
	backend := c.client(c.signIn("backend", tidemark.Grant{Verbs: both, Scope: "conv/"}))
	must(backend.SetLifetime(ctx, "conv/1", time.Hour))(t)
	for _, lifetime := range []time.Duration{0, time.Second} {
		_, err := titles.SetLifetime(ctx, "conv/1", lifetime)
		wantError(t, "a lifetime without trim", err, tidemark.ErrPermissionDenied)
	}
	for _, value := range []string{"", "0", "01", "-1", "1h", "1.5", "3153600001"} {
		_, err := backend.UpdateTimeline(ctx, "conv/1", map[string]string{tidemark.LifetimeAttribute: value})
		wantError(t, value, err, tidemark.ErrInvalid)
	}
	for _, id := range []tidemark.TimelineID{"inbox/bob", "settings/bob", tidemark.AuditTrail} {
		_, err := c.admin.SetLifetime(ctx, id, time.Second)
		wantError(t, string(id), err, tidemark.ErrInvalid)
	}
	_, err := backend.SetLifetime(ctx, "conv/1", 1500*time.Millisecond)
	wantError(t, "a part of a second", err, tidemark.ErrInvalid)
	if got := must(titles.UpdateTimeline(ctx, "conv/1", map[string]string{"title": "x"}))(t).Lifetime(); got != time.Hour {
		t.Errorf("the lifetime has become %v", got)
	}
	must(backend.SetLifetime(ctx, "conv/1", 0))(t)
	for _, value := range []string{"1h0m0s", "none"} {
		if act := "backend key lifetime conv/1 has " + value + ": done"; !slices.Contains(c.trail(), act) {
			t.Errorf("the trail lacks %q: %q", act, c.trail())
		}
	}
}

func TestANewLeaderEndsALifetime(t *testing.T) { bubble.Run(t, testANewLeaderEndsALifetime) }
func testANewLeaderEndsALifetime(t *testing.T) {
	c, ctx := startSecure(t), within(t)
	const lifetime = 8 * time.Second
	must(c.admin.SetParticipants(ctx, "conv/1", tidemark.ParticipantChange{Add: []tidemark.Join{{User: "bob"}}}))(t)
	must(c.admin.SetLifetime(ctx, "conv/1", lifetime))(t)
	draft := must(client.Draft{Timeline: "conv/1", Sender: "ann", Payload: []byte("secret")}.Tagged("@bob"))(t)
	end := must(c.admin.Append(ctx, draft, client.FanOut()))(t).ServerTime.Add(lifetime)
	c.Leader().Crash()
	c.Leader()
	wantShown := func(want bool) {
		t.Helper()
		counts := must(c.admin.CountTags(ctx, "conv/1", client.TagQuery{Tags: []string{"@bob"}}))(t)
		shown := map[string]bool{"count": counts.Counts[0].Count > 0}
		for _, id := range []tidemark.TimelineID{"conv/1", "inbox/bob"} {
			shown[string(id)] = slices.ContainsFunc(must(c.admin.Read(ctx, id))(t).Messages,
				func(m client.Message) bool { return string(m.Payload) == "secret" })
		}
		for dialog, err := range c.admin.Dialogs(ctx, "bob", client.DialogPreviews()) {
			shown["preview"] = must(dialog, err)(t).Preview.Newest != nil
			shown["unread"] = dialog.Unread > 0
			shown["mentions"] = dialog.Mentions.Unread > 0
		}
		for _, where := range []string{"count", "conv/1", "inbox/bob", "preview", "unread", "mentions"} {
			if shown[where] != want {
				t.Errorf("%v after the end, %s has the message: %v", time.Since(end), where, !want)
			}
		}
	}
	<-time.After(time.Until(end) - time.Second)
	wantShown(true)
	<-time.After(time.Until(end) + 1500*time.Millisecond)
	wantShown(false)
}
