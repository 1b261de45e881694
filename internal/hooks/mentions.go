package hooks

import (
	"cmp"
	"slices"

	"tidemark"
	"tidemark/client"
)

// mentions reports whether tags mention the owner of the inbox.
func (p place) mentions(tags tidemark.Tags) bool {
	if tags.None() {
		return false
	}
	user, _ := ownerOf(p.inbox)
	return tags.Mention(tidemark.Principal(user))
}

// mayMention reports whether a message can be among a user's unread mentions. Only a dialog counts those.
func mayMention(in *tidemark.Progress, seq tidemark.SeqID) bool {
	return !in.Listed || in.Mentions.Unread > 0 && seq >= in.Mentions.Next
}

// isMention reports whether the message of the last missed entry mentions the user.
func (d *duePlace) isMention(m *client.Message) bool {
	return d.mentions(tidemark.TagsOf(m.Attributes)) &&
		mayMention(d.of.progress(d.timeline), d.missed[len(d.missed)-1].seq)
}

// isSilenced reports whether a mute forbids an event.
func isSilenced(e Event) bool { return e.Type == TypeUndelivered && e.Muted && !e.Mention }

// markEdited notes the new tags of a message. The state of a user names only its oldest mention.
func (u *undelivered) markEdited(m ref, tags tidemark.Tags) {
	if w := u.queue.messages[m]; w != nil {
		bySeq := func(e entry, seq tidemark.SeqID) int { return cmp.Compare(e.seq, seq) }
		for _, p := range w.places {
			if i, found := slices.BinarySearchFunc(p.entries, m.seq, bySeq); found {
				p.entries[i].mention = p.mentions(tags)
			}
		}
	}
	for n := range u.journal.holders[m.timeline] {
		for i := range n.shown {
			if n.shown[i].seq == m.seq {
				n.shown[i].editedAway = !n.mentions(tags)
			}
		}
	}
}
