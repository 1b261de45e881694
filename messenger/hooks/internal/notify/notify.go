package notify

import (
	"context"
	"slices"
	"time"

	"tidemark/messenger/hooks/hook"
)

// notify compares the users of a batch, and sends the difference. It is not done if the endpoint takes longer than a
// tick. The other users then wait for the next batch, which has newer states and may have more urgent messages.
func (u *worker) notify(ctx context.Context, b *batch) (done bool, err error) {
	events, err := u.compose(ctx, b)
	if err == nil && len(events) > 0 {
		err = u.journal.save(ctx)
	}
	if err != nil {
		return false, err
	}
	sent := 0
	for began := time.Now(); sent < len(events) && err == nil && (sent == 0 || time.Since(began) < tick); {
		var n int
		n, err = u.Send(ctx, events[sent:])
		for range n {
			e := &events[sent]
			sent++
			if c := b.byUser[e.User]; c != nil {
				u.journal.answer(e, sent == c.end)
			}
		}
	}
	for _, c := range b.users {
		if c.end <= sent {
			u.finish(c)
		}
	}
	for _, t := range b.topics {
		if t.end <= sent {
			u.topics = u.topics[1:]
		}
	}
	return sent == len(events), err
}

// compose returns the events of a batch, and notes them in the ledger.
func (u *worker) compose(ctx context.Context, b *batch) (events []hook.Event, err error) {
	if err := u.judge(ctx, b.users); err != nil {
		return nil, err
	}
	var newcomers []*comparison
	for _, c := range b.users {
		isMissed := func(d *duePlace) bool { return len(d.missed) > 0 }
		if c.account == nil && (u.mayBeForgotten(c) || slices.ContainsFunc(c.places, isMissed)) {
			c.query.WithoutTotals = false
			newcomers = append(newcomers, c)
		}
	}
	if err := u.judge(ctx, newcomers); err != nil {
		return nil, err
	}
	if err := u.dropLeavers(ctx, b.places); err != nil {
		return nil, err
	}
	if err := u.dropQuietAppends(ctx, b.places); err != nil {
		return nil, err
	}
	if err := u.readMissed(ctx, b); err != nil {
		return nil, err
	}
	if err := u.readStale(ctx, b); err != nil {
		return nil, err
	}
	firsts, err := u.findTrims(ctx, b)
	if err != nil {
		return nil, err
	}
	if events, err = u.topicEvents(ctx, b); err != nil {
		return nil, err
	}
	events = slices.Grow(events, len(b.users))
	for _, c := range b.users {
		if own := u.difference(b, c, firsts); len(own) > 0 {
			events = append(events, own...)
			c.end = len(events)
		}
	}
	return events, nil
}

// judge asks for the state of users, and finds the entries that they have missed.
func (u *worker) judge(ctx context.Context, users []*comparison) error {
	if err := u.ask(ctx, users); err != nil {
		return err
	}
	for _, c := range users {
		for _, d := range c.places {
			d.judge(u.Options.NotifyUnread)
		}
	}
	return nil
}

// mayBeForgotten reports whether a user without an account may have been notified. That needs an inbox.
func (u *worker) mayBeForgotten(c *comparison) bool {
	return c.account == nil && u.journal.partial && !c.progress(c.inbox()).Missing
}

// finish removes the work of a user whose events are all settled.
func (u *worker) finish(c *comparison) {
	delete(u.suspects.byUser, c.user)
	for _, d := range c.places {
		u.Metrics.Due.Add(float64(d.counted))
		u.Metrics.Stored.Add(float64(d.stored))
		if !d.entries[0].isPost {
			u.queue.settle(d.pending, d.due)
		}
	}
	for _, v := range c.visits {
		v.done = true
	}
	for _, n := range c.notices {
		for i := range n.shown {
			n.shown[i].stale = false
			n.shown[i].editedToAll = false
		}
		n.displaced = nil
		// An empty notice stays while a message that it covers could get its event again.
		in := c.progress(n.timeline)
		covers := u.queue.places[n.on(line{})] != nil ||
			in.Unread > 0 && (in.Muted || u.broadcasts.byStrand[strand{timeline: n.timeline}] != nil)
		if len(n.shown) == 0 && !covers && c.account.find(n.place) == n {
			u.journal.remove(c.account, n)
			u.journal.touch(c.account, n.place)
		}
	}
}
