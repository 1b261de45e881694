package raftnode

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"tidemark/internal/failstop/pause"
	"tidemark/internal/failstop/progress"
)

// Standstill is the error of a node that makes no progress although it has work. Ready and Status
// return it after Config.StandstillWarning. Config.Fatal receives it, with the stacks, after
// Config.StandstillLimit. It does not mean that the data is damaged.
type Standstill struct {
	// What names the stalled work, like the label of the metric standstill_seconds.
	What []string
	// For is how long there has been no progress. The time in which the process was paused does not
	// count.
	For time.Duration
	// Stacks holds the stacks of all goroutines. Only Config.Fatal receives them.
	Stacks []byte
}

// Error implements error.
func (s *Standstill) Error() string {
	return fmt.Sprintf("this node stands still: no progress of %s for %v", strings.Join(s.What, ", "), s.For)
}

// checksPerWarning is how many checks the watchdog makes in Config.StandstillWarning.
const checksPerWarning = 5

// watchdog detects a standstill. It reads the progress of the node's work, and takes no lock that
// this work can hold.
type watchdog struct {
	*environment
	// raft and fsm are set before the watchdog's goroutines start.
	raft *raft.Raft
	fsm  *fsmAdapter

	// every is the time between two checks. Each check without progress counts for that long.
	every time.Duration
	watch *progress.Watch
	// loop is a request to Raft's main loop, and receive a snapshot that is being received or
	// installed.
	loop, receive progress.Work
	// current is nil while everything makes progress.
	current atomic.Pointer[Standstill]
}

// checkInterval is the time between two checks of the watchdog.
func (c *Config) checkInterval() time.Duration { return c.StandstillWarning / checksPerWarning }

// newWatchdog returns a watchdog that can take the steps of received snapshots before Raft exists.
func newWatchdog(env *environment) *watchdog {
	w := &watchdog{environment: env, every: env.cfg.checkInterval()}
	meters := w.meters()
	w.watch = progress.NewWatch(meters...)
	for _, m := range meters {
		w.metrics.standstill.WithLabelValues(m.Name).Set(0)
	}
	return w
}

// standstill returns a *Standstill, or nil while everything makes progress.
func (w *watchdog) standstill() error {
	if standing := w.current.Load(); standing != nil {
		return standing
	}
	return nil
}

// meters returns the work that the watchdog checks.
func (w *watchdog) meters() []progress.Meter {
	return append([]progress.Meter{
		{Name: "apply", Read: w.readApply},
		{Name: "raft_loop", Read: w.readLoop},
		{Name: "install", Read: func() (bool, uint64) {
			receiving, steps := w.receive.Read()
			return receiving, steps + w.cfg.Steps()
		}},
	}, w.cfg.Watched...)
}

// readApply reports whether the state machine has a backlog.
func (w *watchdog) readApply() (waiting bool, steps uint64) {
	applied := w.fsm.applied.Load()
	return applied < w.fsm.due.Load(), applied + w.cfg.Steps()
}

// readLoop reports whether Raft's main loop has yet to answer. Anything that changes only if the
// loop runs counts as progress. So does the work that the loop waits for: receiving a snapshot and
// installing it.
func (w *watchdog) readLoop() (owes bool, steps uint64) {
	owes, steps = w.loop.Read()
	return owes, steps + w.receive.Steps() + w.fsm.applied.Load() + w.cfg.Steps() +
		w.raft.CurrentTerm() + w.raft.LastIndex() + w.raft.CommitIndex()
}

// pingMainLoop keeps sending Raft's main loop a request that it answers in any state: to bootstrap
// a cluster without members, which it refuses without reading anything.
func (w *watchdog) pingMainLoop() {
	for {
		w.loop.Begin()
		err := w.raft.BootstrapCluster(raft.Configuration{}).Error()
		w.loop.End()
		if errors.Is(err, raft.ErrRaftShutdown) || !pause.For(w.ctx, w.every) {
			return
		}
	}
}

// run checks all meters regularly, until the node stops or reaches StandstillLimit.
func (w *watchdog) run() {
	every := time.NewTicker(w.every)
	defer every.Stop()
	for {
		select {
		case <-every.C:
		case <-w.ctx.Done():
			return
		}
		now := w.checkProgress()
		w.reportStandstill(now)
		if now != nil && now.For >= w.cfg.StandstillLimit {
			now.Stacks = stacks()
			// This goroutine must end with the node, whatever Fatal does.
			go w.cfg.Fatal(now)
			return
		}
	}
}

// checkProgress returns nil unless some work has made no progress for StandstillWarning.
func (w *watchdog) checkProgress() *Standstill {
	var now Standstill
	w.watch.Look(func(name string, looks int) {
		stood := time.Duration(looks) * w.every
		w.metrics.standstill.WithLabelValues(name).Set(stood.Seconds())
		if looks >= checksPerWarning {
			now.What = append(now.What, name)
			now.For = max(now.For, stood)
		}
	})
	if now.What == nil {
		return nil
	}
	return &now
}

// reportStandstill publishes the result for Ready, Status and the elections, and logs a change. The
// logger runs in its own goroutine because it may be what hangs.
func (w *watchdog) reportStandstill(now *Standstill) {
	before := w.current.Swap(now)
	switch {
	case now == nil && before != nil:
		w.tasks.Go(func() { w.logger.Info("this node makes progress again", "stood", before.What, "for", before.For) })
	case now != nil && before == nil:
		w.tasks.Go(func() {
			w.logger.Error("this node stands still; it gives up leadership, and exits if this continues",
				"what", now.What, "for", now.For, "ends_after", w.cfg.StandstillLimit)
		})
	}
}

// stacks returns the stacks of all goroutines, up to 64 MiB.
func stacks() []byte {
	for size := 1 << 20; ; size *= 2 {
		buf := make([]byte, size)
		if n := runtime.Stack(buf, true); n < size || size >= 64<<20 {
			return buf[:n]
		}
	}
}
