//go:build e2e

package e2e

import (
	"bufio"
	"crypto/tls"
	"encoding/json"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"tidemark/internal/auth/pki"
	"tidemark/testbed/must"
)

// freeDev is `tidemark dev` on free ports, with what it has printed.
type freeDev struct {
	cmd *exec.Cmd
	out *bufio.Reader

	Endpoints       []string `json:"endpoints"`
	GatewayURLs     []string `json:"gateway_urls"`
	GatewayTLSURLs  []string `json:"gateway_tls_urls"`
	SearchEndpoints []string `json:"search_endpoints"`
	CAFile          string   `json:"ca_file"`
	TokenFile       string   `json:"token_file"`
}

func startFreeDev(t *testing.T, dir string, flags ...string) *freeDev {
	t.Helper()
	args := []string{"dev", "--nodes", "1", "--base-port", "0", "--data-dir", "data", "--output", "jsonl"}
	cmd := exec.CommandContext(testContext(t, 3*patience), program, append(args, flags...)...)
	cmd.Dir, cmd.Stderr = dir, os.Stderr
	d := &freeDev{cmd: cmd, out: bufio.NewReader(must.Get(cmd.StdoutPipe()))}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	return d
}

func (d *freeDev) await(t *testing.T) {
	t.Helper()
	line, err := d.out.ReadBytes('\n')
	if err := errors.Join(err, json.Unmarshal(line, d)); err != nil {
		t.Fatalf("%q: %v", line, err)
	}
}

func (d *freeDev) stop(t *testing.T) {
	t.Helper()
	err := d.cmd.Process.Signal(syscall.SIGTERM)
	rest := must.Get(io.ReadAll(d.out))
	if err := errors.Join(err, d.cmd.Wait()); err != nil || len(rest) > 0 {
		t.Errorf("after the first line: %q, %v", rest, err)
	}
}

// Clusters that start at once get ports of their own, and one line says all that a program needs.
func TestDevOnFreePorts(t *testing.T) {
	dir := t.TempDir()
	plain, secure := startFreeDev(t, dir), startFreeDev(t, t.TempDir(), "--secure", "--search", "--gateways", "1")
	plain.await(t)
	// The command needs the highest feature level, which a node does not have when it becomes ready.
	if out, err := exec.Command(program, "dialogs", "ann", "--endpoints", plain.Endpoints[0]).CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
	secure.await(t)
	if plain.Endpoints[0] == secure.Endpoints[0] || plain.CAFile != "" || len(plain.SearchEndpoints) != 0 ||
		len(secure.SearchEndpoints) != 1 || !strings.HasPrefix(secure.GatewayURLs[0], "https://127.0.0.1:") ||
		!slices.Equal(secure.GatewayTLSURLs, secure.GatewayURLs) {
		t.Errorf("they print %+v and %+v", plain, secure)
	}
	out, err := exec.Command(program, "can", "admin",
		"--endpoints", secure.Endpoints[0], "--ca", secure.CAFile, "--token-file", secure.TokenFile).CombinedOutput()
	if err != nil || !strings.HasPrefix(string(out), "yes\n") {
		t.Errorf("%v\n%s", err, out)
	}
	for address, want := range map[string]bool{
		secure.Endpoints[0]: true, secure.SearchEndpoints[0]: false,
		strings.TrimPrefix(secure.GatewayURLs[0], "https://"): false,
	} {
		conn := must.Get(tls.Dial("tcp", address, must.Get(pki.Files{CA: secure.CAFile}.ClientConfig())))
		shown := conn.ConnectionState().PeerCertificates[0]
		if conn.Close(); (shown.VerifyHostname("nodes.local.tidemark.internal") == nil) != want {
			t.Errorf("%s has the names %q", address, shown.DNSNames)
		}
	}
	secure.stop(t)
	if _, err := os.Stat(filepath.Join(dir, "data", ".gitignore")); err != nil {
		t.Errorf("git would take the data directory: %v", err)
	}

	wantFailure(t, tidemark(t, "", "dev", "--nodes", "1", "--base-port", "0", "--data-dir", filepath.Join(dir, "data")),
		1, "needs the ports that it was made with")
	plain.stop(t)
}

// The members of a cluster know each other by their ports, so a restart takes the same ones.
func TestDevKeepsThePortsThatItChose(t *testing.T) {
	dir := t.TempDir()
	// Other tests choose blocks at random, but never one outside their range.
	made := "--nodes 1 --base-port 19917"
	err := errors.Join(os.Mkdir(filepath.Join(dir, "data"), 0o700),
		os.WriteFile(filepath.Join(dir, "data", "made-with"), []byte(made), 0o644))
	if err != nil {
		t.Fatal(err)
	}
	d := startFreeDev(t, dir)
	d.await(t)
	defer d.stop(t)
	if !slices.Equal(d.Endpoints, []string{"127.0.0.1:19917"}) {
		t.Errorf("it listens at %v", d.Endpoints)
	}
}
