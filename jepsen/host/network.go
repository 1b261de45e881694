//go:build linux

package host

import (
	"context"
	"net"
	"os/exec"
	"time"
)

// network connects the nodes: by namespaces or relays. A Host calls it with its lock held, except
// for start, dial and observe.
type network interface {
	// join gives a node its addresses, and leave releases them.
	join(id NodeID) (addresses, error)
	leave(id NodeID) error
	// start starts a node's process in the node's network.
	start(id NodeID, cmd *exec.Cmd) error
	// dial connects from the network of the clients, and observe from that of the harness, whose
	// links have no faults.
	dial(ctx context.Context, address string) (net.Conn, error)
	observe(ctx context.Context, address string) (net.Conn, error)

	supports(feature Feature) bool
	// arrive replaces the faults of everything that arrives at a node, keyed by its source. A
	// source that is not in faults has none.
	arrive(to NodeID, faults map[NodeID]link) error
	bandwidth(id NodeID, bytesPerSecond uint64) error
	// close releases everything. All processes have ended.
	close() error
	String() string
}

// addresses are the HOST:PORTs of one node: those that it listens on and those that it advertises.
type addresses struct {
	listen, advertise         string
	raftListen, raftAdvertise string
	http                      string
}

// link is the set of faults in one direction between two nodes.
type link struct {
	// cut drops all packets, and refuse answers them with a reset.
	cut, refuse   bool
	delay, jitter time.Duration
	// loss is in units of 1/lossUnit.
	loss uint32
}

// lossUnit is the loss that drops every packet.
const lossUnit = 10_000
