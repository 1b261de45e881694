package client

import (
	"context"
	"iter"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// RecipientSet describes a recipient set after a change.
type RecipientSet struct {
	// Version counts the changes. A change without an effect does not increase it.
	Version uint64
	// Count is the number of inboxes.
	Count    uint64
	Position tidemark.Position
}

// SetRecipients changes the recipient set of a timeline: the inboxes that an append with [FanOut]
// delivers to. It creates the timeline if it does not exist. A set holds up to 10,000 inboxes, and
// one call changes up to 1,000. To drop the inbox of a participant fails with [tidemark.ErrInvalid];
// remove the user with [Client.SetParticipants].
//
// It is idempotent unless the change has an ExpectedVersion. In that case a retry after an unknown
// outcome may fail because of its own earlier success, with a [*tidemark.VersionConflictError].
func (c *Client) SetRecipients(
	ctx context.Context, timeline tidemark.TimelineID, change tidemark.RecipientChange,
) (RecipientSet, error) {
	if err := change.Validate(timeline); err != nil {
		return RecipientSet{}, err
	}
	request := &pb.SetRecipientsRequest{
		Timeline:        string(timeline),
		Replace:         change.Replace,
		Add:             names(change.Add),
		Remove:          names(change.Remove),
		ExpectedVersion: change.ExpectedVersion,
	}
	kind := call{name: "SetRecipients", write: true, repeatable: change.ExpectedVersion == nil}
	reply, err := ask(ctx, c, kind, pb.TimelineServiceClient.SetRecipients, request)
	if err != nil {
		return RecipientSet{}, err
	}
	return RecipientSet{Version: reply.GetVersion(), Count: reply.GetCount(), Position: positionOf(reply)}, nil
}

// Recipients yields the inboxes in the recipient set of a timeline, in byte order. If the set
// changes during the iteration, the result may mix the old and the new set. An error ends the
// sequence.
func (c *Client) Recipients(
	ctx context.Context, timeline tidemark.TimelineID, consistency ...Consistency,
) iter.Seq2[tidemark.TimelineID, error] {
	first := c.options.chosen(consistency)
	return paged(first, func(token string, at Consistency) (listPage[tidemark.TimelineID], error) {
		request := &pb.ListRecipientsRequest{
			Timeline:    string(timeline),
			PageSize:    tidemark.MaxListItems,
			PageToken:   token,
			Consistency: c.requestConsistency(at),
		}
		reply, err := ask(ctx, c, call{name: "ListRecipients"}, pb.TimelineServiceClient.ListRecipients, request)
		return listPageOf(reply, ids[tidemark.TimelineID](reply.GetInboxes())), err
	})
}
