package sim

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"github.com/prometheus/client_golang/prometheus"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/testbed/crashfs"
	"tidemark/pebblestore"
	"tidemark/raftnode"
	"tidemark/raftnode/logstore"
	"tidemark/rpc/service"
)

// segmentBytes are sizes of segments of a log, all so small that a run fills many of them.
var segmentBytes = []int{4 << 10, 16 << 10, 64 << 10}

// storeDir is where a node keeps its store in its file system.
const storeDir = "store"

// Node is a machine: what lies on its disks, its clock, and the process that runs
// on it now, if any.
type Node struct {
	ID      string
	address string
	cluster *Cluster
	faults  *diskFaults
	clock   machineClock
	// dir holds the files NODE, LOCK and PEERS, which a crash does not touch.
	dir string
	// booting holds one token while a process is being started: on a disk that hangs
	// that can take so long that somebody else wants to start one, too.
	booting chan struct{}

	mu      sync.Mutex
	rng     *rand.Rand
	files   *crashfs.FS
	log     logMedium
	process *process
	starts  int
	// wipes counts the times that its disks were emptied.
	wipes int
	// outsider says that it runs with disks that are not its own, or are older than they were.
	outsider atomic.Bool
	// installs counts the snapshots that its processes installed. mishaps wait for points of the next install.
	installs atomic.Int64
	mishaps  [installPoints]atomic.Pointer[mishap]
}

// process is one run of the server's floors.
type process struct {
	node    *Node
	name    string
	dir     *raftnode.Directory
	store   *pebblestore.Store
	machine *fsm.Machine
	raft    *raftnode.Node
	logs    raftnode.Logs
	service *service.Service
	// link is the path by which this process alone reaches the directory.
	link string
	// stopKeeper ends housekeeping.
	stopKeeper func()
	metrics    *prometheus.Registry
	// began is when it was ready, and led its last leadership, if any.
	began time.Time
	led   atomic.Pointer[leadership]

	// ctx ends at the instant of the process's end. What the floors still do then,
	// nobody sees: the network and the disks are no longer theirs.
	ctx    context.Context
	cancel context.CancelFunc
	once   sync.Once

	// stopped is closed when Raft has stopped, with stopErr.
	stopping atomic.Bool
	stopped  chan struct{}
	stopErr  error
}

// running is the process, or nil.
func (n *Node) running() *process {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.process
}

func (p *process) isDead() bool { return p.ctx.Err() != nil }

// start starts a process on what lies on the disks, if none runs.
func (n *Node) start() (err error) {
	n.booting <- struct{}{}
	defer func() { <-n.booting }()
	if n.running() != nil {
		return nil
	}
	n.mu.Lock()
	n.starts++
	p := &process{node: n, name: fmt.Sprintf("%s.%d", n.ID, n.starts), stopped: make(chan struct{})}
	p.ctx, p.cancel = context.WithCancel(context.Background())
	files, log := n.files, n.log
	n.mu.Unlock()
	defer func() {
		if err != nil {
			err = fmt.Errorf("start %s: %w", p.name, err)
			p.die(false)
		}
	}()
	logger := n.cluster.options.Logger.With("process", p.name)
	if p.dir, err = p.claim(); err != nil {
		return err
	}
	o := pebblestore.DefaultOptions()
	o.FS, o.Logger = errorfs.Wrap(files, errorfs.InjectorFunc(n.faults.storeOperation)), logger
	o.BlockCacheBytes, o.MemtableBytes, o.FilterBytes = 1<<20, 64<<10, 16<<10
	if n.cluster.options.outages {
		o.MemtableBytes = 16 << 20
	}
	o.Fatal = func(message string) { p.fatal(errors.New(message)) }
	o.OnBackgroundError = func(err error) {
		if !p.isDead() {
			n.cluster.noteFailure(fmt.Errorf("%s: background work: %w", p.name, err))
		}
	}
	if p.store, err = pebblestore.Open(storeDir, o); err != nil {
		return err
	}
	tails := service.NewTails()
	p.machine = fsm.New(p.store, fsm.Options{Logger: logger, Fatal: p.fatal, Changed: tails.Changed})
	cfg := n.config(p, logger)
	cfg.OpenLogs = func(o logstore.Options) (_ raftnode.Logs, err error) {
		p.logs, err = log.open(o)
		return mishapLogs{p.logs, p}, err
	}
	cfg.Listener, cfg.DialContext = n.cluster.Network.Boot(n.ID)
	raft, err := raftnode.Open(cfg)
	if err != nil {
		return err
	}
	if err := p.serve(raft, tails, logger); err != nil {
		return errors.Join(err, raft.Shutdown(p.ctx))
	}
	n.mu.Lock()
	p.raft, p.began = raft, time.Now()
	dead := p.isDead()
	if !dead {
		n.process = p
	}
	n.mu.Unlock()
	go p.watchLeadership()
	if dead { // it ended itself meanwhile, and was reaped without Raft
		n.cluster.reaping.Go(p.reap)
	}
	return nil
}

// answered returns the error of do, or errEnded if that ended the process and its goroutine. Raft's own
// goroutine for snapshots must not end so: whoever asked for the snapshot would wait for ever, and with him the bubble.
func answered(do func() error) error {
	done := make(chan error, 1)
	go func() {
		defer close(done)
		done <- do()
	}()
	if err, ok := <-done; ok {
		return err
	}
	return errEnded
}

var errEnded = errors.New("the process has ended")

// answeringMachine is a state machine whose Sync returns.
type answeringMachine struct{ *fsm.Machine }

func (m answeringMachine) Sync() error { return answered(m.Machine.Sync) }

// config is what the server uses, but for what would only cost wall time.
func (n *Node) config(p *process, logger *slog.Logger) raftnode.Config {
	options := &n.cluster.options
	cfg := raftnode.DefaultConfig()
	cfg.NodeID, cfg.DataDir, cfg.Directory, cfg.LogStore = n.ID, p.link, p.dir, logstore.WAL
	cfg.RaftListen, cfg.RaftAdvertise = n.address, n.address
	cfg.ClientAddress, cfg.Version = n.ID, "sim"
	cfg.InitialCluster = n.cluster.initial
	cfg.Machine = mishapMachine{answeringMachine{p.machine}, p}
	cfg.AppendEntry, cfg.TimeOf, cfg.Noop = fsm.AppendEntry, fsm.TimeOf, fsm.Noop{}.Encode()
	cfg.Levels = raftnode.Levels{
		Supported: fsm.Level, InForce: p.machine.Level,
		Raise: func(level uint32) []byte { return fsm.RaiseLevel{Level: level}.Encode() },
		Name: func(id tidemark.ClusterID) []byte {
			return fsm.NameCluster{ID: id}.Encode()
		}, NamedFrom: fsm.LevelClusterNames,
	}
	cfg.Clock, cfg.Elapsed = n.clock.wall, n.clock.elapsed
	cfg.CommitTimeout, cfg.ProbeInterval = 150*time.Millisecond, 2*time.Second
	cfg.SnapshotInterval, cfg.TrailingTime = options.SnapshotInterval, options.TrailingTime
	p.metrics = prometheus.NewRegistry()
	cfg.Metrics = raftnode.NewMetrics(p.metrics)
	cfg.OnCampaign = n.cluster.campaigned
	cfg.Logger, cfg.Fatal = logger, p.fatal
	return cfg
}

// fatal is what the floors call when they must not go on.
func (p *process) fatal(err error) {
	if !p.isDead() {
		p.node.cluster.ended(p, err)
		p.die(false)
	}
	runtime.Goexit()
}

// claim opens the node's directory through a link, which die removes. The small files there are real ones. A dead
// process could otherwise write an old age over that of its successor, whom the peers would then call rolled back.
func (p *process) claim() (*raftnode.Directory, error) {
	n := p.node
	if err := os.MkdirAll(n.dir, 0o750); err != nil {
		return nil, err
	}
	p.link = filepath.Join(filepath.Dir(n.dir), p.name)
	if err := os.Symlink(filepath.Base(n.dir), p.link); err != nil {
		return nil, err
	}
	return raftnode.Claim(p.link, n.ID, logstore.WAL)
}

// die ends the process as SIGKILL does, or a loss of power. First nobody hears from
// it any more; then the disks are what it left; so whatever somebody has heard is
// on them.
func (p *process) die(power bool) {
	p.once.Do(func() {
		n := p.node
		n.cluster.Network.Down(n.ID, power)
		p.cancel()
		unsynced := 100
		n.mu.Lock()
		if power {
			unsynced = []int{0, 30, 80, 100}[n.rng.IntN(4)]
		}
		n.files = n.files.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: unsynced, RNG: n.rng})
		n.log = n.log.crash(power)
		n.process = nil
		n.mu.Unlock()
		_ = os.Remove(p.link) // there is none if the start failed before it
		if p.dir != nil {
			// What fails here shows when the next process claims the directory.
			_ = p.dir.Close()
		}
		n.cluster.reaping.Go(p.reap)
	})
}

// reap ends the goroutines of a dead process. Those that wait for a disk that hangs would outlive the patience of
// a Shutdown, and keep the run from ending.
func (p *process) reap() {
	p.node.faults.awaitAnswer()
	p.node.mu.Lock()
	raft := p.raft
	p.node.mu.Unlock()
	if raft != nil {
		if err := p.shutdown(); err != nil {
			p.node.cluster.options.Logger.Debug("reaped", "process", p.name, "error", err)
		}
	}
	if p.store != nil {
		if err := p.store.Close(); err != nil {
			p.node.cluster.options.Logger.Debug("reaped", "process", p.name, "error", err)
		}
	}
}

// shutdown stops Raft. A process can die while it is stopped, and who comes second
// waits at a channel: the mutex in Shutdown's sync.Once would hold up virtual time.
func (p *process) shutdown() error {
	if p.stopping.CompareAndSwap(false, true) {
		p.service.Stop()
		p.stopKeeper()
		p.stopErr = p.raft.Shutdown(context.Background())
		close(p.stopped)
	}
	<-p.stopped
	return p.stopErr
}

// stop shuts the process down in good order.
func (n *Node) stop() error {
	p := n.running()
	if p == nil {
		return nil
	}
	err := p.shutdown()
	if p.isDead() {
		return nil
	}
	if err != nil {
		return fmt.Errorf("stop %s: %w", p.name, err)
	}
	if err := p.store.Close(); err != nil {
		return fmt.Errorf("stop %s: %w", p.name, err)
	}
	p.once.Do(func() {
		n.cluster.Network.Down(n.ID, false)
		p.cancel()
		n.mu.Lock()
		n.process = nil
		n.mu.Unlock()
		err = p.dir.Close()
	})
	return err
}

// Cluster is some nodes and the network between them.
type Cluster struct {
	Network *Network
	Nodes   []*Node
	options Options
	initial map[string]string
	// reaping counts the dead processes whose goroutines have not ended.
	reaping sync.WaitGroup

	// keeps says that the retention policies are set.
	keeps atomic.Bool

	mu        sync.Mutex
	failures  []error
	restarts  int
	transfers Transfers
	// mishaps counts those that happened around installs.
	mishaps int
	// campaigns counts the elections that nodes began at once, by cause.
	campaigns map[string]int
	// due are nodes whose process ended itself.
	due []*Node
}

// newFiles returns a disk that keeps or loses blocks of what was not synced, or with even chances single sectors.
func newFiles(rng *rand.Rand) *crashfs.FS {
	if rng.IntN(2) == 0 {
		return crashfs.NewTorn()
	}
	return crashfs.New()
}

func newCluster(options Options, dir string, rng *rand.Rand) *Cluster {
	c := &Cluster{Network: NewNetwork(rng), options: options, initial: map[string]string{}, campaigns: map[string]int{}}
	segments := segmentBytes
	if options.FailingSyncs {
		segments = segments[:1]
	}
	for i := range options.Nodes {
		id := fmt.Sprintf("n%d", i+1)
		n := &Node{
			ID: id, address: id + ":7000", cluster: c, dir: filepath.Join(dir, id),
			faults: &diskFaults{
				fsync: usualFsync, earlyAck: options.Bug == BugEarlyAck, twoWriteVotes: options.Bug == BugTwoWriteVotes,
			},
			rng:   rand.New(rand.NewPCG(rng.Uint64(), 4)),
			files: newFiles(rng), booting: make(chan struct{}, 1),
		}
		logRNG := rand.New(rand.NewPCG(rng.Uint64(), 5))
		if n.log = newLogDisk(logRNG, n.faults); options.LogStore {
			n.log = newLogFiles(logRNG, n.faults, n.dir, segments[rng.IntN(len(segments))])
		}
		c.initial[id] = n.address
		c.Network.AddHost(id, n.address)
		c.Nodes = append(c.Nodes, n)
	}
	return c
}

// ended notes that a process ended itself. Three reasons are in order: Raft remembers
// what is no longer there, the disk hangs, and a sync fails; and of an outsider, that the others say so.
func (c *Cluster) ended(p *process, err error) {
	c.options.Logger.Info("process ended itself", "process", p.name, "error", err)
	c.mu.Lock()
	c.due = append(c.due, p.node)
	refused := errors.Is(err, tidemark.ErrRolledBack) || errors.Is(err, tidemark.ErrDataLost)
	if refused && p.node.outsider.Load() || errors.Is(err, raftnode.ErrRestart) || errors.Is(err, errHangs) ||
		errors.Is(err, syscall.EIO) {
		c.restarts++
		err = nil
	}
	c.mu.Unlock()
	if err == nil {
		return
	}
	c.noteFailure(fmt.Errorf("%s ended itself: %w", p.name, err))
}

func (c *Cluster) noteFailure(err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.failures = append(c.failures, err)
}

func (c *Cluster) node(id string) *Node {
	for _, n := range c.Nodes {
		if n.ID == id {
			return n
		}
	}
	return nil
}

// leader is the node that takes proposals, or nil.
func (c *Cluster) leader() *Node {
	for _, n := range c.Nodes {
		if p := n.running(); p != nil && p.raft.IsLeader() {
			return n
		}
	}
	return nil
}
