//go:build e2e

package e2e

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"tidemark/testbed/must"
)

// demo runs the program behind `make demo`, with dir for its temporary files.
func demo(t *testing.T, dir, input string) ([]byte, error) {
	t.Helper()
	binary := filepath.Join(t.TempDir(), "demo")
	if out, err := exec.Command("go", "build", "-C", filepath.Join(root, "bench"), "-o", binary, "./cmd/demo").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	cmd := exec.CommandContext(testContext(t, 3*patience), binary, "--binary", program, "--input", input)
	cmd.Env = append(cmd.Environ(), "TMPDIR="+dir)
	return cmd.CombinedOutput()
}

// The demo ends by itself, delivers what it promises, and leaves nothing behind.
func TestDemo(t *testing.T) {
	dir := t.TempDir()
	out, err := demo(t, dir, filepath.Join(root, "testdata", "irc-sample.jsonl.gz"))
	if err != nil || !bytes.HasSuffix(out, []byte("\ndemo: OK\n")) {
		t.Fatalf("%v\n%s", err, out)
	}
	for _, want := range []string{"killed the leader n", " leads, ", "has caught up", "all 10585 messages are acknowledged"} {
		if !bytes.Contains(out, []byte(want)) {
			t.Errorf("it does not say %q:\n%s", want, out)
		}
	}
	if left, _ := filepath.Glob(filepath.Join(dir, "*")); len(left) != 0 {
		t.Errorf("it left %v", left)
	}
}

// A demo with an invalid input fails and names the line.
func TestDemoFails(t *testing.T) {
	t.Parallel()
	out, err := demo(t, t.TempDir(), "doc.go")
	if err == nil || !bytes.Contains(out, []byte("doc.go: line 1")) {
		t.Errorf("%v\n%s", err, out)
	}
}

// startDev starts `tidemark dev` and returns it with the process ids of its nodes.
func startDev(t *testing.T) (*exec.Cmd, []int) {
	t.Helper()
	// Its nodes use thirty consecutive ports, below those of the other tests' nodes.
	port := strconv.Itoa(10_000 + 30*rand.IntN(300))
	cmd := exec.Command(program, "dev", "--data-dir", t.TempDir(), "--base-port", port)
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Process.Kill() })
	pid := regexp.MustCompile(`^n\d .* (\d+)$`)
	var pids []int
	for lines := bufio.NewScanner(out); lines.Scan(); {
		if found := pid.FindStringSubmatch(lines.Text()); found != nil {
			n, err := strconv.Atoi(found[1])
			if err != nil {
				t.Fatal(err)
			}
			pids = append(pids, n)
		}
		if strings.Contains(lines.Text(), "Ctrl-C") {
			break
		}
	}
	if len(pids) != 3 {
		t.Fatalf("dev runs %v, want three nodes", pids)
	}
	return cmd, pids
}

func wantGone(t *testing.T, pids []int) {
	t.Helper()
	for _, pid := range pids {
		eventually(t, patience, func() error {
			if err := syscall.Kill(pid, 0); !errors.Is(err, syscall.ESRCH) {
				return fmt.Errorf("node process %d is still there", pid)
			}
			return nil
		})
	}
}

// Ctrl-C stops all nodes of a local cluster, and so does the death of the process that runs them.
func TestDevLeavesNothingRunning(t *testing.T) {
	cmd, pids := startDev(t)
	if err := cmd.Process.Signal(syscall.SIGINT); err != nil {
		t.Fatal(err)
	}
	if err := cmd.Wait(); err != nil {
		t.Errorf("after Ctrl-C: %v", err)
	}
	wantGone(t, pids)

	cmd, pids = startDev(t)
	if err := cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = cmd.Wait()
	wantGone(t, pids)
}

// The lines that a secure local cluster prints are all that a command needs, also after a restart.
func TestDevSecure(t *testing.T) {
	dir, port := t.TempDir(), strconv.Itoa(10_000+30*rand.IntN(300))
	for range 2 {
		cmd := exec.Command(program, "dev", "--secure", "--nodes", "1", "--data-dir", dir, "--base-port", port)
		lines := bufio.NewScanner(must.Get(cmd.StdoutPipe()))
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		script := ""
		for lines.Scan() && !strings.Contains(lines.Text(), "Ctrl-C") {
			if strings.HasPrefix(lines.Text(), "export ") {
				script += lines.Text() + "\n"
			}
		}
		out, err := exec.Command("sh", "-c",
			script+program+" can admin && unset TIDEMARK_TOKEN_FILE && ! "+program+" timelines").CombinedOutput()
		if err != nil || !strings.HasPrefix(string(out), "yes\n") ||
			!strings.Contains(string(out), "credentials are missing") {
			t.Errorf("%s%s%v", script, out, err)
		}
		if err := errors.Join(cmd.Process.Signal(syscall.SIGINT), cmd.Wait()); err != nil {
			t.Fatal(err)
		}
	}
}

// A local cluster that was created with other options is not started: its members would never find
// each other.
func TestDevKnowsHowItsClusterWasMade(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "made-with"), []byte("--nodes 1 --base-port 7400"), 0o644); err != nil {
		t.Fatal(err)
	}
	wantFailure(t, tidemark(t, "", "dev", "--nodes", "3", "--data-dir", dir), 2, "made with --nodes 1 --base-port 7400")
}
