package authn

import (
	"crypto"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"tidemark"
	"tidemark/testbed/must"
)

// issuer publishes keys at /keys, and a discovery document for the issuer /tenant/.
type issuer struct {
	*httptest.Server
	keys atomic.Pointer[[]byte]
}

func startIssuer(t *testing.T, keys map[string]crypto.Signer) *issuer {
	i, mux := new(issuer), http.NewServeMux()
	i.publish(keys)
	mux.HandleFunc("/keys", func(w http.ResponseWriter, _ *http.Request) { w.Write(*i.keys.Load()) })
	mux.HandleFunc("/tenant/.well-known/openid-configuration", func(w http.ResponseWriter, _ *http.Request) {
		w.Write(i.document())
	})
	i.Server = httptest.NewServer(mux)
	t.Cleanup(i.Close)
	return i
}

func (i *issuer) document() []byte {
	return fmt.Appendf(nil, `{"issuer": %q, "jwks_uri": %q}`, i.URL+"/tenant/", i.URL+"/keys")
}

func (i *issuer) publish(keys map[string]crypto.Signer) {
	i.keys.Store(new([]byte(`{"keys": []}`)))
	if len(keys) > 0 {
		i.keys.Store(new(jwks(keys)))
	}
}

func TestDiscovery(t *testing.T) {
	t.Parallel()
	i := startIssuer(t, map[string]crypto.Signer{"k": edKey})
	name := i.URL + "/tenant/"
	for _, keys := range []string{"", discoveryAddress(name), file(t, i.document())} {
		o := tokenOptions(keys)
		o.Issuer = name
		v := must.Get(NewVerifier(o))
		err := v.Reload(t.Context())
		if err == nil {
			_, err = newDoor(v).show(sign(jwt.SigningMethodEdDSA, edKey, "k", jwt.MapClaims{"iss": name}))
		}
		if err != nil {
			t.Errorf("with the keys %q: %v", keys, err)
		}
	}
	o := tokenOptions("")
	o.Issuer = i.URL + "/tenant"
	if err := must.Get(NewVerifier(o)).Reload(t.Context()); err == nil || !strings.Contains(err.Error(), name) {
		t.Errorf("an issuer without its last slash: %v", err)
	}
	for _, keys := range []string{"http://id.example.com/keys", "http://127.0.0.1/keys", "file:///keys"} {
		document := fmt.Appendf(nil, `{"issuer": "i", "jwks_uri": %q}`, keys)
		if _, err := discover(document, "https://id.example.com/", "i"); err == nil {
			t.Errorf("a document from https may name %s", keys)
		}
	}
}

func TestAWithdrawnKeyEndsItsCallers(t *testing.T) {
	t.Parallel()
	i := startIssuer(t, map[string]crypto.Signer{"old": edKey, "kept": ecKey})
	v := must.Get(NewVerifier(tokenOptions(i.URL + "/keys")))
	v.Reload(t.Context())
	d, oldToken := newDoor(v), sign(jwt.SigningMethodEdDSA, edKey, "old", nil)
	old, kept := must.Get(d.show(oldToken)), must.Get(d.show(sign(jwt.SigningMethodES256, ecKey, "kept", nil)))

	i.publish(map[string]crypto.Signer{"old": edKey, "kept": ecKey, "new": rsaKey})
	if v.Reload(t.Context()); d.Withdrawals() != 0 {
		t.Error("a further key counts as a withdrawal")
	}
	i.publish(map[string]crypto.Signer{"kept": ecKey, "new": rsaKey})
	if v.Reload(t.Context()); d.Withdrawals() != 1 {
		t.Errorf("%d withdrawals", d.Withdrawals())
	}
	if _, err := old.Permissions(); err != tidemark.ErrCredentialsEnded || !old.KeyWithdrawn() {
		t.Errorf("the caller with the withdrawn key: %v", err)
	}
	if _, err := d.show(oldToken); err != tidemark.ErrUnauthenticated {
		t.Errorf("a new call with the withdrawn key: %v", err)
	}
	if _, err := kept.Permissions(); err != nil || kept.KeyWithdrawn() {
		t.Errorf("the other caller: %v", err)
	}

	i.publish(nil)
	v.Reload(t.Context())
	if _, err := kept.Permissions(); err != tidemark.ErrCredentialsEnded || v.Broken() != errNoKeys {
		t.Errorf("after all keys are withdrawn: %v, and the operator sees %v", err, v.Broken())
	}
}

// The secret is read every second, even while the issuer's address fails.
func TestANewSecretEndsTheCallersOfTheOld(t *testing.T) {
	t.Parallel()
	o := tokenOptions(startIssuer(t, nil).URL + "/missing")
	o.Algorithms = Algorithms
	o.SecretFile = file(t, secret)
	v := must.Get(NewVerifier(o))
	v.Reload(t.Context())
	d, next := newDoor(v), []byte(strings.Repeat("n", minSecretBytes))
	old := must.Get(d.show(sign(jwt.SigningMethodHS256, secret, "", nil)))
	if err := os.WriteFile(o.SecretFile, next, 0o600); err != nil {
		t.Fatal(err)
	}
	v.refresh(t.Context(), false)
	if _, err := old.Permissions(); err != tidemark.ErrCredentialsEnded {
		t.Errorf("the old secret: %v", err)
	}
	if _, err := d.show(sign(jwt.SigningMethodHS256, next, "", nil)); err != nil {
		t.Errorf("the new secret: %v", err)
	}
}

func TestAnUnknownKeyIsRefusedForGoodOnlyAfterAFetch(t *testing.T) {
	t.Parallel()
	v := must.Get(NewVerifier(tokenOptions(startIssuer(t, map[string]crypto.Signer{"k": edKey}).URL + "/keys")))
	v.Reload(t.Context())
	d, token := newDoor(v), sign(jwt.SigningMethodES256, ecKey, "new", nil)
	if _, err := d.show(token); !errors.Is(err, tidemark.ErrNotCaughtUp) {
		t.Errorf("just after a fetch: %v", err)
	}
	foreign := sign(jwt.SigningMethodES256, ecKey, "new", jwt.MapClaims{"iss": "other"})
	if _, err := d.show(foreign); err != tidemark.ErrUnauthenticated {
		t.Errorf("a token of another issuer: %v", err)
	}
	v.Reload(t.Context())
	v.fetches.ended = time.Now().Add(time.Hour) // the fetch stays recent, however slowly the test runs
	if _, err := d.show(token); err != tidemark.ErrUnauthenticated {
		t.Errorf("after the next fetch: %v", err)
	}
}

func TestInventedKeysDoNotFloodTheIssuer(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, fetches := schedule{address: "a"}, 0
		for i := range 6000 {
			if s.want(fmt.Sprint(i)); s.begin(false) != "" {
				fetches++
				s.end(nil)
			}
			if len(s.unknown) > maxUnknownKeys {
				t.Fatalf("%d ids are remembered", len(s.unknown))
			}
			time.Sleep(10 * time.Millisecond)
		}
		if fetches != 6 {
			t.Errorf("%d fetches in a minute", fetches)
		}
	})
}
