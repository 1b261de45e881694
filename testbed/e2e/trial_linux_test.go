//go:build e2e

package e2e

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"tidemark/testbed/testbin"
)

// scriptBelow returns the first block of shell commands after a heading of a page.
func scriptBelow(t *testing.T, page, heading string) string {
	t.Helper()
	_, section, _ := strings.Cut(readRoot(t, page), "# "+heading+"\n")
	_, block, found := strings.Cut(section, "```sh\n")
	if !found {
		t.Fatalf("%s has no commands below %q", page, heading)
	}
	script, _, _ := strings.Cut(block, "```")
	return script
}

// The manual's commands for one machine form a secure cluster of three, and restore it to the state of a backup.
func TestTrialClusterIsFormedAndRestored(t *testing.T) {
	t.Parallel()
	if err := testbin.DependOnSources(); err != nil {
		t.Fatal(err)
	}
	script := "trap 'kill $(cat n?.pid); wait' EXIT\n" +
		scriptBelow(t, "docs/operate/production.md", "Trying it on one machine") +
		scriptBelow(t, "docs/operate/backup.md", "Practicing on one machine") +
		"echo voters: $(tidemark member list | grep -c '^n. *true')\n" +
		"unset TIDEMARK_CERT TIDEMARK_CERT_KEY\n" +
		"! tidemark read conv/practice\n"
	// The pages have fixed ports, so the test takes a loopback address of its own.
	host := fmt.Sprintf("127.%d.%d.1", 1+rand.IntN(250), rand.IntN(250))
	cmd := exec.CommandContext(testContext(t, 4*patience), "sh", "-ec", strings.ReplaceAll(script, "127.0.0.1", host))
	cmd.Dir = t.TempDir()
	cmd.Env = append(os.Environ(), "PATH="+filepath.Dir(program)+":"+os.Getenv("PATH"))
	// A timeout must also end the nodes that the shell has started.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for text, want := range map[string]int{
		"before the backup": 1, "after the backup": 0, "voters: 3\n": 1, "credentials are missing": 1,
	} {
		if got := strings.Count(string(out), text); got != want {
			t.Errorf("the output has %q %d times, want %d:\n%s", text, got, want, out)
		}
	}
}
