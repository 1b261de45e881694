package fsm

import (
	"cmp"
	"slices"

	"tidemark"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
)

// followerWrites is what a reply costs for one follower, in deliveries to an inbox.
const followerWrites = 2

// threading keeps the followers of collapsed threads in step with messages and marks.
type threading struct{ *transition }

// with calls change if the timeline has collapsed threads and root is not 0.
func (t threading) with(
	id tidemark.TimelineID, root tidemark.SeqID, change func(*pebblestore.ThreadBatch) error,
) error {
	if root == 0 {
		return nil
	}
	thread, err := t.batch.Dialogs().Thread(id, root)
	if thread == nil {
		return err
	}
	err = change(thread)
	t.delivered += followerWrites * thread.Reached
	return err
}

// appended is called when the head has a new message.
func (t threading) appended(m *tidemark.Message) error {
	tags, _ := t.tagsOf(&m.Draft)
	if m.Silent {
		return nil
	}
	return t.with(m.Timeline, tags.Thread, func(thread *pebblestore.ThreadBatch) error { return thread.Replied(m) })
}

// revised is called when the head has the revision entry of a message. An edit that keeps the tags changes no count.
func (t threading) revised(head *tidemark.Head, former *tidemark.Draft, m *tidemark.Message) error {
	before, _ := former.Tags()
	if after, _ := m.Tags(); m.Silent || after == before || after.None() && m.Thread == 0 {
		return nil
	}
	return t.with(head.Timeline, cmp.Or(m.Thread, m.SeqID), func(thread *pebblestore.ThreadBatch) error {
		return thread.Revised(m, before)
	})
}

// imported makes the replies of an import unread to those who follow already.
func (t threading) imported(c *Import) error {
	if settings, err := t.batch.Dialogs().Conversation(c.Timeline); !settings.CollapsedThreads {
		return err
	}
	for _, root := range c.roots() {
		if err := t.with(c.Timeline, root, (*pebblestore.ThreadBatch).Imported); err != nil {
			return err
		}
	}
	return nil
}

// roots returns those of the threads in which the items reply, each once.
func (i *Import) roots() (roots []tidemark.SeqID) {
	for n := range i.Items {
		if tags, _ := i.Items[n].Draft.Tags(); tags.Thread != 0 {
			roots = append(roots, tags.Thread)
		}
	}
	slices.Sort(roots)
	return slices.Compact(roots)
}

// advance marks the thread of a reply as read by its sender. It returns false unless that thread is collapsed.
func (t threading) advance(head *tidemark.Head, m *tidemark.Message) (bool, error) {
	tags, _ := t.tagsOf(&m.Draft)
	if tags.Thread == 0 {
		return false, nil
	}
	dialogs, user := t.batch.Dialogs(), tidemark.Principal(tidemark.UserOf(m.Sender))
	if settings, err := dialogs.Conversation(head.Timeline); !settings.CollapsedThreads {
		return false, err
	}
	if _, found, err := dialogs.Settings(head.Number, user); !found {
		return true, err
	}
	return true, dialogs.MarkTag(head, user, tidemark.TagMark{Tag: tidemark.ThreadTag(tags.Thread), Read: m.SeqID})
}

// repliesRead returns up to where all replies are read, before and after an item that leads to the read mark read.
func (t threading) repliesRead(
	a *Ack, item *AckItem, head *tidemark.Head, read tidemark.SeqID,
) (before, after tidemark.SeqID, err error) {
	if t.batch.Level() < LevelThreads || a.Reader.User() != string(a.Reader) {
		return read, read, nil
	}
	if before, err = t.batch.Dialogs().RepliesRead(head.Number, a.Reader); err != nil {
		return 0, 0, err
	}
	after = min(before, read)
	if item.Read != nil && !a.Rewind {
		after = max(before, *item.Read)
	}
	if after == read {
		return before, after, nil
	}
	settings, err := t.batch.Dialogs().Conversation(head.Timeline)
	if !settings.CollapsedThreads {
		return read, read, err
	}
	return before, after, nil
}

// judge returns a refusal unless the user can follow and leave the threads that an item names.
func (t threading) judge(user tidemark.Principal, item *DialogItem, head *tidemark.Head) error {
	roots := slices.Concat(item.FollowThreads, item.LeaveThreads)
	if len(roots) == 0 {
		return nil
	}
	p, err := t.batch.Participant(head, user)
	if err != nil {
		return err
	}
	for i, root := range roots {
		field, room := "leave_threads", true
		thread, err := t.batch.Dialogs().Thread(head.Timeline, root)
		if i < len(item.FollowThreads) {
			if field = "follow_threads"; thread != nil {
				room, err = thread.HasRoomFor(user)
			}
		}
		switch {
		case err != nil:
			return err
		case len(roots) > tidemark.MaxTags:
			err = invalid(field, "has %d threads; limit is %d threads", len(roots), tidemark.MaxTags)
		case thread == nil || p.Role == 0:
			err = invalid(field, "is for participants of a conversation with collapsed_threads")
		case root == 0 || root > head.Last:
			err = invalid(field, "has %d; limit is 1 to %d, the last sequence id", root, head.Last)
		case !room:
			err = invalid(field, "has %d, a thread that has reached the limit of %d followers",
				root, tidemark.MaxThreadFollowers)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// choose follows and leaves threads. With a mark of the same thread, the replies after that mark are unread.
func (t threading) choose(user tidemark.Principal, item *DialogItem, head *tidemark.Head) error {
	for _, root := range item.FollowThreads {
		since := head.Last
		for _, mark := range item.ReadTags {
			if mark.Tag == tidemark.ThreadTag(root) {
				since = mark.Read
			}
		}
		follow := func(thread *pebblestore.ThreadBatch) error { return thread.Follow(user, since) }
		if err := t.with(head.Timeline, root, follow); err != nil {
			return err
		}
	}
	for _, root := range item.LeaveThreads {
		t.delivered += followerWrites
		leave := func(thread *pebblestore.ThreadBatch) error { return thread.Leave(user) }
		if err := t.with(head.Timeline, root, leave); err != nil {
			return err
		}
	}
	return nil
}

// lateFollowers is room for those who ask to follow meanwhile. They take their own turns, so Reach misses them.
const lateFollowers = 8

// searchedPerWrite is about how many participants a scan reads in the time of one write.
const searchedPerWrite = 8

// addThread adds what a draft costs in a collapsed thread. revised is the message that it revises, or 0.
func (s scale) addThread(load *raftlog.Load, d *tidemark.Draft, revised tidemark.SeqID) error {
	if revised == 0 && len(d.Attributes) == 0 {
		return nil
	}
	tags, _ := d.Tags()
	var roots []tidemark.SeqID
	if revised == 0 {
		if tags.Thread == 0 {
			return nil
		}
		roots = append(roots, tags.Thread)
	}
	r, err := s.store.ThreadReach(d.Timeline, revised, roots...)
	if r.Most == 0 {
		return err
	}
	// The thread's own tag stands for the sender. A new follower is written, and then visited as the others are.
	joins := len(slices.Collect(tags.All()))
	if revised == 0 {
		joins += r.Founders
	}
	if r.Searches {
		load.Weight += r.Most / searchedPerWrite
	}
	joins = min(joins, r.Most)
	load.Weight += followerWrites * (r.Followers + joins + min(joins+lateFollowers, r.Most))
	load.Joins += joins
	load.Reach += 2 * followerWrites
	return err
}

// addImportedThreads counts the followers of each thread once.
func (s scale) addImportedThreads(load *raftlog.Load, c *Import) error {
	roots := c.roots()
	if len(roots) == 0 {
		return nil
	}
	r, err := s.store.ThreadReach(c.Timeline, 0, roots...)
	load.Weight += followerWrites * (r.Followers + min(lateFollowers, r.Most))
	load.Reach = followerWrites
	return err
}
