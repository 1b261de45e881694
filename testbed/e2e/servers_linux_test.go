//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"io"
	"maps"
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

	"go.yaml.in/yaml/v3"

	"tidemark/client"
	"tidemark/testbed/child"
	"tidemark/testbed/localcluster"
	"tidemark/testbed/must"
)

// servers are the gateway, the search server and the hook server of a deployment, and the hook's backend.
type servers struct {
	*pods
	backend *httptest.Server
	// admins has the address of each server's admin port.
	admins map[string]string
	heard  sync.Map
}

func newServers(p *pods) *servers {
	s := &servers{pods: p, admins: map[string]string{}}
	s.backend = httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		for _, kind := range regexp.MustCompile(`"type":"(\w+)"`).FindAllSubmatch(body, -1) {
			s.heard.Store(string(kind[1]), true)
		}
	}))
	p.t.Cleanup(s.backend.Close)
	return s
}

// start runs a container's arguments with an address of its own, and with its files below root.
func (s *servers) start(name, root string, args, environment []string) {
	t, at := s.t, fmt.Sprint(s.network, 20+len(s.admins))
	moved := strings.NewReplacer("listen=:", "listen="+at+":", "=/", "="+root+"/")
	for i, arg := range args {
		args[i] = moved.Replace(arg)
		if strings.HasPrefix(arg, "--url=") {
			args[i] = "--url=" + s.backend.URL
		}
		if _, admin, found := strings.Cut(args[i], "admin-listen="); found {
			s.admins[name] = admin
		}
	}
	cmd := exec.Command(filepath.Join(filepath.Dir(s.hostsFile), "pod"), append(args, "--timeout=1m")...)
	cmd.Env = append(os.Environ(), environment...)
	process := must.Get(child.Start(name, filepath.Join(root, name+".log"), cmd, nil))
	t.Cleanup(func() {
		if err := process.Kill(); err != nil || t.Failed() {
			t.Logf("%s: %v\n%s", name, err, must.Get(os.ReadFile(process.LogPath)))
		}
	})
	ready := func(ctx context.Context) error { return localcluster.Ready(ctx, http.DefaultClient, s.admins[name]) }
	if err := process.WaitReady(testContext(t, 2*patience), ready); err != nil {
		t.Fatal(err)
	}
}

// work sends a message to a user without a device, and waits until each server has done its part.
func (s *servers) work() {
	draft := client.Draft{Timeline: "conv/1", Sender: "alice", Payload: []byte("hello")}
	must.Get(s.client().Append(testContext(s.t, patience), draft, client.FanOutTo("inbox/bob")))
	eventually(s.t, 2*patience, func() error {
		for name, want := range map[string]string{
			"gateway": "tidemark_gateway_attached 1", "search": "tidemark_search_documents [1-9]",
			"hooks": `tidemark_hooks_inbox_due_total{hook="backend"} 1`,
		} {
			_, page, err := localcluster.Get(s.t.Context(), http.DefaultClient, s.admins[name], "/metrics")
			if !regexp.MustCompile(`\n` + want + `\n`).Match(page) {
				return fmt.Errorf("%s does not export %s (%v)", name, want, err)
			}
		}
		for _, kind := range []string{"message", "undelivered"} {
			if _, heard := s.heard.Load(kind); !heard {
				return fmt.Errorf("the backend has no event %s", kind)
			}
		}
		return nil
	})
}

const hookSecret = "whsec_MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY="

// secretSource is a secret in a volume. Without items it brings all its keys.
type secretSource struct {
	Name       string
	SecretName string `yaml:"secretName"`
	Items      []struct{ Key, Path string }
}

type podSpec struct {
	Containers []struct {
		Name   string
		Args   []string
		Mounts []struct {
			Name string
			Path string `yaml:"mountPath"`
		} `yaml:"volumeMounts"`
	}
	Volumes []struct {
		Name      string
		Secret    secretSource
		Projected struct {
			Sources []struct{ Secret secretSource }
		}
	}
}

// mount writes what a volume of the pod has into a directory.
func (spec podSpec) mount(t *testing.T, name, dir string, secrets map[string]map[string][]byte) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	for _, volume := range spec.Volumes {
		if volume.Name != name {
			continue
		}
		sources := []secretSource{volume.Secret}
		for _, source := range volume.Projected.Sources {
			sources = append(sources, source.Secret)
		}
		for _, source := range sources {
			secret := secrets[source.Name+source.SecretName]
			files := maps.Clone(secret)
			if source.Items != nil {
				files = map[string][]byte{}
			}
			for _, item := range source.Items {
				files[item.Path] = secret[item.Key]
			}
			for path, content := range files {
				writeFile(t, filepath.Join(dir, path), content)
			}
		}
	}
}

// secretsOfTheManual makes the keys, grants and secrets that docs/operate/servers.md describes.
func secretsOfTheManual(p *pods) map[string]map[string][]byte {
	devices := must.Get(p.Certificates.IssueServer("devices", []string{"chat.example.com"}, time.Hour))
	secrets := map[string]map[string][]byte{
		"chat-tls":          {"ca.crt": must.Get(os.ReadFile(devices.CA))},
		"chat-devices":      {"tls.crt": must.Get(os.ReadFile(devices.Cert)), "tls.key": must.Get(os.ReadFile(devices.Key))},
		"chat-hook-backend": {"secret": []byte(hookSecret)},
	}
	for _, name := range []string{"gateway", "search", "hooks"} {
		key := p.cli("", "key", "create", name, "--principal", name)
		secrets["chat-"+name] = map[string][]byte{"token": []byte(key)}
	}
	for line := range strings.Lines(readRoot(p.t, "docs/operate/servers.md")) {
		if strings.HasPrefix(line, "tidemark grant ") {
			p.cli("", strings.Fields(line)[1:]...)
		}
	}
	return secrets
}

// The servers of the chart find their secrets and a secure cluster, and the grants of the manual are enough for them.
func TestServersOfTheChart(t *testing.T) {
	t.Parallel()
	const service = "chat.im.svc.cluster.local"
	p := describePods(t, 1)
	node := p.Nodes[0]
	p.Certificates = must.Get(localcluster.OpenCertificates(t.TempDir()))
	node.Args = must.Get(p.Certificates.NodeArgs(node.ID, service, p.network+"1"))
	node.Credentials = p.Certificates.AsAdmin
	p.place(node, service, 1)
	node.Args = append(node.Args, "--initial-cluster", node.ID+"="+node.RaftListen)
	p.startAll()
	p.useKey()
	s, secrets := newServers(p), secretsOfTheManual(p)
	decoder := yaml.NewDecoder(strings.NewReader(readRoot(t, "deploy/helm/testdata/servers.golden.yaml")))
	for {
		var object struct {
			Spec struct{ Template struct{ Spec podSpec } }
		}
		if err := decoder.Decode(&object); err == io.EOF {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		spec := object.Spec.Template.Spec
		if len(spec.Containers) == 0 || spec.Containers[0].Name == "tidemark" {
			continue
		}
		container, root := spec.Containers[0], t.TempDir()
		for _, mount := range container.Mounts {
			spec.mount(t, mount.Name, root+mount.Path, secrets)
		}
		s.start(container.Name, root, container.Args, nil)
	}
	s.work()
}

// The nodes of compose advertise addresses of the host, which a container does not reach. The servers work anyway.
func TestServersOfCompose(t *testing.T) {
	t.Parallel()
	var compose struct {
		Services map[string]struct {
			Command     []string
			Environment map[string]string
		}
	}
	text := regexp.MustCompile(`\$\{\w+:-(.*?)\}`).ReplaceAllString(readRoot(t, "deploy/compose.yaml"), "$1")
	if err := yaml.Unmarshal([]byte(text), &compose); err != nil {
		t.Fatal(err)
	}
	p := describePods(t, 3)
	for i, node := range p.Nodes {
		own := compose.Services[node.ID].Environment
		node.Args = []string{
			"--insecure", "--initial-cluster", own["TIDEMARK_INITIAL_CLUSTER"],
			"--raft-advertise", own["TIDEMARK_RAFT_ADVERTISE"], "--advertise", fmt.Sprint(p.network, 10+i, ":7400"),
		}
		p.place(node, node.ID, i+1)
	}
	p.options = []client.Option{client.WithoutDiscovery()}
	p.startAll()
	s, root := newServers(p), t.TempDir()
	for _, dir := range []string{"/run/secrets", "/var/lib/tidemark"} {
		if err := os.MkdirAll(root+dir, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	writeFile(t, root+"/run/secrets/hooks", []byte(hookSecret))
	for _, name := range []string{"gateway", "search", "hooks"} {
		var environment []string
		for variable, value := range compose.Services[name].Environment {
			environment = append(environment, variable+"="+value)
		}
		s.start(name, root, compose.Services[name].Command, environment)
	}
	s.work()
}
