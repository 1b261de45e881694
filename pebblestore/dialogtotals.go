package pebblestore

import (
	"context"
	"runtime"

	"tidemark"
	"tidemark/internal/query"
)

// share is what one dialog adds to the totals.
type share struct {
	unread                       uint64
	mentions                     tidemark.Mentions
	muted, collapsed, hasReplies bool
}

func (n *unreadCounts) share(muted bool) share {
	return share{n.unread, n.mentions, muted, n.conversation.CollapsedThreads, n.threads.Count > 0}
}

// tally has the totals of a scope, and the shares of the dialogs that are unread or marked so.
type tally struct {
	shares map[uint64]share
	totals tidemark.UnreadTotals
}

// count adds a share to the totals, or with the sign -1 takes it away.
func (t *tally) count(s share, sign int64) {
	t.totals.Unread += uint64(sign) * s.unread
	t.totals.UnreadDialogs += uint64(sign)
	t.totals.Mentions += uint64(sign) * s.mentions.Unread
	if s.muted {
		t.totals.MutedMentions += uint64(sign) * s.mentions.Unread
	} else {
		t.totals.Badge += uint64(sign) * s.unread
		t.totals.BadgeDialogs += uint64(sign)
	}
}

// update counts the dialog in one timeline again.
func (t *tally) update(u *userView, scope *query.DialogScope, number uint64) error {
	if before, counted := t.shares[number]; counted {
		t.count(before, -1)
		delete(t.shares, number)
	}
	s, shown, err := u.dialogIn(scope, number)
	if !shown {
		return err
	}
	n, err := u.view.unreadCounts(&s.head, &s.cursor.Cursor)
	if err != nil || n.unread == 0 && !s.cursor.MarkedUnread {
		return err
	}
	if hidden, err := u.isHidden(&s); hidden || err != nil {
		return err // the user could not open it to end the mark
	}
	mute, err := u.mute(&s)
	if t.shares == nil {
		t.shares = make(map[uint64]share)
	}
	t.shares[number] = n.share(mute.muted)
	t.count(t.shares[number], 1)
	return err
}

func (c *userCache) tally(u *userView, scope *query.DialogScope) (*tally, error) {
	d, err := c.derive(u, derivedKey{ofTotals, scope.Prefix, scope.Rights}, func(d *derived, numbers []uint64) error {
		for _, number := range numbers {
			if err := d.tally.update(u, scope, number); err != nil {
				return err
			}
		}
		return nil
	})
	return &d.tally, err
}

func (c *userCache) totals(u *userView, scope *query.DialogScope) (tidemark.UnreadTotals, error) {
	t, err := c.tally(u, scope)
	return t.totals, err
}

// usersInARow take about a millisecond. Then other calls get the core, which the scheduler would give them after ten.
const usersInARow = 8

// Unread answers the queries, each within the scope of its user and from one view. applied covers all answers. It
// needs no archive, and returns tidemark.ErrUpgradeIncomplete until the dialogs are reconciled.
func (s *Store) Unread(
	ctx context.Context, queries []tidemark.UnreadQuery, scopeOf func(tidemark.Principal) query.DialogScope,
) (answers []tidemark.UserUnread, applied uint64, err error) {
	reader := cacheReader{sight: s.sight}
	defer reader.close()
	answers = make([]tidemark.UserUnread, len(queries))
	for i := range queries {
		if err := ctx.Err(); err != nil {
			return nil, 0, err
		}
		if i%usersInARow == usersInARow-1 {
			runtime.Gosched()
		}
		scope := scopeOf(queries[i].User)
		err := reader.with(scope.User, func(v *view, cache *userCache) (err error) {
			applied = v.index
			answers[i], err = v.unreadOf(&queries[i], &scope, cache)
			return err
		})
		if err != nil {
			return nil, 0, err
		}
	}
	return answers, applied, nil
}

func (v *view) unreadOf(
	q *tidemark.UnreadQuery, scope *query.DialogScope, cache *userCache,
) (answer tidemark.UserUnread, err error) {
	u, counted := &userView{view: v, user: tidemark.ReaderID(q.User)}, &tally{}
	if q.WithoutTotals {
		_, err = v.readyDialogState()
	} else if u, err = v.openUser(q.User, cache.spills); err == nil {
		counted, err = cache.tally(u, scope)
	}
	var devices *knownDevices
	if q.WithStored {
		devices = &cache.devices
	}
	answer = tidemark.UserUnread{User: q.User, Totals: counted.totals}
	for i := 0; i < len(q.Timelines) && err == nil; i++ {
		var p tidemark.Progress
		p, err = u.progress(q.Timelines[i], devices, scope, counted)
		answer.Timelines = append(answer.Timelines, p)
	}
	if err == nil {
		answer.Messages, err = u.attentions(q.Messages, scope)
	}
	return answer, err
}

// progress takes the unread count from counted if that has it. Without devices it leaves out the stored mark.
func (u *userView) progress(
	id tidemark.TimelineID, devices *knownDevices, scope *query.DialogScope, counted *tally,
) (p tidemark.Progress, err error) {
	s, allowed, err := u.progressIn(scope, id)
	h, c := &s.head, &s.cursor.Cursor
	if !allowed {
		return tidemark.Progress{Timeline: id, Missing: true}, err
	}
	share, err := u.shareOf(&s, counted)
	if err != nil {
		return p, err
	}
	mute, err := u.mute(&s)
	p = tidemark.Progress{
		Timeline: id, Listed: s.listed && id.HasDialogs(), Visible: firstVisible(h, c), Last: h.Last, Read: c.Read,
		Muted: mute.muted, Notify: mute.level(), Unread: share.unread, Mentions: share.mentions,
		CollapsedThreads: share.collapsed,
	}
	if err == nil && s.role == 0 && id.HasDialogs() {
		p.Outsider, err = u.isOutsider(h.Number)
	}
	if err == nil && p.Outsider {
		var floor tidemark.SeqID
		floor, err = u.keptFloor(h.Number)
		p.Visible = max(p.Visible, floor)
	}
	if err == nil && devices != nil {
		p.Stored, err = u.stored(h, c.Delivered, devices)
	}
	return p, err
}

// shareOf counts a dialog, unless counted has it.
func (u *userView) shareOf(s *standing, counted *tally) (share, error) {
	if known, ok := counted.shares[s.head.Number]; ok {
		return known, nil
	}
	if !s.listed {
		c, err := u.view.conversationIn(&s.head)
		return share{collapsed: c.CollapsedThreads}, err
	}
	n, err := u.view.unreadCounts(&s.head, &s.cursor.Cursor)
	return n.share(false), err
}

// isOutsider is for a user who is no participant.
func (u *userView) isOutsider(number uint64) (bool, error) {
	if c, err := u.view.conversation(number); err != nil || c.Version == 0 {
		return false, err
	}
	receives, err := u.view.isRecipient(number, tidemark.Principal(u.user))
	return !receives, err
}

// stored raises the user's own delivered mark to the highest one of its devices.
func (u *userView) stored(h *tidemark.Head, mark tidemark.SeqID, devices *knownDevices) (tidemark.SeqID, error) {
	if mark == h.Last {
		return mark, nil
	}
	raise := func(c *tidemark.Cursor) bool {
		if _, hides := hiderOf(c.Reader); !hides {
			mark = max(mark, c.Delivered)
		}
		return mark < h.Last
	}
	names, known, err := devices.get(u.view, u.user)
	if err != nil {
		return 0, err
	}
	if !known {
		prefix := u.user + "#"
		err = u.view.cursors(h.Number, prefix, prefix, raise)
		return mark, err
	}
	for _, name := range names {
		c, _, err := u.view.storedCursor(h.Number, name)
		if err != nil {
			return 0, err
		}
		raise(&c.Cursor)
	}
	return mark, nil
}
