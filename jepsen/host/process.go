//go:build linux

package host

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"tidemark/internal/failstop/pause"
	"tidemark/testbed/child"
)

// process is one start of a node.
type process struct {
	*child.Process
	// The node's mu guards the fields below.
	asked, paused, inspected bool
}

func (n *node) Start() error {
	n.starting.Lock()
	defer n.starting.Unlock()
	n.inspect()
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.retired {
		return fmt.Errorf("node %s was removed", n.id)
	}
	if n.runningLocked() != nil {
		return fmt.Errorf("node %s runs already", n.id)
	}
	secure, err := n.tlsArgs()
	if err != nil {
		return err
	}
	cmd := exec.Command(n.binary, append(n.commandLine(), secure...)...)
	cmd.Env = append(n.environment(), "TIDEMARK_CLOCK_OFFSET_FILE="+n.clockFile())
	log := filepath.Join(n.dir, fmt.Sprintf("start-%d.log", len(n.processes)+1))
	started, err := child.Start("node "+string(n.id), log, cmd, func(cmd *exec.Cmd) error {
		return n.host.network.start(n.id, cmd)
	})
	if err != nil {
		return err
	}
	n.processes = append(n.processes, &process{Process: started})
	return nil
}

// environment returns the environment of the node's program. The caller holds mu.
func (n *node) environment() []string {
	access := []string{"TIDEMARK_INSECURE=true"}
	if n.host.certificates != nil {
		access = n.host.adminEnvironment()
	}
	return slices.Concat(os.Environ(), access, n.host.options.Env, n.env)
}

// adminEnvironment has a program sign in as the admin of a secure cluster. It is empty for other clusters.
func (h *Host) adminEnvironment() []string {
	if h.certificates == nil {
		return nil
	}
	admin := h.certificates.AdminFiles
	return []string{"TIDEMARK_CA=" + admin.CA, "TIDEMARK_CERT=" + admin.Cert, "TIDEMARK_CERT_KEY=" + admin.Key}
}

// tlsArgs issues the certificate of a node of a secure cluster, and returns the flags that name it. The caller
// holds mu.
func (n *node) tlsArgs() ([]string, error) {
	if n.host.certificates == nil {
		return nil, nil
	}
	host, _, err := net.SplitHostPort(n.addresses.advertise)
	if err != nil {
		return nil, err
	}
	return n.host.certificates.NodeArgs(string(n.id), host)
}

func (n *node) commandLine() []string {
	a := n.addresses
	args := []string{
		"serve", "--node-id", string(n.id), "--data-dir", n.dataDir,
		"--listen", a.listen, "--advertise", a.advertise,
		"--raft-listen", a.raftListen, "--raft-advertise", a.raftAdvertise,
		"--http-listen", a.http,
	}
	return slices.Concat(args, n.found, n.host.options.Args)
}

// last returns the process of the last start, or nil. The caller holds mu.
func (n *node) last() *process {
	if len(n.processes) == 0 {
		return nil
	}
	return n.processes[len(n.processes)-1]
}

// running returns the running process, or nil.
func (n *node) running() *process {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.runningLocked()
}

func (n *node) runningLocked() *process {
	if p := n.last(); p != nil && p.Running() {
		return p
	}
	return nil
}

func (n *node) Running() bool { return n.running() != nil }

func (n *node) Paused() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	p := n.runningLocked()
	return p != nil && p.paused
}

func (n *node) PID() int {
	if p := n.running(); p != nil {
		return p.PID()
	}
	return 0
}

func (n *node) LogPaths() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	var paths []string
	for _, p := range n.processes {
		paths = append(paths, p.LogPath)
	}
	return paths
}

func (n *node) Exits() []Exit {
	n.mu.Lock()
	defer n.mu.Unlock()
	var exits []Exit
	for _, p := range n.processes {
		if !p.Running() {
			exits = append(exits, Exit{
				Started: p.Started, Ended: p.Ended, Status: p.Status, Asked: p.asked, LogPath: p.LogPath,
			})
		}
	}
	return exits
}

// signal sends a signal to the running process and returns the process, or nil if none is running.
// It first calls note under the lock.
func (n *node) signal(signal syscall.Signal, note func(*process)) (*process, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	p := n.runningLocked()
	if p == nil {
		return nil, nil
	}
	note(p)
	return p, p.Signal(signal)
}

func (n *node) Kill() error { return kill(n) }

// killPatience is how long a process may take to end after SIGKILL. Only a process that hangs in a
// call to its disk takes longer.
const killPatience = 10 * time.Second

// kill sends SIGKILL to all nodes before it waits for any of them to end.
func kill(nodes ...*node) error {
	var errs []error
	processes := make([]*process, len(nodes))
	for i, n := range nodes {
		var err error
		processes[i], err = n.signal(syscall.SIGKILL, func(p *process) { p.asked = true })
		errs = append(errs, err)
	}
	deadline := time.NewTimer(killPatience)
	defer deadline.Stop()
	for i, p := range processes {
		if p == nil {
			continue
		}
		select {
		case <-p.Exited():
		case <-deadline.C:
			errs = append(errs, fmt.Errorf("node %s did not end %v after SIGKILL; does it hang in a call to its disk?",
				nodes[i].id, killPatience))
			return errors.Join(errs...)
		}
	}
	return errors.Join(errs...)
}

func (n *node) Terminate(ctx context.Context) error {
	p, err := n.signal(syscall.SIGTERM, func(p *process) { p.asked = true })
	if p == nil || err != nil {
		return err
	}
	return errors.Join(p.WaitSuccess(ctx), n.Kill())
}

// pausePatience is how long Pause waits for all threads to stop. A thread that hangs in a call to
// its disk stops for the signal only when the call returns.
const pausePatience = 2 * time.Second

func (n *node) Pause() error {
	p, err := n.signal(syscall.SIGSTOP, func(p *process) { p.paused = true })
	if p == nil || err != nil {
		return err
	}
	for begin := time.Now(); time.Since(begin) < pausePatience && !stopped(p.PID()); {
		select {
		case <-p.Exited():
			return nil
		case <-time.After(time.Millisecond):
		}
	}
	return nil
}

func (n *node) Resume() error {
	_, err := n.signal(syscall.SIGCONT, func(p *process) { p.paused = false })
	return err
}

// starvePeriod is that of the kernel's CPU quotas. A starved node runs for one of its starveParts.
const starvePeriod, starveParts = 100 * time.Millisecond, 5

func (n *node) Slowdown() int {
	if n.starved.Load() {
		return starveParts
	}
	return 1
}

func (n *node) Starve(ctx context.Context) {
	n.starved.Store(true)
	defer n.starved.Store(false)
	send := func(signal syscall.Signal) {
		n.mu.Lock()
		defer n.mu.Unlock()
		if p := n.runningLocked(); p != nil && !p.paused {
			_ = p.Signal(signal) // it may just have ended
		}
	}
	for pause.For(ctx, starvePeriod/starveParts) {
		send(syscall.SIGSTOP)
		pause.For(ctx, starvePeriod-starvePeriod/starveParts)
		send(syscall.SIGCONT)
	}
}

// stopped reports whether all threads of a process are stopped or gone.
func stopped(pid int) bool {
	states, err := filepath.Glob(filepath.Join("/proc", strconv.Itoa(pid), "task", "*", "stat"))
	if err != nil {
		return false
	}
	for _, path := range states {
		text, err := os.ReadFile(path)
		if err != nil {
			continue
		}
		// The format is PID (NAME) STATE …, and NAME may contain anything.
		_, state, _ := strings.Cut(string(text[strings.LastIndexByte(string(text), ')')+1:]), " ")
		if !strings.HasPrefix(state, "T") {
			return false
		}
	}
	return true
}
