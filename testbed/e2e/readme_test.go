package e2e

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// root is the module's directory, as seen from this package.
const root = "../.."

// readmeAddresses are the client addresses that README.md names: those of `make run`.
var readmeAddresses = []string{"127.0.0.1:7400", "127.0.0.1:7410", "127.0.0.1:7420"}

var updateReadme = flag.Bool("update", false, "write what the commands of a page print into it")

func readRoot(t *testing.T, name string) string { return readTree(t, root, name) }

func readTree(t *testing.T, tree, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(tree, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// TestReadmeConsole runs each command of README.md's console blocks, in order, on one cluster,
// and compares what it prints with what the README shows. Only values that differ in each run
// may differ, such as times and addresses; see varying.
func TestReadmeConsole(t *testing.T) {
	t.Parallel()
	start(t, 3).runConsole("README.md", 5)
}

// runConsole runs the commands of a page, of which there must be at least some. It replaces the given pairs of texts
// in them.
func (c *testCluster) runConsole(name string, least int, replace ...string) {
	t := c.t
	page := readRoot(t, name)
	commands := transcripts(page)
	if len(commands) < least {
		t.Fatalf("%s has only %d commands", name, len(commands))
	}
	shell := c.shell(replace...)
	for _, command := range commands {
		printed, err := shell(command.line)
		if err != nil {
			t.Errorf("%s: %v\n%s", command.line, err, printed)
		} else if settled(printed) != settled(command.output) {
			if *updateReadme {
				page = strings.Replace(page, command.text(), "$ "+command.line+"\n"+printed, 1)
				continue
			}
			t.Errorf("$ %s\nprints\n%s\nand %s shows\n%s\nRun this test with -update.", command.line, printed, name,
				command.output)
		}
	}
	if *updateReadme {
		if err := os.WriteFile(filepath.Join(root, name), []byte(page), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// shell returns a function that runs a command of a page against the cluster, with the program under test, and
// returns its output. It also replaces the given pairs of texts.
func (c *testCluster) shell(replace ...string) func(line string) (string, error) {
	replace = append(replace, "bin/tidemark", program)
	for i, node := range c.Nodes {
		replace = append(replace, readmeAddresses[i], node.Listen, fmt.Sprintf("127.0.0.1:74%d2", i), node.HTTPListen)
	}
	for i, g := range c.Gateways {
		replace = append(replace,
			fmt.Sprintf("127.0.0.1:74%d5", i), g.Listen, fmt.Sprintf("127.0.0.1:74%d6", i), g.AdminListen)
	}
	return func(line string) (string, error) {
		cmd := exec.CommandContext(testContext(c.t, 3*patience), "sh", "-c", strings.NewReplacer(replace...).Replace(line))
		cmd.Dir = root
		cmd.Env = append(os.Environ(), "TIDEMARK_ENDPOINTS="+strings.Join(c.Endpoints(), ","))
		out, err := cmd.CombinedOutput()
		return string(out), err
	}
}

// TestHelloProgram runs the Go program of docs/build/sdks.md, which is examples/hello.
func TestHelloProgram(t *testing.T) {
	t.Parallel()
	example := readRoot(t, "examples/hello/main.go")
	_, program, _ := strings.Cut(example, "package main")
	if !strings.Contains(readRoot(t, "docs/build/sdks.md"), "```go\npackage main"+program+"```\n") {
		t.Error("the program in docs/build/sdks.md is not that of examples/hello/main.go")
	}
	c := start(t, 3)
	for i, node := range c.Nodes {
		example = strings.ReplaceAll(example, readmeAddresses[i], node.Listen)
	}
	file := filepath.Join(t.TempDir(), "main.go")
	if err := os.WriteFile(file, []byte(example), 0o600); err != nil {
		t.Fatal(err)
	}
	const want = "appended as 1\n1 alice: hello\nthe tail delivers 1\nbob has missed 1\nbob has read up to 1\n"
	cmd := exec.Command("go", "run", file)
	cmd.Dir = root
	out, err := cmd.CombinedOutput()
	if err != nil || !bytes.Contains(out, []byte(want)) {
		t.Errorf("%v\n%s", err, out)
	}
}
