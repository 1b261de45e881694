package search

import (
	"context"
	"time"

	"github.com/RoaringBitmap/roaring/v2"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/internal/failstop/pause"
	pb "tidemark/rpc/tidemarkv1"
)

// listingRest is a few times as long as a page of timelines takes.
const listingRest = 40 * time.Millisecond

// lockListing locks s.listing. A refresh that holds it rests no longer.
func (s *Server) lockListing() {
	s.awaitingListing.Add(1)
	defer s.awaitingListing.Add(-1)
	s.listing.Lock()
}

// readAttributes makes the documents of timelines equal to a listing. The change feed does not have attributes.
func (s *Server) readAttributes(ctx context.Context) error { return s.listAttributes(ctx, func() {}) }

// refreshAttributes is readAttributes with rests, for at most half of the interval. Without them, a long listing keeps
// a core busy for seconds, and delays the node's other calls.
func (s *Server) refreshAttributes(ctx context.Context) error {
	until := time.Now().Add(s.options.AttributesInterval / 2)
	return s.listAttributes(ctx, func() {
		if time.Until(until) > listingRest && s.awaitingListing.Load() == 0 {
			pause.For(ctx, listingRest)
		}
	})
}

// listAttributes calls rest after each page, when the index has what has changed in it.
func (s *Server) listAttributes(ctx context.Context, rest func()) error {
	s.lockListing()
	defer s.listing.Unlock()
	unlisted, err := s.indexedTimelines(ctx)
	if err != nil {
		return err
	}
	b, listed, found := s.index.newBatch(), 0, lifetimes{}
	for timeline, err := range s.cluster.own.Timelines(ctx, s.options.Prefix) {
		switch {
		case err != nil:
		case len(timeline.Attributes) > 0:
			found.note(string(timeline.ID), timeline.Attributes)
			err = b.putIfChanged(timelineHit(&timeline), unlisted[timeline.ID])
		case unlisted[timeline.ID]:
			b.remove(timeline.ID, 0)
		}
		delete(unlisted, timeline.ID)
		listed++
		endsPage := listed%tidemark.MaxListItems == 0
		if err == nil && (b.full() || endsPage && len(b.hits) > 0) {
			err = s.write(b, nil)
		}
		if err != nil {
			return err
		}
		if endsPage {
			rest()
		}
	}
	s.lifetimes.Store(&found)
	for id := range unlisted {
		b.remove(id, 0)
	}
	if len(b.hits) == 0 {
		return nil
	}
	return s.write(b, nil)
}

// indexedTimelines returns the timelines that have a document of their attributes.
func (s *Server) indexedTimelines(ctx context.Context) (map[tidemark.TimelineID]bool, error) {
	ids := map[tidemark.TimelineID]bool{}
	return ids, s.index.view(func(reader *snapshot) error {
		for _, segment := range reader.segments {
			m := matcher{segment: segment, ctx: ctx}
			for doc := range roaring.Values(m.having(m.DocNumbersLive(), fieldTags, []string{tagTimelines})) {
				if id, err := m.DocID(uint64(doc)); m.ok(err) {
					ids[tidemark.TimelineID(timelineOf(string(id)))] = true
				}
			}
			if !m.ok(ctx.Err()) {
				return m.failed
			}
		}
		return nil
	})
}

// putIfChanged is put, unless the index has the same already. indexed says that it had the timeline before the listing
// began. If the timeline is gone now, the feed has reported its deletion, and hit may be older than that.
func (b *batch) putIfChanged(hit *pb.SearchHit, indexed bool) error {
	if !indexed {
		b.put(hit)
		return nil
	}
	return b.index.view(func(reader *snapshot) error {
		if present, err := reader.has(idOf(hit)); !present {
			return err
		}
		before, err := load(reader, idOf(hit))
		if !proto.Equal(hit, before) {
			b.put(hit)
		}
		return err
	})
}
