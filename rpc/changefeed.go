package rpc

import (
	"google.golang.org/grpc"

	"tidemark"
	"tidemark/internal/api/wire"
	"tidemark/internal/query"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// Changes implements tidemarkv1.TimelineServiceServer.
func (s *Server) Changes(
	req *tidemarkv1.ChangesRequest, stream grpc.ServerStreamingServer[tidemarkv1.ChangesResponse],
) error {
	if err := refuseUnknownFields(req); err != nil {
		return err
	}
	r, err := parseChanges(req)
	if err != nil {
		return err
	}
	return s.service.Changes(withAccepted(stream.Context()), &r,
		func(changes *service.Changes) error { return stream.Send(toChangesResponse(changes)) })
}

func parseChanges(req *tidemarkv1.ChangesRequest) (r service.ChangesRequest, err error) {
	r.Prefix, r.Waits, r.WithoutContent = req.GetPrefix(), req.GetConsistency() != nil, req.GetWithoutContent()
	r.WithParticipants = req.GetWithParticipants()
	r.WithDialogs = req.GetWithDialogs()
	r.WithInboxes = req.GetWithInboxes()
	switch start := req.GetStart().(type) {
	case *tidemarkv1.ChangesRequest_Position:
		r.From, err = tidemark.ParseChangePosition("position", start.Position)
	case *tidemarkv1.ChangesRequest_Now:
		r.Now, err = true, refuseFalse("now", start.Now)
	}
	if err != nil {
		return r, err
	}
	r.Consistency, err = parseConsistency(req.GetConsistency())
	return r, err
}

func toChangesResponse(changes *service.Changes) *tidemarkv1.ChangesResponse {
	response := &tidemarkv1.ChangesResponse{
		Position: changes.Next.Token(), CaughtUp: changes.CaughtUp, AppliedIndex: changes.Applied,
		StalenessMillis: toMillis(changes.Staleness), History: toHistory(changes.History),
		Exceptions: changes.Exceptions,
	}
	for i := range changes.Changes {
		change := toChange(&changes.Changes[i])
		change.Imported = changes.Imported[changes.Changes[i].Position]
		delivered := changes.Delivered[changes.Changes[i].Position]
		change.InboxCount = uint32(delivered.Count)
		for _, e := range delivered.Inboxes {
			entry := &tidemarkv1.InboxEntry{Inbox: string(e.Inbox), SeqId: uint64(e.SeqID)}
			change.Inboxes = append(change.Inboxes, entry)
		}
		response.Changes = append(response.Changes, change)
	}
	return response
}

func toChange(c *query.Change) *tidemarkv1.Change {
	out := &tidemarkv1.Change{Position: c.Position.Token(), Timeline: string(c.Timeline)}
	switch {
	case c.Message != nil:
		setMessages(out, wire.ChangeAppended, ownRoom, *c.Message)
	case c.Kind == tidemark.ChangeAppended:
		out.Change = &tidemarkv1.Change_GoneSeqId{GoneSeqId: uint64(c.Seq)}
	case c.Kind == tidemark.ChangeTrimmed:
		out.Change = &tidemarkv1.Change_TrimmedFirstSeqId{TrimmedFirstSeqId: uint64(c.Seq)}
	case c.Kind == tidemark.ChangeDeleted:
		out.Change = &tidemarkv1.Change_DeletedLastSeqId{DeletedLastSeqId: uint64(c.Seq)}
	case c.Kind == tidemark.ChangeParticipant:
		out.Change = &tidemarkv1.Change_Participant{Participant: toParticipant(&tidemark.Participant{
			Timeline: c.Timeline, User: c.User, Role: c.Role, First: c.Seq, JoinedTime: tidemark.NoTime,
		})}
		out.ChangedAt = toTimestamp(c.Time)
		out.Actor = string(c.Actor)
	case c.Kind == tidemark.ChangeDialog:
		out.Change = &tidemarkv1.Change_Dialog{Dialog: &tidemarkv1.DialogChange{User: string(c.User)}}
		out.ChangedAt = toTimestamp(c.Time)
	}
	return out
}
