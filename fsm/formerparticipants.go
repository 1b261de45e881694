package fsm

import (
	"slices"
	"strings"

	"tidemark"
	"tidemark/pebblestore"
)

// rule15Formers bounds the participations that have ended and that the redactions of one timeline still reach. Each
// costs a redaction as much as a recipient.
const rule15Formers = 10_000

// readersOf returns the inboxes of the present and former participants who could read the message of a redaction
// entry, ordered by name. Where the present ones are more than one command can tell, it leaves them out and records
// that: their devices follow the timeline itself.
func (t *transition) readersOf(head *tidemark.Head, entry *tidemark.Message) ([]tidemark.TimelineID, error) {
	c, err := t.batch.Conversation(head.Number)
	if err != nil || c.Version == 0 {
		return nil, err
	}
	seq := entry.Revises.SeqID
	inboxes, err := t.formerInboxes(head, seq, seq)
	if err != nil {
		return nil, err
	}
	if c.Count > rule3Recipients {
		return inboxes, t.batch.PutUnsent(head.Number, entry.SeqID)
	}
	present, err := t.presentReaders(head, seq)
	return union(present, inboxes), err
}

// presentReaders returns the inboxes of those of the first rule3Recipients participants who may see an entry, ordered
// by name.
func (t *transition) presentReaders(head *tidemark.Head, seq tidemark.SeqID) ([]tidemark.TimelineID, error) {
	members, err := t.batch.Members(head.Number)
	if err != nil {
		return nil, err
	}
	return filtered(members.Inboxes, func(i int) bool { return members.First[i] <= seq }), nil
}

// The store lists as many participants as a redaction reaches.
const _, _ uint = rule3Recipients - pebblestore.MaxMembers, pebblestore.MaxMembers - rule3Recipients

// formerInboxes returns the inboxes of the former participants who could read an entry from first to last, each
// once and ordered by name. It leaves out those that were deleted, as that of an erased user is.
func (t *transition) formerInboxes(
	head *tidemark.Head, first, last tidemark.SeqID,
) (inboxes []tidemark.TimelineID, err error) {
	formers, err := t.batch.Formers(head.Number, first, rule15Formers)
	if err != nil {
		return nil, err
	}
	for _, f := range formers {
		if f.First > last {
			continue
		}
		id, err := t.batch.TimelineID(f.Inbox)
		if err != nil {
			return nil, err
		}
		_, exists, err := t.batch.Head(id)
		if err != nil {
			return nil, err
		}
		if exists {
			inboxes = append(inboxes, id)
		}
	}
	slices.Sort(inboxes)
	return slices.Compact(inboxes), nil
}

// formerUsers returns the users who could read some of a timeline, and take part no longer.
func (t *transition) formerUsers(head *tidemark.Head) (users []tidemark.Participant, err error) {
	inboxes, err := t.formerInboxes(head, 1, head.Last)
	if err != nil {
		return nil, err
	}
	for _, inbox := range inboxes {
		p, err := t.participant(head, true, strings.TrimPrefix(string(inbox), tidemark.InboxPrefix))
		if err != nil {
			return nil, err
		}
		if p.Role == 0 {
			users = append(users, p)
		}
	}
	return users, nil
}

// tellRemoval tells a user of its removal, and keeps what later redactions need to reach it. The event says which
// redactions the inbox lacks, so that the user's devices can drop the messages instead.
func (t *transition) tellRemoval(head *tidemark.Head, edit *participantEdit, more []tidemark.Attribute) error {
	lifetime, err := t.batch.Lifetime(head.Number)
	if err != nil {
		return err
	}
	if lifetime != 0 && t.batch.Level() >= LevelTerms {
		more = append(more, lifetimeNews(lifetime))
	}
	first := max(edit.before.First, head.First)
	if t.batch.Level() < LevelRecallReach || first > head.Last {
		return t.tell(&edit.after, tidemark.EventRemoved, more...)
	}
	if err := t.forgetOldestFormer(head); err != nil {
		return err
	}
	reach, err := t.batch.Reach(head.Number)
	if err != nil {
		return err
	}
	if reach.Formers >= rule15Formers {
		more = append(more, tidemark.Attribute{Key: "recalls", Value: "none"})
		return t.tell(&edit.after, tidemark.EventRemoved, more...)
	}
	if reach.Unsent > first {
		more = append(more, tidemark.Attribute{Key: "missed_seq_id", Value: reach.Unsent.String()})
	}
	if err := t.tell(&edit.after, tidemark.EventRemoved, more...); err != nil {
		return err
	}
	inbox, _, err := t.batch.Head(tidemark.InboxOf(edit.after.User))
	if err != nil {
		return err
	}
	t.delivered++
	return t.batch.PutFormer(head.Number, pebblestore.Former{Inbox: inbox.Number, First: first, Last: head.Last})
}

// forgetOldestFormer makes room for one record, if all messages of the oldest one are trimmed.
func (t *transition) forgetOldestFormer(head *tidemark.Head) error {
	oldest, err := t.batch.Formers(head.Number, 1, 1)
	if err != nil || len(oldest) == 0 || oldest[0].Last >= head.First {
		return err
	}
	return t.batch.DeleteFormer(head.Number, oldest[0])
}
