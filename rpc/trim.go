package rpc

import (
	"context"

	"tidemark"
	"tidemark/fsm"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// Trim implements tidemarkv1.TimelineServiceServer.
func (s *Server) Trim(ctx context.Context, req *tidemarkv1.TrimRequest) (*tidemarkv1.TrimResponse, error) {
	return write(ctx, s, req, parseTrim, (*service.Service).Trim, toTrimResponse)
}

func parseTrim(req *tidemarkv1.TrimRequest) (*service.TrimRequest, error) {
	return &service.TrimRequest{
		Timeline: tidemark.TimelineID(req.GetTimeline()), First: tidemark.SeqID(req.GetFirstSeqId()),
		KeepMessages: req.KeepMessages,
	}, nil
}

func toTrimResponse(w service.Written[fsm.TrimResult]) *tidemarkv1.TrimResponse {
	return &tidemarkv1.TrimResponse{
		Timeline: toTimeline(&w.Result.Head), Trimmed: w.Result.Trimmed, Position: w.Position.Token(),
	}
}

// DeleteTimeline implements tidemarkv1.TimelineServiceServer.
func (s *Server) DeleteTimeline(
	ctx context.Context, req *tidemarkv1.DeleteTimelineRequest,
) (*tidemarkv1.DeleteTimelineResponse, error) {
	return write(ctx, s, req, parseDeleteTimeline, (*service.Service).DeleteTimeline, toDeleteTimelineResponse)
}

func parseDeleteTimeline(req *tidemarkv1.DeleteTimelineRequest) (*fsm.DeleteTimeline, error) {
	return &fsm.DeleteTimeline{
		Timeline: tidemark.TimelineID(req.GetTimeline()), Expected: (*tidemark.SeqID)(req.ExpectedLastSeqId),
	}, nil
}

func toDeleteTimelineResponse(w service.Written[fsm.DeleteTimelineResult]) *tidemarkv1.DeleteTimelineResponse {
	return &tidemarkv1.DeleteTimelineResponse{Timeline: toTimeline(&w.Result.Head), Position: w.Position.Token()}
}

// UpdateTimeline implements tidemarkv1.TimelineServiceServer.
func (s *Server) UpdateTimeline(
	ctx context.Context, req *tidemarkv1.UpdateTimelineRequest,
) (*tidemarkv1.UpdateTimelineResponse, error) {
	return write(ctx, s, req, parseUpdateTimeline, (*service.Service).UpdateTimeline, toUpdateTimelineResponse)
}

func parseUpdateTimeline(req *tidemarkv1.UpdateTimelineRequest) (*fsm.UpdateTimeline, error) {
	return &fsm.UpdateTimeline{
		Timeline: tidemark.TimelineID(req.GetTimeline()), Set: tidemark.AttributesFromMap(req.GetSet()), Remove: append(
			[]string(nil), req.GetRemove()...,
		),
	}, nil
}

func toUpdateTimelineResponse(w service.Written[fsm.UpdateTimelineResult]) *tidemarkv1.UpdateTimelineResponse {
	timeline := toTimeline(&w.Result.Head)
	timeline.Attributes = w.Result.Attributes.Map()
	return &tidemarkv1.UpdateTimelineResponse{Timeline: timeline, Position: w.Position.Token()}
}
