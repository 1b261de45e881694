package rpc

import (
	"context"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// CountTags implements tidemarkv1.TimelineServiceServer.
func (s *Server) CountTags(
	ctx context.Context, req *tidemarkv1.CountTagsRequest,
) (*tidemarkv1.CountTagsResponse, error) {
	return read(ctx, s, req, parseCountTags, (*service.Service).CountTags, toCountTagsResponse)
}

func parseCountTags(req *tidemarkv1.CountTagsRequest) (r *service.CountTagsRequest, err error) {
	r = &service.CountTagsRequest{TagQuery: query.TagQuery{
		Timeline: tidemark.TimelineID(req.GetTimeline()), Reader: tidemark.ReaderID(req.GetReader()),
		Tags: req.GetTags(), SeqIDs: seqIDs(req.GetSeqIds()),
	}}
	r.Consistency, err = parseConsistency(req.GetConsistency())
	return r, err
}

func toCountTagsResponse(counts service.TagCounts) *tidemarkv1.CountTagsResponse {
	reply := &tidemarkv1.CountTagsResponse{
		Summaries: toSummaries(counts.Summaries), LastSeqId: uint64(counts.Last),
		Position: counts.Position.Token(), AppliedIndex: counts.AppliedIndex,
	}
	for _, count := range counts.Counts {
		reply.Counts = append(reply.Counts, toTagCount(count))
	}
	return reply
}

// parseTagOptions returns nil for a read that has none.
func parseTagOptions(req *tidemarkv1.ReadRequest) *tidemark.TagOptions {
	o := tidemark.TagOptions{
		Tags: req.GetTags(), WithoutReactions: req.GetWithoutReactions(), WithoutReplies: req.GetWithoutReplies(),
		WithSummaries: req.GetWithSummaries(), WithPreviousDigests: req.GetWithPreviousDigests(),
		WithoutExpired: req.GetWithoutExpired(),
	}
	filters := len(o.Tags) > 0 || o.WithoutReactions || o.WithoutReplies || o.WithoutExpired
	if filters || o.WithSummaries || o.WithPreviousDigests {
		return new(o)
	}
	return nil
}

func toTagCount(c tidemark.TagCount) *tidemarkv1.TagCount {
	return &tidemarkv1.TagCount{
		Tag: c.Tag, Count: c.Count, LastSeqId: uint64(c.Last), ReadSeqId: uint64(c.Read), Unread: c.Unread,
		FirstUnreadSeqId: uint64(c.FirstUnread),
	}
}

func toSummaries(summaries []tidemark.MessageSummary) (converted []*tidemarkv1.MessageSummary) {
	for _, s := range summaries {
		one := &tidemarkv1.MessageSummary{SeqId: uint64(s.SeqID), Following: s.Following}
		for _, r := range s.Reactions {
			one.Reactions = append(one.Reactions, &tidemarkv1.ReactionCount{Key: r.Key, Count: r.Count, Own: r.Own})
		}
		if s.Replies.Count > 0 {
			one.Replies = toTagCount(s.Replies)
		}
		converted = append(converted, one)
	}
	return converted
}
