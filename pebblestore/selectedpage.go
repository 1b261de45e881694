package pebblestore

import (
	"slices"

	"tidemark"
	"tidemark/internal/query"
)

// These bound the time of a read. A page ends early when the indexes have left out maxLeftOut entries, or when it has
// read maxDroppedBytes of records in vain, each of which counts droppedRecordBytes more than its size.
const (
	maxLeftOut         = 50_000
	maxDroppedBytes    = 8 << 20
	droppedRecordBytes = 1 << 10
)

// pager fills a page that selects entries, or has summaries.
type pager struct {
	selection
	page *query.Page
	// size is that of the page so far, and dropped that of the records which were read in vain.
	size, dropped int
}

// readSelected reads from start on, within an interval.
func (v *view) readSelected(
	page *query.Page, start tidemark.SeqID, within interval, direction query.Direction, r *query.Range,
) (err error) {
	if direction == query.Backward && r.Tags == nil && r.Sender == "" {
		if done, err := v.readPlainHistory(page, start, within.first, r); done || err != nil {
			return err
		}
	}
	p := pager{page: page}
	if p.selection, err = v.newSelection(page, within, direction, r); err != nil {
		return err
	}
	if err := p.fill(start); err != nil {
		return err
	}
	page.More = page.Next != 0
	if direction == query.Backward {
		slices.Reverse(page.Messages)
		slices.Reverse(page.Summaries)
		slices.Reverse(page.PreviousDigests)
	}
	switch {
	case len(page.Messages) > 0:
		page.PreviousDigest, err = v.digestBefore(&page.Head, page.Messages[0].SeqID)
	case p.hasGaps():
		// An empty selection has no place in the chain.
	case direction == query.Forward:
		page.PreviousDigest, err = v.digestBefore(&page.Head, start)
	default:
		page.PreviousDigest, err = v.digestBefore(&page.Head, within.first)
	}
	return err
}

// readPlainHistory reads a backward page of messages with one iterator, which is cheaper than a selection. It leaves
// the page empty and reports false if a selection might leave one of its entries out.
func (v *view) readPlainHistory(page *query.Page, last, lowest tidemark.SeqID, r *query.Range) (done bool, err error) {
	entries, err := v.counter(&page.Head)
	if err != nil || last < lowest || !entries.onlyMessages() {
		return false, err
	}
	err = v.readBackward(page, last, lowest, r)
	if err != nil && !isRefusedAsWithheld(err) {
		return false, err
	}
	done = err == nil
	for i := 0; i < len(page.Messages) && done; i++ {
		m := &page.Messages[i]
		tags, _ := m.Tags()
		revised := m.Revises != nil || m.Revision != nil
		done = !revised && m.Withheld == nil && !tags.IsReaction() && (m.Source == nil || !m.Source.Gone)
	}
	if !done {
		page.Messages, page.PreviousDigest = page.Messages[:0], tidemark.Digest{}
	} else if page.More {
		page.Next = last - tidemark.SeqID(len(page.Messages))
	}
	return done, nil
}

// fill sets the page's Next if it stops before the end of the interval.
func (p *pager) fill(next tidemark.SeqID) error {
	for p.within.has(next) {
		if p.leftOut >= maxLeftOut {
			p.page.Next = next
			return nil
		}
		seqs, after, err := p.choose(next)
		if err != nil {
			return err
		}
		p.view.ahead = min(len(seqs), p.Limit-len(p.page.Messages))
		for _, seq := range seqs {
			if full, err := p.add(seq); full || err != nil {
				p.page.Next = seq
				return err
			}
		}
		next = after
	}
	return nil
}

// add adds an entry with what belongs beside it, drops it, or reports that the page ends before it.
func (p *pager) add(seq tidemark.SeqID) (full bool, err error) {
	page, v := p.page, p.view
	if len(page.Messages) == p.Limit || p.dropped >= maxDroppedBytes {
		return true, nil
	}
	m, err := v.message(page.Head.Timeline, page.Head.Number, seq)
	if refused := isRefusedAsWithheld(err); (err == nil || refused) && !p.wants(&m, refused) {
		p.dropped += droppedRecordBytes + m.Size()
		return false, nil
	}
	var summary tidemark.MessageSummary
	if err == nil && p.options.WithSummaries {
		summary, err = p.onSummarize(seq)
		p.size += summaryBytes(&summary)
	}
	var previous tidemark.Digest
	if err == nil && p.options.WithPreviousDigests {
		previous, err = v.digestBefore(&page.Head, seq)
		p.size += 2 + len(previous)
	}
	if err != nil && p.dropped > 0 && v.shortens(err) { // even an empty page has made progress
		return true, nil
	}
	if full, err = v.addDecoded(page, &m, err, p.MaxBytes, &p.size); full || err != nil {
		return full, err
	}
	if !summary.Empty() && m.Withheld == nil {
		page.Summaries = append(page.Summaries, summary)
	}
	if p.options.WithPreviousDigests {
		page.PreviousDigests = append(page.PreviousDigests, previous)
	}
	return false, nil
}

// summaryBytes returns an upper bound of what a summary takes in an answer.
func summaryBytes(s *tidemark.MessageSummary) int {
	const summary, reaction = 72, 16 // tags, lengths and numbers
	if s.Empty() {
		return 0
	}
	size := summary
	for _, r := range s.Reactions {
		size += reaction + len(r.Key)
	}
	return size
}
