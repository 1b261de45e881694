package views

import (
	"cmp"
	"math"
	"slices"

	"tidemark/device/internal/index"
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/outbox"
	"tidemark/device/internal/record"
)

// A window has two sides, which both begin at its anchor and end at the first entry that the device lacks. So no
// message is missing between them, and the anchor need not be a message.

// maxPassed is how many stored entries without its tag a view reads before it asks the cluster's index instead.
const maxPassed = 256

// side is what the store has of a window in one direction.
type side struct {
	index.Finding
	// pages has what to load next, or nothing.
	pages []ledger.PageWish
	// more is Older or Newer.
	more bool
}

// storedWindow returns a window without counts, and the pages to load next.
func (vs *Views) storedWindow(t *ledger.Timeline, v record.View) (w record.Window, pages []ledger.PageWish) {
	f := ledger.Filter{Tag: v.Tag, WithoutReplies: v.WithoutReplies}
	floor, end := max(t.First(), record.RootOf(v.Tag)+1), vs.endOf(t, v)
	anchor := min(cmp.Or(v.Around, v.Last, end), end)
	older, newer := vs.olderSide(t, f, record.Span(floor, anchor), v.Count), side{}
	if v.Around != 0 {
		newer = vs.newerSide(t, f, record.Span(max(floor, anchor+1), t.Complete), v.After)
	}
	pages = append(older.pages, newer.pages...)
	awaitsAnchor := min(v.Around, t.Announced) > t.Complete && !t.Left // the stream brings it
	w = record.Window{
		Timeline: record.TimelineForApp(t.Timeline),
		Loading:  len(pages) > 0 || awaitsAnchor, Older: older.more, Newer: newer.more,
	}
	t.Void = record.Union(t.Void, record.Union(older.Reactions, newer.Reactions))
	unsure := takeVoid(t, record.Union(older.Void, newer.Void))
	if unsure > 0 && len(pages) == 0 && vs.canSelect(t) {
		first := max(floor, record.Minus(unsure, maxPassed))
		pages = []ledger.PageWish{{Filter: f, Interval: record.Span(first, unsure)}}
	}
	var applied []*record.Operation
	if v.Optimistic {
		applied = vs.outbox.Operations()
	}
	for _, m := range append(older.Messages, newer.Messages...) {
		w.Messages = append(w.Messages, record.MessageForApp(outbox.Revised(m, applied)))
		if vs.blocks.Has(m.GetSender()) {
			w.Blocked = append(w.Blocked, m.GetSeqId())
		}
	}
	w.Pending = slices.DeleteFunc(vs.outbox.ForApp(), func(op record.Operation) bool {
		isOutside := op.Kind == record.Append && (w.Newer || !f.Matches(record.OperationTags(&op)))
		return op.Timeline != t.ID || isOutside || outbox.IsCleared(&t.Timeline, &op)
	})
	return w, pages
}

// maxAwaited is for how many entries of the stream a window waits. Beyond that it fetches its page ahead of them.
const maxAwaited = 100

// endOf returns the last SeqId that a view can show. The stream still brings each entry once and in order.
func (vs *Views) endOf(t *ledger.Timeline, v record.View) uint64 {
	switch {
	case v.Around != 0 || v.Tag != "":
		return t.Complete
	case vs.canSelect(t) && t.Allowance == nil && t.Announced > t.Complete+maxAwaited:
		return t.Announced
	}
	return t.Reach()
}

// maxEarlier bounds the stored intervals in which showEarlier looks for a message.
const maxEarlier = 16

// showEarlier gives an empty window at the end the newest stored messages, and reports whether it did. After a skip,
// the missing ones may not come for long, and never to a user who has left.
func (vs *Views) showEarlier(t *ledger.Timeline, v record.View, w *record.Window) bool {
	atEnd := v.Last == 0 && v.Around == 0 && v.Tag == ""
	if !atEnd || len(w.Messages) > 0 || !w.Loading && !t.Left || vs.ledger.IsFeed(t.ID) {
		return false
	}
	for _, i := range slices.Backward(t.Intervals[max(0, len(t.Intervals)-maxEarlier):]) {
		v.Last = i.Last
		if earlier, _ := vs.storedWindow(t, v); len(earlier.Messages) > 0 {
			w.Messages, w.Blocked, w.Older = earlier.Messages, earlier.Blocked, earlier.Older
			return true
		}
	}
	return false
}

func (vs *Views) olderSide(t *ledger.Timeline, f ledger.Filter, within record.Interval, count int) side {
	s := side{Finding: vs.index.ReadBack(t, f, within, uint64(max(0, count)), vs.patience(t, f))}
	first := s.Next + 1
	if s.Lacks > 0 && first > within.First && !t.Left {
		first -= min(pageSize(s.Finding), first-within.First)
		s.pages = []ledger.PageWish{{Filter: f, Interval: record.Span(first, s.Next)}}
	}
	s.more = first > within.First && (!t.Left || t.Intervals.Has(first-1))
	return s
}

func (vs *Views) newerSide(t *ledger.Timeline, f ledger.Filter, within record.Interval, count int) side {
	s := side{Finding: vs.index.ReadForward(t, f, within, uint64(max(0, count)), vs.patience(t, f))}
	s.more = s.Next <= within.Last && (!t.Left || t.Intervals.Has(s.Next))
	if s.Lacks > 0 && s.more && !t.Left {
		last := s.Next + min(pageSize(s.Finding)-1, within.Last-s.Next)
		s.pages = []ledger.PageWish{{Filter: f, Interval: record.Span(s.Next, last), Forward: true}}
	}
	return s
}

// canSelect reports whether the cluster answers with pages that leave entries out.
func (vs *Views) canSelect(t *ledger.Timeline) bool {
	return vs.link.Up && !t.Left && !t.Refused && !vs.ledger.IsFeed(t.ID)
}

func (vs *Views) patience(t *ledger.Timeline, f ledger.Filter) uint64 {
	if f.Tag != "" && vs.canSelect(t) {
		return maxPassed
	}
	return math.MaxInt
}

// pageSize grows with the entries that did not count, so a long run of them takes few pages.
func pageSize(found index.Finding) uint64 { return max(found.Lacks, found.Uncounted) }

// takeVoid remembers the entries that a window has passed over. It returns the last of them that may have replies
// after all, or 0. A page then tells.
func takeVoid(t *ledger.Timeline, void record.Intervals) (unsure uint64) {
	sure := record.Difference(void, t.Unsummed)
	t.Void = record.Union(t.Void, sure)
	if rest := record.Difference(void, sure); len(rest) > 0 {
		return rest[len(rest)-1].Last
	}
	return 0
}
