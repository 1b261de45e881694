// Package server runs a node as a process. It opens the floors in order, watches the disk, and
// closes the floors in reverse order. It decides when a node serves, never what it answers.
//
// A node that runs out of disk space goes through two steps. While its disk is nearly full, it
// stays a member, frees what it can, and leaves leadership to others. If no majority has space,
// leaders accept only writes that free some. Before the disk is full, a node that the others do not
// need steps aside: it takes part in nothing, answers its clients from the data that it has,
// reports the reason at /readyz, and serves again in the same process when there is space.
package server

import (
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

	"tidemark"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/startup"
	"tidemark/internal/failstop/ending"
	"tidemark/internal/overload/retryafter"
	"tidemark/raftnode"
	"tidemark/rpc"
)

// server is a node over the lifetime of its process.
type server struct {
	cfg Config
	// logger adds the name of this node. base does not, for floors that add it themselves.
	logger, base *slog.Logger
	disk         *disk
	clock        func() time.Time
	guard        guard
	recent       *recentLog
	// tracer is nil unless the node exports traces.
	tracer trace.Tracer
	// supervisor is told of the start when the node has opened its data and its ports, or waits for disk space.
	// Waiting for readiness would let the first node of a cluster hold up the start of the others.
	supervisor *startup.Supervisor
	// api is the one that was opened last, or nil. Once it is shut down it refuses all calls.
	api     atomic.Pointer[rpc.Server]
	retries *retryafter.Scheduler

	mu sync.Mutex
	// floors is nil while the node does not serve. reason then says why.
	floors *floors
	reason error
	// full says why no majority has disk space; nil if one has.
	full error
	// fullChecks counts the consecutive checks that said so.
	fullChecks int
	// short is true while this node's disk is nearly full.
	short atomic.Bool
	// kept has what a node that stepped aside keeps open: its directory and its store.
	kept *floors
}

// Run runs a node until ctx ends, and then shuts it down gracefully. It returns nil after a clean
// shutdown.
func Run(ctx context.Context, cfg Config, logger *slog.Logger) error {
	if err := cfg.check(); err != nil {
		return err
	}
	if err := cfg.checkSecurity(); err != nil {
		return err
	}
	recent := new(recentLog)
	logger = slog.New(slog.NewMultiHandler(slog.NewTextHandler(recent, nil), logger.Handler()))
	s := &server{
		recent: recent,
		cfg:    cfg,
		logger: logger.With("node_id", cfg.NodeID),
		base:   logger,
		disk:   newDisk(cfg.DataDir, cfg.DiskReserve),
		reason: errors.New("starting"),

		retries: retryafter.New(retriesPerSecond, retryHorizon),
	}
	var err error
	if s.clock, err = openClock(cfg.ClockOffsetFile, s.logger); err != nil {
		return err
	}
	closeGuard, err := s.openGuard()
	if err != nil {
		return err
	}
	defer closeGuard()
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
	err = s.run(ctx)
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

// run serves while there is disk space, and waits for space while there is none.
func (s *server) run(ctx context.Context) error {
	// The others may need this node, and may have waited for it since a full disk ended it.
	s.spendBallast()
	want := s.disk.least()
	for {
		if more, err := s.asideUntil(ctx, want); err != nil || !more {
			return err
		}
		full, err := s.serve(ctx)
		if err != nil || !full {
			return err
		}
		want = s.disk.resume()
	}
}

// asideUntil stands aside until want bytes are free. It returns more == false if the process was
// asked to stop meanwhile.
func (s *server) asideUntil(ctx context.Context, want uint64) (more bool, err error) {
	defer func() { err = errors.Join(err, s.closeKept(more)) }()
	if low := s.disk.low(want); errors.Is(low, tidemark.ErrDiskFull) {
		s.setReason(fmt.Errorf("waiting for room: %w", low))
		end, err := s.standAside(s.kept)
		if err != nil {
			return false, err
		}
		defer end()
		s.supervisor.Started()
	}
	return s.waitForRoom(ctx, want) == nil, nil
}

// closeKept closes what a node that stepped aside has kept open. If the process ends and there is
// no space to flush the store's memory, it leaves the store open. The log also holds what is in
// memory, and a store that cannot write would end the process with an error.
func (s *server) closeKept(more bool) error {
	f := s.kept
	s.kept = nil
	if f == nil || !more && s.disk.lacks(2*s.cfg.StoreBuffer) {
		return nil
	}
	return f.closeStore()
}

// waitForRoom returns nil when there is enough disk space to serve.
func (s *server) waitForRoom(ctx context.Context, want uint64) error {
	logged := false
	err := s.disk.waitUntil(ctx, want, func(low error) bool {
		// An unknown amount does not count as full: opening the files will show what is wrong.
		if !errors.Is(low, tidemark.ErrDiskFull) {
			return true
		}
		s.setReason(fmt.Errorf("waiting for room: %w", low))
		if !logged {
			s.logger.Error("waiting for room on the disk; make room, and the node serves again by itself", "error", low)
			logged = true
		}
		return false
	})
	if err == nil && logged {
		s.logger.Info("there is room on the disk again")
	}
	return err
}

// serve opens the floors, and closes them when ctx ends or the disk is nearly full. In the latter
// case it returns full == true.
func (s *server) serve(ctx context.Context) (full bool, err error) {
	s.setReason(errors.New("starting"))
	f, err := s.open()
	if err != nil {
		return false, err
	}
	s.api.Store(f.api)
	s.setFloors(f)
	s.supervisor.Started()
	stopping, stop := context.WithCancel(ctx)
	defer stop()
	var background sync.WaitGroup
	background.Go(func() { s.join(stopping, f) })

	failed := make(chan error, 1)
	go func() { failed <- f.serve() }()
	low := make(chan error, 1)
	background.Go(func() {
		if err := s.watchDisk(stopping, f); err != nil {
			low <- err
		}
	})
	background.Go(func() { s.makeRoom(stopping, f) })
	background.Go(func() { f.upkeep.shortages.watch(stopping, f.store) })
	select {
	case <-ctx.Done():
		s.setReason(errors.New("stopping"))
		s.supervisor.Stopping()
		s.logger.Info("stopping", "timeout", s.cfg.ShutdownTimeout)
	case lowErr := <-low:
		full = true
		s.setReason(fmt.Errorf("stepping aside: %w", lowErr))
		s.logger.Error("stepping aside before the disk is full; make room, and the node serves again by itself",
			"error", lowErr)
	case err = <-failed:
		s.setReason(err)
	}
	stop()
	background.Wait()
	if full {
		s.kept = f
	}
	return full, errors.Join(err, s.close(f))
}

// close closes the floors, or all except the kept ones, within the shutdown timeout. If they hang,
// it ends the process: everything acknowledged is on the disk already.
func (s *server) close(f *floors) error {
	ctx, cancel := context.WithTimeout(context.Background(), s.cfg.ShutdownTimeout)
	defer cancel()
	overdue := time.AfterFunc(s.cfg.ShutdownTimeout+shutdownGrace, func() {
		s.fatal(fmt.Errorf("%w: it did not stop within %v", raftnode.ErrRestart, s.cfg.ShutdownTimeout))
	})
	defer overdue.Stop()
	err := s.closeFloors(ctx, f)
	if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("the shutdown took longer than %v (--shutdown-timeout): %v", s.cfg.ShutdownTimeout, err)
	}
	return err
}

// shutdownGrace is the time that floors have after ShutdownTimeout to close their files.
const shutdownGrace = 10 * time.Second

// ready returns why the node cannot serve, or nil.
func (s *server) ready() error {
	s.mu.Lock()
	f, reason := s.floors, s.reason
	s.mu.Unlock()
	if f == nil {
		return reason
	}
	return f.node.Ready()
}

// readiness returns the same as ready, or that the node is drained or its certificate has expired. For a node that
// can serve, it also returns the members that it does not reach.
func (s *server) readiness() (remarks []string, err error) {
	if err := s.lockedOut(); err != nil {
		return nil, err
	}
	if err := s.ready(); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.floors == nil {
		return nil, nil
	}
	return append(s.diskRemarks(), s.floors.node.Unreached()...), s.floors.api.Service().Drained()
}

func (s *server) setReason(reason error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.floors, s.reason = nil, reason
}

func (s *server) setFloors(f *floors) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.floors, s.reason, s.full = f, nil, nil
	s.short.Store(false)
}

// gatherer returns a function that returns the metrics of the process and of the floors that are
// open.
func (s *server) gatherer() func() prometheus.Gatherer {
	process := prometheus.NewRegistry()
	process.MustRegister(
		collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}),
	)
	guardedRegisterer{process}.MustRegister(&diskCollector{s.disk})
	process.MustRegister(guardCollector{s})
	return func() prometheus.Gatherer {
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.floors == nil {
			return process
		}
		return prometheus.Gatherers{process, s.floors.metrics}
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
