package rpc

import (
	"context"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// GetTimeline implements tidemarkv1.TimelineServiceServer.
func (s *Server) GetTimeline(
	ctx context.Context, req *tidemarkv1.GetTimelineRequest,
) (*tidemarkv1.GetTimelineResponse, error) {
	return read(ctx, s, req, parseGetTimeline, (*service.Service).GetTimeline, toGetTimelineResponse)
}

func parseGetTimeline(req *tidemarkv1.GetTimelineRequest) (r service.GetTimelineRequest, err error) {
	r.Timeline, r.WithoutContent = tidemark.TimelineID(req.GetTimeline()), req.GetWithoutContent()
	r.Consistency, err = parseConsistency(req.GetConsistency())
	return r, err
}

func toGetTimelineResponse(t service.Timeline) *tidemarkv1.GetTimelineResponse {
	return &tidemarkv1.GetTimelineResponse{
		Timeline: toDescribed(&t.TimelineInfo), Position: t.Position.Token(), AppliedIndex: t.AppliedIndex,
	}
}

func toDescribed(d *query.TimelineInfo) *tidemarkv1.Timeline {
	timeline := toTimeline(&d.Head)
	timeline.Attributes = d.Attributes.Map()
	timeline.ParticipantCount = d.Participants
	timeline.ActiveAt = toTimestamp(d.ActiveTime)
	return timeline
}

// ListTimelines implements tidemarkv1.TimelineServiceServer.
func (s *Server) ListTimelines(
	ctx context.Context, req *tidemarkv1.ListTimelinesRequest,
) (*tidemarkv1.ListTimelinesResponse, error) {
	return read(ctx, s, req, parseListTimelines, (*service.Service).ListTimelines, toListTimelinesResponse)
}

func parseListTimelines(req *tidemarkv1.ListTimelinesRequest) (r *service.ListTimelinesRequest, err error) {
	r = &service.ListTimelinesRequest{
		Prefix: req.GetPrefix(), CountOnly: req.GetCountOnly(), WithoutContent: req.GetWithoutContent(),
		Order: service.TimelineOrder(req.GetOrder()),
	}
	r.Listing, err = parseListing(req)
	return r, err
}

func toListTimelinesResponse(list service.TimelineList) *tidemarkv1.ListTimelinesResponse {
	return &tidemarkv1.ListTimelinesResponse{
		Count: list.Count, NextPageToken: list.NextPageToken, Position: list.Position.Token(),
		AppliedIndex: list.AppliedIndex, Timelines: convertAll(list.Timelines, toDescribed),
	}
}
