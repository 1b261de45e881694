package service

import (
	"context"
	"errors"
	"fmt"
	"math"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/query"
)

// The leader turns the id of a revision's message into a SeqID before it proposes the command. No SeqID is ever used
// for another message, so the command means the same whenever it is applied, and all members can read it.

// ReviseByID is Revise for the message with an id. The command has no SeqID.
func (s *Service) ReviseByID(
	ctx context.Context, target tidemark.MessageID, command *fsm.Revise,
) (w Written[fsm.ReviseResult], err error) {
	if err := target.Validate("target_message_id"); err != nil {
		return w, err
	}
	if command.SeqID != 0 {
		return w, tidemark.Invalid("target_message_id", "does not go with seq_id")
	}
	w, err = s.revise(ctx, target, command)
	if errors.Is(err, tidemark.ErrMessageNotFound) {
		err = fmt.Errorf("%w: %q holds no message id %q", tidemark.ErrMessageNotFound, command.Draft.Timeline, target)
	} else if invalid, ok := errors.AsType[*tidemark.InvalidError](err); ok && invalid.Field == "seq_id" {
		err = &tidemark.InvalidError{Field: "target_message_id", Rule: invalid.Rule}
	}
	return w, err
}

// findTarget returns the SeqID of the message with an id. If the reviser sees no such message, it returns a SeqID that
// nobody can revise. The state machine then answers a retry, refuses an outsider, or finds no message, and its answer
// is the same for a hidden id as for an unused one.
func (s *Service) findTarget(ctx context.Context, target tidemark.MessageID, c *fsm.Revise) (tidemark.SeqID, error) {
	if _, err := s.gate.await(ctx, &Consistency{}); err != nil {
		return 0, err
	}
	id := c.Draft.Timeline
	m, _, err := s.guard.history.seenBy(ctx, reviserOf(c)).GetByID(id, target)
	if !isAbsent(err) && !errors.Is(err, tidemark.ErrMessageNotFound) {
		return m.SeqID, err
	}
	// The sender may have left the conversation since the first attempt, or the message may have been trimmed.
	whole := s.guard.history.reads(ctx)
	if entry, _, err := whole.GetByID(id, c.Draft.ID); err == nil && entry.Revises != nil &&
		entry.Sender == c.Draft.Sender {
		m, _, err := whole.Get(id, entry.Revises.SeqID)
		if errors.Is(err, tidemark.ErrMessageNotFound) || (err == nil && m.ID == target) {
			return entry.Revises.SeqID, nil
		}
	}
	// If the entry is trimmed too, its kept id is a retry only for a message before that entry.
	if head, _, err := s.store.GetHead(id); err == nil && head.First > 1 {
		return 1, nil
	}
	return math.MaxUint64, nil
}

// reviserOf returns the viewer by whose participation the state machine judges a revision, or nil.
func reviserOf(c *fsm.Revise) *query.Viewer {
	binding := query.InConversations
	if c.Participant {
		binding = query.AsParticipant
	} else if !c.AsUser {
		return nil
	}
	user := tidemark.Principal(tidemark.UserOf(c.Draft.Sender))
	return &query.Viewer{User: user, Named: true, Binding: func(tidemark.TimelineID) query.Binding { return binding }}
}
