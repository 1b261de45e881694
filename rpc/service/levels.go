package service

import (
	"context"
	"fmt"
	"time"

	"tidemark"
	"tidemark/internal/failstop/pause"
)

// needLevelWait is how long a call waits for a feature level: a cluster that was just formed is
// raised to it within that time.
const needLevelWait = time.Second

// needLevel refuses what a member could not understand. The node that gets the call asks, so
// that no call is forwarded to a leader that does not understand it. While an upgrade is
// incomplete, one call in a while waits, and the others are refused at once.
func (s *Service) needLevel(ctx context.Context, level uint32) error {
	if s.store.Level() >= level {
		return nil
	}
	now := time.Now()
	if missed := s.levelMissed.Load(); missed == nil || now.Sub(*missed) > needLevelWait {
		for deadline := now.Add(needLevelWait); s.store.Level() < level && time.Now().Before(deadline); {
			if !pause.For(ctx, needLevelWait/50) {
				return ctx.Err()
			}
		}
		if s.store.Level() < level {
			missed := time.Now()
			s.levelMissed.Store(&missed)
		}
	}
	if present := s.store.Level(); present < level {
		if err := s.node.Ready(); err != nil {
			return err // the node may not have applied yet that the level was raised
		}
		return fmt.Errorf("%w: the call needs feature level %d, and the cluster has %d; "+
			"it is raised when each member answers and runs a version that knows it",
			tidemark.ErrUpgradeIncomplete, level, present)
	}
	return nil
}
