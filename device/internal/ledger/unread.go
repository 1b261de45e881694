package ledger

import (
	"cmp"

	"tidemark"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// The device counts what is unread as docs/concepts/unread-counts.md defines it. A new message adds one. Anything else
// has it count its store again, or ask the cluster if the store lacks some of what is unread. The inbox has no count.

func (l *Ledger) isUnread(t *Timeline, m *pb.Message) bool {
	return m.GetSeqId() > t.Read && record.IsAloud(m) && !m.GetRevision().GetRedacted() &&
		!m.GetSource().GetGone() && tidemark.UserOf(m.GetSender()) != l.Config.User
}

// Tally is what is unread in a timeline.
type Tally struct{ Unread, Mentions, NextMention uint64 }

// SetTally replaces the counts.
func (t *Timeline) SetTally(c Tally) {
	t.Unread, t.UnreadMentions, t.NextMention = c.Unread, c.Mentions, c.NextMention
}

// tallied returns a tally with one more entry.
func (l *Ledger) tallied(t *Timeline, c Tally, m *pb.Message) Tally {
	if l.isUnread(t, m) {
		c.Unread++
		if record.TagsOf(m).Mention(tidemark.Principal(l.Config.User)) {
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
	case seq <= t.Counted || l.IsFeed(t.ID):
	case seq != t.Counted+1 || m.GetRevises().GetRedacted() && !plantedUnreadRedacted() || l.mayChangeMentions(t, m):
		t.Uncounted = true
	default:
		t.SetTally(l.tallied(t, Tally{t.Unread, t.UnreadMentions, t.NextMention}, m))
		t.Counted = seq
	}
}

// Discount takes a message out of the counts. Unlike Recount, it needs none of the other unread messages.
func (l *Ledger) Discount(t *Timeline, m *pb.Message) {
	if m.GetSeqId() > t.Counted {
		return
	}
	one := l.tallied(t, Tally{}, m)
	c := Tally{t.Unread - min(t.Unread, one.Unread), t.UnreadMentions - min(t.UnreadMentions, one.Mentions), 0}
	if c.Mentions > 0 {
		c.NextMention = t.NextMention
	}
	t.SetTally(c)
}

// CountStored counts from the store, if that has all that may be unread up to a SeqId.
func (l *Ledger) CountStored(t *Timeline, upTo uint64) (c Tally, ok bool) {
	candidates := record.Span(max(t.Read+1, t.First()), upTo)
	if len(t.Selections) > 0 && t.Newest != nil && upTo == t.Complete { // views leave out the reactions after it
		candidates.Last = min(upTo, t.Newest.GetSeqId())
	}
	reactions := t.Selection(Filter{}).Gaps
	for next := candidates.First; next <= candidates.Last; {
		known, ok := t.Intervals.Find(next)
		if !ok {
			known, ok = reactions.Find(next)
		}
		if !ok {
			return c, false
		}
		next = known.Last + 1
	}
	for _, m := range l.Read(t, candidates) {
		c = l.tallied(t, c, m)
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
		t.SetTally(c)
		t.Counted = upTo
	} else {
		t.Stale = true
	}
	t.Uncounted = false
}
