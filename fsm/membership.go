package fsm

import (
	"slices"
	"strings"

	"tidemark"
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
func (t *transition) keepsDialogs(cursors []CursorName) error {
	for _, name := range cursors {
		head, lasts, err := t.batch.Head(name.Timeline)
		if lasts {
			lasts, err = t.lasts(&head, name.Reader)
		}
		if err != nil {
			return err
		}
		if lasts {
			return invalid("reader",
				"is a participant of %q, and keeps its cursor: remove the participant, or hide its dialog",
				name.Timeline)
		}
	}
	return nil
}

// keepsInboxes returns a refusal if a recipient set would lose the inbox of a participant. after is in byte order.
func (t *transition) keepsInboxes(head *tidemark.Head, before, after []tidemark.TimelineID) error {
	if len(before) == 0 {
		return nil
	}
	if c, err := t.batch.Conversation(head.Number); err != nil || c.Count == 0 || c.WithoutFanOut {
		return err
	}
	for _, inbox := range before {
		user, ofUser := strings.CutPrefix(string(inbox), tidemark.InboxPrefix)
		if _, stays := slices.BinarySearch(after, inbox); stays || !ofUser {
			continue
		}
		switch lasts, err := t.lasts(head, tidemark.ReaderID(user)); {
		case err != nil:
			return err
		case lasts:
			return invalid("remove",
				"or replace would take out %q, which is a participant's inbox: remove the participant", inbox)
		}
	}
	return nil
}

// removesStray reports whether a user who is no participant loses its inbox in the set, and its cursors. Anybody may
// remove itself from a conversation. That gives nobody a right to a set whose timeline never had participants.
func (t *transition) removesStray(c *SetParticipants, p *participantPlan, user tidemark.Principal) bool {
	return p.exists && t.batch.Level() >= LevelDialogs && (p.before.Version > 0 || user != c.Actor)
}

// outgrow makes a channel of a group that a join takes above its size. It returns a refusal for a change that
// turns a channel of that size back.
func (p *participantPlan) outgrow(change *tidemark.ParticipantChange) error {
	c := &p.after
	switch {
	case c.WithoutFanOut || c.ChannelAbove == 0 || c.Count <= c.ChannelAbove:
	case p.mayOutgrow(change):
		c.WithoutFanOut = true
	case p.before.WithoutFanOut:
		return invalid("fan_out", "would reach %d participants; channel_above is %d",
			c.Count, c.ChannelAbove)
	}
	return nil
}

// mayOutgrow reports whether a change has a join. In a channel it may also be the retry of one, which adds nobody.
func (p *participantPlan) mayOutgrow(change *tidemark.ParticipantChange) bool {
	return p.before.WithoutFanOut && len(change.Add) > 0 ||
		slices.ContainsFunc(p.edits, func(e participantEdit) bool { return e.before.Role == 0 })
}

// writerOf returns the record of the sender of a participant's append, or a refusal if its role does not allow that.
func (t *transition) writerOf(a *Append, head *tidemark.Head, exists bool) (p tidemark.Participant, err error) {
	d := &a.Draft
	if exists {
		p, err = t.batch.Sender(head, tidemark.Principal(tidemark.UserOf(d.Sender)))
	}
	if err != nil || p.Role >= tidemark.Writer {
		return p, err
	}
	if allowed, err := t.judgeReader(d, head, p.Role); allowed || err != nil {
		return p, err
	}
	return p, refuseIn(d.Timeline, refusalOf(p.Role, "append, and ack to advance its cursor", a.AsUser))
}
