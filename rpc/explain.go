package rpc

import (
	"context"

	"tidemark"
	"tidemark/internal/api/wire"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// Explain implements tidemarkv1.TimelineServiceServer.
func (s *Server) Explain(ctx context.Context, req *tidemarkv1.ExplainRequest) (*tidemarkv1.ExplainResponse, error) {
	return read(withAccepted(ctx), s, req, parseExplain, (*service.Service).Explain,
		func(e service.Explanation) *tidemarkv1.ExplainResponse {
			reply := toExplainResponse(e)
			if !req.GetWithoutReplicas() {
				reply.PushedTo = s.pushesOf(ctx, &e, e.Room)
			}
			return reply
		})
}

func parseExplain(req *tidemarkv1.ExplainRequest) (*service.ExplainRequest, error) {
	return &service.ExplainRequest{
		Timeline: tidemark.TimelineID(req.GetTimeline()), SeqID: tidemark.SeqID(req.GetSeqId()),
		ID:       tidemark.MessageID(req.GetMessageId()),
		MaxItems: int(req.GetMaxItems()), MaxBytes: int(req.GetMaxBytes()), WithoutContent: req.GetWithoutContent(),
		WithoutReplicas: req.GetWithoutReplicas(), User: tidemark.Principal(req.GetUser()),
	}, nil
}

func toExplainedInbox(entry *tidemark.InboxEntry) *tidemarkv1.InboxEntry {
	if entry == nil {
		return nil
	}
	return &tidemarkv1.InboxEntry{Inbox: string(entry.Inbox), SeqId: uint64(entry.SeqID), Gone: entry.Gone}
}

func toExplainResponse(e service.Explanation) *tidemarkv1.ExplainResponse {
	reply := &tidemarkv1.ExplainResponse{
		LogIndex:       e.Index,
		Inboxes:        convertAll(e.Inboxes, toExplainedInbox),
		InboxCount:     uint64(e.InboxCount),
		CursorCount:    e.CursorCount,
		DeliveredCount: e.DeliveredCount,
		ReadCount:      e.ReadCount,
		Truncated:      e.Truncated,
		Position:       e.Position.Token(),
		AppliedIndex:   e.AppliedIndex,
	}
	setMessages(reply, wire.ExplainMessage, sentRoom, e.Message)
	if u := e.User; u != nil {
		reply.User = &tidemarkv1.ExplainedUser{
			Reach: tidemarkv1.Reach(u.Reach), FirstSeqId: uint64(u.First), Inbox: toExplainedInbox(u.Inbox),
		}
	}
	for i := range e.Cursors {
		reply.Cursors = append(reply.Cursors, toCursor(&e.Cursors[i], &e.Head))
	}
	for i := range e.Replicas {
		r := &e.Replicas[i]
		reply.Replicas = append(reply.Replicas, &tidemarkv1.Replica{
			NodeId: r.ID, ClientAddress: r.ClientAddress, Reachable: r.Reachable, AppliedIndex: r.AppliedIndex,
			HasMessage: r.HasMessage,
		})
	}
	return reply
}
