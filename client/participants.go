package client

import (
	"context"
	"iter"
	"time"

	"tidemark"
	"tidemark/internal/api/wire"
	pb "tidemark/rpc/tidemarkv1"
)

// ParticipantsSet describes a conversation after a change of its participants.
type ParticipantsSet struct {
	// Conversation is zero for a user who has removed itself.
	tidemark.Conversation
	// Message is the SeqID of the message of [Announce], or 0.
	Message  tidemark.SeqID
	Position tidemark.Position
}

// ParticipantsOption is an option of [Client.SetParticipants].
type ParticipantsOption func(*participantsOptions)

type participantsOptions struct{ message *Draft }

// Announce appends a message in the same log entry as the change. Those who join get it, and those who leave do not.
// Its Timeline is not used. If the timeline has the message already, the call changes nothing.
func Announce(message Draft) ParticipantsOption {
	return func(o *participantsOptions) { o.message = &message }
}

// SetParticipants adds, changes and removes up to 1,000 participants of a timeline, all or none. It creates the
// timeline if it does not exist. It needs the verb recipients, except to remove the caller alone.
// docs/reference/participants.md says what a participant sees.
//
// It is idempotent. With an ExpectedVersion and without [Announce], it is not repeated after an attempt with an
// unknown outcome, because the retry could fail for its own earlier success.
func (c *Client) SetParticipants(
	ctx context.Context, timeline tidemark.TimelineID, change tidemark.ParticipantChange, opts ...ParticipantsOption,
) (ParticipantsSet, error) {
	if err := change.Validate(timeline); err != nil {
		return ParticipantsSet{}, err
	}
	request := &pb.SetParticipantsRequest{
		Timeline: string(timeline), FanOut: change.FanOut, PrivateReadMarks: change.PrivateReadMarks,
		ExpectedVersion: change.ExpectedVersion, AlwaysFanOut: change.AlwaysFanOut,
		ReadersReact: change.ReadersReact, ModeratorsMentionAll: change.ModeratorsMentionAll,
		CollapsedThreads: change.CollapsedThreads, Direct: change.Direct, PrivateDeletions: change.PrivateDeletions,
		Messenger: change.Messenger, AddedBy: string(change.AddedBy), QuietReactions: change.QuietReactions,
	}
	if l := change.ReactionLimits; l != nil {
		request.ReactionLimits = &pb.ReactionLimits{Keys: l.KeyList(), PerUser: l.PerUser}
	}
	if change.ChannelAbove != nil {
		request.ChannelAbove = new(uint32(*change.ChannelAbove))
	}
	for _, join := range change.Add {
		request.Add = append(request.Add, &pb.Join{
			User: string(join.User), Role: pb.ParticipantRole(join.Role), FirstSeqId: uint64(join.First),
			MarkRead: join.MarkRead,
		})
	}
	request.Remove = names(change.Remove)
	var o participantsOptions
	for _, option := range opts {
		option(&o)
	}
	if o.message != nil {
		draft, err := o.message.Tidemark()
		if err == nil {
			err = draft.Timer.Validate("message.")
		}
		if err != nil {
			return ParticipantsSet{}, err
		}
		draft.Timeline = timeline
		if draft.ID == "" {
			draft.ID = newMessageID(time.Now())
		}
		request.Message = requestOf(&wire.Append{Draft: draft})
	}
	kind := call{name: "SetParticipants", write: true, repeatable: isRepeatable(request)}
	reply, err := ask(ctx, c, kind, pb.TimelineServiceClient.SetParticipants, request)
	if err != nil {
		return ParticipantsSet{}, err
	}
	return ParticipantsSet{
		Conversation: conversationOf(reply.GetConversation()), Message: tidemark.SeqID(reply.GetMessage().GetSeqId()),
		Position: positionOf(reply),
	}, nil
}

func isRepeatable(r *pb.SetParticipantsRequest) bool {
	return r.ExpectedVersion == nil || r.Message != nil
}

// Conversation returns the version, the number and the settings of a timeline's participants.
func (c *Client) Conversation(
	ctx context.Context, timeline tidemark.TimelineID, consistency ...Consistency,
) (tidemark.Conversation, error) {
	request := &pb.ListParticipantsRequest{
		By: &pb.ListParticipantsRequest_Timeline{Timeline: string(timeline)}, PageSize: 1,
		Consistency: c.requestConsistency(consistency...),
	}
	reply, err := c.listParticipants(ctx, request)
	return conversationOf(reply.GetConversation()), err
}

// Participants yields those of a timeline, in byte order of the users. If they change during the iteration, the
// result may mix the old and the new ones. An error ends the sequence.
func (c *Client) Participants(
	ctx context.Context, timeline tidemark.TimelineID, consistency ...Consistency,
) iter.Seq2[tidemark.Participant, error] {
	by := &pb.ListParticipantsRequest_Timeline{Timeline: string(timeline)}
	return c.participants(ctx, &pb.ListParticipantsRequest{By: by}, consistency)
}

// Participations yields the records of a user, in byte order of the timelines. An error ends the sequence.
func (c *Client) Participations(
	ctx context.Context, user tidemark.Principal, consistency ...Consistency,
) iter.Seq2[tidemark.Participant, error] {
	by := &pb.ListParticipantsRequest_User{User: string(user)}
	return c.participants(ctx, &pb.ListParticipantsRequest{By: by}, consistency)
}

func (c *Client) participants(
	ctx context.Context, first *pb.ListParticipantsRequest, given []Consistency,
) iter.Seq2[tidemark.Participant, error] {
	return paged(c.options.chosen(given), func(token string, at Consistency) (listPage[tidemark.Participant], error) {
		reply, err := c.listParticipants(ctx, &pb.ListParticipantsRequest{
			By: first.GetBy(), PageSize: tidemark.MaxListItems, PageToken: token, Consistency: c.requestConsistency(at),
		})
		return listPageOf(reply, convert(reply.GetParticipants(), participantOf)), err
	})
}

func (c *Client) listParticipants(
	ctx context.Context, request *pb.ListParticipantsRequest,
) (*pb.ListParticipantsResponse, error) {
	return ask(ctx, c, call{name: "ListParticipants"}, pb.TimelineServiceClient.ListParticipants, request)
}

func conversationOf(c *pb.Conversation) tidemark.Conversation {
	return tidemark.Conversation{
		Version: c.GetVersion(), Count: c.GetCount(), WithoutFanOut: c != nil && !c.GetFanOut(),
		PrivateReadMarks: c.GetPrivateReadMarks(), AlwaysFanOut: c.GetAlwaysFanOut(),
		ReadersReact: c.GetReadersReact(), ModeratorsMentionAll: c.GetModeratorsMentionAll(),
		CollapsedThreads: c.GetCollapsedThreads(), Direct: c.GetDirect(), PrivateDeletions: c.GetPrivateDeletions(),
		QuietReactions: c.GetQuietReactions(), ReactionLimits: wire.ReactionLimitsOf(c.GetReactionLimits()),
		ChannelAbove: uint64(c.GetChannelAbove()),
	}
}

func participantOf(p *pb.Participant) tidemark.Participant {
	return tidemark.Participant{
		Timeline: tidemark.TimelineID(p.GetTimeline()), User: tidemark.Principal(p.GetUser()),
		Role: tidemark.ParticipantRole(p.GetRole()), First: tidemark.SeqID(p.GetFirstSeqId()),
		JoinedTime: timeOr(p.GetJoinedAt(), tidemark.NoTime),
	}
}
