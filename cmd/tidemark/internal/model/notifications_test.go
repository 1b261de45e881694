package model

import (
	"fmt"
	"maps"
	"slices"

	"tidemark"
	"tidemark/messenger/hooks/hook"
)

// notification is a message on a user's lock screen.
type notification struct {
	user user
	room roomID
	seq  seqID
}

// display shows or removes notifications as the manual says. The caller holds mu.
func (b *backend) display(e *hook.Event) {
	named := notification{user(e.User), e.Timeline, e.SeqID}
	switch {
	case e.Type == hook.TypeUndelivered && !e.Gone:
		b.shown[named] = *e
	case e.Type == hook.TypeCorrected:
		if shown, found := b.shown[named]; found {
			shown.Message = e.Message
			shown.Mention = e.Mention
			b.shown[named] = shown
		}
	case e.Type != hook.TypeWithdrawn:
	case slices.Contains([]string{"recalled", "edited", "lost", "unfollowed"}, e.Reason):
		delete(b.shown, named)
	default:
		maps.DeleteFunc(b.shown, func(n notification, shown hook.Event) bool {
			return n.user == named.user && n.room == named.room && shown.Thread == e.Thread && n.seq <= named.seq
		})
	}
}

// mustNotify reports whether the next message of a room surely notifies a user who wants that.
func (b *backend) mustNotify(w *world, r *room, u user) bool {
	stores := slices.ContainsFunc(w.phones, func(p *phone) bool { return p.user == u })
	reaches := !r.isChannel() || b.channelPosts == hook.ChannelsMembers
	return r.has(u) && reaches && !b.down.Load() && (!stores || b.notifiesUnread)
}

func (b *backend) awaitNotification(n notification, asMention bool) {
	await(func() error {
		b.mu.Lock()
		defer b.mu.Unlock()
		if e, found := b.shown[n]; !found || e.Mention != asMention {
			return fmt.Errorf("the backend has not heard of %+v, as a mention: %v. Its user's last event is %+v",
				n, asMention, b.badges[n.user])
		}
		return nil
	})
}

// compareNotifications requires that each one has the present text of an unread message that its user wants to hear of.
func (b *backend) compareNotifications(ref *reference) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	for n, shown := range b.shown {
		r := ref.rooms[n.room]
		e, line := r.at(n.seq), r.row(n.user)
		isUnread := r.has(n.user) && n.seq >= line.visible && r.isUnread(n.user, n.seq)
		passes := !line.muted || shown.Mention &&
			(line.level == tidemark.NotifyMentions || line.level == tidemark.NotifyNamedMentions && e.names(n.user))
		isTrue := shown.Message.Body == e.text && (!shown.Mention || mentions(e.tags, n.user))
		// The edit of a blocked sender corrects nothing.
		if ref.blocks[block{n.user, user(tidemark.UserOf(e.sender))}] || b.uncorrected[n] == e.text {
			isTrue = isTrue || slices.Contains(e.former, shown.Message.Body)
		}
		if !isUnread || !passes || !isTrue || slices.Contains(e.blockers, n.user) {
			return fmt.Errorf("the notification %+v stays with %s, as a mention: %v. It is of %+v in %+v.\n%q",
				n, shown.Message.Body, shown.Mention, e, line, b.eventsSince(n))
		}
	}
	return nil
}

// noteUnblock remembers the edits that a block may have kept from the lock screen. They are not sent afterwards.
func (b *backend) noteUnblock(ref *reference, ended block) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for n := range b.shown {
		if e := ref.rooms[n.room].at(n.seq); n.user == ended.by && e.isBy(ended.of) {
			b.uncorrected[n] = e.text
		}
	}
}

// eventsSince describes what a user has heard of a room, from the message of a notification on. The caller holds mu.
func (b *backend) eventsSince(n notification) (lines []string) {
	for _, e := range b.heard {
		if user(e.User) == n.user && e.Timeline == n.room && e.SeqID >= n.seq {
			lines = append(lines, fmt.Sprintf("%s %d in thread %d %s", e.Type, e.SeqID, e.Thread, e.Reason))
		}
	}
	return lines
}

// compareTags requires that an event has the tags of the version whose text it has.
func compareTags(e *hook.Event, m *entry) error {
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
