//go:build e2e

package e2e

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/reflection/grpc_reflection_v1"

	"tidemark/client"
	"tidemark/internal/auth/pki"
	"tidemark/internal/auth/signin"
	"tidemark/rpc/tidemarkv1"
	"tidemark/testbed/localcluster"
	"tidemark/testbed/must"
)

func writeFile(t *testing.T, name string, content []byte) {
	t.Helper()
	if err := os.WriteFile(name, content, 0o600); err != nil {
		t.Fatal(err)
	}
}

// startSecure starts a cluster with certificates, whose clients sign in with the key of an admin.
func startSecure(t *testing.T, n int, args ...string) *testCluster {
	t.Helper()
	c := describe(t, n, args...)
	if err := c.Secure(); err != nil {
		t.Fatal(err)
	}
	c.startAll()
	c.useKey()
	return c
}

func (c *testCluster) useKey() {
	c.credentials = must.Get(c.Certificates.FirstKey(testContext(c.t, patience), c.Endpoints()))
	c.flags = []string{"--ca", c.Certificates.Files().CA, "--token-file", c.Certificates.KeyFile()}
}

// waitPage waits until a page of the node's HTTP port has a text.
func waitPage(t *testing.T, node *localcluster.Node, path, text string) {
	t.Helper()
	eventually(t, patience, func() error {
		_, body, err := node.HTTPGet(context.Background(), path)
		if err == nil && !strings.Contains(body, text) {
			err = fmt.Errorf("%s of %s does not say %q:\n%.500s", path, node.ID, text, body)
		}
		return err
	})
}

func (c *testCluster) restart(node *localcluster.Node) {
	c.t.Helper()
	if err := node.Stop(testContext(c.t, patience)); err != nil {
		c.t.Fatal(err)
	}
	c.startAll()
}

// TestOperatingConsole goes from nothing to a secure cluster by the transcripts of docs/operate/production.md
// alone, and compares what they print with what the page shows.
func TestOperatingConsole(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux has all of 127.0.0.0/8 on loopback")
	}
	c, dir := describe(t, 3), t.TempDir()
	network := fmt.Sprintf("127.%d.%d.", 1+rand.IntN(250), rand.IntN(250))
	here := strings.NewReplacer("10.0.0.", network, "certs/", dir+"/certs/")
	prelude := fmt.Sprintf("PATH=%s:%s:$PATH\n", filepath.Dir(program), filepath.Dir(grpcurlPath(t)))
	commands := transcripts(readRoot(t, "docs/operate/production.md"))
	for _, command := range commands {
		line := here.Replace(command.line)
		switch {
		case strings.HasPrefix(line, "export "), strings.HasPrefix(line, "unset "), strings.HasPrefix(line, "umask "):
			prelude += line + "\n"
			continue
		case strings.HasPrefix(line, serveCommand):
			c.serveLike(command.line, network, dir+"/certs/")
			continue
		}
		cmd := exec.CommandContext(testContext(t, patience), "sh", "-c", prelude+line)
		cmd.Dir = dir
		out, _ := cmd.CombinedOutput() // some must fail, and say so
		printed := strings.NewReplacer(network, "10.0.0.", dir+"/", "").Replace(string(out))
		if settled(printed) != settled(command.output) {
			t.Errorf("$ %s\nprints\n%s\nand the page shows\n%s", command.line, printed, command.output)
		}
	}
	if len(commands) < 15 {
		t.Errorf("docs/operate/production.md has only %d commands", len(commands))
	}
}

// serveLike starts n1 by a command of the docs, and n2 and n3 by the same with their own name and address.
func (c *testCluster) serveLike(command, network, certs string) {
	c.t.Helper()
	credentials := signin.Credentials{TLS: must.Get(pki.Files{CA: certs + "ca.crt"}.ClientConfig())}
	for i, node := range c.Nodes {
		own := strings.NewReplacer(
			"\\\n", " ", "--node-id n1", "--node-id "+node.ID, "/var/lib/tidemark/data", node.DataDir,
			"certs/node-n1", certs+"node-"+node.ID, "certs/", certs,
			"listen 10.0.0.1:", fmt.Sprintf("listen %s%d:", network, i+1), "10.0.0.", network,
		)
		node.Args = strings.Fields(strings.TrimPrefix(own.Replace(command), serveCommand))
		node.Listen = node.Args[slices.Index(node.Args, "--listen")+1]
		node.HTTPListen = node.Args[slices.Index(node.Args, "--http-listen")+1]
		node.Credentials = credentials
	}
	c.startAll()
}

// Without certificates a node stays on loopback, unless it is told otherwise. Then it says so everywhere.
func TestSecureByDefault(t *testing.T) {
	t.Parallel()
	c := describe(t, 1)
	node := c.Nodes[0]
	everywhere := strings.Replace(node.HTTPListen, "127.0.0.1", "0.0.0.0", 1)
	serve := []string{"serve", "--node-id", "n1", "--data-dir", node.DataDir}
	for _, args := range [][]string{
		{"--listen", "192.0.2.1:7400"}, {"--raft-listen", "[2001:db8::1]:7401"}, {"--http-listen", everywhere},
		{"--http-listen", ":7402"},
		{"--http-listen", everywhere, "--allow-anonymous", "--tls-cert", "c", "--tls-key", "k", "--tls-ca", "a"},
	} {
		wantFailure(t, tidemark(t, "", append(serve, args...)...), 2, args[0]+" "+args[1]+" is not on loopback",
			"--insecure")
	}
	if _, err := os.Stat(node.DataDir); err == nil {
		t.Error("a node that was refused has made its directory")
	}
	node.Args = append(node.Args, "--http-listen", everywhere, "--insecure")
	c.startAll()
	const warning = "insecure: the node has no certificates"
	waitPage(t, node, "/readyz", warning)
	waitPage(t, node, "/metrics", "\ntidemark_insecure 1\n")
	if status := c.cli("", "status"); !strings.Contains(status, warning) || !strings.Contains(node.Log(), warning) {
		t.Errorf("the status or the log does not warn:\n%s", status)
	}
}

// knock sends a request on a connection, and returns the answer or why there is none.
func knock(conn net.Conn, err error) string {
	if err != nil {
		return err.Error()
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(patience))
	io.WriteString(conn, "GET / HTTP/1.1\r\nHost: x\r\n\r\n")
	answer, err := io.ReadAll(conn)
	if _, secured := conn.(*tls.Conn); secured && err != nil {
		return err.Error()
	}
	return string(answer)
}

// TestScan knocks at all ports of a secure node without credentials. go test -v shows what answers.
func TestScan(t *testing.T) {
	t.Parallel()
	c, ctx := startSecure(t, 1), testContext(t, patience)
	node := c.Nodes[0]
	stranger := signin.Credentials{TLS: &tls.Config{InsecureSkipVerify: true}}
	check := func(what, got, want string) {
		t.Helper()
		t.Logf("%-34s %.110q", what, got)
		if !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%s answers %q, want %q", what, got, want)
		}
	}
	check("client port, no TLS", knock(net.Dial("tcp", node.Listen)), "This port speaks gRPC")
	check("Raft port, no TLS", knock(net.Dial("tcp", node.RaftListen)), "")
	check("HTTP port, no TLS", knock(net.Dial("tcp", node.HTTPListen)), "This port speaks TLS: use https.\n")
	check("Raft port, TLS", knock(tls.Dial("tcp", node.RaftListen, stranger.TLS)), "bad certificate")
	check("Raft port, an admin's certificate", knock(tls.Dial("tcp", node.RaftListen, c.Certificates.AsAdmin.TLS)),
		"bad certificate")
	for _, address := range []string{node.Listen, node.RaftListen, node.HTTPListen} {
		check("TLS 1.2", knock(tls.Dial("tcp", address,
			&tls.Config{InsecureSkipVerify: true, MaxVersion: tls.VersionTLS12})), "protocol version")
	}
	get := func(credentials signin.Credentials, path string) string {
		status, body, err := localcluster.Get(ctx, credentials.HTTPClient(nil), node.HTTPListen, path)
		return fmt.Sprintf("%d %s%v", status, body, err)
	}
	const refusal = "credentials are missing or not valid"
	for _, path := range []string{"/livez", "/readyz"} {
		check(path, get(stranger, path), "200 ok\n<nil>")
	}
	debug := []string{"/debug/pprof/", "/debug/pprof/heap", "/debug/pprof/cmdline", "/debug/config", "/debug/log"}
	for _, path := range append(debug, "/metrics") {
		check(path, get(stranger, path), "401 "+refusal)
	}
	for _, path := range []string{"/v1/timelines", "/v1/nothing", "/tidemark.v1.ClusterService/Status"} {
		check(path, get(stranger, path), refusal)
	}
	conn := must.Get(stranger.Dial(node.Listen))
	defer conn.Close()
	health, err := grpc_health_v1.NewHealthClient(conn).Check(ctx, &grpc_health_v1.HealthCheckRequest{})
	check("gRPC health", fmt.Sprint(health.GetStatus(), err), "SERVING <nil>")
	_, err = must.Get(grpc_reflection_v1.NewServerReflectionClient(conn).ServerReflectionInfo(ctx)).Recv()
	check("gRPC reflection", fmt.Sprint(err), refusal)
	_, err = tidemarkv1.NewClusterServiceClient(conn).Status(ctx, &tidemarkv1.StatusRequest{})
	check("gRPC Status", fmt.Sprint(err), refusal)

	user := signin.Credentials{TLS: stranger.TLS,
		Token: strings.TrimSpace(c.cli("", "key", "create", "k", "--principal", "alice"))}
	check("/metrics, a principal", get(user, "/metrics")[:3], "200")
	for _, path := range debug {
		check(path+", a principal", get(user, path), "403 permission denied")
	}
	user.Token = strings.Repeat("x", 64<<10)
	if got := get(user, "/metrics"); !strings.HasPrefix(got, "431") && !strings.HasPrefix(got, "0 ") {
		t.Errorf("a long header is neither refused nor cut off: %s", got)
	}
	wantFailure(t, tidemark(t, "", "whoami", "--endpoints", node.Listen, "--timeout", "1s"), 1, "connect with --ca")
	wantFailure(t, tidemark(t, "", "whoami", "--endpoints", node.Listen, "--timeout", "1s", "--tls"), 1,
		"unknown authority", "TLS failed")
	elsewhere := c.credentials.TLS.Clone()
	elsewhere.ServerName = "other.example"
	check("the wrong host", knock(tls.Dial("tcp", node.Listen, elsewhere)), "not other.example")
	if got := get(stranger, "/nothing"); !strings.HasPrefix(got, fmt.Sprint(http.StatusNotFound)) {
		t.Errorf("got %s", got)
	}
}

// Leaf and authority change under load, and no attempt of any call fails. Afterwards only the new ones count.
func TestRotationUnderLoad(t *testing.T) {
	c := startSecure(t, 3)
	old, next := c.Certificates, must.Get(localcluster.OpenCertificates(t.TempDir()))
	oldCA, nextCA := must.Get(os.ReadFile(old.Files().CA)), must.Get(os.ReadFile(next.Files().CA))
	c.credentials.TLS.RootCAs.AppendCertsFromPEM(nextCA)
	var failed atomic.Int64
	c.options = []client.Option{client.WithObserver(func(a client.Attempt) {
		if a.Err != nil {
			failed.Add(1)
			t.Logf("%+v", a)
		}
	})}
	for _, node := range c.Nodes {
		node.Credentials = c.credentials
	}
	l := startLoad(c, 8)
	changes := 0
	step := func(change func(*localcluster.Node)) {
		t.Helper()
		for _, node := range c.Nodes {
			change(node)
		}
		changes++
		for _, node := range c.Nodes {
			eventually(t, patience, func() error {
				if n := strings.Count(node.Log(), "the new TLS files are in force"); n < changes {
					return fmt.Errorf("%s has read %d changes", node.ID, n)
				}
				return nil
			})
			must.Get(c.only(node).Append(testContext(t, patience), client.Draft{Timeline: "new/connection"}))
		}
		l.waitFor(100)
	}
	issueBy := func(by *localcluster.Certificates) func(*localcluster.Node) {
		return func(node *localcluster.Node) {
			issued := must.Get(by.IssueNode(node.ID, []string{"127.0.0.1"}, time.Hour))
			writeFile(t, node.Args[slices.Index(node.Args, "--tls-key")+1], must.Get(os.ReadFile(issued.Key)))
			writeFile(t, node.Args[slices.Index(node.Args, "--tls-cert")+1], must.Get(os.ReadFile(issued.Cert)))
		}
	}
	step(issueBy(old))
	waitPage(t, c.Nodes[0], "/readyz", "the certificate expires at")

	writeFile(t, old.Files().CA, oldCA[:100])
	waitPage(t, c.Nodes[0], "/metrics", "\ntidemark_tls_files_broken 1\n")
	status := must.Get(c.only(c.Nodes[0]).Cluster().Status(testContext(t, patience)))
	if says := "the new TLS files are not usable"; !strings.Contains(fmt.Sprint(status.GetWarnings()), says) ||
		!strings.Contains(c.Nodes[0].Log(), says) {
		t.Errorf("the status or the log does not say that a file is broken: %v", status.GetWarnings())
	}

	step(func(*localcluster.Node) { writeFile(t, old.Files().CA, slices.Concat(oldCA, nextCA)) })
	step(issueBy(next))
	step(func(*localcluster.Node) { writeFile(t, old.Files().CA, nextCA) })
	if n := failed.Load(); n > 0 {
		t.Errorf("%d attempts have failed", n)
	}
	c.options = nil
	c.restart(c.follower(c.client())) // all its connections are new
	l.waitFor(100)
	l.end()
	l.verify(c, c.Nodes...)
	wantFailure(t, tidemark(t, "", "whoami", "--endpoints", c.Nodes[0].Listen, "--timeout", "1s",
		"--ca", next.Files().CA, "--cert", old.AdminFiles.Cert, "--cert-key", old.AdminFiles.Key), 1)
}

// A cluster without certificates becomes a secure one as docs/operate/security.md says, while clients append.
func TestRolloutWithoutAnOutage(t *testing.T) {
	c := start(t, 3)
	plain := startLoad(c, 4)
	plain.waitFor(50)
	certificates := must.Get(localcluster.OpenCertificates(filepath.Join(c.dir, "certs")))
	roll := func(l *load, args ...string) {
		t.Helper()
		for _, node := range c.Nodes {
			node.Args = slices.Concat(node.Args[:2], must.Get(certificates.NodeArgs(node.ID, "127.0.0.1")), args)
			node.Credentials = certificates.AsAdmin
			c.restart(node)
			l.waitFor(50)
		}
		if pause := l.longestPause(); pause > 5*time.Second || l.unknown.Load() > 0 {
			t.Errorf("with %v, appends paused for %v, and %d outcomes are unknown", args, pause, l.unknown.Load())
		} else {
			t.Logf("with %v, appends paused for at most %v", args, pause)
		}
	}
	roll(plain, "--tls-rollout", "accept")
	waitPage(t, c.Nodes[0], "/metrics", "\ntidemark_insecure 1\n")
	roll(plain, "--tls-rollout", "send")
	plain.end()
	c.Certificates = certificates
	c.useKey()
	plain.verify(c, c.Nodes...)
	secured := startLoadAfter(c, 4, plain)
	roll(secured)
	secured.end()
	secured.verify(c, c.Nodes...)
	waitPage(t, c.Nodes[0], "/metrics", "\ntidemark_insecure 0\n")
	wantFailure(t, tidemark(t, "", "timelines", "--endpoints", c.Nodes[0].Listen, "--timeout", "1s"), 1)
	wantFailure(t, tidemark(t, "", "timelines", "--endpoints", c.Nodes[0].Listen, "--ca", certificates.Files().CA), 1,
		"credentials are missing")
}

// A node joins by its certificate alone, and the trail says so. When that is revoked, the others let it go.
func TestJoinAndRevokeANode(t *testing.T) {
	t.Parallel()
	c := startSecure(t, 3)
	joiner := must.Get(c.Join())
	c.startAll()
	eventually(t, patience, func() error {
		if trail := c.cli("", "read", "_audit/admin"); !strings.Contains(settled(trail), "_node/n4 member.promote") {
			return fmt.Errorf("the trail is\n%s", trail)
		}
		return nil
	})
	c.cli("", "verify", "_audit/admin")
	c.cli("", "audit", "--state")
	c.cli("", "audit", "--settings")
	certs := filepath.Join(c.dir, "certs")
	c.cli("", "cert", "revoke", filepath.Join(certs, "node-n4.crt"), "--dir", certs)
	waitPage(t, c.Nodes[0], "/readyz", "n4 is not reached")
	waitPage(t, joiner, "/readyz", "the certificate is revoked")
	c.cli("", "member", "remove", "n4")
}

// Secrets that a node and its clients were given are in no log, page, error, archive or file of the node.
func TestSecretsStaySecret(t *testing.T) {
	t.Parallel()
	const shared = "planted-secret-planted-secret-planted-secret"
	dir := t.TempDir()
	writeFile(t, dir+"/secret", []byte(shared))
	c := startSecure(t, 1, "--log-level", "debug", "--jwt-principal-prefix", "user:",
		"--jwt-secret-file", dir+"/secret", "--jwt-algorithms", "HS256", "--jwt-issuer", "i", "--jwt-audience", "a")
	node, ca := c.Nodes[0], c.Certificates.Files().CA
	token := func(issuer string) string {
		claims := jwt.MapClaims{"iss": issuer, "aud": "a", "sub": "alice", "exp": time.Now().Add(time.Hour).Unix()}
		return must.Get(jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString([]byte(shared)))
	}
	tokens := []string{c.credentials.Token, token("i"), token("other"), "tmk_" + strings.Repeat("Z", 43),
		"planted-garbage"}
	seen := map[string]string{}
	for i, token := range tokens {
		writeFile(t, dir+"/token", []byte(token))
		r := tidemark(t, "", "whoami", "--endpoints", node.Listen, "--ca", ca, "--token-file", dir+"/token",
			"--log-level", "debug")
		if r.status == 0 != (i < 2) {
			t.Errorf("token %d: %+v", i, r)
		}
		seen[fmt.Sprint("whoami ", i)] = r.stdout + r.stderr
	}
	seen["a token as a file name"] = tidemark(t, "", "whoami", "--token-file", tokens[0]).stderr
	waitPage(t, node, "/debug/log", "reason=bad_token")
	seen["the trail and the keys"] = c.cli("", "read", "_audit/admin", "-o", "json") + c.cli("", "key", "list", "-o",
		"json")
	for _, path := range []string{"/debug/pprof/cmdline", "/debug/pprof/goroutine?debug=2",
		"/debug/pprof/heap?debug=1"} {
		_, seen[path], _ = node.HTTPGet(testContext(t, patience), path)
	}
	c.cli("", "diagnose", dir+"/report.tar.gz", "--http", node.HTTPListen)
	archive := tar.NewReader(must.Get(gzip.NewReader(bytes.NewReader(must.Get(os.ReadFile(dir + "/report.tar.gz"))))))
	for header, err := archive.Next(); err == nil; header, err = archive.Next() {
		seen[filepath.Base(header.Name)] = string(must.Get(io.ReadAll(archive)))
	}
	for name, text := range map[string]string{
		"status.json": "node_id", "readyz.txt": "ok", "config.json": dir + "/secret", "metrics.txt": "tidemark_raft",
		"goroutines.txt": "raftnode", "log.txt": "serving",
	} {
		if !strings.Contains(seen[name], text) {
			t.Errorf("%s of the archive lacks %q", name, text)
		}
	}
	c.stopAll()
	seen["the log"] = node.Log()
	filepath.WalkDir(node.DataDir, func(path string, entry fs.DirEntry, _ error) error {
		if entry.Type().IsRegular() && entry.Name() != "ballast" {
			seen[path] = string(must.Get(os.ReadFile(path)))
		}
		return nil
	})
	privateKey := strings.Split(string(must.Get(os.ReadFile(filepath.Join(c.dir, "certs", "node-n1.key")))), "\n")[2]
	for where, text := range seen {
		for _, secret := range append(tokens, shared, privateKey) {
			if tail := secret[max(0, len(secret)-20):]; strings.Contains(text, tail) {
				t.Errorf("%s has the secret …%s", where, tail)
			}
		}
	}
}
