package model

import (
	"cmp"
	"fmt"
	"slices"

	"tidemark"
	"tidemark/client"
	"tidemark/device"
)

// These judges require that a user's list, counts and badge agree everywhere.

// judgeLists asks each cluster in every way. An answer may lag only at the end of a timed mute.
func judgeLists(w *world) {
	for _, s := range w.judged() {
		s.judge(func() error { return s.compareLists(w) })
	}
	w.live.judge(func() error { return w.eager.compare(w) })
}

func (s *site) judge(compare func() error) {
	err := compare()
	if s.endMutes() {
		await(compare)
		return
	}
	check(err)
}

// judgeScreens waits for the devices and the badges. No phone reconnects or opens a room for it.
func judgeScreens(w *world) {
	for _, p := range w.phones {
		if p.online {
			await(func() error { return p.compareList(w.live.reference) })
		}
	}
	for _, t := range w.tablets {
		t.judge(w)
	}
	if !w.backend.down.Load() {
		await(func() error { return w.backend.compareBadges(w.live.reference) })
		await(func() error { return w.backend.compareNotifications(w.live.reference) })
	}
}

func (s *site) compareLists(w *world) error {
	for _, u := range users {
		if err := cmp.Or(s.compareDialogs(w, u, false), s.compareDialogs(w, u, true), s.compareCursors(w, u)); err != nil {
			return fmt.Errorf("%s in %s: %w", u, s.name, err)
		}
	}
	return s.compareUnread(w)
}

func rowOfPreview(id roomID, p *client.Preview) row {
	line := row{room: id, role: p.Role.String(), title: p.Attributes["title"]}
	if p.Newest != nil {
		line.newest = entryLine(p.Newest.SeqID, string(p.Newest.Payload))
	}
	return line
}

func rowOfDialog(d client.Dialog) row {
	line := rowOfPreview(d.Timeline, d.Preview)
	line.role = d.Role.String()
	line.visible = max(d.First, d.Floor)
	line.read = d.Read
	line.unread = d.Unread
	line.mentions = d.Mentions
	line.hidden = d.Hidden
	line.muted = d.Muted
	line.extras = extras{d.MutedUntil.Go().UnixMilli(), d.Pinned, d.MarkedUnread, d.Attributes.Map()["folder"], terms{
		timer: d.Timer, level: d.Notify, collapsed: d.Threads != nil, direct: d.Direct,
		channel: d.Channel, quiet: d.QuietReactions, limits: d.ReactionLimits,
	}}
	if d.Threads != nil {
		line.replies = d.Threads.Unread
	}
	return line
}

func (s *site) compareDialogs(w *world, u user, withHidden bool) error {
	want := s.rows(u).withoutHidden()
	options := []client.DialogOption{client.DialogPreviews(), client.DialogPageSize(2)}
	if withHidden {
		want = s.rows(u)
		options = []client.DialogOption{client.DialogPreviews(), client.HiddenDialogs()}
	}
	page := must(s.clients[u].ListDialogs(w.ctx, u, "", options...))
	all := page.Dialogs
	for page.NextPageToken != "" {
		page = must(s.clients[u].ListDialogs(w.ctx, u, page.NextPageToken, options...))
		all = append(all, page.Dialogs...)
	}
	got := rows{}
	for _, d := range all {
		got[d.Timeline] = rowOfDialog(d)
		if d.Threads != nil {
			check(s.rooms[d.Timeline].compareThreads("ListDialogs", u, d.Threads.Latest, tidemark.MaxDialogThreads))
		}
		if m := d.Preview.Newest; m != nil && !want[d.Timeline].unordered && !m.ServerTime.Equal(d.ActiveTime.Go()) {
			return fmt.Errorf("%s was active at %v; want %v", d.Timeline, d.ActiveTime.Go(), m.ServerTime)
		}
	}
	if len(got) != len(all) || !slices.IsSortedFunc(all, func(a, b client.Dialog) int {
		return cmp.Or(pinnedFirst(a.Pinned, b.Pinned), cmp.Compare(b.ActiveTime, a.ActiveTime))
	}) {
		return fmt.Errorf("ListDialogs repeats a dialog, or is out of order: %+v", all)
	}
	return cmp.Or(want.compare("ListDialogs", got), s.rows(u).compareTotals("ListDialogs", page.Totals))
}

func pinnedFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// compareCursors puts the list together as a released program does.
func (s *site) compareCursors(w *world, u user) error {
	hiddenBefore := map[roomID]seqID{}
	for c, err := range s.clients[u].ReaderCursors(w.ctx, hiddenReader(u)) {
		check(err)
		hiddenBefore[c.Timeline] = c.Floor
	}
	got := rows{}
	for c, err := range s.clients[u].Conversations(w.ctx, tidemark.ReaderID(u), client.WithPreviews()) {
		if check(err); !c.Timeline.HasDialogs() {
			continue
		}
		line := rowOfPreview(c.Timeline, c.Preview)
		line.visible = max(s.rooms[c.Timeline].first, c.Floor)
		line.read = c.Read
		line.unread = c.Unread
		line.mentions = c.Mentions
		line.hidden = hiddenBefore[c.Timeline] >= line.visible && line.newest == ""
		got[c.Timeline] = line
	}
	return s.rows(u).reduced(func(line *row) {
		line.hidden = s.rooms[line.room].members[u].hiddenBefore >= line.visible && got[line.room].newest == ""
		line.muted = false
		line.extras = extras{}
	}).compare("ListCursors", got)
}

func hiddenReader(u user) tidemark.ReaderID {
	return tidemark.ReaderID(u + "#" + tidemark.HiddenDevice)
}

func (s *site) compareUnread(w *world) error {
	var queries []tidemark.UnreadQuery
	for _, u := range users {
		queries = append(queries, tidemark.UnreadQuery{User: u, Timelines: roomIDs})
	}
	answers := must(s.admin.GetUnread(w.ctx, queries))
	for i, u := range users {
		got := rows{}
		for _, p := range answers[i].Timelines {
			if p.Listed || p.Unread > 0 {
				got[p.Timeline] = row{
					room: p.Timeline, visible: p.Visible, read: p.Read, unread: p.Unread, muted: p.Muted, mentions: p.Mentions,
				}
			}
		}
		want := s.rows(u).reduced(func(l *row) {
			*l = row{room: l.room, visible: l.visible, read: l.read, unread: l.unread, muted: l.muted, mentions: l.mentions}
		})
		source := fmt.Sprintf("GetUnread of %s in %s", u, s.name)
		if err := cmp.Or(want.compare(source, got), s.rows(u).compareTotals(source, answers[i].Totals)); err != nil {
			return err
		}
	}
	return nil
}

// mirror has the list of each user by SyncDialogs alone. It keeps its tokens across restores.
type mirror map[user]*mirroredList

type mirroredList struct {
	rows  rows
	token string
}

func newMirror() mirror {
	m := mirror{}
	for _, u := range users {
		m[u] = &mirroredList{rows: rows{}}
	}
	return m
}

// sync returns the last answer.
func (l *mirroredList) sync(w *world, u user) client.DialogChanges {
	for {
		changes := must(w.live.clients[u].SyncDialogs(w.ctx, u, l.token, client.DialogPreviews()))
		if changes.FromStart {
			clear(l.rows)
		}
		for _, id := range changes.Removed {
			delete(l.rows, id)
		}
		for _, d := range changes.Dialogs {
			l.rows[d.Timeline] = rowOfDialog(d)
		}
		if l.token = changes.Token; !changes.More {
			return changes
		}
	}
}

func (m mirror) compare(w *world) error {
	for _, u := range users {
		totals := m[u].sync(w, u).Totals
		want, source := w.live.rows(u), fmt.Sprint("SyncDialogs of ", u)
		if err := cmp.Or(want.compare(source, m[u].rows), want.compareTotals(source, totals)); err != nil {
			return err
		}
	}
	return nil
}

// isQuiet returns an error if a sync brings anything.
func (m mirror) isQuiet(w *world) error {
	for _, u := range users {
		if c := m[u].sync(w, u); c.FromStart || len(c.Dialogs)+len(c.Removed) > 0 {
			return fmt.Errorf("nothing is new for %s, and SyncDialogs brings %+v", u, c)
		}
	}
	return nil
}

func rowOfTimeline(t device.Timeline) row {
	line := row{
		room: roomID(t.ID), role: t.Role, visible: seqID(t.Floor), read: seqID(t.Read), unread: t.Unread,
		title: t.Attributes["title"], hidden: t.Hidden, muted: t.Muted,
		mentions: tidemark.Mentions{Unread: t.UnreadMentions, Next: seqID(t.NextMention)},
		extras:   extras{t.MutedUntilMillis, t.Pinned, t.MarkedUnread, t.DialogAttributes["folder"], termsOf(t)},
	}
	if t.Newest != nil {
		line.newest = entryLine(seqID(t.Newest.GetSeqId()), string(t.Newest.GetPayload()))
	}
	return line
}

func (p *phone) compareList(ref *reference) error {
	want, shown := ref.rows(p.user), rows{}
	for _, id := range roomIDs {
		t := p.timeline(ref.rooms[id])
		if r := *ref.rooms[id]; !p.online && t.Stale && !r.collapsed && r.has(p.user) && t.Unread > want[id].unread {
			r.switched = 0 // only the cluster knows which replies count for nobody
			line := want[id]
			line.unread, _ = r.summary(p.user)
			line.mentions = r.unreadMentions(p.user)
			want[id] = line
		}
		if t.Listed != ref.rooms[id].has(p.user) || t.Listed && !want[id].allows(rowOfTimeline(t)) {
			return fmt.Errorf("%s:\n got %+v\nwant %+v\nfrom %+v", p, rowOfTimeline(t), want[id], t)
		}
	}
	list := now(p.Timelines(p.ctx))
	for _, t := range list {
		if t.Listed {
			shown[roomID(t.ID)] = rowOfTimeline(t)
		}
	}
	list = slices.DeleteFunc(list, func(t device.Timeline) bool {
		return !t.Listed || t.Newest == nil || want[roomID(t.ID)].unordered
	})
	millis := func(t device.Timeline) int64 { return t.Newest.GetServerTime().AsTime().UnixMilli() }
	if !slices.IsSortedFunc(list, func(a, b device.Timeline) int {
		return cmp.Or(pinnedFirst(a.Pinned, b.Pinned), cmp.Compare(millis(b), millis(a)))
	}) {
		return fmt.Errorf("the list of %s is out of order: %+v", p, list)
	}
	return cmp.Or(want.withoutHidden().compare(p.String(), shown), p.compareTerms(ref),
		want.compareTotals(p.String(), now(p.Totals(p.ctx))))
}

// compareBadges leaves out the users who were never notified.
func (b *backend) compareBadges(ref *reference) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	for u, e := range b.badges {
		want := ref.rows(u).totals()
		if e.Mentions == want.Mentions && e.MutedMentions == want.MutedMentions {
			delete(ref.reblocked, u)
		} else if ref.reblocked[u] {
			want.Mentions, want.MutedMentions = e.Mentions, e.MutedMentions
		}
		if *e.Badge != want.Badge || e.Mentions != want.Mentions || e.MutedMentions != want.MutedMentions {
			return fmt.Errorf("the last badge of %s is %d; want %+v. It came with %+v", u, *e.Badge, want, e)
		}
	}
	return nil
}
