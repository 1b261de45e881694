package pebblestore

import (
	"slices"

	"tidemark"
	"tidemark/internal/query"
)

// attentions says what messages are to the user. It never asks the archive.
func (u *userView) attentions(places []tidemark.MessagePlace, scope *query.DialogScope) ([]tidemark.Attention, error) {
	if len(places) == 0 {
		return nil, nil
	}
	blocks, err := u.view.blocks(tidemark.Principal(u.user.User()))
	answers := make([]tidemark.Attention, len(places))
	for i := 0; i < len(places) && err == nil; i++ {
		answers[i], err = u.attention(places[i], scope, blocks)
	}
	return answers, err
}

func (u *userView) attention(
	at tidemark.MessagePlace, scope *query.DialogScope, blocks blockSet,
) (tidemark.Attention, error) {
	v := u.view
	s, allowed, err := u.progressIn(scope, at.Timeline)
	if !allowed {
		return tidemark.AttentionDue, err // the answer tells nothing of the timeline
	}
	if user := tidemark.ReaderID(s.user); user != u.user { // only the participant's dialog knows the threads
		marks := s.cursor.Cursor
		u = &userView{view: v, user: user}
		if s, err = u.standingIn(at.Timeline); err != nil {
			return tidemark.AttentionNone, err
		}
		s.cursor.Cursor = marks
	}
	c, err := v.conversationIn(&s.head)
	var m tidemark.Message
	if err == nil && (!blocks.empty() || c.CollapsedThreads || at.SeqID <= c.switched) {
		m, err = u.outline(&s, at.SeqID, blocks)
	}
	if err != nil || blocks.has(m.Sender) {
		return tidemark.AttentionNone, err
	}
	read := s.cursor.Read
	if m.Thread != 0 && c.CollapsedThreads {
		f, err := v.following(userThreads{s.head.Number, keyOfUser(string(u.user))}, m.Thread)
		if f.state != threadFollowed {
			return tidemark.AttentionNone, err
		}
		read = max(f.read, s.cursor.repliesRead())
	}
	if m.Silent && c.CollapsedThreads && at.SeqID > read {
		if read, err = u.markOverReaction(&s.head, &m); err != nil {
			return tidemark.AttentionNone, err
		}
	}
	if at.SeqID <= read || at.SeqID < s.cursor.Floor || m.Thread != 0 && at.SeqID <= c.switched {
		return tidemark.AttentionRead, nil
	}
	return tidemark.AttentionDue, nil
}

// markOverReaction returns the user's mark of the thread that shows a reaction. It is 0 unless the message reacts to a
// reply that is not archived.
func (u *userView) markOverReaction(h *tidemark.Head, m *tidemark.Message) (tidemark.SeqID, error) {
	tags, _ := m.Tags()
	target, err := u.view.hotMessage(h, tags.Reaction.Target)
	if err != nil || target.Thread == 0 {
		return 0, err
	}
	return u.view.tagMark(h.Number, keyOfUser(string(u.user)), repliesTo(h.Number, target.Thread).name, h.First)
}

// outline returns a message, or what the indexes know of an archived one: a sender that is blocked, and a thread that
// is unread. Any other reply gets a root that nobody follows.
func (u *userView) outline(s *standing, seq tidemark.SeqID, blocks blockSet) (m tidemark.Message, err error) {
	v, h := u.view, &s.head
	if m, err = v.hotMessage(h, seq); err != nil || m.SeqID != 0 || seq < h.First || seq > h.Last {
		return m, err
	}
	sender, entry, err := (&userFinder{view: v, head: h}).archived(seq, blocks.has)
	if m.Sender = string(sender); entry.flags&classReply == 0 {
		return m, err
	}
	m.Thread = afterAll
	for at := s.cursor.threads.top; at >= seq && m.Thread == afterAll && err == nil; {
		var link unreadLink
		link, err = v.unreadLink(userThreads{h.Number, keyOfUser(string(u.user))}, at)
		if at = link.older; slices.Contains(entry.names, repliesTo(h.Number, link.root).name) {
			m.Thread = link.root
		}
	}
	return m, err
}
