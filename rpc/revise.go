package rpc

import (
	"context"

	"tidemark"
	"tidemark/fsm"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// Revise implements tidemarkv1.TimelineServiceServer.
func (s *Server) Revise(ctx context.Context, req *tidemarkv1.ReviseRequest) (*tidemarkv1.ReviseResponse, error) {
	return write(ctx, s, req, parseRevise, (*service.Service).Revise, toReviseResponse, (*leaderConnection).Revise)
}

func parseRevise(req *tidemarkv1.ReviseRequest) (*fsm.Revise, error) {
	content := req.GetContent()
	c := &fsm.Revise{
		Draft: tidemark.Draft{
			Timeline:   tidemark.TimelineID(req.GetTimeline()),
			ID:         tidemark.MessageID(req.GetMessageId()),
			Sender:     req.GetSender(),
			Type:       content.GetType(),
			Payload:    content.GetPayload(),
			Attributes: tidemark.AttributesFromMap(content.GetAttributes()),
			ClientTime: tidemark.NoTime,
		},
		SeqID: tidemark.SeqID(req.GetSeqId()), Expected: req.ExpectedRevision, Redact: req.GetRedact(),
	}
	switch change := req.GetChange().(type) {
	case nil:
		return c, tidemark.Invalid("change", "must be given: content or redact")
	case *tidemarkv1.ReviseRequest_Content:
		if content == nil {
			return c, tidemark.Invalid("content", "must be given")
		}
	case *tidemarkv1.ReviseRequest_Redact:
		return c, refuseFalse("redact", change.Redact)
	}
	return c, nil
}

func toReviseResponse(w service.Written[fsm.ReviseResult]) *tidemarkv1.ReviseResponse {
	result := &w.Result
	return &tidemarkv1.ReviseResponse{
		Revision: result.Revision, SeqId: uint64(result.SeqID), ServerTime: toTimestamp(result.ServerTime),
		Digest:    result.Digest[:],
		Duplicate: result.Duplicate, Inboxes: uint32(result.Inboxes), Position: w.Position.Token(),
		ParticipantsVersion: versionIfAny(result.ParticipantsVersion),
	}
}
