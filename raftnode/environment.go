package raftnode

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"

	"tidemark"
	"tidemark/internal/overload/ratelog"
	"tidemark/raftnode/internal/slowness"
)

// environment is what all parts of a node share: its configuration and its lifetime. It leads to no other part.
type environment struct {
	cfg     Config
	logger  *slog.Logger
	machine StateMachine
	metrics *Metrics
	// delays are the times that this node adds to an answer.
	delays slowness.Meter
	// failures limits how often the log repeats a failure that is being retried, by what failed and
	// for which peer.
	failures ratelog.Lines[string]

	// ctx ends when the node stops. tasks are the goroutines that end with it.
	ctx    context.Context
	cancel context.CancelCauseFunc
	tasks  sync.WaitGroup
	// stopping is set when the shutdown begins. raftDone is closed when Raft has shut down.
	stopping atomic.Bool
	raftDone chan struct{}
}

func newEnvironment(cfg Config) *environment {
	cfg.Logger = cfg.Logger.With("node_id", cfg.NodeID)
	e := &environment{
		cfg:      cfg,
		logger:   cfg.Logger,
		machine:  cfg.Machine,
		metrics:  cfg.Metrics,
		raftDone: make(chan struct{}),
	}
	e.cfg.OpenLogs = timedAppends(cfg.OpenLogs, &e.delays)
	e.ctx, e.cancel = context.WithCancelCause(context.Background())
	return e
}

// waitApplied is Node.WaitApplied.
func (e *environment) waitApplied(ctx context.Context, index uint64) error {
	if e.machine.Applied().Index >= index {
		return nil
	}
	ctx, cancel := e.bound(ctx)
	defer cancel()
	return e.machine.WaitApplied(ctx, index)
}

// bound returns a context that also ends when the node stops, with the cause ErrStopping.
func (e *environment) bound(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	stop := context.AfterFunc(e.ctx, func() { cancel(tidemark.ErrStopping) })
	return ctx, func() { stop(); cancel(nil) }
}
