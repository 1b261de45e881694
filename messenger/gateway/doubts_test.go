package gateway

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"tidemark"
	"tidemark/client"
)

func recordOf(action, detail, outcome string) *client.Message {
	return &client.Message{Draft: client.Draft{
		Type: action, Payload: []byte(detail + ": " + outcome), Attributes: map[string]string{"outcome": outcome},
	}}
}

// doubtsAfter returns what an act has a session ask again. Its user is "al to b", and its key "phone, old".
func doubtsAfter(act *client.Message) string {
	s := &session{user: "al to b", credentials: credentials{key: "phone, old"}}
	for _, id := range []tidemark.TimelineID{"conv/1", "conv/2", "inbox/al to b", "x to y"} {
		s.subscriptions = append(s.subscriptions, &subscription{timeline: id})
	}
	if c, changes := changeOf(act); changes && (c.users == nil || slices.Contains(c.users, s.user)) {
		s.doubt(&c, false)
	}
	return fmt.Sprintf("%t %q", s.doubts.credentials, slices.Sorted(maps.Keys(s.doubts.timelines)))
}

func TestActsCauseOnlyTheChecksThatTheyNeed(t *testing.T) {
	t.Parallel()
	const none, credentials, all = `false []`, `true []`, `["conv/1" "conv/2" "inbox/al to b" "x to y"]`
	grant := func(action tidemark.AccessAction, subject tidemark.Subject, scope string) tidemark.AccessChange {
		return tidemark.AccessChange{
			Action: action, Grant: tidemark.Grant{Subject: subject, Verbs: tidemark.AllVerbs, Scope: scope},
		}
	}
	denial := func(action tidemark.AccessAction) tidemark.AccessChange {
		c := grant(action, "al to b", "conv/2")
		c.Grant.Deny = true
		c.Grant.Exact = true
		return c
	}
	for c, want := range map[tidemark.AccessChange]string{
		denial(tidemark.GrantVerbs):  `false ["conv/2"]`,
		denial(tidemark.RevokeVerbs): none,

		grant(tidemark.GrantVerbs, "role:everyone", ""):             none,
		grant(tidemark.RevokeVerbs, "bob", ""):                      none,
		grant(tidemark.RevokeVerbs, "al to b", ""):                  "false " + all,
		grant(tidemark.RevokeVerbs, "al to b", "x to y"):            `false ["x to y"]`,
		grant(tidemark.RevokeVerbs, "role:a to b", "conv/"):         `false ["conv/1" "conv/2"]`,
		grant(tidemark.RevokeVerbs, "role:everyone", "inbox/{sub}"): `false ["inbox/al to b"]`,

		{Action: tidemark.AssignRole, Name: "a of b", Principal: "al to b"}: "false " + all,
		{Action: tidemark.UnassignRole, Name: "r", Principal: "al to b"}:    "false " + all,
		{Action: tidemark.UnassignRole, Name: "r", Principal: "bob"}:        none,
		{Action: tidemark.RevokePrincipal, Principal: "al to b"}:            credentials,
		{Action: tidemark.RevokePrincipal, Principal: "bob"}:                none,
		{Action: tidemark.CreateKey, Name: "new", Principal: "al to b"}:     none,
		{Action: tidemark.RotateKey, Name: "phone, old"}:                    credentials,
		{Action: tidemark.RevokeKey, Name: "phone, old"}:                    credentials,
		{Action: tidemark.RevokeKey, Name: "phone"}:                         none,
	} {
		if got := doubtsAfter(recordOf(c.Action.String(), c.String(), "done")); got != want {
			t.Errorf("%v %s: got %s, want %s", c.Action, c.String(), got, want)
		}
		if got := doubtsAfter(recordOf(c.Action.String(), c.String(), "refused")); got != none {
			t.Errorf("refused %v %s: got %s", c.Action, c.String(), got)
		}
	}
	for action, want := range map[string]string{
		"trim": none, "backup": none, "refused.denied": none, withdrawnKeyAct: credentials,
		restoreAct: "true " + all, "grant": "true " + all, "key.revoke": "true " + all,
		tidemark.AssignRole.String(): "true " + all, tidemark.RevokePrincipal.String(): "true " + all,
	} {
		if got := doubtsAfter(recordOf(action, "a text in another form", "done")); got != want {
			t.Errorf("%s: got %s, want %s", action, got, want)
		}
	}
}

// A change that names nobody, such as one of a role's grants, may concern every session.
func TestAChangeFindsTheSessionsOfItsUsersOrOfAll(t *testing.T) {
	t.Parallel()
	ann, bob := &session{user: "ann"}, &session{user: "bob"}
	g := &Gateway{users: map[string][]*session{"ann": {ann}, "bob": {bob}}}
	if got := g.sessionsOfAll([]string{"ann"}); !slices.Equal(got, []*session{ann}) {
		t.Errorf("a change of ann finds %d sessions, want only hers", len(got))
	}
	if got := g.sessionsOfAll(nil); len(got) != 2 {
		t.Errorf("a change that names nobody finds %d sessions, want both", len(got))
	}
}

// The test takes all turns, so the messages are queued before the check begins.
func TestADeviceCannotUnsubscribeFromACheck(t *testing.T) {
	t.Parallel()
	w := secureWorld(t, 1)
	s := w.gateway(nil)
	alice, bob := s.follower(w.key("a", "alice", 0), 2), s.follower(w.key("b", "bob", 0), 2)
	for range maxChecks {
		s.checks <- struct{}{}
	}
	w.grant(tidemark.Grant{Subject: "alice", Verbs: tidemark.VerbTail, Scope: "conv/0", Deny: true})
	w.append("conv/0", 1, 1)
	bob.receive(0, 1)
	alice.send(`"unsubscribe": "conv/0"`)
	eventually(t, "she has unsubscribed", func() bool { return s.sessionsOf("alice")[0].subscriptionTo("conv/0") == nil })
	w.append("conv/1", 1, 1)
	for range maxChecks {
		<-s.checks
	}
	f := alice.next()
	for f.GetMessages() == nil {
		f = alice.next()
	}
	if got := f.GetMessages().GetMessages()[0].GetTimeline(); got != "conv/1" {
		t.Errorf("got a message of %s", got)
	}
}
