//go:build e2e

package e2e

import (
	"bufio"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"tidemark/internal/auth/pki"
	"tidemark/internal/auth/signin"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/child"
	"tidemark/testbed/localcluster"
	"tidemark/testbed/must"
)

// eventStream is an open stream of Server-Sent Events.
type eventStream struct {
	t     *testing.T
	lines *bufio.Scanner
}

// followEvents opens the events of conv/1 at a node or a gateway.
func (c *testCluster) followEvents(address, token string) eventStream {
	c.t.Helper()
	target := "https://" + address + "/v1/events?timeline=conv/1"
	request := must.Get(http.NewRequestWithContext(testContext(c.t, patience), http.MethodGet, target, nil))
	response := must.Get(signin.Credentials{TLS: c.credentials.TLS, Token: token}.HTTPClient(nil).Do(request))
	c.t.Cleanup(func() { response.Body.Close() })
	return eventStream{c.t, bufio.NewScanner(response.Body)}
}

// await reads up to a line that has the text.
func (s eventStream) await(text string) {
	s.t.Helper()
	var seen []string
	for s.lines.Scan() {
		if strings.Contains(s.lines.Text(), text) {
			return
		}
		seen = append(seen, s.lines.Text())
	}
	s.t.Fatalf("the events end without %q: %v %q", text, s.lines.Err(), seen)
}

func awaitLog(t *testing.T, p *child.Process, text string) {
	t.Helper()
	eventually(t, patience, func() error {
		if log := string(must.Get(os.ReadFile(p.LogPath))); !strings.Contains(log, text) {
			return fmt.Errorf("the log of %s lacks %q:\n%s", p.Name, text, log)
		}
		return nil
	})
}

// outliveCredentials starts a gateway and a search server with flags for signing in. It renews their credentials and
// ends the old ones. Both servers must go on, for new callers and on open streams.
func (c *testCluster) outliveCredentials(flags []string, renew, endOld func()) {
	t := c.t
	c.cli("", "grant", "front", "admin")
	addresses := must.Get(localcluster.FreeAddresses(2))
	gateway := must.Get(c.StartGateway(testContext(t, patience), addresses[0], addresses[1], flags...))
	search := c.startSearch(flags...)
	awaitIndex(t, search)
	open := c.followEvents(gateway.Listen, c.credentials.Token)
	open.await("event: caught_up")

	renew()
	for _, server := range []*child.Process{gateway.Process, c.Search.Process} {
		if err := server.Signal(syscall.SIGHUP); err != nil {
			t.Fatal(err)
		}
		awaitLog(t, server, "the new credential files are in force")
	}
	endOld()

	c.cli("", "append", "conv/1", "afterwards")
	open.await("event: message")
	c.followEvents(gateway.Listen, c.credentials.Token).await("event: message")
	awaitIndex(t, search)
	if found, err := search.Search(t.Context(), &pb.SearchRequest{Query: "afterwards"}); len(found.GetHits()) != 1 {
		t.Errorf("the search server answers %v, %v", found, err)
	}
	for _, admin := range []string{gateway.AdminListen, c.Search.AdminListen} {
		eventually(t, patience, func() error {
			return localcluster.Ready(t.Context(), signin.Credentials{}.HTTPClient(nil), admin)
		})
	}
}

func TestServersOutliveTheirFirstKey(t *testing.T) {
	t.Parallel()
	c, file := startSecure(t, 1), filepath.Join(t.TempDir(), "token")
	create := func(name string) {
		writeFile(t, file, []byte(c.cli("", "key", "create", name, "--principal", "front")))
	}
	create("old")
	c.outliveCredentials([]string{"--token-file", file},
		func() { create("new") },
		func() { c.cli("", "key", "revoke", "old") })
}

func TestServersOutliveTheirFirstCertificate(t *testing.T) {
	t.Parallel()
	c := startSecure(t, 1)
	files := must.Get(c.Certificates.IssueClient("front", time.Hour))
	old := must.Get(pki.ReadCertificates(files.Cert))[0]
	c.outliveCredentials([]string{"--token-file=", "--cert", files.Cert, "--cert-key", files.Key},
		func() { must.Get(c.Certificates.IssueClient("front", time.Hour)) },
		func() {
			if err := c.Certificates.Revoke(old); err != nil {
				t.Fatal(err)
			}
			awaitLog(t, c.Nodes[0].Process, "closed a connection whose certificate is revoked")
		})
}

func TestAWithdrawnSigningKeyEndsStreams(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "keys.pem")
	replaceKey := func() (token string) {
		public, private, _ := ed25519.GenerateKey(nil)
		block := &pem.Block{Type: "PUBLIC KEY", Bytes: must.Get(x509.MarshalPKIXPublicKey(public))}
		writeFile(t, file, pem.EncodeToMemory(block))
		claims := jwt.MapClaims{"iss": "i", "aud": "a", "sub": "alice", "exp": 1 << 33}
		return must.Get(jwt.NewWithClaims(jwt.SigningMethodEdDSA, claims).SignedString(private))
	}
	token := replaceKey()
	c := startSecure(t, 1, "--jwt-issuer", "i", "--jwt-audience", "a", "--jwt-keys", file, "--jwt-principal-prefix=none")
	c.cli("", "grant", "alice", "read,tail", "conv/")
	atNode, atGateway := c.followEvents(c.Nodes[0].HTTPListen, token), c.followEvents(c.startGateway().Listen, token)
	atNode.await("event: caught_up")
	atGateway.await("event: caught_up")
	replaceKey()
	atNode.await("CREDENTIALS_ENDED")
	atGateway.await("UNAUTHENTICATED")
}

func TestAHangupLeavesNoUnfinishedExport(t *testing.T) {
	t.Parallel()
	dir, silent := t.TempDir(), must.Get(net.Listen("tcp", "127.0.0.1:0"))
	defer silent.Close()
	export := exec.CommandContext(testContext(t, patience), program,
		"export", filepath.Join(dir, "all.jsonl"), "--endpoints", silent.Addr().String(), "--timeout", "1h")
	// Under nohup the export would inherit that hangups are ignored. A handler is not inherited.
	hangups := make(chan os.Signal, 1)
	signal.Notify(hangups, syscall.SIGHUP)
	defer signal.Stop(hangups)
	if err := export.Start(); err != nil {
		t.Fatal(err)
	}
	eventually(t, patience, func() error {
		if len(must.Get(os.ReadDir(dir))) == 0 {
			return fmt.Errorf("the export has begun no file in %s", dir)
		}
		return nil
	})
	if err := export.Process.Signal(syscall.SIGHUP); err != nil {
		t.Fatal(err)
	}
	err := export.Wait()
	if left := must.Get(os.ReadDir(dir)); len(left) > 0 || export.ProcessState.ExitCode() <= 0 {
		t.Errorf("the export ends with %v, and leaves %v", err, left)
	}
}

func TestAnOpenNodeExplainsGrantsAndLeadsToItsConsole(t *testing.T) {
	t.Parallel()
	c := start(t, 1)
	wantFailure(t, c.tryCLI("", "grant", "alice", "read", "conv/"), 1, "need TLS")
	wantFailure(t, c.tryCLI("", "grant", "-Xy", "read", "conv/"), 2, "tidemark grant -- -NAME")
	waitPage(t, c.Nodes[0], "/", "console.js")
}
