package notify

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/messenger/hooks/hook"
)

const (
	// keptPosts bounds the due posts of a channel, and again those that mention all. A member hears of the newest. The
	// others stand in if that one is recalled, or its sender blocked.
	keptPosts = 16
	// keptReplies is the same for each collapsed thread.
	keptReplies = 4
	// replyCost is what a member costs of the pace for each reply that the nodes must judge.
	replyCost = 0.1
	// skipCost is what a member costs of the pace if it is only listed.
	skipCost = 0.1
)

// post is a message for all members of a channel. That of a revision entry is gone from the start, so its pass only
// compares badges.
type post struct {
	waiting
	sender string
	tags   tidemark.Tags
	// queued are the inboxes that have the message. The queue notifies their users.
	queued []tidemark.TimelineID
}

// strand is the main line of a channel, or all its collapsed threads. Each has its own passes, so that many replies do
// not hold up a post. Only the nodes know who follows a thread, so a reply too is offered to all members.
type strand struct {
	timeline  tidemark.TimelineID
	ofThreads bool
}

// broadcast passes through the members of a channel. Each gets all posts that are due at its turn, so posts that come
// faster than a pass share the next one.
type broadcast struct {
	strand
	// posts is never empty. The first due of them are due.
	posts []*post
	due   int
	// through is the last post that was due when the pass began, or 0 between passes.
	through tidemark.SeqID
	// offered is the last post that was due when the pass before ended.
	offered tidemark.SeqID
	// members is the rest of a page. lists says that the cluster has more, from the page token on.
	members []string
	lists   bool
	token   string
	// visiting counts its visits.
	visiting int
}

// visit is a member whose turn has come. Without entries, only its badge is compared.
type visit struct {
	pending
	of   *broadcast
	done bool
}

// broadcasts brings the posts of channels to a worker's users, at its share of Options.ChannelRate.
type broadcasts struct {
	notifier *Notifier
	ledger   *ledger
	byStrand map[strand]*broadcast
	// turns has the channel first that has waited longest, so a large one holds up no other.
	turns  []*broadcast
	posts  int
	visits []*visit
	// allowance is how many members the pace has allowed at pacedAt.
	allowance float64
	pacedAt   time.Time
}

func newBroadcasts(s *Notifier, l *ledger) *broadcasts {
	return &broadcasts{notifier: s, ledger: l, byStrand: map[strand]*broadcast{}, pacedAt: time.Now()}
}

func (all *broadcasts) add(s strand, change *client.Change, before tidemark.ChangePosition) {
	c, m := all.byStrand[s], change.Message
	// A text from the feed may share its memory with a whole page.
	if c == nil {
		s.timeline = tidemark.TimelineID(strings.Clone(string(s.timeline)))
		c = &broadcast{strand: s}
		all.byStrand[s] = c
		all.turns = append(all.turns, c)
	}
	tags := cloneTags(m)
	p := &post{sender: strings.Clone(tidemark.UserOf(m.Sender)), tags: tags}
	p.waiting = waiting{
		ref: ref{c.timeline, change.SeqID}, before: before, serverTime: m.ServerTime, thread: hook.ThreadOf(m),
		isPost: true, gone: m.Revises != nil,
	}
	c.posts = append(c.posts, p)
	all.posts++
	switch r := m.Revises; {
	case r == nil:
		for _, in := range change.Inboxes() {
			p.queued = append(p.queued, tidemark.TimelineID(strings.Clone(string(in.Inbox))))
		}
	case !r.Superseded:
		all.revise(ref{c.timeline, r.SeqID}, r.Redacted, tags)
	}
}

func cloneTags(m *client.Message) tidemark.Tags {
	text := strings.Clone(m.Attributes[tidemark.TagsAttribute])
	return tidemark.TagsOf(map[string]string{tidemark.TagsAttribute: text})
}

// revise lets a revision decide for the members whose turn has not come.
func (all *broadcasts) revise(m ref, recalled bool, tags tidemark.Tags) {
	bySeq := func(p *post, seq tidemark.SeqID) int { return cmp.Compare(p.seq, seq) }
	for _, ofThreads := range []bool{false, true} {
		c := all.byStrand[strand{m.timeline, ofThreads}]
		if c == nil {
			continue
		}
		if i, found := slices.BinarySearchFunc(c.posts, m.seq, bySeq); found {
			p := c.posts[i]
			p.gone = p.gone || recalled
			p.tags = tags
		}
	}
}

// admit gives members their turn. It reports whether the pace would have allowed more of them.
func (all *broadcasts) admit(ctx context.Context, cutoff time.Time) (more bool, err error) {
	rate := float64(all.notifier.Options.ChannelRate) * all.ledger.share.fraction()
	all.allowance = min(all.allowance+rate*time.Since(all.pacedAt).Seconds(), rate*2*tick.Seconds())
	all.pacedAt = time.Now()
	for _, c := range all.turns {
		all.posts -= c.ripen(cutoff.Add(-headStart(largeLane)))
	}
	pages, names := 0, 0
	for left := len(all.turns); left > 0 && all.hasRoom() && pages < pagesAtOnce && names < namesAtOnce; left-- {
		c := all.turns[0]
		all.turns = append(all.turns[1:], c)
		if len(c.members) == 0 && c.lists {
			if err := c.list(ctx, all.notifier); err != nil {
				return false, err
			}
			pages++
			names += len(c.members)
		}
		for ; len(c.members) > 0 && all.hasRoom(); c.members = c.members[1:] {
			all.consider(c, c.members[0])
		}
	}
	return all.allowance > 0 && slices.ContainsFunc(all.turns, (*broadcast).hasMembers), nil
}

func (all *broadcasts) hasRoom() bool { return all.allowance > 0 && len(all.visits) < itemsAtOnce }

func (c *broadcast) hasMembers() bool { return c.lists || len(c.members) > 0 }

// ripen finds the due posts, and begins a pass if none runs. It returns how many posts newer ones have displaced.
func (c *broadcast) ripen(cutoff time.Time) (displaced int) {
	for c.due < len(c.posts) && !c.posts[c.due].serverTime.After(cutoff) {
		c.due++
	}
	if c.through == 0 && c.due > 0 {
		c.through = c.posts[c.due-1].seq
		c.lists = true
	}
	type kind struct {
		thread      tidemark.SeqID
		toAll, gone bool
	}
	newer := map[kind]int{}
	for i, p := range slices.Backward(c.posts[:c.due]) {
		k, kept := kind{toAll: p.tags.Has(tidemark.MentionAll), gone: p.gone}, keptPosts
		if c.ofThreads {
			k.thread = p.thread
			kept = keptReplies
		}
		if newer[k]++; newer[k] > kept {
			c.posts[i] = nil
			displaced++
		}
	}
	c.posts = slices.DeleteFunc(c.posts, func(p *post) bool { return p == nil })
	c.due -= displaced
	return displaced
}

func (c *broadcast) list(ctx context.Context, s *Notifier) error {
	members, token, err := s.listUsers(ctx, c.timeline, c.token)
	if err != nil && !hook.IsGone(err) && !errors.Is(err, tidemark.ErrPermissionDenied) {
		return err
	}
	c.members = members
	c.token = token
	c.lists = token != ""
	return nil
}

// consider adds the visit of a member, unless that could cause no event. After a restart, the pass therefore runs
// quickly past those who were notified.
func (all *broadcasts) consider(c *broadcast, member string) {
	if !all.ledger.owns(member) {
		return
	}
	v := &visit{of: c}
	v.place = mainLine(tidemark.InboxOf(tidemark.Principal(member)), c.timeline)
	notifiesMembers := c.ofThreads || all.notifier.Options.ChannelPosts == hook.ChannelsMembers
	for _, p := range c.posts[:c.due] {
		if notifiesMembers && !p.gone && p.sender != member && !slices.Contains(p.queued, v.inbox) {
			v.entries = append(v.entries, entry{&p.waiting, noInboxSeq, v.mentionIn(p.tags)})
		}
	}
	n := all.ledger.accounts[member].find(v.place)
	isCovered := !c.ofThreads && n != nil && n.covered >= c.posts[c.due-1].seq
	if isCovered || len(v.entries) == 0 && !all.ledger.follows(member) {
		all.allowance -= skipCost
		return
	}
	// The pass before may have shown these posts to a user whom the ledger has forgotten since.
	v.shown = c.offered
	all.allowance--
	if c.ofThreads {
		all.allowance -= replyCost * float64(len(v.entries))
	}
	all.visits = append(all.visits, v)
	c.visiting++
}

// fill adds visits to a batch. A place has one event at a time, so a visit waits behind a mention there.
func (all *broadcasts) fill(b *batch) {
	for _, v := range all.visits {
		if b.isFull() {
			return
		}
		user, _ := ownerOf(v.inbox)
		c := b.user(user)
		if slices.ContainsFunc(c.places, func(d *duePlace) bool { return d.place == v.place }) {
			continue
		}
		c.visits = append(c.visits, v)
		if len(v.entries) > 0 {
			b.addPlace(&v.pending)
		} else {
			b.items++
		}
	}
}

// prune removes the visits that are done, and the posts that have reached all members.
func (all *broadcasts) prune() {
	for _, v := range all.visits {
		if v.done {
			v.of.visiting--
		}
	}
	all.visits = slices.DeleteFunc(all.visits, func(v *visit) bool { return v.done })
	for _, c := range all.turns {
		if c.through == 0 || c.hasMembers() || c.visiting > 0 {
			continue
		}
		c.offered = c.posts[c.due-1].seq
		for ; c.due > 0 && c.posts[0].seq <= c.through; c.due-- {
			c.posts = c.posts[1:]
			all.posts--
		}
		if c.through = 0; len(c.posts) == 0 {
			delete(all.byStrand, c.strand)
		}
	}
	all.turns = slices.DeleteFunc(all.turns, func(c *broadcast) bool { return len(c.posts) == 0 })
}

// oldest lowers a position to that before the oldest post.
func (all *broadcasts) oldest(at tidemark.ChangePosition) tidemark.ChangePosition {
	for _, c := range all.turns {
		if before := c.posts[0].before; before.Before(at) {
			at = before
		}
	}
	return at
}
