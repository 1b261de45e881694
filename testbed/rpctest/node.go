package rpctest

import (
	"cmp"
	"context"
	"errors"
	"net"
	"slices"
	"syscall"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"tidemark/fsm"
	"tidemark/housekeeping"
	"tidemark/housekeeping/archive"
	"tidemark/internal/raftlog"
	"tidemark/internal/raftlog/cluster"
	"tidemark/node"
	"tidemark/pebblestore"
	"tidemark/pebblestore/storetest"
	"tidemark/raftnode"
	"tidemark/rpc"
	"tidemark/testbed/bubble"
	"tidemark/testbed/crashfs"
)

// Node is one node of a cluster.
type Node struct {
	ID string
	// Address is where the node serves the API, RaftAddress where the others reach
	// it. Both stay the same when it is started again.
	Address, RaftAddress string

	// Raft, Server, Store and Archive are nil while the node does not run. Store is for reading: its one
	// writer is the state machine. See Alter.
	Raft    *raftnode.Node
	Server  *rpc.Server
	Store   *pebblestore.Store
	Archive *archive.Archive

	cluster         *Cluster
	machine         *fsm.Machine
	dir             string
	listener, peers net.Listener
	conn            *grpc.ClientConn
	isolated        bool
	// stop ends the node that runs, and ended is closed when that is done.
	stop  context.CancelCauseFunc
	ended <-chan struct{}
	// files holds the store of a node in a bubble. Otherwise it is nil, and the store is on the disk.
	files *crashfs.FS
}

// newNode makes a node without starting it. Its ports are taken already.
func (c *Cluster) newNode(id, dir string) *Node {
	c.tb.Helper()
	n := &Node{ID: id, cluster: c, dir: dir, listener: c.listen("127.0.0.1:0"), peers: c.listen("127.0.0.1:0")}
	n.Address, n.RaftAddress = n.listener.Addr().String(), n.peers.Addr().String()
	if bubble.Contains(c.tb) {
		n.files = crashfs.New()
	}
	c.links.name(n.RaftAddress, id)
	c.nodes = append(c.nodes, n)
	c.tb.Cleanup(func() {
		n.Stop()
		storetest.Check(c.tb, n.storeDir(), n.storeOptions())
	})
	return n
}

// Start starts the node again after Stop or Crash, with its own data and ports.
func (n *Node) Start() {
	n.cluster.tb.Helper()
	n.listener, n.peers = n.cluster.listen(n.Address), n.cluster.listen(n.RaftAddress)
	n.start(n.cluster.initial)
}

func (n *Node) storeDir() string { return node.StoreDir(n.dir) }

func (n *Node) storeOptions() pebblestore.Options {
	o := storetest.Options(n.cluster.tb, nil)
	if n.files != nil {
		o.FS = n.files
	}
	o.BlockCacheBytes = cmp.Or(n.cluster.options.StoreCacheBytes, o.BlockCacheBytes)
	if change := n.cluster.options.Store; change != nil {
		change(n.ID, &o)
	}
	return o
}

// start returns when the node serves its ports.
func (n *Node) start(initial map[string]string) {
	tb := n.cluster.tb
	tb.Helper()
	cfg := n.config(initial)
	started := make(chan *node.Parts, 1)
	cfg.Started = func(p *node.Parts) { started <- p }
	ctx, stop := context.WithCancelCause(context.Background())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		defer stop(nil)
		if err := node.New(cfg).Run(ctx); err != nil {
			tb.Errorf("run %s: %v", n.ID, err)
		}
	}()
	select {
	case p := <-started:
		n.machine = p.Machine
		n.Raft = p.Raft
		n.Server = p.API.(patientServer).Server
		n.Store = p.Store
		n.Archive = p.Archive
		n.stop = stop
		n.ended = ended
	case <-ended:
		tb.Fatalf("%s did not start", n.ID)
	}
}

// config is what differs from a node of the binary.
func (n *Node) config(initial map[string]string) node.Config {
	tb, options := n.cluster.tb, &n.cluster.options
	cfg := node.DefaultConfig()
	n.configureRaft(&cfg.Raft, initial)
	cfg.Store = n.storeOptions()
	cfg.StoreDir = n.storeDir()
	cfg.Archive = options.Archive
	// A test must not depend on the machine's free space, and a node that stepped aside would replace Raft,
	// Server and Store under it.
	cfg.DiskReserve = 0
	cfg.ShutdownTimeout = 2 * patience                // calls get half of it
	cfg.Seed = func() fsm.Seed { return fsm.Seed{1} } // the same calls then lead to the same digests
	cfg.Logger = cfg.Raft.Logger
	cfg.Fatal = func(err error) {
		tb.Errorf("%s cannot go on: %v", n.ID, err)
		select {} // it must not return
	}
	listener, authenticator := n.secure(&cfg.Raft)
	cfg.Listen = func() (net.Listener, error) { return listener, nil }
	// Tests fake damaged data, which must not end the node. The check of the store finds real damage.
	cfg.BeforeHousekeeping = func(o *housekeeping.Options) {
		o.OnCorrupt = nil
		o.Interval = cmp.Or(options.Round, o.Interval)
		if options.Housekeeping != nil {
			options.Housekeeping(n.ID, o)
		}
	}
	cfg.NewAPI = func(p *node.Parts, o rpc.Options) (node.API, error) {
		o.OnCorrupt = nil
		o.Auth = authenticator(p.Store)
		if options.Server != nil {
			options.Server(n.ID, &o)
		}
		server, err := rpc.New(o)
		return patientServer{server, n}, err
	}
	return cfg
}

// patientServer fails the test if a stop has to cut off calls. A node only logs that.
type patientServer struct {
	*rpc.Server
	node *Node
}

func (s patientServer) Shutdown(ctx context.Context) error {
	abrupt := ctx.Err() != nil
	err := s.Server.Shutdown(ctx)
	if err != nil && !abrupt {
		s.node.cluster.tb.Errorf("stop the server of %s: %v", s.node.ID, err)
	}
	return nil
}

// configureRaft sets timeouts that are short, but long enough for a machine under load.
func (n *Node) configureRaft(cfg *raftnode.Config, initial map[string]string) {
	cfg.NodeID, cfg.DataDir = n.ID, n.dir
	cfg.Listener, cfg.RaftAdvertise, cfg.DialContext = n.peers, n.RaftAddress, n.cluster.links.dialer(n.ID)
	cfg.ClientAddress, cfg.Version = n.Address, "test"
	cfg.InitialCluster = initial
	cfg.HeartbeatTimeout = 500 * time.Millisecond
	cfg.ElectionTimeout = 500 * time.Millisecond
	cfg.LeaderLeaseTimeout = 500 * time.Millisecond
	cfg.CommitTimeout = 10 * time.Millisecond
	cfg.PeerTimeout = time.Second
	// In virtual time a wait costs nothing, and probes are most of what a waiting cluster does.
	if n.files == nil {
		cfg.ProbeInterval = 20 * time.Millisecond
	}
	cfg.Logger = n.cluster.options.Logger.With("node", n.ID)
	if n.files != nil {
		cfg.OpenLogs = openUnsynced
		cfg.LogSegmentBytes = bubble.LogSegmentBytes
	}
	if n.cluster.options.Raft != nil {
		n.cluster.options.Raft(n.ID, cfg)
	}
}

// SteadyLeader is an Options.Raft for a test that runs in real time and loses no leader on purpose. With it, a busy
// machine neither deposes the leader nor makes a hand-over fail. The first election takes a few seconds.
func SteadyLeader(_ string, cfg *raftnode.Config) {
	const timeout = 10 * time.Second
	cfg.HeartbeatTimeout = timeout
	cfg.ElectionTimeout = timeout
	cfg.LeaderLeaseTimeout = timeout
	cfg.PeerTimeout = timeout
}

// Stop ends the node as an operator does: it hands leadership over and answers what
// is in flight. It does nothing if the node does not run.
func (n *Node) Stop() {
	n.cluster.tb.Helper()
	n.end(nil)
}

// Crash ends the node as a kill of its process does, as far as others can tell: its
// connections break, and nothing is handed over or answered.
func (n *Node) Crash() {
	n.cluster.tb.Helper()
	n.cluster.links.cut(n.ID, errCut)
	defer n.cluster.links.heal(n.ID)
	n.end(node.ErrAbort)
}

// Alter changes this node's state without an entry in the log, so that it differs from the other
// replicas. It stops the node, commits what change puts into the batch, and starts the node again.
// It returns when the leader reaches the node and all nodes are ready.
func (n *Node) Alter(change func(*pebblestore.Batch)) {
	tb := n.cluster.tb
	tb.Helper()
	n.Stop()
	store, err := pebblestore.Open(n.storeDir(), n.storeOptions())
	if err != nil {
		tb.Fatalf("alter %s: %v", n.ID, err)
	}
	batch := store.NewBatch()
	change(batch)
	batch.SetApplied(store.Applied())
	if err := errors.Join(batch.Commit(), store.Close()); err != nil {
		tb.Fatalf("alter %s: %v", n.ID, err)
	}
	n.Start()
	n.cluster.eventually("the leader reaches "+n.ID, func() bool {
		members := n.cluster.Leader().Raft.Status(tb.Context()).Members
		return slices.ContainsFunc(members, func(m cluster.Member) bool { return m.ID == n.ID && m.Reachable })
	})
	n.cluster.WaitReady()
}

// Isolate cuts the node off from the other nodes, but not from clients.
func (n *Node) Isolate() { n.cluster.links.cut(n.ID, errCut); n.isolated = true }

// Refuse is Isolate by a firewall that refuses connections. The others take the node for dead, and replace it as their
// leader long before it notices.
func (n *Node) Refuse() { n.cluster.links.cut(n.ID, syscall.ECONNREFUSED); n.isolated = true }

// Heal ends Isolate and Refuse.
func (n *Node) Heal() { n.cluster.links.heal(n.ID); n.isolated = false }

// end closes the node, abruptly if the cause is node.ErrAbort.
func (n *Node) end(cause error) {
	if n.Raft == nil {
		return
	}
	n.stop(cause)
	<-n.ended
	if writes := n.machine.HeaviestEntry(); writes > raftlog.MaxEntryWeight {
		n.cluster.tb.Errorf("%s applied a log entry of several commands that wrote %d records; the bound is %d",
			n.ID, writes, raftlog.MaxEntryWeight)
	}
	if n.conn != nil {
		n.conn.Close()
	}
	n.Raft, n.Server, n.Store, n.Archive, n.conn, n.isolated = nil, nil, nil, nil, nil, false
}

// Conn is a connection to the node's API. It ends with the node.
func (n *Node) Conn() *grpc.ClientConn {
	n.cluster.tb.Helper()
	if n.conn == nil {
		conn, err := grpc.NewClient("passthrough:///"+n.Address, bubble.DialOption(n.cluster.tb),
			grpc.WithTransportCredentials(insecure.NewCredentials()),
			grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(16<<20)))
		if err != nil {
			n.cluster.tb.Fatal(err)
		}
		n.conn = conn
	}
	return n.conn
}
