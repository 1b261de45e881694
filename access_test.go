package tidemark_test

import (
	"errors"
	"strings"
	"testing"

	"tidemark"
)

func TestPrincipalNames(t *testing.T) {
	for _, name := range []tidemark.Principal{"alice", "auth0|17", "spiffe://example.org/chat", "a@b.c", "Grüße"} {
		if err := name.Validate("principal"); err != nil {
			t.Error(err)
		}
	}
	for _, name := range []tidemark.Principal{
		"", "admin#x", "#", "a\x00b", "a\nb", "\xff", "_node/n1", "role:ops",
		tidemark.Principal(strings.Repeat("x", 256)),
	} {
		if err := name.Validate("principal"); !errors.Is(err, tidemark.ErrInvalid) {
			t.Errorf("%q: %v", name, err)
		}
	}
}

func TestOwns(t *testing.T) {
	for name, want := range map[string]bool{
		"alice": true, "alice#phone": true, "alice#": true, "alice#a#b": true,
		"": false, "alice2": false, "#alice": false, "bob#alice": false, "Alice": false,
	} {
		if got := tidemark.Principal("alice").Owns(name); got != want {
			t.Errorf("alice owns %q: %v", name, got)
		}
	}
	if tidemark.Principal("").Owns("") {
		t.Error("nobody owns the empty sender")
	}
}

func TestBadGrants(t *testing.T) {
	for field, grants := range map[string][]tidemark.Grant{
		"subject": {{Subject: "admin#x", Verbs: tidemark.VerbRead}, {Subject: "role:", Verbs: tidemark.VerbRead}},
		"verbs": {
			{Subject: "a"}, {Subject: "a", Verbs: tidemark.VerbModerate << 1},
			{Subject: "role:everyone", Verbs: tidemark.VerbSignOut, Scope: "user:"},
			{Subject: "a", Verbs: tidemark.VerbEraseUser, Scope: "user:", Participants: true},
			{Subject: "role:everyone", Verbs: tidemark.VerbAdmin},
		},
		"scope": {
			{Subject: "a", Verbs: tidemark.VerbAdmin, Scope: "conv/"},
			{Subject: "a", Verbs: tidemark.VerbRead, Exact: true},
			{Subject: "a", Verbs: tidemark.VerbRead, Scope: "inbox/{sub}x"},
			{Subject: "a", Verbs: tidemark.VerbRead, Scope: "{user}"},
			{Subject: "a", Verbs: tidemark.VerbRead, Scope: "conv/*"},
			{Subject: "a", Verbs: tidemark.VerbRead, Scope: "a\x00"},
			{Subject: "a", Verbs: tidemark.VerbSignOut},
			{Subject: "a", Verbs: tidemark.VerbSignOut, Scope: "user"},
			{Subject: "a", Verbs: tidemark.VerbSignOut, Scope: "{sub}"},
			{Subject: "a", Verbs: tidemark.VerbEraseUser, Scope: "user:*"},
			{Subject: "a", Verbs: tidemark.VerbEraseUser, Scope: "_node/"},
		},
	} {
		for _, g := range grants {
			if invalid, ok := errors.AsType[*tidemark.InvalidError](g.Validate()); !ok || invalid.Field != field {
				t.Errorf("%+v: got %v, want an error about %s", g, g.Validate(), field)
			}
		}
	}
}

// The values of verbs are stored, and their names are in the API.
func TestVerbs(t *testing.T) {
	const want = "read,tail,append,append-as,ack,ack-any,revise,trim,delete," +
		"recipients,policy,import,changes,backup,audit,member,admin,inspect"
	parsed, err := tidemark.ParseVerbs("verbs", strings.Split(want, ","))
	if err != nil || parsed != tidemark.AllVerbs || parsed.String() != want || parsed != 1<<18-1 {
		t.Errorf("got %v (%#x), %v", parsed, uint32(parsed), err)
	}
	if got := (tidemark.VerbChanges | tidemark.ClusterVerbs).String(); got != "changes,backup,audit,member,admin" {
		t.Errorf("got %s", got)
	}
}

func TestAPIKeys(t *testing.T) {
	one, other := tidemark.NewAPIKey(), tidemark.NewAPIKey()
	if one == other || !tidemark.IsAPIKey(one) || tidemark.IsAPIKey(one[1:]) || len(one) != 4+43 {
		t.Errorf("got %q and %q", one, other)
	}
}

func TestVerbsOnUsersTakeAGrantOfTheirOwn(t *testing.T) {
	mixed := tidemark.Grant{Subject: "a", Verbs: tidemark.VerbRead | tidemark.VerbEraseUser, Scope: "conv/"}
	if err := (&tidemark.AccessChange{Action: tidemark.GrantVerbs, Grant: mixed}).Validate(); err == nil {
		t.Error("they were granted together with read")
	}
}
