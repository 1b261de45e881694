//go:build linux

package host

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"os/exec"
	"slices"
	"sync"

	"github.com/vishvananda/netns"

	"tidemark/testbed/localcluster"
)

// relays is a network on loopback. A relay in front of each node, whose address the node
// advertises, holds back what a fault blocks. It needs no privileges. It identifies the source of a
// connection by the process that opened it.
type relays struct {
	// mu guards the fields below.
	mu      sync.Mutex
	members map[NodeID]*relayed
	gates   map[pair]*gate
	// owners maps process ids to members.
	owners map[int]NodeID
}

// relayed is what stands in front of one node, and the addresses that it took.
type relayed struct {
	client, raft *relay
	ports        []string
}

func newRelays() (*relays, error) {
	return &relays{
		members: map[NodeID]*relayed{},
		gates:   map[pair]*gate{},
		owners:  map[int]NodeID{},
	}, nil
}

func (r *relays) String() string { return "relays on loopback" }

func (r *relays) supports(feature Feature) bool {
	return slices.Contains([]Feature{FeatureCut, FeatureDelay}, feature)
}

func (r *relays) join(id NodeID) (_ addresses, err error) {
	ports, err := localcluster.FreeAddresses(3)
	if err != nil {
		return addresses{}, err
	}
	defer func() {
		if err != nil {
			localcluster.ReleaseAddresses(ports...)
		}
	}()
	at := addresses{listen: ports[0], raftListen: ports[1], http: ports[2]}
	client, err := newRelay(at.listen, func(conn *net.TCPConn) (pair, bool) {
		from, ok := r.owner(farSocket(conn))
		if !ok {
			// Connections from outside the cluster come from clients.
			from = Clients
		}
		return pair{from, id}, true
	}, r.gate)
	if err != nil {
		return addresses{}, err
	}
	raft, err := newRelay(at.raftListen, func(conn *net.TCPConn) (pair, bool) {
		inode := farSocket(conn)
		if from, ok := r.owner(inode); ok {
			return pair{from, id}, true
		}
		return pair{Clients, id}, hasSocket(os.Getpid(), inode)
	}, r.gate)
	if err != nil {
		return addresses{}, errors.Join(err, client.close())
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.members[id] = &relayed{client: client, raft: raft, ports: ports}
	at.advertise, at.raftAdvertise = client.address(), raft.address()
	return at, nil
}

// owner returns the member whose process holds a socket. It does not recognize a process that has since ended.
//
// It searches without the lock, and not in this process, which holds the sockets of all relays. Otherwise each
// connection that waits would slow down the next, and a busy machine would never catch up.
func (r *relays) owner(inode string) (NodeID, bool) {
	r.mu.Lock()
	owners := maps.Clone(r.owners)
	r.mu.Unlock()
	for pid, id := range owners {
		if hasSocket(pid, inode) {
			return id, true
		}
	}
	return "", false
}

// gate returns the gate that all connections in that direction share.
func (r *relays) gate(p pair) *gate {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.gates[p] == nil {
		r.gates[p] = newGate()
	}
	return r.gates[p]
}

func (r *relays) leave(id NodeID) error {
	r.mu.Lock()
	m := r.members[id]
	delete(r.members, id)
	r.mu.Unlock()
	return m.close()
}

func (r *relays) start(id NodeID, cmd *exec.Cmd) error {
	// Hold the lock until the process is registered: its first connection needs an owner.
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := startWithin(netns.None(), cmd); err != nil {
		return err
	}
	for pid, owner := range r.owners {
		if owner == id {
			delete(r.owners, pid)
		}
	}
	r.owners[cmd.Process.Pid] = id
	return nil
}

func (r *relays) dial(ctx context.Context, address string) (net.Conn, error) {
	var dialer net.Dialer
	return dialer.DialContext(ctx, "tcp", address)
}

// observe gets addresses on which nodes listen, without a relay in front.
func (r *relays) observe(ctx context.Context, address string) (net.Conn, error) {
	return r.dial(ctx, address)
}

func (r *relays) arrive(to NodeID, faults map[NodeID]link) error {
	r.mu.Lock()
	sources := map[NodeID]*gate{}
	for p, g := range r.gates {
		if p.to == to {
			sources[p.from] = g
		}
	}
	for from := range faults {
		if sources[from] == nil {
			sources[from] = newGate()
			r.gates[pair{from, to}] = sources[from]
		}
	}
	r.mu.Unlock()
	for from, g := range sources {
		g.set(faults[from])
	}
	return nil
}

func (r *relays) bandwidth(id NodeID, _ uint64) error {
	return fmt.Errorf("bandwidth of %s: %w", id, errors.ErrUnsupported)
}

func (r *relays) close() error {
	r.mu.Lock()
	members := r.members
	r.members = map[NodeID]*relayed{}
	r.mu.Unlock()
	var errs []error
	for _, m := range members {
		errs = append(errs, m.close())
	}
	return errors.Join(errs...)
}

func (m *relayed) close() error {
	localcluster.ReleaseAddresses(m.ports...)
	return errors.Join(m.client.close(), m.raft.close())
}
