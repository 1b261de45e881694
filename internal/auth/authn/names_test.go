package authn

import (
	"strings"
	"testing"

	"github.com/golang-jwt/jwt/v5"

	"tidemark"
	"tidemark/testbed/must"
)

func TestNoUserChoosesTheNameOfAnOperator(t *testing.T) {
	t.Parallel()
	grant := func(g tidemark.Grant) tidemark.AccessRecord { return tidemark.AccessRecord{Grant: &g} }
	key := func(holder tidemark.Principal, hash byte) tidemark.AccessRecord {
		current := tidemark.KeyVersion{Hash: tidemark.KeyHash{hash}}
		return tidemark.AccessRecord{Key: &tidemark.Key{Name: "of-" + string(holder), Principal: holder, Current: current}}
	}
	records := []tidemark.AccessRecord{
		key("accounts", 1), key("user:ann", 2),
		grant(tidemark.Grant{Subject: "ada", Verbs: tidemark.VerbAdmin}),
		grant(tidemark.Grant{Subject: "user:ada", Verbs: tidemark.VerbAdmin}),
		grant(tidemark.Grant{Subject: "role:backend", Verbs: tidemark.VerbRecipients, Scope: "conv/"}),
		{Assignment: &tidemark.Assignment{Principal: "app", Role: "backend"}},
		grant(tidemark.Grant{Subject: tidemark.Everyone.Subject(), Verbs: tidemark.VerbInspect, Scope: "public/"}),
		grant(tidemark.Grant{Subject: "alice", Verbs: tidemark.VerbRead, Scope: "conv/"}),
		grant(tidemark.Grant{Subject: "alice", Verbs: tidemark.VerbAppendAs, Deny: true}),
	}
	for option, names := range map[string]map[string]bool{
		NoPrefix: {"admin": false, "accounts": false, "ada": false, "app": false, "account": true, "alice": true},
		"a":      {"dmin": false, "ccounts": false, "da": false, "pp": false, "lice": true},
		"user:":  {"admin": true, "accounts": true, "ann": true, "ada": true},
	} {
		o := tokenOptions(file(t, pemOf(edKey)))
		o.PrincipalPrefix = option
		d := newDoor(must.Get(NewVerifier(o)), records...)
		for name, accepted := range names {
			caller, err := d.show(sign(jwt.SigningMethodEdDSA, edKey, "", jwt.MapClaims{"sub": name}))
			if (err == nil) != accepted || accepted && caller.Name != strings.TrimPrefix(option, "none")+name {
				t.Errorf("%s with the prefix %s: got %+v, %v", name, option, caller, err)
			}
		}
	}
}

func TestATokenEndsWhenAServiceGetsItsName(t *testing.T) {
	t.Parallel()
	d := newDoor(must.Get(NewVerifier(tokenOptions(file(t, pemOf(edKey))))))
	token, key := sign(jwt.SigningMethodEdDSA, edKey, "", nil), keyRecord(tidemark.NewAPIKey(), 0)
	caller := must.Get(d.show(token))
	d.rules = d.rules.With(key)
	if _, err := caller.Permissions(); err != tidemark.ErrCredentialsEnded {
		t.Errorf("a caller that was in: %v", err)
	}
	if _, err := d.show(token); err == nil || !strings.Contains(d.Refusals.Tallies()[BadName].Cause.Error(), "prefix") {
		t.Errorf("got %v and %v", err, d.Refusals.Tallies())
	}
	d.rules = d.rules.Without(key)
	must.Get(d.show(token))
}
