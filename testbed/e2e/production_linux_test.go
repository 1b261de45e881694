//go:build e2e

package e2e

import (
	"context"
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"tidemark/client"
	"tidemark/internal/auth/pki"
	"tidemark/internal/auth/signin"
	"tidemark/testbed/child"
	"tidemark/testbed/localcluster"
	"tidemark/testbed/must"
)

const productionPage = "docs/operate/production.md"

// production runs that page. Each machine is an address on loopback and a directory, and runs the command lines of the
// package's units.
type production struct {
	t *testing.T
	// text is the file of the deployment, with the addresses of the page.
	dir, text, network string
	key                ed25519.PrivateKey
	endpoint           *httptest.Server
	posted             sync.Map
	processes          map[[2]string]*child.Process
}

// startProduction returns when all servers are ready.
func startProduction(t *testing.T) *production {
	// The page has the database alone, which testbed/e2e/sdk runs. Then come the backups, and the messenger.
	files := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllStringSubmatch(readRoot(t, productionPage), -1)
	p := &production{
		t: t, dir: t.TempDir(), network: fmt.Sprintf("127.%d.%d.", 1+rand.IntN(250), rand.IntN(250)),
		text:      files[2][1] + files[1][1],
		key:       ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)),
		processes: map[[2]string]*child.Process{},
	}
	public := &pem.Block{Type: "PUBLIC KEY", Bytes: must.Get(x509.MarshalPKIXPublicKey(p.key.Public()))}
	writeFile(t, p.dir+"/token.pub", pem.EncodeToMemory(public))
	p.endpoint = httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		p.posted.Store(string(body), true)
	}))
	t.Cleanup(p.endpoint.Close)
	p.write()
	p.install("n1", "n2", "n3", "far1", "edge1", "edge2")
	for _, machine := range []string{"n1", "n2", "n3", "far1"} {
		p.start(machine, "tidemark")
	}
	p.allReady()
	p.apply()
	for _, machine := range []string{"edge1", "edge2"} {
		p.start(machine, "tidemark-gateway")
		p.start(machine, "tidemark-hooks@backend")
	}
	p.start("edge1", "tidemark-search")
	p.allReady()
	return p
}

// host moves each address 10.A.0.B in a text to loopback.
func (p *production) host(text string) string {
	return regexp.MustCompile(`\b10\.(\d)\.0\.(\d)\b`).ReplaceAllString(text, p.network+"1$1$2")
}

func (p *production) address(machine string, port int) string {
	return fmt.Sprint(p.host(regexp.MustCompile(`\b` + machine + `: (10\.\S+)`).FindStringSubmatch(p.text)[1]), ":", port)
}

func (p *production) path(machine, path string) string { return filepath.Join(p.dir, machine, path) }

// rooted moves the paths of the package in a text to a machine's directory.
func (p *production) rooted(machine, text string) string {
	return regexp.MustCompile(`/(etc|var/lib|var/backups)/tidemark`).ReplaceAllString(text, p.path(machine, "")+"$0")
}

// edit takes pairs of an old and a new text.
func (p *production) edit(pairs ...string) {
	p.t.Helper()
	for i := 0; i < len(pairs); i += 2 {
		if !strings.Contains(p.text, pairs[i]) {
			p.t.Fatalf("the file lacks %q", pairs[i])
		}
		p.text = strings.Replace(p.text, pairs[i], pairs[i+1], 1)
	}
}

// try runs the command of the page that begins with some words.
func (p *production) try(words string, flags ...string) result {
	text := strings.ReplaceAll(p.host(p.text), "https://api.example.com", p.endpoint.URL)
	writeFile(p.t, p.dir+"/chat.yaml", []byte(text))
	line := regexp.MustCompile(`(?m)^tidemark (` + words + ` .*)`).FindStringSubmatch(readRoot(p.t, productionPage))[1]
	args := strings.Fields(line)
	args[len(args)-1] = filepath.Join(p.dir, args[len(args)-1])
	return tidemark(p.t, "", append(append(args, "--timeout=1m"), flags...)...)
}

func (p *production) succeeds(r result) string {
	p.t.Helper()
	if r.status != 0 {
		p.t.Fatalf("exit status %d\n%s%s", r.status, r.stdout, r.stderr)
	}
	return r.stdout
}

func (p *production) write(flags ...string) string {
	p.t.Helper()
	return p.succeeds(p.try("deploy write", flags...))
}

func (p *production) apply(flags ...string) string {
	p.t.Helper()
	return p.succeeds(p.try("deploy apply", append(flags, "--yes")...))
}

func (p *production) admin(args ...string) result {
	return tidemark(p.t, "", append([]string{"--config", p.dir + "/deployment/admin.yaml", "--timeout=1m"}, args...)...)
}

// install stands in for install.sh, which needs root and systemd.
func (p *production) install(machines ...string) {
	for _, machine := range machines {
		from := filepath.Join(p.dir, "deployment/machines", machine)
		must.Get(0, os.MkdirAll(p.path(machine, "/var/backups/tidemark"), 0o700))
		for _, file := range must.Get(filepath.Glob(from + "/etc/*/*")) {
			to := p.path(machine, strings.TrimPrefix(file, from))
			must.Get(0, os.MkdirAll(filepath.Dir(to), 0o700))
			writeFile(p.t, to+".next", []byte(p.rooted(machine, string(must.Get(os.ReadFile(file))))))
			must.Get(0, os.Rename(to+".next", to))
		}
	}
}

func (p *production) start(machine, unit string) {
	_, instance, _ := strings.Cut(unit, "@")
	text := readRoot(p.t, "deploy/package/"+strings.TrimSuffix(unit, instance)+".service")
	text = p.rooted(machine, strings.ReplaceAll(text, "%i", instance))
	line := regexp.MustCompile(`ExecStart=/usr/bin/tidemark (.*)`).FindStringSubmatch(text)[1]
	if file := regexp.MustCompile(`EnvironmentFile=(.*)`).FindStringSubmatch(text); file != nil {
		args := regexp.MustCompile(`ARGS="(.*)"`).FindSubmatch(must.Get(os.ReadFile(file[1])))[1]
		line = strings.Replace(line, "$ARGS", string(args), 1)
	}
	cmd := exec.Command(program, append(strings.Fields(line), "--timeout=1m")...)
	process := must.Get(child.Start(unit+" on "+machine, p.path(machine, unit+".log"), cmd, nil))
	p.processes[[2]string{machine, unit}] = process
	p.t.Cleanup(func() {
		if err := process.Kill(); err != nil || p.t.Failed() {
			log := must.Get(os.ReadFile(process.LogPath))
			p.t.Logf("%s: %v\n%s", process.Name, err, log[max(0, len(log)-1500):])
		}
	})
}

func (p *production) process(machine, unit string) *child.Process {
	return p.processes[[2]string{machine, unit}]
}

func (p *production) ready(machine, unit string) {
	p.t.Helper()
	port := map[string]int{"tidemark-gateway": 7406, "tidemark-search": 7409, "tidemark-hooks@backend": 7404}[unit]
	var credentials signin.Credentials
	if unit == "tidemark" {
		port, credentials.TLS = 7402, p.tls()
	}
	err := p.process(machine, unit).WaitReady(testContext(p.t, 2*patience), func(ctx context.Context) error {
		return localcluster.Ready(ctx, credentials.HTTPClient(nil), p.address(machine, port))
	})
	if err != nil {
		p.t.Fatal(err)
	}
}

func (p *production) allReady() {
	p.t.Helper()
	for place := range p.processes {
		p.ready(place[0], place[1])
	}
}

func (p *production) tls() *tls.Config {
	return must.Get(pki.Files{CA: p.dir + "/deployment/ca.crt"}.ClientConfig())
}

// backend returns a client of the voters of the last write, with the key of the backend.
func (p *production) backend() *client.Client {
	settings := string(must.Get(os.ReadFile(p.dir + "/deployment/admin.yaml")))
	key := strings.TrimSpace(string(must.Get(os.ReadFile(p.dir + "/deployment/secrets/chat-server.token"))))
	endpoints := regexp.MustCompile(`[\d.]+:7400`).FindAllString(settings, -1)
	return newClient(p.t, endpoints, client.WithTLS(p.tls()), client.WithToken(key))
}

// token signs in as user:NAME.
func (p *production) token(name string) string {
	return must.Get(jwt.NewWithClaims(jwt.SigningMethodEdDSA, jwt.MapClaims{
		"iss": "chat", "aud": "tidemark", "sub": name, "iat": time.Now().Unix(), "exp": time.Now().Add(time.Hour).Unix(),
	}).SignedString(p.key))
}

// heard waits until the hook has posted a text.
func (p *production) heard(text string) {
	p.t.Helper()
	eventually(p.t, 2*patience, func() error {
		for body := range p.posted.Range {
			if strings.Contains(body.(string), text) {
				return nil
			}
		}
		return fmt.Errorf("the hook has not posted %s", text)
	})
}
