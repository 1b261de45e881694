package e2e

import (
	"bytes"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"tidemark/internal/localcluster"
)

// root is the module's directory, as seen from this package.
const root = "../.."

// readmeAddresses are the client addresses that README.md names: those of `make run`.
var readmeAddresses = []string{"127.0.0.1:7400", "127.0.0.1:7410", "127.0.0.1:7420"}

var updateReadme = flag.Bool("update", false, "write what the commands of a page print into it")

func readRoot(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// TestReadmeConsole runs each command of README.md's console blocks, in order, on one cluster,
// and compares what it prints with what the README shows. Only values that differ in each run
// may differ, such as times and addresses; see varying.
func TestReadmeConsole(t *testing.T) { start(t, 3).runConsole("README.md", 7) }

// runConsole runs the commands of a page, of which there must be at least some.
func (c *testCluster) runConsole(name string, least int) {
	t := c.t
	page := readRoot(t, name)
	commands := transcripts(page)
	if len(commands) < least {
		t.Fatalf("%s has only %d commands", name, len(commands))
	}
	shell := c.readmeShell()
	for _, command := range commands {
		if strings.HasPrefix(command.line, serveCommand) {
			continue // it does not end: TestReadmeServe runs it
		}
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

// grpcurlPath downloads and builds grpcurl, and returns where it is.
func grpcurlPath(t *testing.T) string {
	t.Helper()
	grpcurl := exec.Command("go", "tool", "-modfile=tools/go.mod", "-n", "grpcurl")
	grpcurl.Dir = root
	path, err := grpcurl.Output()
	if err != nil {
		t.Fatalf("build grpcurl: %v", err)
	}
	return strings.TrimSpace(string(path))
}

// readmeShell returns a function that runs a command of README.md against the cluster, with the
// program under test, and returns its output.
func (c *testCluster) readmeShell() func(line string) (string, error) {
	c.t.Helper()
	return c.shell("grpcurl ", grpcurlPath(c.t)+" ")
}

// shell is readmeShell without grpcurl, which takes long to build. It also replaces the given pairs of texts.
func (c *testCluster) shell(replace ...string) func(line string) (string, error) {
	replace = append(replace,
		"bin/tidemark", program,
		"make ", "make --silent --old-file=build BIN="+program+" ", // the program is built already
	)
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

// serveCommand begins the README's command that starts the first node of a cluster.
const serveCommand = "tidemark serve "

// TestReadmeServe starts the README's node n1, and n2 and n3 by the same command with their own
// name and address. They form a cluster.
func TestReadmeServe(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux has all of 127.0.0.0/8 on loopback")
	}
	var serve string
	for _, command := range transcripts(readRoot(t, "README.md")) {
		if strings.HasPrefix(command.line, serveCommand) {
			serve = command.line
		}
	}
	if serve == "" {
		t.Fatalf("README.md does not show %q", serveCommand)
	}
	c := describe(t, 3)
	network := fmt.Sprintf("127.%d.%d.", 1+rand.IntN(250), rand.IntN(250))
	certs := t.TempDir() + "/"
	c.Certificates = must(localcluster.OpenCertificates(certs))
	for i, node := range c.Nodes {
		must(c.Certificates.NodeArgs(node.ID, fmt.Sprint(network, i+1)))
	}
	c.serveLike(serve, network, certs)
	c.useKey()
	c.cli("", "append", "conv/1", "hello")
}

// TestReadmeProgram runs the README's program, which is examples/hello.
func TestReadmeProgram(t *testing.T) {
	example := readRoot(t, "examples/hello/main.go")
	_, program, _ := strings.Cut(example, "package main")
	if !strings.Contains(readRoot(t, "README.md"), "```go\npackage main"+program+"```\n") {
		t.Error("the program in README.md is not that of examples/hello/main.go")
	}
	c := start(t, 3)
	for i, node := range c.Nodes {
		example = strings.ReplaceAll(example, readmeAddresses[i], node.Listen)
	}
	file := filepath.Join(t.TempDir(), "main.go")
	if err := os.WriteFile(file, []byte(example), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("go", "run", file)
	cmd.Dir = root
	out, err := cmd.CombinedOutput()
	if err != nil || !bytes.Contains(out, []byte("1 alice: hello\n")) {
		t.Errorf("%v\n%s", err, out)
	}
}
