// Package index keeps what the device knows of tags: the gaps of each view, and the summaries of messages.
package index

import (
	"cmp"
	"math"
	"slices"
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
	t.Fresh.Summaries = t.Fresh.Summaries.With(one) // whatever refers to it comes later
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

// Finding is the result of ReadBack.
type Finding struct {
	Messages []*pb.Message
	// Next is the SeqId at which it has stopped, and Lacks how many messages it has not found. Passed counts the other
	// entries that it has read, and Uncounted those of them that match the filter.
	Next, Lacks, Passed, Uncounted uint64
	// Void are the entries that it has passed over because of an expiry, by the committed summaries.
	Void record.Intervals
}

// ReadBack returns the last count messages of an interval that match a filter. It stops at an entry that the device
// knows nothing of, or when it has passed patience others. Each read goes at least as far again as the entries that did
// not count, so a long run of edits takes few.
func (x *Index) ReadBack(t *ledger.Timeline, f ledger.Filter, within record.Interval, count, patience uint64) Finding {
	found := Finding{Next: within.Last, Lacks: count}
	skipped := []record.Intervals{t.Selection(f).Gaps, t.Selection(ledger.Filter{}).Gaps, t.Void}
	read, summaries := map[uint64]*pb.Message{}, map[uint64]Summary{}
	var run, void uint64
	for found.Next >= within.First && x.ledger.Failed == nil {
		if gap, skips := findIn(skipped, found.Next); skips {
			found.Next, run = gap.First-1, 0
			continue
		}
		if found.Lacks == 0 || !t.Intervals.Has(found.Next) {
			break
		}
		if run++; read[found.Next] == nil {
			n := max(found.Lacks, found.Passed, void)
			if f.Tag != "" { // the next gap may be near, and full of stored messages
				n = run
			}
			x.readInto(t, record.Span(record.Back(t.Intervals, found.Next, n), found.Next), read, summaries)
		}
		m := read[found.Next]
		if isVoid(m, summaries) {
			found.Void = found.Void.With(record.Only(found.Next))
			found.Next--
			void++
			continue
		}
		matches := f.Matches(record.TagsOf(m))
		if !matches && found.Passed >= patience {
			break
		}
		if matches && m.GetRevises() == nil && !x.ledger.IsParticipation(m) {
			found.Messages = append(found.Messages, m)
		}
		switch found.Next--; {
		case !matches:
			found.Passed++
		case record.IsAloud(m) || f.Tag != "":
			found.Lacks--
		default:
			found.Passed++
			found.Uncounted++
		}
	}
	slices.Reverse(found.Messages)
	return found
}

func findIn(sets []record.Intervals, seq uint64) (record.Interval, bool) {
	for _, set := range sets {
		if i, found := set.Find(seq); found {
			return i, true
		}
	}
	return record.Interval{}, false
}

// readInto reads the entries of an interval, and their summaries if any of them has expired.
func (x *Index) readInto(t *ledger.Timeline, i record.Interval, read map[uint64]*pb.Message, into map[uint64]Summary) {
	entries := x.ledger.Read(t, i)
	for _, m := range entries {
		read[m.GetSeqId()] = m
	}
	if slices.ContainsFunc(entries, record.IsExpired) {
		x.ReadSummaries(t, i, into)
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
