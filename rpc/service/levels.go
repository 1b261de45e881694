package service

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/failstop/pause"
)

// needLevelWait is how long a call waits for a feature level: a cluster that was just formed is
// raised to it within that time.
const needLevelWait = time.Second

// levelGate holds calls back that need a higher feature level.
type levelGate struct {
	node  Node
	store Store
	// missed is when a call last waited in vain for a level.
	missed atomic.Pointer[time.Time]
}

// need refuses what a member could not understand. The node that gets the call asks, so
// that no call is forwarded to a leader that does not understand it. While an upgrade is
// incomplete, one call in a while waits, and the others are refused at once.
func (l *levelGate) need(ctx context.Context, level uint32) error {
	if l.store.Level() >= level {
		return nil
	}
	now := time.Now()
	if missed := l.missed.Load(); missed == nil || now.Sub(*missed) > needLevelWait {
		for deadline := now.Add(needLevelWait); l.store.Level() < level && time.Now().Before(deadline); {
			if !pause.For(ctx, needLevelWait/50) {
				return ctx.Err()
			}
		}
		if l.store.Level() < level {
			missed := time.Now()
			l.missed.Store(&missed)
		}
	}
	if present := l.store.Level(); present < level {
		if err := l.node.Ready(); err != nil {
			return err // the node may not have applied yet that the level was raised
		}
		return fmt.Errorf("%w: the call needs feature level %d, and the cluster has %d; "+
			"it is raised when each member answers and runs a version that knows it",
			tidemark.ErrUpgradeIncomplete, level, present)
	}
	return nil
}

// admitAppend refuses an append that needs a higher feature level. It drops what changes nothing at the present one,
// where no timeline has a timer or collapsed threads.
func (l *levelGate) admitAppend(ctx context.Context, a *fsm.Append) error {
	switch timer := a.Draft.Timer; {
	case timer.Seconds != 0 || timer.At != 0:
		return l.need(ctx, fsm.LevelTerms)
	case (timer.Given || a.OwnLine) && l.store.Level() < fsm.LevelTerms:
		a.Draft.Timer = tidemark.Timer{}
		a.OwnLine = false
	}
	return l.needForTags(ctx, &a.Draft)
}

// HasLevel reports whether the cluster has a feature level. Before it says no, this node catches up with the leader.
func (s *Service) HasLevel(ctx context.Context, level uint32) (bool, error) {
	if s.store.Level() >= level {
		return true, nil
	}
	_, err := s.gate.await(ctx, &Consistency{})
	return s.store.Level() >= level, err
}
