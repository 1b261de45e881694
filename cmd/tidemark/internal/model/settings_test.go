package model

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/device"
)

// These are the steps that change dialogs, and the settings of rooms.

var (
	releasedActions = []action{reading, rewinding, clearing, hiding, muting}
	allActions      = slices.Concat(releasedActions,
		[]action{readingMain, following, leaving, leveling, pinning, reminding, filing, readingThread})
)

// someChange returns false if the action is not possible. A device does not clear a room in which it shows nothing.
func someChange(w *world, r *room, u user, a action, byDevice bool) (dialogChange, bool) {
	m, c := r.members[u], dialogChange{action: a}
	switch a {
	case reading, readingMain, rewinding:
		messages := slices.DeleteFunc(r.messages(r.visible(m)), func(seq seqID) bool {
			return (seq <= m.read) == (a != rewinding) || byDevice && r.isUnmarkable(seq)
		})
		if len(messages) == 0 {
			return c, false
		}
		if c.seq = pick(w, messages); a == rewinding {
			c.seq--
		}
	case clearing, hiding:
		if c.seq = r.last() + 1; !byDevice || c.seq > r.visible(m) {
			c.floor = c.seq
		}
	case readingThread, following, leaving:
		replies := slices.DeleteFunc(r.messages(r.visible(m)), func(seq seqID) bool { return !r.isCollapsed(seq) })
		if unread := r.unreadThreads(u); len(unread) > 0 && a != following && !w.chance(4) {
			t := pick(w, unread)
			replies = []seqID{t.FirstUnread, t.Last}
		}
		if len(replies) == 0 {
			return c, false
		}
		c.seq = pick(w, replies)
		c.root = r.at(c.seq).thread
	case muting, leveling:
		if c.on = !w.chance(4); a == leveling {
			c.level = tidemark.NotifyEverything + tidemark.NotificationLevel(w.IntN(4))
			c.on = c.level != tidemark.NotifyEverything
		}
		if c.on && w.chance(2) {
			c.until = tidemark.Time(time.Now().Truncate(time.Second).Add(time.Duration(w.IntN(9)) * time.Second).UnixNano())
		}
	case pinning:
		c.on = !m.pinned
	case reminding:
		c.on = !m.reminder
	case filing:
		c.folder = pick(w, []string{"", "work", "家族"})
	}
	return c, true
}

// act returns a step that does an action by a phone, a tablet, UpdateDialogs or the released calls.
func act(a action) func(*world) bool {
	return func(w *world) bool {
		s := w.someSite()
		r := w.someRoom(s)
		u := w.someUser(r)
		return r.has(u) && s.act(w, r, u, a)
	}
}

func (s *site) act(w *world, r *room, u user, a action) bool {
	released := slices.Contains(releasedActions, a) && w.chance(2)
	p, t := w.somePhone(s, u), w.tablets[u]
	byPhone, byTablet := !released && p != nil && p.online, released && p != nil && t != nil
	c, possible := someChange(w, r, u, a, byPhone || byTablet)
	if released {
		c.until = 0
	}
	var seen []string
	isPrivate := r.privateDeletions && (a == clearing || a == hiding)
	if isPrivate {
		seen = s.seenByOthers(w, r, u)
	}
	switch {
	case !possible:
		return false
	case byPhone:
		p.awaitEnd(w, r)
		c = p.change(w, r, c)
		await(func() error { return p.hasSent(r) })
	case byTablet:
		c = t.change(w, r, c)
	case released || a == rewinding:
		s.changeByReleasedCalls(w, r, u, c)
	default:
		s.updateDialog(w, r, u, c)
	}
	if byPhone {
		r.hideByPhone(u, c)
	} else if byTablet && t.knowsDialogs() {
		r.clearByHide(u, c)
	}
	if r.changeDialog(u, c); isPrivate {
		check(difference("the cursors after a private deletion", s.seenByOthers(w, r, u), seen))
	}
	return true
}

func (s *site) updateDialog(w *world, r *room, u user, c dialogChange) {
	w.log(s, "%s updates %s: %+v", u, r.id, c)
	update := tidemark.DialogUpdate{Timeline: r.id, MutedUntil: c.until}
	switch c.action {
	case reading:
		update.Read = c.seq
	case readingMain:
		update.MainRead = c.seq
	case readingThread:
		update.ReadTags = []tidemark.TagMark{c.threadMark()}
	case following:
		update.FollowThreads = []seqID{c.root}
	case leaving:
		update.LeaveThreads = []seqID{c.root}
	case leveling:
		update.Notify = c.level
	case clearing:
		update.Floor = c.floor
	case hiding:
		update.HideBefore = c.seq
	case muting:
		update.Muted = &c.on
	case pinning:
		update.Pinned = &c.on
	case reminding:
		update.MarkedUnread = &c.on
	case filing:
		if c.folder == "" {
			update.RemoveAttributes = []string{"folder"}
		} else {
			update.SetAttributes = tidemark.Attributes{{Key: "folder", Value: c.folder}}
		}
	}
	must(s.clients[u].UpdateDialogs(w.ctx, u, update))
}

func (s *site) changeByReleasedCalls(w *world, r *room, u user, c dialogChange) {
	w.log(s, "%s changes %s by released calls: %+v", u, r.id, c)
	sdk, reader := s.clients[u], tidemark.ReaderID(u)
	switch c.action {
	case reading:
		must(sdk.Ack(w.ctx, reader, client.AckItem{Timeline: r.id, Read: c.seq}))
	case rewinding:
		await(func() error { // the SDK does not repeat a rewind whose outcome is unknown
			_, err := sdk.Rewind(w.ctx, reader, client.RewindItem{Timeline: r.id, Read: &c.seq})
			return err
		})
	case clearing, hiding:
		must(sdk.Ack(w.ctx, reader, client.AckItem{Timeline: r.id, Floor: c.floor}))
		if c.action == hiding {
			must(sdk.Ack(w.ctx, hiddenReader(u), client.AckItem{Timeline: r.id, Floor: c.seq}))
		}
	case muting:
		must(sdk.Append(w.ctx, client.Draft{
			Timeline: roomID("settings/" + u), Sender: string(u), Type: "mute/" + string(r.id),
			Payload: fmt.Append(nil, c.on),
		}))
	}
}

// muteBySetting also mutes rooms that the user has not joined, or that do not exist.
func muteBySetting(w *world) bool {
	s := w.someSite()
	r, u, c := s.rooms[pick(w, roomIDs)], pick(w, users), dialogChange{action: muting, on: !w.chance(3)}
	s.changeByReleasedCalls(w, r, u, c)
	r.changeDialog(u, c)
	return true
}

// marker is a device of any version.
type marker interface {
	MarkRead(timeline string, seq uint64) error
	MarkUnread(timeline string, seq uint64) error
	Clear(timeline string) error
	Hide(timeline string) error
}

func moveMarks(d marker, id string, c dialogChange) error {
	switch c.action {
	case reading:
		return d.MarkRead(id, uint64(c.seq))
	case rewinding:
		return d.MarkUnread(id, uint64(c.seq+1))
	case clearing:
		return d.Clear(id)
	}
	return d.Hide(id)
}

// awaitEnd waits until the phone has the present list, and the last entry of a room.
func (p *phone) awaitEnd(w *world, r *room) {
	p.open(w, r)
	await(func() error { return cmp.Or(p.compareEnd(r), p.compareList(w.live.reference)) })
}

func (p *phone) compareEnd(r *room) error {
	if t := p.timeline(r); seqID(t.Complete) < r.end() || seqID(t.Complete) > r.last() {
		return fmt.Errorf("%s lacks entry %d: %+v", p, r.last(), t)
	}
	return nil
}

// change returns the change as the phone has made it.
func (p *phone) change(w *world, r *room, c dialogChange) dialogChange {
	w.log(w.live, "%s changes %s: %+v", p, r.id, c)
	switch id := string(r.id); c.action {
	case muting:
		check(p.UpdateDialog(id, device.DialogUpdate{Muted: &c.on, MutedUntilMillis: c.until.Go().UnixMilli()}))
	case pinning:
		check(p.Pin(id, c.on))
	case reminding:
		check(p.SetMarkedUnread(id, c.on))
	case filing:
		check(p.SetDialogAttributes(id, map[string]string{"folder": c.folder}))
	case readingThread:
		check(p.MarkTagRead(id, c.threadMark().Tag, uint64(c.seq)))
	case readingMain, following, leaving, leveling:
		check(p.changeTerms(id, c))
	default:
		check(moveMarks(p, id, c))
	}
	if c = r.endingAt(seqID(p.timeline(r).Floor), p.user, c); c.floor > 0 {
		p.cleared[r.id] = c
	}
	return c
}

func (p *phone) hasSent(r *room) error {
	t := p.timeline(r)
	if !t.Unsent.IsZero() || len(t.UnsentTags) > 0 || t.Read > t.ReadAcked || t.Rewound || t.Cleared > 0 || t.Hiding ||
		owesTerms(t) {
		return fmt.Errorf("%s has not sent its change: %+v", p, t)
	}
	return nil
}

// changeOffline changes a dialog on a phone without a network, and restarts its app. Meanwhile the room may get a
// message, and the dialog another setting. The phone's changes reach the cluster later, so they win.
func changeOffline(w *world) bool {
	s, p := w.live, pick(w, w.phones)
	r := w.someRoom(s)
	if !p.online || !r.has(p.user) {
		return false
	}
	p.awaitEnd(w, r)
	// The cluster's count may cover quiet reactions that the phone has not fetched. Offline it cannot count those again.
	if t := p.timeline(r); t.Counted > t.Complete {
		return false
	}
	p.online = false
	p.SetOnline(false)
	shown := s.clone()
	var changes []dialogChange
	for range 4 {
		c, possible := someChange(w, shown.rooms[r.id], p.user, pick(w, allActions), true)
		// Only the cluster knows which replies a rewind makes unread. Of two choices for a thread a phone sends the last.
		isRepeated := c.root != 0 && slices.ContainsFunc(changes, func(made dialogChange) bool { return made.root == c.root })
		if possible && !isRepeated && !(r.collapsed && c.action == rewinding) {
			c = p.change(w, shown.rooms[r.id], c)
			shown.rooms[r.id].hideByPhone(p.user, c)
			shown.rooms[r.id].changeDialog(p.user, c)
			changes = append(changes, c)
			await(func() error { return p.compareList(shown) })
		}
	}
	other, _ := someChange(w, r, p.user, pick(w, []action{muting, pinning, filing}), false)
	s.updateDialog(w, r, p.user, other)
	r.changeDialog(p.user, other)
	if w.chance(2) {
		s.appendAsBackend(w, r, w.chance(2))
		s.awaitRetention(w)
	}
	w.log(s, "%s restarts its app, and comes back", p)
	p.Close()
	p.start(w)
	await(func() error { return p.hasSent(r) })
	for _, c := range changes {
		r.hideByPhone(p.user, c)
		r.changeDialog(p.user, c)
	}
	return true
}

// appendPlainly is an append of the backend that does not ask for fan-out.
func appendPlainly(w *world) bool {
	s := w.someSite()
	s.appendAsBackend(w, w.someRoom(s), false)
	return true
}

func (s *site) appendAsBackend(w *world, r *room, fanOut bool) {
	s.appendDraft(w, r, newDraft(w, r, pick(w, []user{"bot", w.someUser(r)})), fanOut)
}

func (s *site) appendDraft(w *world, r *room, draft client.Draft, fanOut bool) (stored bool) {
	e := entryOf(&draft)
	e.plain = !fanOut && !r.alwaysFanOut
	w.log(s, "the backend appends %s %s of %s to %s, with fan-out: %v", e.text, e.tags, e.sender, r.id, fanOut)
	var options []client.AppendOption
	if fanOut {
		options = append(options, client.FanOut())
	}
	_, err := s.admin.Append(w.ctx, draft, options...)
	if stored = succeeds(err, s.refusalOfBlock(r, user(e.sender))); stored {
		s.add(r, e)
		w.learn()
	}
	return stored
}

func switchAlwaysFanOut(w *world) bool {
	s := w.someSite()
	r := w.someRoom(s)
	if r.id == channel || len(r.members) == 0 {
		return false
	}
	r.alwaysFanOut = !r.alwaysFanOut
	w.log(s, "%s always fans out: %v", r.id, r.alwaysFanOut)
	must(s.admin.SetParticipants(w.ctx, r.id, tidemark.ParticipantChange{AlwaysFanOut: new(r.alwaysFanOut)}))
	return true
}

func setTitle(w *world) bool {
	s := w.someSite()
	r := w.someRoom(s)
	if !r.exists {
		return false
	}
	r.title = fmt.Sprint("title ", w.IntN(1000))
	w.log(s, "%s gets the %s", r.id, r.title)
	must(s.admin.UpdateTimeline(w.ctx, r.id, map[string]string{"title": r.title}))
	return true
}

// splitParticipant tries to take a participant's cursor and inbox away by the older calls.
func splitParticipant(w *world) bool {
	s := w.someSite()
	r := w.someRoom(s)
	u := w.someUser(r)
	if !r.has(u) || r.isChannel() {
		return false
	}
	w.log(s, "the backend tries to remove the cursor and the inbox of %s from %s", u, r.id)
	_, err := s.admin.DeleteCursors(w.ctx, tidemark.ReaderID(u), r.id)
	succeeds(err, tidemark.ErrInvalid)
	_, err = s.admin.SetRecipients(w.ctx, r.id, tidemark.RecipientChange{Remove: []roomID{tidemark.InboxOf(u)}})
	succeeds(err, tidemark.ErrInvalid)
	return true
}
