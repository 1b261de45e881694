package rpc

import (
	"context"

	"tidemark"
	"tidemark/fsm"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// SetRecipients implements tidemarkv1.TimelineServiceServer.
func (s *Server) SetRecipients(
	ctx context.Context, req *tidemarkv1.SetRecipientsRequest,
) (*tidemarkv1.SetRecipientsResponse, error) {
	return write(ctx, s, req, parseSetRecipients, (*service.Service).SetRecipients, toSetRecipientsResponse)
}

func parseSetRecipients(req *tidemarkv1.SetRecipientsRequest) (*fsm.SetRecipients, error) {
	return &fsm.SetRecipients{Timeline: tidemark.TimelineID(req.GetTimeline()), Change: tidemark.RecipientChange{
		Replace: req.GetReplace(), Add: timelineIDs(req.GetAdd()), Remove: timelineIDs(req.GetRemove()),
		ExpectedVersion: req.ExpectedVersion,
	}}, nil
}

func toSetRecipientsResponse(w service.Written[fsm.SetRecipientsResult]) *tidemarkv1.SetRecipientsResponse {
	return &tidemarkv1.SetRecipientsResponse{
		Version: w.Result.Version, Count: w.Result.Count, Position: w.Position.Token(),
	}
}

// ListRecipients implements tidemarkv1.TimelineServiceServer.
func (s *Server) ListRecipients(
	ctx context.Context, req *tidemarkv1.ListRecipientsRequest,
) (*tidemarkv1.ListRecipientsResponse, error) {
	return read(ctx, s, req, parseListRecipients, (*service.Service).ListRecipients, toListRecipientsResponse)
}

func parseListRecipients(req *tidemarkv1.ListRecipientsRequest) (r *service.ListRecipientsRequest, err error) {
	r = &service.ListRecipientsRequest{Timeline: tidemark.TimelineID(req.GetTimeline())}
	r.Listing, err = parseListing(req)
	return r, err
}

func toListRecipientsResponse(list service.RecipientList) *tidemarkv1.ListRecipientsResponse {
	return &tidemarkv1.ListRecipientsResponse{
		Inboxes: namesAs[string](list.Inboxes), Version: list.Version, Count: list.Count,
		NextPageToken: list.NextPageToken, Position: list.Position.Token(), AppliedIndex: list.AppliedIndex,
	}
}
