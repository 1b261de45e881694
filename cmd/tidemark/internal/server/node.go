package server

import (
	"context"
	"fmt"
	"net"
	"slices"
	"sync"

	"tidemark/housekeeping"
	"tidemark/internal/overload"
	"tidemark/node"
	"tidemark/raftnode"
	"tidemark/raftnode/logstore"
	"tidemark/rpc"
)

// nodeConfig returns the settings of the node, and what the process adds to it: its ports, its security, its
// metrics and its supervisor.
func (s *server) nodeConfig() node.Config {
	cfg := node.DefaultConfig()
	s.configureRaft(&cfg.Raft)
	cfg.Store.BlockCacheBytes = int64(s.cfg.StoreCache)
	cfg.Store.MemtableBytes = int(s.cfg.StoreBuffer)
	cfg.Store.ResidentBytes = int64(s.cfg.StoreHeads)
	cfg.Store.FilterBytes = int64(s.cfg.IDFilter)
	cfg.Store.PurgeDelay = s.cfg.eraseAfter()
	cfg.Archive = s.archiveConfig()
	cfg.DiskReserve = s.cfg.DiskReserve
	cfg.CompactionRoom = s.cfg.compactionRoom
	cfg.ShutdownTimeout = s.cfg.ShutdownTimeout
	cfg.Logger = s.base
	cfg.Fatal = s.fatal
	cfg.Hooks = node.Hooks{
		Listen:             s.listen,
		Claim:              s.claim,
		BeforeRaft:         s.beforeRaft,
		BeforeHousekeeping: s.configureHousekeeping,
		NewAPI:             s.newAPI,
		Started:            s.started,
		Work:               s.work,
		Stopping:           func() { s.supervisor.Stopping() },
	}
	return cfg
}

func (s *server) configureRaft(cfg *raftnode.Config) {
	cfg.NodeID = s.cfg.NodeID
	cfg.DataDir = s.cfg.DataDir
	cfg.RaftListen = s.cfg.RaftListen
	cfg.RaftAdvertise = s.cfg.RaftAdvertise
	cfg.ClientAddress = s.cfg.Advertise
	cfg.HTTPAddress = s.cfg.HTTPListen
	cfg.Version = s.cfg.Version
	cfg.InitialCluster = s.cfg.InitialCluster
	cfg.AwaitJoinOnly = len(s.cfg.Join) > 0
	cfg.Standby = s.cfg.Standby
	cfg.TLS = s.peerTLS()
	cfg.LogStore = logstore.Kind(s.cfg.LogStore)
	cfg.LogSegmentBytes = int(s.cfg.LogSegmentBytes)
	cfg.SnapshotInterval = s.cfg.SnapshotInterval
	cfg.TrailingTime = s.cfg.TrailingTime
	cfg.TrailingBytes = s.cfg.TrailingBytes
	cfg.EraseAfter = s.cfg.eraseAfter()
	cfg.StandstillLimit = s.cfg.StandstillLimit
	cfg.StandstillWarning = min(cfg.StandstillWarning, cfg.StandstillLimit/2)
	cfg.Clock = s.clock
	cfg.Elapsed = openUptime()
}

func (s *server) listen() (net.Listener, error) {
	listener, err := net.Listen("tcp", s.cfg.Listen)
	if err != nil {
		return nil, fmt.Errorf("--listen %s: %w", s.cfg.Listen, err)
	}
	return s.forClients(s.holdRaftPort(listener)), nil
}

func (s *server) claim() (*raftnode.Directory, error) {
	// Check this before anything is written that a corrected command line would contradict.
	if raftnode.IsUnclaimed(s.cfg.DataDir) {
		if err := s.cfg.checkNew(); err != nil {
			return nil, err
		}
	}
	return raftnode.Claim(s.cfg.DataDir, s.cfg.NodeID, logstore.Kind(s.cfg.LogStore))
}

func (s *server) beforeRaft(p *node.Parts, cfg *raftnode.Config) error {
	s.answerLookouts(cfg)
	cfg.BeforeListen = s.releaseRaftPort
	if p.Directory.IsNew() && p.Machine.Applied().Index == 0 {
		return s.cfg.checkNew()
	}
	return nil
}

func (s *server) configureHousekeeping(o *housekeeping.Options) {
	o.Interval = s.cfg.RetentionInterval
	o.Share = s.cfg.RetentionShare
	o.ChangesMaxAge = s.cfg.ChangesMaxAge
	o.ChangesMaxEntries = s.cfg.ChangesMaxEntries
}

// newAPI makes the gRPC server, which the HTTP port calls too. p is nil while the node waits for disk space.
func (s *server) newAPI(p *node.Parts, o rpc.Options) (node.API, error) {
	o.Auth = s.guard.auth
	o.Retries = s.retries
	o.Warnings = func() []string { return append(s.warnings(), s.node.GivenUp()...) }
	if p != nil {
		s.guard.store.Store(p.Store) // not earlier: until Raft is open, the store may have revoked keys again
		s.guard.node.Store(p.Raft)
		u := &upkeep{cfg: &s.cfg, parts: p, shortages: &shortages{cfg: &s.cfg, logger: s.logger}}
		s.upkeep = u
		node.Guarded(p.Metrics).MustRegister(&storeCollector{p.Store}, u, archiveCollector{p.Archive})
		o.Lookout = s.openLookout(p)
		o.Tracer = s.tracer
		o.Limits.Shares = s.cfg.Shares
		o.Limits.MaxBytes = int64(min(overload.DefaultBudget, memoryOfMachine()/2)) / 4
		o.Warnings = func() []string { return slices.Concat(s.warnings(), s.node.GivenUp(), u.warnings()) }
	}
	api, err := rpc.New(o)
	if err != nil {
		return nil, err
	}
	s.api.Store(api)
	return api, nil
}

func (s *server) started(p *node.Parts) {
	if p != nil {
		s.logger.Info("serving", "client", s.cfg.Listen, "raft", s.cfg.RaftListen, "applied", p.Machine.Applied().Index)
		for _, warning := range (archiveCollector{p.Archive}).warnings() {
			s.logger.Warn(warning)
		}
	}
	s.supervisor.Started()
}

// work joins the cluster, and runs the lookout and watches the caches of the store until ctx ends.
func (s *server) work(ctx context.Context, p *node.Parts) {
	var working sync.WaitGroup
	working.Go(func() { s.join(ctx, p.Raft) })
	working.Go(func() { s.lookout.Load().Run(ctx) })
	s.upkeep.shortages.watch(ctx, p.Store)
	working.Wait()
}
