package service

import (
	"context"

	"tidemark"
	"tidemark/fsm"
)

// Revise edits or redacts a message.
func (s *Service) Revise(ctx context.Context, command *fsm.Revise) (w Written[fsm.ReviseResult], err error) {
	if err := command.Draft.Validate(""); err != nil {
		return w, err
	}
	if command.SeqID == 0 {
		return w, tidemark.Invalid("seq_id", "must not be 0")
	}
	if err := s.guard.authorize(ctx, revises(command)); err != nil {
		return w, err
	}
	if err := s.levels.need(ctx, fsm.LevelRevisions); err != nil {
		return w, err
	}
	if err := s.levels.needForTags(ctx, &command.Draft); err != nil {
		return w, err
	}
	return onLeader(ctx, s.leader, func(ctx context.Context) (w Written[fsm.ReviseResult], err error) {
		if err := s.guard.authorizeTarget(ctx, command); err != nil {
			return w, err
		}
		if w, err = propose[fsm.ReviseResult](ctx, s.proposer, command.Encode()); err == nil {
			err = erasureError(command.Draft.Timeline, s.guard.counted(ctx, w.Result.Err))
		}
		if err == nil && !w.Result.Duplicate {
			s.appender.added.Add(1)
		}
		return w, err
	})
}
