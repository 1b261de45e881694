// Package server runs a node as a process. Package tidemark/node opens and closes the node. This one
// adds the settings, TLS and sign-in, the HTTP port, metrics, joining a cluster, and the exit status. It also
// runs gateways and search servers, and has the commands that work on the directory of a stopped node.
package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"go.opentelemetry.io/otel/trace"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/startup"
	"tidemark/housekeeping/archive"
	"tidemark/housekeeping/lookout"
	"tidemark/internal/failstop/ending"
	"tidemark/internal/overload/retryafter"
	"tidemark/node"
	"tidemark/raftnode"
	"tidemark/rpc"
)

// server is a node over the lifetime of its process.
type server struct {
	cfg Config
	// logger adds the name of this node. base does not, for parts that add it themselves.
	logger, base *slog.Logger
	node         *node.Node
	clock        func() time.Time
	guard        guard
	recent       *recentLog
	archive      archive.Config
	// tracer is nil unless the node exports traces.
	tracer trace.Tracer
	// supervisor is told of the start when the node has opened its data and its ports, or waits for disk space.
	// Waiting for readiness would let the first node of a cluster hold up the start of the others.
	supervisor *startup.Supervisor
	// api is the one that was opened last, or nil. Once it is shut down it refuses all calls.
	api     atomic.Pointer[rpc.Server]
	retries *retryafter.Scheduler
	// upkeep is that of the parts that were opened last. Only the hooks of the node use it.
	upkeep *upkeep
	// releaseRaftPort ends the last holdRaftPort, or is nil. Only the hooks of the node use it.
	releaseRaftPort func()
	// lookout is that of the parts that were opened last, or nil.
	lookout atomic.Pointer[lookout.Lookout]
}

// prepare checks the settings, and reads the files that they name. It starts nothing.
func prepare(cfg Config, logger *slog.Logger) (*server, error) {
	if err := cfg.check(); err != nil {
		return nil, err
	}
	if err := cmp.Or(cfg.checkSecurity(), cfg.Traces.check()); err != nil {
		return nil, err
	}
	recent := new(recentLog)
	logger = slog.New(slog.NewMultiHandler(slog.NewTextHandler(recent, nil), logger.Handler()))
	s := &server{
		recent: recent,
		cfg:    cfg,
		logger: logger.With("node_id", cfg.NodeID),
		base:   logger,

		retries: retryafter.New(retriesPerSecond, retryHorizon),
	}
	var err error
	if s.archive, err = cfg.Archive.open(cfg.DataDir); err != nil {
		return nil, err
	}
	if s.clock, err = openClock(cfg.ClockOffsetFile, s.logger); err != nil {
		return nil, err
	}
	if err := s.openGuard(); err != nil {
		return nil, err
	}
	s.node = node.New(s.nodeConfig())
	return s, nil
}

// Run runs a node until ctx ends, and then shuts it down gracefully. It returns nil after a clean
// shutdown.
func Run(ctx context.Context, cfg Config, logger *slog.Logger) error {
	s, err := prepare(cfg, logger)
	if err != nil {
		return err
	}
	stopWatching := s.guard.watch()
	defer stopWatching()
	s.supervisor = startup.Supervise(s.logger, s.guard.reload)
	defer s.supervisor.Close()
	closeTraces, err := s.openTraces(ctx)
	if err != nil {
		return err
	}
	defer closeTraces()
	port, err := s.openHTTP()
	if err != nil {
		return err
	}
	s.logger.Info("starting",
		"version", cfg.Version, "data_dir", cfg.DataDir, "http", cfg.HTTPListen, "pid", os.Getpid())
	s.checkFiles()
	s.logErasure()
	s.logArchive()
	err = s.node.Run(ctx)
	// Profiles may be in progress. Do not wait for them.
	closing, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	if closeErr := port.close(closing); closeErr != nil {
		s.logger.Debug("closing the HTTP port", "error", closeErr)
	}
	if err == nil {
		s.logger.Info("stopped")
	}
	return err
}

// readiness returns why the node cannot serve, or that it is drained or its certificate has expired. For a node that
// can serve, it also returns the members that it does not reach.
func (s *server) readiness() (remarks []string, err error) {
	if err := s.lockedOut(); err != nil {
		return nil, err
	}
	if err := s.node.Ready(); err != nil {
		return nil, err
	}
	p := s.node.Serving()
	if p == nil {
		return nil, nil
	}
	remarks = append(s.node.DiskRemarks(), p.Raft.Unreached()...)
	if p.Raft.IsStandby() { // it does its job if it keeps up, and rolling restarts wait for that
		return append(remarks, "this node is a standby, and serves no clients"), nil
	}
	return remarks, p.API.Service().Drained()
}

// gatherer returns a function that returns the metrics of the process and of the parts that are
// open.
func (s *server) gatherer() func() prometheus.Gatherer {
	process := prometheus.NewRegistry()
	process.MustRegister(
		collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}),
	)
	node.Guarded(process).MustRegister(s.node.DiskCollector())
	process.MustRegister(guardCollector{s})
	return func() prometheus.Gatherer {
		p := s.node.Serving()
		if p == nil {
			return process
		}
		return prometheus.Gatherers{process, p.Metrics}
	}
}

// stacksName is the file in the data directory with the stacks of the last standstill.
const stacksName = "standstill.txt"

// keepStacks returns a function that writes the stacks to a file, if err is a standstill. The log
// would cut them to pieces, and can hang.
func (s *server) keepStacks(err error) func() {
	return func() {
		standing, ok := errors.AsType[*raftnode.Standstill](err)
		if !ok {
			return
		}
		content := fmt.Appendf(nil, "%s: %v\n\n%s", time.Now().UTC().Format(time.RFC3339), standing, standing.Stacks)
		if err := os.WriteFile(filepath.Join(s.cfg.DataDir, stacksName), content, 0o644); err != nil {
			s.logger.Error("cannot write the stacks of the standstill", "error", err)
		}
	}
}

var fatalOnce sync.Once

// fatal ends the process because going on would do harm. It never returns. Floors call it from any
// goroutine; only the first call counts.
func (s *server) fatal(err error) {
	fatalOnce.Do(func() {
		status := exit.Status(err)
		if status == exit.Failed {
			// A floor that cannot go on has met a broken disk or a bug.
			status = exit.Broken
		}
		ending.Exit(status, func() {
			s.logger.Error("the node ends, because going on would do harm",
				"error", err, "next", exit.NextStep(err), "exit_status", status)
		}, s.keepStacks(err))
	})
	select {}
}
