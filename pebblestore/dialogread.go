package pebblestore

import (
	"tidemark"
	"tidemark/internal/query"
)

// standing is a user's place in a timeline, as it is stored.
type standing struct {
	// head begins at the user's first entry. Only its Timeline is set if the timeline was deleted.
	head tidemark.Head
	// user has the role and the mute. For a participant's device it is that participant.
	user tidemark.Principal
	role tidemark.ParticipantRole
	// joined goes with a role.
	joined tidemark.Time
	// cursor has no marks unless listed.
	cursor cursorRecord
	listed bool
}

func (u *userView) standingIn(id tidemark.TimelineID) (s standing, err error) {
	if u.last.head.Number != 0 && u.last.head.Timeline == id {
		return u.last, nil
	}
	v := u.view
	var exists bool
	s.head, exists, err = v.head(id)
	if s.head.Timeline = id; !exists {
		return s, err
	}
	if s.cursor, s.listed, err = v.storedCursor(s.head.Number, u.user); err != nil {
		return s, err
	}
	s.cursor.Timeline, s.cursor.Reader = id, u.user
	if err := v.addUserMarks(&s.head, &s.cursor.Cursor); err != nil {
		return s, err
	}
	s.user = tidemark.Principal(u.user)
	if shares, err := v.sharesMarks(&s.head, u.user); err != nil {
		return s, err
	} else if shares {
		s.user = tidemark.Principal(u.user.User())
	}
	p, err := v.participantRecord(&s.head, s.user)
	s.role = p.Role
	s.joined = p.JoinedTime
	p.narrow(&s.head)
	if err == nil {
		u.last = s
	}
	return s, err
}

// dialogIn returns the user's standing in the timeline with a number, and whether it is a dialog within a scope.
func (u *userView) dialogIn(scope *query.DialogScope, number uint64) (s standing, shown bool, err error) {
	id, err := u.view.timelineID(number)
	if s.head.Timeline = id; err != nil || !id.HasDialogs() {
		return s, false, err
	}
	if s, err = u.standingIn(id); err != nil || !s.listed || !id.SelectedBy(scope.Prefix) {
		return s, false, err
	}
	shown, err = u.allows(scope, &s)
	return s, shown, err
}

// progressIn returns the user's standing in a timeline, and whether a scope may learn how far the user is there. A
// service also learns that of a removed user: a hook must tell a removal from a deletion, and gets no content by it.
func (u *userView) progressIn(scope *query.DialogScope, id tidemark.TimelineID) (s standing, allowed bool, err error) {
	if s, err = u.standingIn(id); err != nil || scope.BindingIn(id) == query.IfKnown {
		return s, err == nil && s.head.Number != 0, err
	}
	allowed, err = u.allows(scope, &s)
	return s, allowed, err
}

// allows reports whether a scope may see the user's standing in a timeline, and whether that exists.
func (u *userView) allows(scope *query.DialogScope, s *standing) (bool, error) {
	binding := scope.BindingIn(s.head.Timeline)
	if s.head.Number == 0 || s.role != 0 {
		return s.head.Number != 0 && binding != query.Never, nil
	}
	limited, err := u.view.excludes(&s.head, tidemark.Principal(u.user), binding)
	return !limited && err == nil, err
}

func (u *userView) mute(s *standing) (muteRecord, error) {
	if u.settingsUser != s.user {
		h, _, err := u.view.head(settingsOf(s.user))
		if err != nil {
			return muteRecord{}, err
		}
		u.settings = h.Number
		u.settingsUser = s.user
	}
	return u.view.mute(u.settings, s.head.Timeline)
}

// dialog counts what a standing does not say.
func (u *userView) dialog(s *standing) (d tidemark.Dialog, err error) {
	h, c := &s.head, &s.cursor
	mute, err := u.mute(s)
	if err != nil {
		return d, err
	}
	n, err := u.view.unreadCounts(h, &c.Cursor)
	if err != nil {
		return d, err
	}
	d = tidemark.Dialog{
		Timeline: h.Timeline, Role: s.role, First: h.First, Last: h.Last, Read: c.Read, Floor: c.Floor,
		Muted: mute.muted, MutedUntil: mute.until, Pinned: c.Pinned, MarkedUnread: c.MarkedUnread,
		HiddenBefore: c.HiddenBefore, Attributes: c.Attributes, Version: c.version,
		Unread: n.unread, Mentions: n.mentions, Notify: mute.level(), Direct: n.conversation.Direct,
		QuietReactions: n.conversation.QuietReactions, ReactionLimits: n.conversation.ReactionLimits,
		// Below that level a switch of fan-out leaves no trace, so a synced copy would keep the old value.
		Channel: n.conversation.WithoutFanOut && u.view.store.Level() >= channelLevel,
	}
	if d.Threads, err = n.ofDialog(u.view, h.Number); err != nil {
		return d, err
	}
	if d.Hidden, err = u.isHidden(s); err != nil {
		return d, err
	}
	d.ActiveTime, err = u.view.lastMessageTime(h, tidemark.Principal(u.user))
	return d, err
}

// channelLevel is the feature level from which a dialog says that it is of a channel.
const channelLevel uint32 = 20

// dialogPager fills a page within its limits.
type dialogPager struct {
	user  *userView
	query *query.DialogQuery
	page  query.DialogPage
	bytes int
}

// fits reports whether the page has room for an item, and counts it. Otherwise the page has More.
func (p *dialogPager) fits(bytes int) bool {
	p.page.More = p.bytes > 0 && p.bytes+bytes > p.query.MaxBytes
	p.bytes += bytes
	return !p.page.More
}

// add adds a dialog, or sets More.
func (p *dialogPager) add(s *standing) error {
	const settingsBytes, attributeBytes = 82, 9 // tags, lengths, numbers and the digest
	const joinedAndCountsBytes = 25
	d, err := p.user.dialog(s)
	var preview query.Preview
	if err == nil && p.query.WithPreviews {
		preview, err = p.user.view.previewIn(&s.head, &s.cursor.Cursor, s.role, s.head.Last)
		if preview.Newest == nil || preview.Newest.SeqID != s.head.Last {
			preview.LastDigest = s.head.Digest
		}
		preview.Joined = s.joined
		preview.Counts = s.cursor.counts
	}
	if err != nil && p.bytes > 0 && p.user.view.shortens(err) {
		p.page.More = true
		return nil
	}
	own := settingsBytes + d.Attributes.Size() + attributeBytes*len(d.Attributes)
	if p.query.WithPreviews {
		own += joinedAndCountsBytes
	}
	if d.Threads != nil {
		own += threadBytes * (1 + len(d.Threads.Latest))
	}
	if err != nil || !p.fits(own+previewBytes(&s.cursor.Cursor, &preview)) {
		return err
	}
	p.page.Dialogs = append(p.page.Dialogs, d)
	if p.query.WithPreviews {
		p.page.Previews = append(p.page.Previews, preview)
	}
	return nil
}

// page has fill write a page of a user's dialogs.
func (s sight) page(q *query.DialogQuery, fill func(*dialogPager, *userCache) error) (query.DialogPage, error) {
	if err := validateLimit(q.Limit); err != nil {
		return query.DialogPage{}, err
	}
	p := dialogPager{query: q}
	err := s.withUser(q.User, func(u *userView, cache *userCache) error {
		p.user = u
		p.page.Applied = u.view.index
		return fill(&p, cache)
	})
	return p.page, err
}

// Dialogs implements query.DialogSight. Once the order is cached, it costs what the page and the changes since cost.
func (s sight) Dialogs(q *query.DialogQuery, after *query.DialogPlace, withHidden bool) (query.DialogPage, error) {
	return s.page(q, func(p *dialogPager, cache *userCache) error {
		order, err := cache.dialogOrder(p.user, &q.DialogScope, withHidden)
		if err != nil {
			return err
		}
		places, more := order.page(after, q.Limit)
		for _, place := range places {
			standing, _, err := p.user.dialogIn(&q.DialogScope, place.Number)
			if err == nil {
				err = p.add(&standing)
			}
			if err != nil {
				return err
			}
			if p.page.More {
				break
			}
			p.page.End = place
		}
		p.page.More = p.page.More || more
		p.page.Totals, err = cache.totals(p.user, &q.DialogScope)
		return err
	})
}

// SyncDialogs implements query.DialogSight. If nothing is new it needs no cache, and costs four look-ups, and two
// more for each polled dialog.
func (s sight) SyncDialogs(q *query.DialogQuery, has query.DialogSync) (query.DialogPage, error) {
	return s.page(q, func(p *dialogPager, cache *userCache) error {
		u := p.user
		p.page.Blocks = u.blocks
		paging := has.After > 0
		listing := paging && has.Since.Index == 0
		if !listing && !u.reaches(has.Since) || paging && !u.reaches(has.Next) {
			has = query.DialogSync{}
			p.page.FromStart = true
		}
		if has.After == 0 {
			has.Next = u.now()
		}
		if err := p.addChanged(&has); err != nil || p.page.More {
			p.page.Sync = has
			return err
		}
		var err error
		if p.page.Totals = has.Totals; paging || p.bytes > 0 {
			p.page.Totals, err = cache.totals(u, &q.DialogScope)
		}
		p.page.Sync = query.DialogSync{Since: has.Next, Totals: p.page.Totals}
		return err
	})
}

// addChanged adds what a client lacks, and moves has.After past it.
func (p *dialogPager) addChanged(has *query.DialogSync) error {
	const removedBytes = 4
	scope, limit := &p.query.DialogScope, p.query.Limit
	numbers, had, err := p.user.changedSince(has.Since, has.After, limit+1)
	if err != nil {
		return err
	}
	for _, number := range numbers[:min(len(numbers), limit)] {
		s, shown, err := p.user.dialogIn(scope, number)
		switch id := s.head.Timeline; {
		case err != nil:
		case shown:
			err = p.add(&s)
		case had[number] && p.user.hasLost(&s, number, has.Since) && scope.Covers(id) &&
			p.fits(removedBytes+len(id)):
			p.page.Removed = append(p.page.Removed, id)
		}
		if err != nil || p.page.More {
			return err
		}
		has.After = number
	}
	p.page.More = len(numbers) > limit
	return nil
}

// hasLost reports whether a dialog that is not shown may have been shown at a point. A cursor that the caller may not
// see must not tell it when the timeline changes.
func (u *userView) hasLost(s *standing, number uint64, since query.DialogPoint) bool {
	for _, e := range u.journal.removed.since(since.Index) {
		if e.number == number {
			return true
		}
	}
	return !s.listed
}
