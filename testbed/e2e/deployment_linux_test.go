//go:build e2e

package e2e

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"

	"tidemark/client"
	"tidemark/testbed/localcluster"
	"tidemark/testbed/must"
)

// pods are nodes with an address each, which find each other by names that only they know.
type pods struct {
	*testCluster
	// network is the first three bytes of their addresses.
	network, hostsFile string
	names              map[string][]int
}

func describePods(t *testing.T, n int) *pods {
	if err := exec.Command("unshare", "--map-root-user", "--mount", "true").Run(); err != nil {
		t.Skip("cannot give processes an /etc/hosts of their own:", err)
	}
	dir := t.TempDir()
	p := &pods{
		network:   fmt.Sprintf("127.%d.%d.", 1+rand.IntN(250), rand.IntN(250)),
		hostsFile: filepath.Join(dir, "hosts"), names: map[string][]int{},
	}
	script := fmt.Sprintf("#!/bin/sh\nexec unshare --map-root-user --mount sh -c "+
		`'mount --bind %s /etc/hosts && exec "$0" "$@"' %s "$@"`, p.hostsFile, program)
	// A file that this process has open for writing while it forks cannot be executed.
	write := exec.Command("install", "/dev/stdin", filepath.Join(dir, "pod"))
	write.Stdin = strings.NewReader(script)
	must.Get(write.Output())
	p.testCluster = describeWith(t, filepath.Join(dir, "pod"), n)
	return p
}

// name has a name resolve to the addresses with these last bytes.
func (p *pods) name(name string, hosts ...int) {
	p.names[name] = hosts
	var lines []byte
	for _, name := range slices.Sorted(maps.Keys(p.names)) {
		for _, host := range p.names[name] {
			lines = fmt.Appendf(lines, "%s%d %s\n", p.network, host, name)
		}
	}
	if err := os.WriteFile(p.hostsFile, lines, 0o644); err != nil { // in place, or the mounts keep the old file
		p.t.Fatal(err)
	}
}

// place gives a node an address and a name. In a container it would listen on all addresses.
func (p *pods) place(node *localcluster.Node, name string, host int) {
	at := fmt.Sprint(p.network, host)
	node.Listen, node.RaftListen, node.HTTPListen = at+":7400", at+":7401", at+":7402"
	node.Args = append(node.Args, "--data-dir", node.DataDir,
		"--listen", node.Listen, "--raft-listen", node.RaftListen, "--http-listen", node.HTTPListen)
	p.name(name, host)
}

// rendered returns the arguments of the container, and the file of settings, in what the chart renders for a case.
// The file also has the settings that a pod takes from the ConfigMap into its environment.
func rendered(t *testing.T, name string) (args []string, settings string) {
	decoder := yaml.NewDecoder(strings.NewReader(readRoot(t, "deploy/helm/testdata/"+name+".golden.yaml")))
	for {
		var object struct {
			Data map[string]string
			Spec struct {
				Template struct {
					Metadata struct{ Annotations map[string]string }
					Spec     struct{ Containers []struct{ Args []string } }
				}
			}
		}
		if err := decoder.Decode(&object); err == io.EOF {
			return args[1:], settings
		} else if err != nil {
			t.Fatal(err)
		}
		settings += object.Spec.Template.Metadata.Annotations["tidemark/settings"]
		for _, key := range []string{"initial-cluster", "join"} {
			if value, found := object.Data[key]; found {
				settings += key + ": " + value + "\n"
			}
		}
		for _, container := range object.Spec.Template.Spec.Containers {
			args = container.Args
		}
	}
}

// The pods of the chart form a secure cluster. One comes back at another address, and one more joins by a name that
// also has its own address and a dead one.
func TestPodsOfTheChart(t *testing.T) {
	t.Parallel()
	const domain, service = ".chat-nodes.im.svc.cluster.local", "chat.im.svc.cluster.local"
	p, dir := describePods(t, 4), t.TempDir()
	p.Certificates = must.Get(localcluster.OpenCertificates(dir))
	for i, node := range p.Nodes {
		args, settings := rendered(t, []string{"new", "new", "new", "grown"}[i])
		own := t.TempDir()
		writeFile(t, filepath.Join(own, "tidemark.yaml"), []byte(settings))
		node.ID, node.Args, node.Credentials = fmt.Sprint("chat-", i), nil, p.Certificates.AsAdmin
		mounted := strings.NewReplacer("$(POD)", node.ID, "/etc/tidemark/settings", own, "/etc/tidemark/tls", dir)
		for _, arg := range args {
			node.Args = append(node.Args, mounted.Replace(arg))
		}
		p.place(node, node.ID+domain, i+1)
		hosts := []string{node.ID + domain, service, fmt.Sprint(p.network, i+1), p.network + "9"}
		must.Get(p.Certificates.IssueNode(node.ID, hosts, time.Hour))
	}
	all := p.Nodes
	p.Nodes, p.credentials, p.options = all[:3], p.Certificates.AsAdmin, []client.Option{client.WithoutDiscovery()}
	p.startAll()
	l := startLoad(p.testCluster, 4)
	l.waitFor(50)

	moved := p.leader(p.client())
	if err := moved.Stop(testContext(t, patience)); err != nil {
		t.Fatal(err)
	}
	p.place(moved, moved.ID+domain, 9)
	p.startAll()
	p.name(service, 4, 8, 9)
	p.Nodes = all
	p.startAll()
	p.waitVoter(p.only(all[0]), all[3].ID)
	l.waitFor(50)
	l.end()
	l.verify(p.testCluster, all...)
}

func TestNodesOfCompose(t *testing.T) {
	t.Parallel()
	var compose struct {
		Services map[string]struct{ Environment map[string]string }
	}
	if err := yaml.Unmarshal([]byte(readRoot(t, "deploy/compose.yaml")), &compose); err != nil {
		t.Fatal(err)
	}
	p := describePods(t, 3)
	for i, node := range p.Nodes {
		node.Args = nil
		for name, value := range compose.Services[node.ID].Environment {
			flag := strings.ReplaceAll(strings.ToLower(strings.TrimPrefix(name, "TIDEMARK_")), "_", "-")
			node.Args = append(node.Args, "--"+flag+"="+value)
		}
		p.place(node, node.ID, i+1)
	}
	p.startAll()
	for _, node := range p.Nodes {
		must.Get(p.only(node).Append(testContext(t, patience), client.Draft{Timeline: "conv/1"}))
	}
}

// proxy passes each connection on to the next of some addresses that takes it.
func proxy(t *testing.T, addresses []string) (address string) {
	listener := must.Get(net.Listen("tcp", "127.0.0.1:0"))
	t.Cleanup(func() { listener.Close() })
	go func() {
		for turn := 0; ; turn++ {
			front, err := listener.Accept()
			if err != nil {
				return
			}
			back, err := net.Dial("tcp", addresses[turn%len(addresses)])
			if err != nil {
				front.Close()
				continue
			}
			go func() { io.Copy(back, front); back.Close() }()
			go func() { io.Copy(front, back); front.Close() }()
		}
	}()
	return listener.Addr().String()
}

// Clients know only a proxy, and the nodes behind it speak IPv6. Each node drains in its turn: it exits with status 0
// in the time that it has, no append fails, and a tail gets every message once.
func TestDrainBehindAProxy(t *testing.T) {
	t.Parallel()
	if probe, err := net.Listen("tcp", "[::1]:0"); err != nil || probe.Close() != nil {
		t.Skip("no IPv6:", err)
	}
	c, toIPv6 := describe(t, 3), strings.NewReplacer("127.0.0.1", "[::1]").Replace
	for _, node := range c.Nodes {
		node.Listen, node.RaftListen = toIPv6(node.Listen), toIPv6(node.RaftListen)
		node.HTTPListen, node.Args[1] = toIPv6(node.HTTPListen), toIPv6(node.Args[1])
	}
	c.startAll()
	front := &testCluster{t: t, options: []client.Option{client.WithoutDiscovery()}}
	front.Cluster = &localcluster.Cluster{Nodes: []*localcluster.Node{{Listen: proxy(t, c.Endpoints())}}}
	tail := must.Get(front.client().Tail())
	must.Get(tail.Follow("load/0", client.After(0)))
	l := startLoad(front, 4)
	for _, node := range c.Nodes {
		l.waitFor(50)
		if err := node.Stop(testContext(t, 15*time.Second)); err != nil {
			t.Fatal(err)
		}
		l.waitFor(50)
		c.startAll()
	}
	l.end()
	if l.verify(c, c.Nodes...); l.unknown.Load() > 0 {
		t.Errorf("%d appends have an unknown outcome", l.unknown.Load())
	}
	ctx := testContext(t, patience)
	for next, last := uint64(1), uint64(must.Get(c.client().Timeline(ctx, "load/0")).Last); next <= last; {
		for _, m := range must.Get(tail.Next(ctx)).Messages {
			if next++; uint64(m.SeqID) != next-1 {
				t.Fatalf("the tail delivers %d in place of %d", m.SeqID, next-1)
			}
		}
	}
}

// The node speaks the protocol of Type=notify-reload, and does not wait for its cluster to say that it has started.
func TestSystemdIsNotified(t *testing.T) {
	socket := fmt.Sprint("@tidemark-test-", rand.Uint64())
	systemd := must.Get(net.ListenPacket("unixgram", socket))
	defer systemd.Close()
	t.Setenv("NOTIFY_SOCKET", socket)
	node := describe(t, 3).Nodes[0]
	hear := func(caused error, want string) {
		t.Helper()
		state := make([]byte, 256)
		err := errors.Join(caused, systemd.SetDeadline(time.Now().Add(patience)))
		n, _, unread := systemd.ReadFrom(state)
		if err = errors.Join(err, unread); err != nil || !strings.HasPrefix(string(state[:n]), want) {
			t.Fatalf("systemd hears %q, %v; want %q", state[:n], err, want)
		}
	}
	hear(node.Start(), "READY=1")
	wantFailure(t, tidemark(t, "", "health", "--http-listen", node.HTTPListen), 1, "waiting to form a cluster")
	wantFailure(t, tidemark(t, "", "health", "--http-listen", node.HTTPListen, "--live"), 0)
	hear(node.Signal(syscall.SIGHUP), "RELOADING=1\nMONOTONIC_USEC=")
	hear(nil, "READY=1")
	hear(node.Stop(testContext(t, patience)), "STOPPING=1")
}
