package hooks

import (
	"slices"

	"tidemark"
)

// The reasons of a withdrawal. A further one is reasonTrimmed, as for a gap.
const (
	reasonRead     = "read"
	reasonRecalled = "recalled"
	reasonDeleted  = "deleted"
	reasonLeft     = "left"
	reasonMuted    = "muted"
	reasonLost     = "lost"
	reasonEdited   = "edited"
)

// coversEarlier reports whether a withdrawal also removes the notifications before its SeqID.
func coversEarlier(reason string) bool {
	return reason != reasonRecalled && reason != reasonLost && reason != reasonEdited
}

// firstSeqs has the first SeqID of the timelines in which a trim may have made a notification obsolete.
type firstSeqs map[tidemark.TimelineID]tidemark.SeqID

// passed returns up to which SeqID nothing is unread.
func passed(p *tidemark.Progress) tidemark.SeqID { return max(p.Read, max(p.Visible, 1)-1) }

// judge finds the missed entries. With untilRead, a message that a device has stored is missed too.
func (d *duePlace) judge(untilRead bool) {
	in, inbox := d.of.progress(d.timeline), d.of.progress(d.inbox)
	*d = duePlace{pending: d.pending, of: d.of, due: d.due}
	if in.Missing || inbox.Missing {
		return
	}
	known := passed(in)
	if n := d.of.account.find(d.place); n != nil {
		known = max(known, n.covered)
	}
	for i, e := range d.entries {
		if i >= d.due && len(d.missed) == 0 {
			return
		}
		if e.gone {
			continue
		}
		isStored := e.seq <= in.Stored || e.inboxSeq <= inbox.Stored
		if i < d.due {
			d.counted++
		}
		if i < d.due && isStored {
			d.stored++
		}
		if (!in.Muted || e.mention) && e.seq > known && e.inboxSeq > passed(inbox) && (untilRead || !isStored) {
			d.missed = append(d.missed, e)
		}
	}
}

// difference returns the events that bring the endpoint up to the state of a user, and notes them in the ledger.
// Withdrawals come first, because a push service keeps only the last push of a conversation.
func (u *undelivered) difference(c *comparison, firsts firstSeqs) (events []Event) {
	events = u.forgottenTrims(c)
	for _, n := range c.notices {
		events = append(events, c.withdrawals(n, firsts[n.timeline])...)
	}
	for _, d := range c.places {
		if d.message != nil {
			events = append(events, u.show(d))
		}
	}
	now, forgotten := totalsOf(&c.state), u.mayBeForgotten(c)
	if len(events) == 0 && (c.account != nil || forgotten) {
		events = u.withdrawalsWithoutNotice(c, firsts)
	}
	differs := forgotten || c.account != nil && (c.account.certainty != answered || c.account.totals != now)
	if len(events) == 0 && !differs {
		return nil
	}
	a := u.journal.account(c.user)
	if forgotten {
		a.doubt()
	}
	var first place
	if len(events) > 0 {
		first = place{events[0].Inbox, events[0].Timeline}
	}
	u.journal.intend(a, now, u.journal.last+1, first)
	if differs && !slices.ContainsFunc(events, func(e Event) bool { return a.isToldBy(&e) }) {
		events = append(events, Event{Type: TypeBadge, User: c.user})
	}
	for i := range events {
		e := &events[i]
		e.setTotals(now)
		e.BadgeVersion = uint64(a.stamp)
		if e.Type != TypeUndelivered {
			e.ID = idOf(e.Type, u.history, a.stamp, e.User, e.Inbox, e.Timeline, e.SeqID, e.Reason, now.badge)
		}
	}
	return events
}

// show returns the undelivered event of a place, and adds its message to the notice.
func (u *undelivered) show(d *duePlace) Event {
	newest, in := d.missed[len(d.missed)-1], d.of.progress(d.timeline)
	a := u.journal.account(d.of.user)
	n := u.journal.notice(a, d.place)
	n.guest = in.Outsider
	// The endpoint drops a repeated event, and with it the badge. ledger.intend judges the retry of an unanswered one.
	mayRepeat := a.certainty == answered
	mention := d.isMention(d.message)
	if n.show(shown{seq: newest.seq, inboxSeq: newest.inboxSeq, mention: mention}) {
		u.journal.touch(a, d.place)
		mayRepeat = newest.seq <= d.shown || newest.serverTime.UnixMicro() <= u.shownBefore
	}
	hasBadge := a.certainty == answered && a.totals == totalsOf(&d.of.state)
	if mayRepeat && !hasBadge && d.of.account != nil {
		a.doubt()
	}
	d.shown = max(d.shown, newest.seq)
	u.journal.newest = max(u.journal.newest, newest.serverTime.UnixMicro())
	e := d.event(TypeUndelivered, newest.seq, in)
	e.Mention = mention
	e.ID = idOf(e.Type, d.inbox, newest.inboxSeq, d.message.ID)
	e.FirstSeqID = d.missed[0].seq
	e.InboxSeqID = newest.inboxSeq
	e.setMessage(d.message, u.options.WithoutContent)
	return e
}

func (p place) withdrawal(seq tidemark.SeqID, reason string, in *tidemark.Progress) Event {
	e := p.event(TypeWithdrawn, seq, in)
	e.Reason = reason
	return e
}

// withdrawals returns the events that remove the obsolete messages of a notice, in the order of their SeqIDs.
func (c *comparison) withdrawals(n *notice, first tidemark.SeqID) (events []Event) {
	in, inbox := c.progress(n.timeline), c.progress(n.inbox)
	for _, m := range slices.Backward(n.shown) {
		var reason string
		switch {
		case in.Missing:
			reason = reasonDeleted
		case in.Outsider && !n.guest:
			reason = reasonLeft
		case m.seq > in.Last:
			reason = reasonLost
		case m.seq > in.Read && m.seq < first:
			reason = reasonTrimmed
		case m.seq <= passed(in) || m.inboxSeq <= passed(inbox):
			reason = reasonRead
		case m.recalled || in.Listed && in.Unread == 0: // the feed may not have shown the recall yet
			reason = reasonRecalled
		case m.mention && (m.editedAway || !mayMention(in, m.seq)):
			reason = reasonEdited
		case in.Muted && !m.mention:
			reason = reasonMuted
		default:
			continue
		}
		events = append(events, n.withdrawal(m.seq, reason, in))
		if coversEarlier(reason) {
			break
		}
	}
	slices.Reverse(events)
	return events
}

// forgottenTrims withdraws trimmed messages that the endpoint may show although the ledger lacks them. Their text must
// not stay until the rest of the conversation is read.
func (u *undelivered) forgottenTrims(c *comparison) (events []Event) {
	for _, h := range c.hints() {
		in, p := c.progress(h.timeline), place{c.inbox(), h.timeline}
		if h.trimmed <= in.Read || h.trimmed != passed(in) || in.Unread == 0 {
			continue
		}
		var known []shown
		if n := c.account.find(p); n != nil {
			known = n.shown
		}
		if len(known) > 0 && known[0].seq <= h.trimmed { // that one has a withdrawal of its own
			continue
		}
		lacks := len(known) == maxShown || u.journal.partial && c.account != nil
		if u.mayBeForgotten(c) || lacks && (!in.Muted || c.lostMutedMention()) {
			events = append(events, p.withdrawal(h.trimmed, reasonTrimmed, in))
		}
	}
	return events
}

// lostMutedMention reports whether a mention has ended that the badge has not counted.
func (c *comparison) lostMutedMention() bool {
	return c.account != nil && c.state.Totals.MutedMentions < c.account.mutedMentions
}

// withdrawalsWithoutNotice withdraws the changed conversations that add nothing to the badge any more. That removes the
// notifications of a forgotten user, and brings the badge to an endpoint that knows no badge events.
func (u *undelivered) withdrawalsWithoutNotice(c *comparison, firsts firstSeqs) (events []Event) {
	heard := uint64(unknownBadge)
	if c.account != nil {
		heard = c.account.noticeBadge
	}
	if heard == c.state.Totals.Badge && !c.lostMutedMention() {
		return nil
	}
	for _, h := range c.hints() {
		in := c.progress(h.timeline)
		seq, reason := passed(in), reasonRead
		switch n := c.account.find(place{c.inbox(), h.timeline}); {
		case n != nil && len(n.shown) > 0:
			continue
		case in.Missing:
			seq, reason = u.deleted[h.timeline], reasonDeleted
		case h.left && !in.Listed:
			seq, reason = in.Last, reasonLeft
		case !in.Listed: // a user can mute any timeline, and must not learn its SeqIDs by that
			continue
		case h.recalled > seq && (in.Unread == 0 || c.account == nil):
			seq, reason = h.recalled, reasonRecalled
		case in.Muted && in.Mentions.Unread > 0 && c.state.Totals.Badge < heard:
			seq, reason = in.Mentions.Next-1, reasonMuted
		case in.Mentions.Unread > 0:
			continue
		case in.Unread > 0 && in.Muted && (c.state.Totals.Badge < heard || c.lostMutedMention()):
			seq, reason = in.Last, reasonMuted
		case in.Unread > 0:
			continue
		case seq > in.Read && seq < firsts[h.timeline]:
			reason = reasonTrimmed
		}
		if seq > 0 {
			events = append(events, place{c.inbox(), h.timeline}.withdrawal(seq, reason, in))
		}
	}
	return events
}
