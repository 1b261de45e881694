//go:build sdk

package sdk

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"tidemark/client"
	"tidemark/internal/auth/pki"
	"tidemark/internal/auth/signin"
	"tidemark/testbed/child"
	"tidemark/testbed/localcluster"
	"tidemark/testbed/wait"
)

const repository = "../../.."

func readFile(t *testing.T, path ...string) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(path...))
	must(t, err)
	return string(content)
}

// blocks returns the blocks of a language on a page of the manual.
func blocks(page, language string) (found []string) {
	for _, match := range regexp.MustCompile("(?ms)^```"+language+"\n(.*?)^```$").FindAllStringSubmatch(page, -1) {
		found = append(found, match[1])
	}
	return found
}

// production is the first example of the production page. Each machine is an address on loopback.
type production struct {
	t *testing.T
	// dir stands for a clone of the repository, with the directory of the deployment in it.
	dir, network string
	nodes        map[string]*child.Process
	credentials  signin.Credentials
	admin        *client.Client
	// exports are the commands of the frontend's page that set its environment.
	exports string
}

var productionNodes = []string{"n1", "n2", "n3"}

func startProduction(t *testing.T) *production {
	if *planted {
		t.Skip("it uses no SDK")
	}
	t.Parallel()
	p := &production{
		t: t, dir: t.TempDir(), network: fmt.Sprintf("127.%d.%d.", 1+rand.IntN(250), rand.IntN(250)),
		nodes: map[string]*child.Process{},
	}
	toLoopback := strings.NewReplacer("10.0.0.", p.network).Replace
	p.exports = toLoopback(blocks(readFile(t, repository, "docs/start/frontend.md"), "sh")[0])
	p.write("chat.yaml", toLoopback(blocks(readFile(t, repository, "docs/operate/production.md"), "yaml")[0]))
	p.run("tidemark deploy write chat.yaml")
	var err error
	admin := p.dir + "/deployment/certs/client-admin"
	files := pki.Files{CA: p.dir + "/deployment/ca.crt", Cert: admin + ".crt", Key: admin + ".key"}
	p.credentials.TLS, err = files.ClientConfig()
	must(t, err)
	var endpoints []string
	for _, id := range productionNodes {
		machine := p.dir + "/deployment/machines/" + id
		p.write(id+".yaml", strings.NewReplacer("/etc/", machine+"/etc/", "/var/lib/tidemark", p.dir+"/"+id).
			Replace(readFile(t, machine, "etc/tidemark/tidemark.yaml")))
		p.start(id)
		endpoints = append(endpoints, p.host(id)+":7400")
	}
	p.admin, err = p.credentials.Client(endpoints, client.WithoutDiscovery())
	must(t, err)
	t.Cleanup(func() { p.admin.Close() })
	p.awaitReady(productionNodes...)
	// A new cluster first raises its feature level.
	wait.UntilNil(t, patience, func() error {
		return p.shell("tidemark unread nobody --config deployment/admin.yaml").Run()
	})
	p.run("tidemark deploy apply chat.yaml --yes --timeout 1m")
	return p
}

func (p *production) host(id string) string { return p.network + strings.TrimPrefix(id, "n") }

func (p *production) write(name, text string) {
	path := filepath.Join(p.dir, name)
	must(p.t, errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)))
}

// shell returns a command that finds the binary, and a Python with gRPC.
func (p *production) shell(script string) *exec.Cmd {
	python, err := filepath.Abs(repository + "/sdk/python/.venv/bin")
	must(p.t, err)
	cmd := exec.CommandContext(p.t.Context(), "sh", "-ec", `tidemark() { "$PROGRAM" "$@"; }`+"\n"+script)
	cmd.Dir = p.dir
	cmd.Env = append(os.Environ(), "PROGRAM="+program, "PATH="+python+":"+os.Getenv("PATH"))
	return cmd
}

func (p *production) run(script string) string {
	p.t.Helper()
	var stderr strings.Builder
	cmd := p.shell(script)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		p.t.Fatalf("%s\n%v\n%s%s", script, err, out, &stderr)
	}
	return string(out)
}

func (p *production) start(id string) {
	cmd := exec.Command(program, "serve", "--config", filepath.Join(p.dir, id+".yaml"))
	process, err := child.Start(id, filepath.Join(p.dir, id+".log"), cmd, nil)
	must(p.t, err)
	p.nodes[id] = process
	p.t.Cleanup(func() { must(p.t, process.Kill()) })
}

func (p *production) awaitReady(ids ...string) {
	for _, id := range ids {
		wait.UntilNil(p.t, patience, func() error {
			return localcluster.Ready(p.t.Context(), p.credentials.HTTPClient(nil), p.host(id)+":7402")
		})
	}
}

// leader waits for a node that says that it leads.
func (p *production) leader() (leader string) {
	wait.UntilNil(p.t, patience, func() error {
		for _, leader = range productionNodes {
			status, err := p.admin.Cluster().At(p.host(leader) + ":7400").Status(p.t.Context())
			if err == nil && status.GetLeaderId() == leader {
				return nil
			}
		}
		return errors.New("no node leads")
	})
	return leader
}

// talker is a running program that reads and prints lines.
type talker struct {
	io.Writer
	// printed is closed when the output ends.
	printed chan string
	logPath string
}

// talkTo runs a script, which must end with exec, in the environment of the frontend.
func (p *production) talkTo(name, script string) *talker {
	k := &talker{printed: make(chan string, 1000), logPath: filepath.Join(p.dir, name+".log")}
	log, err := os.Create(k.logPath)
	must(p.t, err)
	defer log.Close()
	cmd := p.shell(p.exports + script)
	cmd.Stderr = log
	k.Writer, err = cmd.StdinPipe()
	must(p.t, err)
	output, err := cmd.StdoutPipe()
	must(p.t, err)
	must(p.t, child.StartBound(cmd, nil))
	p.t.Cleanup(func() { _ = cmd.Wait() }) // The end of the test's context has killed it.
	go func() {
		defer close(k.printed)
		for lines := bufio.NewScanner(output); lines.Scan(); {
			k.printed <- lines.Text()
		}
	}()
	return k
}

// prints fails unless the program's next line is the wanted one.
func (k *talker) prints(t *testing.T, want string) {
	t.Helper()
	got := "nothing"
	select {
	case got = <-k.printed:
	case <-time.After(patience):
	}
	if got != want {
		t.Fatalf("%s prints %q, want %q\n%s", filepath.Base(k.logPath), got, want, readFile(t, k.logPath))
	}
}
