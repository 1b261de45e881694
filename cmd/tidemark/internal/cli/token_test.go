package cli

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/cli/runcmd"
	"tidemark/cmd/tidemark/internal/exit"
)

var tokenRanges = map[string]ends{"valid-for": {"999ms", "1s", "8760h", "8760h1ns"}}

func TestTokenHasTheClaimsThatDevAccepts(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	key, err := runcmd.SigningKey(dir)
	if err != nil {
		t.Fatal(err)
	}
	r := tokenRanges["valid-for"]
	for life, args := range map[string][]string{
		r.least: {"ann", "--data-dir", dir},
		r.most:  {"user:ann", "--signing-key", kit.SigningKeyFile(dir)},
	} {
		length, _ := time.ParseDuration(life)
		earliest := time.Now().Add(length).Truncate(time.Second)
		got := runLine(t.Context(), "token --device phone -o json --valid-for "+life, args...)
		var out struct {
			Token     string    `json:"token"`
			Principal string    `json:"principal"`
			Expires   time.Time `json:"expires"`
		}
		if err := json.Unmarshal([]byte(got.out), &out); err != nil {
			t.Fatalf("%v: %+v", err, got)
		}
		claims := jwt.MapClaims{}
		_, err := jwt.ParseWithClaims(out.Token, claims, func(*jwt.Token) (any, error) { return key.Public(), nil },
			jwt.WithIssuer("chat"), jwt.WithAudience("tidemark"), jwt.WithSubject("ann"), jwt.WithLeeway(time.Hour))
		if err != nil || claims["sid"] != "phone" || out.Principal != "user:ann" {
			t.Errorf("%v: %v for %s: %v", args, claims, out.Principal, err)
		}
		if claims["exp"] != float64(out.Expires.Unix()) || out.Expires.Before(earliest) || time.Until(out.Expires) > length {
			t.Errorf("a token for %s expires at %v, and says %v", life, out.Expires, claims["exp"])
		}
	}
	refuses(t, t.Context(), "token ann", "valid-for", r.below, "--data-dir", dir)
	refuses(t, t.Context(), "token ann", "valid-for", r.above, "--data-dir", dir)
}

func TestMistakesWithUsersNameTheirCause(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"token ann":                             "tidemark dev --secure --users ann",
		"token user:":                           "must not be empty",
		"token ann#phone":                       `must not contain "#"`,
		"token ann --signing-key token_test.go": "has no private Ed25519 key",
		"dev --users ann":                       "--users needs --secure",
		"dev --secure --users ann,a/b":          `--users has "a/b"`,
		"dev --secure --users a --jwt-issuer b": "do not go with --users",
	} {
		got := runLine(t.Context(), line, "--data-dir", t.TempDir())
		if got.status == exit.OK || got.out != "" || !strings.Contains(got.err, want) {
			t.Errorf("%s: %+v; want %q", line, got, want)
		}
	}
}
