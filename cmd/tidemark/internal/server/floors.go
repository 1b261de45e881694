package server

import (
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
	"tidemark/pebblestore"
	"tidemark/raftnode"
	"tidemark/raftnode/logstore"
	"tidemark/rpc"
	"tidemark/rpc/service"
)

// floors are the open parts of a node. Each depends on those before it.
type floors struct {
	directory *raftnode.Directory
	store     *pebblestore.Store
	machine   *fsm.Machine
	tails     *service.Tails
	node      *raftnode.Node
	api       *rpc.Server
	upkeep    *upkeep
	// stopKeeper ends housekeeping, and keeperEnded is closed when it has ended; nil before it has begun.
	stopKeeper  context.CancelFunc
	keeperEnded <-chan struct{}
	listener    net.Listener
	metrics     *prometheus.Registry
}

// open opens all floors from the lowest up, or none. It opens the client port first, so that it
// finds a port in use before it touches any file.
func (s *server) open() (f *floors, err error) {
	f = &floors{metrics: prometheus.NewRegistry()}
	defer func() {
		if err != nil {
			err = errors.Join(err, f.abandon())
		}
	}()
	if f.listener, err = net.Listen("tcp", s.cfg.Listen); err != nil {
		return f, fmt.Errorf("--listen %s: %w", s.cfg.Listen, err)
	}
	f.listener = s.forClients(f.listener)
	// Check this before anything is written that a corrected command line would contradict.
	if raftnode.IsUnclaimed(s.cfg.DataDir) {
		if err := s.cfg.checkNew(); err != nil {
			return f, err
		}
	}
	if f.directory, err = raftnode.Claim(s.cfg.DataDir, s.cfg.NodeID, logstore.Kind(s.cfg.LogStore)); err != nil {
		return f, err
	}
	if f.store, err = pebblestore.Open(storeDir(s.cfg.DataDir), s.storeOptions()); err != nil {
		return f, err
	}
	s.guard.store.Store(f.store)
	f.tails = service.NewTails()
	f.machine = fsm.New(f.store,
		fsm.Options{Logger: s.logger.With("floor", "fsm"), Fatal: s.fatal, Changed: f.tails.Changed})
	if f.directory.IsNew() && f.machine.Applied().Index == 0 {
		if err := s.cfg.checkNew(); err != nil {
			return f, err
		}
	}
	if f.node, err = raftnode.Open(s.nodeConfig(f)); err != nil {
		return f, err
	}
	s.guard.node.Store(f.node)
	keeper := housekeeping.New(s.housekeepingOptions(f))
	untilStopped, stop := context.WithCancel(context.Background())
	f.upkeep = &upkeep{
		cfg:       &s.cfg,
		eraser:    &eraser{store: f.store, node: f.node, ctx: untilStopped},
		shortages: &shortages{cfg: &s.cfg, logger: s.logger},
	}
	if f.api, err = rpc.New(s.apiOptions(f, keeper)); err != nil {
		stop()
		return f, err
	}
	f.stopKeeper, f.keeperEnded = stop, keeper.Start(untilStopped)
	guardedRegisterer{f.metrics}.MustRegister(&storeCollector{f.store}, f.upkeep)
	s.logger.Info("serving", "client", s.cfg.Listen, "raft", s.cfg.RaftListen, "applied", f.machine.Applied().Index)
	return f, nil
}

func storeDir(dataDir string) string { return filepath.Join(dataDir, "store") }

func (s *server) storeOptions() pebblestore.Options {
	options := pebblestore.DefaultOptions()
	options.Logger = s.logger.With("floor", "pebblestore")
	options.BlockCacheBytes, options.MemtableBytes = int64(s.cfg.StoreCache), int(s.cfg.StoreBuffer)
	options.ResidentBytes, options.FilterBytes = int64(s.cfg.StoreHeads), int64(s.cfg.IDFilter)
	options.PurgeDelay = s.cfg.eraseAfter()
	options.Fatal = func(message string) { s.fatal(storeError(message)) }
	options.OnBackgroundError = func(err error) {
		if errors.Is(err, tidemark.ErrCorrupt) {
			s.fatal(fmt.Errorf("background work of the store: %w", err))
		}
	}
	return options
}

func (s *server) nodeConfig(f *floors) raftnode.Config {
	cfg := raftnode.DefaultConfig()
	cfg.NodeID = s.cfg.NodeID
	cfg.DataDir = s.cfg.DataDir
	cfg.RaftListen, cfg.RaftAdvertise = s.cfg.RaftListen, s.cfg.RaftAdvertise
	cfg.ClientAddress, cfg.HTTPAddress, cfg.Version = s.cfg.Advertise, s.cfg.HTTPListen, s.cfg.Version
	cfg.InitialCluster, cfg.AwaitJoinOnly = s.cfg.InitialCluster, len(s.cfg.Join) > 0
	cfg.Directory, cfg.TLS = f.directory, s.peerTLS()
	cfg.LogStore, cfg.LogSegmentBytes = logstore.Kind(s.cfg.LogStore), int(s.cfg.LogSegmentBytes)
	cfg.SnapshotInterval = s.cfg.SnapshotInterval
	cfg.TrailingTime, cfg.TrailingBytes = s.cfg.TrailingTime, s.cfg.TrailingBytes
	cfg.EraseAfter = s.cfg.eraseAfter()
	cfg.Machine = f.machine
	cfg.Watched, cfg.Steps = f.machine.Meters(), f.machine.Steps
	cfg.StandstillLimit = s.cfg.StandstillLimit
	cfg.StandstillWarning = min(cfg.StandstillWarning, cfg.StandstillLimit/2)
	cfg.AppendEntry, cfg.TimeOf = fsm.AppendEntry, fsm.TimeOf
	cfg.Noop = fsm.Noop{}.Encode()
	cfg.Levels = raftnode.Levels{
		Supported: fsm.Level, InForce: f.machine.Level,
		Raise:     func(level uint32) []byte { return fsm.RaiseLevel{Level: level}.Encode() },
		Name:      func(id tidemark.ClusterID) []byte { return fsm.NameCluster{ID: id}.Encode() },
		NamedFrom: fsm.LevelClusterNames,
	}
	cfg.Clock, cfg.Elapsed = s.clock, openUptime()
	cfg.Logger = s.base.With("floor", "raftnode")
	cfg.Fatal = s.fatal
	cfg.Metrics = raftnode.NewMetrics(guardedRegisterer{f.metrics})
	return cfg
}

func (s *server) housekeepingOptions(f *floors) housekeeping.Options {
	return housekeeping.Options{
		Node: f.node, Store: f.store,
		Interval: s.cfg.RetentionInterval, Share: s.cfg.RetentionShare,
		ChangesMaxAge: s.cfg.ChangesMaxAge, ChangesMaxEntries: s.cfg.ChangesMaxEntries,
		Asked:     func() uint64 { return f.api.Service().Asked() },
		OnCorrupt: s.fatal,
		Logger:    s.logger.With("floor", "housekeeping"),
	}
}

func (s *server) apiOptions(f *floors, keeper *housekeeping.Keeper) rpc.Options {
	return rpc.Options{
		Options: service.Options{
			NodeID:       s.cfg.NodeID,
			Node:         f.node,
			Auth:         s.guard.auth,
			Tracer:       s.tracer,
			Full:         s.refusesGrowth,
			Store:        f.store,
			OnCorrupt:    s.fatal,
			Tails:        f.tails,
			OpenSnapshot: s.disk.withRoom(2*s.cfg.StoreBuffer, f.machine.OpenSnapshot),
			Housekeeper:  keeper,
			Eraser:       f.upkeep.eraser,
			Limits:       service.Limits{Shares: s.cfg.Shares},
			Logger:       s.logger.With("floor", "rpc"),
		},
		DialLeader:  f.node.DialLeader,
		Registerer:  f.metrics,
		HandOver:    s.handOver(f),
		Disk:        remembered(withDiskTimeout(s.disk.usage)),
		StoreFormat: pebblestore.FormatVersion,
		Warnings:    func() []string { return append(s.warnings(), f.upkeep.warnings()...) },
		Retries:     s.retries,
	}
}

// handOver returns a function that transfers leadership if this node leads. It is no error if no
// other node can take it, as when all nodes stop at once.
func (s *server) handOver(f *floors) func(context.Context) error {
	return func(ctx context.Context) error {
		if !f.node.IsLeader() {
			return nil
		}
		ctx, cancel := context.WithTimeout(ctx, s.cfg.ShutdownTimeout/4)
		defer cancel()
		next, err := f.node.TransferLeadership(ctx, "")
		if err != nil {
			s.logger.Warn("leadership was not transferred; the others elect a leader by themselves", "error", err)
			return nil
		}
		s.logger.Info("transferred leadership", "leader", next)
		return nil
	}
}

// serve serves clients, and members that forward calls, until the API shuts down. An error means
// that a port is gone.
func (f *floors) serve() error {
	failed := make(chan error, 2)
	for _, listener := range []net.Listener{f.listener, f.node.APIListener()} {
		go func() { failed <- f.api.Serve(listener) }()
	}
	if err := <-failed; err != nil {
		return err
	}
	return <-failed
}

// closeFloors closes the floors from the highest down: it sends tails and change feeds elsewhere,
// refuses new calls, transfers leadership, finishes the calls in progress, stops Raft, and syncs and
// closes the store unless it is kept. Streams get a quarter of the time, and calls half. It is no
// failure to cut off the rest: their clients learn that the outcome is unknown, and ask another node.
func (s *server) closeFloors(ctx context.Context, f *floors) error {
	f.stopKeeper()
	f.api.Service().Drain(ctx, s.cfg.ShutdownTimeout/4)
	calls, cancel := context.WithTimeout(ctx, s.cfg.ShutdownTimeout/2)
	defer cancel()
	err := f.api.Shutdown(calls)
	select { // not before: leadership must not wait for a long read of the store
	case <-f.keeperEnded:
	case <-ctx.Done():
	}
	if errors.Is(err, context.DeadlineExceeded) {
		s.logger.Warn("cut off calls in progress", "error", err)
		err = nil
	}
	err = errors.Join(err, f.node.Shutdown(ctx))
	if f == s.kept {
		// The log also holds what is in memory. Flush it only if there is space, because a store
		// that cannot write ends the process.
		if !s.disk.lacks(2 * s.cfg.StoreBuffer) {
			err = errors.Join(err, f.store.Sync())
		}
		return err
	}
	return errors.Join(err, f.closeStore())
}

// closeStore closes the floors that were kept.
func (f *floors) closeStore() error {
	return errors.Join(f.store.Close(), f.directory.Close())
}

// abandon closes what a failed open has opened.
func (f *floors) abandon() error {
	ctx := context.Background()
	var errs []error
	if f.api != nil {
		errs = append(errs, f.api.Shutdown(ctx))
	}
	if f.node != nil {
		errs = append(errs, f.node.Shutdown(ctx))
	}
	if f.store != nil {
		errs = append(errs, f.store.Close())
	}
	if f.directory != nil {
		errs = append(errs, f.directory.Close())
	}
	if f.listener != nil {
		if err := f.listener.Close(); err != nil && !errors.Is(err, net.ErrClosed) {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

// storeError converts the message with which Pebble gives up. Only the text says what kind of error
// it is.
func storeError(message string) error {
	if strings.Contains(message, syscall.ENOSPC.Error()) {
		return fmt.Errorf("%w: store: %s", tidemark.ErrDiskFull, message)
	}
	return fmt.Errorf("store: %s", message)
}
