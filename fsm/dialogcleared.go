package fsm

import (
	"tidemark"
	"tidemark/pebblestore"
)

// rule20SoughtFormers bounds the search for a participation that has ended below LevelThreads.
const rule20SoughtFormers = 200

// clearing keeps what a user has deleted of a conversation beyond its removal.
type clearing struct{ *transition }

// remove ends the dialog of a participant, and tells the user.
func (t clearing) remove(head *tidemark.Head, edit *participantEdit) error {
	user := edit.after.User
	kept, err := t.of(head, &edit.before)
	if err != nil {
		return err
	}
	if err := t.deleteCursorsOf(head, user); err != nil {
		return err
	}
	if err := t.tellRemoval(head, edit, clearedNews(kept)); err != nil || kept.End == 0 {
		return err
	}
	return t.batch.Dialogs().PutCleared(head.Number, user, kept)
}

// of returns what a participant has deleted. The floor that its join has given it is no deletion.
func (t clearing) of(head *tidemark.Head, p *tidemark.Participant) (c pebblestore.Cleared, err error) {
	if t.batch.Level() < LevelThreads {
		return c, nil
	}
	if c, err = t.batch.Dialogs().Cleared(head.Number, p.User); err != nil {
		return c, err
	}
	cursor, _, err := t.batch.Cursor(head.Number, tidemark.ReaderID(p.User))
	if err != nil {
		return c, err
	}
	settings, _, err := t.batch.Dialogs().Settings(head.Number, p.User)
	c.End = head.Last + 1
	c.HiddenBefore = settings.HiddenBefore
	c.Floor = min(cursor.Floor, max(c.Floor, c.HiddenBefore))
	if cursor.Floor > p.First {
		c.Floor = cursor.Floor
	}
	return c, err
}

func clearedNews(c pebblestore.Cleared) (news []tidemark.Attribute) {
	if c.Floor != 0 {
		news = append(news, tidemark.Attribute{Key: "floor_seq_id", Value: c.Floor.String()})
	}
	if c.HiddenBefore != 0 {
		news = append(news, tidemark.Attribute{Key: "hidden_before_seq_id", Value: c.HiddenBefore.String()})
	}
	return news
}

// restore writes the cursor of a participant who joins or gets more history, with what it has deleted earlier.
func (t clearing) restore(head *tidemark.Head, edit *participantEdit, cursor tidemark.Cursor) error {
	kept, err := t.batch.Dialogs().Cleared(head.Number, edit.after.User)
	if err != nil {
		return err
	}
	cursor.Floor = max(cursor.Floor, kept.Floor)
	t.batch.PutCursor(head.Number, cursor)
	if kept.HiddenBefore == 0 || edit.before.Role != 0 {
		return nil
	}
	return t.batch.Dialogs().EditSettings(head.Number, edit.after.User, func(s *pebblestore.DialogSettings) {
		s.HiddenBefore = max(s.HiddenBefore, kept.HiddenBefore)
	})
}

// plan returns a plan with former set if the item is a deletion by a former participant.
func (t clearing) plan(user tidemark.Principal, item *DialogItem) (p dialogPlan, err error) {
	floor := max(item.Floor, item.HideBefore)
	if p.item = item; floor == 0 || t.batch.Level() < LevelThreads {
		return p, nil
	}
	var exists bool
	if p.head, exists, err = t.batch.Head(item.Timeline); !exists {
		return p, err
	}
	if item.RemovedBefore != 0 {
		p.former, err = t.imported(user, item, &p.head)
		return p, err
	}
	if present, err := t.batch.Participant(&p.head, user); err != nil || present.Role != 0 {
		return p, err
	}
	limited, err := t.needsParticipant(item.Timeline, string(user), item.Participant, item.Binding)
	if err != nil {
		return p, err
	}
	if _, listed, err := t.batch.Dialogs().Settings(p.head.Number, user); err != nil || listed && !limited {
		return p, err
	}
	if p.former, err = t.batch.Dialogs().Cleared(p.head.Number, user); err != nil || p.former.End != 0 {
		return p, err
	}
	// An earlier removal has left only a Former. A device deletes up to the last entry that it has, so that is near.
	inbox, exists, err := t.batch.Head(tidemark.InboxOf(user))
	if !exists {
		return p, err
	}
	formers, err := t.batch.Formers(p.head.Number, floor-1, rule20SoughtFormers)
	for _, f := range formers {
		if f.Inbox == inbox.Number {
			p.former.End = f.Last + 1
		}
	}
	return p, err
}

// imported returns what the user has deleted so far, with the removal of which an item tells.
func (t clearing) imported(
	user tidemark.Principal, item *DialogItem, head *tidemark.Head,
) (c pebblestore.Cleared, err error) {
	if next := head.Last + 1; item.RemovedBefore > next {
		return c, invalid("removed_before_seq_id",
			"is %d, beyond the next sequence id %d", item.RemovedBefore, next)
	}
	c, err = t.batch.Dialogs().Cleared(head.Number, user)
	c.End = max(c.End, item.RemovedBefore)
	return c, err
}

// clear applies such a plan. The rest of its item is for a dialog, and has no effect.
func (t clearing) clear(user tidemark.Principal, p *dialogPlan, result *AckResult) error {
	c := p.former
	c.HiddenBefore = max(c.HiddenBefore, min(p.item.HideBefore, c.End))
	c.Floor = max(c.Floor, min(max(p.item.Floor, p.item.HideBefore), c.End))
	if c == p.former {
		return nil
	}
	present, err := t.batch.Participant(&p.head, user)
	if err != nil {
		return err
	}
	if present.Role == 0 { // The event also creates the inbox by which the record names its user.
		former := tidemark.Participant{Timeline: p.head.Timeline, User: user}
		err = t.tell(&former, tidemark.EventCleared, clearedNews(c)...)
	} else { // The deletion is imported, and its user has joined again.
		floor := DialogItem{DialogUpdate: tidemark.DialogUpdate{Floor: c.Floor}}
		err = t.moveDialog(user, &dialogPlan{item: &floor, head: p.head}, result)
	}
	if err != nil {
		return err
	}
	return t.batch.Dialogs().PutCleared(p.head.Number, user, c)
}

// isPrivate reports whether other participants must not see the floors of a timeline.
func (t clearing) isPrivate(head *tidemark.Head) (bool, error) {
	c, err := t.batch.Conversation(head.Number)
	return c.PrivateDeletions, err
}
