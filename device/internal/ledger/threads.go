package ledger

import (
	"slices"

	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// IsCollapsed reports whether a message is a reply in a collapsed thread.
func (t *Timeline) IsCollapsed(m *pb.Message) bool {
	return t.CollapsedThreads && record.TagsOf(m).Thread != 0
}

// Uncollapse has all messages count alike.
func (t *Timeline) Uncollapse() {
	t.CollapsedThreads, t.Threads, t.MainLine = false, record.CountedThreads{}, record.Tally{}
}

// SeparateMarks has the read mark cover only the main line from now on. What is unsent of it still covers everything.
func (t *Timeline) SeparateMarks() {
	if !t.MainOnly && t.Read > t.ReadAcked {
		t.UnsentRead = t.Read
	}
	t.MainOnly = true
}

// RepliesRead returns the SeqId up to which all replies are read, if threads are collapsed, or else 0.
func (t *Timeline) RepliesRead() uint64 {
	if !t.CollapsedThreads {
		return 0
	}
	return max(t.Threads.Read, t.UnsentRead)
}

// ConfirmThreadMark keeps the replies up to a SeqId out of the counts until the cluster has counted again.
func (t *Timeline) ConfirmThreadMark(root, read uint64) {
	t.Threads.Latest = slices.Clone(t.Threads.Latest)
	for i, th := range t.Threads.Latest {
		if th.Root == root {
			t.Threads.Latest[i].Read = max(th.Read, read)
		}
	}
}

// discountReply takes a reply out of what the cluster has counted.
func (l *Ledger) discountReply(t *Timeline, m *pb.Message) {
	c, seq, root := &t.Threads, m.GetSeqId(), uint64(record.TagsOf(m).Thread)
	at := slices.IndexFunc(c.Latest, func(th record.CountedThread) bool {
		return th.Root == root && th.Unread > 0 && th.FirstUnread <= seq && seq <= th.Last
	})
	if at < 0 || !l.Counts(m) {
		return
	}
	c.Latest = slices.Clone(c.Latest)
	th := &c.Latest[at]
	th.Unread, c.Unread = th.Unread-1, record.Minus(c.Unread, 1)
	if th.UnreadMentions > 0 && l.Mentions(m) {
		th.UnreadMentions, c.Mentions = th.UnreadMentions-1, record.Minus(c.Mentions, 1)
	}
	if c.NextMention == seq {
		c.NextMention = 0
	}
}

// Follows reports whether the user follows a thread. told is what the cluster has said.
func (t *Timeline) Follows(root uint64, told bool) bool {
	if at := slices.IndexFunc(t.UnsentFollows, func(f record.Following) bool { return f.Root == root }); at >= 0 {
		return t.UnsentFollows[at].Following
	}
	return told
}

// IsLeaving reports whether the user has left a thread, and the cluster has yet to learn that.
func (t *Timeline) IsLeaving(root uint64) bool { return !t.Follows(root, true) }

// DropFollows removes some of the unsent follows.
func (t *Timeline) DropFollows(dropped func(record.Following) bool) {
	t.UnsentFollows = slices.DeleteFunc(slices.Clone(t.UnsentFollows), dropped)
}

// gapAt returns the interval around a SeqId that views have shown to be neither unread nor the preview.
func (t *Timeline) gapAt(seq uint64) (record.Interval, bool) {
	gap, found := t.Selection(Filter{}).Gaps.Find(seq)
	if found || !t.CollapsedThreads {
		return gap, found
	}
	return t.Selection(Filter{WithoutReplies: true}).Gaps.Find(seq)
}
