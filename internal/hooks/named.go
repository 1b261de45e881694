package hooks

import (
	"context"
	"slices"
	"strings"

	"tidemark"
	"tidemark/client"
)

// A message without fan-out notifies the participants that it mentions by name.

// noInboxSeq stands for the inbox entry that such a message lacks.
const noInboxSeq tidemark.SeqID = 0

// inboxesOf returns where a message may notify, apart from its own timeline.
func inboxesOf(c *client.Change) (inboxes []tidemark.InboxEntry) {
	if c.InboxCount > 0 || !c.Timeline.HasDialogs() {
		return c.Inboxes()
	}
	for tag := range tidemark.TagsOf(c.Message.Attributes).All() {
		name, isMention := strings.CutPrefix(tag, tidemark.MentionTag(""))
		if user := tidemark.Principal(name); isMention && tag != tidemark.MentionAll && user.ValidateUser("") == nil {
			inboxes = append(inboxes, tidemark.InboxEntry{Inbox: tidemark.InboxOf(user), SeqID: noInboxSeq})
		}
	}
	return inboxes
}

// source returns where to read a message of the place. An inbox shows no edit that its user must not see.
func (p place) source(seq, inboxSeq tidemark.SeqID) ref {
	if inboxSeq == noInboxSeq {
		return ref{p.timeline, seq}
	}
	return ref{p.inbox, inboxSeq}
}

// reaches reports whether a mark in an inbox covers an entry.
func reaches(mark, inboxSeq tidemark.SeqID) bool { return inboxSeq != noInboxSeq && inboxSeq <= mark }

func (m miss) isOnlyNamed() bool { return m.inboxSeq == noInboxSeq }

// dropMereReaders takes away such mentions in timelines without participants. A cursor there does not prove that its
// user may still read.
func (u *undelivered) dropMereReaders(ctx context.Context, places []*duePlace) error {
	var named []*duePlace
	// No participant has this name, so it is an outsider exactly where there are participants.
	q := tidemark.UnreadQuery{User: "_nobody", WithoutTotals: true}
	for _, d := range places {
		if slices.ContainsFunc(d.missed, miss.isOnlyNamed) {
			named = append(named, d)
			q.Timelines = append(q.Timelines, d.timeline)
		}
	}
	if len(named) == 0 {
		return nil
	}
	states, err := u.unread.get(ctx, []tidemark.UnreadQuery{q})
	if err != nil {
		return err
	}
	for i, d := range named {
		if !states[0].Timelines[i].Outsider {
			d.missed = slices.DeleteFunc(d.missed, miss.isOnlyNamed)
		}
	}
	return nil
}
