package sim

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"github.com/prometheus/client_golang/prometheus"

	"tidemark/fsm"
	"tidemark/housekeeping"
	"tidemark/internal/auth/authn"
	"tidemark/node"
	"tidemark/pebblestore"
	"tidemark/raftnode"
	"tidemark/raftnode/logstore"
	"tidemark/rpc/service"
	"tidemark/testbed/crashfs"
)

// process is one run of package node on a machine.
type process struct {
	node *Node
	name string
	// link is the path by which this process alone reaches the directory. The small files there are real ones. A
	// dead process could otherwise write an old age over that of its successor, whom the peers would then call
	// rolled back.
	link string

	// ctx ends at the instant of the process's end. What its goroutines still do then,
	// nobody sees: the network and the disks are no longer theirs.
	ctx    context.Context
	cancel context.CancelFunc
	once   sync.Once
	// mu keeps a process that dies from taking the directory or the network once more. It guards dir while the
	// process lives.
	mu  sync.Mutex
	dir *raftnode.Directory

	owner *node.Node
	// stop ends the node's Run, and ended is closed when that has returned err.
	stop  context.CancelCauseFunc
	ended chan struct{}
	err   error
	// outOfSpace says that it has written to a disk without a free byte.
	outOfSpace atomic.Bool
	// stopping says that it shuts down in good order.
	stopping, lostPower atomic.Bool
	// last is what was opened last. It belongs to Run until that has ended.
	last *instance
	// current is nil until the process answers clients.
	current atomic.Pointer[instance]
}

// instance is one opening of the node's parts. A process opens them anew after it has stood aside.
type instance struct {
	*process
	store   *pebblestore.Store
	machine *fsm.Machine
	raft    *raftnode.Node
	logs    raftnode.Logs
	service *service.Service
	// auth is nil without security.
	auth    *authn.Authenticator
	metrics *prometheus.Registry
	// aside says that it waits for disk space. It then has only a service, and the state of the instance before.
	aside bool
	// began is when it was ready, and led its last leadership, if any.
	began time.Time
	led   atomic.Pointer[leadership]
	// arrival is nil unless it receives or installs a snapshot.
	arrival atomic.Pointer[arrival]
}

func (p *process) isDead() bool { return p.ctx.Err() != nil }

// launch runs a new process until it answers clients or has ended.
func (n *Node) launch() (*process, error) {
	n.mu.Lock()
	n.starts++
	p := &process{node: n, name: fmt.Sprintf("%s.%d", n.ID, n.starts), ended: make(chan struct{})}
	files, log := n.files, n.log
	n.mu.Unlock()
	p.link = filepath.Join(filepath.Dir(n.dir), p.name)
	if err := errors.Join(os.MkdirAll(n.dir, 0o750), os.Symlink(filepath.Base(n.dir), p.link)); err != nil {
		return p, err
	}
	p.ctx, p.cancel = context.WithCancel(context.Background())
	var untilStopped context.Context
	untilStopped, p.stop = context.WithCancelCause(context.Background())
	started := make(chan struct{})
	cfg := p.config(files, log)
	cfg.Started = func(*node.Parts) {
		p.last.began = time.Now()
		if p.current.Swap(p.last) == nil {
			close(started)
		}
	}
	p.owner = node.New(cfg)
	go func() {
		defer close(p.ended)
		p.err = p.owner.Run(untilStopped)
		if p.current.Load() != nil && untilStopped.Err() == nil {
			p.exit(p.err)
		}
	}()
	select {
	case <-started:
	case <-p.ended:
	}
	if p.current.Load() != nil {
		return p, nil
	}
	died := p.isDead() // by a nemesis, or by itself for a reason that Cluster.ended has judged
	p.die(false)
	if died || p.outOfSpace.Load() { // it is started again
		return p, nil
	}
	return p, p.err
}

// config is what differs from a node of the binary: the disks, the network, the clocks and the transport, and what
// would only cost wall time.
func (p *process) config(files *crashfs.FS, log logMedium) node.Config {
	n, options := p.node, &p.node.cluster.options
	cfg := node.DefaultConfig()
	p.configureRaft(&cfg.Raft)
	cfg.Seed = func() fsm.Seed { return fsm.Seed{1} }
	cfg.StoreDir = "store"
	cfg.Store.FS = errorfs.Wrap(files, errorfs.InjectorFunc(p.storeOperation))
	cfg.Store.BlockCacheBytes = 1 << 20
	cfg.Store.FilterBytes = 16 << 10
	cfg.Store.ResidentBytes = 4 << 20 // a run keeps the caches of all its processes, which can be hundreds
	cfg.Store.MemtableBytes = 64 << 10
	if options.outages || options.fewFlushes || !options.mixed() {
		cfg.Store.MemtableBytes = 16 << 20
	}
	if options.storms {
		cfg.Store.BlockCacheBytes = 32 << 20 // the check of a store looks up each reference
	}
	cfg.Store.OnBackgroundError = func(err error) {
		if !p.isDead() {
			n.cluster.noteFailure(fmt.Errorf("%s: background work: %w", p.name, err))
		}
	}
	cfg.Volume = volume{&n.space, p, files, log}
	if options.smallDisks {
		cfg.DiskReserve, cfg.Store.MemtableBytes = smallReserve, smallMemtable
	}
	cfg.ShutdownTimeout = 2 * time.Minute // slow disks and links must not make a stop fail
	cfg.Logger = options.Logger.With("process", p.name)
	cfg.Fatal = p.fatal
	cfg.Listen = func() (net.Listener, error) { return noPort{}, nil }
	cfg.Claim = p.claim
	cfg.BeforeRaft = func(parts *node.Parts, raft *raftnode.Config) error { return p.attach(parts, raft, log) }
	cfg.BeforeHousekeeping = func(o *housekeeping.Options) {
		o.Interval = retentionInterval
		o.ChangesMaxAge = options.MaxAge
		o.OnCorrupt = p.exit
	}
	cfg.NewAPI = p.newDoor
	cfg.Work = func(ctx context.Context, _ *node.Parts) { p.current.Load().watchLeadership(ctx) }
	return cfg
}

func (p *process) configureRaft(cfg *raftnode.Config) {
	n := p.node
	cfg.NodeID = n.ID
	cfg.DataDir = p.link
	cfg.RaftListen = n.address
	cfg.ClientAddress = n.ID
	cfg.Version = "sim"
	if _, isFirst := n.cluster.initial[n.ID]; !isFirst {
		cfg.Standby = true
	} else if !n.joins.Load() {
		cfg.InitialCluster = n.cluster.initial
	}
	cfg.Clock = n.clock.wall
	cfg.Elapsed = n.clock.elapsed
	cfg.CommitTimeout = 150 * time.Millisecond
	cfg.ProbeInterval = 2 * time.Second
	cfg.SnapshotInterval = n.cluster.options.SnapshotInterval
	cfg.TrailingTime = n.cluster.options.TrailingTime
	if cfg.TrailingTime < time.Minute {
		// Age alone cuts nothing that a member lacks. Clients write about this much in that time.
		cfg.TrailingBytes = uint64(cfg.TrailingTime.Seconds() * (2 << 10))
	}
	cfg.OnCampaign = n.cluster.campaigned
}

// claim locks the directory, which die gives up.
func (p *process) claim() (_ *raftnode.Directory, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.isDead() {
		return nil, errEnded
	}
	p.dir, err = raftnode.Claim(p.link, p.node.ID, logstore.WAL)
	return p.dir, err
}

// attach begins an instance, and gives its Raft the machine's log and network.
func (p *process) attach(parts *node.Parts, cfg *raftnode.Config, log logMedium) error {
	i := &instance{process: p, store: parts.Store, machine: parts.Machine, metrics: parts.Metrics}
	p.node.cluster.checkWeight(p.last)
	p.node.cluster.countShortcuts(p.last)
	p.last = i
	slow := slowMachine{answeringMachine{i.machine}, i, new(atomic.Uint64)}
	cfg.Machine = mishapMachine{slow, i}
	cfg.Steps = func() uint64 { return i.machine.Steps() + slow.steps.Load() }
	cfg.OpenLogs = func(o logstore.Options) (_ raftnode.Logs, err error) {
		if i.logs, err = log.open(o); err == nil && !p.isDead() {
			p.node.opened.Store(i)
		}
		return mishapLogs{spaceLogs{i.logs, p}, i}, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.isDead() {
		return errEnded
	}
	cfg.Listener, cfg.DialContext = p.node.cluster.Network.Boot(p.node.ID)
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

// exit ends the process as by itself. The calling goroutine goes on.
func (p *process) exit(err error) {
	if p.isDead() {
		return
	}
	p.once.Do(func() { // its log and its store may fail together
		p.node.cluster.ended(p, err)
		p.end(false)
	})
}

// fatal is what the parts call when they must not go on.
func (p *process) fatal(err error) {
	p.exit(err)
	runtime.Goexit()
}

// die ends the process as SIGKILL does, or a loss of power.
func (p *process) die(power bool) { p.once.Do(func() { p.end(power) }) }

// end must run only once. First nobody hears from the process any more; then the disks are what it left; so
// whatever somebody has heard is on them.
func (p *process) end(power bool) {
	n := p.node
	// Whoever notices the end must not start a successor before the disks and the directory are free.
	n.mu.Lock()
	defer n.mu.Unlock()
	p.mu.Lock()
	n.cluster.Network.Down(n.ID, power)
	p.lostPower.Store(power)
	p.cancel()
	p.mu.Unlock()
	unsynced := 100
	if power {
		unsynced = []int{0, 30, 80, 100}[n.rng.IntN(4)]
	}
	n.files = n.files.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: unsynced, RNG: n.rng})
	n.log = n.log.crash(power)
	n.process = nil
	_ = os.Remove(p.link) // the next process has another name
	if p.dir != nil {
		// What fails here shows when the next process claims the directory.
		_ = p.dir.Close()
	}
	n.cluster.reaping.Go(p.reap)
}

// reap ends the goroutines of a dead process. Those that wait for a disk that hangs would outlive the patience of
// a shutdown, and keep the run from ending.
func (p *process) reap() {
	p.node.faults.awaitAnswer()
	p.stop(node.ErrAbort)
	<-p.ended
	p.node.cluster.checkWeight(p.last)
	p.node.cluster.countShortcuts(p.last)
	err := p.err
	if p.last != nil && p.last.store != nil { // a node without disk space leaves it open
		err = errors.Join(err, p.last.store.Close())
	}
	if err != nil {
		p.node.cluster.options.Logger.Debug("reaped", "process", p.name, "error", err)
	}
}
