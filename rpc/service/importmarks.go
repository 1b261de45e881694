package service

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"tidemark"
	"tidemark/fsm"
	"tidemark/rpc/service/internal/check"
)

// marksPerCommand keeps a command at a quarter of what a log entry may weigh, so other writes pass between two.
const marksPerCommand = 250

// ImportedMarks says that some participants have read a timeline up to a SeqID, under all tags.
type ImportedMarks struct {
	Timeline tidemark.TimelineID
	Users    []tidemark.Principal
	Read     tidemark.SeqID
}

func (m *ImportedMarks) validate() error {
	if err := m.Timeline.Validate("timeline"); err != nil {
		return err
	}
	if n := len(m.Users); n == 0 || n > tidemark.MaxListItems {
		return tidemark.Invalid("marks.users", "has %d users; limit is 1 to %d users", n, tidemark.MaxListItems)
	}
	for i, user := range m.Users {
		if err := user.ValidateUser(fmt.Sprintf("marks.users[%d]", i)); err != nil {
			return err
		}
	}
	return check.SeqID("marks.read_seq_id", m.Read)
}

// ImportMarks raises the marks in several commands. It passes over the users who are no participants.
func (s *Service) ImportMarks(ctx context.Context, m *ImportedMarks) (at tidemark.Position, err error) {
	if err := m.validate(); err != nil {
		return at, err
	}
	if err := s.guard.authorize(ctx, writes(tidemark.VerbAckAny, m.Timeline)); err != nil {
		return at, err
	}
	return onLeader(ctx, s.leader, func(ctx context.Context) (at tidemark.Position, err error) {
		item := AckItem{Timeline: m.Timeline, Read: &m.Read, Participant: true}
		for users := range slices.Chunk(m.Users, marksPerCommand) {
			if at, err = s.acker.markAllTags(ctx, users, item); err != nil {
				break
			}
		}
		return at, err
	})
}

func (k *acker) markAllTags(ctx context.Context, users []tidemark.Principal, item AckItem) (tidemark.Position, error) {
	c := fsm.Acks{AllTags: true}
	for _, user := range users {
		c.Acks = append(c.Acks, Ack{Reader: tidemark.ReaderID(user), Items: []AckItem{item}})
	}
	w, err := propose[fsm.AcksResult](ctx, k.proposer, c.Encode())
	if err != nil {
		return w.Position, err
	}
	for i, result := range w.Result.Results {
		if errors.Is(result.Err, tidemark.ErrPermissionDenied) {
			continue // The user is no participant.
		}
		one := Written[fsm.AckResult]{Result: result, Position: w.Position}
		if _, err := k.acked(ctx, &c.Acks[i], &one, nil); err != nil {
			return w.Position, err
		}
	}
	return w.Position, nil
}
