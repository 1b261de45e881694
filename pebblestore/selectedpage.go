package pebblestore

import (
	"slices"

	"tidemark"
	"tidemark/internal/query"
)

// These bound the time of a read. A page ends early when it has made maxWork steps in the indexes, or when it has
// read maxDroppedBytes of records in vain, each of which counts droppedRecordBytes more than its size, or
// skippedRecordBytes if it was not decoded.
const (
	maxWork            = 50_000
	maxDroppedBytes    = 8 << 20
	droppedRecordBytes = 1 << 10
	skippedRecordBytes = 1 << 7
)

// pager fills a page that selects entries, or has summaries.
type pager struct {
	selection
	page *query.Page
	// records walks the entries that are near each other. previous is the one that was read last.
	records  seriesWalk
	previous tidemark.SeqID
	// size is that of the page so far, and dropped that of the records which were read in vain.
	size, dropped int
}

// readSelected reads from start on, within an interval.
func (v *view) readSelected(
	page *query.Page, start tidemark.SeqID, within interval, direction query.Direction, r *query.Range,
) (err error) {
	if direction == query.Backward && r.Tags == nil && r.Sender == "" && r.ClientTimes == nil {
		if done, err := v.readPlainHistory(page, start, within.first, r); done || err != nil {
			return err
		}
	}
	p := &pager{page: page}
	p.course, p.Range = course{view: v, within: within, direction: direction}, *r
	p.records = seriesWalk{course: &p.course, key: appendMessageKey(nil, page.Head.Number, 0)}
	defer p.close()
	if err := p.begin(page); err != nil {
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
func (p *pager) fill(seq tidemark.SeqID) (err error) {
	for p.within.has(seq) && p.work < maxWork {
		next := p.pass(seq)
		if p.err != nil {
			return p.err
		}
		if next == seq {
			var full bool
			if full, err = p.add(seq); full || err != nil {
				break
			}
			next = p.after(seq, 1)
			p.passed = 0
		}
		seq = next
	}
	if p.within.has(seq) {
		p.page.Next = seq
	}
	return err
}

// record returns that of an entry, and leaves its key in the view. A few steps from the one before cost less than a
// lookup.
func (p *pager) record(seq tidemark.SeqID) ([]byte, error) {
	v, number := p.view, p.page.Head.Number
	near := p.previous != 0 && max(seq, p.previous)-min(seq, p.previous) <= seekSteps
	work := p.work
	defer func() { p.previous, p.work = seq, work }() // the limit and maxDroppedBytes bound these steps
	if near && !v.isOpen(number, seq) && p.records.reach(seq) == seq {
		if record := p.records.value(); p.err == nil {
			v.key = appendMessageKey(v.key[:0], number, seq)
			return firstOf(record), nil
		}
	}
	if p.err != nil {
		return nil, p.err
	}
	return v.record(number, seq)
}

// add adds an entry with what belongs beside it, drops it, or reports that the page ends before it.
func (p *pager) add(seq tidemark.SeqID) (full bool, err error) {
	page, v := p.page, p.view
	// Most candidates after the last one with a wanted client time are none, so a full page looks at them too.
	if full = len(page.Messages) == p.Limit; (full && p.ClientTimes == nil) || p.dropped >= maxDroppedBytes {
		return true, nil
	}
	record, err := p.record(seq)
	if err == nil && p.ClientTimes != nil && missesClientTimes(record, p.ClientTimes) {
		p.dropped += skippedRecordBytes + len(record)
		return false, nil
	}
	var m tidemark.Message
	if err == nil {
		v.ahead = min(p.Limit-len(page.Messages), max(len(page.Messages), 64))
		m, err = v.decode(page.Head.Timeline, v.key, record)
	}
	if refused := isRefusedAsWithheld(err); (err == nil || refused) && !p.wants(&m, refused) {
		p.dropped += droppedRecordBytes + m.Size()
		return false, nil
	}
	if full {
		return true, nil
	}
	var summary tidemark.MessageSummary
	if err == nil && p.options.WithSummaries {
		summary, err = p.onSummarize(seq)
		p.size += summaryBytes(&summary)
	}
	var previous tidemark.Digest
	if err == nil && p.options.WithPreviousDigests {
		previous, err = v.digestBefore(&page.Head, seq)
		p.size += previousDigestBytes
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

// previousDigestBytes is what one of Page.PreviousDigests takes in an answer.
const previousDigestBytes = 2 + len(tidemark.Digest{})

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
