package fsm

import (
	"tidemark"
	"tidemark/pebblestore"
)

// This file keeps dialogs in step with the commands of the database, where the store's batch lacks a fact for that.

// tellDialogs is called when a message or its revision has been appended. toSet says that the whole recipient set
// gets the entry. Nobody is woken for a silent message, but its recall must reach all who may have stored it.
func (t *transition) tellDialogs(m *tidemark.Message, toSet bool) error {
	if m.Silent && (m.Revision == nil || !m.Revision.Redacted) && t.batch.Level() >= LevelLargeConversations {
		return t.batch.Dialogs().AppendedSilently(m.Timeline, toSet)
	}
	return t.batch.Dialogs().Appended(m.Timeline, toSet)
}

// reviseSetting is called before a message gets its new content.
func (t importing) reviseSetting(head *tidemark.Head, revised *tidemark.Message) error {
	former, err := t.batch.Message(head.Number, revised.SeqID)
	if err != nil {
		return err
	}
	if err := t.batch.Dialogs().DropSetting(head, &former); err != nil {
		return err
	}
	return t.batch.Dialogs().TakeSetting(head, revised)
}

// setFloor gives a participant a cursor, so the conversation is in its list, and moves the floor to its first
// message. A higher floor stays, as does a hidden dialog's: the user has cleared its history.
func (t *transition) setFloor(head *tidemark.Head, edit *participantEdit) error {
	reader := tidemark.ReaderID(edit.after.User)
	cursor, found, err := t.batch.Cursor(head.Number, reader)
	if err != nil {
		return err
	}
	if !found {
		cursor = tidemark.Cursor{Reader: reader, UpdatedTime: tidemark.NoTime}
	}
	if cursor.Floor <= edit.before.First {
		settings, _, err := t.batch.Dialogs().Settings(head.Number, edit.after.User)
		if err != nil {
			return err
		}
		cursor.Floor = min(cursor.Floor, settings.HiddenBefore)
	}
	if edit.after.First > 1 {
		cursor.Floor = max(cursor.Floor, edit.after.First)
	}
	if edit.markRead {
		cursor.Read = head.Last
		cursor.Delivered = head.Last
		if err := t.batch.Dialogs().MarkAllTags(head, edit.after.User); err != nil {
			return err
		}
	}
	cursor.UpdatedTime = max(cursor.UpdatedTime, t.time)
	return clearing{t}.restore(head, edit, cursor)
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
