// Package views builds the windows that an app shows, and fetches what they lack.
package views

import (
	"cmp"
	"math"
	"slices"

	"tidemark"
	"tidemark/device/internal/blocks"
	"tidemark/device/internal/index"
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/link"
	"tidemark/device/internal/outbox"
	"tidemark/device/internal/record"
	"tidemark/device/internal/stream"
)

// Views reads windows, and asks for their pages and counts.
type Views struct {
	ledger *ledger.Ledger
	index  *index.Index
	link   *link.Link
	blocks *blocks.Blocks
	outbox *outbox.Outbox
	stream *stream.Stream
}

// New returns the part on top of those that it calls.
func New(l *ledger.Ledger, x *index.Index, c *link.Link, b *blocks.Blocks, o *outbox.Outbox, s *stream.Stream) *Views {
	return &Views{ledger: l, index: x, link: c, blocks: b, outbox: o, stream: s}
}

// maxPassed is how many stored entries without its tag a view reads before it asks the cluster's index instead.
const maxPassed = 256

// Validate fails unless a view selects something that a window can show.
func Validate(v record.View) error {
	if v.Tag == "" {
		return nil
	}
	if tags, _ := tidemark.ParseTags(v.Tag); tags.IsReaction() || v.WithoutReplies {
		return tidemark.Invalid("tag", "must not be that of a reaction, or go with WithoutReplies")
	}
	return tidemark.ValidateTag("tag", v.Tag)
}

// Window returns what is stored of a view. fetch is nil, or asks for what it lacks within a step.
func (vs *Views) Window(id string, v record.View) (w record.Window, fetch func()) {
	t := vs.ledger.Timelines[id]
	if t == nil {
		return record.Window{Timeline: record.Timeline{ID: id}}, nil
	}
	w, page := vs.storedWindow(t, v)
	lacking := vs.addCounts(t, v, &w)
	loads := page.Last > 0 && !slices.Contains(t.Pages, page) && !isWanted(t, page.Interval) &&
		(t.Withheld.Until == 0 || !vs.ledger.IsFeed(t.ID)) // an inbox has a hole for each withheld entry
	if !loads && lacking.None() {
		return w, nil
	}
	return w, func() {
		if loads {
			vs.ledger.Change(id).Pages = append(t.Pages, page)
		}
		t.Wished.Summaries = record.Union(t.Wished.Summaries, lacking.Summaries)
		t.Wished.Tags = append(t.Wished.Tags, lacking.Tags...)
		vs.ledger.Pending[id] = t
	}
}

// storedWindow returns a window without counts, and the page to load next, if any.
func (vs *Views) storedWindow(t *ledger.Timeline, v record.View) (w record.Window, page ledger.PageWish) {
	f, patience := ledger.Filter{Tag: v.Tag, WithoutReplies: v.WithoutReplies}, uint64(math.MaxInt)
	canAsk := vs.link.HasTags() && !t.Left && !t.Refused && !vs.ledger.IsFeed(t.ID)
	if v.Tag != "" && canAsk {
		patience = maxPassed
	}
	floor, last := max(t.First(), record.RootOf(v.Tag)+1), min(cmp.Or(v.Last, t.Complete), t.Complete)
	found := vs.index.ReadBack(t, f, record.Span(floor, last), uint64(max(0, v.Count)), patience)
	if seq := takeVoid(t, found.Void); seq > 0 && canAsk && vs.link.HasTerms() {
		page = ledger.PageWish{Filter: f, Interval: record.Span(max(floor, record.Minus(seq, maxPassed)), seq)}
	}
	first := found.Next + 1
	w = record.Window{Timeline: record.TimelineForApp(t.Timeline), Loading: found.Lacks > 0 && first > floor && !t.Left}
	if w.Loading {
		more := max(found.Lacks, found.Passed)
		if vs.link.HasTags() { // the cluster leaves out most of what was passed
			more = max(found.Lacks, found.Uncounted)
		}
		first -= min(more, first-floor)
		page = ledger.PageWish{Filter: f, Interval: record.Span(first, found.Next)}
	}
	w.Older = first > floor && (!t.Left || t.Intervals.Has(first-1))
	for _, m := range found.Messages {
		w.Messages = append(w.Messages, record.MessageForApp(m))
		if vs.blocks.Has(m.GetSender()) {
			w.Blocked = append(w.Blocked, m.GetSeqId())
		}
	}
	w.Pending = slices.DeleteFunc(vs.outbox.ForApp(), func(op record.Operation) bool {
		return op.Timeline != t.ID || op.Kind == record.Append && !f.Matches(record.OperationTags(&op))
	})
	return w, page
}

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

// addCounts gives a window its counts, and returns the outdated ones that no view has wished for yet.
func (vs *Views) addCounts(t *ledger.Timeline, v record.View, w *record.Window) (lacking ledger.Counts) {
	if vs.ledger.IsFeed(t.ID) || t.Complete == 0 {
		return lacking
	}
	lacking.Summaries = vs.summarize(t, w, v.Tag != "")
	if v.Tag != "" {
		w.Tagged = vs.index.ShownCount(t, v.Tag, t.Selection(ledger.Filter{Tag: v.Tag}).Count)
		w.Tagged.Tag = v.Tag
		if v.Last == 0 && !w.Loading && !w.Older { // it has them all, which also holds offline
			w.Tagged.Count = 0
			for _, m := range w.Messages {
				if !m.GetRevision().GetRedacted() {
					w.Tagged.Count++
				}
			}
		}
		if !slices.Contains(t.Fresh.Tags, v.Tag) {
			lacking.Tags = []string{v.Tag}
		}
	}
	if t.Left {
		return ledger.Counts{}
	}
	w.Counting = !lacking.None()
	lacking.Summaries = slices.DeleteFunc(lacking.Summaries, t.Wished.Summaries.Covers)
	if slices.Contains(t.Wished.Tags, v.Tag) {
		lacking.Tags = nil
	}
	return lacking
}

// isWanted reports whether a pull will bring what the store lacks of an interval.
func isWanted(t *ledger.Timeline, i record.Interval) bool {
	return !t.Intervals.Has(i.Last) && record.Union(t.Intervals, t.Wanted).Covers(i)
}

// summarize gives a window its summaries, and returns the messages whose summaries are outdated.
func (vs *Views) summarize(t *ledger.Timeline, w *record.Window, scattered bool) (outdated record.Intervals) {
	stored := map[uint64]index.Summary{}
	if n := len(w.Messages); n > 0 && !scattered {
		vs.index.ReadSummaries(t, record.Span(w.Messages[0].GetSeqId(), w.Messages[n-1].GetSeqId()), stored)
	}
	reacting := map[uint64][]*record.Operation{}
	for _, op := range vs.outbox.Operations() {
		if tags := record.OperationTags(op); op.Timeline == t.ID && op.Reason == "" && !op.Adrift && tags.IsReaction() {
			reacting[record.RefersTo(tags)] = append(reacting[record.RefersTo(tags)], op)
		}
	}
	w.Summaries = map[uint64]tidemark.MessageSummary{}
	for _, m := range w.Messages {
		seq := m.GetSeqId()
		if scattered {
			vs.index.ReadSummaries(t, record.Only(seq), stored)
		}
		s := stored[seq]
		s.SeqID = tidemark.SeqID(seq)
		if !t.Fresh.Summaries.Has(seq) || (s.Replies.Count > 0 || t.CollapsedThreads) && !t.Fresh.Replies.Has(seq) {
			outdated = outdated.With(record.Only(seq))
		}
		for _, op := range reacting[seq] {
			if op.State != record.Sent || op.SeqID > s.At {
				s.React(record.OperationTags(op).Reaction)
			}
		}
		if m.GetRevision().GetRedacted() {
			s.Reactions = nil
		}
		s.Following = t.CollapsedThreads && !t.Left && t.Follows(seq, s.Following)
		if !s.Empty() || s.Following {
			s.Replies = vs.index.ShownCount(t, tidemark.ThreadTag(s.SeqID), s.Replies)
			w.Summaries[seq] = s.MessageSummary
		}
	}
	return outdated
}
