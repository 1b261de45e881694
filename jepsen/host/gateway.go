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

	"tidemark/internal/testbed/child"
)

// Gateway is a gateway in a network of its own. Devices reach it without TLS. It signs in to a secure cluster as an
// admin, so it has every right that it could wrongly pass on. Its methods are safe for concurrent use.
type Gateway struct {
	Name string
	// Address is the HOST:PORT for devices. Only Host.Dial reaches it.
	Address string

	host *Host
	at   addresses

	mu      sync.Mutex
	process *child.Process
	// asked says that the process was told to end. failures tell of those that ended without.
	asked    bool
	failures error
}

// StartGateway starts a gateway, and returns without waiting for it. The caller must close it before the Host.
func (h *Host) StartGateway(name string) (*Gateway, error) {
	h.mu.Lock()
	at, err := h.network.join(NodeID(name))
	h.mu.Unlock()
	if err != nil {
		return nil, err
	}
	g := &Gateway{Name: name, Address: at.advertise, host: h, at: at}
	return g, g.Start()
}

// Start starts the process with the nodes of this moment, or resumes it.
func (g *Gateway) Start() (err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.process.Running() {
		return g.process.Signal(syscall.SIGCONT)
	}
	g.noteEnd()
	h := g.host
	cmd := exec.Command(h.options.Binary, "gateway", "--endpoints", strings.Join(h.Endpoints(), ","),
		"--device-listen", g.at.listen, "--admin-listen", g.at.http, "--drain-time", "1s", "--insecure",
		// That of a secure cluster exits if it finds no leader for this long at its start.
		"--timeout", "10m")
	cmd.Env = slices.Concat(os.Environ(), h.adminEnvironment(), h.options.Env)
	g.asked = false
	g.process, err = child.Start(g.Name, filepath.Join(h.options.Dir, g.Name+".log"), cmd, func(cmd *exec.Cmd) error {
		return h.network.start(NodeID(g.Name), cmd)
	})
	return err
}

// noteEnd notes if the process has ended by itself. The caller holds mu.
func (g *Gateway) noteEnd() {
	if p := g.process; p != nil && !p.Running() && !g.asked {
		g.failures = errors.Join(g.failures, fmt.Errorf("ended by itself with status %d; see %s", p.Status, p.LogPath))
	}
}

// Close kills the gateway. It fails if one of its processes has ended by itself.
func (g *Gateway) Close() error {
	err := g.Kill()
	g.mu.Lock()
	defer g.mu.Unlock()
	return errors.Join(err, g.failures)
}

// Cut drops all that the nodes of this moment send to the gateway, and with devices also what the clients send.
func (g *Gateway) Cut(devices bool) error {
	h := g.host
	h.mu.Lock()
	defer h.mu.Unlock()
	faults := map[NodeID]link{}
	for _, from := range h.ends() {
		faults[from] = link{cut: devices || from != Clients}
	}
	return h.network.arrive(NodeID(g.Name), faults)
}

// Heal undoes Cut, Pause, Kill and Terminate.
func (g *Gateway) Heal() error {
	g.host.mu.Lock()
	err := g.host.network.arrive(NodeID(g.Name), nil)
	g.host.mu.Unlock()
	return errors.Join(err, g.Start())
}

// Pause sends SIGSTOP.
func (g *Gateway) Pause() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.process.Signal(syscall.SIGSTOP)
}

// Kill sends SIGKILL, and waits until the process has ended.
func (g *Gateway) Kill() error { return g.end((*child.Process).Kill) }

// Terminate is Kill by SIGTERM, which drains the gateway. It fails unless the exit status is 0.
func (g *Gateway) Terminate(ctx context.Context) error {
	return g.end(func(p *child.Process) error { return p.Stop(ctx) })
}

func (g *Gateway) end(how func(*child.Process) error) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.noteEnd()
	g.asked = true
	return how(g.process)
}
