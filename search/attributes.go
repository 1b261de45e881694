package search

import (
	"context"

	"github.com/RoaringBitmap/roaring/v2"
	"google.golang.org/protobuf/proto"

	pb "tidemark/rpc/tidemarkv1"
)

// readAttributes makes the documents of timelines equal to a listing. The change feed does not have attributes.
func (s *Server) readAttributes(ctx context.Context) error {
	s.listing.Lock()
	defer s.listing.Unlock()
	unlisted, err := s.indexedTimelines(ctx)
	if err != nil {
		return err
	}
	b := s.index.newBatch()
	for timeline, err := range s.cluster.own.Timelines(ctx, s.options.Prefix) {
		if err == nil && len(timeline.Attributes) > 0 {
			hit := timelineHit(&timeline)
			err = b.putIfChanged(hit, unlisted[idOf(hit)])
			delete(unlisted, idOf(hit))
		}
		if err == nil && b.full() {
			err = s.write(b, nil)
		}
		if err != nil {
			return err
		}
	}
	for id := range unlisted {
		b.hits[id] = nil
	}
	if len(b.hits) == 0 {
		return nil
	}
	return s.write(b, nil)
}

// indexedTimelines returns the ids of the documents of timelines.
func (s *Server) indexedTimelines(ctx context.Context) (map[string]bool, error) {
	ids := map[string]bool{}
	return ids, s.index.view(func(reader *snapshot) error {
		for _, segment := range reader.segments {
			m := matcher{segment: segment, ctx: ctx}
			for doc := range roaring.Values(m.having(m.DocNumbersLive(), fieldTags, []string{tagTimelines})) {
				if id, err := m.DocID(uint64(doc)); m.ok(err) {
					ids[string(id)] = true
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
