package model

import (
	"slices"

	"tidemark"
)

// This is the part of the reference that has collapsed threads. It keeps who follows, and recounts the rest.

type userThread struct {
	user user
	root seqID
}

// follow is what a thread is to a user. A follower's replies are those after since.
type follow struct {
	following, left bool
	since           seqID
}

func (e *entry) names(u user) bool { return slices.Contains(e.tags, "@"+string(u)) }

func (r *room) isCollapsed(seq seqID) bool { return r.collapsed && r.at(seq).isReply() }

// isAside reports whether an entry is a reply that is no part of the main line.
func (r *room) isAside(seq seqID) bool {
	return r.at(seq).isReply() && (r.collapsed || seq <= r.switched)
}

// setCollapsed changes the setting. Once it has ended, each change makes the replies so far count for nobody.
func (r *room) setCollapsed(on bool) {
	for _, seq := range r.messages(r.trimmedMain + 1) {
		if seq < r.first && !r.at(seq).silent && !r.isAside(seq) {
			r.trimmedMain = seq
		}
	}
	r.beforeSetting = r.last()
	if r.collapsed = on; !on || r.switched > 0 {
		r.switched = r.last()
	}
}

// covered returns up to where something else than its own mark has read a collapsed thread.
func (r *room) covered(u user, root seqID) seqID {
	return max(r.switched, r.members[u].repliesRead, r.follows[userThread{u, root}].since)
}

// isUnread is for an entry that the user sees.
func (r *room) isUnread(u user, seq seqID) bool {
	switch e := r.at(seq); {
	case e.revises != 0 || !e.isUnreadTo(u) || e.isReply() && seq <= r.switched:
		return false
	case r.isCollapsed(seq):
		return r.isUnreadInThread(u, seq) && seq > r.members[u].repliesRead
	}
	return seq > r.members[u].read
}

// isUnreadInThread reports whether a collapsed reply is unread, or a rewind would make it so.
func (r *room) isUnreadInThread(u user, seq seqID) bool {
	e := r.at(seq)
	f := r.follows[userThread{u, e.thread}]
	return f.following && e.revises == 0 && e.isUnreadTo(u) &&
		seq > max(r.switched, f.since, r.tagMark(u, tidemark.ThreadTag(e.thread)))
}

// unreadThreads has the latest first.
func (r *room) unreadThreads(u user) (list []tidemark.Thread) {
	for seq := r.last(); seq >= r.visible(r.members[u]); seq-- {
		if !r.isCollapsed(seq) || !r.isUnread(u, seq) {
			continue
		}
		e := r.at(seq)
		i := slices.IndexFunc(list, func(t tidemark.Thread) bool { return t.Root == e.thread })
		if i < 0 {
			i = len(list)
			list = append(list, tidemark.Thread{Root: e.thread, Last: seq})
		}
		list[i].FirstUnread = seq
		if list[i].Unread++; r.mentions(e, u) {
			list[i].UnreadMentions++
			list[i].NextMention = seq
		}
	}
	return list
}

// hasRepliesBehindMark reports whether a user has read the main line beyond an unread reply.
func (r *room) hasRepliesBehindMark(u user) bool {
	return slices.ContainsFunc(r.unreadThreads(u), func(t tidemark.Thread) bool { return t.FirstUnread <= r.members[u].read })
}

func (r *room) follow(u user, root, since seqID) {
	if t := (userThread{u, root}); !r.follows[t].following {
		r.follows[t] = follow{following: true, since: since}
	}
}

func (r *room) leave(u user, root seqID) { r.follows[userThread{u, root}] = follow{left: true} }

// involves reports whether a member sees a message, and has sent it or is named in it by an unblocked sender.
func (r *room) involves(u user, seq seqID) bool {
	e := r.at(seq)
	return seq >= r.start(r.members[u]) && e.revises == 0 && (e.isBy(u) || e.names(u) && !r.isBlockedBy(u, e))
}

// noteAppend has those follow whom a reply involves. The first one also looks at the root and at older replies.
func (r *room) noteAppend(seq seqID) {
	e := r.at(seq)
	if e.silent || e.revises != 0 || !r.isCollapsed(seq) {
		return
	}
	if !r.at(e.thread).isRoot {
		r.beginThread(e.thread, seq)
	}
	for u := range r.members {
		if r.involves(u, seq) {
			r.follow(u, e.thread, seq-1)
		}
	}
	r.noteUnread(seq)
}

func (r *room) beginThread(root, reply seqID) {
	const olderReplies = 50
	r.at(root).isRoot = true
	older := r.recount(r.first).tagged[tidemark.ThreadTag(root)]
	older = older[max(0, len(older)-1-olderReplies) : len(older)-1]
	for u := range r.members {
		inAloud := func(seq seqID) bool { return !r.at(seq).silent && r.involves(u, seq) }
		switch t := (userThread{u, root}); {
		case r.follows[t].left || r.follows[t].following:
		case r.involves(u, root) && len(r.at(root).tags) > 0 || inAloud(root) || slices.ContainsFunc(older, inAloud):
			r.follow(u, root, reply-1)
		case r.involves(u, root):
			r.unsure[t] = reply - 1
		}
	}
}

// noteEdit has those follow whom a reply or a root names anew.
func (r *room) noteEdit(seq seqID) {
	e := r.at(seq)
	before := entry{tags: e.formerTags[len(e.formerTags)-1]}
	for u := range r.members {
		switch {
		case !r.collapsed || e.silent || !e.names(u) || before.names(u) || !r.involves(u, seq):
		case e.isReply():
			r.follow(u, e.thread, seq-1)
		case e.isRoot:
			r.follow(u, seq, r.last())
		}
	}
	r.noteUnread(seq)
}

// noteUnread looks for unread replies from an entry on.
func (r *room) noteUnread(from seqID) {
	for u, m := range r.members {
		for seq := max(from, m.lastReply+1); seq <= r.last(); seq++ {
			if r.isCollapsed(seq) && r.isUnreadInThread(u, seq) {
				m.lastReply = seq
			}
		}
		r.members[u] = m
	}
}
