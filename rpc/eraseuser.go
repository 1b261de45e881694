package rpc

import (
	"context"

	"tidemark"
	"tidemark/internal/erasure"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// EraseUser implements tidemarkv1.TimelineServiceServer.
func (s *Server) EraseUser(
	ctx context.Context, req *tidemarkv1.EraseUserRequest,
) (*tidemarkv1.EraseUserResponse, error) {
	return write(ctx, s, req, parseUser, (*service.Service).EraseUser,
		func(e service.UserErasure) *tidemarkv1.EraseUserResponse {
			return &tidemarkv1.EraseUserResponse{Erasure: toUserErasure(e.Job), Position: e.Position.Token()}
		})
}

// GetUserErasure implements tidemarkv1.TimelineServiceServer.
func (s *Server) GetUserErasure(
	ctx context.Context, req *tidemarkv1.GetUserErasureRequest,
) (*tidemarkv1.GetUserErasureResponse, error) {
	return read(ctx, s, req, parseUser, (*service.Service).GetUserErasure,
		func(e service.UserErasure) *tidemarkv1.GetUserErasureResponse {
			return &tidemarkv1.GetUserErasureResponse{Erasure: toUserErasure(e.Job), Position: e.Position.Token()}
		})
}

// ListUserErasures implements tidemarkv1.ClusterServiceServer.
func (s *Server) ListUserErasures(
	ctx context.Context, req *tidemarkv1.ListUserErasuresRequest,
) (*tidemarkv1.ListUserErasuresResponse, error) {
	return read(ctx, s, req, parseListUserErasures, (*service.Service).ListUserErasures, toListUserErasuresResponse)
}

func parseListUserErasures(req *tidemarkv1.ListUserErasuresRequest) (service.Listing, error) {
	return service.Listing{PageSize: int(req.GetPageSize()), PageToken: req.GetPageToken()}, nil
}

func toListUserErasuresResponse(list service.UserErasureList) *tidemarkv1.ListUserErasuresResponse {
	reply := &tidemarkv1.ListUserErasuresResponse{NextPageToken: list.NextPageToken, Position: list.Position.Token()}
	for i := range list.Jobs {
		job := &list.Jobs[i]
		reply.Erasures = append(reply.Erasures, &tidemarkv1.RunningUserErasure{
			User: string(job.User), RequestedBy: string(job.Actor), Erasure: toUserErasure(job),
		})
	}
	return reply
}

func parseUser[Q interface{ GetUser() string }](req Q) (tidemark.Principal, error) {
	return tidemark.Principal(req.GetUser()), nil
}

func toUserErasure(job *erasure.Job) *tidemarkv1.UserErasure {
	if job == nil {
		return nil
	}
	e := &tidemarkv1.UserErasure{
		State: tidemarkv1.UserErasureState_USER_ERASURE_STATE_RUNNING, StartedAt: toTimestamp(job.Started),
		Messages: job.Messages, Participations: job.Participations, Cursors: job.Cursors,
		RecipientSets: job.Recipients, Inboxes: job.Inboxes, Searched: job.Searched, Total: job.Total,
		Damage: job.Damage, Outage: job.Outage,
	}
	if job.Phase != erasure.Done {
		return e
	}
	e.EndedAt = toTimestamp(job.Ended)
	e.State = tidemarkv1.UserErasureState_USER_ERASURE_STATE_DONE
	if job.Damage != "" {
		e.State = tidemarkv1.UserErasureState_USER_ERASURE_STATE_INCOMPLETE
	}
	return e
}
