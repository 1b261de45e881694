package model

import (
	"fmt"
	"maps"
	"slices"

	"tidemark/internal/hooks"
)

// notification is a message on a user's lock screen.
type notification struct {
	user user
	room roomID
	seq  seqID
}

// display shows or removes notifications as the manual says. The caller holds mu.
func (b *backend) display(e *hooks.Event) {
	named := notification{user(e.User), e.Timeline, e.SeqID}
	switch {
	case e.Type == hooks.TypeUndelivered && !e.Gone:
		b.shown[named] = e.Mention
	case e.Type != hooks.TypeWithdrawn:
	case slices.Contains([]string{"recalled", "edited", "lost"}, e.Reason):
		delete(b.shown, named)
	default:
		maps.DeleteFunc(b.shown, func(n notification, _ bool) bool {
			return n.user == named.user && n.room == named.room && n.seq <= named.seq
		})
	}
}

func (b *backend) showsMention(n notification) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.shown[n]
}

// compareNotifications requires that each one is of an unread message, and passes a mute only as a mention.
func (b *backend) compareNotifications(ref *reference) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	for n, asMention := range b.shown {
		r := ref.rooms[n.room]
		e, line := r.at(n.seq), r.row(n.user)
		isUnread := r.has(n.user) && n.seq >= line.visible && n.seq > line.read && e.isUnreadTo(n.user)
		if !isUnread || asMention && !mentions(e.tags, n.user) || !asMention && line.muted {
			return fmt.Errorf("the notification %+v stays, as a mention: %v. It is of %+v in %+v", n, asMention, e, line)
		}
	}
	return nil
}

// compareTags requires that an event has the tags of the version whose text it has.
func compareTags(e *hooks.Event, m *entry) error {
	want := m.tags
	if i := slices.Index(m.former, e.Message.Body); i >= 0 {
		want = m.formerTags[i]
	}
	if e.Message.Redacted || e.Superseded || e.Gone {
		want = nil
	}
	if !slices.Equal(e.Message.Tags, want) || e.Mention && !mentions(want, user(e.User)) || e.Muted && !e.Mention {
		return fmt.Errorf("the backend hears %+v with %+v of the message %+v", e, e.Message, m)
	}
	return nil
}
