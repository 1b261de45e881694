package gateway

import (
	"slices"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/anonymity"
)

// The hub shares what it reads with the gateway's rights. This file keeps from the subscriber of a channel who has
// given the other reactions, as a node does in its own answers.

// isSubscriber reports whether a decision lets a user follow a timeline only as the subscriber of a channel.
func isSubscriber(d *client.Decision) bool { return d.Subscriber && !d.Verbs.Has(tidemark.VerbTail) }

// anonymous is an excerpt as subscribers get it, with its frame.
type anonymous struct {
	shown *excerpt
	news  *frame
}

// forSubscriber returns what a subscriber gets for the excerpt and its frame. The subscribers who have sent none of its
// silent entries share one answer. Only the holder of the shard's lock calls it.
func (e *excerpt) forSubscriber(user string, news *frame) anonymous {
	isOwn := func(m client.Message) bool { return m.Silent && tidemark.UserOf(m.Sender) == user }
	shares := !slices.ContainsFunc(e.messages, isOwn)
	if shares && e.anonymous != nil {
		return *e.anonymous
	}
	a := anonymous{e, news}
	if own, changed := e.anonymized(user); changed {
		a = anonymous{&own, own.frameOrHead()}
	}
	if shares {
		e.anonymous = &a
	}
	return a
}

// anonymized returns the excerpt without the senders of the reactions that are not a user's own.
func (e *excerpt) anonymized(user string) (own excerpt, changed bool) {
	own = *e
	for i := range e.messages {
		m := &e.messages[i]
		if !m.Silent {
			continue
		}
		draft, _ := m.Tidemark() // a node has sent it, so its time is in range
		entry := tidemark.Message{
			Draft: draft, ServerTime: tidemark.Time(m.ServerTime.UnixNano()), Silent: true,
			Source: m.Source, Revision: m.Revision, Revises: m.Revises, Withheld: m.Withheld,
		}
		if !anonymity.Hides(&entry, tidemark.Principal(user)) {
			continue
		}
		if !changed {
			own.messages, own.encoded, own.anonymous, changed = slices.Clone(e.messages), nil, nil, true
		}
		anonymity.Anonymize(&entry)
		m = &own.messages[i]
		m.Sender, m.Type, m.Payload, m.ClientTime = "", "", nil, time.Time{}
		m.Attributes, m.Revision = entry.Attributes.Map(), entry.Revision
	}
	return own, changed
}
