package model

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"tidemark"
)

// This is the part of the reference that has dialogs.

// action is something that a user does to a dialog.
type action string

// Released devices know the actions up to muting, which they do by a setting.
const (
	reading   action = "read"
	rewinding action = "rewind"
	clearing  action = "clear"
	hiding    action = "hide"
	muting    action = "mute"
	pinning   action = "pin"
	reminding action = "mark as unread"
	filing    action = "file"

	readingMain   action = "read the main line"
	readingThread action = "read a thread"
	following     action = "follow"
	leaving       action = "leave a thread"
	leveling      action = "set the level"
)

// dialogChange is an action with its arguments.
type dialogChange struct {
	action action
	// seq is the new read mark, or the first entry that is not hidden. floor is the new floor, or 0.
	seq, floor seqID
	on         bool
	// until is the end of a mute, or 0.
	until  tidemark.Time
	folder string
	root   seqID
	level  tidemark.NotificationLevel
}

func (c dialogChange) threadMark() tidemark.TagMark {
	return tidemark.TagMark{Tag: tidemark.ThreadTag(c.root), Read: c.seq}
}

func (r *room) changeDialog(u user, c dialogChange) {
	before := r.members[u]
	m := before
	m.floor = max(m.floor, c.floor)
	switch c.action {
	case reading, readingMain:
		if m.read = max(m.read, c.seq); c.action == reading || !r.collapsed {
			m.repliesRead = max(m.repliesRead, c.seq)
		}
	case rewinding:
		m.read = c.seq
		m.repliesRead = min(m.repliesRead, c.seq)
	case readingThread:
		r.markTag(u, c.threadMark())
	case following:
		r.follow(u, c.root, r.last())
	case leaving:
		r.leave(u, c.root)
	case hiding:
		m.hiddenBefore = max(m.hiddenBefore, c.seq)
	case muting, leveling:
		if delete(r.mutes, u); c.on {
			r.mutes[u] = mute{max(c.level, tidemark.NotifyMentions), c.until}
		}
		return // it needs no dialog
	case pinning:
		m.pinned = c.on
	case reminding:
		m.reminder = c.on
	case filing:
		m.folder = c.folder
	}
	if m.read > before.read || m.floor > before.floor {
		m.reminder = false
	}
	r.members[u] = m
}

// clearByHide is for a device that hides by UpdateDialogs. That raises the floor even if the room shows nothing.
func (r *room) clearByHide(u user, c dialogChange) {
	if c.action == hiding && c.floor == 0 {
		r.changeDialog(u, dialogChange{action: clearing, floor: c.seq})
	}
}

// hideByPhone is clearByHide for the current device layer. Its hide ends a reminder even if no floor rises.
func (r *room) hideByPhone(u user, c dialogChange) {
	if r.clearByHide(u, c); c.action == hiding {
		r.changeDialog(u, dialogChange{action: reminding, on: false})
	}
}

func (r *room) markRead(u user, seq seqID) {
	r.changeDialog(u, dialogChange{action: reading, seq: seq})
}

// visible returns the first entry that a member has not cleared.
func (r *room) visible(m member) seqID { return max(r.start(m), m.floor) }

func hasPassed(until tidemark.Time) bool { return until != 0 && !until.Go().After(time.Now()) }

// endMutes drops the mutes whose time has passed, and reports whether there were any.
func (ref *reference) endMutes() (some bool) {
	for _, r := range ref.rooms {
		before := len(r.mutes)
		maps.DeleteFunc(r.mutes, func(_ user, m mute) bool { return hasPassed(m.until) })
		some = some || len(r.mutes) < before
	}
	return some
}

// row is a line of a user's list of conversations.
type row struct {
	room          roomID
	role          string
	visible, read seqID
	unread        uint64
	mentions      tidemark.Mentions
	newest, title string
	hidden, muted bool
	extras
	// Only the reference sets these. outlived says that messages after the newest one have expired, and unordered that
	// the newest one has not given the row its place.
	outlived, unordered bool
}

// allows lets a source lack a preview from before expired messages. The cluster does not fetch it from the archive.
func (want row) allows(got row) bool {
	got.unordered = want.unordered
	if got.outlived = want.outlived; want.outlived && got.newest == "" {
		got.newest = want.newest
	}
	return got == want
}

// extras are the fields that only the calls for dialogs have.
type extras struct {
	untilMillis      int64
	pinned, reminder bool
	folder           string
	terms
}

// terms are those that released devices lack.
type terms struct {
	timer             time.Duration
	level             tidemark.NotificationLevel
	collapsed, direct bool
	// replies is their share of the unread messages.
	replies uint64

	channel, quiet bool
	limits         tidemark.ReactionLimits
}

func (r *room) row(u user) row {
	m := r.members[u]
	line := row{
		room: r.id, role: m.role.String(), visible: r.visible(m), read: m.read, title: r.title,
		extras: extras{pinned: m.pinned, reminder: m.reminder, folder: m.folder},
	}
	line.unread, line.newest = r.summary(u)
	line.mentions = r.unreadMentions(u)
	for _, seq := range r.messages(line.visible) {
		if e := r.at(seq); !e.silent && !r.isCollapsed(seq) {
			line.outlived = e.expired
			line.unordered = e.expired || r.isAside(seq)
		} else if !e.silent && seq <= r.beforeSetting {
			line.unordered = true // the end of the main line may be archived, and then has the time of its run
		}
	}
	line.terms = terms{
		timer: r.timer, collapsed: r.collapsed, direct: r.direct,
		channel: r.isChannel(), quiet: r.quiet, limits: r.limits,
	}
	for _, t := range r.unreadThreads(u) {
		line.replies += t.Unread
	}
	line.hidden = r.isHidden(m)
	if mute, muted := r.mutes[u]; muted && !hasPassed(mute.until) {
		line.muted = true
		line.untilMillis = mute.until.Go().UnixMilli()
		line.level = mute.level
	}
	return line
}

// isHidden reports whether a member has hidden the room, and neither the main line nor a reply has brought it back.
func (r *room) isHidden(m member) bool {
	isMain := func(seq seqID) bool { return !r.at(seq).silent && !r.isAside(seq) }
	return m.hiddenBefore > max(m.lastReply, r.trimmedMain) && !slices.ContainsFunc(r.messages(m.hiddenBefore), isMain)
}

// releasedRow is the row of a released device that shows got. That counts and previews each reply and each expired
// message that it has stored, until the cluster's next word. So these fields may be anywhere between the two.
func (r *room) releasedRow(u user, got row) row {
	want, m := r.row(u), r.members[u]
	least := want.unread - want.replies
	want.terms = got.terms
	most, previews := want.unread, []string{want.newest}
	for _, seq := range r.messages(r.visible(m)) {
		e := r.at(seq)
		if r.isAside(seq) && seq > m.read && e.isUnreadTo(u) && !r.isUnread(u, seq) {
			most++
		}
		if !e.silent && (e.expired || r.isCollapsed(seq)) {
			previews = append(previews, entryLine(seq, e.text))
		} else if !e.silent {
			previews = previews[:1]
		}
	}
	if least < most {
		want.unread = min(max(got.unread, least), most)
		want.mentions = got.mentions
	}
	if slices.Contains(previews, got.newest) {
		want.newest = got.newest
	}
	if got.hidden == (m.hiddenBefore >= want.visible && got.newest == "") { // its own rule
		want.hidden = got.hidden
	}
	return want
}

// rows are a list of conversations, without its order.
type rows map[roomID]row

func (ref *reference) rows(u user) rows {
	list := rows{}
	for id, r := range ref.rooms {
		if r.has(u) {
			list[id] = r.row(u)
		}
	}
	return list
}

// reduced returns the list as a source shows it that lacks some fields.
func (list rows) reduced(reduce func(*row)) rows {
	result := rows{}
	for id, line := range list {
		reduce(&line)
		result[id] = line
	}
	return result
}

func (list rows) withoutHidden() rows {
	shown := maps.Clone(list)
	maps.DeleteFunc(shown, func(_ roomID, line row) bool { return line.hidden })
	return shown
}

func (list rows) totals() (t tidemark.UnreadTotals) {
	for _, line := range list {
		if line.hidden || line.unread == 0 && !line.reminder {
			continue
		}
		t.Unread += line.unread
		t.UnreadDialogs++
		t.Mentions += line.mentions.Unread
		if line.muted {
			t.MutedMentions += line.mentions.Unread
		} else {
			t.Badge += line.unread
			t.BadgeDialogs++
		}
	}
	return t
}

// compare returns an error unless a source has this list.
func (list rows) compare(source string, got rows) error {
	for _, id := range roomIDs {
		if !list[id].allows(got[id]) {
			return fmt.Errorf("%s:\n got %+v\nwant %+v", source, got[id], list[id])
		}
	}
	if len(got) != len(list) {
		return fmt.Errorf("%s has a dialog that is of no room: %+v", source, got)
	}
	return nil
}

func (list rows) compareTotals(source string, got tidemark.UnreadTotals) error {
	if want := list.totals(); got != want {
		return fmt.Errorf("%s has the totals %+v; want %+v", source, got, want)
	}
	return nil
}
