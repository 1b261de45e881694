//go:build gates

package compat

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"tidemark/testbed/localcluster"
)

// diskReserve keeps the ballast files of the nodes small.
const diskReserve = "16MiB"

// cluster is a cluster of processes, and the program that calls it.
type cluster struct {
	*localcluster.Cluster
	t   *testing.T
	dir string
	// client is the program of the commands.
	client string
}

// describe describes a cluster without starting it. Its processes end with the test.
func describe(t *testing.T, nodes, client string, n int, args ...string) *cluster {
	t.Helper()
	c := &cluster{t: t, dir: t.TempDir(), client: client}
	c.Cluster = must(localcluster.New(nodes, c.dir, n, 0))(t)
	for _, node := range c.Nodes {
		node.Args = slices.Concat(node.Args, []string{"--disk-reserve", diskReserve}, args)
	}
	t.Cleanup(func() {
		ended, cancel := context.WithCancel(context.Background())
		cancel()
		_ = c.Stop(ended) // it reports that it has killed them
		if !t.Failed() {
			return
		}
		for _, node := range c.Nodes {
			log := strings.Split(strings.TrimSpace(node.Log()), "\n")
			t.Logf("the last lines of %s:\n%s", node.ID, strings.Join(log[max(0, len(log)-5):], "\n"))
		}
	})
	return c
}

// within returns a context that ends a hang.
func within(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	t.Cleanup(cancel)
	return ctx
}

func (c *cluster) start() {
	c.t.Helper()
	check(c.t, c.Start(within(c.t)))
	if c.Certificates != nil {
		must(c.Certificates.FirstKey(within(c.t), c.Endpoints()))(c.t)
	}
}

// stopAndCheck stops the cluster, and checks the data directory of each node.
func (c *cluster) stopAndCheck() {
	c.t.Helper()
	check(c.t, c.Stop(within(c.t)))
	for _, node := range c.Nodes {
		c.cli("check --data-dir %s", node.DataDir)
	}
}

// startGateway adds a gateway, and returns it with its URL.
func (c *cluster) startGateway() (*localcluster.Gateway, string) {
	c.t.Helper()
	addresses := must(localcluster.FreeAddresses(2))(c.t)
	return must(c.StartGateway(within(c.t), addresses[0], addresses[1]))(c.t), c.url(addresses[0])
}

func (c *cluster) url(address string) string {
	if c.Certificates != nil {
		return "https://" + address
	}
	return "http://" + address
}

// flags returns the flags by which a command reaches the first node as the admin, and prints JSON.
func (c *cluster) flags() []string {
	flags := []string{"--endpoints", c.Nodes[0].Listen, "--timeout", patience.String(), "--output", "json"}
	if c.Certificates != nil {
		flags = append(flags, "--ca", c.Certificates.AdminFiles.CA, "--token-file", c.Certificates.KeyFile())
	}
	return flags
}

// cli runs a command that must succeed, and returns its output. No argument has a space.
func (c *cluster) cli(format string, args ...any) string {
	c.t.Helper()
	return output(c.t, c.dir, c.client, append(c.flags(), strings.Fields(fmt.Sprintf(format, args...))...)...)
}
