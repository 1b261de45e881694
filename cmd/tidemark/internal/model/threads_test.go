package model

import (
	"fmt"

	"tidemark"
	"tidemark/client"
)

// These are the steps and judges of collapsed threads. Marks, following and leaving are actions on a dialog.

func switchCollapsed(w *world) bool {
	s := w.someSite()
	r := w.someRoom(s)
	if len(r.members) == 0 || r.collapsed && w.chance(2) {
		return false
	}
	r.setCollapsed(!r.collapsed)
	r.privateDeletions = !w.chance(4)
	w.log(s, "%s has collapsed threads: %v, private deletions: %v", r.id, r.collapsed, r.privateDeletions)
	must(s.admin.SetParticipants(w.ctx, r.id, tidemark.ParticipantChange{
		CollapsedThreads: new(r.collapsed), PrivateDeletions: new(r.privateDeletions),
	}))
	return true
}

// discuss fills the threads of a room, sometimes more of them than a dialog names.
func discuss(w *world) bool {
	s := w.someSite()
	r := w.someRoom(s)
	if !r.collapsed || len(r.members) < 2 {
		return false
	}
	author := pick(w, r.users())
	for range pick(w, []int{1, 1, 2, tidemark.MaxDialogThreads + 1}) {
		if !s.post(w, r, author, someTags(w, r, 0)...) {
			break
		}
		thread := tidemark.ThreadTag(r.last())
		for range 1 + w.IntN(3) {
			s.post(w, r, w.someUser(r), append(someTags(w, r, 0), thread)...)
		}
	}
	return true
}

// post has the backend append a message of a user with given tags, and reports whether the room takes it.
func (s *site) post(w *world, r *room, sender user, tags ...string) bool {
	draft := newDraft(w, r, sender)
	draft.Attributes = must(tidemark.WithTags(nil, tags...))
	return s.appendDraft(w, r, draft, true)
}

// notifyFollower requires the notification of a reply, also after its user has read the main line beyond it.
func notifyFollower(w *world) bool {
	s := w.live
	r := w.someRoom(s)
	u := w.someUser(r)
	// A read mark also says that all before it is stored.
	if !r.collapsed || r.isChannel() || !w.backend.notifiesUnread ||
		!w.backend.mustNotify(w, r, u) || r.row(u).muted {
		return false
	}
	s.post(w, r, "bot", "@"+string(u))
	s.post(w, r, "bot", tidemark.ThreadTag(r.last()))
	s.post(w, r, "bot")
	mark := dialogChange{action: readingMain, seq: r.last()}
	s.updateDialog(w, r, u, mark)
	r.changeDialog(u, mark)
	w.backend.awaitNotification(notification{u, r.id, r.last() - 1}, false)
	return true
}

// takeUnsureFollowers asks the cluster, since the reference does not know what is archived.
func (s *site) takeUnsureFollowers(w *world, r *room) {
	for unsure, since := range r.unsure {
		if delete(r.unsure, unsure); !r.has(unsure.user) {
			continue
		}
		if t := s.storedThread(w, r, unsure); t.Following && t.Read == since {
			r.follows[unsure] = follow{following: true, since: since}
			r.noteUnread(since)
		}
	}
}

func (s *site) storedThread(w *world, r *room, of userThread) tidemark.Thread {
	for t, err := range s.clients[of.user].Threads(w.ctx, of.user, client.ThreadsIn(r.id), client.AllThreads()) {
		if check(err); t.Root == of.root {
			return t.Thread
		}
	}
	return tidemark.Thread{}
}

func (s *site) listThreads(w *world, u user, id roomID) (list []tidemark.Thread) {
	for t, err := range s.clients[u].Threads(w.ctx, u, client.ThreadsIn(id), client.DialogPageSize(5)) {
		check(err)
		list = append(list, t.Thread)
	}
	return list
}

func (s *site) judgeThreads(w *world, r *room) {
	for _, u := range r.users() {
		check(r.compareThreads("ListThreads in "+s.name, u, s.listThreads(w, u, r.id), len(r.entries)))
	}
}

// compareThreads is for a source that has at most so many threads.
func (r *room) compareThreads(source string, u user, got []tidemark.Thread, most int) error {
	lines := func(list []tidemark.Thread) (lines []string) {
		for _, t := range list {
			lines = append(lines, fmt.Sprintf("%d has %d unread and %d mentions, first %d, from %d to %d",
				t.Root, t.Unread, t.UnreadMentions, t.NextMention, t.FirstUnread, t.Last))
		}
		return lines
	}
	want := r.unreadThreads(u)
	what := fmt.Sprintf("the threads of %s in %s by %s", u, r.id, source)
	return difference(what, lines(got), lines(want[:min(len(want), most)]))
}
