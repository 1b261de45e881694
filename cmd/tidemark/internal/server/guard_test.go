package server

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/golang-jwt/jwt/v5"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/trace"

	"tidemark"
	"tidemark/internal/auth/access"
	"tidemark/internal/auth/authn"
	"tidemark/internal/auth/pki"
	"tidemark/node"
	"tidemark/testbed/must"
)

func TestANodeWithAnExpiredCertificateIsNotReady(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		authority := must.Get(pki.NewAuthority(t.TempDir(), "chat", time.Hour))
		s := &server{cfg: DefaultConfig(), logger: slog.New(slog.DiscardHandler)}
		s.cfg.NodeID = "n1"
		s.cfg.Security.TLS = must.Get(authority.IssueNode("n1", nil, time.Minute))
		if err := s.openGuard(); err != nil {
			t.Fatal(err)
		}
		defer s.guard.watch()()
		s.node = new(node.Node) // it has no reason not to be ready
		time.Sleep(2 * time.Minute)
		if _, err := s.readiness(); err == nil || !strings.Contains(err.Error(), "has expired") {
			t.Errorf("got %v", err)
		}
		must.Get(authority.IssueNode("n1", nil, time.Minute))
		s.guard.reload()
		if _, err := s.readiness(); err != nil {
			t.Errorf("after the renewal: %v", err)
		}
	})
}

func TestTheFlagsOfClientsDoNotPassForTLS(t *testing.T) {
	t.Parallel()
	var log strings.Builder
	s := &server{cfg: DefaultConfig(), logger: slog.New(slog.NewTextHandler(&log, nil))}
	s.cfg.Security.ClientFlags = []string{"--cert", "--tls"}
	if err := s.openGuard(); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(log.String(), "serve takes --tls-cert") || !strings.Contains(log.String(), "--cert --tls") {
		t.Errorf("the log has %q", log.String())
	}
}

func TestADeviceCannotForceATrace(t *testing.T) {
	t.Parallel()
	key, file := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)), filepath.Join(t.TempDir(), "key")
	public := &pem.Block{Type: "PUBLIC KEY", Bytes: must.Get(x509.MarshalPKIXPublicKey(key.Public()))}
	if err := os.WriteFile(file, pem.EncodeToMemory(public), 0o600); err != nil {
		t.Fatal(err)
	}
	rules := access.NewRules(
		tidemark.AccessRecord{Grant: &tidemark.Grant{Subject: "role:everyone", Verbs: tidemark.VerbAppend}},
		tidemark.AccessRecord{Grant: &tidemark.Grant{Subject: "id:backend", Verbs: tidemark.VerbAppendAs}})
	auth := authn.New(authn.Options{
		Rules: func() *access.Rules { return rules },
		Tokens: must.Get(authn.NewVerifier(authn.TokenOptions{
			Issuer: "i", Audience: "a", Algorithms: authn.PublicAlgorithms, Keys: file, PrincipalPrefix: "id:",
		})),
	})
	// The sampler by ratio would take this trace id at any ratio above 0.
	asked := trace.ContextWithRemoteSpanContext(t.Context(), trace.NewSpanContext(trace.SpanContextConfig{
		TraceID: trace.TraceID{1}, SpanID: trace.SpanID{1}, TraceFlags: trace.FlagsSampled,
	}))
	for _, c := range []struct {
		principal string
		ratio     float64
		traced    bool
	}{{"alice", 1e-15, false}, {"alice", 1, true}, {"backend", 0, true}} {
		claims := jwt.MapClaims{"iss": "i", "aud": "a", "sub": c.principal, "exp": 1 << 33}
		token := must.Get(jwt.NewWithClaims(jwt.SigningMethodEdDSA, claims).SignedString(key))
		caller := must.Get(auth.Authenticate(&authn.Connection{}, authn.Proof{Authorization: "Bearer " + token}))
		result := newSampler(c.ratio).ShouldSample(
			sdktrace.SamplingParameters{ParentContext: authn.WithCaller(asked, caller), TraceID: trace.TraceID{1}})
		if (result.Decision == sdktrace.RecordAndSample) != c.traced {
			t.Errorf("%+v: %v", c, result.Decision)
		}
	}
}
