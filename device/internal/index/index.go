// Package index keeps what the device knows of tags: the gaps of each view, and the summaries of messages.
package index

import (
	"cmp"
	"math"
	"time"

	"tidemark"
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// Index reads and writes the selections and summaries of a ledger.
type Index struct {
	ledger *ledger.Ledger
}

// New returns the part on top of those that it calls.
func New(l *ledger.Ledger) *Index {
	return &Index{ledger: l}
}

// Beyond maxSelections, a timeline forgets those that were last fetched more than selectionLife ago.
const maxSelections, selectionLife = 16, time.Minute

// StoreSelection replaces the selection with the same filter, and forgets old ones.
func (x *Index) StoreSelection(t *ledger.Timeline, s record.Selection) {
	var kept []record.Selection
	s.FetchedMillis = x.ledger.Now.UnixMilli()
	for i, other := range t.Selections {
		old := len(t.Selections)-i > maxSelections && s.FetchedMillis-other.FetchedMillis > selectionLife.Milliseconds()
		switch {
		case ledger.FilterOf(other) == ledger.FilterOf(s):
		case old && other.Tag != "":
			t.Fresh.Tags = record.Without(t.Fresh.Tags, other.Tag)
		default:
			kept = append(kept, other)
		}
	}
	t.Selections = append(kept, s)
}

// Note takes the entry at Complete, before it revises anything.
func (x *Index) Note(t *ledger.Timeline, m *pb.Message) {
	if x.ledger.IsFeed(t.ID) {
		return
	}
	tags, one := record.TagsOf(m), record.Only(m.GetSeqId())
	if !t.Untold.Has(m.GetSeqId()) { // whatever refers to it comes later
		t.Fresh.Summaries = t.Fresh.Summaries.With(one)
	}
	t.Untold = t.Untold.Without(record.Span(1, m.GetSeqId()))
	if tags.IsReaction() {
		t.NoteQuiet(one)
	}
	if t.CollapsedThreads && !x.ledger.Mentions(m) {
		t.Fresh.Replies = t.Fresh.Replies.With(one)
	}
	outdateTags(t, tags)
	t.ChangeGaps(func(s record.Selection) record.Intervals {
		if s.Tag == "" || tags.Has(s.Tag) {
			return s.Gaps
		}
		return s.Gaps.With(one)
	})
	if tags.Thread != 0 && !m.GetRevision().GetRedacted() {
		x.noteReply(t, uint64(tags.Thread), m.GetSeqId())
	}
	if tags.IsReaction() && x.ledger.IsUsers(m) {
		x.keepOwnReaction(t, m.GetSeqId(), tags.Reaction)
	}
	if m.GetSource() == nil && m.GetRevises() != nil {
		x.noteRevision(t, m)
	}
}

// NoteCrossed takes reactions and superseded revisions that the stream passes without having them.
func (x *Index) NoteCrossed(t *ledger.Timeline, crossed record.Interval) {
	if x.ledger.IsFeed(t.ID) {
		return
	}
	if t.Subscribed && t.GetsCounts {
		t.OwedTo = crossed.Last
	} else {
		t.OutdateSummaries(record.Everything)
	}
	t.NoteQuiet(crossed)
	// Nothing refers to them. With them, the fresh counts and the gaps of tags stay few intervals.
	t.Fresh.Summaries, t.Fresh.Replies = t.Fresh.Summaries.With(crossed), t.Fresh.Replies.With(crossed)
	x.StoreSelection(t, t.Selection(ledger.Filter{}))
	t.ChangeGaps(func(s record.Selection) record.Intervals {
		if s.WithoutReplies {
			return s.Gaps
		}
		return s.Gaps.With(crossed)
	})
}

// noteRevision takes an entry that may move its message into a view, or out of a count.
func (x *Index) noteRevision(t *ledger.Timeline, entry *pb.Message) {
	about, tags := entry.GetRevises(), record.ContentTags(entry)
	one := record.Only(about.GetSeqId())
	t.Unrevised = t.Unrevised.Without(one)
	t.ChangeGaps(func(s record.Selection) record.Intervals {
		// The gaps of the zero filter are reactions and expired messages, which no revision brings back.
		if f := ledger.FilterOf(s); f == (ledger.Filter{}) || !f.Matches(tags) || about.GetExpired() {
			return s.Gaps
		}
		return s.Gaps.Without(one)
	})
	old := x.ledger.Get(t, about.GetSeqId())
	// Its earlier tags may not be known.
	if old == nil || record.IsBlank(old) || old.GetRevision().GetRevision()+1 != about.GetRevision() {
		t.Fresh, t.Asking = ledger.Counts{}, ledger.Counts{}
	}
	outdateTags(t, record.TagsOf(old))
	outdateTags(t, tags)
}

// outdateTags follows a message that has got or lost these tags.
func outdateTags(t *ledger.Timeline, tags tidemark.Tags) {
	for tag := range tags.All() {
		for _, c := range []*ledger.Counts{&t.Fresh, &t.Asking} {
			c.Summaries = c.Summaries.Without(record.Only(record.RefersTo(tags)))
			c.Tags = record.Without(c.Tags, tag)
		}
	}
}

// ShownCount applies the unsent mark and the floor to a count of the cluster, as far as the store allows.
func (x *Index) ShownCount(t *ledger.Timeline, tag string, c tidemark.TagCount) tidemark.TagCount {
	if uint64(c.Last) < t.First() {
		return tidemark.TagCount{}
	}
	c.Read = max(c.Read, t.UnsentMark(tag))
	if record.RootOf(tag) != 0 {
		c.Read = max(c.Read, tidemark.SeqID(t.RepliesRead()))
	}
	unread := record.Span(max(uint64(c.Read)+1, t.First()), uint64(c.Last))
	if c.Unread == 0 || uint64(c.FirstUnread) >= unread.First {
		return c
	}
	found := x.ReadBack(t, ledger.Filter{Tag: tag}, unread, math.MaxInt, math.MaxInt)
	if found.Next >= unread.First {
		return c
	}
	c.Unread, c.FirstUnread = 0, 0
	for _, m := range found.Messages {
		if x.ledger.Counts(m) {
			c.Unread++
			c.FirstUnread = cmp.Or(c.FirstUnread, tidemark.SeqID(m.GetSeqId()))
		}
	}
	return c
}
