//go:build linux

package host

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"tidemark/testbed/localcluster"
)

// node implements Node: its identity and settings. Its processes are in process.go.
type node struct {
	host      *Host
	id        NodeID
	addresses addresses
	// dir contains the logs, and the data if dataDir is not on a separate disk.
	dir, dataDir string
	disk         Disk
	// found are the arguments by which the node finds the others when it has no data.
	found []string

	starved atomic.Bool
	// starting is held while a process is started and while Options.Inspect runs. It must be locked
	// before mu.
	starting sync.Mutex
	// mu guards the fields below.
	mu     sync.Mutex
	binary string
	env    []string
	// processes has one for each start.
	processes []*process
	// retired marks a node that was removed or whose host was closed.
	retired bool
}

func (n *node) ID() NodeID       { return n.id }
func (n *node) Endpoint() string { return n.addresses.advertise }
func (n *node) DataDir() string  { return n.dataDir }
func (n *node) Disk() Disk       { return n.disk }

func (n *node) RaftAddress() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.addresses.raftAdvertise
}

func (n *node) Move() error {
	if !n.host.Supports(FeatureMove) {
		return fmt.Errorf("move node %s: %w", n.id, errors.ErrUnsupported)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	at, err := netip.ParseAddrPort(n.addresses.raftListen)
	if err != nil {
		return err
	}
	next := netip.AddrPortFrom(at.Addr(), at.Port()+10).String()
	n.addresses.raftListen, n.addresses.raftAdvertise = next, next
	return nil
}

func (n *node) SetJoinArgs(args ...string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.found = slices.Clone(args)
}

func (n *node) SetBinary(path string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.binary = path
}

func (n *node) Outdated() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.host.options.OldBinary != "" && n.binary == n.host.options.OldBinary
}

func (n *node) Upgrade() { n.SetBinary(n.host.options.Binary) }

func (n *node) SetEnv(env ...string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.env = slices.Clone(env)
}

// clockFile returns the file with the offset of the node's clock. It is not on the node's disk,
// which may fail on purpose.
func (n *node) clockFile() string { return filepath.Join(n.dir, "clock-offset") }

func (n *node) SetClock(offset time.Duration) error {
	// Rename the file, so that the node never reads it half written.
	next := n.clockFile() + ".next"
	if err := os.WriteFile(next, []byte(offset.String()+"\n"), 0o644); err != nil {
		return err
	}
	return os.Rename(next, n.clockFile())
}

// retire prevents further starts of the node.
func (n *node) retire() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.retired = true
}

// inspect calls Options.Inspect if the last process has ended and was not inspected. The caller
// holds starting.
func (n *node) inspect() {
	n.mu.Lock()
	p := n.last()
	fresh := p != nil && !p.Running() && !p.inspected
	if fresh {
		p.inspected = true
	}
	n.mu.Unlock()
	if fresh && n.host.options.Inspect != nil {
		n.host.options.Inspect(n)
	}
}

// closeDisk closes the disk, if there is one. The node is not running.
func (n *node) closeDisk() error {
	if n.disk == nil {
		return nil
	}
	if err := n.disk.Close(); err != nil {
		return fmt.Errorf("disk of %s: %w", n.id, err)
	}
	return nil
}

func (n *node) WaitReady(ctx context.Context) error {
	n.mu.Lock()
	p := n.last()
	n.mu.Unlock()
	if p == nil {
		return fmt.Errorf("node %s was not started", n.id)
	}
	return p.WaitReady(ctx, func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, getTimeout)
		defer cancel()
		return localcluster.Ready(ctx, n.host.http, n.addresses.http)
	})
}

// getTimeout bounds one request to a node's HTTP port.
const getTimeout = 2 * time.Second
