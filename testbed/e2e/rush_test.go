//go:build e2e

package e2e

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"tidemark/testbed/localcluster"
	"tidemark/testbed/must"
)

// tinyRush has a limit that a busy machine keeps too.
var tinyRush = []string{
	"bench", "rush", "--text", chatSample, "--users", "20", "--conversations", "6", "--online", "12",
	"--starts", "0.3", "--warmup", "0s", "--duration", "1s", "--limit", "1m", "-o", "json",
}

type rushReport struct {
	Results []struct {
		BareAppend int64   `json:"bare_append_cpu_ns"`
		Receipts   float64 `json:"receipt_frames_per_message"`
		Modes      []struct {
			Name  string `json:"name"`
			Steps []struct {
				Rate       int     `json:"rate"`
				Messages   float64 `json:"messages"`
				Deliveries float64 `json:"deliveries_per_message"`
				Latency    struct {
					Count int `json:"count"`
				} `json:"latency"`
				Resident map[string]int64 `json:"resident_bytes"`
			} `json:"steps"`
		} `json:"modes"`
	} `json:"results"`
}

// runRush requires that each mode has measured all deliveries at 40 messages a second, and so many servers.
func runRush(t *testing.T, servers map[string]int, args ...string) {
	t.Helper()
	ran := tidemark(t, "", slices.Concat(tinyRush, args)...)
	if ran.status != 0 {
		t.Fatalf("%+v", ran)
	}
	var report rushReport
	parse(t, ran.stdout, &report)
	result := report.Results[0]
	if result.BareAppend <= 0 || result.Receipts <= 0 || len(result.Modes) != len(servers) {
		t.Errorf("%+v", result)
	}
	for _, mode := range result.Modes {
		s := mode.Steps[len(mode.Steps)-1]
		if s.Rate != 40 || s.Latency.Count == 0 || s.Latency.Count != int(s.Messages*s.Deliveries+0.5) ||
			len(s.Resident) != servers[mode.Name] {
			t.Errorf("%+v", mode)
		}
	}
}

func TestBenchRushOnLocalServers(t *testing.T) {
	dir := t.TempDir()
	runRush(t, map[string]int{"plain": 2, "full": 4, "blocks": 2}, "--modes", "plain,full,blocks",
		"--local", "1", "--rates", "40", "--plot", filepath.Join(dir, "rush.svg"), "--profiles", dir)
	for _, name := range []string{"rush.svg", "measured-plain-40-node1.pprof", "measured-full-40-search1.pprof"} {
		if file, err := os.Stat(filepath.Join(dir, name)); err != nil || file.Size() == 0 {
			t.Errorf("%s is missing or empty: %v", name, err)
		}
	}
}

// startRushDeployment starts secure nodes and a gateway for users with tokens. It returns the flags by which a
// rush hour reaches them.
func startRushDeployment(t *testing.T, nodes int, nodeArgs ...string) (c *testCluster, rushArgs []string) {
	t.Helper()
	dir := t.TempDir()
	write := func(name, kind string, key []byte) string {
		path := filepath.Join(dir, name)
		must.Get(0, os.WriteFile(path, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: key}), 0o600))
		return path
	}
	public, private, _ := ed25519.GenerateKey(nil)
	tokens := []string{"--jwt-issuer", "chat", "--jwt-audience", "tidemark", "--jwt-principal-prefix", "user:"}
	publicFile := write("token.pub", "PUBLIC KEY", must.Get(x509.MarshalPKIXPublicKey(public)))
	c = startSecure(t, nodes, slices.Concat(tokens, []string{"--jwt-keys", publicFile}, nodeArgs)...)
	c.cli("", "grant", "role:everyone", "read,tail,append,ack", "conv/", "--participants")
	c.cli("", "grant", "role:everyone", "read,tail,ack", "inbox/{sub}")
	at := must.Get(localcluster.FreeAddresses(2))
	gateway := must.Get(c.StartGateway(testContext(t, patience), at[0], at[1]))
	t.Cleanup(func() { _ = gateway.Kill() })
	return c, slices.Concat(c.flags, tokens, []string{
		"--endpoints", strings.Join(c.Endpoints(), ","), "--gateway-urls", "https://" + at[0], "--gateway-http", at[1],
		"--gateway-ca", c.Certificates.Files().CA, "--prefix", "rush",
		"--signing-key", write("token.key", "PRIVATE KEY", must.Get(x509.MarshalPKCS8PrivateKey(private))),
	})
}

func TestBenchRushOnADeployment(t *testing.T) {
	_, args := startRushDeployment(t, 1)
	args = append(args, "--first-rate", "40", "--max-rate", "40")
	runRush(t, map[string]int{"deployed": 2}, args...)
	for flag, want := range map[string]string{
		"--seed=2": "must be new", "--jwt-issuer=other": "refuses a device", "--jwt-principal-prefix=": "another user",
	} {
		got := tidemark(t, "", slices.Concat(tinyRush, args, []string{flag})...)
		if got.status == 0 || !strings.Contains(got.stderr, want) {
			t.Errorf("%s: got %+v, want %q", flag, got, want)
		}
	}
}
