package client

import (
	"context"

	"tidemark"
	"tidemark/internal/api/wire"
	pb "tidemark/rpc/tidemarkv1"
)

// Explanation describes what happened to one message.
type Explanation struct {
	// Message has its Source if it is an entry of an inbox, and its Revision if it was revised.
	Message Message
	// LogIndex is the index of the log entry that appended the message. It is 0 if that is unknown,
	// because the change feed no longer covers it or because the message is an entry of an inbox.
	LogIndex uint64
	// InboxCount is how many inboxes the message was delivered to, and Inboxes are the first of
	// them. A message that was stored without a record of its deliveries has neither.
	InboxCount uint64
	Inboxes    []tidemark.InboxEntry
	// CursorCount is how many cursors the timeline has. DeliveredCount and ReadCount are how many
	// of them have their Delivered and Read mark at the message or after it. Cursors are the first
	// of those that DeliveredCount counts. In a conversation they count each user once, and no user from whom the
	// message was hidden.
	CursorCount, DeliveredCount, ReadCount uint64
	Cursors                                []Cursor
	// User is set only by [Client.ExplainForUser].
	User *ExplainedUser
	// Truncated reports whether Inboxes or Cursors are incomplete.
	Truncated bool
	// PushedTo are sessions that are still open, and to which a gateway has pushed the message or an entry of one of
	// Inboxes. Only callers with the verb audit get them.
	PushedTo []*pb.Session
	// Replicas are the members of the cluster.
	Replicas []Replica
	Position tidemark.Position
	// AppliedIndex is the applied index of the node that answered.
	AppliedIndex uint64
}

// ExplainedUser says why one user has or lacks a message.
type ExplainedUser struct {
	Reach tidemark.Reach
	// First is the first SeqID that the user may see, or 0 if the user is no participant.
	First tidemark.SeqID
	// Inbox is the message's entry in the user's inbox, if there is one and the caller may read that inbox.
	Inbox *tidemark.InboxEntry
}

// Replica says whether a member has a message.
type Replica struct {
	NodeID, ClientAddress string
	// Reachable reports whether the member answered. If not, the fields below are unset.
	Reachable    bool
	AppliedIndex uint64
	// HasMessage reports whether the member has certainly applied the append of the message.
	HasMessage bool
}

// Explain returns what happened to the message with the SeqID seq: where it was delivered, who has
// read it, and which nodes have it. It is meant for debugging: it is linearizable, reads all
// cursors of the timeline, and asks every member. Besides the usual errors, it returns
// [tidemark.ErrTimelineNotFound] and [tidemark.ErrMessageNotFound].
func (c *Client) Explain(ctx context.Context, timeline tidemark.TimelineID, seq tidemark.SeqID) (Explanation, error) {
	return c.explain(ctx, &pb.ExplainRequest{Timeline: string(timeline), SeqId: uint64(seq)})
}

// ExplainByID is [Client.Explain] for a message id.
func (c *Client) ExplainByID(
	ctx context.Context, timeline tidemark.TimelineID, id tidemark.MessageID,
) (Explanation, error) {
	return c.explain(ctx, &pb.ExplainRequest{Timeline: string(timeline), MessageId: string(id)})
}

// ExplainForUser is [Client.Explain], and also says why a user has or lacks the message. It names the message by its
// id if seq is 0. A caller that sees the conversation as a participant may name only itself.
func (c *Client) ExplainForUser(
	ctx context.Context, timeline tidemark.TimelineID, seq tidemark.SeqID, id tidemark.MessageID,
	user tidemark.Principal,
) (Explanation, error) {
	return c.explain(ctx, &pb.ExplainRequest{
		Timeline: string(timeline), SeqId: uint64(seq), MessageId: string(id), User: string(user),
	})
}

func explainedUserOf(u *pb.ExplainedUser) *ExplainedUser {
	if u == nil {
		return nil
	}
	user := &ExplainedUser{Reach: tidemark.Reach(u.GetReach()), First: tidemark.SeqID(u.GetFirstSeqId())}
	if u.GetInbox() != nil {
		user.Inbox = new(inboxEntryOf(u.GetInbox()))
	}
	return user
}

func (c *Client) explain(ctx context.Context, request *pb.ExplainRequest) (Explanation, error) {
	kind := call{name: "Explain", request: request}
	return do(ctx, c, kind, func(ctx context.Context, node *endpoint) (e Explanation, err error) {
		var reply pb.ExplainResponse
		with := singleReply{field: wire.ExplainMessage, rest: &reply}
		err = node.conn.Invoke(ctx, pb.TimelineService_Explain_FullMethodName, request, &with, withMessages...)
		if err != nil {
			return e, err
		}
		e = Explanation{
			Message:        with.message,
			LogIndex:       reply.GetLogIndex(),
			InboxCount:     reply.GetInboxCount(),
			CursorCount:    reply.GetCursorCount(),
			DeliveredCount: reply.GetDeliveredCount(),
			ReadCount:      reply.GetReadCount(),
			AppliedIndex:   reply.GetAppliedIndex(),
			PushedTo:       reply.GetPushedTo(),
			Truncated:      reply.GetTruncated(),
			Inboxes:        convert(reply.GetInboxes(), inboxEntryOf),
			Cursors:        convert(reply.GetCursors(), cursorOf),
			User:           explainedUserOf(reply.GetUser()),
		}
		for _, replica := range reply.GetReplicas() {
			e.Replicas = append(e.Replicas, Replica{
				NodeID:        replica.GetNodeId(),
				ClientAddress: replica.GetClientAddress(),
				Reachable:     replica.GetReachable(),
				AppliedIndex:  replica.GetAppliedIndex(),
				HasMessage:    replica.GetHasMessage(),
			})
		}
		e.Position, err = c.observeToken(reply.GetPosition())
		return e, err
	})
}
