package ledger

import (
	"cmp"
	"slices"

	"tidemark"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// The device counts what is unread as docs/concepts/unread-counts.md defines it. A new message adds one. Anything else
// has it count its store again, or ask the cluster if the store lacks some of what is unread. The inbox has no count.
// With collapsed threads, all this is about the main line.

// Counts reports whether a message is unread until a mark passes it.
func (l *Ledger) Counts(m *pb.Message) bool {
	return record.IsAloud(m) && !m.GetRevision().GetRedacted() && !m.GetSource().GetGone() && !l.IsUsers(m)
}

// HasBlocked reports whether a user, or the user of a device, is blocked.
func (l *Ledger) HasBlocked(sender string) bool {
	_, found := slices.BinarySearch(l.Blocked, tidemark.UserOf(sender))
	return found
}

// Mentions reports whether a message counts as a mention of the user.
func (l *Ledger) Mentions(m *pb.Message) bool {
	return record.TagsOf(m).Mention(tidemark.Principal(l.Config.User)) && !l.HasBlocked(m.GetSender())
}

// tally returns what the device counts itself.
func (t *Timeline) tally() record.Tally {
	if t.CollapsedThreads {
		return t.MainLine
	}
	return record.Tally{Unread: t.Unread, Mentions: t.UnreadMentions, NextMention: t.NextMention}
}

// SetTally replaces what the device counts itself.
func (t *Timeline) SetTally(c record.Tally) {
	if c.Mentions == 0 {
		c.NextMention = 0
	}
	if t.CollapsedThreads {
		t.MainLine = c
	} else {
		t.Unread, t.UnreadMentions, t.NextMention = c.Unread, c.Mentions, c.NextMention
	}
}

// tallied returns a tally with one more entry, under a read mark.
func (l *Ledger) tallied(t *Timeline, c record.Tally, m *pb.Message, read uint64) record.Tally {
	if m.GetSeqId() > read && l.Counts(m) && !t.IsCollapsed(m) {
		c.Unread++
		if l.Mentions(m) {
			c.Mentions++
			c.NextMention = cmp.Or(c.NextMention, m.GetSeqId())
		}
	}
	return c
}

// mayChangeMentions reports whether an entry revises a message that was an unread mention, or is one now.
func (l *Ledger) mayChangeMentions(t *Timeline, entry *pb.Message) bool {
	return entry.GetRevises().GetSeqId() > t.Read &&
		(t.UnreadMentions > 0 || tidemark.TagsOf(entry.GetAttributes()).Mention(tidemark.Principal(l.Config.User)))
}

// Count counts the entry at Complete.
func (l *Ledger) Count(t *Timeline, m *pb.Message) {
	switch seq := m.GetSeqId(); {
	case seq == t.Counted && t.Stale: // the store can now replace an Estimate
		t.Uncounted = true
	case seq <= t.Counted || l.IsFeed(t.ID):
	case seq != t.Counted+1 || m.GetRevises().GetRedacted() && !plantedUnreadRedacted() || l.mayChangeMentions(t, m):
		t.Uncounted = true
	default:
		t.SetTally(l.tallied(t, t.tally(), m, t.Read))
		t.Counted = seq
	}
}

// Estimate takes the cluster's count of the SeqIds from first to last, which has other marks than the device. It
// corrects the count by the stored messages between the marks. If the store lacks those, the present count stays until
// the cluster answers again. Either way, a backlog does not raise the count message by message.
func (l *Ledger) Estimate(t *Timeline, c record.Tally, first, last uint64) {
	if last <= max(t.Counted, t.Complete) {
		return
	}
	t.Counted = last
	own := max(t.Read+1, t.First())
	between := record.Span(min(first, own), max(first, own)-1)
	if !t.Knows(between) {
		return
	}
	var part record.Tally
	for _, m := range l.Read(t, between) {
		part = l.tallied(t, part, m, 0)
	}
	if own < first {
		c.Unread, c.Mentions = c.Unread+part.Unread, c.Mentions+part.Mentions
		c.NextMention = cmp.Or(part.NextMention, c.NextMention)
	} else {
		c.Unread, c.Mentions = record.Minus(c.Unread, part.Unread), record.Minus(c.Mentions, part.Mentions)
	}
	if c.NextMention < own {
		c.NextMention = t.tally().NextMention
	}
	t.SetTally(c)
}

// Discount takes a message out of the counts. Unlike Recount, it needs none of the other unread messages.
func (l *Ledger) Discount(t *Timeline, m *pb.Message) {
	if t.IsCollapsed(m) {
		l.discountReply(t, m)
		return
	}
	if m.GetSeqId() > t.Counted {
		return
	}
	c, one := t.tally(), l.tallied(t, record.Tally{}, m, t.Read)
	c.Unread, c.Mentions = record.Minus(c.Unread, one.Unread), record.Minus(c.Mentions, one.Mentions)
	t.SetTally(c)
}

// StoredTally is a count of the store.
type StoredTally struct {
	record.Tally
	// Unsure says that it has replies. They count for nobody if threads were collapsed when they were written.
	Unsure bool
}

// Knows reports whether the store has all messages among some SeqIds.
func (t *Timeline) Knows(within record.Interval) bool {
	for next := within.First; next <= within.Last; {
		known, ok := t.Intervals.Find(next)
		if !ok {
			known, ok = t.gapAt(next)
		}
		if !ok {
			return false
		}
		next = known.Last + 1
	}
	return true
}

// CountStored counts from the store, if that has all that may be unread up to a SeqId.
func (l *Ledger) CountStored(t *Timeline, upTo uint64) (c StoredTally, ok bool) {
	candidates := record.Span(max(t.Read+1, t.First()), upTo)
	if len(t.Selections) > 0 && t.Newest != nil && upTo == t.Complete { // views leave out the reactions after it
		candidates.Last = min(upTo, t.Newest.GetSeqId())
	}
	if !t.Knows(candidates) {
		return c, false
	}
	for _, m := range l.Read(t, candidates) {
		before := c.Unread
		c.Tally = l.tallied(t, c.Tally, m, t.Read)
		c.Unsure = c.Unsure || l.Account.Terms && c.Unread > before && record.TagsOf(m).Thread != 0
	}
	return c, true
}

// Recount counts an Uncounted timeline from the store, or makes it Stale.
func (l *Ledger) Recount(t *Timeline) {
	if !t.Uncounted || l.IsFeed(t.ID) {
		return
	}
	upTo := max(t.Complete, t.Counted)
	if c, ok := l.CountStored(t, upTo); ok {
		if t.Threads.Mentions > 0 && c.NextMention != t.MainLine.NextMention {
			t.Threads.NextMention = 0
			t.Stale = true // only the cluster knows the mentions in replies
		}
		// A rise that no new entry and no rewind explains comes from replies that count for nobody.
		if !c.Unsure || t.Rewound || c.Unread <= t.tally().Unread+upTo-t.Counted {
			t.SetTally(c.Tally)
		}
		t.Stale = t.Stale || c.Unsure
		t.Counted = upTo
	} else {
		t.Stale = true
	}
	t.Uncounted = false
}
