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
	// every is the time between two checks. Each check without progress counts for that long.
	every time.Duration
	watch *progress.Watch
	// loop is a request to Raft's main loop, and receive a snapshot that is being received or
	// installed.
	loop, receive progress.Work
	// unapplied is the index of an entry that was committed and not applied when searchUnapplied
	// found it, and that the state machine receives. search holds the next span to look through.
	unapplied atomic.Uint64
	search    chan span
	// current is nil while everything makes progress.
	current atomic.Pointer[Standstill]
}

// span is a range of indexes, both inclusive.
type span struct{ first, last uint64 }

// initWatchdog must be called before any other goroutine runs.
func (n *Node) initWatchdog() {
	n.watchdog.every = n.cfg.StandstillWarning / checksPerWarning
	n.watchdog.search = make(chan span, 1)
	meters := n.meters()
	n.watchdog.watch = progress.NewWatch(meters...)
	for _, m := range meters {
		n.metrics.standstill.WithLabelValues(m.Name).Set(0)
	}
}

// meters returns the work that the watchdog checks.
func (n *Node) meters() []progress.Meter {
	return append([]progress.Meter{
		{Name: "apply", Read: n.readApply},
		{Name: "raft_loop", Read: n.readLoop},
		{Name: "install", Read: func() (bool, uint64) {
			receiving, steps := n.watchdog.receive.Read()
			return receiving, steps + n.cfg.Steps()
		}},
	}, n.cfg.Watched...)
}

// readApply reports whether the state machine still has to apply a committed entry. The commit
// index may be that of a no-op, which never reaches the state machine, so searchUnapplied has to
// find an entry that does.
func (n *Node) readApply() (waiting bool, steps uint64) {
	applied, committed := n.fsm.applied.Load(), n.raft.CommitIndex()
	found := n.watchdog.unapplied.Load()
	waiting = applied < found && found <= committed
	if !waiting && applied < committed {
		select {
		case n.watchdog.search <- span{applied + 1, committed}:
		default:
		}
	}
	return waiting, applied + n.cfg.Steps()
}

// searchUnapplied looks in the log for entries that the state machine receives. It has its own
// goroutine because the log can hang.
func (n *Node) searchUnapplied() {
	for {
		select {
		case s := <-n.watchdog.search:
			if i, ok := n.unappliedIn(s); ok {
				n.watchdog.unapplied.Store(i)
			}
		case <-n.ctx.Done():
			return
		}
	}
}

// unappliedIn returns the first entry of the span that the state machine receives.
func (n *Node) unappliedIn(s span) (index uint64, ok bool) {
	var entry raft.Log
	for i := s.first; i <= s.last; i++ {
		if err := n.logs.Log().GetLog(i, &entry); err != nil {
			return 0, false // a snapshot was installed past it, or the log store has ended the process
		}
		if entry.Type == raft.LogCommand || entry.Type == raft.LogConfiguration {
			return i, true
		}
	}
	return 0, false
}

// readLoop reports whether Raft's main loop has yet to answer. Anything that changes only if the
// loop runs counts as progress. So does the work that the loop waits for: receiving a snapshot and
// applying batches.
func (n *Node) readLoop() (owes bool, steps uint64) {
	owes, steps = n.watchdog.loop.Read()
	return owes, steps + n.watchdog.receive.Steps() + n.fsm.applied.Load() + n.cfg.Steps() +
		n.raft.CurrentTerm() + n.raft.LastIndex() + n.raft.CommitIndex()
}

// pingMainLoop keeps sending Raft's main loop a request that it answers in any state: to bootstrap
// a cluster without members, which it refuses without reading anything.
func (n *Node) pingMainLoop() {
	for {
		n.watchdog.loop.Begin()
		err := n.raft.BootstrapCluster(raft.Configuration{}).Error()
		n.watchdog.loop.End()
		if errors.Is(err, raft.ErrRaftShutdown) || !pause.For(n.ctx, n.watchdog.every) {
			return
		}
	}
}

// watchProgress checks all meters regularly, until the node stops or reaches StandstillLimit.
func (n *Node) watchProgress() {
	every := time.NewTicker(n.watchdog.every)
	defer every.Stop()
	for {
		select {
		case <-every.C:
		case <-n.ctx.Done():
			return
		}
		now := n.checkProgress()
		n.reportStandstill(now)
		if now != nil && now.For >= n.cfg.StandstillLimit {
			now.Stacks = stacks()
			// This goroutine must end with the node, whatever Fatal does.
			go n.cfg.Fatal(now)
			return
		}
	}
}

// checkProgress returns nil unless some work has made no progress for StandstillWarning.
func (n *Node) checkProgress() *Standstill {
	var now Standstill
	n.watchdog.watch.Look(func(name string, looks int) {
		stood := time.Duration(looks) * n.watchdog.every
		n.metrics.standstill.WithLabelValues(name).Set(stood.Seconds())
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

// reportStandstill publishes the result for Ready, Status and resignReason, and logs a change. The
// logger runs in its own goroutine because it may be what hangs.
func (n *Node) reportStandstill(now *Standstill) {
	before := n.watchdog.current.Swap(now)
	switch {
	case now == nil && before != nil:
		n.tasks.Go(func() { n.logger.Info("this node makes progress again", "stood", before.What, "for", before.For) })
	case now != nil && before == nil:
		n.tasks.Go(func() {
			n.logger.Error("this node stands still; it gives up leadership, and exits if this continues",
				"what", now.What, "for", now.For, "ends_after", n.cfg.StandstillLimit)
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
