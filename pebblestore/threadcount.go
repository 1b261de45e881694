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
	// threads has no times in Latest.
	threads tidemark.DialogThreads
}

// counting counts tagged messages for the reader of one cursor.
type counting struct {
	view *view
	// head is as the reader sees it.
	head         *tidemark.Head
	cursor       *tidemark.Cursor
	keys         userThreads
	conversation conversationRecord
	// These are set if threads are collapsed. All replies are read up to repliesRead, from is the first one that may
	// count, and top is that of threadPart.
	repliesRead, from, top tidemark.SeqID
}

func (v *view) counting(h *tidemark.Head, c *tidemark.Cursor) (k counting, err error) {
	k = counting{view: v, head: h, cursor: c, keys: userThreads{h.Number, keyOfUser(c.Reader.User())}}
	if k.conversation, err = v.conversationIn(h); err != nil || !k.conversation.CollapsedThreads {
		return k, err
	}
	dialog, _, err := v.storedCursor(h.Number, tidemark.ReaderID(c.Reader.User()))
	k.top = dialog.threads.top
	k.repliesRead = max(dialog.repliesRead(), k.conversation.switched)
	k.from = max(k.repliesRead+1, firstVisible(h, c), dialog.Floor)
	if err != nil || isUser(c.Reader) {
		return k, err
	}
	shares, err := v.sharesMarks(h, c.Reader)
	if !shares || c.Read > dialog.Read { // a device's own read mark holds for the replies too
		k.from = max(k.from, c.Read+1)
	}
	return k, err
}

// unreadFrom returns the first entry after the read mark that the reader sees.
func (k *counting) unreadFrom() tidemark.SeqID {
	return max(k.cursor.Read+1, firstVisible(k.head, k.cursor))
}

// unreadCounts takes the head as the reader sees it.
func (v *view) unreadCounts(h *tidemark.Head, c *tidemark.Cursor) (n unreadCounts, err error) {
	k, err := v.counting(h, c)
	if n.conversation = k.conversation; err != nil {
		return n, err
	}
	if n.unread, err = v.unread(h, c); err != nil {
		return n, err
	}
	if k.conversation.CollapsedThreads {
		err = k.withTally(func(t *threadTally) error { return n.addTally(&k, t) })
	} else if n.unread > 0 {
		var tagged taggedCounts
		tagged, err = k.countTagged(k.unreadFrom())
		n.addTagged(tagged)
	}
	return n, err
}

func (n *unreadCounts) addTagged(t taggedCounts) {
	n.unread -= min(n.unread, t.aside) // the index still has the replies of a run that was lost
	n.mentions = t.mentions
}

func (n *unreadCounts) addTally(k *counting, t *threadTally) error {
	if n.unread > 0 {
		line, err := t.countLine(k)
		if err != nil {
			return err
		}
		n.addTagged(line)
	}
	n.threads = tidemark.DialogThreads{
		Unread: t.unread, UnreadMentions: t.mentions, Read: k.repliesRead,
		Count: uint64(len(t.byLast)), Latest: t.latest(len(t.byLast), tidemark.MaxDialogThreads),
	}
	if n.unread += t.unread; t.mentions > 0 {
		addMentions(&n.mentions, tidemark.Mentions{Unread: t.mentions, Next: t.byMention[0].key})
	}
	return nil
}

func addMentions(to *tidemark.Mentions, more tidemark.Mentions) {
	to.Unread += more.Unread
	to.Next = earliest(to.Next, more.Next)
}

// taggedCounts is what the index of tags adds to a count by the read mark.
type taggedCounts struct {
	// aside counts the replies that do not count by that mark.
	aside    uint64
	mentions tidemark.Mentions
}

// countTagged counts from a SeqID on.
func (k *counting) countTagged(from tidemark.SeqID) (t taggedCounts, err error) {
	v, all, user := k.view, tagSeries{number: k.keys.number}, k.keys.user
	if from, err = v.firstIn(all, from); from == 0 {
		return t, err
	}
	// From the SeqID plain on, replies count as any message does.
	plain := k.conversation.switched + 1
	if k.conversation.CollapsedThreads {
		plain = afterAll
	}
	if plain <= from {
		err = k.countMentions(&t.mentions, from, func(c tagClass) bool { return c.isUnreadTo(user) })
		return t, err
	}
	isReply := func(c tagClass) bool { return c.isUnreadTo(user) && c.flags&classReply != 0 }
	isMain := func(c tagClass) bool { return c.isUnreadTo(user) && c.flags&classReply == 0 }
	replies, err := v.countTag(all, from, isReply)
	if err != nil {
		return t, err
	}
	later, err := v.countTag(all, plain, isReply)
	if err != nil {
		return t, err
	}
	t.aside = replies.count - later.count
	if err = k.countMentions(&t.mentions, from, isMain); err == nil && later.count > 0 {
		err = k.countMentions(&t.mentions, plain, isReply)
	}
	return t, err
}

func mentionsOf(number uint64, reader tidemark.ReaderID) tagSeries {
	return tagSeries{number, seriesTag, nameOfTag(tidemark.MentionTag(tidemark.Principal(reader.User())))}
}

func mentionsOfAll(number uint64) tagSeries {
	return tagSeries{number, seriesTag, nameOfTag(tidemark.MentionAll)}
}

// countMentions adds the messages from a SeqID on that match, and mention the reader's user.
func (k *counting) countMentions(to *tidemark.Mentions, from tidemark.SeqID, matches func(tagClass) bool) error {
	blocked, err := k.view.blockedBy(k.cursor.Reader)
	if err != nil {
		return err
	}
	for i, s := range [...]tagSeries{mentionsOfAll(k.keys.number), mentionsOf(k.keys.number, k.cursor.Reader)} {
		t, err := k.view.countTag(s, from, func(c tagClass) bool {
			return matches(c) && (i == 0 || c.flags&classMentionsAll == 0) && !blocked.keys[c.sender]
		})
		if err != nil {
			return err
		}
		addMentions(to, tidemark.Mentions{Unread: t.count, Next: t.first})
	}
	return nil
}

// countThread counts a thread again. before has at least its root, and is used up. The messages in revised have got
// other tags since. The result has only the root if nothing is unread.
func (k *counting) countThread(before countedThread, revised []tidemark.SeqID) (t countedThread, err error) {
	v, replies := k.view, repliesTo(k.keys.number, before.root)
	t.root = before.root
	f, err := v.following(k.keys, t.root)
	if err != nil || f.newest < k.from {
		return t, err
	}
	isUnread := func(c tagClass) bool { return c.isUnreadTo(k.keys.user) }
	unread, err := v.countTag(replies, max(k.from, f.read+1), isUnread)
	if err != nil || unread.count == 0 {
		return t, err
	}
	t = countedThread{root: t.root, first: unread.first, last: f.newest, unread: unread.count, upTo: k.head.Last}
	err = v.walkClasses(replies, t.last, query.Backward, func(seq tidemark.SeqID, c tagClass) bool {
		t.last = seq
		return !isUnread(c)
	})
	if err != nil {
		return t, err
	}
	blocked, err := v.blockedBy(k.cursor.Reader)
	if err != nil {
		return t, err
	}
	mayMention := func(c tagClass) bool { return isUnread(c) && !blocked.keys[c.sender] }
	ofAll, err := v.countTag(replies, t.first, func(c tagClass) bool {
		return mayMention(c) && c.flags&classMentionsAll != 0
	})
	if err != nil {
		return t, err
	}
	err = k.listNamed(&t, before, revised, func(c tagClass) bool {
		return mayMention(c) && c.flags&classMentionsAll == 0
	})
	t.mentions = ofAll.count + uint64(len(t.named))
	if t.nextMention = ofAll.first; len(t.named) > 0 {
		t.nextMention = earliest(ofAll.first, t.named[0])
	}
	return t, err
}

// listNamed sets t.named. It reads only the replies that the count before has not seen as they are now.
func (k *counting) listNamed(
	t *countedThread, before countedThread, revised []tidemark.SeqID, matches func(tagClass) bool,
) error {
	named, replies := mentionsOf(k.keys.number, k.cursor.Reader), repliesTo(k.keys.number, t.root)
	add := func(seq tidemark.SeqID, c tagClass) {
		if at, _ := slices.BinarySearch(t.named, seq); matches(c) {
			t.named = slices.Insert(t.named, at, seq)
		}
	}
	if t.first < before.first || before.upTo > t.upTo {
		before = countedThread{}
	}
	passed, _ := slices.BinarySearch(before.named, t.first)
	t.named = before.named[passed:]
	for _, seq := range revised {
		if seq < t.first || seq > before.upTo {
			continue
		}
		if at, found := slices.BinarySearch(t.named, seq); found {
			t.named = slices.Delete(t.named, at, at+1)
		}
		if err := k.view.walkBoth(named, replies, seq, seq, add); err != nil {
			return err
		}
	}
	return k.view.walkBoth(named, replies, max(t.first, before.upTo+1), t.upTo, add)
}

// walkBoth visits the messages in an interval that have two tags. It seeks in each series to the next message of the
// other, so it costs what the shorter one costs.
func (v *rows) walkBoth(a, b tagSeries, from, last tidemark.SeqID, visit func(tidemark.SeqID, tagClass)) error {
	for from != 0 && from <= last {
		next, err := v.firstIn(a, from)
		if next == 0 || next > last {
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
