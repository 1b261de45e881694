package authn

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/golang-jwt/jwt/v5"

	"tidemark"
	"tidemark/testbed/must"
)

func TestClaimsChooseThePrincipalAndWhoGetsIn(t *testing.T) {
	t.Parallel()
	type object = map[string]any
	plain := func(*TokenOptions) {}
	prefixed := func(o *TokenOptions) { o.PrincipalPrefix = "user:" }
	byClaim := func(name string) func(*TokenOptions) { return func(o *TokenOptions) { o.PrincipalClaim = name } }
	requiring := func(all ...string) func(*TokenOptions) { return func(o *TokenOptions) { o.Require = all } }
	byClient := func(o *TokenOptions) {
		o.AudienceClaim = "client_id"
		o.ExtraAudiences = []string{"console"}
	}
	for name, c := range map[string]struct {
		change func(*TokenOptions)
		claims jwt.MapClaims
		want   string // empty if the token is refused
	}{
		"a reserved name with a prefix": {prefixed, object{"sub": "_x"}, "user:_x"},
		"the prefix alone":              {prefixed, object{"sub": ""}, ""},
		"a device behind a prefix":      {prefixed, object{"sub": "a#b"}, ""},
		"a number":                      {plain, object{"sub": json.Number("9007199254740993")}, "9007199254740993"},
		"a list as the principal":       {plain, object{"sub": []string{"admin"}}, ""},
		"another claim":                 {byClaim("oid"), object{"oid": "o1"}, "o1"},
		"a missing claim":               {byClaim("oid"), nil, ""},
		"a nested claim":                {byClaim("a.io/c.id"), object{"a.io/c": object{"id": "n"}}, "n"},
		"another audience claim":        {byClient, object{"aud": nil, "client_id": "chat"}, "alice"},
		"an extra audience":             {byClient, object{"client_id": "console"}, "alice"},
		"aud in place of that claim":    {byClient, object{"client_id": "other"}, ""},
		"a required boolean":            {requiring("anon=false"), object{"anon": false}, "alice"},
		"the other boolean":             {requiring("anon=false"), object{"anon": true}, ""},
		"an item of a list":             {requiring("r.roles=x"), object{"r": object{"roles": []any{1, "x"}}}, "alice"},
		"one of the scopes":             {requiring("scope=chat"), object{"scope": "openid chat"}, "alice"},
		"a part of a scope":             {requiring("scope=chat"), object{"scope": "chatter"}, ""},
		"a word of another claim":       {requiring("name=chat"), object{"name": "a chat"}, ""},
		"a value that is not excluded":  {requiring("how!=anon"), object{"how": "password"}, "alice"},
		"an excluded value":             {requiring("how!=anon"), object{"how": []string{"x", "anon"}}, ""},
		"an exclusion without a claim":  {requiring("how!=anon"), nil, ""},
		"a claim that only must exist":  {requiring("org"), object{"org": object{}}, "alice"},
		"one of two conditions":         {requiring("org", "sub=bob"), object{"org": 1}, ""},
		"a logout token":                {plain, object{"events": object{logoutEvent: object{}}}, ""},
		"a token bound to a key":        {plain, object{"cnf": object{"jkt": "x"}}, ""},
		"200 groups":                    {plain, object{"groups": strings.Repeat("x", 200*39)}, "alice"},
	} {
		o := tokenOptions(file(t, pemOf(edKey)))
		c.change(&o)
		d := newDoor(must.Get(NewVerifier(o)))
		caller, err := d.show(sign(jwt.SigningMethodEdDSA, edKey, "", c.claims))
		if c.want == "" && err != tidemark.ErrUnauthenticated || c.want != "" && (err != nil || caller.Name != c.want) {
			t.Errorf("%s: got %v, want %q: %v", name, err, c.want, d.Refusals.Tallies())
		}
	}
}

func TestTheTypeOfATokenCounts(t *testing.T) {
	t.Parallel()
	d := newDoor(must.Get(NewVerifier(tokenOptions(file(t, pemOf(edKey))))))
	for kind, accepted := range map[string]bool{"at+jwt": true, "logout+jwt": false, "application/Logout+JWT": false} {
		token := jwt.NewWithClaims(jwt.SigningMethodEdDSA,
			jwt.MapClaims{"iss": "issuer", "aud": "chat", "sub": "alice", "exp": 1 << 33})
		token.Header["typ"] = kind
		if _, err := d.show(must.Get(token.SignedString(edKey))); (err == nil) != accepted {
			t.Errorf("%s: %v", kind, err)
		}
	}
}

func TestBadRulesForClaimsAreRefused(t *testing.T) {
	t.Parallel()
	keys := file(t, pemOf(edKey))
	for _, text := range []string{"", "=x", "a=", "a!=", "a!", "a==x"} {
		o := tokenOptions(keys)
		o.Require = []string{text}
		if _, err := NewVerifier(o); err == nil || !strings.Contains(err.Error(), "jwt-require") {
			t.Errorf("the condition %q: %v", text, err)
		}
	}
	for _, prefix := range []string{"_", "role:", "a/", "a#"} {
		o := tokenOptions(keys)
		o.PrincipalPrefix = prefix
		if _, err := NewVerifier(o); err == nil || !strings.Contains(err.Error(), "jwt-principal-prefix") {
			t.Errorf("the prefix %q: %v", prefix, err)
		}
	}
}
