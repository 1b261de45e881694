//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"tidemark/testbed/localcluster"
)

// Members need only each other's Raft port: they accept writes although the advertised client
// addresses cannot be dialed from here. A member that returns under other addresses is found again,
// and ignores how it found the others at first.
func TestAddresses(t *testing.T) {
	t.Parallel()
	c := describe(t, 3)
	for i, node := range c.Nodes {
		node.Args = append(node.Args, "--advertise", fmt.Sprintf("192.0.2.%d:7400", i+1)) // of no machine (RFC 5737)
	}
	c.startAll()
	appendThrough := func(node *localcluster.Node) {
		t.Helper()
		if r := tidemark(t, "", "append", "conv/1", "hello", "--endpoints", node.Listen, "--timeout", "5s"); r.status != 0 {
			t.Errorf("append through %s: exit status %d\n%s%s", node.ID, r.status, r.stdout, r.stderr)
		}
	}
	for _, node := range c.Nodes {
		appendThrough(node)
	}

	moved := c.Nodes[2]
	if err := moved.Stop(testContext(t, patience)); err != nil {
		t.Fatal(err)
	}
	elsewhere, err := localcluster.New(program, t.TempDir(), 1, 0)
	if err != nil {
		t.Fatal(err)
	}
	to := elsewhere.Nodes[0]
	moved.Listen, moved.RaftListen, moved.HTTPListen = to.Listen, to.RaftListen, to.HTTPListen
	moved.Args = append(moved.Args, "--join", "192.0.2.9:7400")
	if err := moved.Start(); err != nil {
		t.Fatal(err)
	}
	if err := moved.WaitReady(testContext(t, patience)); err != nil {
		t.Fatal(err)
	}
	appendThrough(moved)
	cl := c.only(c.Nodes[0])
	eventually(t, patience, func() error {
		if member := c.member(cl, moved.ID); member.GetRaftAddress() != moved.RaftListen || !member.GetReachable() {
			return fmt.Errorf("%s is at %s, and the cluster has %v", moved.ID, moved.RaftListen, member)
		}
		return nil
	})
}

// A node reports which member it cannot reach, and at which address, while it can still serve.
func TestReadyzNamesWhoIsNotReached(t *testing.T) {
	t.Parallel()
	c := start(t, 3)
	away := c.Nodes[2]
	if err := away.Kill(); err != nil {
		t.Fatal(err)
	}
	want := fmt.Sprintf("%s is not reached at %s", away.ID, away.RaftListen)
	eventually(t, patience, func() error {
		status, body, err := c.Nodes[0].HTTPGet(testContext(t, 5*time.Second), "/readyz")
		if err != nil || status != 200 || !strings.Contains(body, want) {
			return fmt.Errorf("%d %q, %v; want %q", status, body, err, want)
		}
		return nil
	})
}
