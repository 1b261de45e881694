package pebblestore

import (
	"tidemark"
	"tidemark/internal/query"
)

// attentions says what messages are to the user. It never asks the archive: what is there is too old to notify.
func (u *userView) attentions(places []tidemark.MessagePlace, scope *query.DialogScope) ([]tidemark.Attention, error) {
	if len(places) == 0 {
		return nil, nil
	}
	blocks, err := u.view.blocks(tidemark.Principal(u.user))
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
	s, err := u.standingIn(at.Timeline)
	if err != nil || s.head.Number == 0 || !scope.Allows(at.Timeline, s.role != 0) {
		return tidemark.AttentionDue, err // the answer tells nothing of the timeline
	}
	c, err := v.conversationIn(&s.head)
	var m tidemark.Message
	if err == nil && (!blocks.empty() || c.CollapsedThreads || at.SeqID <= c.switched) {
		m, err = v.hotMessage(&s.head, at.SeqID)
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
	if at.SeqID <= read || at.SeqID < s.cursor.Floor || m.Thread != 0 && at.SeqID <= c.switched {
		return tidemark.AttentionRead, nil
	}
	return tidemark.AttentionDue, nil
}
