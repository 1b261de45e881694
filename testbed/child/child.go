// Package child runs child processes that do not outlive this process, however it ends. It knows
// nothing about what they are; testbed/localcluster runs nodes with it, and so do the test
// harnesses.
//
// On Linux the kernel kills the children of a process that has ended. On other systems, children of
// a process that is killed keep running.
package child

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"syscall"
	"time"
)

// Process is a child process. A nil Process is one that was never started. Its methods may be
// called concurrently.
type Process struct {
	// Name is what errors call the process.
	Name string
	// LogPath is the file with its standard output and standard error.
	LogPath string
	// Started is the time before the start.
	Started time.Time
	// Ended is when the process ended, and Status its exit status, -1 if a signal ended it. Both
	// may be read once Exited is closed.
	Ended  time.Time
	Status int

	process *os.Process
	exited  chan struct{}
	// logStart is where the output of this process begins, after that of earlier ones.
	logStart int64
}

// Start starts cmd and returns without waiting for it to serve. Its standard output and standard
// error are appended to the file at logPath. The function start starts cmd by calling StartBound;
// nil calls StartBound(cmd, nil).
func Start(name, logPath string, cmd *exec.Cmd, start func(*exec.Cmd) error) (*Process, error) {
	log, err := os.OpenFile(logPath, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return nil, err
	}
	defer log.Close()
	earlier, err := log.Stat()
	if err != nil {
		return nil, err
	}
	cmd.Stdout, cmd.Stderr = log, log
	if start == nil {
		start = func(cmd *exec.Cmd) error { return StartBound(cmd, nil) }
	}
	p := &Process{
		Name: name, LogPath: logPath, Started: time.Now(),
		exited: make(chan struct{}), logStart: earlier.Size(),
	}
	if err := start(cmd); err != nil {
		return nil, fmt.Errorf("start %s: %w", name, err)
	}
	p.process = cmd.Process
	go func() {
		_ = cmd.Wait() // the outcome is in cmd.ProcessState
		p.Ended, p.Status = time.Now(), cmd.ProcessState.ExitCode()
		close(p.exited)
	}()
	return p, nil
}

// PID returns the process id, or 0 if the process was never started.
func (p *Process) PID() int {
	if p == nil {
		return 0
	}
	return p.process.Pid
}

// Exited returns a channel that is closed when the process has ended.
func (p *Process) Exited() <-chan struct{} {
	if p == nil {
		return nil
	}
	return p.exited
}

// Running reports whether the process was started and has not ended.
func (p *Process) Running() bool {
	if p == nil {
		return false
	}
	select {
	case <-p.exited:
		return false
	default:
		return true
	}
}

// Signal sends a signal to the process. It has no effect if the process is not running.
func (p *Process) Signal(signal os.Signal) error {
	if !p.Running() {
		return nil
	}
	if err := p.process.Signal(signal); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return fmt.Errorf("signal %s: %w", p.Name, err)
	}
	return nil
}

// Kill sends SIGKILL and waits until the process has ended. It has no effect if the process is not
// running.
func (p *Process) Kill() error {
	if err := p.Signal(syscall.SIGKILL); err != nil || p == nil {
		return err
	}
	<-p.exited
	return nil
}

// Wait waits until the process has ended and returns its exit status, which is -1 if a signal ended
// it. It fails when ctx is done.
func (p *Process) Wait(ctx context.Context) (int, error) {
	if p == nil {
		return 0, errors.New("process was not started")
	}
	select {
	case <-p.exited:
		return p.Status, nil
	case <-ctx.Done():
		return 0, fmt.Errorf("%s did not end: %w; see %s", p.Name, ctx.Err(), p.LogPath)
	}
}

// WaitSuccess is Wait, but fails also if the exit status is not 0.
func (p *Process) WaitSuccess(ctx context.Context) error {
	status, err := p.Wait(ctx)
	if err != nil || status == 0 {
		return err
	}
	return p.failure()
}

// failure is the error of a process that has ended.
func (p *Process) failure() error {
	if line := p.lastLine(); line != "" {
		return fmt.Errorf("%s ended with exit status %d after %q; see %s", p.Name, p.Status, line, p.LogPath)
	}
	return fmt.Errorf("%s ended with exit status %d; see %s", p.Name, p.Status, p.LogPath)
}

// lastLine returns what the process wrote last, which usually says why it has ended, or "".
func (p *Process) lastLine() string {
	const longest = 1024
	log, err := os.Open(p.LogPath)
	if err != nil {
		return ""
	}
	defer log.Close()
	end, err := log.Seek(0, io.SeekEnd)
	if err != nil {
		return ""
	}
	tail := make([]byte, longest)
	n, _ := log.ReadAt(tail, max(p.logStart, end-longest))
	tail = bytes.TrimSpace(tail[:n])
	return string(tail[bytes.LastIndexByte(tail, '\n')+1:])
}

// Stop sends SIGTERM and waits until the process has ended. It kills the process when ctx is done,
// which is an error, as is any exit status but 0. It has no effect if the process is not running.
func (p *Process) Stop(ctx context.Context) error {
	if !p.Running() {
		return nil
	}
	if err := p.Signal(syscall.SIGTERM); err != nil {
		return err
	}
	return errors.Join(p.WaitSuccess(ctx), p.Kill())
}

// pollInterval is the time between two readiness checks.
const pollInterval = 20 * time.Millisecond

// WaitReady calls ready until it returns nil. It fails when the process ends or ctx is done.
func (p *Process) WaitReady(ctx context.Context, ready func(context.Context) error) error {
	if p == nil {
		return errors.New("process was not started")
	}
	for {
		last := ready(ctx)
		if last == nil {
			return nil
		}
		select {
		case <-p.exited:
			return p.failure()
		case <-ctx.Done():
			return fmt.Errorf("%s is not ready: %w (%w); see %s", p.Name, last, ctx.Err(), p.LogPath)
		case <-time.After(pollInterval):
		}
	}
}
