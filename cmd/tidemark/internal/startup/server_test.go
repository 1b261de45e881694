package startup

import (
	"crypto/tls"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"tidemark"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/internal/auth/pki"
	"tidemark/internal/auth/signin"
	"tidemark/testbed/must"
)

var (
	testRole = Role{Flags: "device", AdminFlag: "--admin-listen"}
	discard  = slog.New(slog.DiscardHandler)
)

func portsWith(files pki.Files) Ports {
	return Ports{Listen: "127.0.0.1:0", AdminListen: "127.0.0.1:0", Cert: files.Cert, Key: files.Key}
}

func get(handler http.Handler, path string) (status int, body string) {
	w := httptest.NewRecorder()
	handler.ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil))
	return w.Code, w.Body.String()
}

// issuedLongAgo returns files that were issued in a bubble, whose clock begins in the year 2000.
func issuedLongAgo(t *testing.T, dir string, issue func(*pki.Authority) (pki.Files, error)) (files pki.Files) {
	synctest.Test(t, func(*testing.T) {
		files = must.Get(issue(must.Get(pki.NewAuthority(dir, "chat", 200*365*24*time.Hour))))
	})
	return files
}

func TestAServerWithAnExpiredCertificateIsNotReadyUntilItsRenewal(t *testing.T) {
	t.Parallel()
	issue := func(a *pki.Authority) (pki.Files, error) { return a.IssueNode("front", nil, time.Hour) }
	for _, ofCallers := range []bool{true, false} {
		dir := t.TempDir()
		files := issuedLongAgo(t, dir, issue)
		ports, own := portsWith(files), signin.Credentials{}
		if !ofCallers {
			ports = portsWith(pki.Files{})
			own = must.Get(signin.Open(files, ""))
		}
		s := must.Get(Open(testRole, ports, own, discard))
		admin := s.AdminMux(func() error { return nil })
		if status, body := get(admin, "/readyz"); status != http.StatusServiceUnavailable ||
			!strings.Contains(body, files.Cert+": the TLS certificate has expired") {
			t.Errorf("got %d %s", status, body)
		}
		if err := s.Explain(tidemark.ErrUnauthenticated); strings.Contains(err.Error(), "has expired") == ofCallers {
			t.Errorf("a refusal by the cluster is explained as: %v", err)
		}
		must.Get(issue(must.Get(pki.OpenAuthority(dir))))
		s.credentials.reload()
		if status, body := get(admin, "/readyz"); status != http.StatusOK {
			t.Errorf("after the renewal: %d %s", status, body)
		}
		issuedLongAgo(t, t.TempDir(), func(*pki.Authority) (pki.Files, error) {
			return issue(must.Get(pki.OpenAuthority(dir)))
		})
		s.credentials.reload()
		if _, metrics := get(admin, "/metrics"); !strings.Contains(metrics, "\ntidemark_tls_files_broken 1\n") ||
			s.credentials.checkDates() != nil {
			t.Error("an expired certificate has replaced a valid one, or the metrics do not report it")
		}
		s.Close()
	}
}

func TestTLS12OnlyOnRequest(t *testing.T) {
	t.Parallel()
	authority := must.Get(pki.NewAuthority(t.TempDir(), "chat", time.Hour))
	files := must.Get(authority.IssueNode("g", []string{"127.0.0.1"}, time.Hour))
	const modern, weak = tls.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, tls.TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA
	for _, c := range []struct {
		minTLS   string
		suite    uint16
		accepted bool
	}{{"", modern, false}, {"1.3", modern, false}, {"1.2", modern, true}, {"1.2", weak, false}} {
		ports := portsWith(files)
		ports.MinTLS = c.minTLS
		s := must.Get(Open(testRole, ports, signin.Credentials{}, discard))
		disconnect := s.Serve(http.NotFoundHandler(), http.NotFoundHandler())
		conn, err := tls.Dial("tcp", s.Callers.Addr().String(), &tls.Config{
			RootCAs:    must.Get(pki.OpenAuthorities(files.CA)).Current(),
			MaxVersion: tls.VersionTLS12, CipherSuites: []uint16{c.suite},
		})
		if (err == nil) != c.accepted {
			t.Errorf("%+v: %v", c, err)
		}
		if err == nil {
			conn.Close()
		}
		disconnect()
		s.Close()
	}
	for _, ports := range []Ports{{MinTLS: "1.1", Cert: "c", Key: "k"}, {MinTLS: "1.2"}} {
		ports.Listen = "127.0.0.1:1"
		ports.AdminListen = "127.0.0.1:2"
		if _, err := ports.Check(testRole, true); exit.Status(err) != exit.Usage {
			t.Errorf("%+v: %v", ports, err)
		}
	}
}

// A supervisor does not restart a server after a usage error.
func TestAMissingFileIsNoUsageError(t *testing.T) {
	t.Parallel()
	name := filepath.Join(t.TempDir(), "file")
	ports := portsWith(pki.Files{Cert: name, Key: name})
	if _, err := Open(testRole, ports, signin.Credentials{}, discard); exit.Status(err) != exit.Failed {
		t.Errorf("a missing file: %v", err)
	}
	if err := CredentialsError(exit.Usagef("--ca: %w", os.ErrNotExist)); exit.Status(err) != exit.Failed {
		t.Errorf("a missing file of a client's flag: %v", err)
	}
	if err := os.WriteFile(name, []byte("garbage"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(testRole, ports, signin.Credentials{}, discard); exit.Status(err) != exit.Usage {
		t.Errorf("a wrong file: %v", err)
	}
}
