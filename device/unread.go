package device

import (
	"cmp"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// The device counts what is unread as docs/concepts/unread-counts.md defines it. A new message adds one. Anything else
// has it count its store again, or ask the cluster if the store lacks some of what is unread. The inbox has no count.

func (r *ledger) isUnread(t *timeline, m *pb.Message) bool {
	return m.GetSeqId() > t.Read && isAloud(m) && !m.GetRevision().GetRedacted() &&
		!m.GetSource().GetGone() && tidemark.UserOf(m.GetSender()) != r.config.User
}

// tally is what is unread in a timeline.
type tally struct{ unread, mentions, nextMention uint64 }

func (t *timeline) setTally(c tally) {
	t.Unread, t.UnreadMentions, t.NextMention = c.unread, c.mentions, c.nextMention
}

// tallied returns a tally with one more entry.
func (r *ledger) tallied(t *timeline, c tally, m *pb.Message) tally {
	if r.isUnread(t, m) {
		c.unread++
		if TagsOf(m).Mention(tidemark.Principal(r.config.User)) {
			c.mentions++
			c.nextMention = cmp.Or(c.nextMention, m.GetSeqId())
		}
	}
	return c
}

// mayChangeMentions reports whether an entry revises a message that was an unread mention, or is one now.
func (r *ledger) mayChangeMentions(t *timeline, entry *pb.Message) bool {
	return entry.GetRevises().GetSeqId() > t.Read &&
		(t.UnreadMentions > 0 || tidemark.TagsOf(entry.GetAttributes()).Mention(tidemark.Principal(r.config.User)))
}

// count counts the entry at Complete.
func (r *ledger) count(t *timeline, m *pb.Message) {
	switch seq := m.GetSeqId(); {
	case seq <= t.Counted || r.isFeed(t.ID):
	case seq != t.Counted+1 || m.GetRevises().GetRedacted() && !r.plantedUnreadRedacted() || r.mayChangeMentions(t, m):
		t.uncounted = true
	default:
		t.setTally(r.tallied(t, tally{t.Unread, t.UnreadMentions, t.NextMention}, m))
		t.Counted = seq
	}
}

// countStored counts from the store, if that has all that may be unread up to a SeqId.
func (r *ledger) countStored(t *timeline, upTo uint64) (c tally, ok bool) {
	candidates := Interval{max(t.Read+1, t.first()), upTo}
	if len(t.Selections) > 0 && t.Newest != nil && upTo == t.Complete { // views leave out the reactions after it
		candidates.Last = min(upTo, t.Newest.GetSeqId())
	}
	reactions := t.selection(filter{}).Gaps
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
	for _, m := range r.read(t, candidates) {
		c = r.tallied(t, c, m)
	}
	return c, true
}

func (r *ledger) recount(t *timeline) {
	if !t.uncounted || r.isFeed(t.ID) {
		return
	}
	upTo := max(t.Complete, t.Counted)
	if c, ok := r.countStored(t, upTo); ok {
		t.setTally(c)
		t.Counted = upTo
	} else {
		t.Stale = true
	}
	t.uncounted = false
}
