package rpc

import (
	"context"

	"tidemark"
	"tidemark/internal/api/wire"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// ListThreads implements tidemarkv1.TimelineServiceServer.
func (s *Server) ListThreads(
	ctx context.Context, req *tidemarkv1.ListThreadsRequest,
) (*tidemarkv1.ListThreadsResponse, error) {
	return read(ctx, s, req, parseListThreads, (*service.Service).ListThreads, toListThreadsResponse)
}

func parseListThreads(req *tidemarkv1.ListThreadsRequest) (r *service.ThreadsRequest, err error) {
	r = &service.ThreadsRequest{
		User: tidemark.Principal(req.GetUser()), Prefix: req.GetPrefix(),
		Timeline: tidemark.TimelineID(req.GetTimeline()), WithPreviews: req.GetWithPreviews(), All: req.GetAll(),
		MaxBytes: int(req.GetMaxBytes()),
	}
	r.Listing, err = parseListing(req)
	return r, err
}

func toListThreadsResponse(list service.ThreadList) *tidemarkv1.ListThreadsResponse {
	reply := &tidemarkv1.ListThreadsResponse{
		NextPageToken: list.Token, Position: list.Position.Token(), AppliedIndex: list.AppliedIndex,
	}
	for i := range list.Threads {
		thread := toThread(&list.Threads[i])
		if i < len(list.Roots) && list.Roots[i] != nil {
			setMessages(thread, wire.ThreadRoot, ownRoom, *list.Roots[i])
		}
		reply.Threads = append(reply.Threads, thread)
	}
	return reply
}

func toThread(t *tidemark.Thread) *tidemarkv1.Thread {
	return &tidemarkv1.Thread{
		Timeline: string(t.Timeline), RootSeqId: uint64(t.Root), Unread: t.Unread, UnreadMentions: t.UnreadMentions,
		FirstUnreadSeqId: uint64(t.FirstUnread), LastSeqId: uint64(t.Last), ActiveAt: toTimestamp(t.ActiveTime),
		ReadSeqId: uint64(t.Read), Following: t.Following, Left: t.Left, NextMentionSeqId: uint64(t.NextMention),
	}
}

func toDialogThreads(t *tidemark.DialogThreads) *tidemarkv1.DialogThreads {
	if t == nil {
		return nil
	}
	return &tidemarkv1.DialogThreads{
		Unread: t.Unread, UnreadMentions: t.UnreadMentions, ReadSeqId: uint64(t.Read), Count: t.Count,
		Latest: convertAll(t.Latest, toThread),
	}
}
