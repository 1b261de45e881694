package notify

import (
	"context"
	"slices"

	"tidemark"
	"tidemark/client"
)

// A hook server sees neither the blocks of a user nor the threads that it follows. It asks the nodes what each message
// is to the user, in the call that gets the user's counts.

const (
	// askedPerPlace is about how many of a place's newest entries that call asks. Older ones seldom decide anything.
	askedPerPlace = 8
	// askedPerUser keeps the query about one user within tidemark.MaxUnreadTimelines.
	askedPerUser = 256
)

// getUnread answers the queries in as few calls as their size allows.
func (s *Notifier) getUnread(ctx context.Context, queries []tidemark.UnreadQuery) ([]tidemark.UserUnread, error) {
	var all []tidemark.UserUnread
	for len(queries) > 0 {
		n := 0
		for size := 0; n < min(len(queries), tidemark.MaxUnreadUsers); n++ {
			size += len(queries[n].Timelines) + len(queries[n].Messages)
			if n > 0 && size > tidemark.MaxUnreadTimelines {
				break
			}
		}
		states, err := s.Cluster.GetUnread(ctx, queries[:n], client.DialogPrefix(s.Options.Prefix))
		if err != nil {
			return nil, err
		}
		all = append(all, states...)
		queries = queries[n:]
	}
	return all, nil
}

// verdicts has what messages are to one user. It is 0 for a message that the nodes were not asked about.
type verdicts map[ref]tidemark.Attention

func (v verdicts) note(q *tidemark.UnreadQuery, state *tidemark.UserUnread) {
	for i, m := range q.Messages {
		v[ref{m.Timeline, m.SeqID}] = state.Messages[i]
	}
}

func (r ref) asked() tidemark.MessagePlace {
	return tidemark.MessagePlace{Timeline: r.timeline, SeqID: r.seq}
}

// likelyNeeded returns the messages to ask about before the user's state is known.
func (c *comparison) likelyNeeded() []tidemark.MessagePlace {
	asked := c.unjudgedShown()
	for _, d := range c.places {
		for i, e := range d.entries {
			if i >= len(d.entries)-askedPerPlace || e.mention != noMention {
				asked = append(asked, e.asked())
			}
		}
	}
	return asked[max(0, len(asked)-askedPerUser):]
}

// unjudgedShown returns the shown messages that lack a verdict and need one: replies, and those to correct.
func (c *comparison) unjudgedShown() (asked []tidemark.MessagePlace) {
	for _, n := range c.notices {
		for _, m := range n.shown {
			if r := (ref{n.timeline, m.seq}); (n.thread != 0 || m.stale) && c.verdicts[r] == 0 {
				asked = append(asked, r.asked())
			}
		}
	}
	return asked
}

// mayHaveLeftMainLine reports whether a shown message may be a reply from before its threads were collapsed.
func (c *comparison) mayHaveLeftMainLine(n *notice, m shown) bool {
	in := c.progress(n.timeline)
	return in.CollapsedThreads && c.suspect != nil && n.line == line{} && !m.noReply && m.seq > passed(in)
}

// mayBeReadInThread reports whether the mark of a thread may have passed a shown reaction.
func (c *comparison) mayBeReadInThread(n *notice, m shown) bool {
	in := c.progress(n.timeline)
	return in.CollapsedThreads && c.suspect != nil && n.reacted != 0 && m.seq > passed(in)
}

// unjudged returns the messages whose verdicts the user's events still need.
func (c *comparison) unjudged() []tidemark.MessagePlace {
	asked := c.unjudgedShown()
	for _, n := range c.notices {
		for _, m := range n.shown {
			r := ref{n.timeline, m.seq}
			if (c.mayHaveLeftMainLine(n, m) || c.mayBeReadInThread(n, m)) && c.verdicts[r] == 0 {
				asked = append(asked, r.asked())
			}
		}
	}
	for _, d := range c.places {
		if !slices.ContainsFunc(d.alerts, func(a alert) bool { return c.verdicts[a.ref] == 0 }) {
			continue
		}
		for _, m := range d.missed {
			if c.verdicts[m.ref] == 0 {
				asked = append(asked, m.asked())
			}
		}
	}
	return asked
}

// completeVerdicts asks for the verdicts that are missing, and reports whether there were any.
func (s *Notifier) completeVerdicts(ctx context.Context, b *batch) (asked bool, err error) {
	var queries []tidemark.UnreadQuery
	for _, c := range b.users {
		for part := range slices.Chunk(c.unjudged(), tidemark.MaxUnreadTimelines) {
			queries = append(queries, tidemark.UnreadQuery{User: c.query.User, Messages: part, WithoutTotals: true})
		}
	}
	states, err := s.getUnread(ctx, queries)
	for i := range states {
		b.byUser[string(queries[i].User)].verdicts.note(&queries[i], &states[i])
	}
	return len(queries) > 0, err
}
