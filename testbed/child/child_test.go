package child

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

func shell(t *testing.T, script string) *Process {
	t.Helper()
	p, err := Start("script", filepath.Join(t.TempDir(), "log"), exec.Command("/bin/sh", "-c", script), nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := p.Kill(); err != nil {
			t.Error(err)
		}
	})
	return p
}

// waitFor waits until the script has made the file.
func waitFor(t *testing.T, p *Process, path string) {
	t.Helper()
	ready := func(context.Context) error { _, err := os.Stat(path); return err }
	if err := p.WaitReady(t.Context(), ready); err != nil {
		t.Fatal(err)
	}
}

func TestWaitReadyReportsTheEnd(t *testing.T) {
	p := shell(t, "echo no such option; exit 3")
	err := p.WaitReady(t.Context(), func(context.Context) error { return errors.New("refused") })
	if err == nil || !strings.Contains(err.Error(), "exit status 3") || !strings.Contains(err.Error(), p.LogPath) {
		t.Errorf("%v", err)
	}
	if err == nil || !strings.Contains(err.Error(), "no such option") {
		t.Errorf("the error does not name the cause: %v", err)
	}
	if log, err := os.ReadFile(p.LogPath); err != nil || string(log) != "no such option\n" {
		t.Errorf("the log is %q, %v", log, err)
	}
}

func TestAFailureQuotesOnlyTheOwnLastLine(t *testing.T) {
	log := filepath.Join(t.TempDir(), "log")
	for _, run := range []struct{ script, want string }{
		{"seq 5000; echo port in use; echo; exit 1", `script ended with exit status 1 after "port in use"; see `},
		{"exit 2", "script ended with exit status 2; see "},
	} {
		p, err := Start("script", log, exec.Command("/bin/sh", "-c", run.script), nil)
		if err != nil {
			t.Fatal(err)
		}
		if err := p.WaitSuccess(t.Context()); err == nil || err.Error() != run.want+log {
			t.Errorf("got %v, want %s", err, run.want)
		}
	}
}

func TestWaitReadyReportsTheLastError(t *testing.T) {
	refused := errors.New("refused")
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	err := shell(t, "sleep 60").WaitReady(ctx, func(context.Context) error { return refused })
	if !errors.Is(err, refused) || !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("%v", err)
	}
}

func TestStop(t *testing.T) {
	for name, test := range map[string]struct {
		trap, want string
		status     int
	}{
		"in order":       {"exit 0", "", 0},
		"with a failure": {"exit 3", "exit status 3", 3},
		"by force":       {"", "did not end", -1},
	} {
		t.Run(name, func(t *testing.T) {
			ready := filepath.Join(t.TempDir(), "ready")
			p := shell(t, "trap '"+test.trap+"' TERM; touch "+ready+"; while true; do sleep 0.01; done")
			waitFor(t, p, ready)
			patience := 20 * time.Second
			if test.status < 0 {
				patience = 50 * time.Millisecond
			}
			ctx, cancel := context.WithTimeout(t.Context(), patience)
			defer cancel()
			err := p.Stop(ctx)
			if (err == nil) != (test.want == "") || err != nil && !strings.Contains(err.Error(), test.want) {
				t.Errorf("stopped with %v, want %q", err, test.want)
			}
			if p.Running() || p.Status != test.status || p.Ended.Before(p.Started) {
				t.Errorf("running %v, status %d, started %v, ended %v", p.Running(), p.Status, p.Started, p.Ended)
			}
			if err := p.Stop(t.Context()); err != nil {
				t.Errorf("stopped twice: %v", err)
			}
		})
	}
}

// A process that was never started can be treated like one that has ended.
func TestNeverStarted(t *testing.T) {
	var p *Process
	if p.Running() || p.PID() != 0 || p.Exited() != nil {
		t.Error("a process that was never started is running")
	}
	if err := errors.Join(p.Signal(syscall.SIGTERM), p.Kill(), p.Stop(t.Context())); err != nil {
		t.Error(err)
	}
	if _, err := p.Wait(t.Context()); err == nil {
		t.Error("waited for a process that was never started")
	}
}

func TestStartFails(t *testing.T) {
	p, err := Start("nobody", filepath.Join(t.TempDir(), "log"), exec.Command("/no/such/program"), nil)
	if p != nil || err == nil || !strings.Contains(err.Error(), "start nobody") {
		t.Errorf("%v, %v", p, err)
	}
}
