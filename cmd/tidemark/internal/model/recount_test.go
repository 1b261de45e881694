package model

import (
	"cmp"
	"maps"
	"slices"

	"tidemark"
)

// This is the part of the reference that has tags. It keeps no counts: each one is recounted from the entries.

// userTag names a read mark.
type userTag struct {
	user user
	tag  string
}

func mentions(tags []string, u user) bool {
	return slices.Contains(tags, "@all") || slices.Contains(tags, "@"+string(u))
}

func (e *entry) isReaction() bool { return e.reaction.Target != 0 && !e.recalled }

func (e *entry) isReply() bool { return e.thread != 0 }

func threadOf(tags []string) (root seqID) {
	for _, tag := range tags {
		root = max(root, must(tidemark.ParseTags(tag)).Thread)
	}
	return root
}

func (r *room) unreadMentions(u user) (found tidemark.Mentions) {
	for seq := r.visible(r.members[u]); seq <= r.last(); seq++ {
		if r.mentions(r.at(seq), u) && r.isUnread(u, seq) {
			found.Unread++
			found.Next = cmp.Or(found.Next, seq)
		}
	}
	return found
}

// recount is what the entries of a room add up to from a SeqID on.
type recount struct {
	*room
	from seqID
	// tagged has the messages of each tag. Of reactions it has those that count.
	tagged map[string][]seqID
	// keys has the reactions to each message, in the order of their appearance.
	keys map[seqID][]string
}

func (r *room) recount(from seqID) recount {
	c := recount{r, from, map[string][]seqID{}, map[seqID][]string{}}
	for seq := from; seq <= r.last(); seq++ {
		switch e := r.at(seq); {
		case e.reaction.Target != 0:
			if tag := e.reaction.Tag(); !e.reaction.Removed {
				if c.tagged[tag] = append(c.tagged[tag], seq); len(c.tagged[tag]) == 1 {
					c.keys[e.reaction.Target] = append(c.keys[e.reaction.Target], e.reaction.Key)
				}
			}
			c.takeBack(e.reaction, func(s seqID) bool { return s < seq && r.at(s).isBy(user(tidemark.UserOf(e.sender))) })
		case e.revises != 0 && r.at(e.revises).reaction.Target != 0:
			c.takeBack(r.at(e.revises).reaction, func(s seqID) bool { return s == e.revises })
		default:
			for _, tag := range e.tags {
				c.tagged[tag] = append(c.tagged[tag], seq)
			}
		}
	}
	return c
}

func (c recount) takeBack(like tidemark.Reaction, ends func(seqID) bool) {
	like.Removed = false
	tag := like.Tag()
	if c.tagged[tag] = slices.DeleteFunc(c.tagged[tag], ends); len(c.tagged[tag]) == 0 {
		c.keys[like.Target] = slices.DeleteFunc(c.keys[like.Target], func(key string) bool { return key == like.Key })
	}
}

func (c recount) count(u user, tag string) (n tidemark.TagCount) {
	for _, seq := range c.tagged[tag] {
		n.Count++
		n.Last = seq
		n.Read = c.tagMarks[userTag{u, tag}]
		if c.members[u].tagsRead >= c.tagged[tag][0] { // otherwise it would tell that hidden history has tags
			n.Read = c.tagMark(u, tag)
		}
		if e := c.at(seq); c.collapsed && e.isIn(tag) {
			n.Read = max(n.Read, c.covered(u, e.thread))
		}
		if seq > n.Read && c.at(seq).isUnreadTo(u) {
			n.Unread++
			n.FirstUnread = cmp.Or(n.FirstUnread, seq)
		}
	}
	return n
}

// beside returns the summary of a message.
func (c recount) beside(u user, seq seqID) tidemark.MessageSummary {
	s := tidemark.MessageSummary{SeqID: seq}
	if seq < c.from {
		return s
	}
	s.Following = c.collapsed && c.follows[userThread{u, seq}].following
	if s.Replies = c.count(u, tidemark.ThreadTag(seq)); c.at(seq).recalled {
		return s
	}
	for _, key := range c.keys[seq] {
		given := c.tagged[tidemark.Reaction{Target: seq, Key: key}.Tag()]
		own := slices.ContainsFunc(given, func(s seqID) bool { return c.at(s).isBy(u) })
		s.Reactions = append(s.Reactions, tidemark.ReactionCount{Key: key, Count: uint64(len(given)), Own: own})
	}
	return s
}

func (r *room) tagMark(u user, tag string) seqID {
	return max(r.tagMarks[userTag{u, tag}], r.members[u].tagsRead)
}

// markTag changes nothing unless the mark passes a further message.
func (r *room) markTag(u user, mark tidemark.TagMark) {
	next := r.recount(max(r.start(r.members[u]), r.tagMark(u, mark.Tag)+1)).tagged[mark.Tag]
	if len(next) > 0 && next[0] <= mark.Read {
		r.tagMarks[userTag{u, mark.Tag}] = mark.Read
	}
}

// everTagged returns all tags that a room has had, and the messages that those name.
func (r *room) everTagged() (tags []string, targets []seqID) {
	known := map[string]bool{"@all": true}
	for i := range r.entries {
		for _, tag := range append(slices.Concat(r.entries[i].formerTags...), r.entries[i].tags...) {
			known[tag] = true
		}
	}
	for tag := range known {
		if t := must(tidemark.ParseTags(tag)); t.Thread != 0 || t.IsReaction() {
			targets = append(targets, max(t.Thread, t.Reaction.Target))
		}
	}
	slices.Sort(targets)
	return slices.Sorted(maps.Keys(known)), slices.Compact(targets)
}

// refusalOfTags returns why a user who may write must not replace some tags by others, or nil.
func (r *room) refusalOfTags(u user, before, after []string) error {
	if r.moderatorsMentionAll && r.members[u].role != tidemark.Moderator &&
		slices.Contains(after, "@all") && !slices.Contains(before, "@all") {
		return tidemark.ErrPermissionDenied
	}
	return nil
}

// refusalOfEdit is for an edit that refusalOfRevision allows.
func (r *room) refusalOfEdit(u user, seq seqID, tags []string) error {
	if r.at(seq).isReaction() {
		return tidemark.ErrInvalid
	}
	refusal := r.refusalOfTags(u, r.at(seq).tags, tags)
	if root := threadOf(tags); root != 0 && root != r.at(seq).thread && r.collapsed {
		return cmp.Or(refusal, tidemark.ErrInvalid)
	}
	return refusal
}

// refusalOfContent is refusalOfEntry without the blocks.
func (r *room) refusalOfContent(u user, e *entry) error {
	switch m, target := r.members[u], e.reaction.Target; {
	case target == 0:
		return cmp.Or(r.refusalOfWrite(u), r.refusalOfTags(u, nil, e.tags))
	case !r.has(u) || m.role == tidemark.Reader && !r.readersReact:
		return tidemark.ErrPermissionDenied
	case target < r.start(m) || target > r.last():
		return tidemark.ErrMessageNotFound
	case e.reaction.Removed:
		return nil
	case r.at(target).revises != 0 || r.at(target).isReaction():
		return tidemark.ErrInvalid
	case r.at(target).recalled:
		return tidemark.ErrRedacted
	}
	return nil
}
