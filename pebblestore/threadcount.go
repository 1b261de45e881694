package pebblestore

import (
	"slices"

	"tidemark"
	"tidemark/internal/query"
)

// unreadCounts is what the reader of a cursor has not read.
type unreadCounts struct {
	conversation conversationRecord
	// unread and mentions include the replies of threads.
	unread   uint64
	mentions tidemark.Mentions
	// threads has all unread threads in Latest, without their times.
	threads tidemark.DialogThreads
}

// unreadCounts takes the head as the reader sees it.
func (v *view) unreadCounts(h *tidemark.Head, c *tidemark.Cursor) (n unreadCounts, err error) {
	if n.conversation, err = v.conversationIn(h); err != nil {
		return n, err
	}
	if n.unread, err = v.unread(h, c); err != nil {
		return n, err
	}
	if n.unread > 0 {
		err = n.countTagged(v, h, c)
	}
	if err == nil && n.conversation.CollapsedThreads {
		err = n.addThreads(v, h, c)
	}
	return n, err
}

// countTagged counts the mentions after the read mark, and takes the replies out that do not count by that mark.
func (n *unreadCounts) countTagged(v *view, h *tidemark.Head, c *tidemark.Cursor) error {
	all, user := tagSeries{number: h.Number}, keyOfUser(c.Reader.User())
	from, err := v.firstIn(all, max(c.Read+1, firstVisible(h, c)))
	if from == 0 {
		return err
	}
	// From the SeqID plain on, replies count as any message does.
	plain := n.conversation.switched + 1
	if n.conversation.CollapsedThreads {
		plain = afterAll
	}
	if plain <= from {
		return n.addMentions(v, h, c, from, func(c tagClass) bool { return c.isUnreadTo(user) })
	}
	isReply := func(c tagClass) bool { return c.isUnreadTo(user) && c.flags&classReply != 0 }
	isMain := func(c tagClass) bool { return c.isUnreadTo(user) && c.flags&classReply == 0 }
	replies, err := v.countTag(all, from, isReply)
	if err != nil {
		return err
	}
	later, err := v.countTag(all, plain, isReply)
	if err != nil {
		return err
	}
	n.unread -= min(n.unread, replies.count-later.count) // the index still has the replies of a run that was lost
	if err := n.addMentions(v, h, c, from, isMain); err != nil || later.count == 0 {
		return err
	}
	return n.addMentions(v, h, c, plain, isReply)
}

func mentionsOf(number uint64, reader tidemark.ReaderID) tagSeries {
	return tagSeries{number, seriesTag, nameOfTag(tidemark.MentionTag(tidemark.Principal(reader.User())))}
}

// addMentions adds the messages from a SeqID on that match, and mention the user of the cursor.
func (n *unreadCounts) addMentions(
	v *view, h *tidemark.Head, c *tidemark.Cursor, from tidemark.SeqID, matches func(tagClass) bool,
) error {
	ofAll := tagSeries{h.Number, seriesTag, nameOfTag(tidemark.MentionAll)}
	for i, s := range [...]tagSeries{ofAll, mentionsOf(h.Number, c.Reader)} {
		t, err := v.countTag(s, from, func(c tagClass) bool {
			return matches(c) && (i == 0 || c.flags&classMentionsAll == 0)
		})
		if err != nil {
			return err
		}
		n.mentions.Unread += t.count
		n.mentions.Next = earliest(n.mentions.Next, t.first)
	}
	return nil
}

// addThreads adds the unread replies in the threads that the cursor's user follows.
func (n *unreadCounts) addThreads(v *view, h *tidemark.Head, c *tidemark.Cursor) error {
	dialog, _, err := v.storedCursor(h.Number, tidemark.ReaderID(c.Reader.User()))
	n.threads.Read = max(dialog.repliesRead(), n.conversation.switched)
	from := max(n.threads.Read+1, firstVisible(h, c), dialog.Floor)
	if !isUser(c.Reader) { // a device has one mark for everything
		from = max(from, c.Read+1)
	}
	if err != nil || dialog.threads.top < from {
		return err
	}
	counter := threadCounter{v, userThreads{h.Number, keyOfUser(c.Reader.User())}, mentionsOf(h.Number, c.Reader), from}
	var listed []tidemark.Thread
	for at := dialog.threads.top; at >= from && err == nil; {
		var link unreadLink
		link, err = v.unreadLink(counter.keys, at)
		listed = append(listed, tidemark.Thread{Root: link.root, Last: at})
		at = link.older
	}
	for i := 0; i < len(listed) && err == nil; i++ {
		err = counter.count(&listed[i])
		n.mentions.Next = earliest(n.mentions.Next, listed[i].NextMention)
		n.threads.Unread += listed[i].Unread
		n.threads.UnreadMentions += listed[i].UnreadMentions
	}
	listed = slices.DeleteFunc(listed, func(t tidemark.Thread) bool { return t.Unread == 0 })
	slices.SortFunc(listed, func(a, b tidemark.Thread) int { return int(b.Last) - int(a.Last) })
	n.threads.Latest = listed
	n.threads.Count = uint64(len(listed))
	n.unread += n.threads.Unread
	n.mentions.Unread += n.threads.UnreadMentions
	return err
}

// threadCounter counts the replies from a SeqID on for one follower.
type threadCounter struct {
	view  *view
	keys  userThreads
	named tagSeries
	from  tidemark.SeqID
}

// count completes a thread that has its Root and an upper bound of Last.
func (c *threadCounter) count(t *tidemark.Thread) error {
	v, user, replies := c.view, c.keys.user, repliesTo(c.keys.number, t.Root)
	f, err := v.following(c.keys, t.Root)
	if err != nil {
		return err
	}
	isUnread := func(c tagClass) bool { return c.isUnreadTo(user) }
	unread, err := v.countTag(replies, max(c.from, f.read+1), isUnread)
	if err != nil || unread.count == 0 {
		return err
	}
	t.Unread = unread.count
	t.FirstUnread = unread.first
	err = v.walkClasses(replies, t.Last, query.Backward, func(seq tidemark.SeqID, c tagClass) bool {
		t.Last = seq
		return !isUnread(c)
	})
	if err != nil {
		return err
	}
	ofAll, err := v.countTag(replies, t.FirstUnread, func(c tagClass) bool {
		return isUnread(c) && c.flags&classMentionsAll != 0
	})
	if err != nil {
		return err
	}
	t.UnreadMentions = ofAll.count
	t.NextMention = ofAll.first
	return v.walkBoth(c.named, replies, t.FirstUnread, func(seq tidemark.SeqID, c tagClass) {
		if isUnread(c) && c.flags&classMentionsAll == 0 {
			t.UnreadMentions++
			t.NextMention = earliest(t.NextMention, seq)
		}
	})
}

// walkBoth visits the messages from a SeqID on that have two tags. It seeks in each series to the next message of the
// other, so it costs what the shorter one costs.
func (v *rows) walkBoth(a, b tagSeries, from tidemark.SeqID, visit func(tidemark.SeqID, tagClass)) error {
	for from != 0 {
		next, err := v.firstIn(a, from)
		if next == 0 {
			return err
		}
		from = 0
		err = v.walkClasses(b, next, query.Forward, func(seq tidemark.SeqID, c tagClass) bool {
			if from = seq; seq == next {
				visit(seq, c)
				from++
			}
			return false
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// threadState returns what the summary of a root has of a collapsed thread: whether the user follows it, and up to
// where something else than the thread's own mark has read it.
func (r tagReader) threadState(root tidemark.SeqID) (follows bool, read tidemark.SeqID, err error) {
	if !r.collapsed || root == 0 {
		return false, 0, nil
	}
	f, err := r.view.following(userThreads{r.number, r.user}, root)
	if f.state != threadFollowed {
		return false, r.repliesRead, err
	}
	return true, max(f.read, r.repliesRead), err
}

// withThreads prepares threadState for the reader's user, who may be empty.
func (r *tagReader) withThreads(h *tidemark.Head, user tidemark.Principal) error {
	c, err := r.view.conversationIn(h)
	if r.collapsed = c.CollapsedThreads && user != ""; !r.collapsed {
		return err
	}
	dialog, _, err := r.view.storedCursor(h.Number, tidemark.ReaderID(user))
	r.repliesRead = max(dialog.repliesRead(), c.switched)
	return err
}
