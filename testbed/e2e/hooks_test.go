//go:build e2e

package e2e

import (
	"bufio"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"tidemark/messenger/hooks/hook"
	"tidemark/messenger/hooks/signature"
	"tidemark/testbed/localcluster"
	"tidemark/testbed/must"
)

// background runs a program until the test ends.
func background(t *testing.T, cmd *exec.Cmd) {
	t.Helper()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill() // it may have ended
		_ = cmd.Wait()
	})
}

// The commands of the pages on hooks print what they show. The cluster is secure, which theirs is not.
func TestHooksPage(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("curl"); err != nil {
		missing(t, "curl")
	}
	dir, port := t.TempDir(), 10_000+30*rand.IntN(300)
	example, events := filepath.Join(dir, "example"), filepath.Join(dir, "events")
	if out, err := exec.Command("go", "build", "-o", example, "tidemark/examples/hooks").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	address := must.Get(localcluster.FreeAddresses(1))[0]
	dev := exec.Command(program, "dev", "--secure", "--nodes", "1", "--hooks", "http://"+address,
		"--hooks-events", "corrected,reacted", "--data-dir", dir, "--base-port", fmt.Sprint(port))
	lines := bufio.NewScanner(must.Get(dev.StdoutPipe()))
	background(t, dev)
	exports := ""
	for lines.Scan() && !strings.Contains(lines.Text(), "Ctrl-C") {
		if strings.HasPrefix(lines.Text(), "export ") {
			exports += lines.Text() + "\n"
		}
	}
	endpoint := exec.Command(example, "-listen", address, "-secret-file", filepath.Join(dir, "hooks.secret"))
	printed := must.Get(os.Create(events))
	defer printed.Close()
	endpoint.Stdout = printed
	background(t, endpoint)

	page := readRoot(t, "docs/build/hooks.md") + readRoot(t, "docs/reference/hooks.md") +
		readRoot(t, "docs/build/push.md")
	commands := transcripts(page)
	if len(commands) < 10 || exports == "" {
		t.Fatalf("the page has %d commands, and dev exports %q", len(commands), exports)
	}
	local := strings.NewReplacer(
		"bin/tidemark", program, "build/events", events, "127.0.0.1:7404", fmt.Sprint("127.0.0.1:", port+4))
	for _, command := range commands {
		eventually(t, patience, func() error { // the status is that of the last report
			out, err := exec.CommandContext(testContext(t, patience), "sh", "-c", exports+local.Replace(command.line)).
				CombinedOutput()
			if err != nil || string(out) != command.output {
				return fmt.Errorf("$ %s\nprints (%v)\n%s\nand the page shows\n%s",
					command.line, err, out, command.output)
			}
			return nil
		})
	}
	code := regexp.MustCompile("(?s)```go\n(.*?)```").FindStringSubmatch(page)[1]
	words := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	if !strings.Contains(words(readRoot(t, "examples/hooks/main.go")), words(code)) {
		t.Errorf("the example does not have the page's code:\n%s", code)
	}
	if err := dev.Process.Signal(syscall.SIGINT); err != nil {
		t.Fatal(err)
	}
	if err := dev.Wait(); err != nil {
		t.Errorf("after Ctrl-C: %v", err)
	}
}

// A server is killed while its request is unanswered, and after it has reported. The next one sends the event again.
func TestHookServerIsKilledAmidARequest(t *testing.T) {
	t.Parallel()
	c := start(t, 1)
	var requests atomic.Int32
	var taken atomic.Pointer[hook.Request]
	endpoint := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var request hook.Request
		if json.NewDecoder(r.Body).Decode(&request) != nil {
			return
		}
		if requests.Add(1) == 1 {
			<-r.Context().Done()
			return
		}
		taken.Store(&request)
	}))
	t.Cleanup(endpoint.Close)
	secret := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret, []byte(signature.NewSecret()), 0o600); err != nil {
		t.Fatal(err)
	}
	serve := func() *exec.Cmd {
		admin := must.Get(localcluster.FreeAddresses(1))[0]
		cmd := exec.Command(program, "hooks", "serve", "--name", "h", "--url", endpoint.URL, "--secret-file", secret,
			"--lease", "3s", "--request-timeout", "10m", "--hooks-admin-listen", admin, "--endpoints", c.Endpoints()[0])
		background(t, cmd)
		eventually(t, patience, func() error { return localcluster.Ready(t.Context(), http.DefaultClient, admin) })
		return cmd
	}
	await := func(what string, holds func() bool) {
		eventually(t, patience, func() error {
			if !holds() {
				return fmt.Errorf("waiting for %s:\n%s", what, c.cli("", "hooks", "status"))
			}
			return nil
		})
	}
	first := serve()
	c.cli("", "append", "conv/1", "hello")
	await("the request", func() bool { return requests.Load() > 0 })
	for range 2 { // the first report may have begun before the request
		before := c.cli("", "hooks", "status", "-o", "json")
		await("a report", func() bool { return c.cli("", "hooks", "status", "-o", "json") != before })
	}
	if err := first.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	serve()
	await("the event", func() bool { return taken.Load() != nil })
	if events := taken.Load().Events; len(events) != 1 || events[0].Message.Body != "hello" {
		t.Errorf("the endpoint has %+v", events)
	}
}
