package process

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"tidemark/testbed/child"
	"tidemark/testbed/localcluster"
)

// Command describes a server to start.
type Command struct {
	// Name is what errors call the server.
	Name string
	Path string
	Args []string
	// Log is the file that its standard output and standard error are appended to.
	Log string
	// As is the user that it runs as; nil means the runner's own.
	As *syscall.Credential
	// Death is the signal that it gets when the runner is gone; 0 means SIGKILL.
	Death syscall.Signal
}

// Process is a started server.
type Process struct{ *child.Process }

// Start starts a server and returns without waiting for it to serve.
func Start(c Command) (*Process, error) {
	cmd := exec.Command(c.Path, c.Args...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: c.Death, Credential: c.As}
	p, err := child.Start(c.Name, c.Log, cmd, nil)
	if err != nil {
		return nil, err
	}
	return &Process{p}, nil
}

// FreeAddresses returns n addresses on loopback that nobody listens on.
func FreeAddresses(n int) ([]string, error) { return localcluster.FreeAddresses(n) }

// Run runs a command to its end, as another user if as is not nil. An error has the command's
// output.
func Run(ctx context.Context, as *syscall.Credential, path string, args ...string) error {
	cmd := exec.CommandContext(ctx, path, args...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: as}
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", path, err, out)
	}
	return nil
}

// Output runs a command to its end, and returns its standard output. The command does not outlive the
// runner. An error has the last line of its standard error.
func Output(ctx context.Context, path string, args ...string) ([]byte, error) {
	var out, log bytes.Buffer
	cmd := exec.CommandContext(ctx, path, args...)
	cmd.Stdout, cmd.Stderr = &out, &log
	err := child.StartBound(cmd, nil)
	if err == nil {
		err = cmd.Wait()
	}
	if err != nil {
		said := strings.TrimSpace(log.String())
		return nil, fmt.Errorf("%s: %w: %s", filepath.Base(path), err, said[strings.LastIndexByte(said, '\n')+1:])
	}
	return out.Bytes(), nil
}

// WaitReady calls ready until it returns nil. It fails when the server ends or ctx is done. The
// error has the end of the log, because the log is deleted with everything else that a run wrote.
func (p *Process) WaitReady(ctx context.Context, ready func(context.Context) error) error {
	if err := p.Process.WaitReady(ctx, ready); err != nil {
		return fmt.Errorf("%w, which ends with:\n%s", err, tail(p.LogPath))
	}
	return nil
}

// tail returns the end of a log.
func tail(path string) string {
	const most = 2000
	text, err := os.ReadFile(path)
	if err != nil {
		return err.Error()
	}
	return string(text[max(0, len(text)-most):])
}

// stopTimeout is how long a server may take to end after a signal. Its data is thrown away, so
// killing it then does no harm.
const stopTimeout = 10 * time.Second

// stop sends the signal and waits until the server has ended. It kills the server after
// stopTimeout, and every process that the server leaves behind in its group.
func (p *Process) stop(signal syscall.Signal) error {
	defer func() { _ = syscall.Kill(-p.PID(), syscall.SIGKILL) }()
	if err := p.Signal(signal); err != nil {
		return err
	}
	select {
	case <-p.Exited():
		return nil
	case <-time.After(stopTimeout):
		return p.Kill()
	}
}

// Group is the servers of one cluster.
type Group []*Process

// Start starts a server and adds it to the group.
func (g *Group) Start(c Command) (*Process, error) {
	p, err := Start(c)
	if err == nil {
		*g = append(*g, p)
	}
	return p, err
}

// PIDs returns the process ids of all servers.
func (g Group) PIDs() []int {
	pids := make([]int, len(g))
	for i, p := range g {
		pids[i] = p.PID()
	}
	return pids
}

// Stop sends the signal to all servers at once and waits until they have ended.
func (g Group) Stop(signal syscall.Signal) error {
	errs := make([]error, len(g))
	var stopping sync.WaitGroup
	for i, p := range g {
		stopping.Go(func() { errs[i] = p.stop(signal) })
	}
	stopping.Wait()
	return errors.Join(errs...)
}
