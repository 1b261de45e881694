package search

import (
	"context"
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"

	blevesearch "github.com/blevesearch/bleve/v2/search"
	"github.com/blevesearch/bleve/v2/search/searcher"
	bleveapi "github.com/blevesearch/bleve_index_api"
)

// unscored turns Bleve's scores off. They weigh a word by how rare it is in the whole index, so they would tell a
// caller how many of the documents that it may not read have the word.
var unscored = blevesearch.SearcherOptions{Score: "none"}

// each visits the documents that match, in no order. Unless within is nil, they have one of its tags.
func (q *query) each(ctx context.Context, reader bleveapi.IndexReader, within []string, visit func(rank)) error {
	matches, err := q.searcher(ctx, reader, within)
	if err != nil {
		return err
	}
	defer matches.Close()
	ranker, err := newRanker(ctx, reader, slices.Concat(q.wanted...))
	if err != nil {
		return err
	}
	defer ranker.close()
	pool := blevesearch.NewDocumentMatchPool(matches.DocumentMatchPoolSize()+1, 0)
	state := &blevesearch.SearchContext{DocumentMatchPool: pool, IndexReader: reader}
	for ctx.Err() == nil {
		match, err := matches.Next(state)
		if match == nil || err != nil {
			return err
		}
		r, err := ranker.rank(match.IndexInternalID)
		if err != nil {
			return err
		}
		if q.since <= r.nanos && r.nanos < q.until && strings.HasPrefix(r.id, q.prefix) {
			if fits, err := q.fitsPhrases(reader, r.id); err != nil {
				return err
			} else if fits {
				visit(r)
			}
		}
		pool.Put(match)
	}
	return ctx.Err()
}

func isPhrase(terms []string) bool { return len(terms) > 1 }

// fitsPhrases reads the text. Bleve's phrase search takes quadratic time if a word repeats, and cannot be stopped.
func (q *query) fitsPhrases(reader bleveapi.IndexReader, id string) (bool, error) {
	if !slices.ContainsFunc(q.wanted, isPhrase) && !slices.ContainsFunc(q.unwanted, isPhrase) {
		return true, nil
	}
	hit, err := load(reader, id)
	if err != nil {
		return false, err
	}
	tokens := analyzer{}.Analyze([]byte(textOf(hit)))
	has := func(phrase []string) bool {
		for i := range tokens {
			if beginsWith(tokens[i:], phrase) {
				return true
			}
		}
		return false
	}
	lacks := func(phrase []string) bool { return !has(phrase) }
	return !slices.ContainsFunc(q.wanted, lacks) && !slices.ContainsFunc(q.unwanted, has), nil
}

func (q *query) searcher(
	ctx context.Context, reader bleveapi.IndexReader, within []string,
) (_ blevesearch.Searcher, failed error) {
	add := func(to *[]blevesearch.Searcher) func(blevesearch.Searcher, error) {
		return func(s blevesearch.Searcher, err error) { *to, failed = append(*to, s), errors.Join(failed, err) }
	}
	var must, mustNot []blevesearch.Searcher
	for _, tag := range q.tags {
		add(&must)(searcher.NewTermSearcher(ctx, reader, tag, fieldTags, 1, unscored))
	}
	if within != nil {
		add(&must)(searcher.NewMultiTermSearcher(ctx, reader, within, fieldTags, 1, unscored, false))
	}
	for _, term := range slices.Concat(q.wanted...) {
		add(&must)(searcher.NewTermSearcher(ctx, reader, term, fieldText, 1, unscored))
	}
	for _, terms := range q.unwanted {
		if !isPhrase(terms) {
			add(&mustNot)(searcher.NewTermSearcher(ctx, reader, terms[0], fieldText, 1, unscored))
		}
	}
	if failed != nil {
		return nil, failed
	}
	all, err := searcher.NewConjunctionSearcher(ctx, reader, must, unscored)
	if err != nil || len(mustNot) == 0 {
		return all, err
	}
	excluded, err := searcher.NewDisjunctionSearcher(ctx, reader, mustNot, 1, unscored)
	if err != nil {
		return nil, err
	}
	return searcher.NewBooleanSearcher(ctx, reader, all, nil, excluded, unscored)
}

// ranker reads the ranks of documents that have all of some terms, in the order of the index.
type ranker struct {
	reader  bleveapi.IndexReader
	times   bleveapi.DocValueReader
	terms   []bleveapi.TermFieldReader
	posting bleveapi.TermFieldDoc
}

func newRanker(ctx context.Context, reader bleveapi.IndexReader, terms []string) (k *ranker, err error) {
	k = &ranker{reader: reader}
	for _, term := range terms {
		postings, err := reader.TermFieldReader(ctx, []byte(term), fieldText, true, true, false)
		if err != nil {
			return nil, err
		}
		k.terms = append(k.terms, postings)
	}
	k.times, err = reader.DocValueReader([]string{fieldTime})
	return k, err
}

func (k *ranker) close() {
	for _, postings := range k.terms {
		_ = postings.Close() // it only returns memory
	}
}

// rank scores a document by the square root of the share of its words that each term makes up.
func (k *ranker) rank(id bleveapi.IndexInternalID) (r rank, err error) {
	for _, postings := range k.terms {
		if _, err := postings.Advance(id, k.posting.Reset()); err != nil {
			return r, err
		}
		r.score += math.Sqrt(float64(k.posting.Freq)) * k.posting.Norm
	}
	if r.id, err = k.reader.ExternalID(id); err != nil {
		return r, err
	}
	visited := k.times.VisitDocValues(id, func(_ string, value []byte) {
		r.nanos, err = strconv.ParseInt(string(value), 10, 64)
	})
	return r, errors.Join(visited, err)
}
