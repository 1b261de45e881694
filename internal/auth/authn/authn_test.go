package authn

import (
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/MicahParks/jwkset"
	"github.com/golang-jwt/jwt/v5"

	"tidemark"
	"tidemark/internal/auth/access"
	"tidemark/internal/auth/pki"
	"tidemark/testbed/depth"
	"tidemark/testbed/must"
)

var (
	// The seed is fixed, so all processes of a fuzz test have the same key.
	edKey  = ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	ecKey  = must.Get(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	rsaKey = must.Get(rsa.GenerateKey(rand.Reader, 2048))
	secret = []byte(strings.Repeat("s", minSecretBytes))
)

func jwks(keys map[string]crypto.Signer) []byte {
	var set jwkset.JWKSMarshal
	for id, key := range keys {
		options := jwkset.JWKOptions{Metadata: jwkset.JWKMetadataOptions{KID: id}}
		set.Keys = append(set.Keys, must.Get(jwkset.NewJWKFromKey(key.Public(), options)).MarshalPublic())
	}
	return must.Get(json.Marshal(set))
}

func pemOf(key crypto.Signer) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: must.Get(x509.MarshalPKIXPublicKey(key.Public()))})
}

func file(tb testing.TB, content []byte) string {
	name := filepath.Join(tb.TempDir(), "file")
	if err := os.WriteFile(name, content, 0o600); err != nil {
		tb.Fatal(err)
	}
	return name
}

func tokenOptions(keys string) TokenOptions {
	return TokenOptions{
		Issuer: "issuer", Audience: "chat", Algorithms: Algorithms[:3], Leeway: 30 * time.Second, Keys: keys,
		Logger: slog.New(slog.DiscardHandler),
	}
}

// sign returns a token of alice after the changes of its claims; nil removes one.
func sign(method jwt.SigningMethod, key any, id string, changes jwt.MapClaims) string {
	claims := jwt.MapClaims{"iss": "issuer", "aud": "chat", "sub": "alice", "iat": in(0), "exp": in(time.Hour)}
	maps.Copy(claims, changes)
	maps.DeleteFunc(claims, func(_ string, value any) bool { return value == nil })
	token := jwt.NewWithClaims(method, claims)
	if id != "" {
		token.Header["kid"] = id
	}
	return must.Get(token.SignedString(key))
}

func in(d time.Duration) int64 { return time.Now().Add(d).Unix() }
func now() tidemark.Time       { return tidemark.Time(time.Now().UnixNano()) }

// door is an authenticator with one connection.
type door struct {
	*Authenticator
	rules      *access.Rules
	connection Connection
}

func newDoor(tokens *Verifier, records ...tidemark.AccessRecord) *door {
	d := &door{rules: access.NewRules(records...)}
	d.Authenticator = New(Options{Rules: func() *access.Rules { return d.rules }, Tokens: tokens, FirstAdmin: "admin"})
	return d
}

func (d *door) show(token string) (*Caller, error) {
	return d.Authenticate(&d.connection, Proof{Authorization: "Bearer " + token})
}

func TestGoodTokens(t *testing.T) {
	o := tokenOptions(file(t, jwks(map[string]crypto.Signer{"ed": edKey, "ec": ecKey, "rsa": rsaKey})))
	o.Algorithms, o.SecretFile = Algorithms, file(t, append(secret, '\n'))
	d, byPEM := newDoor(must.Get(NewVerifier(o))), newDoor(must.Get(NewVerifier(tokenOptions(file(t, pemOf(ecKey))))))
	for name, c := range map[string]struct {
		door  *door
		token string
	}{
		"EdDSA":            {d, sign(jwt.SigningMethodEdDSA, edKey, "ed", nil)},
		"ES256":            {d, sign(jwt.SigningMethodES256, ecKey, "ec", nil)},
		"RS256":            {d, sign(jwt.SigningMethodRS256, rsaKey, "rsa", nil)},
		"HS256":            {d, sign(jwt.SigningMethodHS256, secret, "", nil)},
		"without a key id": {d, sign(jwt.SigningMethodES256, ecKey, "", nil)},
		"within leeway": {d, sign(jwt.SigningMethodEdDSA, edKey, "ed",
			jwt.MapClaims{"exp": in(-5 * time.Second), "nbf": in(5 * time.Second)})},
		"far expiry": {d,
			sign(jwt.SigningMethodEdDSA, edKey, "ed", jwt.MapClaims{"exp": 1 << 40, "aud": []string{"x", "chat"}})},
		"PEM": {byPEM, sign(jwt.SigningMethodES256, ecKey, "any", nil)},
	} {
		if caller, err := c.door.show(c.token); err != nil || caller.Name != "alice" || caller.Method != Token {
			t.Errorf("%s: %v: %v", name, err, c.door.Refusals.Tallies())
		}
	}
}

// Whatever is wrong, the caller is told the same, and the log gets no part of the token.
func TestBadTokens(t *testing.T) {
	o := tokenOptions(file(t, jwks(map[string]crypto.Signer{"ed": edKey, "rsa": rsaKey})))
	withSecret := o
	withSecret.Algorithms = []string{"EdDSA", "ES256", "RS256", "HS256"}
	withSecret.SecretFile = file(t, secret)
	ed := func(changes jwt.MapClaims) string { return sign(jwt.SigningMethodEdDSA, edKey, "ed", changes) }
	good, forged := strings.Split(ed(nil), "."), strings.Split(ed(jwt.MapClaims{"sub": "admin"}), ".")
	critical := jwt.NewWithClaims(jwt.SigningMethodEdDSA,
		jwt.MapClaims{"iss": "issuer", "aud": "chat", "sub": "a", "exp": in(time.Hour)})
	critical.Header["crit"] = []string{"x"}
	for _, d := range []*door{newDoor(must.Get(NewVerifier(o))), newDoor(must.Get(NewVerifier(withSecret))), newDoor(nil)} {
		for name, token := range map[string]string{
			"alg none":            sign(jwt.SigningMethodNone, jwt.UnsafeAllowNoneSignatureType, "ed", nil),
			"RSA key as a secret": sign(jwt.SigningMethodHS256, pemOf(rsaKey), "rsa", nil),
			"Ed25519 key as a secret": sign(jwt.SigningMethodHS256, []byte(edKey.Public().(ed25519.PublicKey)), "ed",
				nil),
			"algorithm is not allowed": sign(jwt.SigningMethodPS256, rsaKey, "rsa", nil),
			"key of another algorithm": sign(jwt.SigningMethodES256, ecKey, "rsa", nil),
			"unknown key":              sign(jwt.SigningMethodEdDSA, edKey, "other", nil),
			"other claims":             good[0] + "." + forged[1] + "." + good[2],
			"no signature":             good[0] + "." + good[1] + ".",
			"critical extension":       must.Get(critical.SignedString(edKey)),
			"expired":                  ed(jwt.MapClaims{"exp": in(-time.Minute)}),
			"never expires":            ed(jwt.MapClaims{"exp": nil}),
			"not valid yet":            ed(jwt.MapClaims{"nbf": in(time.Minute)}),
			"issued in the future":     ed(jwt.MapClaims{"iat": in(time.Minute)}),
			"other issuer":             ed(jwt.MapClaims{"iss": "other"}),
			"no audience":              ed(jwt.MapClaims{"aud": nil}),
			"no subject":               ed(jwt.MapClaims{"sub": nil}),
			"a device":                 ed(jwt.MapClaims{"sub": "admin#x"}),
			"a control character":      ed(jwt.MapClaims{"sub": "admin\n"}),
			"a role":                   ed(jwt.MapClaims{"sub": "role:ops"}),
			"a node":                   ed(jwt.MapClaims{"sub": "_node/n1"}),
			"a megabyte":               ed(jwt.MapClaims{"padding": strings.Repeat("x", 1<<20)}),
			"empty":                    "",
			"an unknown API key":       tidemark.NewAPIKey(),
		} {
			if _, err := d.show(token); err != tidemark.ErrUnauthenticated {
				t.Errorf("%s: %v", name, err)
			}
			if logged := fmt.Sprint(d.Refusals.Tallies()); len(token) > 20 &&
				strings.Contains(logged, token[len(token)-20:]) {
				t.Errorf("%s is quoted: %s", name, logged)
			}
		}
	}
}

func TestBadTokenOptions(t *testing.T) {
	keys := file(t, pemOf(ecKey))
	for says, change := range map[string]func(*TokenOptions){
		"jwt-issuer":               func(o *TokenOptions) { o.Issuer = "" },
		"jwt-audience":             func(o *TokenOptions) { o.Audience = "" },
		"jwt-leeway":               func(o *TokenOptions) { o.Leeway = time.Hour },
		"jwt-algorithms must":      func(o *TokenOptions) { o.Algorithms = []string{"none"} },
		"jwt-algorithms has HS256": func(o *TokenOptions) { o.Algorithms = Algorithms },
		"needs at least 32": func(o *TokenOptions) {
			o.Algorithms, o.SecretFile = Algorithms, file(t, secret[1:])
		},
		"an https address": func(o *TokenOptions) { o.Keys = "http://example.com/keys" },
		"without a user":   func(o *TokenOptions) { o.Keys = "https://me:hunter2@example.com/keys" },
		"there are 0 public keys": func(o *TokenOptions) {
			o.Keys = file(t, pemOf(must.Get(rsa.GenerateKey(rand.Reader, 1024))))
		},
	} {
		o := tokenOptions(keys)
		change(&o)
		if _, err := NewVerifier(o); err == nil || !strings.Contains(err.Error(), says) ||
			strings.Contains(err.Error(), "hunter2") {
			t.Errorf("got %v, want an error with %q", err, says)
		}
	}
}

// The keys of the issuer outlast a server that is down, slow or confused, and a restart of the node meanwhile.
func TestIssuerHasABadDay(t *testing.T) {
	var answer atomic.Pointer[http.HandlerFunc]
	set := func(h http.HandlerFunc) { answer.Store(&h) }
	serve := func(text []byte) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) { w.Write(text) }
	}
	issuer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		(*answer.Load())(w, r)
	}))
	defer issuer.Close()
	o := tokenOptions(issuer.URL)
	o.CacheFile = filepath.Join(t.TempDir(), "cache")
	v := must.Get(NewVerifier(o))
	d, old, next := newDoor(v), sign(jwt.SigningMethodEdDSA, edKey, "old", nil),
		sign(jwt.SigningMethodES256, ecKey, "next", nil)
	if _, err := d.show(old); !errors.Is(err, tidemark.ErrNotCaughtUp) || len(v.fetches.wake) != 1 {
		t.Errorf("before the first fetch: %v", err)
	}
	set(serve(jwks(map[string]crypto.Signer{"old": edKey})))
	if err := v.Reload(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := d.show(next); !errors.Is(err, tidemark.ErrNotCaughtUp) || v.fetches.begin(false) != "" {
		t.Errorf("an unknown key just after a fetch must wait for the next one: %v", err)
	}
	for name, handler := range map[string]http.HandlerFunc{
		"down":     func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) },
		"failing":  func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) },
		"slow":     func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() },
		"garbage":  serve([]byte("<html>")),
		"empty":    serve(nil),
		"an error": serve([]byte(`{"error": "try again"}`)),
		"endless":  serve(make([]byte, 2*maxKeySetBytes)),
		"moved": func(w http.ResponseWriter, r *http.Request) {
			http.Redirect(w, r, "http://example.com/", http.StatusFound)
		},
	} {
		set(handler)
		ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
		if v.Reload(ctx) == nil || v.Broken() == nil {
			t.Errorf("%s is taken for keys", name)
		}
		cancel()
		for _, d := range []*door{newDoor(v), newDoor(must.Get(NewVerifier(o)))} {
			if _, err := d.show(old); err != nil {
				t.Errorf("while the issuer is %s: %v", name, err)
			}
		}
	}
	must.Get(d.show(old))
	set(serve(jwks(map[string]crypto.Signer{"next": ecKey})))
	if err := v.Reload(t.Context()); err != nil {
		t.Fatal(err)
	}
	must.Get(d.show(next))
	if _, err := d.show(old); err == nil {
		t.Error("a connection still takes a token whose key was withdrawn")
	}
}

func keyRecord(token string, expires tidemark.Time) tidemark.AccessRecord {
	return tidemark.AccessRecord{Key: &tidemark.Key{
		Name: "k", Principal: "alice",
		Current: tidemark.KeyVersion{Hash: tidemark.HashAPIKey(token), Issued: now(), Expires: expires},
	}}
}

// Each kind of credential ends when it expires and when its principal is revoked, also for a caller that is
// already in.
func TestCredentialsEnd(t *testing.T) {
	tokens := must.Get(NewVerifier(tokenOptions(file(t, pemOf(edKey)))))
	for name, signIn := range map[string]func(*door) (*Caller, error){
		"token": func(d *door) (*Caller, error) { return d.show(sign(jwt.SigningMethodEdDSA, edKey, "", nil)) },
		"key": func(d *door) (*Caller, error) {
			key := tidemark.NewAPIKey()
			d.rules = d.rules.With(keyRecord(key, now()+tidemark.Time(time.Hour)))
			return d.show(key)
		},
		"certificate": func(d *door) (*Caller, error) {
			holder := &pki.Identity{Name: "alice", NotBefore: time.Now(), NotAfter: time.Now().Add(time.Hour)}
			return d.Authenticate(&Connection{Certificate: holder}, Proof{})
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			d := newDoor(tokens)
			before := must.Get(signIn(d))
			d.rules = d.rules.With(tidemark.AccessRecord{Revocation: &tidemark.Revocation{Principal: "alice",
				NotBefore: now()}})
			if _, err := before.Permissions(); err != tidemark.ErrCredentialsEnded {
				t.Errorf("a revoked %s: %v", name, err)
			}
			time.Sleep(time.Second)
			after := must.Get(signIn(d))
			time.Sleep(59 * time.Minute)
			must.Get(after.Permissions())
			time.Sleep(2 * time.Minute)
			if _, err := after.Permissions(); err != tidemark.ErrCredentialsEnded {
				t.Errorf("an expired %s: %v", name, err)
			}
		})
	}
}

func TestASignedOutDeviceStaysOut(t *testing.T) {
	d := newDoor(must.Get(NewVerifier(tokenOptions(file(t, pemOf(edKey))))))
	tokenOf := func(device string) string {
		return sign(jwt.SigningMethodEdDSA, edKey, "", jwt.MapClaims{"sid": device})
	}
	before := must.Get(d.show(tokenOf("phone")))
	earlier := now() - tidemark.Time(time.Hour) // so the tokens are newer than the revocation
	d.rules = d.rules.With(
		tidemark.AccessRecord{Revocation: &tidemark.Revocation{Principal: "alice#phone", NotBefore: earlier}})
	if _, err := before.Permissions(); err != tidemark.ErrCredentialsEnded {
		t.Errorf("a caller that was in: %v", err)
	}
	if _, err := d.show(tokenOf("phone")); err == nil {
		t.Error("a new token of the device was accepted")
	}
	must.Get(d.show(tokenOf("laptop")))
}

func TestFirstAdmin(t *testing.T) {
	d := newDoor(must.Get(NewVerifier(tokenOptions(file(t, pemOf(edKey))))))
	holder := &pki.Identity{Name: "admin", NotAfter: time.Now().Add(time.Hour)}
	isAdmin := func(c *Caller) bool { return must.Get(c.Permissions()).OnCluster().Has(tidemark.VerbAdmin) }
	first := must.Get(d.Authenticate(&Connection{Certificate: holder}, Proof{}))
	_, refusal := d.show(sign(jwt.SigningMethodEdDSA, edKey, "", jwt.MapClaims{"sub": "admin"}))
	if !isAdmin(first) || refusal == nil {
		t.Error("only the certificate is that of the first admin")
	}
	if d.options.Current = func() bool { return false }; isAdmin(first) {
		t.Error("a node that has not caught up has a first admin")
	}
	if d.options.Current, d.rules = nil, nil; isAdmin(first) {
		t.Error("a node that does not know the rules has a first admin")
	}
	if d.rules = access.NewRules(tidemark.AccessRecord{Grant: &tidemark.Grant{Subject: "carol",
		Verbs: tidemark.VerbAdmin}}); isAdmin(first) {
		t.Error("a cluster with an admin has a first admin")
	}
}

// A node that may lack a new key sends its holder elsewhere. It answers a revoked key in the same way.
func TestOldRulesRefuseNobodyForGood(t *testing.T) {
	expired := tidemark.NewAPIKey()
	d := newDoor(nil, keyRecord(expired, 1))
	d.options.Current = func() bool { return false }
	for _, key := range []string{expired, tidemark.NewAPIKey()} {
		if _, err := d.show(key); err != errRulesOld {
			t.Errorf("got %v", err)
		}
	}
}

// A million wrong keys leave a count behind, and nothing else.
func TestAMillionWrongKeys(t *testing.T) {
	depth.Only(t)
	d := newDoor(nil, keyRecord(tidemark.NewAPIKey(), 0))
	const guesses = 1_000_000
	for i := range guesses {
		if _, err := d.show(fmt.Sprintf("tmk_%043d", i)); err != tidemark.ErrUnauthenticated {
			t.Fatal(err)
		}
	}
	if first, second := d.Refusals.Unreported(UnknownKey), d.Refusals.Unreported(UnknownKey); first.Count != guesses ||
		second.Count != 0 || len(d.connection.callers) != 0 {
		t.Errorf("reported %d, then %d; %d callers are remembered", first.Count, second.Count,
			len(d.connection.callers))
	}
}

func signedIn(tb testing.TB) func() {
	key := tidemark.NewAPIKey()
	grant := &tidemark.Grant{Subject: "alice", Verbs: tidemark.VerbRead, Scope: "inbox/{sub}"}
	d := newDoor(nil, keyRecord(key, now()+tidemark.Time(time.Hour)), tidemark.AccessRecord{Grant: grant})
	proof := Proof{Authorization: "Bearer " + key}
	return func() {
		if !must.Get(must.Get(d.Authenticate(&d.connection, proof)).Permissions()).On("inbox/alice").Has(tidemark.VerbRead) {
			tb.Fatal("denied")
		}
	}
}

func TestAKnownCallerAllocatesNothing(t *testing.T) {
	if n := testing.AllocsPerRun(100, signedIn(t)); n != 0 {
		t.Errorf("%v allocations", n)
	}
}

// BenchmarkCall is all that a call pays for access: who it is, and whether it may.
func BenchmarkCall(b *testing.B) {
	for call := signedIn(b); b.Loop(); {
		call()
	}
}

// Nothing is accepted but the token that the issuer has signed.
func FuzzToken(f *testing.F) {
	d := newDoor(must.Get(NewVerifier(tokenOptions(file(f,
		jwks(map[string]crypto.Signer{"ed": edKey, "ec": ecKey, "rsa": rsaKey}))))))
	genuine := sign(jwt.SigningMethodEdDSA, edKey, "ed", jwt.MapClaims{"iat": 1, "exp": 1 << 33})
	f.Add(genuine)
	f.Add(sign(jwt.SigningMethodNone, jwt.UnsafeAllowNoneSignatureType, "ed", nil))
	f.Add(sign(jwt.SigningMethodHS256, secret, "rsa", nil))
	f.Add(tidemark.NewAPIKey())
	f.Fuzz(func(t *testing.T, token string) {
		// Package base64 skips line ends, which no header can hold.
		if _, err := d.show(token); err == nil && strings.NewReplacer("\r", "", "\n", "").Replace(token) != genuine {
			t.Errorf("accepted %q", token)
		}
		if c, err := decodeCredential(token); err == nil && c.Encode() != token {
			t.Errorf("%q is decoded as %+v", token, c)
		}
		parseKeys([]byte(token))
	})
}
