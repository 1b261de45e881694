package node

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"tidemark"
	"tidemark/internal/raftlog/cluster"
	"tidemark/pebblestore"
	"tidemark/raftnode"
)

const (
	// erasePatience is how long a call waits for the erasure that it has asked for.
	erasePatience = time.Second
	// eraseRetry is the pause while something holds the log.
	eraseRetry = 200 * time.Millisecond
)

// eraser erases on request. It implements service.Eraser.
type eraser struct {
	store *pebblestore.Store
	node  *raftnode.Node
	// ctx ends when the node stops. The work then ends with the store and the log.
	ctx context.Context

	mu sync.Mutex
	// erased is the index before which the last erasure has left nothing.
	erased  uint64
	running *erasure
}

// erasure is the work for one request.
type erasure struct {
	before uint64
	// done is closed when err is set.
	done chan struct{}
	err  error
	// logHeld says that it waits for the log. eraser.mu guards it.
	logHeld bool
}

// Erase implements service.Eraser.
func (e *eraser) Erase(ctx context.Context, before uint64) (cluster.Erasure, error) {
	work := e.join(before)
	if work == nil {
		return cluster.Erasure{Done: true}, nil
	}
	select {
	case <-work.done:
		e.mu.Lock()
		defer e.mu.Unlock()
		if e.running == work {
			e.running = nil
		}
		return cluster.Erasure{Done: work.err == nil && work.before >= before}, work.err
	case <-ctx.Done():
		return cluster.Erasure{}, context.Cause(ctx)
	case <-time.After(erasePatience):
	}
	m := e.store.Metrics()
	state := cluster.Erasure{DoneBytes: m.PurgeDoneBytes, TotalBytes: m.PurgeTotalBytes}
	e.mu.Lock()
	defer e.mu.Unlock()
	if m.OpenSnapshots > 0 {
		state.Waits = "a backup or a snapshot is being read"
	} else if work.logHeld {
		state.Waits = "its log is kept for a minute after a backup or a snapshot, or until the next entry"
	}
	return state, nil
}

// join returns the erasure to wait for, which it starts if there is none, or nil if nothing is left before the index.
// An erasure that has failed is returned once.
func (e *eraser) join(before uint64) *erasure {
	e.mu.Lock()
	defer e.mu.Unlock()
	if before <= e.erased {
		return nil
	}
	if e.running == nil {
		work := &erasure{before: before, done: make(chan struct{})}
		e.running = work
		go func() {
			defer close(work.done)
			work.err = e.erase(work)
		}()
	}
	return e.running
}

func (e *eraser) erase(work *erasure) error {
	err := e.store.Erase(e.ctx)
	for err == nil {
		err = e.node.EraseLog(e.ctx, work.before)
		if !errors.Is(err, raftnode.ErrErasureHeld) {
			break
		}
		e.mu.Lock()
		work.logHeld = true
		e.mu.Unlock()
		select {
		case <-e.ctx.Done():
			err = e.ctx.Err()
		case <-time.After(eraseRetry):
			err = nil
		}
	}
	switch {
	case e.ctx.Err() != nil:
		return tidemark.ErrStopping
	case err != nil:
		return fmt.Errorf("erase: %w", err)
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.erased = max(e.erased, work.before)
	return nil
}

// ErasurePending returns the age of the oldest removed text that a file may still have, or 0.
func (p *Parts) ErasurePending() (age time.Duration) {
	for _, since := range []time.Time{p.Store.Metrics().PurgePendingSince, p.Raft.ErasureDue()} {
		if !since.IsZero() {
			age = max(age, time.Since(since))
		}
	}
	return age
}
