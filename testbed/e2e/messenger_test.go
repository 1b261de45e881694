//go:build e2e

package e2e

import (
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/coder/websocket"

	"tidemark/examples/chat"
	"tidemark/testbed/localcluster"
	"tidemark/testbed/must"
)

// messengerReader follows docs/start/messenger.md, in a directory and on ports of its own.
type messengerReader struct {
	*testing.T
	// tree has the page and the source of its programs.
	tree string
	dir  string
	port int
	// exports are the lines so far that change the shell.
	exports string
}

func (m *messengerReader) address(offset int) string { return fmt.Sprint("127.0.0.1:", m.port+offset) }

func (m *messengerReader) command(line string) *exec.Cmd {
	cmd := exec.Command("sh", "-c", m.exports+line)
	cmd.Dir = m.tree
	return cmd
}

func (m *messengerReader) run(line string) string {
	out, err := m.command(line).CombinedOutput()
	if err != nil {
		m.Fatalf("$ %s\n%v\n%s", line, err, out)
	}
	return string(out)
}

// serve runs a command until the test ends, and waits until it is ready.
func (m *messengerReader) serve(line string) {
	log := must.Get(os.CreateTemp(m.dir, "log"))
	defer log.Close()
	cmd := m.command("exec " + line)
	cmd.Stdout = log
	cmd.Stderr = log
	if err := cmd.Start(); err != nil {
		m.Fatal(err)
	}
	m.Cleanup(func() {
		_ = cmd.Process.Signal(syscall.SIGTERM)
		_ = cmd.Wait() // a signal has ended it
	})
	eventually(m.T, 2*patience, func() error {
		printed := string(must.Get(os.ReadFile(log.Name())))
		if strings.Contains(printed, "Ctrl-C") {
			return nil
		}
		offset, listens := map[string]int{"./chat-server": 8, "nginx": 29}[strings.Fields(line)[0]]
		if listens {
			if connection, err := net.Dial("tcp", m.address(offset)); err == nil {
				return connection.Close()
			}
		}
		return fmt.Errorf("%s is not ready:\n%s", line, printed)
	})
}

func (m *messengerReader) follow(block, kind, text string) (commands int) {
	switch kind {
	case "sh":
		m.serve(text)
	case "nginx":
		must.Get(0, os.WriteFile(filepath.Join(m.dir, "nginx.conf"), []byte(text), 0o600))
	case "console":
		for _, command := range transcripts(block) {
			commands++
			if strings.HasPrefix(command.line, "export ") {
				m.exports += command.line + "\n"
			} else if printed := m.run(command.line); printed != command.output {
				m.Fatalf("$ %s\nprints\n%s\nand the page shows\n%s", command.line, printed, command.output)
			}
		}
	}
	return commands
}

// The commands of the page build a messenger, those of its server's README use it, and all print what the pages show.
func TestMessengerPage(t *testing.T) { followMessengerPage(t, root) }

func followMessengerPage(t *testing.T, tree string) {
	t.Parallel()
	for _, tool := range []string{"curl", "jq", "openssl", "nginx"} {
		if _, err := exec.LookPath(tool); err != nil {
			missing(t, tool)
		}
	}
	// dev uses thirty consecutive ports for nodes and gateways, below those of the other tests' nodes.
	m := &messengerReader{T: t, tree: tree, dir: t.TempDir(), port: 10_000 + 30*rand.IntN(300)}
	bin := t.TempDir()
	must.Get(0, os.Symlink(program, filepath.Join(bin, "tidemark")))
	page := strings.NewReplacer(
		"build/messenger", m.dir, "$PWD/bin", bin,
		"--data-dir data", fmt.Sprint("--data-dir data --base-port ", m.port),
		"127.0.0.1:7400", m.address(0), "127.0.0.1:7405", m.address(5), "127.0.0.1:7415", m.address(15),
		"127.0.0.1:7408", m.address(8), "127.0.0.1:8080", m.address(29),
	).Replace(readTree(t, tree, "docs/start/messenger.md") + readTree(t, tree, "examples/chat/server/README.md"))
	commands := 0
	for _, block := range regexp.MustCompile("(?s)```(\\w+)\n(.*?)```\n").FindAllStringSubmatch(page, -1) {
		commands += m.follow(block[0], block[1], block[2])
	}
	if commands < 20 {
		t.Fatalf("found only %d commands", commands)
	}

	// The page's socket passes nginx.
	ctx, site := testContext(t, patience), "http://"+m.address(29)
	socket, _, err := websocket.Dial(ctx, site+"/tidemark/v1/connect",
		&websocket.DialOptions{HTTPHeader: map[string][]string{"Origin": {site}}})
	if err != nil {
		t.Fatal(err)
	}
	socket.CloseNow()

	// The page gives each grant that the browser's tests run with.
	before := m.run("tidemark grants")
	certificates := must.Get(localcluster.OpenCertificates(filepath.Join(m.dir, "data", "certs")))
	admin := must.Get(certificates.AsAdmin.Client([]string{m.address(0)}))
	defer admin.Close()
	must.Get(0, chat.Setup(ctx, admin))
	if after := m.run("tidemark grants"); after != before {
		t.Errorf("the page gives\n%s\nand the chat needs\n%s", before, after)
	}
}
