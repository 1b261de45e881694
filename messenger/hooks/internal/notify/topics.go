package notify

import (
	"context"
	"strings"

	"tidemark"
	"tidemark/client"
	"tidemark/messenger/hooks/hook"
)

// topicsAtOnce bounds the topic events of a batch, because each may take a call.
const topicsAtOnce = 8

// topicEvent is a post or its recall, which waits to be sent once for all members of its channel.
type topicEvent struct {
	origin
	ref
	retracts, expired bool
	// end is the number of its batch's events up to this one.
	end int
}

// sendsTopicOf reports whether the topic of a channel is this worker's.
func (u *worker) sendsTopicOf(id tidemark.TimelineID) bool {
	return u.Options.ChannelPosts == hook.ChannelsTopic && u.share.has(string(id))
}

func (u *worker) addTopicEvent(c *client.Change, from origin) {
	if !u.sendsTopicOf(c.Timeline) {
		return
	}
	t := &topicEvent{origin: from, ref: ref{tidemark.TimelineID(strings.Clone(string(c.Timeline))), c.SeqID}}
	if r := c.Message.Revises; r != nil {
		t.seq = r.SeqID
		t.retracts = true
		t.expired = r.Expired
	}
	u.topics = append(u.topics, t)
}

// topicEvents returns the first events of a batch, with their messages as those are now.
func (u *worker) topicEvents(ctx context.Context, b *batch) (events []hook.Event, err error) {
	refs := make([]ref, len(b.topics))
	for i, t := range b.topics {
		refs[i] = t.ref
	}
	found, err := u.readMessages(ctx, refs)
	if err != nil {
		return nil, err
	}
	for _, t := range b.topics {
		e := hook.Event{Timeline: t.timeline, SeqID: t.seq, Expired: t.expired}
		switch m := found[t.ref]; {
		case t.retracts && (m == nil || !m.Silent):
			e.Type = hook.TypeRetracted
			e.ID = hook.IDOf(e.Type, t.timeline, t.seq, u.History)
			events = append(events, e)
		case notifies(m) && !hook.HasExpired(m.ExpiresAt, b.now):
			e.Type = hook.TypePosted
			e.ID = hook.IDOf(e.Type, t.timeline, t.seq, m.ID)
			e.SetMessage(m, u.Options.WithoutContent)
			events = append(events, e)
		}
		t.end = len(events)
	}
	return events, nil
}
