package search

import (
	"context"
	"iter"
	"math"
	"slices"
	"strings"

	"github.com/RoaringBitmap/roaring/v2"
	segmentapi "github.com/blevesearch/scorch_segment_api/v2"
)

// matcher runs a query on one segment, with bitmaps of documents. It uses none of Bleve's searchers:
//
//   - Their scores weigh a word by how rare it is in the whole index. That would tell a caller how many of the
//     documents that it may not read have the word.
//   - Their phrase search takes quadratic time if a word repeats, and cannot be stopped.
//   - They take many times longer for each match.
type matcher struct {
	segment
	ctx context.Context
	// failed is the first error. After it, the results of all methods are meaningless.
	failed error
}

// ok notes an error, and reports whether there has been none.
func (m *matcher) ok(err error) bool {
	if m.failed == nil {
		m.failed = err
	}
	return m.failed == nil
}

// collect offers the matches to best, and returns their number. It leaves out the timelines that are known to be
// hidden. It reads the id of a match only if the match may be among the best.
func (m *matcher) collect(q *query, v *sight, best *selection) uint64 {
	matches := m.matches(q, &q.phrases, v)
	for i := range q.respelled {
		matches = roaring.Or(matches, m.matches(q, &q.respelled[i], v))
	}
	if matches.IsEmpty() {
		return 0
	}
	var terms []*cursor
	for _, term := range slices.Concat(q.wanted...) {
		terms = append(terms, m.cursor(term, false))
	}
	for doc := range roaring.Values(matches) {
		r := rank{Nanos: m.nanos[doc]}
		if q.order.ByScore {
			r.Score = score(terms, doc)
		}
		if best.mayTake(r) {
			best.offer(rank{Score: score(terms, doc), Nanos: r.Nanos, ID: m.idOf(doc)})
		}
		if !m.ok(m.ctx.Err()) {
			break
		}
	}
	return matches.GetCardinality()
}

func (m *matcher) idOf(doc uint32) string {
	id, err := m.DocID(uint64(doc))
	m.ok(err)
	return string(id)
}

// matches applies the cheapest conditions first.
func (m *matcher) matches(q *query, p *phrases, v *sight) *roaring.Bitmap {
	docs := m.having(m.DocNumbersLive(), fieldTags, q.tags)
	docs = m.having(docs, fieldText, slices.Concat(p.wanted...))
	if docs.IsEmpty() || !m.ok(m.loadColumns()) {
		return roaring.New()
	}
	if m.expiries != nil {
		docs = m.filter(docs, func(doc uint32) bool { return m.expiries[doc] == 0 || q.now < m.expiries[doc] })
	}
	if !v.all || q.prefix != "" || q.since != math.MinInt64 || q.until != math.MaxInt64 || len(q.lifetimes) > 0 {
		docs = m.filter(docs, func(doc uint32) bool {
			nanos, timeline := m.nanos[doc], m.timelineOf(doc)
			return q.since <= nanos && nanos < q.until && strings.HasPrefix(timeline, q.prefix) &&
				!q.lifetimes.hasExpired(timeline, nanos, q.now) &&
				!v.hides(timeline, func() string { return m.idOf(doc) })
		})
	}
	for _, phrase := range p.wanted {
		docs = m.inARow(docs, phrase)
	}
	for _, phrase := range p.unwanted {
		excluded := m.withPhrase(docs, phrase)
		docs = roaring.AndNot(docs, roaring.AndNot(excluded, m.withPhrase(excluded, asOption(phrase))))
	}
	return docs
}

// withPhrase returns those of docs that have a phrase.
func (m *matcher) withPhrase(docs *roaring.Bitmap, phrase []string) *roaring.Bitmap {
	return m.inARow(m.having(docs, fieldText, phrase), phrase)
}

// having returns those of docs that have all terms in a field.
func (m *matcher) having(docs *roaring.Bitmap, field string, terms []string) *roaring.Bitmap {
	for i := 0; i < len(terms) && !docs.IsEmpty(); i++ {
		docs = roaring.And(docs, m.documents(field, terms[i]))
	}
	return docs
}

func (m *matcher) documents(field, term string) *roaring.Bitmap {
	if prefix, ok := strings.CutSuffix(term, wildcard); ok && field == fieldText {
		union := roaring.New()
		m.ok(m.eachTerm(m.ctx, field, prefix, func(_ string, docs *roaring.Bitmap) { union.Or(docs) }))
		return union
	}
	if list, err := m.postings(field, term); m.ok(err) {
		return documentsOf(list)
	}
	return roaring.New()
}

func (m *matcher) filter(docs *roaring.Bitmap, keep func(doc uint32) bool) *roaring.Bitmap {
	kept := roaring.New()
	for doc := range roaring.Values(docs) {
		if !m.ok(m.ctx.Err()) {
			break
		}
		if keep(doc) {
			kept.Add(doc)
		}
	}
	return kept
}

// inARow returns those of docs that have a phrase. All of docs must have all its terms.
func (m *matcher) inARow(docs *roaring.Bitmap, phrase []string) *roaring.Bitmap {
	if len(phrase) == 1 || docs.IsEmpty() {
		return docs
	}
	last := len(phrase) - 1
	if prefix, ok := strings.CutSuffix(phrase[last], wildcard); ok {
		return m.followedBy(docs, phrase[:last], prefix)
	}
	locations := m.locationsOf(phrase)
	return m.filter(docs, func(doc uint32) bool {
		for range rowsIn(locations(doc)) {
			return true
		}
		return false
	})
}

// place is a position in a document. Places sort by document first.
type place uint64

func placeOf(doc uint32, position uint64) place { return place(doc)<<32 | place(position) }

// maxPlaces bounds the memory of followedBy, beyond the places of one document.
const maxPlaces = 1 << 20

// followedBy returns those of docs in which a word with a prefix follows a phrase without a wildcard. It reads the
// positions of the phrase once, however many words have the prefix.
func (m *matcher) followedBy(docs *roaring.Bitmap, phrase []string, prefix string) *roaring.Bitmap {
	found, open, locations := roaring.New(), roaring.New(), m.locationsOf(phrase)
	var next []place
	for doc := range roaring.Values(docs) {
		if !m.ok(m.ctx.Err()) {
			break
		}
		before := len(next)
		for start := range rowsIn(locations(doc)) {
			next = append(next, placeOf(doc, start+uint64(len(phrase))))
		}
		if len(next) > before {
			open.Add(doc)
		}
		if len(next) >= maxPlaces {
			found.Or(m.withPrefixAt(open, next, prefix))
			open, next = roaring.New(), next[:0]
		}
	}
	if len(next) > 0 {
		found.Or(m.withPrefixAt(open, next, prefix))
	}
	return found
}

// withPrefixAt returns those of docs that have a word with a prefix at one of some sorted places.
func (m *matcher) withPrefixAt(docs *roaring.Bitmap, places []place, prefix string) *roaring.Bitmap {
	found := roaring.New()
	m.ok(m.eachTerm(m.ctx, fieldText, prefix, func(term string, having *roaring.Bitmap) {
		open := roaring.AndNot(roaring.And(docs, having), found)
		if open.IsEmpty() {
			return
		}
		word := m.cursor(term, true)
		found.Or(m.filter(open, func(doc uint32) bool {
			return slices.ContainsFunc(word.locations(doc), func(l segmentapi.Location) bool {
				_, is := slices.BinarySearch(places, placeOf(doc, l.Pos()))
				return is
			})
		}))
	}))
	return found
}

// locationsOf returns a function that gives the locations of each term of a phrase without a wildcard. Call it with
// documents in ascending order. Its result is good until the next call.
func (m *matcher) locationsOf(phrase []string) func(doc uint32) [][]segmentapi.Location {
	terms := map[string]*cursor{} // a term that repeats is decoded once
	for _, term := range phrase {
		if terms[term] == nil {
			terms[term] = m.cursor(term, true)
		}
	}
	locations := make([][]segmentapi.Location, len(phrase))
	return func(doc uint32) [][]segmentapi.Location {
		for i, term := range phrase {
			locations[i] = terms[term].locations(doc)
		}
		return locations
	}
}

// rowsIn yields the start of each chain in which every list has the position after that of the list before it. The
// lists must be in ascending order. It consumes them, and passes each location at most once.
func rowsIn(lists [][]segmentapi.Location) iter.Seq[uint64] {
	return func(yield func(uint64) bool) {
		start := uint64(0)
		for i, agreed := 0, 0; ; i = (i + 1) % len(lists) {
			want := start + uint64(i)
			for len(lists[i]) > 0 && lists[i][0].Pos() < want {
				lists[i] = lists[i][1:]
			}
			if len(lists[i]) == 0 {
				return
			}
			if position := lists[i][0].Pos(); position > want {
				start = position - uint64(i)
				agreed = 0
			}
			if agreed++; agreed < len(lists) {
				continue
			}
			if !yield(start) {
				return
			}
			start++
			agreed = 0
		}
	}
}

// score adds up, for each term, the square root of the share of a document's words that the term makes up. A term with
// a wildcard has no postings, and adds nothing.
func score(terms []*cursor, doc uint32) (sum float64) {
	for _, term := range terms {
		if p := term.posting(doc); p != nil {
			sum += math.Sqrt(float64(p.Frequency())) * p.Norm()
		}
	}
	return sum
}

// cursor reads the postings of a term of the text. It can only move to later documents.
type cursor struct {
	matcher *matcher
	// rest is nil at the end, and current is nil before the start.
	rest    segmentapi.PostingsIterator
	current segmentapi.Posting
}

func (m *matcher) cursor(term string, withLocations bool) *cursor {
	c := &cursor{matcher: m}
	if list, err := m.postings(fieldText, term); m.ok(err) {
		c.rest = list.Iterator(true, true, withLocations, nil)
	}
	return c
}

// posting returns nil if the document lacks the term.
func (c *cursor) posting(doc uint32) segmentapi.Posting {
	if c.rest != nil && (c.current == nil || c.current.Number() < uint64(doc)) {
		var err error
		if c.current, err = c.rest.Advance(uint64(doc)); !c.matcher.ok(err) || c.current == nil {
			c.rest = nil
		}
	}
	if c.rest == nil || c.current.Number() != uint64(doc) {
		return nil
	}
	return c.current
}

func (c *cursor) locations(doc uint32) []segmentapi.Location {
	if p := c.posting(doc); p != nil {
		return p.Locations()
	}
	return nil
}
