//go:build e2e

package e2e

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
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
	wantFailure(t, c.tryCLI("", "backup", "s3://chat/b/", "--full-every=24h",
		"--s3-endpoint", bucket.URL, "--s3-credentials-file", dir+"/s3"), 1)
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
