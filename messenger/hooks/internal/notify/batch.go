package notify

import (
	"context"
	"slices"
	"time"

	"tidemark"
	"tidemark/client"
)

const (
	// itemsAtOnce bounds the places and suspects of a batch. A direct message waits for at most one batch.
	itemsAtOnce = 256
	// itemsWhileLate is the bound once the stream is lateAfter behind, although its endpoint keeps up. A batch takes
	// several round trips to the cluster, and those limit the rate when the nodes are busy.
	itemsWhileLate = tidemark.MaxUnreadUsers
	lateAfter      = 2 * tick
)

// batch has the users that one step compares, the most urgent first.
type batch struct {
	users  []*comparison
	byUser map[string]*comparison
	places []*duePlace
	topics []*topicEvent
	// edited has the shown messages that need a correction, by their source.
	edited map[ref]*client.Message
	// now is the cluster clock, and cutoff the last server time that is due.
	now, cutoff  time.Time
	items, limit int
}

// comparison is one user in a batch.
type comparison struct {
	user string
	// account and suspect may be nil.
	account *account
	suspect *suspect
	places  []*duePlace
	visits  []*visit
	// notices are those that may be obsolete.
	notices []*notice

	query    tidemark.UnreadQuery
	state    tidemark.UserUnread
	verdicts verdicts
	// end is the number of the batch's events up to the last one of this user.
	end int
}

// duePlace is a place whose first entries are due.
type duePlace struct {
	*pending
	of *comparison
	// due is the number of these entries. counted and stored are what they add to the metrics.
	due, counted, stored int
	// missed are the entries that need an event, and those after them that the event may show.
	missed []miss
	// alerts point into missed.
	alerts []alert
}

func (u *worker) nextBatch() *batch {
	b := &batch{byUser: map[string]*comparison{}, now: u.now(), limit: itemsAtOnce}
	b.cutoff = b.now.Add(-u.Options.UndeliveredAfter)
	if u.sentAll && time.Since(u.Complete()) >= lateAfter {
		b.limit = itemsWhileLate
	}
	u.queue.fill(b, directLane)
	u.queue.fill(b, groupLane)
	b.addSuspects(u.suspects.urgent)
	u.queue.fill(b, largeLane)
	// Either kind of work can fill every batch for as long as it keeps coming, so they take turns.
	if u.bulkFirst = !u.bulkFirst; u.bulkFirst {
		b.addSuspects(u.suspects.bulk)
	}
	u.broadcasts.fill(b)
	b.addSuspects(u.suspects.bulk)
	b.topics = u.topics[:min(len(u.topics), topicsAtOnce)]
	for _, c := range b.users {
		c.account = u.journal.accounts[c.user]
		c.suspect = u.suspects.byUser[c.user]
		c.prepare()
	}
	return b
}

func (b *batch) isFull() bool { return b.items >= b.limit }

func (b *batch) user(name string) *comparison {
	c := b.byUser[name]
	if c == nil {
		c = &comparison{user: name, verdicts: verdicts{}}
		b.byUser[name] = c
		b.users = append(b.users, c)
	}
	return c
}

func (b *batch) addPlace(p *pending) {
	user, _ := ownerOf(p.inbox)
	c := b.user(user)
	if slices.ContainsFunc(c.places, func(d *duePlace) bool { return d.pending == p }) {
		return
	}
	d := &duePlace{pending: p, of: c, due: 1}
	for d.due < len(p.entries) && !p.entries[d.due].serverTime.After(b.cutoff) {
		d.due++
	}
	c.places = append(c.places, d)
	b.places = append(b.places, d)
	b.items++
}

func (b *batch) addSuspects(suspects []*suspect) {
	for _, s := range suspects {
		if b.isFull() {
			return
		}
		if b.byUser[s.user] == nil {
			b.user(s.user)
			b.items++
		}
	}
}

// prepare makes the query. It leaves out the totals of a user without an account, who mostly needs no event.
func (c *comparison) prepare() {
	slices.SortFunc(c.places, func(a, b *duePlace) int { return a.compare(b.place) })
	var asked []tidemark.TimelineID
	for _, d := range c.places {
		asked = append(asked, d.timeline, d.inbox)
	}
	for _, h := range c.hints() {
		asked = append(asked, h.timeline)
	}
	if c.account == nil {
		asked = append(asked, c.inbox())
	} else {
		changed := asked
		for _, n := range c.account.notices {
			if c.suspect == nil && n.thread != 0 && len(n.shown) > 0 {
				continue // a new message makes no reply obsolete, and each would need a verdict
			}
			if c.suspect != nil && c.suspect.everywhere || slices.Contains(changed, n.timeline) {
				c.notices = append(c.notices, n)
				asked = append(asked, n.timeline, n.inbox)
			}
		}
	}
	slices.Sort(asked)
	c.query = tidemark.UnreadQuery{
		User: tidemark.Principal(c.user), Timelines: slices.Compact(asked), WithoutTotals: c.account == nil,
		WithStored: len(c.places) > 0, Messages: c.likelyNeeded(),
	}
}

func (c *comparison) inbox() tidemark.TimelineID { return tidemark.InboxOf(tidemark.Principal(c.user)) }

func (c *comparison) hints() []hint {
	if c.suspect == nil {
		return nil
	}
	return c.suspect.hints
}

// progress returns the user's state in a timeline of the query.
func (c *comparison) progress(id tidemark.TimelineID) *tidemark.Progress {
	i, _ := slices.BinarySearch(c.query.Timelines, id)
	return &c.state.Timelines[i]
}

// ask sets the state of each user.
func (s *Notifier) ask(ctx context.Context, users []*comparison) error {
	queries := make([]tidemark.UnreadQuery, len(users))
	for i, c := range users {
		queries[i] = c.query
	}
	states, err := s.getUnread(ctx, queries)
	for i := range states {
		users[i].state = states[i]
		users[i].verdicts.note(&queries[i], &states[i])
	}
	return err
}
