//go:build linux

package host

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"

	"tidemark/testbed/child"
)

// Server is a process beside the cluster, in a network of its own: a gateway, a hook server, or the receiver of a hook.
// It signs in to a secure cluster as an admin. Its methods are safe for concurrent use. The caller must close it before
// the Host.
type Server struct {
	Name string

	host *Host
	at   addresses
	// command returns the program and its arguments for each start.
	command func(addresses) []string

	mu      sync.Mutex
	process *child.Process
	// asked says that the process was told to end. failures tell of those that ended without.
	asked    bool
	failures error
}

// Address returns the HOST:PORT for the devices of a gateway. Only Host.Dial reaches it.
func (s *Server) Address() string { return s.at.advertise }

// StartGateway starts a gateway, and returns without waiting for it. Devices reach it without TLS. As an admin, it has
// every right that it could wrongly pass on.
func (h *Host) StartGateway(name string) (*Server, error) {
	return h.startServer(name, func(at addresses) []string {
		return []string{
			h.options.Binary, "gateway", "--endpoints", strings.Join(h.Endpoints(), ","),
			"--device-listen", at.listen, "--admin-listen", at.http, "--drain-time", "1s", "--insecure",
			// That of a secure cluster exits if it finds no leader for this long at its start.
			"--timeout", "10m",
		}
	})
}

// StartHookServer starts a hook server with the flags, and returns without waiting for it.
func (h *Host) StartHookServer(name string, flags ...string) (*Server, error) {
	return h.startServer(name, func(at addresses) []string {
		return append([]string{
			h.options.Binary, "hooks", "serve", "--endpoints", strings.Join(h.Endpoints(), ","),
			"--hooks-admin-listen", at.http,
		}, flags...)
	})
}

// StartSelftest starts tidemark selftest with the flags, and returns without waiting for it.
func (h *Host) StartSelftest(flags ...string) (*Server, error) {
	return h.startServer("selftest", func(addresses) []string {
		return append([]string{h.options.Binary, "selftest", "--endpoints", strings.Join(h.Endpoints(), ",")}, flags...)
	})
}

// StartReceiver starts a program, and returns without waiting for it. The program gets the address as its last
// argument, and must listen there. Hook servers reach it.
func (h *Host) StartReceiver(command ...string) (_ *Server, address string, err error) {
	s, err := h.startServer("receiver", func(at addresses) []string { return append(slices.Clip(command), at.listen) })
	if err != nil {
		return nil, "", err
	}
	return s, s.at.listen, nil
}

func (h *Host) startServer(name string, command func(addresses) []string) (*Server, error) {
	h.mu.Lock()
	at, err := h.network.join(NodeID(name))
	h.mu.Unlock()
	if err != nil {
		return nil, err
	}
	s := &Server{Name: name, host: h, at: at, command: command}
	return s, s.Start()
}

// Start starts the process with the nodes of this moment, or resumes it.
func (s *Server) Start() (err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.process.Running() {
		return s.process.Signal(syscall.SIGCONT)
	}
	s.noteEnd()
	h, command := s.host, s.command(s.at)
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Env = slices.Concat(os.Environ(), h.adminEnvironment(), h.options.Env)
	s.asked = false
	s.process, err = child.Start(s.Name, filepath.Join(h.options.Dir, s.Name+".log"), cmd, func(cmd *exec.Cmd) error {
		return h.network.start(NodeID(s.Name), cmd)
	})
	return err
}

// Running reports whether the process has not ended.
func (s *Server) Running() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.process.Running()
}

// noteEnd notes if the process has ended by itself. The caller holds mu.
func (s *Server) noteEnd() {
	if p := s.process; p != nil && !p.Running() && !s.asked {
		s.failures = errors.Join(s.failures, fmt.Errorf("ended by itself with status %d; see %s", p.Status, p.LogPath))
	}
}

// Close kills the server. It fails if one of its processes has ended by itself.
func (s *Server) Close() error {
	err := s.Kill()
	s.mu.Lock()
	defer s.mu.Unlock()
	return errors.Join(err, s.failures)
}

// Cut drops all that the nodes of this moment send to the server, and with clients also what those send.
func (s *Server) Cut(clients bool) error {
	h := s.host
	h.mu.Lock()
	defer h.mu.Unlock()
	faults := map[NodeID]link{}
	for _, from := range h.ends() {
		faults[from] = link{cut: clients || from != Clients}
	}
	return h.network.arrive(NodeID(s.Name), faults)
}

// Heal undoes Cut, Pause, Kill and Terminate.
func (s *Server) Heal() error {
	s.host.mu.Lock()
	err := s.host.network.arrive(NodeID(s.Name), nil)
	s.host.mu.Unlock()
	return errors.Join(err, s.Start())
}

// Pause sends SIGSTOP.
func (s *Server) Pause() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.process.Signal(syscall.SIGSTOP)
}

// Kill sends SIGKILL, and waits until the process has ended.
func (s *Server) Kill() error { return s.end((*child.Process).Kill) }

// Terminate is Kill by SIGTERM, which drains a gateway. It fails unless the exit status is 0.
func (s *Server) Terminate(ctx context.Context) error {
	return s.end(func(p *child.Process) error { return p.Stop(ctx) })
}

func (s *Server) end(how func(*child.Process) error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.noteEnd()
	s.asked = true
	return how(s.process)
}
