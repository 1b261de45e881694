package service

import (
	"context"
	"errors"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/raftlog/cluster"
)

// Eraser erases removed text from the files of this node.
type Eraser interface {
	// Erase starts to erase what was removed before a log index, unless that is under way. It returns when that is
	// done, or after a moment. The work goes on without the caller.
	Erase(ctx context.Context, before uint64) (cluster.Erasure, error)
}

// MarkErasure adds an entry without effect to the log, and returns an index behind every acknowledged write. begins
// has the audit trail record it.
func (s *Service) MarkErasure(ctx context.Context, begins bool) (index uint64, err error) {
	if err := s.guard.authorize(ctx, onCluster(tidemark.VerbAdmin)); err != nil {
		return 0, err
	}
	return onLeader(ctx, s.leader, func(ctx context.Context) (index uint64, err error) {
		mark := func() error {
			_, err := propose[fsm.NoopResult](ctx, s.proposer, fsm.Noop{}.Encode())
			index = s.store.Applied().Index
			return err
		}
		if begins {
			err = s.trail.recorded(ctx, "erase", "all removed text", mark)
		} else {
			err = mark()
		}
		return index, err
	})
}

// Erase has this node erase what was removed before an index that MarkErasure has returned.
func (s *Service) Erase(ctx context.Context, before uint64) (cluster.Erasure, error) {
	if err := s.guard.authorize(ctx, onCluster(tidemark.VerbAdmin)); err != nil {
		return cluster.Erasure{}, err
	}
	switch applied := s.store.Applied().Index; {
	case s.options.Eraser == nil:
		return cluster.Erasure{}, errors.New("service: Options.Eraser is required for an erasure")
	case before == 0:
		return cluster.Erasure{}, tidemark.Invalid("before", "must not be 0")
	case before > applied:
		return cluster.Erasure{Waits: "it has not applied the log up to there"}, nil
	}
	return s.options.Eraser.Erase(ctx, before)
}
