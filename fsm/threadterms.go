package fsm

import (
	"cmp"
	"fmt"
	"strings"

	"tidemark"
	"tidemark/pebblestore"
)

// This file decides the thread and the expiry of a message in revisions and imports.

// settleThread makes an edit and its message agree on the thread, or returns why the edit is refused. The edit's own
// tags are valid.
func (t *transition) settleThread(edit *tidemark.Draft, target *tidemark.Message) error {
	tags, _ := t.tagsOf(edit)
	switch {
	case t.batch.Level() < LevelTerms || tags.Thread == target.Thread:
		return nil
	case tags.Thread == 0:
		return keepThread(edit, target)
	case t.batch.Level() < LevelMoves:
		return errMove(tags.Thread, target.SeqID, fmt.Sprint("below feature level ", LevelMoves))
	}
	// The followers of collapsed threads have stored what is unread to them.
	settings, err := t.batch.Dialogs().Conversation(target.Timeline)
	if err != nil {
		return err
	}
	if settings.CollapsedThreads {
		return errMove(tags.Thread, target.SeqID, "in a conversation with collapsed threads")
	}
	target.Thread = tags.Thread
	return nil
}

func errMove(root, message tidemark.SeqID, why string) error {
	return invalid("tags", "has %q, and message %d is not in that thread: an edit cannot move it %s",
		tidemark.ThreadTag(root), message, why)
}

// keepThread gives an edit the tag of its message's thread, or returns why the edit is refused. The tag is all that
// released readers know of a thread.
func keepThread(edit *tidemark.Draft, target *tidemark.Message) error {
	tag := tidemark.ThreadTag(target.Thread)
	text := strings.TrimPrefix(edit.Attributes.Value(tidemark.TagsAttribute)+"\n"+tag, "\n")
	set := tidemark.Attributes{{Key: tidemark.TagsAttribute, Value: text}}
	edit.Attributes = merge(edit.Attributes, &UpdateTimeline{Set: set})
	if _, err := edit.Tags(); err != nil || edit.Attributes.Size() > rule1AttributesBytes {
		return invalid("attributes", "leave no room for the tag %q, which the reply keeps", tag)
	}
	return nil
}

// passTerms gives a revision entry the terms of its message. Below LevelTerms no record has any.
func (t *transition) passTerms(target, entry *tidemark.Message) {
	if t.batch.Level() < LevelTerms {
		target.Thread = 0
	}
	entry.ExpiresAt, entry.Thread = target.ExpiresAt, target.Thread
}

// checkTerms reports the first broken rule of the terms of an item that is to become m.
func (t importing) checkTerms(item *ImportItem, at itemIndex, m *tidemark.Message) error {
	revision, revises := cmp.Or(item.Revision, &tidemark.Revision{}), cmp.Or(item.Revises, &tidemark.Revises{})
	expired := revision.Expired || revises.Expired
	switch {
	case item.ExpiresAt == 0 && item.Thread == 0 && !expired:
		return nil
	case t.batch.Level() < LevelTerms:
		return refusef("%w: the terms of messages need feature level %d", tidemark.ErrUpgradeIncomplete, LevelTerms)
	case item.ExpiresAt != 0 && !m.Timeline.HasDialogs():
		return errNoConversation(at.field("expires_at"), "is given")
	case expired && !revision.Redacted && !revises.Redacted:
		return invalid(at.field("revision.expired"), "must not be set without redacted")
	case item.Thread >= m.SeqID:
		return invalid(at.field("thread_seq_id"), "is %d, which is no earlier message", item.Thread)
	case item.Thread != 0 && item.Revises == nil && !revision.Redacted && item.Thread != pebblestore.TaggedThread(m):
		return invalid(at.field("thread_seq_id"), "is %d, which the message's tags do not say", item.Thread)
	}
	return nil
}

// passImportedTerms is passTerms for the revision entry that an item becomes.
func (t *transition) passImportedTerms(item *ImportItem, target, entry *tidemark.Message) {
	if len(target.Attributes) > 0 {
		target.Thread = pebblestore.TaggedThread(target)
	}
	t.passTerms(target, entry)
	if t.batch.Level() >= LevelMoves && entry.Revises.Superseded { // a later edit may have moved the message
		entry.Thread = cmp.Or(item.Thread, entry.Thread)
	}
}

// threadOfRevised returns the thread of a message to which the item's revision was applied. New content may name
// another thread. A redaction has no content, so only its entry tells of a move before it.
func (item *ImportItem) threadOfRevised(target *tidemark.Message) tidemark.SeqID {
	switch {
	case !item.Revises.Redacted:
		return pebblestore.TaggedThread(target)
	case item.Thread != 0 && item.Thread < target.SeqID:
		return item.Thread
	}
	return target.Thread
}
