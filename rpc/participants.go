package rpc

import (
	"context"
	"fmt"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/api/wire"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// SetParticipants implements tidemarkv1.TimelineServiceServer.
func (s *Server) SetParticipants(
	ctx context.Context, req *tidemarkv1.SetParticipantsRequest,
) (*tidemarkv1.SetParticipantsResponse, error) {
	whole := req.GetReactionLimits() != nil && editsWhole(ctx)
	if whole { // for a leader to which the request is forwarded
		ctx = wire.WithWholeEdit(ctx)
	}
	parse := func(req *tidemarkv1.SetParticipantsRequest) (*fsm.SetParticipants, error) {
		return parseSetParticipants(req, whole)
	}
	return write(ctx, s, req, parse, (*service.Service).SetParticipants, toSetParticipantsResponse)
}

func parseSetParticipants(req *tidemarkv1.SetParticipantsRequest, whole bool) (*fsm.SetParticipants, error) {
	c := &fsm.SetParticipants{Timeline: tidemark.TimelineID(req.GetTimeline()), Change: tidemark.ParticipantChange{
		FanOut: req.FanOut, PrivateReadMarks: req.PrivateReadMarks, ExpectedVersion: req.ExpectedVersion,
		AlwaysFanOut: req.AlwaysFanOut,
		ReadersReact: req.ReadersReact, ModeratorsMentionAll: req.ModeratorsMentionAll,
		CollapsedThreads: req.CollapsedThreads, Direct: req.Direct, PrivateDeletions: req.PrivateDeletions,
		Messenger: req.GetMessenger(), AddedBy: tidemark.Principal(req.GetAddedBy()),
		QuietReactions: req.QuietReactions,
	}}
	if l := req.GetReactionLimits(); l != nil {
		limits, err := tidemark.NewReactionLimits(l.GetPerUser(), l.GetKeys()...)
		if err != nil {
			return nil, err
		}
		c.Change.ReactionLimits = &limits
		c.KeepLimit = !whole && (limits.Keys == "") != (limits.PerUser == 0)
	}
	if req.ChannelAbove != nil {
		c.Change.ChannelAbove = new(uint64(req.GetChannelAbove()))
	}
	for i, join := range req.GetAdd() {
		role := join.GetRole()
		if role < 0 || role > tidemarkv1.ParticipantRole_PARTICIPANT_ROLE_MODERATOR {
			return nil, tidemark.Invalid(fmt.Sprintf("add[%d].role", i), "is %d; it must be one of 0 to 3", role)
		}
		c.Change.Add = append(c.Change.Add, tidemark.Join{
			User: tidemark.Principal(join.GetUser()), Role: tidemark.ParticipantRole(role),
			First: tidemark.SeqID(join.GetFirstSeqId()), MarkRead: join.GetMarkRead(),
		})
	}
	c.Change.Remove = principals(req.GetRemove())
	if req.GetMessage() == nil {
		return c, nil
	}
	c.Message = &fsm.Append{}
	return c, service.Within("message", readAppend(req.GetMessage(), c.Message))
}

func toSetParticipantsResponse(set service.ParticipantsSet) *tidemarkv1.SetParticipantsResponse {
	reply := &tidemarkv1.SetParticipantsResponse{Position: set.Position.Token()}
	if !set.Left {
		reply.Conversation = toConversation(&set.Result.Conversation)
	}
	if set.Result.Message.SeqID != 0 {
		reply.Message = toAppended(&set.Result.Message, set.Position)
	}
	return reply
}

func toConversation(c *tidemark.Conversation) *tidemarkv1.Conversation {
	return &tidemarkv1.Conversation{
		Version: c.Version, Count: c.Count, FanOut: !c.WithoutFanOut, PrivateReadMarks: c.PrivateReadMarks,
		AlwaysFanOut: c.AlwaysFanOut,
		ReadersReact: c.ReadersReact, ModeratorsMentionAll: c.ModeratorsMentionAll,
		CollapsedThreads: c.CollapsedThreads, Direct: c.Direct, PrivateDeletions: c.PrivateDeletions,
		QuietReactions: c.QuietReactions, ReactionLimits: wire.ReactionLimits(c.ReactionLimits),
		ChannelAbove: uint32(c.ChannelAbove),
	}
}

func toParticipant(p *tidemark.Participant) *tidemarkv1.Participant {
	return &tidemarkv1.Participant{
		Timeline: string(p.Timeline), User: string(p.User), Role: tidemarkv1.ParticipantRole(p.Role),
		FirstSeqId: uint64(p.First), JoinedAt: toTimestamp(p.JoinedTime),
	}
}

// ListParticipants implements tidemarkv1.TimelineServiceServer.
func (s *Server) ListParticipants(
	ctx context.Context, req *tidemarkv1.ListParticipantsRequest,
) (*tidemarkv1.ListParticipantsResponse, error) {
	if req.GetKeptDeletions() {
		return read(ctx, s, req, parseListParticipants, (*service.Service).ListKeptDeletions, toKeptDeletions)
	}
	return read(ctx, s, req, parseListParticipants, (*service.Service).ListParticipants,
		func(list service.ParticipantList) *tidemarkv1.ListParticipantsResponse {
			reply := &tidemarkv1.ListParticipantsResponse{
				NextPageToken: list.NextPageToken, Position: list.Position.Token(), AppliedIndex: list.AppliedIndex,
			}
			if req.GetUser() == "" {
				reply.Conversation = toConversation(&list.Conversation)
				reply.RecipientsVersion = list.RecipientsVersion
			}
			reply.Participants = convertAll(list.Participants, toParticipant)
			return reply
		})
}

func toKeptDeletions(list service.DeletionList) *tidemarkv1.ListParticipantsResponse {
	reply := &tidemarkv1.ListParticipantsResponse{
		NextPageToken: list.NextPageToken, Position: list.Position.Token(), AppliedIndex: list.AppliedIndex,
	}
	for _, d := range list.Deletions {
		reply.KeptDeletions = append(reply.KeptDeletions, &tidemarkv1.KeptDeletion{
			User: string(d.User), FloorSeqId: uint64(d.Floor), HiddenBeforeSeqId: uint64(d.HiddenBefore),
			RemovedBeforeSeqId: uint64(d.RemovedBefore),
		})
	}
	return reply
}

func parseListParticipants(req *tidemarkv1.ListParticipantsRequest) (r *service.ListParticipantsRequest, err error) {
	if req.GetTimeline() == "" && req.GetUser() == "" {
		return nil, tidemark.Invalid("by", "must be given: timeline or user")
	}
	r = &service.ListParticipantsRequest{
		Timeline: tidemark.TimelineID(req.GetTimeline()), User: tidemark.Principal(req.GetUser()),
	}
	r.Listing, err = parseListing(req)
	return r, err
}

// FindUser implements tidemarkv1.TimelineServiceServer.
func (s *Server) FindUser(ctx context.Context, req *tidemarkv1.FindUserRequest) (*tidemarkv1.FindUserResponse, error) {
	return read(ctx, s, req, parseFindUser, (*service.Service).FindUser, toFindUserResponse)
}

func parseFindUser(req *tidemarkv1.FindUserRequest) (service.FindUserRequest, error) {
	return service.FindUserRequest{User: tidemark.Principal(req.GetUser()), PageToken: req.GetPageToken()}, nil
}

func toFindUserResponse(found service.FoundUser) *tidemarkv1.FindUserResponse {
	reply := &tidemarkv1.FindUserResponse{
		NextPageToken: found.NextPageToken, Searched: found.Searched(), Total: found.Timelines,
		Position: found.Position.Token(),
	}
	for _, trace := range found.Traces {
		converted := &tidemarkv1.UserTrace{Timeline: string(trace.Timeline), Recipient: trace.Recipient}
		for _, seq := range trace.Sent {
			converted.SeqIds = append(converted.SeqIds, uint64(seq))
		}
		converted.Readers = namesAs[string](trace.Readers)
		reply.Traces = append(reply.Traces, converted)
	}
	return reply
}
