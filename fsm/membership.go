package fsm

import (
	"slices"
	"strings"

	"tidemark"
	"tidemark/pebblestore"
)

// From LevelDialogs on, only SetParticipants ends a participant's dialog, or takes its inbox out of the recipient set.

// lasts reports whether the cursor of a reader is a participant's dialog.
func (t *transition) lasts(head *tidemark.Head, reader tidemark.ReaderID) (bool, error) {
	if t.batch.Level() < LevelDialogs || reader.User() != string(reader) {
		return false, nil
	}
	p, err := t.participant(head, true, string(reader))
	return p.Role != 0, err
}

// keepsDialogs returns a refusal if one of the cursors is a participant's dialog.
func (t *transition) keepsDialogs(cursors []CursorName) (refusal, err error) {
	for _, name := range cursors {
		head, lasts, err := t.batch.Head(name.Timeline)
		if lasts {
			lasts, err = t.lasts(&head, name.Reader)
		}
		if err != nil {
			return nil, err
		}
		if lasts {
			return tidemark.Invalid("reader",
				"is a participant of %q, and keeps its cursor: remove the participant, or hide its dialog",
				name.Timeline), nil
		}
	}
	return nil, nil
}

// keepsInboxes returns a refusal if a recipient set would lose the inbox of a participant. after is in byte order.
func (t *transition) keepsInboxes(head *tidemark.Head, before, after []tidemark.TimelineID) (refusal, err error) {
	if len(before) == 0 {
		return nil, nil
	}
	if c, err := t.batch.Conversation(head.Number); err != nil || c.Count == 0 || c.WithoutFanOut {
		return nil, err
	}
	for _, inbox := range before {
		user, ofUser := strings.CutPrefix(string(inbox), tidemark.InboxPrefix)
		if _, stays := slices.BinarySearch(after, inbox); stays || !ofUser {
			continue
		}
		switch lasts, err := t.lasts(head, tidemark.ReaderID(user)); {
		case err != nil:
			return nil, err
		case lasts:
			return tidemark.Invalid("remove",
				"or replace would take out %q, which is a participant's inbox: remove the participant", inbox), nil
		}
	}
	return nil, nil
}

// removesStray reports whether a user who is no participant loses its inbox in the set, and its cursors. Anybody may
// remove itself from a conversation. That gives nobody a right to a set whose timeline never had participants.
func (t *transition) removesStray(c *SetParticipants, p *participantPlan, user tidemark.Principal) bool {
	return p.exists && t.batch.Level() >= LevelDialogs && (p.before.Version > 0 || user != c.Actor)
}

// refreshDialogs is called after a change of the participants, which may have started or ended their journals.
func (t *transition) refreshDialogs(p *participantPlan) error {
	shown := p.before.CollapsedThreads != p.after.CollapsedThreads || p.before.Direct != p.after.Direct ||
		p.before.QuietReactions != p.after.QuietReactions || p.before.ReactionLimits != p.after.ReactionLimits ||
		p.before.WithoutFanOut != p.after.WithoutFanOut && t.batch.Level() >= LevelLargeConversations
	// When read marks become public, gateways try the refused watches again.
	if shown || p.before.PrivateReadMarks && !p.after.PrivateReadMarks {
		if err := t.batch.Dialogs().Touch(p.head.Timeline); err != nil {
			return err
		}
	}
	if t.batch.Level() < LevelDialogs || pebblestore.IsJournaled(&p.before) == pebblestore.IsJournaled(&p.after) {
		return nil
	}
	all, err := t.batch.Participants(&p.head, pebblestore.MaxJournaledParticipants+rule13ParticipantChanges)
	t.delivered += len(all)
	for i := 0; i < len(all) && err == nil; i++ {
		err = t.batch.Dialogs().Refresh(p.head.Number, &all[i], false)
	}
	return err
}
