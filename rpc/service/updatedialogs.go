package service

import (
	"context"
	"errors"
	"fmt"

	"tidemark"
	"tidemark/fsm"
)

// UpdateDialogs changes dialogs of one user. The cursors of the outcome are those that the updates name marks of.
func (s *Service) UpdateDialogs(ctx context.Context, c *fsm.UpdateDialogs) (Acked, error) {
	if err := validateDialogUpdates(c); err != nil {
		return Acked{}, err
	}
	failed, err := s.guard.admitDialogItems(ctx, c)
	if err != nil || len(c.Items) == 0 {
		return Acked{Failed: failed}, err
	}
	return onLeader(ctx, s.leader, func(ctx context.Context) (Acked, error) {
		if err := s.store.DialogsReady(); err != nil {
			return Acked{}, err
		}
		// Devices learn of the marks by receipts, as after an Ack of the user's floor.
		asAck := Ack{Reader: tidemark.ReaderID(c.User), Items: []AckItem{{Floor: new(tidemark.SeqID)}}}
		return s.acker.propose(ctx, c.Encode(), &asAck, failed)
	})
}

// validateDialogUpdates validates the call as a whole.
func validateDialogUpdates(c *fsm.UpdateDialogs) error {
	if err := c.User.ValidateUser("user"); err != nil {
		return err
	}
	if n := len(c.Items); n == 0 || n > tidemark.MaxDialogUpdates {
		return tidemark.Invalid("updates", "has %d items; limit is 1 to %d items", n, tidemark.MaxDialogUpdates)
	}
	timelines := make([]tidemark.TimelineID, len(c.Items))
	for i := range c.Items {
		timelines[i] = c.Items[i].Timeline
		if err := timelines[i].Validate("timeline"); err != nil {
			return Within(fmt.Sprintf("updates[%d]", i), err)
		}
	}
	if err := validateTimelines("updates", timelines); err != nil {
		return err
	}
	return AtMost("updates", len(c.Encode()), tidemark.MaxPayloadBytes, "bytes")
}

// admitDialogItems takes the items that are invalid or not allowed out of a partial command, and returns them. It
// refuses any other command that has one.
func (g *guard) admitDialogItems(
	ctx context.Context, c *fsm.UpdateDialogs,
) (failed []*tidemark.TimelineError, err error) {
	p, err := g.permissions(ctx)
	if err != nil {
		return nil, err
	}
	var admitted []fsm.DialogItem
	for i, item := range c.Items {
		err := item.Validate()
		if err != nil {
			err = &tidemark.TimelineError{Timeline: item.Timeline, Err: Within(fmt.Sprintf("updates[%d]", i), err)}
		} else if item.RemovedBefore != 0 {
			err = g.refusal(ctx, need(p, tidemark.VerbAckAny, item.Timeline))
		} else {
			err = g.refusal(ctx, needCursor(p, tidemark.ReaderID(c.User), item.Timeline))
		}
		switch refused, ok := errors.AsType[*tidemark.TimelineError](err); {
		case err == nil:
			item.Participant, item.Binding = g.bindCursor(p, tidemark.ReaderID(c.User), item.Timeline)
			admitted = append(admitted, item)
		case ok && c.Partial:
			failed = append(failed, refused)
		default:
			return nil, err
		}
	}
	c.Items = admitted
	return failed, nil
}
