package notify

import (
	"cmp"
	"slices"

	"tidemark"
	"tidemark/client"
	"tidemark/messenger/hooks/hook"
)

// mention says how a message mentions a user.
type mention uint8

const (
	noMention mention = iota
	mentionOfAll
	mentionByName
)

// levelOf returns the level of a dialog. A mute that names no level lets mentions pass.
func levelOf(in *tidemark.Progress) tidemark.NotificationLevel {
	if !in.Muted {
		return tidemark.NotifyEverything
	}
	return max(in.Notify, tidemark.NotifyMentions)
}

// passes reports whether such a message notifies at a level.
func (m mention) passes(level tidemark.NotificationLevel) bool {
	switch level {
	case tidemark.NotifyMentions:
		return m != noMention
	case tidemark.NotifyNamedMentions:
		return m == mentionByName
	}
	return level != tidemark.NotifyNothing
}

// mentionIn returns how tags mention the owner of the inbox.
func (p place) mentionIn(tags tidemark.Tags) mention {
	if tags.None() {
		return noMention
	}
	switch user, _ := ownerOf(p.inbox); {
	case tags.Has(tidemark.MentionTag(tidemark.Principal(user))):
		return mentionByName
	case tags.Has(tidemark.MentionAll):
		return mentionOfAll
	}
	return noMention
}

// mayMention reports whether a message can be among a user's unread mentions. Only a dialog counts those.
func mayMention(in *tidemark.Progress, seq tidemark.SeqID) bool {
	return !in.Listed || in.Mentions.Unread > 0 && seq >= in.Mentions.Next
}

// mentionOf returns how a missed message mentions the user now. The feed may not have shown an edit yet.
func (d *duePlace) mentionOf(seq tidemark.SeqID, m *client.Message) mention {
	if !mayMention(d.of.progress(d.timeline), seq) {
		return noMention
	}
	return d.mentionIn(tidemark.TagsOf(m.Attributes))
}

// markEdited notes the new tags of a message. The state of a user names only its oldest mention.
func (u *worker) markEdited(m ref, tags tidemark.Tags) {
	if w := u.queue.messages[m]; w != nil {
		bySeq := func(e entry, seq tidemark.SeqID) int { return cmp.Compare(e.seq, seq) }
		for _, p := range w.places {
			if i, found := slices.BinarySearchFunc(p.entries, m.seq, bySeq); found {
				p.entries[i].mention = p.mentionIn(tags)
			}
		}
	}
	for n, a := range u.journal.holders[m.timeline] {
		for i := range n.shown {
			if s := &n.shown[i]; s.seq == m.seq {
				now := n.mentionIn(tags)
				s.editedAway = now == noMention
				s.editedToAll = now == mentionOfAll
				if s.mention && !s.editedAway && s.ofAll != s.editedToAll {
					s.ofAll = s.editedToAll
					u.journal.touch(a, n.place)
				}
				s.stale = u.Options.Wants(hook.TypeCorrected)
			}
		}
	}
}
