package fsm

import (
	"strings"

	"tidemark"
)

// channeling decides what still goes to inboxes in a channel, which is a conversation without fan-out.
type channeling struct{ *transition }

// channel returns the head of a timeline, and whether these rules apply to it.
func (t channeling) channel(id tidemark.TimelineID) (head tidemark.Head, is bool, err error) {
	if t.batch.Level() < LevelLargeConversations {
		return head, false, nil
	}
	if c, err := t.batch.Dialogs().Conversation(id); err != nil || !c.WithoutFanOut {
		return head, false, err
	}
	return t.batch.Head(id)
}

// mostMentions bounds the users whom a draft names.
func mostMentions(d *tidemark.Draft) int {
	return min(strings.Count(d.Attributes.Value(tidemark.TagsAttribute), "@"), tidemark.MaxTags)
}

// mentioned returns the inboxes of the participants whom the message at seq names, and who may see it.
func (t channeling) mentioned(d *tidemark.Draft, seq tidemark.SeqID) (inboxes []tidemark.TimelineID, err error) {
	if mostMentions(d) == 0 || t.isSilent(d) {
		return nil, nil
	}
	head, is, err := t.channel(d.Timeline)
	if !is {
		return nil, err
	}
	tags, _ := t.tagsOf(d)
	for tag := range tags.All() {
		user, named := strings.CutPrefix(tag, "@")
		if named && tag != tidemark.MentionAll && user != tidemark.UserOf(d.Sender) {
			inboxes = append(inboxes, tidemark.InboxOf(tidemark.Principal(user)))
		}
	}
	return t.ofReaders(&head, seq, inboxes)
}

// concerned returns the inboxes that get an edit: those of the participants whom it names, or who have the message by
// a mention or from the time of the group. A redaction goes to those whom the former text names, since their inboxes
// may have only an edit.
func (t channeling) concerned(
	former *tidemark.Draft, edited *tidemark.Message, s *spread,
) ([]tidemark.TimelineID, error) {
	if edited.Revision.Redacted {
		return t.mentioned(former, edited.SeqID)
	}
	head, is, err := t.channel(edited.Timeline)
	if !is {
		return nil, err
	}
	inboxes, err := t.ofReaders(&head, edited.SeqID, s.inboxes())
	if err != nil {
		return nil, err
	}
	mentioned, err := t.mentioned(&edited.Draft, edited.SeqID)
	return append(inboxes, mentioned...), err
}

// ofReaders keeps the inboxes of the participants who may see an entry.
func (t channeling) ofReaders(
	head *tidemark.Head, seq tidemark.SeqID, inboxes []tidemark.TimelineID,
) (kept []tidemark.TimelineID, err error) {
	for _, inbox := range inboxes {
		user, ofUser := strings.CutPrefix(string(inbox), tidemark.InboxPrefix)
		if !ofUser {
			continue
		}
		p, err := t.batch.Participant(head, tidemark.Principal(user))
		if err != nil {
			return nil, err
		}
		if p.Role != 0 && p.First <= seq {
			kept = append(kept, inbox)
		}
	}
	return kept, nil
}
