package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/prometheus/client_golang/prometheus"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping"
	"tidemark/housekeeping/archive"
	usererasure "tidemark/internal/erasure"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
	"tidemark/raftnode"
	"tidemark/rpc"
	"tidemark/rpc/service"
	"tidemark/rpc/service/tail"
)

// Parts are the open parts of a node. Each depends on those before it.
type Parts struct {
	// Metrics has those of Raft, of the jobs and of the API.
	Metrics   *prometheus.Registry
	Directory *raftnode.Directory
	Store     *pebblestore.Store
	Machine   *fsm.Machine
	Raft      *raftnode.Node
	Archive   *archive.Archive
	API       API

	listener net.Listener
	tails    *tail.Tails
	eraser   *eraser
	jobs     leaderJobs
	// stopKeeper ends housekeeping, and keeperEnded is closed when it has ended; nil before it has begun.
	stopKeeper  context.CancelFunc
	keeperEnded <-chan struct{}
}

// open opens all parts from the lowest up, or none. It opens the client port first, so that it
// finds a port in use before it touches any file.
func (n *Node) open() (p *Parts, err error) {
	p = &Parts{Metrics: prometheus.NewRegistry()}
	defer func() {
		if err != nil {
			err = errors.Join(err, p.abandon())
		}
	}()
	if p.listener, err = n.cfg.Listen(); err != nil {
		return p, err
	}
	if p.Directory, err = n.claim(); err != nil {
		return p, err
	}
	if p.Store, err = pebblestore.Open(n.cfg.StoreDir, n.storeOptions()); err != nil {
		return p, err
	}
	p.tails = tail.NewTails()
	p.Store.WatchCommits(p.tails)
	p.Machine = fsm.New(p.Store, fsm.Options{Logger: n.logger.With("floor", "fsm"), Fatal: n.cfg.Fatal})
	raft := n.RaftConfig(p)
	var late lateArchive
	raft.Answer = p.jobs.answering(late.answer)
	if n.cfg.BeforeRaft != nil {
		if err := n.cfg.BeforeRaft(p, &raft); err != nil {
			return p, err
		}
	}
	if p.Raft, err = raftnode.Open(raft); err != nil {
		return p, err
	}
	p.Archive = late.open(n, p)
	keeper := housekeeping.New(n.housekeepingOptions(p))
	p.jobs.opened.Store(&openJobs{p.Raft, keeper})
	Guarded(p.Metrics).MustRegister(jobCollector{keeper})
	untilStopped, stop := context.WithCancel(context.Background())
	p.eraser = &eraser{store: p.Store, node: p.Raft, ctx: untilStopped}
	api, err := n.cfg.NewAPI(p, n.apiOptions(p, keeper))
	if err != nil {
		stop()
		return p, err
	}
	p.API = api
	p.stopKeeper, p.keeperEnded = stop, keeper.Start(untilStopped)
	return p, nil
}

func (n *Node) claim() (*raftnode.Directory, error) {
	if n.cfg.Claim != nil {
		return n.cfg.Claim()
	}
	return raftnode.Claim(n.cfg.Raft.DataDir, n.cfg.Raft.NodeID, n.cfg.Raft.LogStore)
}

// StoreDir returns the directory of the store in a data directory.
func StoreDir(dataDir string) string { return filepath.Join(dataDir, "store") }

func (n *Node) storeOptions() pebblestore.Options {
	options := n.cfg.Store
	options.DeferCompactions = true // until compactAfterReplay
	if options.Logger == nil {
		options.Logger = n.logger.With("floor", "pebblestore")
	}
	if options.Fatal == nil {
		options.Fatal = func(message string) { n.cfg.Fatal(StoreError(message)) }
	}
	if options.OnBackgroundError == nil {
		options.OnBackgroundError = func(err error) {
			if errors.Is(err, tidemark.ErrCorrupt) {
				n.cfg.Fatal(fmt.Errorf("background work of the store: %w", err))
			}
		}
	}
	return options
}

// memtablesPerSnapshot is the log between two snapshots, in memtables. A snapshot flushes one that is not full, and
// compactions cost as much for that as for a full one.
const memtablesPerSnapshot = 4

// RaftConfig returns the configuration of Raft for parts that are open up to the state machine. Commands that
// work on a stopped node open those themselves.
func (n *Node) RaftConfig(p *Parts) raftnode.Config {
	cfg := n.cfg.Raft
	cfg.Directory = p.Directory
	cfg.Machine = p.Machine
	cfg.Budget = n.budget
	cfg.Watched = append(p.Machine.Meters(), cfg.Watched...)
	cfg.AppendEntry = seeding(cfg.AppendEntry, p.Machine.Level, n.cfg.Seed)
	cfg.Steps = p.Machine.Steps
	cfg.Weigh = p.Machine.Weigh
	cfg.Rehearse = p.Machine.Rehearse
	cfg.SnapshotBytes = cmp.Or(cfg.SnapshotBytes, memtablesPerSnapshot*uint64(n.cfg.Store.MemtableBytes))
	cfg.Levels = raftnode.Levels{
		Supported: fsm.Level, Base: fsm.BaseLevel, InForce: p.Machine.Level,
		Raise:     func(level uint32) []byte { return fsm.RaiseLevel{Level: level}.Encode() },
		Name:      func(id tidemark.ClusterID) []byte { return fsm.NameCluster{ID: id}.Encode() },
		NamedFrom: fsm.LevelClusterNames,
	}
	cfg.Fatal = n.cfg.Fatal
	if cfg.Logger == nil {
		cfg.Logger = n.cfg.Logger.With("floor", "raftnode")
	}
	if cfg.Metrics == nil && p.Metrics != nil {
		cfg.Metrics = raftnode.NewMetrics(Guarded(p.Metrics))
	}
	return cfg
}

func (n *Node) housekeepingOptions(p *Parts) housekeeping.Options {
	options := housekeeping.Options{
		Node: p.Raft, Store: p.Store, Archive: p.Archive, Full: n.refusesGrowth, Weigh: p.Machine.Weigh,
		Asked:     func() uint64 { return p.API.Service().Asked() },
		Appended:  func() uint64 { return p.API.Service().Appended() },
		OnCorrupt: n.cfg.Fatal,
		Logger:    n.logger.With("floor", "housekeeping"),
		EraseUser: func(ctx context.Context, job usererasure.Job, rest func(context.Context) error) error {
			return p.API.Service().ContinueErasure(ctx, job, rest)
		},
	}
	if n.cfg.BeforeHousekeeping != nil {
		n.cfg.BeforeHousekeeping(&options)
	}
	return options
}

// commonOptions are those that the API has whether the node serves or stands aside.
func (n *Node) commonOptions() rpc.Options {
	return rpc.Options{
		Options: service.Options{
			NodeID:    n.cfg.Raft.NodeID,
			OnCorrupt: n.cfg.Fatal,
			Logger:    n.logger.With("floor", "rpc"),
		},
		Disk:        remembered(withDiskTimeout(n.disk.usage)),
		StoreFormat: pebblestore.FormatVersion,
	}
}

func (n *Node) apiOptions(p *Parts, keeper *housekeeping.Keeper) rpc.Options {
	options := n.commonOptions()
	options.Node = p.Raft
	options.Standby = p.Raft.IsStandby
	options.Full = n.refusesGrowth
	options.Weigh = p.Machine.WeighGrowth
	options.Store = p.Store
	options.Archive = p.Archive
	options.Tails = p.tails
	options.OpenSnapshot = n.disk.withRoom(n.cfg.flushBytes(), func() (raftlog.SnapshotReader, error) {
		snapshot, err := p.Machine.OpenSnapshot()
		if err != nil {
			return nil, err
		}
		return n.budget.Backup(snapshot), nil
	})
	options.Housekeeper = keeper
	options.Jobs = p.jobs.status
	options.Eraser = p.eraser
	options.DialLeader = p.Raft.DialLeader
	options.MemberAddress, options.DialMember = p.Raft.MemberAddress, p.Raft.DialMember
	options.Registerer = p.Metrics
	options.HandOver = n.handOver(p)
	return options
}

// handOver returns a function that transfers leadership if this node leads. It is no error if no
// other node can take it, as when all nodes stop at once.
func (n *Node) handOver(p *Parts) func(context.Context) error {
	return func(ctx context.Context) error {
		if aborted := errors.Is(ctx.Err(), context.Canceled); aborted || !p.Raft.IsLeader() {
			return nil
		}
		ctx, cancel := context.WithTimeout(ctx, n.cfg.ShutdownTimeout/4)
		defer cancel()
		next, err := p.Raft.TransferLeadership(ctx, "")
		if err != nil {
			n.logger.Warn("leadership was not transferred; the others elect a leader by themselves", "error", err)
			return nil
		}
		n.logger.Info("transferred leadership", "leader", next)
		return nil
	}
}

// serve serves clients, and members that forward calls, until the API shuts down. An error means
// that a port is gone.
func (p *Parts) serve() <-chan error {
	failed := make(chan error, 2)
	for _, listener := range []net.Listener{p.listener, p.Raft.APIListener()} {
		go func() {
			if err := p.API.Serve(listener); err != nil {
				failed <- err
			}
		}()
	}
	return failed
}

// closeParts closes the parts from the highest down: it sends tails and change feeds elsewhere,
// refuses new calls, transfers leadership, finishes the calls in progress, stops Raft, and syncs and
// closes the store unless it is kept. Streams get a quarter of the time, and calls half. It is no
// failure to cut off the rest: their clients learn that the outcome is unknown, and ask another node.
// With abort, streams and calls get no time.
func (n *Node) closeParts(ctx context.Context, p *Parts, abort bool) error {
	p.stopKeeper()
	clients, cutOff := context.WithCancel(ctx)
	defer cutOff()
	if abort {
		cutOff()
	}
	p.API.Service().Drain(clients, n.cfg.ShutdownTimeout/4)
	calls, cancel := context.WithTimeout(clients, n.cfg.ShutdownTimeout/2)
	defer cancel()
	err := p.API.Shutdown(calls)
	select { // not before: leadership must not wait for a long read of the store
	case <-p.keeperEnded:
	case <-ctx.Done():
	}
	if errors.Is(err, context.DeadlineExceeded) || abort && errors.Is(err, context.Canceled) {
		n.logger.Warn("cut off calls in progress", "error", err)
		err = nil
	}
	p.Archive.Close()
	err = errors.Join(err, p.Raft.Shutdown(ctx))
	if p == n.kept {
		// The log also holds what is in memory. Flush it only if there is space, because a store
		// that cannot write ends the process.
		if !n.disk.lacks(n.cfg.flushBytes()) {
			err = errors.Join(err, p.Store.Sync())
		}
		return err
	}
	return errors.Join(err, p.closeStore())
}

// closeStore closes the parts that were kept.
func (p *Parts) closeStore() error {
	return errors.Join(p.Store.Close(), p.Directory.Close())
}

// abandon closes what a failed open has opened.
func (p *Parts) abandon() error {
	ctx := context.Background()
	var errs []error
	if p.API != nil {
		errs = append(errs, p.API.Shutdown(ctx))
	}
	if p.Raft != nil {
		errs = append(errs, p.Raft.Shutdown(ctx))
	}
	if p.Store != nil {
		errs = append(errs, p.Store.Close())
	}
	if p.Directory != nil {
		errs = append(errs, p.Directory.Close())
	}
	if p.listener != nil {
		if err := p.listener.Close(); err != nil && !errors.Is(err, net.ErrClosed) {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

// StoreError converts the message with which Pebble gives up. Only the text says what kind of error
// it is.
func StoreError(message string) error {
	if strings.Contains(message, syscall.ENOSPC.Error()) {
		return fmt.Errorf("%w: store: %s", tidemark.ErrDiskFull, message)
	}
	return fmt.Errorf("store: %s", message)
}
