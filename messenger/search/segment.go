package search

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"sync"

	"github.com/RoaringBitmap/roaring/v2"
	"github.com/blevesearch/bleve/v2/index/scorch"
	bleveapi "github.com/blevesearch/bleve_index_api"
	segmentapi "github.com/blevesearch/scorch_segment_api/v2"
)

// snapshot is the index at one moment.
type snapshot struct {
	bleveapi.IndexReader
	segments []segment
}

func (s *snapshot) has(id string) (bool, error) {
	d, err := s.Document(id)
	return d != nil, err
}

// segment is an immutable part of the index. It numbers its documents from 0. A removed document stays in it, marked
// as deleted, until a merge replaces the segment.
type segment struct {
	*scorch.SegmentSnapshot
	*columns
}

// columns have what a query needs of every match, by the number of the document. Reading it from the segment for each
// match would take most of a query's time.
type columns struct {
	once sync.Once
	err  error
	// nanos are the server times.
	nanos []int64
	// expiries are 0 for messages that last. The column is nil if all of them do.
	expiries []int64
	// timelines are indexes of names.
	timelines []uint32
	names     []string
}

// columnCache keeps the columns of a segment for as long as the index has the segment.
type columnCache struct {
	mu   sync.Mutex
	byID map[uint64]*columns
}

// snapshotOf returns a snapshot that the caller must close.
func (c *columnCache) snapshotOf(engine *scorch.Scorch) (*snapshot, error) {
	c.mu.Lock() // before the snapshot is taken, or an older one could evict the columns of a newer one
	defer c.mu.Unlock()
	reader, err := engine.Reader()
	if err != nil {
		return nil, err
	}
	taken, kept := &snapshot{IndexReader: reader}, map[uint64]*columns{}
	for _, s := range reader.(*scorch.IndexSnapshot).Segments() {
		if kept[s.Id()] = c.byID[s.Id()]; kept[s.Id()] == nil {
			kept[s.Id()] = &columns{}
		}
		taken.segments = append(taken.segments, segment{s, kept[s.Id()]})
	}
	c.byID = kept
	return taken, nil
}

// loadColumns must succeed before the columns are read. It cannot be cancelled, because other queries wait for it too.
func (s segment) loadColumns() error {
	s.once.Do(func() { s.err = errors.Join(s.loadTimes(), s.loadExpiries(), s.loadTimelines()) })
	return s.err
}

func (s segment) loadTimes() (err error) {
	s.nanos = make([]int64, s.FullSize())
	values, fields := s.Segment().(segmentapi.DocValueVisitable), []string{fieldTime}
	var state segmentapi.DocVisitState
	var doc uint64
	var invalid error
	parse := func(_ string, value []byte) { s.nanos[doc], invalid = strconv.ParseInt(string(value), 10, 64) }
	for ; doc < uint64(len(s.nanos)) && err == nil && invalid == nil; doc++ {
		state, err = values.VisitDocValues(doc, fields, parse, state)
	}
	return errors.Join(err, invalid)
}

func (s segment) loadExpiries() error {
	var invalid error
	err := s.eachTerm(context.Background(), fieldExpiry, "", func(term string, docs *roaring.Bitmap) {
		if s.expiries == nil {
			s.expiries = make([]int64, s.FullSize())
		}
		at, err := strconv.ParseInt(term, 10, 64)
		invalid = cmp.Or(invalid, err)
		for doc := range roaring.Values(docs) {
			s.expiries[doc] = at
		}
	})
	return errors.Join(err, invalid)
}

func (s segment) loadTimelines() error {
	s.timelines = make([]uint32, s.FullSize())
	prefix := tagTimeline("")
	return s.eachTerm(context.Background(), fieldTags, prefix, func(tag string, docs *roaring.Bitmap) {
		for doc := range roaring.Values(docs) {
			s.timelines[doc] = uint32(len(s.names))
		}
		s.names = append(s.names, tag[len(prefix):])
	})
}

func (s segment) timelineOf(doc uint32) string { return s.names[s.timelines[doc]] }

// eachTerm visits the terms of a field that begin with a prefix, each with its documents.
func (s segment) eachTerm(ctx context.Context, field, prefix string, visit func(string, *roaring.Bitmap)) error {
	dictionary, err := s.Segment().Dictionary(field)
	if err != nil {
		return err
	}
	terms := dictionary.AutomatonIterator(nil, []byte(prefix), []byte(prefix+"\xff")) // UTF-8 has no such byte
	for ctx.Err() == nil {
		entry, err := terms.Next()
		if entry == nil || err != nil {
			return err
		}
		list, err := dictionary.PostingsList([]byte(entry.Term), nil, nil)
		if err != nil {
			return err
		}
		visit(entry.Term, documentsOf(list))
	}
	return ctx.Err()
}

// postings lists the documents that have a term, including the deleted ones.
func (s segment) postings(field, term string) (segmentapi.PostingsList, error) {
	dictionary, err := s.Segment().Dictionary(field)
	if err != nil {
		return nil, err
	}
	return dictionary.PostingsList([]byte(term), nil, nil)
}

// documentsOf returns a bitmap that may point into the file of the segment. The caller must not change it.
func documentsOf(list segmentapi.PostingsList) *roaring.Bitmap {
	postings := list.Iterator(false, false, false, nil).(segmentapi.OptimizablePostingsIterator)
	if doc, only := postings.DocNum1Hit(); only {
		return roaring.BitmapOf(uint32(doc))
	}
	if docs := postings.ActualBitmap(); docs != nil {
		return docs
	}
	return roaring.New()
}
