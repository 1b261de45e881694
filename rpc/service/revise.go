package service

import (
	"context"
	"errors"
	"fmt"
	"math"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/auth/access"
)

// Revise edits or redacts a message. The audit trail records each redaction of a caller with the verb moderate.
func (s *Service) Revise(ctx context.Context, command *fsm.Revise) (Written[fsm.ReviseResult], error) {
	return s.revise(ctx, "", command)
}

// revise has the message with the id target revised, or that with the command's SeqID if target is empty.
func (s *Service) revise(
	ctx context.Context, target tidemark.MessageID, command *fsm.Revise,
) (w Written[fsm.ReviseResult], err error) {
	if err := command.Draft.Validate(""); err != nil {
		return w, err
	}
	if command.SeqID == 0 && target == "" {
		return w, tidemark.Invalid("seq_id", "must not be 0, unless target_message_id names the message")
	}
	if command.Partial != nil {
		if err := command.Partial.Validate(&command.Draft); err != nil {
			return w, err
		}
	}
	moderated := false
	err = s.guard.authorize(ctx, func(p *access.Permissions) error {
		if moderated = command.Redact && p.On(command.Draft.Timeline).Has(tidemark.VerbModerate); moderated {
			return moderates(p, &command.Draft)
		}
		return orModerate(command, revises(command)(p))
	})
	if err != nil {
		return w, err
	}
	if err := s.admitPartial(ctx, command); err != nil {
		return w, err
	}
	return onLeader(ctx, s.leader, func(ctx context.Context) (w Written[fsm.ReviseResult], err error) {
		if target != "" {
			if command.SeqID, err = s.findTarget(ctx, target, command); err != nil {
				return w, err
			}
		}
		if moderated {
			detail := fmt.Sprintf("SeqId %d of %s", command.SeqID, command.Draft.Timeline)
			w, err = proposeAct[fsm.ReviseResult](ctx, s.trail, command.Encode(), "moderate", detail)
		} else if err = s.guard.authorizeTarget(ctx, command); err == nil {
			w, err = propose[fsm.ReviseResult](ctx, s.proposer, command.Encode())
		} else if (command.Participant || command.AsUser) && tellsOfMessage(err) {
			w, err = s.refuseParticipant(ctx, *command, err)
		}
		if err == nil {
			err = erasureError(command.Draft.Timeline, s.guard.counted(ctx, orModerate(command, w.Result.Err)))
		}
		if err == nil && !w.Result.Duplicate {
			s.appender.added.Add(1)
		}
		return w, err
	})
}

// admitPartial makes an edit whole below fsm.LevelPartialEdits, where some members could not merge it.
func (s *Service) admitPartial(ctx context.Context, c *fsm.Revise) error {
	if c.Partial == nil {
		return nil
	}
	if merges, err := s.hasLevel(ctx, fsm.LevelPartialEdits); merges || err != nil {
		return err
	}
	if len(c.Partial.Remove) > 0 {
		return fmt.Errorf("%w: the edit needs feature level %d; until then, give the whole content",
			tidemark.ErrUpgradeIncomplete, fsm.LevelPartialEdits)
	}
	c.Partial = nil
	return nil
}

// tellsOfMessage reports whether an error of authorizeTarget shows that the message exists: it has listed a timeline in
// which the caller may not write, or it is archived and cannot be read.
func tellsOfMessage(err error) bool {
	return errors.Is(err, tidemark.ErrPermissionDenied) || errors.Is(err, tidemark.ErrArchiveUnavailable) ||
		errors.Is(err, tidemark.ErrArchiveDamaged)
}

// refuseParticipant answers an edit that must not be applied, with a refusal that tells of its message. So the state
// machine must first judge whether the caller may see that. It does so before it compares revisions, and no message
// has the expected one, so the command changes nothing.
func (s *Service) refuseParticipant(
	ctx context.Context, edit fsm.Revise, refusal error,
) (Written[fsm.ReviseResult], error) {
	edit.Expected = new(uint64(math.MaxUint64))
	w, err := propose[fsm.ReviseResult](ctx, s.proposer, edit.Encode())
	if errors.Is(w.Result.Err, tidemark.ErrRevisionConflict) {
		return w, refusal
	}
	return w, err
}

// moderates is the rule for a redaction by the verb moderate. It makes the caller the sender of an entry without one,
// unless the caller may write without a sender.
func moderates(p *access.Permissions, entry *tidemark.Draft) error {
	if err := needToErase(p, tidemark.VerbModerate, entry.Timeline); err != nil {
		return err
	}
	if entry.Sender == "" && !p.On(entry.Timeline).Has(tidemark.VerbAppendAs) {
		entry.Sender = string(p.Principal())
	}
	return needSender(p, entry.Sender, entry.Timeline)
}

// orModerate adds the verb moderate to the refusal of a redaction. Other errors pass unchanged.
func orModerate(c *fsm.Revise, err error) error {
	refused, ok := errors.AsType[*tidemark.TimelineError](err)
	if !c.Redact || !ok || !errors.Is(err, tidemark.ErrPermissionDenied) {
		return err
	}
	err = fmt.Errorf("%w; to redact the message of another sender it needs %v", refused.Err, tidemark.VerbModerate)
	return &tidemark.TimelineError{Timeline: refused.Timeline, Err: err}
}
