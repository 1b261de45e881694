package pebblestore

import (
	"slices"

	"tidemark"
	"tidemark/internal/query"
)

// maxLeftOut bounds the entries that one page passes over, and with that the time of a read.
const maxLeftOut = 50_000

// tagPager fills a page with tidemark.TagOptions. The index chooses the entries, so no other one is read or fetched.
type tagPager struct {
	tagReader
	*tidemark.TagOptions
	page      *query.Page
	direction query.Direction
	limit     int
	maxBytes  int
	size      int
}

func (v *view) readTagged(page *query.Page, start tidemark.SeqID, direction query.Direction, r *query.Range) error {
	p := tagPager{
		tagReader: v.tagReader(&page.Head, page.Floor, r.Tags.User), TagOptions: r.Tags,
		page: page, direction: direction, limit: r.Limit, maxBytes: r.MaxBytes,
	}
	if err := p.withThreads(&page.Head, r.Tags.User); err != nil {
		return err
	}
	if direction == query.Forward {
		start = max(start, p.first)
	} else {
		start = min(start, p.last)
	}
	choose := p.chooseOthers
	if len(p.Tags) > 0 {
		choose = p.chooseTagged
	}
	seqs, err := choose(start)
	if err != nil {
		return err
	}
	v.ahead = len(seqs)
	for _, seq := range seqs {
		if full, err := p.add(seq); err != nil {
			return err
		} else if full {
			page.Next = seq
			break
		}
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
	case len(p.Tags) > 0 || p.WithoutReactions || p.WithoutReplies || p.WithoutExpired:
		// An empty selection has no place in the chain.
	case direction == query.Forward:
		page.PreviousDigest = page.Head.Digest
	default:
		page.PreviousDigest, err = v.digestBefore(&page.Head, p.first)
	}
	return err
}

func (p *tagPager) sees(seq tidemark.SeqID) bool { return seq >= p.first && seq <= p.last }

// chooseTagged returns messages with one of the tags, in the direction of the read: one more than a page, if it can.
func (p *tagPager) chooseTagged(start tidemark.SeqID) (seqs []tidemark.SeqID, err error) {
	var stops []tidemark.SeqID
	for _, name := range p.names() {
		s, enough, leftOut := tagSeries{p.number, seriesTag, name}, len(seqs)+p.limit+1, 0
		err := p.view.walkClasses(s, start, p.direction, func(seq tidemark.SeqID, c tagClass) bool {
			switch {
			case !p.sees(seq):
				return false
			case leftOut == maxLeftOut:
				stops = append(stops, seq)
				return false
			case p.WithoutExpired && c.flags&classExpired != 0:
				leftOut++
			default:
				seqs = append(seqs, seq)
			}
			return len(seqs) < enough
		})
		if err != nil {
			return nil, err
		}
	}
	seqs = append(seqs, stops...)
	slices.Sort(seqs)
	if p.direction == query.Backward {
		slices.Reverse(seqs)
	}
	if i := slices.IndexFunc(seqs, func(seq tidemark.SeqID) bool { return slices.Contains(stops, seq) }); i >= 0 {
		p.page.Next = seqs[i]
		seqs = seqs[:i]
	}
	return slices.Compact(seqs), nil
}

// names returns the series of the tags, and those of the redacted replies of threads.
func (p *tagPager) names() (names []tagName) {
	for _, tag := range p.Tags {
		names = append(names, nameOfTag(tag))
		if parsed, _ := tidemark.ParseTags(tag); parsed.Thread != 0 {
			names = append(names, recalledIn(parsed.Thread))
		}
	}
	return names
}

// hasVanished reports whether an entry is left out as expired. It may be called during a walk. After an error the
// entry stays, and reading it or its summary reports that.
func (p *tagPager) hasVanished(seq tidemark.SeqID, c tagClass) bool {
	if !p.WithoutExpired || c.flags&classExpired == 0 {
		return false
	}
	replies := tagSeries{p.number, seriesTag, nameOfTag(tidemark.ThreadTag(seq))}
	first, err := p.view.openSources().view.firstIn(replies, seq)
	return err == nil && first == 0
}

// chooseOthers is chooseTagged for the entries that are not left out. It sets the page's Next if it stops early.
func (p *tagPager) chooseOthers(next tidemark.SeqID) (seqs []tidemark.SeqID, err error) {
	step := tidemark.SeqID(1)
	if p.direction == query.Backward {
		step = -step
	}
	wantsMore := func() bool { return p.sees(next) && len(seqs) <= p.limit }
	unwanted, leftOut := flagIf(p.WithoutReactions, classReaction)|flagIf(p.WithoutReplies, classReply), 0
	err = p.view.walkClasses(tagSeries{number: p.number}, next, p.direction, func(seq tidemark.SeqID, c tagClass) bool {
		for ; next != seq && wantsMore(); next += step {
			seqs = append(seqs, next)
		}
		if wantsMore() && (c.flags&unwanted != 0 || p.hasVanished(seq, c)) {
			next += step
			leftOut++
		}
		return wantsMore() && leftOut < maxLeftOut
	})
	if leftOut == maxLeftOut && p.sees(next) {
		p.page.Next = next
		return seqs, err
	}
	for ; wantsMore(); next += step {
		seqs = append(seqs, next)
	}
	return seqs, err
}

// add adds an entry with what belongs beside it, or reports that the page ends before it.
func (p *tagPager) add(seq tidemark.SeqID) (full bool, err error) {
	page, v := p.page, p.view
	if len(page.Messages) == p.limit {
		return true, nil
	}
	var summary tidemark.MessageSummary
	if p.WithSummaries {
		summary, err = p.summary(seq)
		p.size += summaryBytes(&summary)
	}
	var previous tidemark.Digest
	if err == nil && p.WithPreviousDigests {
		previous, err = v.digestBefore(&page.Head, seq)
		p.size += 2 + len(previous)
	}
	var record []byte
	if err == nil {
		record, err = v.record(p.number, seq)
	}
	if full, err = v.addRecord(page, record, err, p.maxBytes, &p.size); full || err != nil {
		return full, err
	}
	if !summary.Empty() && page.Messages[len(page.Messages)-1].Withheld == nil {
		page.Summaries = append(page.Summaries, summary)
	}
	if p.WithPreviousDigests {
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
