package chat

import (
	"context"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/auth/authn"
	"tidemark/internal/auth/pki"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

// site is a backend as a test calls it.
type site struct {
	*testing.T
	backend *Backend
	admin   *client.Client
}

// secureSite starts a cluster with certificates, and a backend that has only the grants of Setup.
func secureSite(t *testing.T) site {
	_, key, _ := ed25519.GenerateKey(nil)
	keys := filepath.Join(t.TempDir(), "token.pub")
	public := pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: must.Get(x509.MarshalPKIXPublicKey(key.Public()))})
	must.Get(0, os.WriteFile(keys, public, 0o600))
	verifier := must.Get(authn.NewVerifier(authn.TokenOptions{
		Issuer: Issuer, Audience: Audience, PrincipalPrefix: UserPrefix, Keys: keys,
		Algorithms: authn.PublicAlgorithms, Logger: slog.New(slog.DiscardHandler),
	}))
	must.Get(0, verifier.Reload(t.Context()))
	cluster := rpctest.Start(t, 1, rpctest.Options{
		Secure: true, Auth: func(_ string, o *authn.Options) { o.Tokens = verifier },
	})
	closing := func(c *client.Client, err error) *client.Client {
		t.Cleanup(func() { c.Close() })
		return must.Get(c, err)
	}
	admin := closing(cluster.Certificates.AsAdmin.Client(cluster.Addresses()))
	must.Get(0, Setup(t.Context(), admin))
	files := must.Get(cluster.Certificates.IssueClient(Service, time.Hour))
	return site{t, must.Get(Open(Config{
		Cluster:  closing(client.New(cluster.Addresses(), client.WithTLS(must.Get(files.ClientConfig())))),
		Callers:  closing(NewCallers(cluster.Addresses(), must.Get(pki.Files{CA: files.CA}.ClientConfig()))),
		Key:      key,
		Gateways: []string{"/tidemark", "ws://127.0.0.1:7405"},
		Presign: func(_ context.Context, method, object string) (*url.URL, error) {
			return &url.URL{Path: "/" + object, RawQuery: method}, nil
		},
	})), admin}
}

const origin = "http://127.0.0.1:7408"

func (s site) serve(r *http.Request) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	s.backend.ServeHTTP(w, r)
	return w
}

// want makes a call, and returns the body of an answer with the status.
func (s site) want(status int, token, path, format string, args ...any) []byte {
	s.Helper()
	body := fmt.Sprintf(format, args...)
	r := httptest.NewRequest("POST", origin+"/api/"+path, strings.NewReader(body))
	r.Header.Set("Authorization", "Bearer "+token)
	w := s.serve(r)
	if w.Code != status {
		s.Fatalf("%s %s: got %d %s; want %d", path, body, w.Code, w.Body, status)
	}
	return w.Body.Bytes()
}

// ok makes a call whose answer is a string.
func (s site) ok(token, path, format string, args ...any) (result string) {
	s.Helper()
	must.Get(0, json.Unmarshal(s.want(http.StatusOK, token, path, format, args...), &result))
	return result
}

func (s site) session(user, device string) string {
	s.Helper()
	var answer struct{ Session string }
	must.Get(0, json.Unmarshal(s.want(http.StatusOK, "", "sign-in", `{"user": %q, "device": %q}`, user, device), &answer))
	return answer.Session
}

// signIn returns a token.
func (s site) signIn(user string) string {
	s.Helper()
	return s.ok(s.session(user, "laptop"), "token", "{}")
}

func (s site) wantMembers(id, want string) {
	s.Helper()
	var members []string
	for p, err := range s.admin.Participants(s.Context(), tidemark.TimelineID(id)) {
		members = append(members, nameOf(must.Get(p, err).User)+":"+p.Role.String())
	}
	if got := strings.Join(members, " "); got != want {
		s.Errorf("the members are %q; want %q", got, want)
	}
}
