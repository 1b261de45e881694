package model

import (
	"fmt"
	"maps"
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
}

func (r *room) changeDialog(u user, c dialogChange) {
	before := r.members[u]
	m := before
	m.floor = max(m.floor, c.floor)
	switch c.action {
	case reading:
		m.read = max(m.read, c.seq)
	case rewinding:
		m.read = c.seq
	case hiding:
		m.hiddenBefore = max(m.hiddenBefore, c.seq)
	case muting:
		if delete(r.mutes, u); c.on {
			r.mutes[u] = c.until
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
		maps.DeleteFunc(r.mutes, func(_ user, until tidemark.Time) bool { return hasPassed(until) })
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
}

// extras are the fields that only the calls for dialogs have.
type extras struct {
	untilMillis      int64
	pinned, reminder bool
	folder           string
}

func (r *room) row(u user) row {
	m := r.members[u]
	line := row{
		room: r.id, role: m.role.String(), visible: r.visible(m), read: m.read, title: r.title,
		extras: extras{pinned: m.pinned, reminder: m.reminder, folder: m.folder},
	}
	line.unread, line.newest = r.summary(u)
	line.mentions = r.unreadMentions(u)
	line.hidden = m.hiddenBefore >= line.visible && line.newest == ""
	if until, muted := r.mutes[u]; muted && !hasPassed(until) {
		line.muted = true
		line.untilMillis = until.Go().UnixMilli()
	}
	return line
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
		if got[id] != list[id] {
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
