package notify

import (
	"cmp"
	"slices"

	"tidemark"
	"tidemark/messenger/hooks/hook"
)

// The reasons of a withdrawal. A further one is ReasonTrimmed, as for a gap.
const (
	reasonRead       = "read"
	reasonRecalled   = "recalled"
	reasonDeleted    = "deleted"
	reasonLeft       = "left"
	reasonMuted      = "muted"
	reasonLost       = "lost"
	reasonEdited     = "edited"
	reasonUnfollowed = "unfollowed"
)

// coversEarlier reports whether a withdrawal also removes the notifications of its line before its SeqID.
func coversEarlier(reason string) bool {
	return reason != reasonRecalled && reason != reasonLost && reason != reasonEdited && reason != reasonUnfollowed
}

// firstSeqs has the first SeqID of the timelines in which a trim may have made a notification obsolete.
type firstSeqs map[tidemark.TimelineID]tidemark.SeqID

// passed returns up to which SeqID nothing is unread.
func passed(p *tidemark.Progress) tidemark.SeqID { return max(p.Read, max(p.Visible, 1)-1) }

// difference returns the events that bring the endpoint up to the state of a user, and notes them in the ledger.
// Withdrawals come first, because a push service keeps only the last push of a conversation.
func (u *worker) difference(b *batch, c *comparison, firsts firstSeqs) (events []hook.Event) {
	events = append(u.forgottenTrims(c), c.forgottenExpiries()...)
	for _, n := range c.notices {
		withdrawals := c.withdrawals(n, firsts[n.timeline])
		events = append(events, withdrawals...)
		events = append(events, u.corrections(b, c, n, withdrawals)...)
	}
	for _, d := range c.places {
		for _, a := range slices.Backward(d.alerts) {
			events = append(events, u.show(d, a))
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
		first = placeOf(&events[0])
	}
	u.journal.intend(a, now, u.journal.nextStamp(), first)
	if differs && !slices.ContainsFunc(events, func(e hook.Event) bool { return a.isToldBy(&e) }) {
		events = append(events, hook.Event{Type: hook.TypeBadge, User: c.user})
	}
	for i := range events {
		e := &events[i]
		setTotals(e, now)
		e.BadgeVersion = uint64(a.stamp)
		if !e.Alerts() {
			e.ID = hook.IDOf(e.Type, u.History, a.stamp, e.User, e.Inbox, e.Timeline, e.SeqID, e.Reason, now.badge)
		}
		if e.Type == hook.TypeWithdrawn && placeOf(e).line != (line{}) { // the main line may name the same SeqID
			e.ID = hook.IDOf(e.ID, e.Thread, e.Reacted)
		}
		if e.Type == hook.TypeCorrected { // a retry may have the text of a later edit
			e.ID = hook.IDOf(e.ID, e.Message.Revision)
		}
	}
	return events
}

// show returns the event of an alert, and adds its message to the notice.
func (u *worker) show(d *duePlace, newest alert) hook.Event {
	in := d.of.progress(d.timeline)
	a := u.journal.account(d.of.user)
	n := u.journal.notice(a, d.on(newest.line))
	e := n.event(hook.TypeUndelivered, newest.seq, in)
	if n.reacted != 0 {
		e.Type = hook.TypeReacted
	}
	e.ID = hook.IDOf(e.Type, d.inbox, newest.inboxSeq, newest.message.ID)
	if newest.lacksInbox() {
		e.ID = hook.IDOf(e.ID, d.timeline, newest.seq)
	}
	e.FirstSeqID = newest.first
	e.InboxSeqID = newest.inboxSeq
	setMention(&e, newest.mention)
	e.SetMessage(newest.message, u.Options.WithoutContent)

	n.guest = in.Outsider
	// The endpoint drops a repeated event, and with it the badge. ledger.intend judges the retry of an unanswered one.
	mayRepeat := a.certainty == answered
	m := shownBy(&e)
	m.reaction = newest.reaction
	m.noReply = newest.thread == 0
	if n.show(m) {
		u.journal.touch(a, n.place)
		mayRepeat = newest.seq <= d.shown || newest.serverTime.UnixMicro() <= u.shownBefore
	}
	hasBadge := a.certainty == answered && a.totals == totalsOf(&d.of.state)
	if mayRepeat && !hasBadge && d.of.account != nil {
		a.doubt()
	}
	d.shown = max(d.shown, newest.seq)
	u.journal.newest = max(u.journal.newest, newest.serverTime.UnixMicro())
	return e
}

func (p place) withdrawal(seq tidemark.SeqID, reason string, in *tidemark.Progress) hook.Event {
	e := p.event(hook.TypeWithdrawn, seq, in)
	e.Reason = reason
	return e
}

// withdrawals returns the events that remove the obsolete messages of a notice, in the order of their SeqIDs.
func (c *comparison) withdrawals(n *notice, first tidemark.SeqID) (events []hook.Event) {
	for _, m := range slices.Backward(n.shown) {
		reason := c.whyObsolete(n, m, first)
		if reason == "" {
			continue
		}
		e := n.withdrawal(m.seq, reason, c.progress(n.timeline))
		e.Expired = m.expired && reason == reasonRecalled
		events = append(events, e)
		if coversEarlier(reason) {
			break
		}
	}
	slices.Reverse(events)
	return events
}

// hidden returns the SeqID by which a trim or a floor hides an unread notification, or 0. A reaction goes with its
// target.
func (l line) hidden(m shown, in *tidemark.Progress) tidemark.SeqID {
	if seq := cmp.Or(l.reacted, m.seq); seq < in.Visible && (m.seq > in.Read || l.thread != 0) {
		return seq
	}
	return 0
}

// whyObsolete returns the reason to withdraw a message, or "" if it stays.
func (c *comparison) whyObsolete(n *notice, m shown, first tidemark.SeqID) string {
	in, inbox := c.progress(n.timeline), c.progress(n.inbox)
	hidden, verdict := n.hidden(m, in), c.verdicts[ref{n.timeline, m.seq}]
	switch {
	case in.Missing:
		return reasonDeleted
	case in.Outsider && !n.guest:
		return reasonLeft
	case m.seq > in.Last:
		return reasonLost
	case hidden != 0 && hidden < first:
		return hook.ReasonTrimmed
	case hidden != 0 || m.seq <= n.passed(in) || reaches(passed(inbox), m.inboxSeq):
		return reasonRead
	case m.recalled:
		return reasonRecalled
	case n.line != line{} && verdict == tidemark.AttentionRead:
		return reasonRead
	case n.thread != 0 && verdict == tidemark.AttentionNone,
		c.mayHaveLeftMainLine(n, m) && verdict != tidemark.AttentionDue:
		return reasonUnfollowed
	case n.reacted == 0 && in.Listed && in.Unread == 0: // the feed may not have shown the recall yet
		return reasonRecalled
	case m.mention && (m.editedAway || !mayMention(in, m.seq)),
		m.mention && m.editedToAll && levelOf(in) == tidemark.NotifyNamedMentions:
		return reasonEdited
	case !m.passes(levelOf(in)):
		return reasonMuted
	}
	return ""
}

// forgottenExpiries withdraws the expired messages that later ones may have displaced from a full notice.
func (c *comparison) forgottenExpiries() (events []hook.Event) {
	for _, n := range c.notices {
		in := c.progress(n.timeline)
		for _, m := range n.displaced {
			if m.seq > n.passed(in) && lineOf(m.thread, in) == n.line {
				e := n.withdrawal(m.seq, reasonRecalled, in)
				e.Expired = true
				events = append(events, e)
			}
		}
	}
	return events
}

// forgottenTrims withdraws trimmed messages that the endpoint may show although the ledger lacks them. Their text must
// not stay until the rest of the conversation is read.
func (u *worker) forgottenTrims(c *comparison) (events []hook.Event) {
	for _, h := range c.hints() {
		in, p := c.progress(h.timeline), mainLine(c.inbox(), h.timeline)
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
			events = append(events, p.withdrawal(h.trimmed, hook.ReasonTrimmed, in))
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
func (u *worker) withdrawalsWithoutNotice(c *comparison, firsts firstSeqs) (events []hook.Event) {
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
		switch n := c.account.find(mainLine(c.inbox(), h.timeline)); {
		case n != nil && len(n.shown) > 0:
			continue
		case in.Missing:
			seq, reason = u.deleted[h.timeline], reasonDeleted
		case h.left && !in.Listed:
			seq, reason = in.Last, reasonLeft
		case !in.Listed: // a user can mute any timeline, and must not learn its SeqIDs by that
			continue
		case h.recalled.seq > lineOf(h.recalled.thread, in).passed(in) && (in.Unread == 0 || c.account == nil):
			p := place{c.inbox(), h.timeline, lineOf(h.recalled.thread, in)}
			e := p.withdrawal(h.recalled.seq, reasonRecalled, in)
			e.Expired = h.recalled.expired
			events = append(events, e)
			continue
		case in.Notify == tidemark.NotifyNothing && in.Unread > 0 && c.state.Totals.Badge < heard:
			seq, reason = in.Last, reasonMuted
		case in.Muted && in.Mentions.Unread > 0 && c.state.Totals.Badge < heard:
			seq, reason = in.Mentions.Next-1, reasonMuted
		case in.Mentions.Unread > 0:
			continue
		case in.Unread > 0 && in.Muted && (c.state.Totals.Badge < heard || c.lostMutedMention()):
			seq, reason = in.Last, reasonMuted
		case in.Unread > 0:
			continue
		case seq > in.Read && seq < firsts[h.timeline]:
			reason = hook.ReasonTrimmed
		}
		if seq > 0 {
			events = append(events, mainLine(c.inbox(), h.timeline).withdrawal(seq, reason, in))
		}
	}
	return events
}
