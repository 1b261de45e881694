package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/internal/diskbudget"
	"tidemark/raftnode"
)

// ErrAbort, as the cause of the context of Run, closes the node without regard for its clients: it cuts
// their calls off. Tests end a node in this way after they have taken its network away.
var ErrAbort = errors.New("the node is aborted")

// Node is a node over the lifetime of its process. Its methods are safe for concurrent use.
type Node struct {
	cfg Config
	// logger adds the name of this node. cfg.Logger does not, for parts that add it themselves.
	logger *slog.Logger
	disk   *disk
	// budget outlasts the openings, so that status still names what was given up.
	budget *diskbudget.Budget

	mu sync.Mutex
	// parts is nil while the node does not serve. reason then says why.
	parts  *Parts
	reason error
	// full says why no majority has disk space; nil if one has.
	full error
	// fullChecks counts the consecutive checks that said so.
	fullChecks int
	// short is true while this node's disk is nearly full.
	short atomic.Bool
	// kept has what a node that stepped aside keeps open: its directory and its store. It belongs to Run.
	kept *Parts
}

// New returns a node that opens nothing until Run.
func New(cfg Config) *Node {
	cfg.StoreDir = cmp.Or(cfg.StoreDir, StoreDir(cfg.Raft.DataDir))
	if cfg.Volume == nil {
		cfg.Volume = VolumeOf(cfg.Raft.DataDir)
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	n := &Node{
		cfg:    cfg,
		logger: cfg.Logger.With("node_id", cfg.Raft.NodeID),
		disk:   &disk{Volume: cfg.Volume, dir: cfg.Raft.DataDir, reserve: cfg.DiskReserve, room: cfg.CompactionRoom},
		reason: errors.New("starting"),
	}
	n.budget = n.disk.newBudget(cfg.flushBytes(), n.logger)
	return n
}

// Run serves while there is disk space, and waits for space while there is none. When ctx ends, it closes the
// node and returns nil. It leaves the store open if the disk has no space for a flush; the process should then
// exit. Call it once.
func (n *Node) Run(ctx context.Context) error {
	// The others may need this node, and may have waited for it since a full disk ended it.
	n.spendBallast()
	want := n.disk.least()
	for {
		if more, err := n.asideUntil(ctx, want); err != nil || !more {
			return err
		}
		full, err := n.serve(ctx)
		if err != nil || !full {
			return err
		}
		want = n.disk.resume()
	}
}

// asideUntil stands aside until want bytes are free. It returns more == false if the process was
// asked to stop meanwhile.
func (n *Node) asideUntil(ctx context.Context, want uint64) (more bool, err error) {
	defer func() { err = errors.Join(err, n.closeKept(more)) }()
	if low := n.disk.low(want); errors.Is(low, tidemark.ErrDiskFull) {
		n.setReason(fmt.Errorf("waiting for room: %w", low))
		end, err := n.standAside(n.kept)
		if err != nil {
			return false, err
		}
		defer end()
		defer n.reclaimAside(ctx, n.kept)()
		n.started(nil)
	}
	return n.waitForRoom(ctx, want) == nil, nil
}

// closeKept closes what a node that stepped aside has kept open. If the process ends and there is
// no space to flush the store's memory, it leaves the store open. The log also holds what is in
// memory, and a store that cannot write would end the process with an error.
func (n *Node) closeKept(more bool) error {
	p := n.kept
	n.kept = nil
	if p == nil || !more && n.disk.lacks(n.cfg.flushBytes()) {
		return nil
	}
	return p.closeStore()
}

// waitForRoom returns nil when there is enough disk space to serve.
func (n *Node) waitForRoom(ctx context.Context, want uint64) error {
	logged := false
	err := n.disk.waitUntil(ctx, want, func(low error) bool {
		// An unknown amount does not count as full: opening the files will show what is wrong.
		if !errors.Is(low, tidemark.ErrDiskFull) {
			return true
		}
		n.setReason(fmt.Errorf("waiting for room: %w", low))
		if !logged {
			n.logger.Error("waiting for room on the disk; make room, and the node serves again by itself", "error", low)
			logged = true
		}
		return false
	})
	if err == nil && logged {
		n.logger.Info("there is room on the disk again")
	}
	return err
}

// serve opens the parts, and closes them when ctx ends or the disk is nearly full. In the latter
// case it returns full == true.
func (n *Node) serve(ctx context.Context) (full bool, err error) {
	n.setReason(errors.New("starting"))
	p, err := n.open()
	if err != nil {
		return false, err
	}
	n.setParts(p)
	n.started(p)
	stopping, stop := context.WithCancel(ctx)
	defer stop()
	var background sync.WaitGroup
	if n.cfg.Work != nil {
		background.Go(func() { n.cfg.Work(stopping, p) })
	}

	go p.Archive.KeepFence(stopping) // not awaited: a request to a directory may hang with its volume
	failed := p.serve()
	low := make(chan error, 1)
	background.Go(func() {
		if err := n.watchDisk(stopping, p); err != nil {
			low <- err
		}
	})
	background.Go(func() { n.makeRoom(stopping, p) })
	background.Go(func() { compactAfterReplay(stopping, p.Raft.Ready, p.Store.StartCompactions) })
	select {
	case <-ctx.Done():
		n.setReason(errors.New("stopping"))
		if n.cfg.Stopping != nil {
			n.cfg.Stopping()
		}
		n.logger.Info("stopping", "timeout", n.cfg.ShutdownTimeout)
	case lowErr := <-low:
		full = true
		n.setReason(fmt.Errorf("stepping aside: %w", lowErr))
		n.logger.Error("stepping aside before the disk is full; make room, and the node serves again by itself",
			"error", lowErr)
	case err = <-failed:
		n.setReason(err)
	}
	stop()
	background.Wait()
	if full {
		n.kept = p
	}
	return full, errors.Join(err, n.close(p, errors.Is(context.Cause(ctx), ErrAbort)))
}

func (n *Node) started(p *Parts) {
	if n.cfg.Started != nil {
		n.cfg.Started(p)
	}
}

// close closes the parts, or all except the kept ones, within the shutdown timeout. If they hang,
// it ends the process: everything acknowledged is on the disk already.
func (n *Node) close(p *Parts, abort bool) error {
	ctx, cancel := context.WithTimeout(context.Background(), n.cfg.ShutdownTimeout)
	defer cancel()
	overdue := time.AfterFunc(n.cfg.ShutdownTimeout+shutdownGrace, func() {
		n.cfg.Fatal(fmt.Errorf("%w: it did not stop within %v", raftnode.ErrRestart, n.cfg.ShutdownTimeout))
	})
	defer overdue.Stop()
	err := n.closeParts(ctx, p, abort)
	if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("the shutdown took longer than %v (--shutdown-timeout): %v", n.cfg.ShutdownTimeout, err)
	}
	return err
}

// shutdownGrace is the time that parts have after ShutdownTimeout to close their files.
const shutdownGrace = 10 * time.Second

// Ready returns why the node cannot serve, or nil.
func (n *Node) Ready() error {
	n.mu.Lock()
	p, reason := n.parts, n.reason
	n.mu.Unlock()
	if p == nil {
		return reason
	}
	return p.Raft.Ready()
}

// Serving returns the open parts, or nil while the node does not serve. The node may close them at any time.
func (n *Node) Serving() *Parts {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.parts
}

func (n *Node) setReason(reason error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.parts, n.reason = nil, reason
}

func (n *Node) setParts(p *Parts) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.parts, n.reason, n.full = p, nil, nil
	n.short.Store(false)
}
