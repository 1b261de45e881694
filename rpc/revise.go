package rpc

import (
	"context"
	"slices"
	"strings"

	"google.golang.org/grpc/metadata"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/api/wire"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// Revise implements tidemarkv1.TimelineServiceServer.
func (s *Server) Revise(ctx context.Context, req *tidemarkv1.ReviseRequest) (*tidemarkv1.ReviseResponse, error) {
	whole := req.GetContent().GetReplace() || editsWhole(ctx)
	if whole { // for a leader to which the request is forwarded
		ctx = wire.WithWholeEdit(ctx)
		if content := req.GetContent(); content != nil {
			content.Replace = false
		}
	}
	parse := func(req *tidemarkv1.ReviseRequest) (*fsm.Revise, error) { return parseRevise(req, whole) }
	do := (*service.Service).Revise
	if target := tidemark.MessageID(req.GetTargetMessageId()); target != "" {
		do = func(s *service.Service, ctx context.Context, c *fsm.Revise) (service.Written[fsm.ReviseResult], error) {
			return s.ReviseByID(ctx, target, c)
		}
	}
	return write(ctx, s, req, parse, do, toReviseResponse)
}

// editsWhole reports whether the headers of a call say that its edit has the whole content. A gateway of 0.6 forwards
// the whole edits of devices without a mark, so the version of its SDK stands for one.
func editsWhole(ctx context.Context) bool {
	agent := metadata.ValueFromIncomingContext(ctx, "user-agent")
	return slices.Contains(metadata.ValueFromIncomingContext(ctx, wire.EditKey), wire.EditWhole) ||
		(len(agent) > 0 && strings.HasPrefix(agent[0], "tidemark-go/2 "))
}

func parseRevise(req *tidemarkv1.ReviseRequest, whole bool) (*fsm.Revise, error) {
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
		remove := content.GetRemoveAttributes()
		if whole && len(remove) > 0 {
			return c, tidemark.Invalid("remove_attributes",
				"must not be given in an edit that replaces the whole content: leave the attributes out")
		}
		if !whole {
			c.Partial = &fsm.PartialEdit{
				KeepType: content.Type == nil, KeepPayload: content.Payload == nil,
				Remove: slices.Compact(slices.Sorted(slices.Values(remove))),
			}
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
