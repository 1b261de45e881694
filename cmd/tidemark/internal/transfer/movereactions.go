package transfer

import (
	"context"
	"strings"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange/staging"
)

// reactionBytes is about the most that a listed reaction takes in a call, without its user.
const reactionBytes = 400

func isImportedReaction(m *client.Message) bool {
	return strings.HasPrefix(string(m.ID), staging.ReactionPrefix)
}

// reactionsOf returns the messages for the reactions that an entry lists.
func (t *movedTimeline) reactionsOf(e *staging.Entry) (reactions []*staging.Entry) {
	for _, r := range e.Reactions {
		if !t.past.leavesOutErased(t.id, r.User) {
			reactions = append(reactions, e.ReactionEntry(r))
		}
	}
	return reactions
}

// lackingReactions returns those of t.reacted that the timeline should get, and empties that list. A reaction that was
// imported keeps its id when its user takes it back, and is not trimmed before its target.
func (t *movedTimeline) lackingReactions(ctx context.Context) (lacking []*staging.Entry, err error) {
	reacted := t.reacted
	t.reacted = nil
	for _, e := range reacted {
		for _, reaction := range t.reactionsOf(e) {
			at, err := t.spots.find(ctx, reaction.ID)
			if err != nil {
				return nil, err
			}
			if at.seq != 0 {
				continue
			}
			if withdrawn, err := t.withdrawn(ctx, reaction); err != nil {
				return nil, err
			} else if withdrawn {
				t.past.leaveOut("reactions that their users may have taken back in the cluster")
				continue
			}
			lacking = append(lacking, reaction)
		}
	}
	return lacking, nil
}

// withdrawals is what one user has taken back in a timeline.
type withdrawals struct {
	reactions map[tidemark.Reaction]bool
	// recalled is its last recalled silent message. That may have been a reaction to any earlier one.
	recalled tidemark.SeqID
	// present says that it has a message which is not redacted. An erased user has none.
	present bool
}

// withdrawn reports whether a reaction that no import has brought would undo a decision of its user.
func (t *movedTimeline) withdrawn(ctx context.Context, reaction *staging.Entry) (bool, error) {
	target, err := t.spots.target(ctx, &reaction.Tagging)
	if err != nil || target == 0 {
		return false, err
	}
	if t.withdrawals == nil {
		if err := t.readWithdrawals(ctx); err != nil {
			return false, err
		}
	}
	w := t.withdrawals[reaction.Sender]
	if w == nil {
		return false, nil
	}
	certain := w.reactions[tidemark.Reaction{Target: target, Key: reaction.Tagging.Key, Removed: true}]
	// An inbox with entries shows that its user was not erased.
	erased := !w.present && t.past.of(inboxOf(reaction.Sender)).last == 0
	return certain || (w.recalled > target || erased) && !t.Overrule, nil
}

// readWithdrawals reads the whole timeline, because the cluster does not index what was taken back.
func (t *movedTimeline) readWithdrawals(ctx context.Context) error {
	t.withdrawals = map[string]*withdrawals{}
	for m, err := range t.c.Messages(ctx, t.id) {
		if err != nil {
			return err
		}
		t.Progress(0)
		if m.Revises != nil || m.SeqID > t.found.Last && isImportedReaction(&m) {
			continue
		}
		user := tidemark.UserOf(m.Sender)
		if t.withdrawals[user] == nil {
			t.withdrawals[user] = &withdrawals{reactions: map[tidemark.Reaction]bool{}}
		}
		w := t.withdrawals[user]
		w.present = w.present || !isRedacted(&m)
		if r := tidemark.TagsOf(m.Attributes).Reaction; r.Removed {
			w.reactions[r] = true
		} else if isRedacted(&m) && m.Silent && !isImportedReaction(&m) {
			w.recalled = m.SeqID
		}
	}
	return nil
}

// compareReaction accounts for an imported reaction. listed has the messages whose reactions the stage has in full.
func (s *survey) compareReaction(held *client.Message, listed map[tidemark.SeqID]bool) {
	switch staged := s.reactions[held.ID]; {
	case staged && isRedacted(held):
		s.result.revived = held.ID
	case !staged && s.Update && listed[tidemark.TagsOf(held.Attributes).Reaction.Target]:
		s.result.gone = append(s.result.gone, held.ID)
	}
}
