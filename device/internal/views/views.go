// Package views builds the windows that an app shows, and fetches what they lack.
package views

import (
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

// Validate fails unless a view selects something that a window can show.
func Validate(v record.View) error {
	if v.Around != 0 && v.Last != 0 {
		return tidemark.Invalid("around", "must not go with Last")
	}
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
	w, pages := vs.storedWindow(t, v)
	earlier := vs.showEarlier(t, v, &w)
	lacking := vs.addCounts(t, v, &w)
	if earlier { // the page replaces these messages
		lacking = ledger.Counts{}
	}
	pages = slices.DeleteFunc(pages, func(p ledger.PageWish) bool { return isWanted(t, p) })
	loads := len(pages) > 0 &&
		(t.Withheld.Until == 0 || !vs.ledger.IsFeed(t.ID)) // an inbox has a hole for each withheld entry
	if !loads && lacking.None() {
		return w, nil
	}
	return w, func() {
		if loads {
			vs.ledger.Change(id).Pages = append(t.Pages, pages...)
		}
		t.Wished.Summaries = record.Union(t.Wished.Summaries, lacking.Summaries)
		t.Wished.Tags = append(t.Wished.Tags, lacking.Tags...)
		vs.ledger.Pending[id] = t
	}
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
		if v.Last == 0 && !w.Loading && !w.Older && !w.Newer { // it has them all, which also holds offline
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

// isWanted reports whether a page was wished for, or a pull will bring what the store lacks of it.
func isWanted(t *ledger.Timeline, p ledger.PageWish) bool {
	return slices.Contains(t.Pages, p) ||
		!t.Intervals.Has(p.Start()) && record.Union(t.Intervals, t.Wanted).Covers(p.Interval)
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
