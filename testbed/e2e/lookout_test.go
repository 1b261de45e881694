//go:build e2e

package e2e

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"tidemark/testbed/must"
)

func (c *testCluster) waitStatusSays(pattern string) {
	c.t.Helper()
	eventually(c.t, patience, func() error {
		if said := fmt.Sprint(c.tryCLI("", "status")); !regexp.MustCompile(pattern).MatchString(said) {
			return fmt.Errorf("the status does not match %s:\n%s", pattern, said)
		}
		return nil
	})
}

func TestStatusNamesSettingsAndDeadlines(t *testing.T) {
	t.Parallel()
	c := startSecure(t, 3)
	token := filepath.Join(t.TempDir(), "token")
	writeFile(t, token, []byte(c.cli("", "key", "create", "short", "--principal", "ann", "--lifetime", "1h")))
	c.Nodes[2].Args = append(c.Nodes[2].Args, "--changes-max-age=1h", "--erase-within=1440m", "--store-cache=9MiB")
	c.restart(c.Nodes[2])
	c.startGateway()
	c.waitStatusSays(`Settings differ between \(n1, n2\) and \(n3\): --changes-max-age\. `)
	c.waitStatusSays(`The api-key "short" expires in`)
	for _, node := range c.Nodes {
		waitPage(t, node, "/metrics", `tidemark_credentials_expiring{kind="api-key"} 1`)
		for _, kind := range []string{"node-certificate", "authority", "server-certificate"} {
			waitPage(t, node, "/metrics", `tidemark_credential_expiry_timestamp_seconds{kind="`+kind)
		}
	}
	admin := c.flags
	c.flags = []string{"--ca", c.Certificates.Files().CA, "--token-file", token}
	c.cli("", "whoami")
	if said := fmt.Sprint(c.tryCLI("", "status")); strings.Contains(said, "api-key") {
		t.Errorf("an end user sees the names of keys:\n%s", said)
	}
	user := c.flags
	c.flags = admin
	c.cli("", "key", "rotate", "short", "--overlap", "30m")
	c.flags = user
	c.cli("", "whoami")
	c.flags = admin
	c.waitStatusSays(`The rotated-key "short" expires in`)
	c.cli("", "key", "revoke", "short")
	eventually(t, patience, func() error {
		if said := c.cli("", "status"); strings.Contains(said, `"short"`) {
			return fmt.Errorf("the status names a revoked key:\n%s", said)
		}
		return nil
	})
}

// writeChain writes a certificate with a year left, below an intermediate authority with one day left.
func writeChain(t *testing.T, name, certFile, keyFile string) (root []byte) {
	var parent *x509.Certificate
	var signer ed25519.PrivateKey
	var chain [][]byte
	for i, days := range []int{365, 1, 365} {
		key := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{byte(i)}, ed25519.SeedSize))
		c := &x509.Certificate{
			Subject: pkix.Name{CommonName: fmt.Sprint("level ", i)}, DNSNames: []string{name},
			IsCA: i < 2, BasicConstraintsValid: true,
			NotBefore: time.Now().AddDate(-1, 0, 0), NotAfter: time.Now().AddDate(0, 0, days),
		}
		if parent == nil {
			parent, signer = c, key
		}
		signed := must.Get(x509.CreateCertificate(rand.Reader, c, parent, key.Public(), signer))
		chain = append(chain, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: signed}))
		parent, signer = c, key
	}
	writeFile(t, certFile, slices.Concat(chain[2], chain[1]))
	secret := must.Get(x509.MarshalPKCS8PrivateKey(signer))
	writeFile(t, keyFile, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: secret}))
	return chain[0]
}

func TestDeadlinesThatACallerDoesNotShowAtFirstSight(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	secret := []byte(strings.Repeat("s", 32))
	writeFile(t, dir+"/secret", secret)
	c := startSecure(t, 1, "--jwt-principal-prefix", "service:",
		"--jwt-issuer", "i", "--jwt-audience", "a", "--jwt-algorithms", "HS256", "--jwt-secret-file", dir+"/secret")
	admin, ca := c.flags, c.Certificates.Files().CA
	c.cli("", "grant", "service:job", "backup")
	writeFile(t, ca, append(must.Get(os.ReadFile(ca)), writeChain(t, "backend", dir+"/crt", dir+"/key")...))
	c.restart(c.Nodes[0])
	c.flags = []string{"--ca", ca, "--cert", dir + "/crt", "--cert-key", dir + "/key"}
	c.cli("", "whoami")
	withoutIssue := jwt.MapClaims{"iss": "i", "aud": "a", "sub": "job", "exp": time.Now().AddDate(1, 0, 0).Unix()}
	token := must.Get(jwt.NewWithClaims(jwt.SigningMethodHS256, withoutIssue).SignedString(secret))
	writeFile(t, dir+"/jwt", []byte(token))
	c.flags = []string{"--ca", ca, "--token-file", dir + "/jwt"}
	c.cli("", "whoami")
	c.flags = admin
	c.waitStatusSays(`The client-certificate "backend" expires in 23h`)
	waitPage(t, c.Nodes[0], "/metrics", `tidemark_credential_expiry_timestamp_seconds{kind="token"}`)
}

func TestABackupCountsWhenItIsStored(t *testing.T) {
	t.Parallel()
	c, dir := start(t, 1), t.TempDir()
	bucket := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		switch {
		case r.Method == http.MethodPut || r.Method == http.MethodPost:
			http.Error(w, "<Error><Code>AccessDenied</Code></Error>", http.StatusForbidden)
		case r.URL.Query().Has("list-type"):
			fmt.Fprint(w, "<ListBucketResult></ListBucketResult>")
		case strings.HasSuffix(r.URL.Path, ".tmb"):
			w.WriteHeader(http.StatusNotFound)
		}
	}))
	defer bucket.Close()
	writeFile(t, dir+"/s3", []byte("[default]\naws_access_key_id = mock\naws_secret_access_key = mock\n"))
	c.cli("", "append", "conv/1", "hello")
	refused := []string{
		"backup", "s3://chat/b/", "--full-every=24h", "--s3-endpoint", bucket.URL, "--s3-credentials-file", dir + "/s3",
	}
	wantFailure(t, c.tryCLI("", refused...), 1)
	const delivered = "\ntidemark_rpc_backup_restore_point_timestamp_seconds "
	waitPage(t, c.Nodes[0], "/metrics", `tidemark_rpc_calls_total{code="OK",method="Backup"} 1`)
	waitPage(t, c.Nodes[0], "/metrics", delivered+"0")
	c.waitStatusSays(`default .* none +overdue by .*the last run failed`)

	for range 7 { // so many runs show their interval
		c.cli("", "backup", "file://"+dir+"/b/", "--full-every=24h")
	}
	if _, page, err := c.Nodes[0].HTTPGet(t.Context(), "/metrics"); err != nil || strings.Contains(page, delivered+"0") {
		t.Errorf("a stored backup does not count: %v", err)
	}
	wantFailure(t, c.tryCLI("", refused...), 1)
	if said := c.cli("", "status"); !regexp.MustCompile(`default +1m`).MatchString(said) {
		t.Errorf("a move to an empty folder has changed the interval:\n%s", said)
	}
	c.cli("", "backup", "file://"+dir+"/b/", "--full-every=24h")
	c.cli("", "backup", dir+"/one.tmb", "--every=1s", "--schedule=quick")
	c.restart(c.Nodes[0])
	c.waitStatusSays(`default +1m\S* .* ago +on time\nquick +1s .* ago +overdue by`)
	wantFailure(t, c.tryCLI("", "backup", "--end-schedule=slow"), 1, "is not known")
	wantFailure(t, c.tryCLI("", "backup", "-", "--every=1h"), 2, "--every needs a file")
	wantFailure(t, c.tryCLI("", "backup", dir+"/two.tmb", "--every=1h", "--schedule=a b"), 2, "letters")
	c.cli("", "backup", "--end-schedule=quick")
	if said := c.cli("", "status"); strings.Contains(said, "quick") {
		t.Errorf("the schedule has not ended:\n%s", said)
	}
}
