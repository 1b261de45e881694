package raftnode

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"tidemark/internal/raftlog"
	"tidemark/raftnode/logstore"
	"tidemark/testbed/bubble"
	"tidemark/testbed/wait"
)

// testTimeout is how long a test waits for anything that must happen.
const testTimeout = 30 * time.Second

// anyPort is the address at which a new node listens.
const anyPort = "127.0.0.1:0"

func testContext(t testing.TB) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), testTimeout)
	t.Cleanup(cancel)
	return ctx
}

// eventually waits until ok returns true, and otherwise fails the test with what.
func eventually(t testing.TB, what string, ok func() bool) {
	t.Helper()
	wait.Until(t, testTimeout, what, ok)
}

// network lets tests cut nodes off. It knows which node dials which.
type network struct {
	// connect dials on the network of the test.
	connect func(ctx context.Context, network, address string) (net.Conn, error)

	mu    sync.Mutex
	ids   map[string]string // by address
	cut   map[string]bool
	apart map[[2]string]bool
	// oneWay holds pairs of nodes: the first cannot connect to the second.
	oneWay map[[2]string]bool
	conns  map[net.Conn][2]string
}

func newNetwork(t testing.TB) *network {
	return &network{connect: bubble.Dialer(t), ids: map[string]string{}, cut: map[string]bool{}, apart: map[[2]string]bool{}, oneWay: map[[2]string]bool{}, conns: map[net.Conn][2]string{}}
}

var errCut = errors.New("the network is cut here")

func (w *network) dialer(from string) func(context.Context, string, string) (net.Conn, error) {
	return func(ctx context.Context, kind, address string) (net.Conn, error) {
		w.mu.Lock()
		to := w.ids[address]
		refused := w.refuses(from, to)
		w.mu.Unlock()
		if refused {
			return nil, errCut
		}
		conn, err := w.connect(ctx, kind, address)
		if err != nil {
			return nil, err
		}
		w.mu.Lock()
		defer w.mu.Unlock()
		if w.refuses(from, to) {
			return nil, errors.Join(errCut, conn.Close())
		}
		w.conns[conn] = [2]string{from, to}
		return conn, nil
	}
}

func (w *network) refuses(from, to string) bool {
	return w.cut[from] || w.cut[to] || w.apart[[2]string{from, to}] || w.apart[[2]string{to, from}] || w.oneWay[[2]string{from, to}]
}

// block ends the connections that from has made to to, and prevents new ones. to can still reach
// from.
func (w *network) block(from, to string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.oneWay[[2]string{from, to}] = true
	for conn, ends := range w.conns {
		if ends == [2]string{from, to} {
			conn.Close()
			delete(w.conns, conn)
		}
	}
}

func (w *network) unblock(from, to string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.oneWay, [2]string{from, to})
}

// separate prevents new connections between two nodes.
func (w *network) separate(a, b string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.apart[[2]string{a, b}] = true
}

// isolate cuts a node off from all others.
func (w *network) isolate(id string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.cut[id] = true
	for conn, ends := range w.conns {
		if ends[0] == id || ends[1] == id {
			conn.Close()
			delete(w.conns, conn)
		}
	}
}

func (w *network) heal(id string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.cut, id)
}

// testCluster is a cluster of nodes in one process.
type testCluster struct {
	t       testing.TB
	kind    logstore.Kind
	network *network
	initial map[string]string
	nodes   map[string]*testNode
	// tune changes the configuration of each node before it starts.
	tune func(*Config)
	// ended is closed when all nodes have stopped.
	ended chan struct{}
}

type testNode struct {
	*Node
	id, address, dir string
	machine          *fakeMachine
	fatals           chan error
	// ends means that the test expects the node to end its process.
	ends bool
}

func emptyCluster(t testing.TB, kind logstore.Kind) *testCluster {
	c := &testCluster{
		t: t, kind: kind, network: newNetwork(t), initial: map[string]string{},
		nodes: map[string]*testNode{}, ended: make(chan struct{}),
	}
	t.Cleanup(func() { close(c.ended) })
	return c
}

// newCluster creates and starts a cluster of n members: n1, n2, …
func newCluster(t testing.TB, kind logstore.Kind, n int, tune func(*Config)) *testCluster {
	t.Helper()
	c := emptyCluster(t, kind)
	c.tune = tune
	var listeners []net.Listener
	for i := range n {
		listener := c.listen(anyPort)
		listeners = append(listeners, listener)
		c.initial[fmt.Sprintf("n%d", i+1)] = listener.Addr().String()
	}
	// The network must know all addresses before the first dial, or it could never cut that connection.
	for id, address := range c.initial {
		c.add(id, address)
	}
	for i, listener := range listeners {
		id := fmt.Sprintf("n%d", i+1)
		c.start(id, c.initial, listener)
	}
	t.Cleanup(c.stopAll)
	return c
}

func (c *testCluster) listen(address string) net.Listener {
	c.t.Helper()
	var listener net.Listener
	eventually(c.t, "listen on "+address, func() (ok bool) {
		var err error
		listener, err = bubble.ListenAt(c.t, address)
		return err == nil
	})
	return listener
}

// add creates a node without starting it.
func (c *testCluster) add(id, address string) *testNode {
	c.network.mu.Lock()
	c.network.ids[address] = id
	c.network.mu.Unlock()
	node := &testNode{id: id, address: address, dir: filepath.Join(c.t.TempDir(), id), machine: newFakeMachine()}
	c.nodes[id] = node
	return node
}

// join starts a node that waits to be added.
func (c *testCluster) join(id string) *testNode {
	c.t.Helper()
	listener := c.listen(anyPort)
	for _, other := range c.nodes {
		if other.address == listener.Addr().String() { // the kernel hands out the port of a stopped member too
			defer listener.Close()
			return c.join(id)
		}
	}
	node := c.add(id, listener.Addr().String())
	c.start(id, nil, listener)
	return node
}

func (c *testCluster) config(node *testNode) Config {
	cfg := DefaultConfig()
	cfg.NodeID, cfg.DataDir, cfg.LogStore = node.id, node.dir, c.kind
	cfg.RaftAdvertise = node.address
	cfg.ClientAddress, cfg.Version = "client-of-"+node.id, "test"
	cfg.Machine, cfg.AppendEntry, cfg.TimeOf, cfg.Noop = node.machine, appendFake, timeOfFake, fakeNoop
	cfg.HeartbeatTimeout, cfg.ElectionTimeout, cfg.LeaderLeaseTimeout = 300*time.Millisecond, 300*time.Millisecond, 300*time.Millisecond
	cfg.CommitTimeout = 10 * time.Millisecond
	cfg.SnapshotInterval = time.Hour
	cfg.PeerTimeout = time.Second
	cfg.ProbeInterval = 20 * time.Millisecond
	cfg.DialContext = c.network.dialer(node.id)
	cfg.Logger = testLogger(c.t)
	fatals := make(chan error, 16)
	node.fatals = fatals
	cfg.Fatal = func(err error) {
		fatals <- err
		<-c.ended
		runtime.Goexit() // it must not return
	}
	if bubble.Contains(c.t) {
		cfg.LogSegmentBytes = bubble.LogSegmentBytes
		cfg.OpenLogs = func(o logstore.Options) (Logs, error) {
			o.Disk = bubble.UnsyncedDisk{}
			return openLogStore(o)
		}
	}
	if c.tune != nil {
		c.tune(&cfg)
	}
	return cfg
}

// testLogger writes to the test's log if the environment asks for it.
func testLogger(t testing.TB) *slog.Logger {
	if os.Getenv("RAFTNODE_LOG") == "" {
		return slog.New(slog.NewTextHandler(io.Discard, nil))
	}
	return slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelDebug}))
}

// start starts a node, on its listener or on its own address.
func (c *testCluster) start(id string, initial map[string]string, listener net.Listener) *testNode {
	c.t.Helper()
	node := c.nodes[id]
	cfg := c.config(node)
	cfg.InitialCluster = initial
	if listener == nil {
		listener = c.listen(node.address)
	}
	cfg.Listener = listener
	n, err := Open(cfg)
	if err != nil {
		c.t.Fatalf("start %s: %v", id, err)
	}
	node.Node = n
	return node
}

func (c *testCluster) restart(id string) *testNode { return c.start(id, c.initial, nil) }

// stop stops a node as if its process had ended: it cuts the network first, so the node cannot
// transfer leadership.
func (c *testCluster) stop(id string) {
	c.t.Helper()
	node := c.nodes[id]
	c.network.isolate(id)
	defer c.network.heal(id)
	if err := node.Shutdown(testContext(c.t)); err != nil {
		c.t.Fatalf("stop %s: %v", id, err)
	}
	node.Node = nil
}

func (c *testCluster) stopAll() {
	for id, node := range c.nodes {
		if node.Node == nil {
			continue
		}
		if err := node.Shutdown(testContext(c.t)); err != nil {
			c.t.Errorf("stop %s: %v", id, err)
		}
		if err := checkIndexes(node.machine); err != nil {
			c.t.Errorf("%s: %v", id, err)
		}
		if node.ends {
			continue
		}
		select {
		case err := <-node.fatals:
			c.t.Errorf("%s ended its process: %v", id, err)
		default:
		}
	}
}

func checkIndexes(m *fakeMachine) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !slices.IsSorted(m.indexes) || len(slices.Compact(slices.Clone(m.indexes))) != len(m.indexes) {
		return fmt.Errorf("entries were applied twice or out of order: %v", m.indexes)
	}
	return nil
}

// leader waits for a node that accepts proposals and can confirm its leadership.
func (c *testCluster) leader() *testNode {
	c.t.Helper()
	var leader *testNode
	eventually(c.t, "a leader", func() bool {
		for _, node := range c.nodes {
			if node.Node == nil || c.isCut(node.id) || !node.IsLeader() {
				continue
			}
			ctx, cancel := context.WithTimeout(context.Background(), time.Second)
			_, err := node.ReadIndex(ctx)
			cancel()
			if err == nil && node.IsLeader() {
				leader = node
				return true
			}
		}
		return false
	})
	return leader
}

func (c *testCluster) isCut(id string) bool {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	return c.network.cut[id]
}

// followers returns the running nodes except the leader, by id.
func (c *testCluster) followers(leader *testNode) []*testNode {
	var out []*testNode
	for _, node := range c.nodes {
		if node != leader && node.Node != nil {
			out = append(out, node)
		}
	}
	slices.SortFunc(out, func(a, b *testNode) int { return compare(a.id, b.id) })
	return out
}

func compare(a, b string) int {
	switch {
	case a < b:
		return -1
	case a > b:
		return 1
	}
	return 0
}

// propose proposes a command until a leader has applied it. The command may be applied twice.
func (c *testCluster) propose(command string) {
	c.t.Helper()
	eventually(c.t, "propose "+command, func() bool {
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		defer cancel()
		_, err := c.leader().Propose(ctx, []byte(command))
		return err == nil
	})
}

// fill proposes n commands at once.
func (c *testCluster) fill(prefix string, n int) {
	c.t.Helper()
	leader := c.leader()
	var pending []raftlog.Pending
	for i := range n {
		pending = append(pending, leader.ProposeAsync(fmt.Appendf(nil, "%s-%d", prefix, i)))
	}
	for _, p := range pending {
		if _, err := p.Wait(testContext(c.t)); err != nil {
			c.t.Fatal(err)
		}
	}
}

// agree waits until all running nodes hold the same commands, and returns them.
func (c *testCluster) agree() []string {
	c.t.Helper()
	var want []string
	eventually(c.t, "all nodes hold the same", func() bool {
		want = c.leader().machine.commands()
		for _, node := range c.nodes {
			if node.Node != nil && !slices.Equal(node.machine.commands(), want) {
				return false
			}
		}
		return true
	})
	return want
}

// pausedLog is a log whose appends can be delayed, as by a hanging disk or a paused process.
type pausedLog struct {
	raft.LogStore
	gate *gate
}

func (l pausedLog) StoreLogs(logs []*raft.Log) error {
	l.gate.pass()
	return l.LogStore.StoreLogs(logs)
}

// gate lets everything pass unless it is closed.
type gate struct {
	mu     sync.Mutex
	closed chan struct{}
	waits  int
}

func (g *gate) pass() {
	g.mu.Lock()
	closed := g.closed
	if closed != nil {
		g.waits++
	}
	g.mu.Unlock()
	if closed != nil {
		<-closed
	}
}

func (g *gate) close() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.closed, g.waits = make(chan struct{}), 0
}

func (g *gate) waiting() int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.waits
}

func (g *gate) open() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.closed != nil {
		close(g.closed)
		g.closed = nil
	}
}
