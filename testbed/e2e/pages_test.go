//go:build e2e

package e2e

import (
	"errors"
	"fmt"
	"net"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"tidemark/testbed/localcluster"
	"tidemark/testbed/must"
	"tidemark/testbed/repo/compat"
)

// The commands of the tutorial print what the page shows. The leader is killed where the page says so.
func TestTutorial(t *testing.T) { followTutorial(t, root) }

// The Start pages of the latest release, with its programs, work against the nodes of this tree. Those of the frontend
// need Python, and are followed in package sdk.
func TestStartPagesOfTheLatestRelease(t *testing.T) {
	t.Parallel()
	released := t.TempDir()
	if err := compat.Baseline().Unpack(t.Context(), released); errors.Is(err, compat.ErrNoHistory) {
		missing(t, "the history of the repository")
	} else if err != nil {
		t.Fatal(err)
	}
	t.Run("quick start", func(t *testing.T) { followQuickStart(t, released) })
	t.Run("backend", func(t *testing.T) { followTutorial(t, released) })
	t.Run("messenger", func(t *testing.T) { followMessengerPage(t, released) })
}

// followTutorial takes the page and its program from a source tree.
func followTutorial(t *testing.T, tree string) {
	t.Parallel()
	if _, err := exec.LookPath("curl"); err != nil {
		missing(t, "curl")
	}
	c := start(t, 3)
	shell := c.shell("127.0.0.1:8080", c.startBackend(tree))
	before, after, _ := strings.Cut(readTree(t, tree, "docs/start/backend.md"), "Lose the leader\n")
	run := func(part string, least int, shell func(string) (string, error)) {
		commands := transcripts(part)
		if len(commands) < least {
			t.Fatalf("found only %d commands", len(commands))
		}
		for _, command := range commands {
			if printed, err := shell(command.line); err != nil || printed != command.output {
				t.Errorf("$ %s\nprints (%v)\n%s\nand the page shows\n%s", command.line, err, printed, command.output)
			}
		}
	}
	run(before, 15, shell)
	if err := c.leader(c.client()).Kill(); err != nil {
		t.Fatal(err)
	}
	run(after, 1, duringElection(shell))
}

// The commands of the quick start print what the page shows, before and after the leader is killed.
func TestQuickStart(t *testing.T) { followQuickStart(t, root) }

func followQuickStart(t *testing.T, tree string) {
	t.Parallel()
	c := start(t, 3)
	before, after, _ := strings.Cut(readTree(t, tree, "docs/start/quick-start.md"), "kill -9 PID\n")
	shell := c.shell()
	run := func(part string, least int, shell func(string) (string, error)) {
		commands := transcripts(part)
		if len(commands) < least {
			t.Fatalf("found only %d commands", len(commands))
		}
		for _, command := range commands {
			if printed, err := shell(command.line); err != nil || settled(printed) != settled(command.output) {
				t.Errorf("$ %s\nprints (%v)\n%s\nand the page shows\n%s", command.line, err, printed, command.output)
			}
		}
	}
	run(before, 8, shell)
	if err := c.leader(c.client()).Kill(); err != nil {
		t.Fatal(err)
	}
	run(after, 3, duringElection(shell))
}

// duringElection accepts both answers that the pages allow for an append. A follower may pass it on to the new leader
// while the SDK sends it there too, and the second attempt is then a duplicate. The SeqId shows that it is stored once.
func duringElection(shell func(string) (string, error)) func(string) (string, error) {
	firstAttempt := strings.NewReplacer(`"duplicate":true`, `"duplicate":false`, "Z  true ", "Z  false ")
	return func(line string) (string, error) {
		printed, err := shell(line)
		return firstAttempt.Replace(printed), err
	}
}

// startBackend runs examples/backend of a source tree, and returns its address.
func (c *testCluster) startBackend(tree string) string {
	t := c.t
	binary := filepath.Join(t.TempDir(), "backend")
	build := exec.Command("go", "build", "-C", tree, "-trimpath", "-o", binary, "./examples/backend")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	address := must.Get(localcluster.FreeAddresses(1))[0]
	endpoints := strings.Join(c.Endpoints(), ",")
	backend := exec.CommandContext(t.Context(), binary, "-listen", address, "-endpoints", endpoints)
	if err := backend.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = backend.Wait() }) // the end of the context has killed it
	eventually(t, patience, func() error {
		connection, err := net.Dial("tcp", address)
		if err != nil {
			return err
		}
		return connection.Close()
	})
	return address
}

// The reference of metrics is generated from the source. It has every metric that a node serves, with its type.
func TestMetricsPage(t *testing.T) {
	t.Parallel()
	c := start(t, 1)
	c.cli("", "append", "conv/1", "hello")
	_, served, err := c.Nodes[0].HTTPGet(t.Context(), "/metrics")
	types := regexp.MustCompile(`# TYPE (tidemark_\w+) (\w+)`).FindAllStringSubmatch(served, -1)
	if err != nil || len(types) < 50 {
		t.Fatalf("found %d metrics: %v", len(types), err)
	}
	page := readRoot(t, "docs/reference/metrics.md")
	for _, metric := range types {
		if !strings.Contains(page, fmt.Sprintf("| `%s` | %s |", metric[1], metric[2])) {
			t.Errorf("docs/reference/metrics.md lacks the %s %s; run make fix-generated", metric[2], metric[1])
		}
	}
}

// The README promises that the demo checks every node.
func TestMakeDemoChecksEveryNode(t *testing.T) {
	ctx := testContext(t, 10*patience)
	demo := exec.CommandContext(ctx, "make", "--silent", "--old-file=build", "BIN="+program, "demo")
	demo.Dir = root
	out, err := demo.CombinedOutput()
	if err != nil || strings.Count(string(out), "every one once") != 3 || !strings.HasSuffix(string(out), "demo: OK\n") {
		t.Errorf("%v\n%s", err, out)
	}
}
