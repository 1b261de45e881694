package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"tidemark/internal/auth/pki"
	"tidemark/testbed/must"
)

const liveDeployment = `cluster: chat
machines: {n1: 127.0.0.1, n2: 127.0.9.2, n3: 127.0.9.3}
nodes:
  machines:
    n1: {listen: %s, raft-listen: %s, http-listen: %s}
keys: [chat-server]
key-lifetime: 90d
`

// liveSite is a site whose one node runs, and has had its first apply.
type liveSite struct {
	site
	text, listen string
}

func startSite(t *testing.T) *liveSite {
	t.Parallel()
	return startAnotherSite(t)
}

func startAnotherSite(t *testing.T) *liveSite {
	ports := freeAddresses(t, 3)
	s := &liveSite{site{t, t.TempDir()}, fmt.Sprintf(liveDeployment, ports[0], ports[1], ports[2]), ports[0]}
	s.deploy("write")
	settings := strings.NewReplacer("/etc/", s.in("machines/n1/etc")+"/", "/var/lib/tidemark", s.dir).
		Replace(s.files()["n1/tidemark.yaml"])
	must.Get(0, os.WriteFile(s.dir+"/n1.yaml", []byte(settings), 0o600))
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan outcome)
	go func() { ended <- runLine(ctx, "serve --disk-reserve 0 --config", s.dir+"/n1.yaml") }()
	t.Cleanup(func() {
		cancel()
		if got := <-ended; t.Failed() {
			t.Log(got.err)
		}
	})
	s.deploy("apply --yes")
	return s
}

// deploy runs a command that must succeed, and returns its output.
func (s *liveSite) deploy(command string) string {
	s.t.Helper()
	must.Get(0, os.WriteFile(s.dir+"/chat.yaml", []byte(s.text), 0o600))
	got := runLine(s.t.Context(), "deploy "+command+" --timeout 2m", s.dir+"/chat.yaml")
	if got.status != 0 {
		s.t.Fatalf("%s: status %d: %s", command, got.status, got.err)
	}
	return got.out
}

func (s site) says(output string, texts ...string) {
	s.t.Helper()
	for _, text := range texts {
		if !strings.Contains(output, text) {
			s.t.Errorf("%q is not in\n%s", text, output)
		}
	}
}

// record replaces a field of what the directory knows of the cluster.
func (s site) record(field string, change func(old any) any) {
	ledger := make(map[string]any)
	if text, err := os.ReadFile(s.in("applied.json")); err == nil {
		must.Get(0, json.Unmarshal(text, &ledger))
	}
	ledger[field] = change(ledger[field])
	must.Get(0, os.WriteFile(s.in("applied.json"), must.Get(json.Marshal(ledger)), 0o600))
}

func (s site) foundedBy(members ...string) { s.record("founders", func(any) any { return members }) }

func (s site) joins(machine string) {
	s.t.Helper()
	settings := s.files()[machine+"/tidemark.yaml"]
	if strings.Contains(settings, "initial-cluster") || !strings.Contains(settings, "join") {
		s.t.Errorf("%s would form a second cluster:\n%s", machine, settings)
	}
}

// The first site comes back with empty disks, after its standby has taken over.
func TestDeployLetsFoundersThatReturnJoin(t *testing.T) {
	s := writtenSite(t)
	s.foundedBy("n1=127.0.9.1:7401", "n2=127.0.9.2:7401")
	s.try("", "[n1, n2]", "[edge]")
	s.try("", "[n1, n2]", "[n1, n2, edge]")
	s.joins("n1")
	s.joins("n2")
}

// The file has named the founder all along, so only the cluster knows that it has left.
func TestDeployLearnsThatAFounderHasLeft(t *testing.T) {
	s := startSite(t)
	s.foundedBy("n2=127.0.9.2:7401")
	s.text = strings.Replace(s.text, "keys:", "    n2:\nkeys:", 1)
	s.deploy("write")
	s.says(s.deploy("apply --yes"), "`tidemark deploy write` again")
	s.deploy("write")
	s.joins("n2")
}

func TestDeployReportsAMemberWithAnotherRole(t *testing.T) {
	s := startSite(t)
	s.text = strings.Replace(s.text, "  machines:\n", "  machines: [n2]\n  standby:\n", 1)
	s.says(s.deploy("apply --dry-run --endpoints "+s.listen), "n1 is a standby in the file, but not in the cluster")
}

// An operator prunes a grant, in the order of the manual, on a day on which a key is due.
func TestDeployPrunesNoKeyBeforeItsSuccessorCanBeInstalled(t *testing.T) {
	s := startSite(t)
	age := func() {
		s.record("keys", func(keys any) any {
			for name := range keys.(map[string]any) {
				if strings.HasPrefix(name, "chat-server.") {
					keys.(map[string]any)[name] = time.Now().AddDate(0, 0, 20)
				}
			}
			return keys
		})
	}
	age()
	s.says(s.deploy("write"), "secrets/chat-server.token")
	s.says(s.deploy("apply --yes --prune"), "Made 1 change", "stays")
	s.says(s.deploy("apply --yes --prune"), "Made 1 change", "remove")

	// A key that is renewed on request may have leaked, even if it was due.
	age()
	s.deploy("write")
	s.deploy("write --renew chat-server")
	s.says(s.deploy("apply --yes --prune"), "Made 2 changes")
}

// A node reads that file only when it starts.
func TestDeployRestartsANodeForTheAuthorityOfItsBucket(t *testing.T) {
	s := writtenSite(t)
	must.Get(0, os.WriteFile(s.dir+"/keys", []byte("[default]\naws_access_key_id=a\naws_secret_access_key=b\n"), 0o600))
	var out string
	for range 2 {
		authority := must.Get(pki.NewAuthority(t.TempDir(), "store", year)).Files().Cert
		must.Get(0, os.WriteFile(s.dir+"/store.crt", must.Get(os.ReadFile(authority)), 0o600))
		out = s.try("", "store-cache: 64MiB", "archive: s3://chat/x\n  s3-endpoint: https://127.0.0.1:1\n"+
			"  s3-credentials-file: keys\n  s3-ca-file: store.crt").out
	}
	s.says(strings.Join(strings.Fields(out), " "), "n1 changed tidemark tidemark ")
}

// A certificate can be revoked only by its file.
func TestDeployKeepsReplacedCertificatesForARevocation(t *testing.T) {
	s := writtenSite(t)
	revokeNamed := func(out string, want ...[]byte) {
		t.Helper()
		var named [][]byte
		for _, file := range regexp.MustCompile(`/\S+\.crt`).FindAllString(out, -1) {
			named = append(named, must.Get(os.ReadFile(file)))
			if got := runLine(t.Context(), "cert revoke --dir", s.in("certs"), file); got.status != 0 {
				t.Error(got.err)
			}
		}
		if !slices.EqualFunc(named, want, bytes.Equal) {
			t.Errorf("the output names %d certificates, want %d others:\n%s", len(named), len(want), out)
		}
	}
	read := func(name string) []byte { return must.Get(os.ReadFile(s.in("certs/" + name + ".crt"))) }
	admin := read("client-admin")
	revokeNamed(s.try("--renew admin").out, admin)
	first := read("node-n1")
	s.try("--renew n1")
	revokeNamed(s.try("").out)
	revokeNamed(s.try("", "[n1, n2]", "[n2]").out, read("node-n1"), first)
	revokeNamed(s.try("", "[n1, n2]", "[n2]").out)
}

// A misspelt denial would leave its principal with the right, and no call would fail.
func TestDeployWarnsOfAGrantForNobody(t *testing.T) {
	s := startSite(t)
	s.text = strings.Replace(s.text, "nodes:\n", `nodes:
  jwt-keys: /etc/tidemark/token.pub
  jwt-issuer: chat
  jwt-audience: tidemark
  jwt-principal-prefix: "user:"
`, 1) + `grants:
  - chat-server --rights backend conv/
  - role:support read conv/
  - user:ann read news/
  - chat-sever read conv/board/ --deny
  - everyone --rights user conv/
`
	for _, command := range []string{"write", "apply --dry-run"} {
		out := s.deploy(command)
		s.says(out, `Line 16 has a grant for "chat-sever"`, `Line 17 has a grant for "everyone"`)
		if got := strings.Count(out, "has a grant for"); got != 2 {
			t.Errorf("%s has %d warnings:\n%s", command, got, out)
		}
	}
}
