package service

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/failstop/pause"
)

// A call waits this long for a feature level, which is less than an SDK waits for an answer. A new leader raises the
// cluster to fsm.BaseLevel within baseLevelWait, even if it waits for a member that does not answer.
const needLevelWait, baseLevelWait = time.Second, 2500 * time.Millisecond

// levelGate holds calls back that need a higher feature level.
type levelGate struct {
	node  Node
	store Store
	// missed is when a call last waited in vain for a level.
	missed atomic.Pointer[time.Time]
}

// need refuses what a member could not understand. The node that gets the call asks, so that no call is forwarded to a
// leader that does not understand it. While an upgrade is incomplete, one call in a while waits, and the others are
// refused at once.
func (l *levelGate) need(ctx context.Context, level uint32) error {
	if l.store.Level() >= level {
		return nil
	}
	if missed := l.missed.Load(); missed == nil || time.Since(*missed) > needLevelWait {
		if err := l.await(ctx, level); err != nil {
			return err
		}
	}
	present := l.store.Level()
	if present >= level {
		return nil
	}
	if err := l.node.Ready(); err != nil {
		return err // the node may not have applied yet that the level was raised
	}
	if present < fsm.BaseLevel {
		return fmt.Errorf("%w: the cluster has feature level %d, and this node serves from level %d on; "+
			"upgrade or stop each member that runs release 0.5 or earlier, which tidemark status names",
			tidemark.ErrUpgradeIncomplete, present, fsm.BaseLevel)
	}
	return fmt.Errorf("%w: the call needs feature level %d, and the cluster has %d; "+
		"it is raised when each member answers and runs a version that knows it",
		tidemark.ErrUpgradeIncomplete, level, present)
}

// await waits a while for a level. Only a wait that the node was ready for from its start counts as in vain: a leader
// that is elected just before its end has had no time to raise the level.
func (l *levelGate) await(ctx context.Context, level uint32) error {
	wait, wasReady := needLevelWait, l.node.Ready() == nil
	if level == fsm.BaseLevel {
		wait = baseLevelWait
	}
	for deadline := time.Now().Add(wait); l.store.Level() < level; {
		switch {
		case time.Now().Before(deadline):
			if !pause.For(ctx, 10*time.Millisecond) {
				return ctx.Err()
			}
		case wasReady:
			l.missed.Store(new(time.Now()))
			return nil
		default:
			if err := l.node.Ready(); err != nil {
				return err
			}
			wasReady, deadline = true, time.Now().Add(wait)
		}
	}
	return nil
}

// admit holds a call back until the cluster has fsm.BaseLevel, so that no handler has to know a lower level.
func (l *levelGate) admit(ctx context.Context, c Call) error {
	if c.AnyLevel || l.store == nil || l.store.Level() >= fsm.BaseLevel {
		return nil
	}
	// A node that has just joined sends its callers on at once. One that forms a cluster is about to have a leader.
	if err := l.node.Ready(); err != nil && !errors.Is(err, tidemark.ErrNoLeader) {
		return err
	}
	return l.need(ctx, fsm.BaseLevel)
}

// hasLevel reports whether the cluster has a feature level. Before it says no, this node catches up with the leader.
func (s *Service) hasLevel(ctx context.Context, level uint32) (bool, error) {
	if s.store.Level() >= level {
		return true, nil
	}
	_, err := s.gate.await(ctx, &Consistency{})
	return s.store.Level() >= level, err
}
