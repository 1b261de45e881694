//go:build gates

package compat

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"tidemark/testbed/localcluster"
)

// A cluster of the latest release is upgraded node by node, and goes back by the commands of docs/operate/upgrade.md.
// It then has what it had before the upgrade on every node, and takes writes.
func TestWayBack(t *testing.T) {
	t.Parallel()
	old := released(t, Baseline())
	installed := filepath.Join(t.TempDir(), "tidemark")
	install := func(binary string) {
		check(t, os.RemoveAll(installed))
		check(t, os.Symlink(binary, installed))
	}
	page := string(must(os.ReadFile(inTree(t, "docs", "operate", "upgrade.md")))(t))
	keep, goBack, _ := strings.Cut(page, "## Going back")

	install(old)
	c := describe(t, installed, today(t), 3)
	c.start()
	c.cli("append conv/1 before")
	kept := c.Nodes[1]
	c.wantBodies(kept, "before")

	check(t, kept.Stop(within(t)))
	runIndented(t, keep, kept, installed)
	install(today(t))
	c.start()
	for _, node := range c.Nodes {
		if node != kept {
			check(t, node.Stop(within(t)))
			c.start()
		}
	}
	c.cli("append conv/1 after")
	c.wantBodies(kept, "before after")

	check(t, c.Stop(within(t)))
	for _, node := range c.Nodes {
		check(t, os.Rename(node.DataDir, node.DataDir+".upgraded"))
		if node != kept {
			node.Args = []string{"--join", kept.Listen, "--disk-reserve", diskReserve}
		}
	}
	install(old)
	runIndented(t, goBack, kept, installed)
	c.start()
	c.cli("append conv/1 again")
	for _, node := range c.Nodes {
		c.wantBodies(node, "before again")
	}
}

// wantBodies waits until the node's own copy of conv/1 has the bodies, which are separated by spaces.
func (c *cluster) wantBodies(node *localcluster.Node, want string) {
	c.t.Helper()
	eventually(c.t, func() error {
		r := try(c.t, "", nil, c.client, "read", "conv/1", "--consistency", "local", "--endpoints", node.Listen,
			"--output", "jsonl")
		var bodies []string
		for _, message := range must(documents(r.stdout))(c.t) {
			bodies = append(bodies, fmt.Sprint(message.(map[string]any)["body"]))
		}
		if got := strings.Join(bodies, " "); got != want {
			return fmt.Errorf("%s has %q, want %q\n%s", node.ID, got, want, r.stderr)
		}
		return nil
	})
}

// runIndented runs the commands that stand in the list items of a page, for a node and with a binary.
func runIndented(t *testing.T, page string, node *localcluster.Node, binary string) {
	t.Helper()
	lines := regexp.MustCompile(`(?m)^ {7}\S.*\n`).FindAllString(page, -1)
	if len(lines) == 0 {
		t.Fatal("docs/operate/upgrade.md has no commands where the test expects them")
	}
	script := strings.NewReplacer("/var/lib/tidemark/data", node.DataDir, "tidemark recover", binary+" recover",
		`"n1"`, `"`+node.ID+`"`, "10.0.0.1:7401", node.RaftListen).Replace(strings.Join(lines, ""))
	output(t, t.TempDir(), "sh", "-ec", script)
}
