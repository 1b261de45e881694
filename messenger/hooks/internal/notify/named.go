package notify

import (
	"context"
	"slices"
	"strings"

	"tidemark"
	"tidemark/client"
)

// In a conversation without fan-out, a message notifies the participants that it mentions by name.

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

func (m miss) lacksInbox() bool  { return m.inboxSeq == noInboxSeq }
func (m miss) isOnlyNamed() bool { return m.lacksInbox() && !m.isPost }

// dropQuietAppends takes away such mentions in all other timelines. There the append has chosen to reach nobody, as
// those of an import do. And without participants, a cursor does not prove that its user may still read.
func (u *worker) dropQuietAppends(ctx context.Context, places []*duePlace) error {
	withoutFanOut := map[tidemark.TimelineID]bool{}
	for _, d := range places {
		if !slices.ContainsFunc(d.missed, miss.isOnlyNamed) {
			continue
		}
		if _, asked := withoutFanOut[d.timeline]; !asked {
			kind, err := u.kindOf(ctx, d.timeline)
			if err != nil {
				return err
			}
			withoutFanOut[d.timeline] = kind.isChannel
		}
		if !withoutFanOut[d.timeline] {
			d.missed = slices.DeleteFunc(d.missed, miss.isOnlyNamed)
		}
	}
	return nil
}
